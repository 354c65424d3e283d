//! Tests what the views rely on in Leptos.

use leptos::prelude::*;
use leptos::task::tick;
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;

/// Regression test: the row of a node that failed bookings went on saying "healthy".
#[wasm_bindgen_test]
async fn a_view_follows_a_memo_that_it_reads_after_another_which_depends_on_it_and_does_not_change() {
    let row = document().create_element("p").unwrap();
    let failures = RwSignal::new(0);
    let _view = mount_to(row.clone().unchecked_into(), move || {
        let condition = Memo::new(move |_| if failures.get() > 0 { "failing" } else { "healthy" });
        let is_planned = Memo::new(move |_| condition.get() == "stopped");
        move || if is_planned.get() { "out of service" } else { condition.get() }
    });
    assert_eq!(row.text_content().as_deref(), Some("healthy"));

    failures.set(1);
    tick().await;
    assert_eq!(row.text_content().as_deref(), Some("failing"));
}
