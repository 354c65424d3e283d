//! Checks the invariants of `src/lib.rs` that can be verified mechanically.

#![allow(clippy::expect_used, reason = "tests fail by panicking")]

use std::fs;
use std::path::{Path, PathBuf};

use proc_macro2::{TokenStream, TokenTree};

fn root() -> &'static Path {
    Path::new(".")
}

fn source() -> PathBuf {
    root().join("src")
}

/// Returns the Rust files in `folder` of `src` with their paths, without tests and comments.
fn code_of(folder: &str) -> Vec<(String, String)> {
    code_under(&source(), folder)
}

/// Returns the Rust files in `folder` of `root` with their paths, without tests and comments.
fn code_under(root: &Path, folder: &str) -> Vec<(String, String)> {
    let mut found = Vec::new();
    let mut folders = vec![root.join(folder)];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(&folder).expect("a folder of the code map").flatten() {
            let path = entry.path();
            if path.is_dir() {
                folders.push(path);
            } else if path.extension().is_some_and(|extension| extension == "rs") {
                let text = fs::read_to_string(&path).expect("a source file");
                let name = path.strip_prefix(root).expect("under src").to_string_lossy().replace('\\', "/");
                found.push((name, without_tests(&text)));
            }
        }
    }
    assert!(!found.is_empty(), "no source under {folder}");
    found
}

/// Returns formatted code without its comments and without the items that are compiled for tests only.
fn without_tests(text: &str) -> String {
    let mut lines = text.lines().filter(|line| !line.trim_start().starts_with("//"));
    let mut code = Vec::new();
    while let Some(line) = lines.next() {
        match line.split_once("#[cfg(test)]") {
            _ if line == "#![cfg(test)]" => break,
            Some((indentation, "")) if indentation.trim().is_empty() => {
                let is_end = |rest: &str| !rest.starts_with(' ') && rest.ends_with(['}', ';', ',']);
                lines.find(|line| line.strip_prefix(indentation).is_some_and(is_end));
            }
            _ => code.push(line),
        }
    }
    code.join("\n")
}

/// Regression test: a file was read only up to its first test module.
#[test]
fn what_follows_an_item_for_tests_is_checked_too() {
    let text = "#[cfg(test)]\nmod a;\nfn b() {}\n#[cfg(test)]\nmod c {\n    fn d() {}\n}\nfn e() {}";
    assert_eq!(without_tests(text), "fn b() {}\nfn e() {}");
}

/// Returns the code of the application, with that of the packages that were written for it and read outside input.
fn code_of_the_page() -> Vec<(String, String)> {
    let packages =
        ["crates/failover-client/src", "crates/site-config/src", "crates/monitor/src", "crates/status-record/src"];
    packages.into_iter().flat_map(|folder| code_under(root(), folder)).chain(code_of("")).collect()
}

#[test]
fn the_client_names_the_browser_in_its_bindings_only() {
    for (file, code) in code_under(&root().join("crates/failover-client/src"), "") {
        let is_binding = file.starts_with("browser/") || file == "address.rs";
        assert!(is_binding || !code.contains("web_sys"), "{file} uses web_sys");
    }
}

/// The compiler guarantees that the core uses only `std`, because its package has no dependencies.
#[test]
fn neither_the_failover_core_nor_its_simulation_reads_a_clock_or_depends_on_a_random_order() {
    for package in ["failover", "monitor", "status-record", "simulator", "lab"] {
        for (file, code) in code_under(&root().join("crates").join(package).join("src"), "") {
            for clock in ["Instant", "SystemTime", "HashMap", "HashSet"] {
                assert!(
                    !code.contains(clock),
                    "{package}: {file} uses {clock}, but the same seed has to result in the same run"
                );
            }
            for waiting in ["async fn", ".await", "std::thread", "std::fs", "std::net"] {
                let is_whole_word = |(at, _): (usize, &str)| {
                    !code[at + waiting.len()..].starts_with(|next: char| next.is_alphabetic() || next == '_')
                };
                let is_used = code.match_indices(waiting).any(is_whole_word);
                assert!(!is_used, "{package}: {file} uses {waiting}, but it is a pure state machine");
            }
        }
    }
}

#[test]
fn only_its_browser_folder_names_the_browser_under_the_service_and_nothing_there_knows_of_views() {
    for (file, code) in code_of("api_service") {
        let browser = file.starts_with("api_service/browser/");
        assert!(browser || !code.contains("web_sys"), "{file} uses web_sys");
        assert!(!code.contains("leptos"), "{file} uses leptos");
    }
}

/// Returns the modules of the code map in `src/lib.rs`, in dependency order.
fn code_map() -> Vec<String> {
    let text = fs::read_to_string(source().join("lib.rs")).expect("the code map");
    let module = |line: &str| {
        line.strip_prefix("//! | ")?
            .trim_start_matches('[')
            .strip_prefix('`')?
            .split_once('`')
            .map(|(name, _)| name.to_owned())
    };
    text.lines().filter_map(module).collect()
}

#[test]
fn a_module_uses_only_what_stands_before_it() {
    // The roots of the two programs and the test hooks may use everything.
    const OUTSIDE: [&str; 4] = ["lib", "main", "bin", "test_hooks"];
    let order = code_map();
    for (file, code) in code_of("") {
        let room = file.split(['/', '.']).next().unwrap_or_default();
        if OUTSIDE.contains(&room) {
            continue;
        }
        let place = order.iter().position(|name| name == room);
        let place = place.unwrap_or_else(|| panic!("{room} is missing in the code map of src/lib.rs"));
        for later in &order[place + 1..] {
            let code = code.replace("pub use crate::compat::", "");
            assert!(!code.contains(&format!("crate::{later}")), "{file} uses {later}, which comes later in the order");
        }
    }
}

#[test]
fn the_application_calls_no_function_of_compat() {
    let (compat, others): (Vec<_>, Vec<_>) = code_of("").into_iter().partition(|(file, _)| file.starts_with("compat/"));
    let name = |line: &str| Some(line.split_once("pub ")?.1.split_once("fn ")?.1.split(['(', '<']).next()?.to_owned());
    let names: Vec<String> = compat.iter().flat_map(|(_, code)| code.lines().filter_map(name)).collect();
    assert!(names.len() > 40, "only {} functions were found: does the search still match the code?", names.len());

    // Where another function has the same name, only the usual ways to call this one are recognised.
    let live = code_of_the_page().into_iter().filter(|(file, _)| !file.starts_with("compat/"));
    let live: Vec<String> = live.map(|(_, code)| code).collect();
    let calls = |name: &String| match live.iter().any(|code| code.contains(&format!("fn {name}"))) {
        true if name == "now" => Vec::new(),
        true => ["api.", "Session::", "channel."].map(|owner| format!("{owner}{name}(")).into(),
        false => [" ", ".", "::", "("].map(|before| format!("{before}{name}(")).into(),
    };
    let calls: Vec<String> = names.iter().flat_map(calls).collect();
    for (file, code) in others {
        assert_eq!(calls.iter().find(|call| code.contains(*call)), None, "{file}");
    }
}

/// Returns the code that the running application consists of.
fn live_code() -> impl Iterator<Item = (String, String)> {
    code_of("").into_iter().filter(|(file, _)| !file.starts_with("compat/"))
}

#[test]
fn the_whole_application_leaves_the_majority_to_the_monitor() {
    for (file, code) in live_code() {
        let own_judgement =
            ["/ 2 + 1", "majority(", "Verdict::of", "SituationStore", ".standings()", "overview.healthy <"];
        let found = own_judgement.iter().find(|word| code.replace("_majority(", "").contains(*word));
        assert_eq!(found, None, "{file}");
    }
}

#[test]
fn only_the_driver_of_the_operator_has_a_timer_and_runs_the_monitor() {
    for (file, code) in live_code().filter(|(file, _)| file != "operator/driver.rs") {
        assert!(!code.contains("Monitor::new"), "{file} runs a monitor of its own");

        let is_of_operator =
            ["operator/", "components/situation_box", "pages/cluster/", "shell/operator", "shell/node_pill"]
                .iter()
                .any(|folder| file.starts_with(folder));
        let timer = ["use_timer(", "use_polling(", "set_interval", "set_timeout"]
            .into_iter()
            .find(|timer| code.contains(timer));
        assert!(!is_of_operator || timer.is_none(), "{file} has {timer:?}");
    }
}

#[test]
fn everything_that_is_stored_is_in_the_list_of_keys() {
    let by_name =
        ["storage::read", "storage::write", "storage::remove", "storage::{self", "_storage()", "use_local_storage"];
    for (file, code) in code_of("").into_iter().filter(|(file, _)| !file.starts_with("browser/storage/")) {
        assert_eq!(by_name.iter().find(|call| code.contains(*call)), None, "{file} bypasses storage::keys");
    }
}

#[test]
fn nothing_in_the_application_unwraps_what_comes_from_outside() {
    // The test hooks can cause a panic on request.
    for (file, code) in code_of_the_page().into_iter().filter(|(file, _)| file != "test_hooks.rs") {
        for panic in [".unwrap()", ".expect(", "panic!(", "todo!(", "unimplemented!("] {
            assert!(!code.contains(panic), "{file} has {panic}");
        }
    }
}

#[test]
fn nothing_is_made_of_what_is_printed_for_programmers() {
    for (file, code) in code_of_the_page() {
        for debug in [":?}", ":#?}"] {
            // An idempotency key was once created in this way, so that two different vehicles had the same key.
            assert!(!code.contains(debug), "{file} formats a value with {{{debug}");
        }
    }
}

#[test]
fn text_of_a_node_never_becomes_html() {
    for (file, code) in code_of("") {
        for html in ["inner_html", "set_inner_html", "insert_adjacent_html", "set_outer_html"] {
            assert!(!code.contains(html), "{file} has {html}");
        }
    }
}

/// Collects the text between the tags of every `view!` that is neither a string nor in braces. `is_view` says whether
/// `tokens` themselves are the content of one.
fn bare_text(tokens: TokenStream, is_view: bool, found: &mut Vec<String>) {
    let mut in_tag = false;
    let mut before = [String::new(), String::new()];
    for token in tokens {
        match &token {
            TokenTree::Group(group) => bare_text(group.stream(), before == ["view", "!"], found),
            TokenTree::Punct(mark) if is_view && !in_tag && mark.as_char() == '<' => in_tag = true,
            TokenTree::Punct(mark) if is_view && in_tag && mark.as_char() == '>' => in_tag = false,
            TokenTree::Literal(_) => {}
            other if is_view && !in_tag => found.push(other.to_string()),
            _ => {}
        }
        let [_, last] = before;
        before = [last, token.to_string()];
    }
}

/// In `view!`, the `>` of a comparison in an attribute ends the tag, unless it is in parentheses. The compiler accepts this: the
/// rest of the attribute becomes text, and so do the attributes after it.
#[test]
fn no_comparison_in_an_attribute_ends_its_tag() {
    let found_in = |code: &str| {
        let mut found = Vec::new();
        bare_text(code.parse().expect("Rust code"), false, &mut found);
        found.join(" ")
    };
    assert_eq!(found_in("view! { <p hidden=move || a.get() >= 1 class=\"b\">{c}</p> }"), "= class = >");
    for (file, code) in code_of("") {
        assert_eq!(
            found_in(&code),
            "",
            "{file} displays code as text: write the comparison with `<`, or before the view"
        );
    }
}

#[test]
fn every_call_of_the_contract_is_made_by_a_page() {
    let pages: Vec<String> = ["pages", "components", "booking", "shell", "session", "operator"]
        .into_iter()
        .flat_map(code_of)
        .map(|(_, code)| code)
        .collect();
    let mut calls = 0;
    for (file, code) in code_of("api_service/endpoints") {
        let Some((_, service)) = code.split_once("impl ApiService {") else { continue };
        let names = service.lines().filter_map(|line| {
            let function = line.strip_prefix("    pub ")?.trim_start_matches("async ").strip_prefix("fn ")?;
            Some(function.split_once('(')?.0)
        });
        for name in names {
            calls += 1;
            let is_made = |code: &String| code.contains(&format!(".{name}("));
            assert!(
                pages.iter().any(is_made) || code.contains(&format!("self.{name}(")),
                "{file}: no page calls {name}"
            );
        }
    }
    assert!(calls > 25, "only {calls} calls were found: does the search still match the code?");
}

#[test]
fn the_tests_of_accessibility_know_every_page() {
    let tests = fs::read_to_string("tests/e2e/page/interface/accessibility.rs").expect("the tests");
    for path in
        vcube_raft_frontend::routes::ROUTES.iter().map(|def| def.route.path()).filter(|path| *path != "/gallery")
    {
        assert!(tests.contains(&format!("\"{path}")), "accessibility.rs does not open {path}");
    }
}

#[path = "../xtask/src/test/journeys.rs"]
#[allow(dead_code, reason = "xtask uses the rest")]
mod journeys;

#[test]
fn the_short_run_has_a_journey_for_every_page() {
    for page in vcube_raft_frontend::routes::ROUTES.iter().filter(|page| page.path != "/gallery") {
        let has_journey = journeys::OF_PAGES.iter().any(|(path, names)| *path == page.path && !names.is_empty());
        assert!(has_journey, "add a page test of {} to xtask/src/test/journeys.rs", page.path);
    }
}
