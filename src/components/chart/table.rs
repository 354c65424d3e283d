//! The readings of a chart as a table, newest first. The seconds of a test are in their order.

use leptos::prelude::*;

use super::geometry::{self, Axis};
use super::{Line, Shown};
use crate::components::table::{Column, Table, plain_row};
use crate::i18n::chart::chart;
use crate::i18n::format;

/// Maximum number of rows. Nobody reads more, and they would slow the page down.
const ROWS: usize = 120;

/// One row: a position on the axis, and the value of each line there.
#[derive(Clone, PartialEq)]
struct Row {
    at: f64,
    values: Vec<Option<f64>>,
}

/// Returns the newest rows and the total number of rows.
fn rows_of(lines: &[Line], axis: Axis) -> (Vec<Row>, usize) {
    let points: Vec<_> = lines.iter().map(|line| line.points.get()).collect();
    let mut positions = geometry::positions(points.iter().map(|points| points.as_slice()));
    let count = positions.len();
    if axis != Axis::Category {
        positions.reverse();
    }
    positions.truncate(ROWS);
    let row = |at: f64| {
        let values = points.iter().map(|points| geometry::reading(points, at, 0.0)).collect();
        Row { at, values }
    };
    (positions.into_iter().map(row).collect(), count)
}

pub(super) fn view(of: Shown) -> impl IntoView {
    let Shown { chart: spec, lines, .. } = of;
    let first = move || {
        let text = chart();
        match spec.axis {
            Axis::Time => text.time,
            Axis::Sample if of.marks.is_some() => text.second,
            Axis::Sample => text.reading,
            Axis::Category => text.bar,
        }
    };
    let shown = Signal::derive(move || {
        let (mut rows, count) = lines.with_value(|lines| rows_of(lines, spec.axis));
        if of.marks.is_some() {
            rows.reverse();
        }
        (rows, count)
    });
    let note = move || {
        let number = |number: usize| format::integer(number as u64);
        shown.with(|(rows, count)| chart().newest_of.fill([&number(rows.len()), &number(*count)]))
    };
    let is_whole = move || shown.with(|(rows, count)| rows.len() == *count);
    let lines = lines.get_value();
    let single = lines.len() == 1;
    let mut columns = vec![Column::name(first, move |row: &Row| of.place(row.at))];
    columns.extend(lines.into_iter().enumerate().map(|(index, line)| {
        Column::number(if single { spec.title } else { line.name }, move |row: &Row| {
            let value = row.values.get(index).copied().flatten();
            value.map_or_else(|| format::ABSENT.to_owned(), |value| spec.value(value))
        })
    }));
    let caption = view! {
        <caption class="chart-text" hidden=is_whole>
            {note}
        </caption>
    };
    view! {
        <Table
            columns=columns
            rows=Signal::derive(move || shown.get().0)
            key=|row| row.at.to_bits()
            row=plain_row
            class="chart-table"
            label=spec.title
            caption=caption.into_any()
        />
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_table_has_the_newest_readings_first_and_categories_keep_their_order() {
        Owner::new().with(|| {
            let line = |values: &[f64]| Line {
                name: Signal::default(),
                points: Signal::stored(geometry::numbered(values)),
                steady: false,
            };
            let lines = [line(&[5.0; 130]), line(&[7.0; 129])];

            let (rows, count) = rows_of(&lines, Axis::Sample);
            assert_eq!((rows.len(), count), (120, 130));
            assert_eq!((rows[0].at, &rows[0].values), (130.0, &vec![Some(5.0), None]));
            assert_eq!((rows[1].at, &rows[1].values), (129.0, &vec![Some(5.0), Some(7.0)]));
            assert_eq!(rows_of(&lines, Axis::Category).0[0].at, 1.0);
        });
    }
}
