//! Generates `src/boot/routes.js`, the route table for the scripts that run before the application. The file is committed,
//! because trunk reads it without running any code of the application.

#![cfg(test)]

use std::fs;

use serde_json::{Value, json};

use super::chunks::chunk_of;
use super::login::{AS_PROVIDER, AS_USER};
use super::outline::{heading, layout};
use crate::i18n::common::common;
use crate::i18n::login::login;
use crate::i18n::{Lang, speaking};
use crate::routes::{ROUTES, RouteDef, TO_HOME};

const FILE: &str = "src/boot/routes.js";

#[test]
fn the_first_frame_has_the_present_route_table() {
    let script = script();
    let committed = fs::read_to_string(FILE).unwrap_or_default().replace("\r\n", "\n");
    if committed != script {
        assert!(std::env::var_os("UPDATE_ROUTES").is_some(), "{FILE} is outdated: run this test with UPDATE_ROUTES=1");
        fs::write(FILE, script).unwrap();
    }
}

fn script() -> String {
    let languages = json!(Lang::ALL.map(Lang::tag));
    let to_home = json!(TO_HOME);
    let as_user = in_each_language(|| login().title_user);
    let as_provider = in_each_language(|| login().title_provider);
    let pages: String = ROUTES.iter().filter(|def| def.path != "/gallery").map(entry).collect();
    format!(
        "// Generated from src/routes.rs: UPDATE_ROUTES=1 cargo test --lib boot_routes
window.vcube = {{
  languages: {languages},
  toHome: {to_home},
  registrationHeadings: {{
    {AS_USER}: {as_user},
    {AS_PROVIDER}: {as_provider},
  }},
  pages: [
{pages}  ],
}};
"
    )
}

fn entry(def: &RouteDef) -> String {
    let fields = [
        ("paths", json!([&[def.path], def.old_paths].concat())),
        ("roles", json!(def.roles)),
        ("homeOf", json!(def.home_of)),
        ("chunk", json!(chunk_of(def.route))),
        ("layout", json!(layout(def.route))),
        ("name", in_each_language(|| (def.words)(common()))),
        ("heading", in_each_language(|| heading(def.route))),
    ];
    let lines = fields.map(|(name, value)| format!("      {name}: {value},\n"));
    format!("    {{\n{}    }},\n", lines.concat())
}

fn in_each_language(text: impl Fn() -> &'static str) -> Value {
    let mut texts: Value = Lang::ALL.into_iter().map(|lang| (lang.tag(), speaking(lang, &text))).collect();
    texts.sort_all_objects();
    texts
}
