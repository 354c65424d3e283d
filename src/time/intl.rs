//! Creates the browser's formatters of dates. Browser only.

use std::cell::RefCell;

use js_sys::Intl::DateTimeFormat;
use js_sys::{Array, Function, Object, Reflect};
use wasm_bindgen::JsCast;

thread_local! {
    /// The formatters by locale and options. Creating one takes much longer than using it.
    static MADE: RefCell<Vec<(String, DateTimeFormat)>> = const { RefCell::new(Vec::new()) };
}

/// Returns a formatter with these options; `None` if the browser does not know one of their values, such as the name of a
/// time zone. The constructor throws an exception then, which `DateTimeFormat::new` does not catch.
pub fn date_format(locale: &str, options: &[(&str, &str)]) -> Option<DateTimeFormat> {
    let key = options.iter().fold(locale.to_owned(), |key, (name, value)| format!("{key} {name}={value}"));
    let known = MADE.with_borrow(|made| made.iter().find(|(known, _)| *known == key).map(|(_, made)| made.clone()));
    known.or_else(|| create(locale, options).inspect(|new| MADE.with_borrow_mut(|made| made.push((key, new.clone())))))
}

fn create(locale: &str, options: &[(&str, &str)]) -> Option<DateTimeFormat> {
    let object = Object::new();
    for (name, value) in options {
        Reflect::set(&object, &(*name).into(), &(*value).into()).ok()?;
    }
    let intl = Reflect::get(&js_sys::global(), &"Intl".into()).ok()?;
    let constructor: Function = Reflect::get(&intl, &"DateTimeFormat".into()).ok()?.dyn_into().ok()?;
    let made = Reflect::construct(&constructor, &Array::of2(&locale.into(), &object)).ok()?;
    Some(made.unchecked_into())
}
