//! Performance tests: simulated providers, seats and users that create load within the cluster for a while, and the
//! results.

mod bookings;
mod results;

use failover_client::RequestBuilder;
use serde::Deserialize;
use serde_json::Value;

use super::super::calls::{Answer, as_json, submit};
use super::super::{ApiError, ApiService, lenient};
pub(crate) use bookings::{BookedSecond, Bookings, EarlyEnd, Period, Spread, TestEvent};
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
        let written = |number: f64| {
            if number.fract() == 0.0 && number.abs() < 1e15 { Value::from(number as i64) } else { Value::from(number) }
        };
        let numbers = NUMBERS.iter().zip(self.numbers);
        let numbers = numbers.filter_map(|(name, number)| Some(((*name).to_owned(), written(number?))));
        let switches = SWITCHES.iter().zip(self.switches).filter(|(_, on)| *on);
        numbers.chain(switches.map(|(name, _)| ((*name).to_owned(), Value::Bool(true)))).collect()
    }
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
    let is = |known: &&str| known.eq_ignore_ascii_case(word.trim());
    if RUNNING.iter().any(is) {
        return Some(true);
    }
    NOT_RUNNING.iter().any(is).then_some(false)
}

impl ApiService {
    /// # Errors
    /// Returns [`ApiError::Refused`] with status 409 when a test is already running.
    pub async fn run_test(self, configuration: &TestConfiguration) -> Result<(), ApiError> {
        submit(self.command("run", Some(configuration))).await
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
        let sized = format!("{name}?providers={providers}&seatsPerProvider={seats}&nodes={nodes}&users={users}");
        submit(self.command(&sized, None)).await
    }

    pub async fn stop_test(self) -> Result<(), ApiError> {
        submit(self.command("stop", None).idempotent()).await
    }

    pub async fn test_status(self) -> Result<TestStatus, ApiError> {
        self.ask("status").await?.read()
    }

    /// Returns the status, and how many seconds ago the load of the test began if the backend says so.
    pub(crate) async fn timed_test_status(self) -> Result<(TestStatus, Option<f64>), ApiError> {
        let answer = self.ask("status").await?;
        Ok((answer.read()?, answer.json()?["elapsed"].as_f64()))
    }

    /// Returns the results of the running or the last test; `None` when there was none.
    pub async fn test_results(self) -> Result<Option<TestResults>, ApiError> {
        let answer = match self.ask(RESULTS).await {
            Err(ApiError::Refused { status: 404, .. }) => return Ok(None),
            answer => answer?,
        };
        if answer.json()?.is_null() {
            return Ok(None);
        }
        let results = TestResults::read(Value::clone(answer.json()?));
        let results = results.map_err(|error| ApiError::unreadable(&answer.path, &error))?;
        Ok(Some(results).filter(|results| results.test_id.is_some() || !results.is_empty()))
    }

    /// Starts to create subscriptions, independently of any test.
    pub async fn start_subscriptions(self, configuration: &TestConfiguration) -> Result<(), ApiError> {
        submit(self.command("subscriptions/start", Some(configuration)).idempotent()).await
    }

    pub async fn stop_subscriptions(self) -> Result<(), ApiError> {
        submit(self.command("subscriptions/stop", None).idempotent()).await
    }

    /// Returns whether subscriptions are being created; `None` for a backend without this feature.
    pub async fn subscriptions_active(self) -> Option<bool> {
        self.ask("subscriptions/metrics").await.ok()?.json().ok()?["active"].as_bool()
    }

    async fn ask(self, what: &str) -> Result<Answer, ApiError> {
        Answer::to(as_json(self.client().get(&format!("{ROOT}{what}")))).await
    }

    fn command(self, what: &str, body: Option<&TestConfiguration>) -> RequestBuilder {
        // A node may create the providers and seats of a test before it answers.
        let request = self.client().post(&format!("{ROOT}{what}")).slow();
        match body {
            Some(configuration) => request.json(&configuration.to_json()),
            None => request,
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::super::super::decode;
    use super::*;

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
}
