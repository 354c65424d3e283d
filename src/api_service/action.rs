//! One user action is one write, however often its button is pressed.

use std::sync::Arc;

use serde::Serialize;

use super::ApiService;

/// The idempotency key of a user action. It is kept until the outcome is known, so that pressing the button again
/// meanwhile repeats the same action.
#[derive(Clone, Default)]
pub struct ActionKey(Option<UnsettledAction>);

#[derive(Clone)]
struct UnsettledAction {
    /// The content to be written, as JSON.
    content: String,
    key: Arc<str>,
}

impl ActionKey {
    /// Returns the key of the action that writes `content`: the present one while its outcome is unknown, otherwise a
    /// new one. Different content is a different action, because nodes reject a key that is reused with another body.
    pub fn key_for(&mut self, content: &impl Serialize, api: ApiService) -> Arc<str> {
        self.key_or_else(content, || api.client().new_idempotency_key())
    }

    fn key_or_else(&mut self, content: &impl Serialize, new_key: impl FnOnce() -> Arc<str>) -> Arc<str> {
        // Content that cannot be serialised cannot be recognised again, so each attempt is an action of its own.
        let Ok(content) = serde_json::to_string(content) else { return new_key() };
        if let Some(action) = &self.0
            && action.content == content
        {
            return Arc::clone(&action.key);
        }

        let key = new_key();
        self.0 = Some(UnsettledAction { content, key: Arc::clone(&key) });
        key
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
        assert_eq!(&*action.key_or_else(&"seat 1", new_key), "1");
        assert_eq!(&*action.key_or_else(&"seat 1", new_key), "1", "a retry with an unknown outcome keeps its key");
        assert_eq!(&*action.key_or_else(&"seat 2", new_key), "2", "different content is a different action");
        action.settled();
        assert_eq!(&*action.key_or_else(&"seat 2", new_key), "3", "the same content after the outcome is a new action");
    }
}
