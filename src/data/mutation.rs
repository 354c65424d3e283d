//! A write that a user starts on a page. The page says what to send and what to tell the user; the second click, the end of
//! the session, the doubt about the outcome and the refresh afterwards are handled here.

use futures_util::future::LocalBoxFuture;
use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::api_service::ApiError;
use crate::hooks::InProgress;
use crate::session::Session;

/// Why a write has not succeeded.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Failure {
    /// It may or may not have been applied, so the user has to look before trying again.
    Unknown(ApiError),
    /// The backend does not have the route.
    Unsupported(ApiError),
    /// Nothing was applied.
    Rejected(ApiError),
}

impl Failure {
    /// Returns `None` if there is nobody to tell: the session has ended, which the login page reports.
    pub fn of(error: ApiError) -> Option<Self> {
        match error {
            ApiError::Unauthorized { .. } | ApiError::Cancelled => None,
            ApiError::Refused { status: 404 | 405, code: None, message: None } => Some(Self::Unsupported(error)),
            _ if may_have_applied(&error) => Some(Self::Unknown(error)),
            _ => Some(Self::Rejected(error)),
        }
    }

    pub const fn error(&self) -> &ApiError {
        let (Self::Unknown(error) | Self::Unsupported(error) | Self::Rejected(error)) = self;
        error
    }
}

/// Returns whether a write that ended with `error` may have been applied, or may still be. A node may fail after it has
/// committed a write, and a response that cannot be read may have been a success.
pub(crate) const fn may_have_applied(error: &ApiError) -> bool {
    matches!(
        error,
        ApiError::OutcomeUnknown { .. }
            | ApiError::TimedOut { .. }
            | ApiError::Server { .. }
            | ApiError::Withheld
            | ApiError::Decode { .. }
            | ApiError::Cancelled
    )
}

/// The writes of a page, at most one at a time for each item. A handle, which is `Copy`.
///
/// An id names the item, such as a departure; a form uses [`Mutation::FORM`]. A write goes on when its page is closed, and its
/// result is still reported: whoever handles it may set the signals of the page, but reading a disposed one panics.
#[derive(Clone, Copy)]
pub(crate) struct Mutation {
    session: Session,
    pending: InProgress,
    is_exclusive: bool,
    refresh: Option<Callback<()>>,
}

impl Mutation {
    /// The id of a write that concerns no item of a list.
    pub const FORM: &str = "";

    pub fn new() -> Self {
        Self { session: expect_context(), pending: InProgress::default(), is_exclusive: false, refresh: None }
    }

    /// Creates writes of which only one is pending at a time, whatever their ids.
    pub fn one_at_a_time() -> Self {
        Self { is_exclusive: true, ..Self::new() }
    }

    /// Returns a handle to the same writes that calls `refresh` after each, whatever its result, while the page is open.
    #[must_use]
    pub fn refreshes(self, refresh: impl Fn() + Send + Sync + 'static) -> Self {
        Self { refresh: Some(Callback::new(move |()| refresh())), ..self }
    }

    /// Makes the `call` and passes its result to `report`, unless the session ends. While a write on `id` is pending, `call` is
    /// dropped without being polled.
    pub fn run<T>(
        self,
        id: &str,
        call: impl Future<Output = Result<T, ApiError>> + 'static,
        report: impl FnOnce(Result<T, Failure>) + 'static,
    ) {
        self.track(id, async move {
            match self.session.checked(call.await).map_err(Failure::of) {
                Ok(value) => report(Ok(value)),
                Err(Some(failure)) => report(Err(failure)),
                Err(None) => {}
            }
        });
    }

    /// Runs an `action` of several calls that reports its own results and 401s, unless a write on `id` is pending.
    pub fn track(self, id: &str, action: impl Future<Output = ()> + 'static) {
        self.track_all(vec![id.to_owned()], Box::pin(action));
    }

    /// Runs one `action` on several items, unless a write on one of them is pending. Not generic, to keep the pages small.
    pub fn track_all(self, ids: Vec<String>, action: LocalBoxFuture<'static, ()>) {
        if !(self.is_exclusive && untrack(|| self.is_busy())) && self.pending.begin_all(&ids) {
            spawn_local(async move {
                action.await;
                self.refresh.and_then(|refresh| refresh.try_run(()));
                ids.iter().for_each(|id| self.pending.end(id));
            });
        }
    }

    /// Returns whether a write on this item is pending, and tracks that.
    pub fn is_pending(self, id: &str) -> bool {
        self.pending.contains(id)
    }

    /// Returns whether any write is pending, and tracks that.
    pub fn is_busy(self) -> bool {
        !self.pending.is_empty()
    }

    pub const fn pending(self) -> InProgress {
        self.pending
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn a_failure_says_whether_the_write_may_have_been_applied() {
        let refused =
            |status, code: Option<&str>| ApiError::Refused { status, code: code.map(Into::into), message: None };
        let timed_out = ApiError::TimedOut { waited: Duration::from_secs(5) };
        for error in [ApiError::Server { status: 500 }, timed_out, ApiError::not_json("/x")] {
            assert_eq!(Failure::of(error.clone()), Some(Failure::Unknown(error)));
        }
        for error in [refused(404, Some("not_found")), refused(409, None), ApiError::NoLeader] {
            assert_eq!(Failure::of(error.clone()), Some(Failure::Rejected(error)));
        }
        assert_eq!(Failure::of(refused(405, None)), Some(Failure::Unsupported(refused(405, None))));
        assert_eq!([ApiError::Unauthorized { message: None }, ApiError::Cancelled].map(Failure::of), [None, None]);
    }

    #[test]
    fn a_write_may_have_applied_if_its_answer_was_lost_withheld_or_no_longer_awaited() {
        for error in [ApiError::OutcomeUnknown { node: None }, ApiError::Withheld, ApiError::Cancelled] {
            assert!(may_have_applied(&error), "{error}");
        }
        for error in [ApiError::Unreachable { tried: 3 }, ApiError::Throttled { wait: None }, ApiError::NoNodes] {
            assert!(!may_have_applied(&error), "{error}");
        }
    }

    #[test]
    fn a_404_means_unsupported_only_without_a_message() {
        let not_found = |message| ApiError::Refused { status: 404, code: None, message };

        assert!(matches!(Failure::of(not_found(None)), Some(Failure::Unsupported(_))));
        assert!(matches!(Failure::of(not_found(Some("No such seat".into()))), Some(Failure::Rejected(_))));
    }
}
