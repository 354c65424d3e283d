//! Performance tests: simulated providers, seats and users that create load within the cluster for a while, and the
//! results.

mod bookings;
mod results;

use failover_client::RequestBuilder;
use serde::Deserialize;
use serde_json::{Map, Value};

use crate::api_service::calls::{ApiResponse, expect_json, send, send_ignoring_body};
use crate::api_service::{ApiError, ApiService, lenient};
pub(crate) use bookings::{BookedSecond, Bookings, Distribution, EarlyEnd, Period, TestEvent};
pub use results::{GuessedUnits, Measure, Rate, TestResults};

const ROOT: &str = "/api/performance-test/";
const RESULTS: &str = "current-results";

/// The contract's names for the numbers of a configuration, in the order of [`TestConfiguration::numbers`]. The first
/// four define the size of a test.
pub const NUMBERS: [&str; 10] = [
    "numberOfProviders",
    "seatsPerProvider",
    "numberOfNodes",
    "numberOfUsers",
    "testDurationMinutes",
    "reservationRate",
    "hotProducerCount",
    "subscriptionRate",
    "aggressiveSubscriberCount",
    "conflictIntensity",
];

/// The contract's names for the options of a configuration, in the order of [`TestConfiguration::switches`].
pub const SWITCHES: [&str; 4] =
    ["enableStress", "enableFailures", "enableAutoSubscription", "enableConflictSimulation"];

/// The configuration of a test.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct TestConfiguration {
    /// In the order of [`NUMBERS`]. `None` leaves the value to the backend.
    pub numbers: [Option<f64>; NUMBERS.len()],
    /// In the order of [`SWITCHES`].
    pub switches: [bool; SWITCHES.len()],
}

impl TestConfiguration {
    /// Converts the configuration to the contract's JSON. Whole numbers are written without a decimal point, as
    /// backends expect for counts.
    pub fn to_json(&self) -> Value {
        let mut fields = Map::new();
        for (name, number) in NUMBERS.into_iter().zip(self.numbers) {
            if let Some(number) = number {
                fields.insert(name.to_owned(), json_number(number));
            }
        }

        for (name, is_on) in SWITCHES.into_iter().zip(self.switches) {
            if is_on {
                fields.insert(name.to_owned(), Value::Bool(true));
            }
        }
        Value::Object(fields)
    }
}

fn json_number(number: f64) -> Value {
    let is_whole = number.fract() == 0.0 && number.abs() < 1e15;
    if is_whole { Value::from(number as i64) } else { Value::from(number) }
}

/// The state of the present or last test.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
#[serde(from = "StatusBody")]
pub struct TestStatus {
    /// `None` if the backend does not report it.
    pub running: Option<bool>,
    pub test_id: Option<String>,
    /// In percent.
    pub progress: Option<f64>,
}

/// A status as sent by the backends: with the older field name, or as a word.
#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct StatusBody {
    running: Option<bool>,
    is_running: Option<bool>,
    #[serde(deserialize_with = "lenient::or_none")]
    status: Option<String>,
    #[serde(deserialize_with = "lenient::or_none")]
    state: Option<String>,
    #[serde(deserialize_with = "lenient::or_none")]
    test_id: Option<String>,
    #[serde(deserialize_with = "lenient::or_none")]
    progress: Option<f64>,
}

impl From<StatusBody> for TestStatus {
    fn from(body: StatusBody) -> Self {
        let word = body.status.or(body.state).and_then(|word| says_running(&word));
        let running = body.running.or(body.is_running).or(word);
        Self { running, test_id: body.test_id, progress: body.progress }
    }
}

/// Returns whether this status word means that a test is running; `None` for an unknown word.
fn says_running(word: &str) -> Option<bool> {
    const RUNNING: [&str; 4] = ["RUNNING", "IN_PROGRESS", "STARTED", "ACTIVE"];
    const NOT_RUNNING: [&str; 7] = ["IDLE", "COMPLETED", "FINISHED", "STOPPED", "DONE", "NONE", "FAILED"];

    let word = word.trim().to_ascii_uppercase();
    if RUNNING.contains(&word.as_str()) {
        Some(true)
    } else if NOT_RUNNING.contains(&word.as_str()) {
        Some(false)
    } else {
        None
    }
}

impl ApiService {
    /// # Errors
    /// Returns [`ApiError::Refused`] with status 409 when a test is already running.
    pub async fn run_test(self, configuration: &TestConfiguration) -> Result<(), ApiError> {
        send_ignoring_body(self.test_command("run", Some(configuration))).await
    }

    /// Starts a short test of the size given by `configuration`.
    ///
    /// # Errors
    /// Returns the errors of [`ApiService::run_test`].
    pub async fn quick_test(self, configuration: &TestConfiguration) -> Result<(), ApiError> {
        self.run_preset("quick-test", configuration).await
    }

    pub(crate) async fn run_preset(self, name: &str, configuration: &TestConfiguration) -> Result<(), ApiError> {
        let [providers, seats, nodes, users, ..] = configuration.numbers.map(Option::unwrap_or_default);
        let name_with_query =
            format!("{name}?providers={providers}&seatsPerProvider={seats}&nodes={nodes}&users={users}");
        send_ignoring_body(self.test_command(&name_with_query, None)).await
    }

    pub async fn stop_test(self) -> Result<(), ApiError> {
        send_ignoring_body(self.test_command("stop", None).idempotent()).await
    }

    pub async fn test_status(self) -> Result<TestStatus, ApiError> {
        self.get_test_resource("status").await?.decode()
    }

    /// Returns the status, and how many seconds ago the load of the test began if the backend says so.
    pub(crate) async fn timed_test_status(self) -> Result<(TestStatus, Option<f64>), ApiError> {
        let response = self.get_test_resource("status").await?;
        Ok((response.decode()?, response.json()?["elapsed"].as_f64()))
    }

    /// Returns the results of the running or the last test; `None` when there was none.
    pub async fn test_results(self) -> Result<Option<TestResults>, ApiError> {
        let response = match self.get_test_resource(RESULTS).await {
            Err(ApiError::Refused { status: 404, .. }) => return Ok(None),
            response => response?,
        };

        let json = response.json()?;
        if json.is_null() {
            return Ok(None);
        }

        let results = TestResults::read(json.clone()).map_err(|error| ApiError::unreadable(&response.path, &error))?;
        let has_run = results.test_id.is_some() || !results.is_empty();
        Ok(if has_run { Some(results) } else { None })
    }

    /// Starts to create subscriptions, independently of any test.
    pub async fn start_subscriptions(self, configuration: &TestConfiguration) -> Result<(), ApiError> {
        send_ignoring_body(self.test_command("subscriptions/start", Some(configuration)).idempotent()).await
    }

    pub async fn stop_subscriptions(self) -> Result<(), ApiError> {
        send_ignoring_body(self.test_command("subscriptions/stop", None).idempotent()).await
    }

    /// Returns whether subscriptions are being created; `None` for a backend without this feature.
    pub async fn subscriptions_active(self) -> Option<bool> {
        let response = self.get_test_resource("subscriptions/metrics").await.ok()?;
        response.json().ok()?["active"].as_bool()
    }

    async fn get_test_resource(self, name: &str) -> Result<ApiResponse, ApiError> {
        send(expect_json(self.client().get(&format!("{ROOT}{name}")))).await
    }

    fn test_command(self, name: &str, body: Option<&TestConfiguration>) -> RequestBuilder {
        // A node may create the providers and seats of a test before it answers.
        let request = self.client().post(&format!("{ROOT}{name}")).slow();
        match body {
            Some(configuration) => request.json(&configuration.to_json()),
            None => request,
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::api_service::decode;
    use crate::api_service::scripted::Stage;

    #[test]
    fn a_status_has_two_names_for_running_or_a_word_and_may_say_nothing() {
        let running = |value: Value| decode::from_value::<TestStatus>(&value).map(|status| status.running);
        assert_eq!(running(json!({ "isRunning": true })), Ok(Some(true)));
        assert_eq!(running(json!({ "running": true, "isRunning": false })), Ok(Some(true)));
        assert_eq!(running(json!({ "status": "RUNNING" })), Ok(Some(true)));
        assert_eq!(running(json!({ "state": "completed", "running": null })), Ok(Some(false)));
        assert_eq!((running(json!({})), running(json!({ "status": 200 }))), (Ok(None), Ok(None)));
        assert!(running(json!({ "running": "soon" })).is_err_and(|error| error.path == "running"));
    }

    #[test]
    fn a_status_comes_with_the_time_that_the_test_has_run() {
        let mut stage = Stage::reporting(&[r#"{"running":true,"testId":"t1","progress":40,"elapsed":12.5}"#]);

        let status = TestStatus { running: Some(true), test_id: Some("t1".into()), progress: Some(40.0) };
        assert_eq!(stage.run(stage.api.timed_test_status()), Ok((status, Some(12.5))));
    }
}
