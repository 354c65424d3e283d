//! One user action is one write, however often its button is pressed.

use std::sync::Arc;

use serde::Serialize;

use super::ApiService;

/// The idempotency key of a user action. It is kept until the outcome is known, so that pressing the button again
/// meanwhile repeats the same action.
#[derive(Clone, Default)]
pub struct ActionKey(Option<OpenAction>);

#[derive(Clone)]
struct OpenAction {
    /// The content to be written, as JSON.
    content: String,
    key: Arc<str>,
}

impl ActionKey {
    /// Returns the key of the action that writes `content`: the present one while its outcome is unknown, otherwise a
    /// new one. Different content is a different action, because nodes reject a key that is reused with another body.
    pub fn key_for(&mut self, content: &impl Serialize, api: ApiService) -> Arc<str> {
        self.key_or(content, || api.client().new_idempotency_key())
    }

    fn key_or(&mut self, content: &impl Serialize, new_key: impl FnOnce() -> Arc<str>) -> Arc<str> {
        // Content that cannot be serialised cannot be recognised again, so each attempt is an action of its own.
        let Ok(content) = serde_json::to_string(content) else { return new_key() };
        let open = self.0.take().filter(|action| action.content == content);
        let action = open.unwrap_or_else(|| OpenAction { content, key: new_key() });
        Arc::clone(&self.0.insert(action).key)
    }

    /// Records that the outcome is known: the next press is a new action.
    pub fn settled(&mut self) {
        self.0 = None;
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    #[test]
    fn an_action_keeps_its_key_until_its_outcome_is_known() {
        let made = Cell::new(0);
        let new_key = || {
            made.set(made.get() + 1);
            Arc::from(made.get().to_string())
        };
        let mut action = ActionKey::default();
        assert_eq!(&*action.key_or(&"seat 1", new_key), "1");
        assert_eq!(&*action.key_or(&"seat 1", new_key), "1", "a retry with an unknown outcome keeps its key");
        assert_eq!(&*action.key_or(&"seat 2", new_key), "2", "different content is a different action");
        action.settled();
        assert_eq!(&*action.key_or(&"seat 2", new_key), "3", "the same content after the outcome is a new action");
    }
}
