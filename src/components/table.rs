//! Tables. A column is one value, its heading beside its cells.

use std::hash::Hash;
use std::sync::Arc;

use leptos::prelude::*;

use crate::hooks::{keep_focus, use_batches};

/// The number of rows that are rendered in one task.
const ROWS_AT_ONCE: usize = 16;

/// A column of a table whose rows are of type `R`.
pub struct Column<R: Send + Sync + 'static> {
    title: AnyView,
    cell: Arc<dyn Fn(Signal<R>) -> AnyView + Send + Sync>,
}

/// What the cells of a column contain.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Content {
    Name,
    Text,
    Number,
}

impl<R: Send + Sync + 'static> Column<R> {
    /// Creates the column whose cells name the rows.
    pub fn name<V: IntoView + 'static>(
        title: impl IntoView + 'static,
        cell: impl Fn(&R) -> V + Send + Sync + 'static,
    ) -> Self {
        Self::new(Content::Name, title, cell)
    }

    /// Creates a column of texts. `cell` is called again when the row changes, or anything else that it reads.
    pub fn text<V: IntoView + 'static>(
        title: impl IntoView + 'static,
        cell: impl Fn(&R) -> V + Send + Sync + 'static,
    ) -> Self {
        Self::new(Content::Text, title, cell)
    }

    /// Creates a column of numbers, which are aligned at their last digit.
    pub fn number<V: IntoView + 'static>(
        title: impl IntoView + 'static,
        cell: impl Fn(&R) -> V + Send + Sync + 'static,
    ) -> Self {
        Self::new(Content::Number, title, cell)
    }

    /// Creates a column of controls. `cell` is called once for a row, so that they keep the focus when the row changes.
    pub fn controls<V: IntoView + 'static>(
        title: impl IntoView + 'static,
        cell: impl Fn(Signal<R>) -> V + Send + Sync + 'static,
    ) -> Self {
        let title = view! { <th scope="col">{title}</th> };
        let cell = move |row| view! { <td>{cell(row)}</td> }.into_any();
        Self { title: title.into_any(), cell: Arc::new(cell) }
    }

    fn new<V: IntoView + 'static>(
        content: Content,
        title: impl IntoView + 'static,
        cell: impl Fn(&R) -> V + Send + Sync + 'static,
    ) -> Self {
        let is_number = content == Content::Number;
        let title = view! {
            <th scope="col" class:number=is_number>
                {title}
            </th>
        };
        let cell = Arc::new(cell);
        let cell = move |row: Signal<R>| {
            let cell = Arc::clone(&cell);
            let inner = move || row.with(|row| cell(row).into_any());
            match content {
                Content::Name => view! { <th scope="row">{inner}</th> }.into_any(),
                Content::Text | Content::Number => view! { <td class:number=is_number>{inner}</td> }.into_any(),
            }
        };
        Self { title: title.into_any(), cell: Arc::new(cell) }
    }
}

/// A table in a frame, in which a wide one can be scrolled sideways.
#[component]
pub fn Table<R, K, W>(
    columns: Vec<Column<R>>,
    #[prop(into)] rows: Signal<Vec<R>>,
    /// Identifies a row, whose cells are updated in place as long as the table contains it.
    key: fn(&R) -> K,
    /// Surrounds the cells of a row with the `tr` element, which has the attributes of the row.
    row: W,
    /// The class of the table: `table-cards` displays each row as a card on a phone.
    #[prop(optional)]
    class: &'static str,
    /// The test hook of the table.
    #[prop(optional)]
    name: Option<&'static str>,
    /// The accessible name of the frame. With a name it can be scrolled with the keyboard, which a wide table needs unless its
    /// cells contain controls.
    #[prop(optional, into)]
    label: Option<Signal<String>>,
    /// The `caption` element.
    #[prop(optional)]
    caption: Option<AnyView>,
    /// Displayed instead of the table while it has no rows.
    #[prop(optional)]
    children: Option<ChildrenFn>,
) -> impl IntoView
where
    R: Clone + PartialEq + Send + Sync + 'static,
    K: Eq + Hash + Send + Sync + 'static,
    W: Fn(Signal<R>, AnyView) -> AnyView + Clone + Send + 'static,
{
    // Every row reads these, so that they are computed only once.
    let rows = Memo::new(move |_| rows.get());
    let keys = Memo::new(move |_| rows.with(|rows| rows.iter().map(key).collect::<Vec<_>>()));
    let empty = Memo::new(move |_| rows.with(Vec::is_empty));
    let (titles, cells): (Vec<_>, Vec<_>) = columns.into_iter().map(|column| (column.title, column.cell)).unzip();
    let line = move |entry: R| {
        let own = key(&entry);
        let present = Memo::new(move |before: Option<&R>| {
            let place = keys.with(|keys| keys.iter().position(|key| *key == own));
            let found = rows.with(|rows| rows.get(place?).cloned());
            // A row that is about to disappear stays as it was.
            found.or_else(|| before.cloned()).unwrap_or_else(|| entry.clone())
        });
        let cells = cells.iter().map(|cell| cell(present.into())).collect_view();
        row(present.into(), cells.into_any())
    };
    view! {
        {move || empty.get().then(|| children.as_ref().map(|children| children()))}
        <div
            class="table-frame"
            hidden=empty
            tabindex=label.map(|_| "0")
            role=label.map(|_| "group")
            aria-label=label
        >
            <table class=format!("table {class}") data-testid=name>
                {caption} <thead>
                    <tr>{titles.collect_view()}</tr>
                </thead>
                <tbody>
                    <For each=keep_focus(use_batches(ROWS_AT_ONCE, move || rows.get())) key=key let:entry>
                        {line(entry)}
                    </For>
                </tbody>
            </table>
        </div>
    }
}

/// Surrounds the cells of a row that needs no attributes.
pub fn plain_row<R>(_: Signal<R>, cells: AnyView) -> AnyView
where
    R: Send + Sync + 'static,
{
    view! { <tr>{cells}</tr> }.into_any()
}
