//! Each value of `config.json` arrives where it is used, and each problem says where it is.

#![allow(clippy::unwrap_used, reason = "tests fail by panicking")]

use failover::{Duration, Order};
use serde_json::{Value, json};
use site_config::{Changes, Config, Environment, Language, Problem, Site, Topology};

fn read(file: &Value) -> Result<Site, Vec<Problem>> {
    site_config::read(&file.to_string(), Environment::native(true))
}

fn config(file: &Value) -> Config {
    read(file).unwrap().config
}

/// Returns all that users can change, none of it with its default.
fn settings() -> Value {
    json!({
        "nodes": ["/node/7"], "requestTimeoutMs": 3_000, "healthCheckIntervalMs": 4_000, "monitorRefreshMs": 6_000,
        "legacyIdentityHeaders": false, "idempotencyKeys": true, "order": "spread",
    })
}

#[test]
fn each_setting_reaches_the_service_and_the_export() {
    let mut file = settings();
    file["headers"] = json!({ "X-Api-Key": "k" });
    let config = config(&file);
    let options = config.options(9);

    assert_eq!((options.nodes[0].as_str(), options.seed, options.headers.is_empty()), ("/node/7", 9, false));
    assert_eq!((options.legacy_identity_headers, options.idempotency_keys), (Some(false), Some(true)));
    assert_eq!(
        (options.policy.attempt_timeout, options.policy.health_check_interval),
        (Duration::from_secs(3), Duration::from_secs(4))
    );
    assert_eq!((options.policy.order, config.monitor_refresh_ms), (Order::Spread, 6_000));
    assert_eq!(serde_json::from_str::<Value>(&config.to_json()).unwrap(), settings());
}

#[test]
fn a_single_setting_is_the_only_change_and_is_stored_under_its_own_name() {
    for (name, value) in settings().as_object().unwrap() {
        let file = json!({ name: value });
        let changes = Changes::between(&Config::default(), &config(&file));

        assert_eq!(changes.names(), [name]);
        assert_eq!(serde_json::from_str::<Value>(&changes.to_json()).unwrap(), file);
    }
}

#[test]
fn what_a_user_has_not_changed_stays_as_the_site_says() {
    let mut file = json!({
        "headers": { "X-Api-Key": "k" }, "serviceWorker": false, "currency": "EUR", "timeZone": "UTC", "contact": "Desk",
        "demoAccounts": [{ "role": "USER", "email": "u@vcube.test", "password": "p" }],
    });
    file.as_object_mut().unwrap().append(settings().as_object_mut().unwrap());
    let site = config(&file);

    assert_eq!(site.with(Changes::default()), site);
}

#[test]
fn only_a_file_with_all_settings_is_an_export_whose_missing_switches_are_automatic() {
    for name in settings().as_object().unwrap().keys() {
        let mut file = settings();
        file.as_object_mut().unwrap().retain(|field, _| field != name && field != "idempotencyKeys");
        let changes = Changes::read(&file.to_string()).0.completed();

        let is_switch = ["idempotencyKeys", "legacyIdentityHeaders"].contains(&name.as_str());
        assert_eq!(changes.idempotency_keys, is_switch.then_some(None), "without {name}");
        assert_eq!(changes.legacy_identity_headers, Some((name != "legacyIdentityHeaders").then_some(false)));
    }
}

#[test]
fn a_number_may_be_at_its_limits_and_not_beyond() {
    for (name, least, most) in [
        ("requestTimeoutMs", 200, 60_000),
        ("healthCheckIntervalMs", 2_000, 600_000),
        ("monitorRefreshMs", 1_000, 600_000),
    ] {
        let accepted = [least - 1, least, most, most + 1].map(|number| read(&json!({ name: number })).is_ok());
        assert_eq!(accepted, [false, true, true, false], "{name}");
    }
}

#[test]
fn a_name_has_up_to_forty_characters_on_one_line_also_for_a_default_node() {
    let is_accepted = |name: String| read(&json!({ "nodeNames": { "http://localhost:8081": name } })).is_ok();

    assert_eq!(["é".repeat(40), "é".repeat(41), "a\nb".into()].map(is_accepted), [true, false, false]);
}

#[test]
fn a_sentence_is_trimmed_and_shown_only_if_it_exists_in_both_languages() {
    let texts = config(
        &json!({ "contact": { "fr": " Guichet ", "en": " Desk " }, "bookingTerms": { "fr": "À bord", "en": "" } }),
    )
    .texts;

    let contact = texts.contact.unwrap();
    assert_eq!((&*contact.fr, &*contact.en, texts.terms), ("Guichet", "Desk", None));
}

#[test]
fn a_listing_counts_only_while_it_has_a_key_for_each_node() {
    let keys = |nodes: &[&str]| {
        let file = json!({ "nodes": nodes, "listing": { "edition": "e", "keys": ["a", "b"], "addresses": "d" } });
        Topology::read(&file.to_string()).0.listing().map(|listing| listing.keys.concat())
    };

    assert_eq!([keys(&["/a"]), keys(&["/a", "/b"]), keys(&["/a", "/b", "/c"])], [None, Some("ab".into()), None]);
}

#[test]
fn a_topology_without_maintenance_keeps_the_rest() {
    let mut file = json!({ "nodes": ["/a"], "nodeNames": { "/a": "Paris" }, "gateways": ["https://g"] });
    let in_service = read(&file).unwrap().topology;
    file["maintenance"] = json!(["/a"]);

    assert_eq!(read(&file).unwrap().topology.without_maintenance(), in_service);
}

/// Returns the values in the message about the first problem of a file, each as it has been escaped.
fn values(file: &str, language: Language) -> Vec<String> {
    let problems = site_config::read(file, Environment::native(true)).unwrap_err();
    let text = problems[0].message(language).text(|value| format!("|{value}|").into());
    text.split('|').skip(1).step_by(2).map(str::to_owned).collect()
}

#[test]
fn a_message_has_its_values_in_their_places_in_both_languages() {
    let too_many = json!({ "nodes": vec!["/a"; 2_001] }).to_string();
    let cases: [(&str, &[&str]); 11] = [
        (r#"{"nodes":["/a","/b","/b"]}"#, &["2", "1", "/b"]),
        (r#"{"nodes":["/a",7]}"#, &["1"]),
        (&too_many, &["2001", "2000"]),
        (r#"{"monitorRefreshMs":5}"#, &["monitorRefreshMs", "5", "1000", "600000"]),
        (r#"{"healthCheckIntervalMs":true}"#, &["healthCheckIntervalMs", "true"]),
        (r#"{"idempotencyKeys":1}"#, &["idempotencyKeys", "1"]),
        (r#"{"bookingTerms":1}"#, &["bookingTerms", "1", r#"{ "fr": "…", "en": "…" }"#]),
        (r#"{"currency":"E1R"}"#, &["E1R"]),
        (r#"{"nodes":["/a"],"nodeNames":{"/a":7}}"#, &["/a", "40"]),
        (r#"{"maintenance":["/a"]}"#, &["/a", r#"["/node/0"]"#]),
        (r#"{"gateways":["https://a","https://a/"]}"#, &["https://a"]),
    ];

    for (file, expected) in cases {
        for language in [Language::French, Language::English] {
            assert_eq!(values(file, language), expected, "{language:?}");
        }
    }
}

#[test]
fn the_reason_follows_its_place_and_is_in_the_language_of_the_message() {
    let cases: [(&str, &[&str], [&str; 2]); 4] = [
        ("{\n\n    a}", &["3", "5"], ["mettez ce mot", "put this word"]),
        (r#"{"nodes":["/a","ftp://b"]}"#, &["1", "ftp://b"], ["doit commencer", "http://"]),
        (r#"{"gateways":["https://a:0"]}"#, &["0"], ["le port", "the port"]),
        (r#"{"headers":{"Cookie":"a"}}"#, &["Cookie"], ["navigateurs", "browser"]),
    ];

    for (file, place, reasons) in cases {
        for (language, reason) in [Language::French, Language::English].into_iter().zip(reasons) {
            let mut values = values(file, language);
            assert!(values.pop().unwrap().contains(reason), "{file} {language:?}");
            assert_eq!(values, place);
        }
    }
}
