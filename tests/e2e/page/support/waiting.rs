//! Waiting for something outside the page.

use std::time::Duration;

use tokio::time::{sleep, timeout};

/// Returns what is found within half a minute. Otherwise the test fails, and names `what`.
pub async fn eventually<T>(what: &str, find: impl AsyncFn() -> Option<T>) -> T {
    let search = async {
        loop {
            match find().await {
                Some(found) => return found,
                None => sleep(Duration::from_millis(100)).await,
            }
        }
    };
    timeout(Duration::from_secs(30), search).await.expect(what)
}
