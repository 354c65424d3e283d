//! `window.apiService`: access to the service for test scripts. Only available with the feature `test-hooks`.

use std::cell::RefCell;

use failover_client::http::Response;
use failover_client::{RequestBuilder, vcube};
use futures_util::FutureExt as _;
use js_sys::{Array, Error, Function, JSON, Object, Promise, Reflect};
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::future_to_promise;
use web_sys::{AbortSignal, Headers};

use crate::api_service::browser::stream::{self, StreamEvent};
use crate::api_service::failover::{AttemptReason, Duration, TraceStep, Unsendable};
use crate::api_service::{ApiError, ApiService, DrillKind, export, sse};
use crate::config::topology;
use crate::pages::chunks;

/// Defines `window.apiService`. If the browser does not allow it, the page works without it.
pub fn install(api: ApiService) {
    let hooks = Object::new();
    method2(&hooks, "fetchWithFailover", move |path, options| {
        future_to_promise(async move {
            match fetch_with_failover(api, path.as_string().unwrap_or_default(), options).await {
                Ok(value) => Ok(value),
                Err(error) => Err(js_error(&error)),
            }
        })
    });
    method2(&hooks, "switchToNode", move |index, _| {
        let switched = index_of(&index).is_some_and(|index| api.switch_to_node(index).is_ok());
        Promise::resolve(&JsValue::from_bool(switched))
    });
    method2(&hooks, "resetFailedNodes", move |_, _| {
        let result = match api.reset_failed_nodes() {
            Ok(count) => object(&[("reset", JsValue::from_f64(count as f64))]),
            Err(too_soon) => object(&[("tooSoonMs", JsValue::from_f64(too_soon.wait.as_millis() as f64))]),
        };
        Promise::resolve(&result)
    });
    method2(&hooks, "nodesHealthStatus", move |_, _| Promise::resolve(&health_status(api)));
    method2(&hooks, "performHealthCheck", move |_, _| {
        future_to_promise(async move {
            api.perform_health_check().await;
            Ok(health_status(api))
        })
    });
    method2(&hooks, "journal", move |_, _| {
        let entries = api.client().journal_since(0);
        let events = entries.iter().map(|entry| export::ExportedEvent::of(entry, &|at| api.wall_clock_ms(at)));
        let lines = events.filter_map(|event| serde_json::to_string(&event).ok());
        let list: Array = lines.filter_map(|line| JSON::parse(&line).ok()).collect();
        Promise::resolve(&JsValue::from(list))
    });
    set(
        &hooks,
        "drill",
        &Closure::<dyn Fn(JsValue, JsValue, JsValue) -> Promise>::new(move |index, kind, seconds| {
            settled(drill(api, &index, &kind, &seconds))
        })
        .into_js_value(),
    );
    method2(&hooks, "incidents", |_, _| {
        future_to_promise(async {
            let text =
                chunks::incidents_as_json().await.map_err(|_| Error::new("the code for operators did not load"))?;
            Ok(JSON::parse(&text).unwrap_or(JsValue::NULL))
        })
    });
    method2(&hooks, "panic", |message, _| panic!("{}", message.as_string().unwrap_or_default()));
    method2(&hooks, "openStream", move |path, listener| open_stream(api, &path, listener));
    if let Some(window) = web_sys::window() {
        set(&window, "apiService", &hooks);
    }
}

fn settled(result: Result<JsValue, JsValue>) -> Promise {
    match result {
        Ok(value) => Promise::resolve(&value),
        Err(error) => Promise::reject(&error),
    }
}

/// Starts a drill of the node at this index for the given number of seconds; 0 ends its present drill.
fn drill(api: ApiService, index: &JsValue, kind: &JsValue, seconds: &JsValue) -> Result<JsValue, JsValue> {
    let refused = |text: &str| -> JsValue {
        let error = Error::new(text);
        error.set_name("Refused");
        error.into()
    };
    let index = index_of(index).ok_or_else(|| refused("the place of a node, counted from 0"))?;
    let seconds = index_of(seconds).ok_or_else(|| refused("whole seconds"))?;
    if seconds == 0 {
        if let Some(node) = api.client().snapshot().nodes.get(index) {
            api.client().end_drill(&node.url);
        }
        return Ok(JsValue::UNDEFINED);
    }
    let kind = kind.as_string().as_deref().and_then(DrillKind::parse);
    let kind = kind.ok_or_else(|| refused("dead, hung, slow, 500 or 503"))?;
    let drill = api.client().begin_drill(index, kind, Duration::from_secs(seconds as u64));
    let drill = drill.map_err(|error| refused(&error.to_string()))?;
    Ok(object(&[
        ("url", JsValue::from_str(&topology::address_of(&drill.url))),
        ("kind", JsValue::from_str(drill.kind.as_str())),
        ("seconds", JsValue::from_f64(seconds as f64)),
    ]))
}

/// Passes every event to `listener` as `{event, id, data, node}`. The returned promise has a `close()` method, before
/// and after it resolves.
fn open_stream(api: ApiService, path: &JsValue, listener: JsValue) -> Promise {
    let listener = listener.dyn_into::<Function>().ok();
    let emit = move |name: &str, id: Option<&str>, data: &str, node: Option<usize>| {
        let text = || JsValue::from_str(data);
        let event = object(&[
            ("event", JsValue::from_str(name)),
            ("id", id.map_or(JsValue::NULL, JsValue::from_str)),
            ("data", if data.is_empty() { JsValue::NULL } else { JSON::parse(data).unwrap_or_else(|_| text()) }),
            ("node", node.map_or(JsValue::NULL, |index| JsValue::from_f64(index as f64))),
        ]);
        if let Some(listener) = &listener {
            // Exceptions in the script are the script's own responsibility.
            let _ = listener.call1(&JsValue::NULL, &event);
        }
    };
    let source = RefCell::new(Box::<str>::default());
    let opened =
        stream::open(api, &path.as_string().unwrap_or_default(), stream::SharedResume::default(), move |event| {
            match event {
                StreamEvent::Event(event) => {
                    let node = api.client().find(&source.borrow()).map(|(index, ..)| index);
                    emit(&event.name, event.id.as_deref(), &event.data, node);
                }
                StreamEvent::Gap => emit(sse::GAP, None, "", None),
                StreamEvent::Opened { node } => drop(source.replace(node)),
                StreamEvent::Lost | StreamEvent::Unsupported => {}
            }
        });
    let opened = RefCell::new(Some(opened));
    let close = Closure::<dyn Fn()>::new(move || drop(opened.take())).into_js_value();
    let handle = object(&[("close", close.clone())]);
    let promise = Promise::resolve(&handle);
    set(&promise, "close", &close);
    promise
}

fn method2(target: &Object, name: &str, call: impl Fn(JsValue, JsValue) -> Promise + 'static) {
    let closure = Closure::<dyn Fn(JsValue, JsValue) -> Promise>::new(call);
    // The functions are kept for the lifetime of the page.
    set(target, name, &closure.into_js_value());
}

fn set(target: &JsValue, name: &str, value: &JsValue) {
    // This fails only for a frozen object, which is never passed here.
    let _ = Reflect::set(target, &JsValue::from_str(name), value);
}

fn object(fields: &[(&str, JsValue)]) -> JsValue {
    let object = Object::new();
    for (name, value) in fields {
        set(&object, name, value);
    }
    object.into()
}

fn option(options: &JsValue, name: &str) -> Option<JsValue> {
    if !options.is_object() {
        return None;
    }
    Reflect::get(options, &JsValue::from_str(name)).ok().filter(|value| !value.is_undefined() && !value.is_null())
}

fn index_of(value: &JsValue) -> Option<usize> {
    value.as_f64().filter(|number| *number >= 0.0 && number.fract() == 0.0).map(|number| number as usize)
}

async fn fetch_with_failover(api: ApiService, path: String, options: JsValue) -> Result<JsValue, ApiError> {
    let method = option(&options, "method").and_then(|text| text.as_string()).unwrap_or_else(|| "GET".to_owned());
    let method = method.to_ascii_uppercase();
    let is_read = matches!(&*method, "GET" | "HEAD");
    let mut request = api.client().request(&method, &path);
    if method != "HEAD" {
        request = request.validate(vcube::is_json);
    }
    if let Some(body) = option(&options, "body").filter(|_| !is_read) {
        let text = body.as_string().unwrap_or_else(|| JSON::stringify(&body).map(String::from).unwrap_or_default());
        request = request.header("Content-Type", "application/json").body(text);
    }
    request = match option(&options, "idempotent").and_then(|value| value.as_bool()) {
        Some(false) => request.once(),
        Some(true) if !is_read => request.idempotency_key(&api.client().new_idempotency_key()),
        None if method == "DELETE" => request.idempotent(),
        _ => request,
    };
    if let Some(timeout) = option(&options, "timeoutMs") {
        let timeout =
            timeout.as_f64().filter(|ms| *ms > 0.0).and_then(|ms| Duration::try_from_secs_f64(ms / 1_000.0).ok());
        let message = Some("timeoutMs: give a number of milliseconds above 0".to_owned());
        request = request.timeout(timeout.ok_or(ApiError::Refused { status: 400, code: None, message })?);
    }
    let request = with_headers(request, option(&options, "headers"))?;
    let started = api.now();
    let call = request.send().map(vcube::delivered);
    let response = match option(&options, "signal").and_then(|signal| signal.dyn_into::<AbortSignal>().ok()) {
        None => call.await?,
        Some(signal) => until_aborted(call, &signal).await?,
    };
    Ok(answer(api, &response, api.now().since(started).as_millis()))
}

/// Adds what `fetch` would take: an object, a list of pairs, or `Headers`.
fn with_headers(mut request: RequestBuilder, headers: Option<JsValue>) -> Result<RequestBuilder, ApiError> {
    let Some(headers) = headers else { return Ok(request) };
    // The constructor takes each of them.
    let headers = Headers::new_with_headers(headers.unchecked_ref())
        .map_err(|_| ApiError::Unsendable { what: Unsendable::Header })?;
    for entry in Array::from(&headers).iter() {
        let pair = Array::from(&entry);
        if let (Some(name), Some(value)) = (pair.get(0).as_string(), pair.get(1).as_string()) {
            request = request.header(&name, &value);
        }
    }
    Ok(request)
}

/// Awaits the call until the script aborts it. Dropping the call cancels it.
async fn until_aborted(
    call: impl Future<Output = Result<Response, ApiError>>,
    signal: &AbortSignal,
) -> Result<Response, ApiError> {
    if signal.aborted() {
        return Err(ApiError::Cancelled);
    }
    let (sender, receiver) = futures_channel::oneshot::channel::<()>();
    let listener = Closure::once(move || {
        let _ = sender.send(());
    });
    let function: &Function = listener.as_ref().unchecked_ref();
    // Without the listener the call cannot be aborted, but it can still be made.
    let _ = signal.add_event_listener_with_callback("abort", function);
    let result = match futures_util::future::select(Box::pin(call), receiver).await {
        futures_util::future::Either::Left((result, _)) => result,
        futures_util::future::Either::Right(_) => Err(ApiError::Cancelled),
    };
    let _ = signal.remove_event_listener_with_callback("abort", function);
    result
}

fn answer(api: ApiService, response: &Response, ms: u128) -> JsValue {
    let text = vcube::body(response).to_string();
    let node = response.node_id().and_then(|node| api.client().index_of(node));
    let body = JSON::parse(&text).unwrap_or_else(|_| JsValue::from_str(&text));
    object(&[
        ("status", JsValue::from_f64(f64::from(response.status()))),
        ("body", body),
        ("node", node.map_or(JsValue::NULL, |index| JsValue::from_f64(index as f64))),
        ("index", vcube::log_index(response).map_or(JsValue::NULL, |index| JsValue::from_f64(index as f64))),
        ("stale", JsValue::from_bool(response.is_stale())),
        ("attempts", JsValue::from_f64(response.attempts().len() as f64)),
        ("ms", JsValue::from_f64(ms as f64)),
        ("trace", trace(response.attempts()).into()),
    ])
}

/// Describes each attempt in one line: its node and reason, start and end in milliseconds after the start of the
/// call, and its result.
fn trace(steps: &[TraceStep]) -> Array {
    let lines = steps.iter().map(|step| {
        let ended = step.ended_after.map_or_else(|| "…".to_owned(), |at| at.as_millis().to_string());
        let result = step.reason.map_or_else(String::new, |reason| format!(" {}", export::reason_word(reason)));
        let line = format!("{} {} {}–{ended}{result}", why_word(step.why), step.node, step.started_after.as_millis());
        JsValue::from_str(&line)
    });
    lines.collect()
}

const fn why_word(why: AttemptReason) -> &'static str {
    match why {
        AttemptReason::First => "First",
        AttemptReason::Moved => "Moved",
        AttemptReason::Rescued => "Rescued",
        AttemptReason::Hedged => "Hedged",
        AttemptReason::LeaderHop => "LeaderHop",
        AttemptReason::AskedAgain => "AskedAgain",
    }
}

fn js_error(error: &ApiError) -> JsValue {
    let js = Error::new(&error.to_string());
    js.set_name(error.class());
    js.into()
}

fn health_status(api: ApiService) -> JsValue {
    let snapshot = api.client().snapshot();
    let number = |value: Option<f64>| value.map_or(JsValue::NULL, JsValue::from_f64);
    let nodes: Array = snapshot
        .nodes
        .iter()
        .map(|node| {
            object(&[
                ("index", JsValue::from_f64(node.index as f64)),
                ("url", JsValue::from_str(&topology::address_of(&node.url))),
                ("state", JsValue::from_str(node.state.as_str())),
                ("responseTimeMs", number(node.latency.map(|latency| latency.as_secs_f64() * 1_000.0))),
                ("lastChecked", number(node.last_checked.map(|at| api.wall_clock_ms(at)))),
            ])
        })
        .collect();
    object(&[
        ("current", number(snapshot.current.map(|index| index as f64))),
        ("preferred", number(snapshot.preferred.map(|index| index as f64))),
        ("nodes", nodes.into()),
    ])
}
