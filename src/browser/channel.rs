//! Messages between the tabs of a browser.
//!
//! The channel is opened directly. `use_broadcast_channel` of leptos-use 0.20 opens it in an effect, after the first
//! message has been sent, and provides the messages as a signal, of which a reader sees only the last value.

use std::cell::RefCell;

use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{BroadcastChannel, MessageEvent};

type MessageHandler = Closure<dyn FnMut(MessageEvent)>;

/// A channel to the other tabs of this origin. It is closed when dropped.
pub struct Channel {
    channel: BroadcastChannel,
    /// The listener, kept alive while the channel is open.
    on_message: RefCell<Option<MessageHandler>>,
}

impl Channel {
    /// Returns `None` if the browser does not support channels.
    pub fn open(name: &str) -> Option<Self> {
        Some(Self { channel: BroadcastChannel::new(name).ok()?, on_message: RefCell::default() })
    }

    /// Calls `hear` with every text that another tab sends from now on.
    pub fn listen(&self, hear: impl Fn(&str) + 'static) {
        let closure = MessageHandler::new(move |message: MessageEvent| {
            if let Some(text) = message.data().as_string() {
                hear(&text);
            }
        });
        self.channel.set_onmessage(Some(closure.as_ref().unchecked_ref()));
        self.on_message.replace(Some(closure));
    }

    /// Posts `message` as JSON.
    pub(crate) fn post_json(&self, message: &impl serde::Serialize) {
        serde_json::to_string(message).iter().for_each(|text| self.post(text));
    }

    pub fn post(&self, text: &str) {
        // This fails only if the channel is closed, in which case nobody listens to it.
        let _ = self.channel.post_message(&JsValue::from_str(text));
    }

    /// Stops sending and receiving.
    pub fn close(&self) {
        self.channel.set_onmessage(None);
        self.channel.close();
    }
}

impl Drop for Channel {
    fn drop(&mut self) {
        self.close();
    }
}
