//! Replaces a temporary password, with which nobody is signed in.

use leptos::prelude::*;

use super::{LoginForm, Problem};
use crate::api_service::ApiError;
use crate::components::field::{Field, FieldKind, MIN_PASSWORD_CHARS};
use crate::components::form::{focus, read_from_page};
use crate::data::{Mutation, may_have_applied};
use crate::i18n::login::login;
use crate::session::temporary_password::as_issued;

const NEW_PASSWORD: &str = "login-new-password";

/// Returns whether a login was refused because its password has to be replaced.
pub(super) fn is_temporary(error: &ApiError) -> bool {
    matches!(error, ApiError::Refused { code: Some(code), .. } if code == "temporary_password")
}

impl LoginForm {
    pub(super) fn ask_for_new_password(self, email: String, password: String) {
        self.temporary.set(Some((email, password)));
        request_animation_frame(|| focus(NEW_PASSWORD));
    }

    /// Handles a password that was refused as it was typed. It may be a temporary one that was copied with something around it.
    /// A password that somebody chose has to be exact, so a login that succeeds here does not count.
    pub(super) async fn refuse_unless_temporary(self, email: String, typed: String, refusal: ApiError) {
        let issued = as_issued(&typed);
        if issued == typed || issued.is_empty() {
            return self.refuse(Problem::Answer(refusal));
        }

        let answer = self.api.login(&email, &issued).await;
        if self.password.is_disposed() {
            return;
        }
        if answer.is_err_and(|error| is_temporary(&error)) {
            self.password.set(issued.clone());
            self.ask_for_new_password(email, issued);
        } else {
            self.refuse(Problem::Answer(refusal));
        }
    }

    /// Returns whether the form holds the address and the password that turned out to be temporary, and tracks that.
    pub(super) fn is_replacing(self) -> bool {
        self.temporary.get() == Some((self.email.get().trim().to_owned(), self.password.get()))
    }

    pub(super) fn replace_password(self, email: String, temporary: String) {
        read_from_page(NEW_PASSWORD, self.new_password);
        let new = self.new_password.get_untracked();
        if new.chars().count() < MIN_PASSWORD_CHARS || new == temporary {
            return self.refuse(Problem::NewPassword);
        }
        self.forget_problem();
        self.signing_in.track(Mutation::FORM, async move {
            match self.api.replace_temporary_password(&email, &temporary, &new).await {
                // The first attempt may have replaced it, which the login shows.
                Err(error) if !may_have_applied(&error) && !matches!(error, ApiError::Unauthorized { .. }) => {
                    self.refuse(Problem::Answer(error));
                }
                _ => self.sign_in(email, new).await,
            }
        });
    }

    pub(super) fn new_password_field(self) -> impl IntoView {
        let is_replacing = Memo::new(move |_| self.is_replacing());
        let (label, hint) =
            (Signal::derive(|| login().new_password.to_owned()), Signal::derive(|| login().temporary.to_owned()));
        move || {
            let field = || {
                view! {
                    <Field id=NEW_PASSWORD kind=FieldKind::NEW_PASSWORD label=label hint=hint value=self.new_password />
                }
            };
            is_replacing.get().then(field)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_for_another_reason_asks_for_no_new_password() {
        let refused = |code: Option<&str>| ApiError::Refused { status: 403, code: code.map(Into::into), message: None };
        let asks = [Some("temporary_password"), Some("locked"), None].map(|code| is_temporary(&refused(code)));
        assert_eq!(asks, [true, false, false]);
    }
}
