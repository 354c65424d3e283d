//! The result of a removal. It is verified before it is reported, because a server without the route answers 404 too,
//! and some servers claim to have removed what they still list.

use crate::api_service::failover::Duration;
use crate::api_service::{ApiError, ApiService};

/// The result of a removal that the cluster did not reject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Removal {
    /// The item has been removed.
    Done,
    /// The item had already been removed.
    GoneBefore,
    /// The cluster reported success, but still lists the item.
    StillListed,
}

/// The delays before each look at a list that should show a change. The node that responds may be behind the one that
/// has applied it.
pub(super) const VERIFY_DELAYS: [Duration; 3] =
    [Duration::ZERO, Duration::from_millis(500), Duration::from_millis(1_500)];

impl ApiService {
    /// Determines the result of a removal that was answered with `result`. `is_listed` returns whether the item still
    /// exists; `None` when that is uncertain.
    ///
    /// # Errors
    /// Returns the error, unless it is a 404 or a lost response and the item is no longer listed.
    pub(super) async fn verify_removal(
        self,
        result: Result<(), ApiError>,
        is_listed: impl AsyncFn() -> Option<bool>,
    ) -> Result<Removal, ApiError> {
        if let Err(error) = result {
            return self.verify_failed_removal(error, is_listed).await;
        }

        let is_same_user = self.client().same_user();
        // If the item is not listed, or if that cannot be verified, the answer is accepted.
        let is_gone = self.wait_until_unlisted(is_listed).await;
        cancel_unless_same_user(is_same_user())?;
        Ok(if is_gone { Removal::Done } else { Removal::StillListed })
    }

    /// Determines whether the item is gone although the removal failed with `error`: [`Removal::GoneBefore`] when
    /// `error` means that the item does not exist, [`Removal::Done`] when the response was lost.
    ///
    /// # Errors
    /// Returns `error` when the item still exists or may do so.
    pub(super) async fn verify_failed_removal(
        self,
        error: ApiError,
        is_listed: impl AsyncFn() -> Option<bool>,
    ) -> Result<Removal, ApiError> {
        let is_same_user = self.client().same_user();
        let removal = match &error {
            error if error.is_gone() => Removal::GoneBefore,
            ApiError::Refused { status: 404, code: None, .. } => Removal::GoneBefore,
            ApiError::OutcomeUnknown { .. } | ApiError::TimedOut { .. } => Removal::Done,
            _ => return Err(error),
        };

        // The contract's own error code is accepted unless the list contradicts it. A 404 without a code may also mean that
        // the route does not exist.
        let is_gone =
            if error.is_gone() { self.wait_until_unlisted(is_listed).await } else { is_listed().await == Some(false) };
        cancel_unless_same_user(is_same_user())?;
        if is_gone { Ok(removal) } else { Err(error) }
    }

    /// Returns `false` if the item is still listed after all [`VERIFY_DELAYS`].
    async fn wait_until_unlisted(self, is_listed: impl AsyncFn() -> Option<bool>) -> bool {
        for delay in VERIFY_DELAYS {
            self.client().sleep(delay).await;
            let listed = is_listed().await;
            if listed != Some(true) {
                return true;
            }
        }
        false
    }
}

/// Returns [`ApiError::Cancelled`] if the user has signed out, because the result concerns nobody else.
fn cancel_unless_same_user(is_same_user: bool) -> Result<(), ApiError> {
    if is_same_user { Ok(()) } else { Err(ApiError::Cancelled) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::scripted::Stage;

    #[test]
    fn a_removal_without_an_answer_is_done_only_if_the_list_proves_it() {
        for error in [ApiError::OutcomeUnknown { node: None }, ApiError::TimedOut { waited: Duration::from_secs(5) }] {
            let mut stage = Stage::reporting(&[]);
            let api = stage.api;

            let outcomes = [Some(false), Some(true), None]
                .map(|listed| stage.run(api.verify_failed_removal(error.clone(), async move || listed)));
            assert_eq!(outcomes, [Ok(Removal::Done), Err(error.clone()), Err(error)]);
        }
    }
}
