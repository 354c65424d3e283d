//! The wording for a barrier between this page and its nodes.

use crate::i18n::barrier::barrier as texts;
use crate::store::barrier::Barrier;

/// Returns what is in the way.
pub fn title(barrier: Barrier) -> &'static str {
    match barrier {
        Barrier::OtherOrigin => texts().other_origin,
        Barrier::PermissionAsked => texts().asked,
        Barrier::PermissionDenied => texts().denied,
        Barrier::SignIn => texts().sign_in,
    }
}

/// Returns what to do about it. `origin` is that of this page.
pub fn advice(barrier: Barrier, origin: &str) -> String {
    match barrier {
        Barrier::OtherOrigin => texts().other_origin_advice.fill([origin]),
        Barrier::PermissionAsked => texts().asked_advice.to_owned(),
        Barrier::PermissionDenied => texts().denied_advice.to_owned(),
        Barrier::SignIn => texts().sign_in_advice.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Lang, speaking};

    #[test]
    fn each_barrier_is_named_and_comes_with_the_advice_that_removes_it() {
        for (barrier, cause, remedy) in [
            (Barrier::OtherOrigin, "do not allow this address", "add https://seats.test to"),
            (Barrier::PermissionAsked, "is asking", "choose “Allow”"),
            (Barrier::PermissionDenied, "does not let", "in the settings"),
            (Barrier::SignIn, "expired", "redirect"),
        ] {
            let (title, advice) = speaking(Lang::En, || (title(barrier), advice(barrier, "https://seats.test")));
            assert!(title.contains(cause) && advice.contains(remedy), "{title}: {advice}");
        }
    }
}
