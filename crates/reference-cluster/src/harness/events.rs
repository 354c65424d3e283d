//! A simple reader of an event stream: one node, one connection, no reconnection.

use std::time::Duration;

use reqwest::header::HeaderMap;
use serde::de::DeserializeOwned;

use super::client::{Client, ClientError};

/// The maximum time without data. Heartbeats are more frequent, so a longer silence means that the stream is broken.
const TIMEOUT: Duration = Duration::from_secs(15);

/// Why a stream cannot be opened or has failed.
#[derive(Debug, thiserror::Error)]
pub enum StreamError {
    #[error("no stream: {0}")]
    Http(#[from] reqwest::Error),
    #[error("no stream: answered {status}: {text}")]
    Refused { status: u16, text: String },
    #[error("no data arrived for {0:?}")]
    Silent(Duration),
    #[error("the stream is not text: {0}")]
    NotText(#[from] std::str::Utf8Error),
}

/// One block of a stream.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StreamItem {
    pub id: Option<u64>,
    /// The name of the event; `None` for a normal one.
    pub event: Option<String>,
    pub data: String,
    /// A comment, such as a heartbeat.
    pub comment: Option<String>,
}

impl StreamItem {
    /// Parses the data as JSON of type `T`.
    pub fn json<T: DeserializeOwned>(&self) -> Result<T, ClientError> {
        let failed = |error| ClientError::Body { status: 200, text: self.data.clone(), error };
        serde_json::from_str(&self.data).map_err(failed)
    }
}

/// An open stream.
pub struct EventStream {
    response: reqwest::Response,
    unread: Vec<u8>,
}

impl EventStream {
    /// Opens the stream at `path`, after the event `last_id` if given.
    ///
    /// # Errors
    /// Returns an error when the node does not answer with status 200.
    pub async fn open(client: &Client, path: &str, last_id: Option<u64>) -> Result<Self, StreamError> {
        let http =
            reqwest::Client::builder().no_proxy().tls_built_in_root_certs(false).read_timeout(TIMEOUT).build()?;
        let mut request = client.identify(http.get(format!("{}{path}", client.base())));
        if let Some(id) = last_id {
            request = request.header("Last-Event-ID", id);
        }
        let response = request.send().await?;
        if response.status() != 200 {
            let status = response.status().as_u16();
            return Err(StreamError::Refused { status, text: response.text().await? });
        }
        Ok(Self { response, unread: Vec::new() })
    }

    pub fn headers(&self) -> &HeaderMap {
        self.response.headers()
    }

    /// Returns the next block, including comments; `None` when the node has ended the stream.
    ///
    /// # Errors
    /// Returns an error when the connection breaks or is silent for too long.
    pub async fn next_item(&mut self) -> Result<Option<StreamItem>, StreamError> {
        loop {
            if let Some(end) = self.unread.windows(2).position(|pair| pair == b"\n\n") {
                let block: Vec<u8> = self.unread.drain(..end + 2).collect();
                return Ok(Some(parsed(std::str::from_utf8(&block)?)));
            }
            let chunk = tokio::time::timeout(TIMEOUT, self.response.chunk()).await;
            match chunk.map_err(|_| StreamError::Silent(TIMEOUT))?? {
                Some(bytes) => self.unread.extend_from_slice(&bytes),
                None => return Ok(None),
            }
        }
    }

    /// Returns the next event, ignoring comments; `None` when the node has ended the stream.
    ///
    /// # Errors
    /// Returns the errors of [`EventStream::next_item`].
    pub async fn next_event(&mut self) -> Result<Option<StreamItem>, StreamError> {
        loop {
            match self.next_item().await? {
                Some(item) if item.comment.is_some() => {}
                other => return Ok(other),
            }
        }
    }
}

fn parsed(block: &str) -> StreamItem {
    let mut item = StreamItem::default();
    for line in block.lines() {
        match line.split_once(':').map(|(field, value)| (field, value.trim_prefix(' '))) {
            Some(("", comment)) => item.comment = Some(comment.to_owned()),
            Some(("id", id)) => item.id = id.parse().ok(),
            Some(("event", name)) => item.event = Some(name.to_owned()),
            Some(("data", data)) => item.data.push_str(data),
            _ => {}
        }
    }
    item
}
