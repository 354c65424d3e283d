//! The browser-independent part of Server-Sent Events: the parser, the position from which a stream resumes, the
//! detection of silence, and the back-off before reconnecting. [`super::stream_route`] selects the node.

use serde::{Deserialize, Serialize};

use failover::Duration;

/// The interval between the heartbeats of a node that reports the feature `event-id`.
pub const HEARTBEAT: Duration = Duration::from_secs(5);

/// The silence that makes a node with the usual heartbeat suspect.
#[deprecated = "use `suspicious_after(HEARTBEAT)`"]
pub const SILENCE: Duration = Duration::from_secs(6);

/// The silence after which a stream with the usual heartbeat moves to another node.
#[deprecated = "the limit is three times the interval between heartbeats: use `silence`"]
pub const MAX_SILENCE: Duration = Duration::from_secs(15);

/// The silence that makes a node suspect, in intervals between heartbeats.
const SUSPICIOUS_AFTER_HEARTBEATS: f64 = 1.2;

/// The silence after which the stream moves to another node even though its node answers health checks, because a proxy
/// is holding it back. In intervals between heartbeats.
const DEAD_AFTER_HEARTBEATS: f64 = 3.0;

/// The maximum delay before the first reconnection, in milliseconds. It is randomised, because a node that dies has
/// many listeners.
const INITIAL_BACKOFF_MS: f64 = 2_000.0;

/// The maximum delay before any reconnection, in milliseconds.
const MAX_BACKOFF_MS: f64 = 15_000.0;

/// A connection that lasted this long and delivered data counts as successful.
const STABLE_AFTER: Duration = Duration::from_secs(10);

/// Maximum length of a line or an event in bytes. A longer one does not belong to the contract and is dropped, which
/// bounds the memory.
const MAX_EVENT_BYTES: usize = 1 << 20;

/// One event of a stream.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq, Serialize)]
pub struct SseEvent {
    /// `message` if the server sent no name.
    pub name: String,
    /// The last `id:` in the stream, which may have come with an earlier event.
    pub id: Option<String>,
    /// The data, whose lines are joined by line feeds.
    pub data: String,
}

/// A parsed item of a stream.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Item {
    /// A complete event.
    Event(SseEvent),
    /// A comment, which only shows that the server is alive.
    Heartbeat,
}

/// Splits a stream of bytes into events, however the network has divided it.
#[derive(Debug, Default)]
pub struct Parser {
    line: Vec<u8>,
    /// The last byte was a carriage return. A following line feed belongs to the same line end.
    after_carriage_return: bool,
    is_past_first_line: bool,
    is_too_long: bool,
    name: String,
    data: String,
    has_data: bool,
    /// The last `id:` that was read, even if its event is incomplete.
    id: Option<String>,
    /// The value of `id` at the end of the last complete event.
    position: Option<String>,
}

impl Parser {
    /// Returns the last id in the stream, with or without an event; empty after it was reset.
    pub fn position(&self) -> Option<&str> {
        self.position.as_deref()
    }

    /// Processes the next bytes of the stream.
    pub fn feed(&mut self, bytes: &[u8]) -> Vec<Item> {
        let mut items = Vec::new();
        for &byte in bytes {
            match byte {
                b'\n' if self.after_carriage_return => self.after_carriage_return = false,
                b'\n' | b'\r' => {
                    self.after_carriage_return = byte == b'\r';
                    items.extend(self.end_of_line());
                }
                _ => {
                    self.after_carriage_return = false;
                    if self.line.len() < MAX_EVENT_BYTES {
                        self.line.push(byte);
                    } else {
                        self.is_too_long = true;
                    }
                }
            }
        }
        items
    }

    fn end_of_line(&mut self) -> Option<Item> {
        let bytes = std::mem::take(&mut self.line);
        let text = String::from_utf8_lossy(&bytes);
        let mut line: &str = &text;
        if !self.is_past_first_line {
            self.is_past_first_line = true;
            line = line.trim_prefix('\u{feff}');
        }

        if line.is_empty() {
            return self.end_of_event();
        }

        let (field, value) = match line.split_once(':') {
            Some(("", _)) => return Some(Item::Heartbeat),
            Some((field, value)) => (field, value.trim_prefix(' ')),
            None => (line, ""),
        };

        match field {
            "event" => value.clone_into(&mut self.name),
            "data" => self.add_data(value),
            "id" if !value.contains('\0') => self.id = Some(value.to_owned()),
            // This includes `retry`, because the client determines the delay before reconnecting itself.
            _ => {}
        }
        None
    }

    fn add_data(&mut self, value: &str) {
        if self.data.len() + value.len() > MAX_EVENT_BYTES {
            self.is_too_long = true;
            return;
        }

        if self.has_data {
            self.data.push('\n');
        }

        self.data.push_str(value);
        self.has_data = true;
    }

    fn end_of_event(&mut self) -> Option<Item> {
        let name = std::mem::take(&mut self.name);
        let data = std::mem::take(&mut self.data);
        let has_data = std::mem::take(&mut self.has_data);
        let is_too_long = std::mem::take(&mut self.is_too_long);
        if self.position != self.id {
            self.position.clone_from(&self.id);
        }

        let is_empty = !has_data && name != GAP;
        if is_too_long || is_empty {
            return None;
        }

        let name = if name.is_empty() { "message".to_owned() } else { name };
        // An empty id resets the previous one.
        let id = self.id.clone().filter(|id| !id.is_empty());
        Some(Item::Event(SseEvent { name, id, data }))
    }
}

/// The name of the event that reports that the requested events are no longer stored.
pub const GAP: &str = "gap";

/// The position reached in a stream, from which another node can continue without lost or duplicate events.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Resume {
    last: Option<String>,
    cluster: Option<String>,
    opened: bool,
}

/// Whether an event is new, a duplicate, or the notice of a gap.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Novelty {
    /// It has not been received before.
    New,
    /// The event was already received, from this node or another.
    Again,
    /// Events were lost, so the state has to be read again.
    Gap,
}

impl Resume {
    /// Returns the value for `Last-Event-ID`; `None` for an id that a browser would reject or send as different
    /// bytes.
    pub fn last_id(&self) -> Option<&str> {
        let id = self.last.as_deref()?;
        let is_printable_ascii = id.chars().all(|letter| matches!(letter, ' '..='~'));
        if is_printable_ascii { Some(id) } else { None }
    }

    /// Records that a connection was opened. Returns whether there was one before.
    pub fn opened(&mut self) -> bool {
        std::mem::replace(&mut self.opened, true)
    }

    /// Records the cluster of the next node: ids from another cluster are meaningless there.
    pub fn cluster_is(&mut self, cluster: Option<&str>) {
        let Some(cluster) = cluster else { return };
        if self.cluster.as_deref().is_some_and(|known| known != cluster) {
            self.last = None;
        }
        self.cluster = Some(cluster.to_owned());
    }

    /// Forgets the position after another tab has detected a gap.
    pub fn forget(&mut self) {
        self.last = None;
    }

    /// Sets the position to the last id in the stream, with or without an event. An empty id resets it.
    pub fn reached(&mut self, position: Option<&str>) {
        let Some(id) = position else { return };
        if id.is_empty() {
            self.last = None;
        } else if self.last.as_deref().is_none_or(|last| is_after(id, last)) {
            self.last = Some(id.to_owned());
        }
    }

    /// Advances the position to an event, and returns whether it is new.
    pub fn see(&mut self, event: &SseEvent) -> Novelty {
        if event.name == GAP {
            // The events that follow a gap continue from the position that the node reports.
            self.last.clone_from(&event.id);
            return Novelty::Gap;
        }

        let Some(id) = &event.id else { return Novelty::New };
        if self.last.as_ref().is_some_and(|last| !is_after(id, last)) {
            return Novelty::Again;
        }

        self.last = Some(id.clone());
        Novelty::New
    }
}

/// Compares ids. They are indexes of the Raft log, which only increase; for other texts only equality can be
/// detected.
fn is_after(id: &str, last: &str) -> bool {
    match (id.parse::<u64>(), last.parse::<u64>()) {
        (Ok(id), Ok(last)) => id > last,
        _ => id != last,
    }
}

/// Determines the delay before a stream is opened again.
#[derive(Clone, Copy, Debug, Default)]
pub struct Backoff {
    failures: u32,
}

impl Backoff {
    /// Returns the delay after a connection that lasted for `lasted`. `received` says whether it delivered anything,
    /// including heartbeats, and `jitter` is a uniform random number from 0 to 1.
    pub fn after(&mut self, lasted: Duration, received: bool, jitter: f64) -> Duration {
        if lasted >= STABLE_AFTER && received {
            self.failures = 0;
        }

        let delay = if self.failures == 0 {
            INITIAL_BACKOFF_MS * jitter
        } else {
            let doubled = INITIAL_BACKOFF_MS * f64::from(1_u32 << self.failures.min(5));
            doubled.min(MAX_BACKOFF_MS) * (0.5 + 0.5 * jitter)
        };

        self.failures += 1;
        Duration::from_millis(delay as u64)
    }
}

/// What the time since the last received data means.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Silence {
    /// The silence is normal.
    No,
    /// The node has to prove that it is alive.
    Suspicious,
    /// The stream is dead, even if the node is alive.
    Dead,
}

/// Returns the silence that makes a node suspect if its heartbeats have this `interval`.
pub fn suspicious_after(interval: Duration) -> Duration {
    interval.mul_f64(SUSPICIOUS_AFTER_HEARTBEATS)
}

/// Evaluates the silence on a stream. It has no meaning while the `interval` between heartbeats is unknown.
pub fn silence(silent: Duration, interval: Option<Duration>) -> Silence {
    match interval {
        Some(interval) if silent >= interval.mul_f64(DEAD_AFTER_HEARTBEATS) => Silence::Dead,
        Some(interval) if silent >= suspicious_after(interval) => Silence::Suspicious,
        _ => Silence::No,
    }
}

/// Returns whether `content_type` is that of an event stream. Media types ignore case and may have parameters.
pub fn is_event_stream(content_type: &str) -> bool {
    let media_type = content_type.split(';').next().unwrap_or_default();
    media_type.trim().eq_ignore_ascii_case("text/event-stream")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn events(text: &str) -> Vec<Item> {
        Parser::default().feed(text.as_bytes())
    }

    fn event(name: &str, id: Option<&str>, data: &str) -> SseEvent {
        SseEvent { name: name.into(), id: id.map(str::to_owned), data: data.into() }
    }

    #[test]
    fn events_comments_and_ids_are_read_as_the_standard_says() {
        let text = "\u{feff}: hello\n\nid: 7\nevent: vote\ndata: a\ndata:b\n\ndata: {\"x\":1}\r\n\r\nid\ndata\n\n";
        assert_eq!(
            events(text),
            [
                Item::Heartbeat,
                Item::Event(event("vote", Some("7"), "a\nb")),
                Item::Event(event("message", Some("7"), "{\"x\":1}")),
                Item::Event(event("message", None, "")),
            ]
        );
        assert_eq!(events("retry: 5\nfoo: bar\n\n"), [], "an event without data is not dispatched");
    }

    #[test]
    fn the_parser_gives_the_same_items_for_any_chunk_size() {
        let text = "event: é\r\ndata: ‹œuf›\r\nid: 3\r\n\r\n: beat\r\r";
        let whole = events(text);
        assert_eq!(whole.len(), 2);
        for size in 1..7 {
            let mut parser = Parser::default();
            let parts: Vec<Item> = text.as_bytes().chunks(size).flat_map(|part| parser.feed(part)).collect();
            assert_eq!(parts, whole, "cut into {size}");
        }
    }

    #[test]
    fn an_endless_event_is_dropped_and_its_memory_is_bounded() {
        let mut parser = Parser::default();
        parser.feed(b"data: ");
        for _ in 0..40 {
            assert_eq!(parser.feed(&[b'x'; 65_536]), []);
        }
        assert!(parser.line.len() <= MAX_EVENT_BYTES);
        assert_eq!(parser.feed(b"\n\n"), [], "a truncated event is not dispatched");
        assert_eq!(parser.feed(b"data: y\n\n"), [Item::Event(event("message", None, "y"))]);
    }

    #[test]
    fn resume_drops_duplicates_after_a_failover() {
        let mut resume = Resume::default();
        let seen: Vec<Novelty> =
            ["5", "6", "5", "6", "7", "10"].iter().map(|id| resume.see(&event("message", Some(id), ""))).collect();
        assert_eq!(seen, [Novelty::New, Novelty::New, Novelty::Again, Novelty::Again, Novelty::New, Novelty::New]);
        assert_eq!(resume.last_id(), Some("10"));
        assert_eq!(resume.see(&event("message", None, "")), Novelty::New, "events without an id are always new");
    }

    #[test]
    fn after_a_gap_the_stream_goes_on_from_where_the_node_says() {
        let mut resume = Resume::default();
        resume.see(&event("message", Some("90"), ""));
        assert_eq!(resume.see(&event(GAP, Some("11"), "")), Novelty::Gap);
        assert_eq!(resume.last_id(), Some("11"), "the position from which the node continues");
        assert_eq!(resume.see(&event("message", Some("12"), "")), Novelty::New);
        assert_eq!(resume.see(&event(GAP, None, "")), Novelty::Gap);
        assert_eq!(resume.last_id(), None);
        assert_eq!(events("event: gap\n\n"), [Item::Event(event(GAP, None, ""))], "a gap event needs no data");
    }

    /// Regression test: the stream could not be opened again until a reload.
    #[test]
    fn an_id_that_is_no_valid_header_value_is_not_sent() {
        let mut resume = Resume::default();
        for id in ["☃", "é"] {
            assert_eq!(resume.see(&event("message", Some(id), "")), Novelty::New);
            assert_eq!(resume.last_id(), None);
        }
        assert_eq!(resume.see(&event("message", Some("8"), "")), Novelty::New);
        assert_eq!(resume.last_id(), Some("8"));
    }

    #[test]
    fn resume_uses_an_id_without_an_event_and_is_reset_by_an_empty_id() {
        let mut parser = Parser::default();
        let mut resume = Resume::default();
        let mut feed = |text: &str| {
            parser.feed(text.as_bytes());
            resume.reached(parser.position());
            resume.last_id().map(str::to_owned)
        };
        assert_eq!(feed("id: 7\n\n").as_deref(), Some("7"));
        assert_eq!(feed("id: 8\ndata: x\n").as_deref(), Some("7"), "the event is incomplete");
        assert_eq!(feed("\n").as_deref(), Some("8"));
        assert_eq!(feed("id: 3\ndata: y\n\n").as_deref(), Some("8"), "the position never decreases");
        assert_eq!(feed("id\ndata: z\n\n"), None);
    }

    #[test]
    fn ids_of_another_cluster_mean_nothing() {
        let mut resume = Resume::default();
        resume.cluster_is(Some("one"));
        resume.see(&event("message", Some("90"), ""));
        resume.cluster_is(None);
        assert_eq!(resume.last_id(), Some("90"));
        resume.cluster_is(Some("two"));
        assert_eq!(resume.last_id(), None);
    }

    #[test]
    fn the_backoff_grows_until_a_connection_lasts_and_delivers_data() {
        let mut backoff = Backoff::default();
        let short = Duration::from_secs(1);
        let waits: Vec<u128> = (0..6).map(|_| backoff.after(short, true, 1.0).as_millis()).collect();
        assert_eq!(waits, [2_000, 4_000, 8_000, 15_000, 15_000, 15_000]);
        assert_eq!(backoff.after(STABLE_AFTER, false, 0.0), Duration::from_millis(7_500), "it held but sent nothing");
        assert_eq!(backoff.after(STABLE_AFTER, true, 0.25), Duration::from_millis(500));
    }

    #[test]
    fn silence_is_measured_in_heartbeats() {
        assert_eq!(silence(Duration::from_secs(60), None), Silence::No);
        let verdicts = [5, 6, 14, 15].map(|seconds| silence(Duration::from_secs(seconds), Some(HEARTBEAT)));
        assert_eq!(verdicts, [Silence::No, Silence::Suspicious, Silence::Suspicious, Silence::Dead]);
        let verdicts = [17, 18, 45].map(|seconds| silence(Duration::from_secs(seconds), Some(HEARTBEAT * 3)));
        assert_eq!(verdicts, [Silence::No, Silence::Suspicious, Silence::Dead]);
    }

    #[test]
    fn a_media_type_has_no_case_and_may_have_parameters() {
        for stream in [
            "text/event-stream",
            "Text/Event-Stream; Charset=UTF-8",
            "text/event-stream;charset=utf-8",
            " TEXT/EVENT-STREAM ",
        ] {
            assert!(is_event_stream(stream), "{stream}");
        }
        for other in
            ["", "text/event-streaming", "text/html", "text/html; text/event-stream", "text/event-stream-x;a=b"]
        {
            assert!(!is_event_stream(other), "{other}");
        }
    }
}
