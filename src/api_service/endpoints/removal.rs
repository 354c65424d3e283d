//! The result of a removal. It is verified before it is reported, because a server without the route answers 404 too,
//! and some servers claim to have removed what they still list.

use super::super::failover::Duration;
use super::super::{ApiError, ApiService};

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

/// The pauses before each check of a list: the node that answers may be behind the one that applied the change.
pub(super) const PAUSES: [Duration; 3] = [Duration::ZERO, Duration::from_millis(500), Duration::from_millis(1_500)];

impl ApiService {
    /// Determines the result of a removal that was answered with `result`. `is_listed` returns whether the item still
    /// exists; `None` when that is uncertain.
    ///
    /// # Errors
    /// Returns the error, unless it is a 404 or a lost response and the item is no longer listed.
    pub(super) async fn removed(
        self,
        result: Result<(), ApiError>,
        is_listed: impl AsyncFn() -> Option<bool>,
    ) -> Result<Removal, ApiError> {
        if let Err(error) = result {
            return self.removed_despite(error, is_listed).await;
        }
        let is_same_user = self.client().same_user();
        // If the item is not listed, or if that cannot be verified, the answer is accepted.
        let gone = self.is_gone_from_the_list(is_listed).await;
        concerns_user(is_same_user())?;
        Ok(if gone { Removal::Done } else { Removal::StillListed })
    }

    /// Determines whether the item is gone although the removal failed with `error`: [`Removal::GoneBefore`] when
    /// `error` means that the item does not exist, [`Removal::Done`] when the response was lost.
    ///
    /// # Errors
    /// Returns `error` when the item still exists or may do so.
    pub(super) async fn removed_despite(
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
        let gone = if error.is_gone() {
            self.is_gone_from_the_list(is_listed).await
        } else {
            is_listed().await == Some(false)
        };
        concerns_user(is_same_user())?;
        if gone { Ok(removal) } else { Err(error) }
    }

    async fn is_gone_from_the_list(self, is_listed: impl AsyncFn() -> Option<bool>) -> bool {
        for pause in PAUSES {
            self.client().sleep(pause).await;
            if is_listed().await != Some(true) {
                return true;
            }
        }
        false
    }
}

/// Returns [`ApiError::Cancelled`] if the user has signed out, because the result concerns nobody else.
fn concerns_user(is_same_user: bool) -> Result<(), ApiError> {
    if is_same_user { Ok(()) } else { Err(ApiError::Cancelled) }
}
