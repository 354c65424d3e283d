//! The client for scripts, so that page tests and benchmarks can use it in a page or a worker. It is built as an example.

use failover_client::http::Response;
use failover_client::{Client, Health};
use js_sys::{Promise, Uint8Array};
use serde_json::json;
use wasm_bindgen::prelude::{JsError, JsValue, wasm_bindgen};
use wasm_bindgen_futures::future_to_promise;

fn main() {}

#[wasm_bindgen]
pub struct Scriptable(Client);

#[wasm_bindgen]
impl Scriptable {
    /// Creates a client that judges by statuses alone. Without a `health_path`, it has the default check.
    #[wasm_bindgen(constructor)]
    pub fn new(nodes: Vec<String>, health_path: &str) -> Result<Self, JsError> {
        // As in the README.
        let health = |response: &Response| if response.status() == 503 { Health::ReadsOnly } else { Health::ByStatus };
        let builder = Client::builder(nodes)?;
        Ok(Self(if health_path.is_empty() { builder } else { builder.health_check(health_path, health) }.build()))
    }

    /// Returns the number of healthy nodes.
    pub fn healthy(&self) -> usize {
        self.0.snapshot().healthy()
    }

    /// Sends a request, and resolves with the JSON text of `{status, headers, bytes, error}`.
    pub fn send(
        &self,
        method: &str,
        path: &str,
        is_read: bool,
        body: Option<Uint8Array>,
        kind: Option<String>,
    ) -> Promise {
        let mut request = self.0.request(method, path);
        if is_read {
            request = request.read_only();
        }
        if let Some(body) = body {
            request = request.body(body.to_vec());
        }
        if let Some(kind) = kind {
            request = request.header("Content-Type", &kind);
        }
        future_to_promise(async move {
            let result = match request.send().await {
                Ok(response) => {
                    let headers: std::collections::BTreeMap<_, _> = response.headers().collect();
                    json!({ "status": response.status(), "headers": headers, "bytes": response.bytes() })
                }
                Err(error) => json!({ "error": error.to_string() }),
            };
            Ok(JsValue::from(result.to_string()))
        })
    }
}
