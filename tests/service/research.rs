//! Tests the commands and the results of performance tests.

use serde_json::json;
use vcube_raft_frontend::api_service::endpoints::performance::TestConfiguration;

use crate::scripted::{Stage, healthy_with, json};

#[test]
fn each_command_goes_to_its_path_with_the_settings_that_were_given() {
    let mut stage = Stage::new(1);
    let api = stage.api;
    let mut test = TestConfiguration { switches: [false, true, false, false], ..TestConfiguration::default() };
    test.numbers[..5].copy_from_slice(&[2.0, 40.0, 3.0, 100.0, 0.5].map(Some));

    let sent = stage.run(async move {
        api.run_test(&test).await?;
        api.stop_test().await?;
        api.start_subscriptions(&test).await?;
        api.stop_subscriptions().await?;
        api.quick_test(&test).await
    });
    assert_eq!(sent, Ok(()));

    let settings = json!({ "numberOfProviders": 2, "seatsPerProvider": 40, "numberOfNodes": 3, "numberOfUsers": 100,
        "testDurationMinutes": 0.5, "enableFailures": true });
    assert_eq!(stage.bodies(), [settings.clone(), json!(null), settings, json!(null), json!(null)]);

    let quick = "quick-test?providers=2&seatsPerProvider=40&nodes=3&users=100";
    let commands = ["run", "stop", "subscriptions/start", "subscriptions/stop", quick];
    assert_eq!(stage.take_calls(), commands.map(|command| format!("POST /api/performance-test/{command}")));
}

#[test]
fn there_are_results_once_a_test_has_an_id_or_a_measurement() {
    for (status, body, expected) in [
        (404, "{}", Some(false)),
        (200, "null", Some(false)),
        (200, r#"{"throughput":0}"#, Some(false)),
        (200, r#"{"throughput":4}"#, Some(true)),
        (200, r#"{"testId":"t1"}"#, Some(true)),
        (400, "{}", None),
    ] {
        let mut stage = Stage::serving(healthy_with(json(status, body)));
        let results = stage.run(stage.api.test_results());
        assert_eq!(results.ok().map(|results| results.is_some()), expected, "{status} {body}");
    }
}

#[test]
fn subscriptions_are_active_inactive_or_unknown() {
    for (body, expected) in [(r#"{"active":true}"#, Some(true)), (r#"{"active":false}"#, Some(false)), ("{}", None)] {
        let mut stage = Stage::serving(healthy_with(json(200, body)));
        assert_eq!(stage.run(stage.api.subscriptions_active()), expected);
    }
}
