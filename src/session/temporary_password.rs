//! Temporary passwords: their form, and those that an administrator has set and not read yet.

use std::collections::VecDeque;

use leptos::prelude::*;

use super::Session;

/// Signs that cannot be confused on the phone.
const SIGNS: &[u8; 32] = b"23456789abcdefghijkmnpqrstuvwxyz";
const LENGTH: usize = 12;
const GROUP_LENGTH: usize = 4;

/// Returns 60 of the `random` bits as a password: `k7qf-2m9x-wd4c`.
pub fn generate(random: u128) -> String {
    let signs: Vec<u8> = (0..LENGTH).map(|place| SIGNS[(random >> (5 * place)) as usize % SIGNS.len()]).collect();
    in_groups(&signs)
}

/// Returns the temporary password that is probably meant. It reaches its owner in a message or on the phone, where it picks up
/// spaces, capitals, quotes and other dashes. One that this page did not generate is only trimmed.
pub fn as_issued(typed: &str) -> String {
    let signs: Vec<u8> = typed.to_ascii_lowercase().bytes().filter(u8::is_ascii_alphanumeric).collect();
    if signs.len() == LENGTH && signs.iter().all(|sign| SIGNS.contains(sign)) {
        in_groups(&signs)
    } else {
        typed.trim().to_owned()
    }
}

fn in_groups(signs: &[u8]) -> String {
    signs.chunks(GROUP_LENGTH).map(String::from_utf8_lossy).collect::<Vec<_>>().join("-")
}

/// A password that the cluster has accepted for an account.
#[derive(Clone, PartialEq, Eq)]
pub struct Issued {
    pub address: String,
    pub password: String,
}

/// The passwords that the administrator has not read yet, oldest first. A response may arrive while another password is
/// displayed, or on another page. They are in memory only, and end with the session.
#[derive(Clone, Copy)]
pub struct UnreadPasswords(RwSignal<VecDeque<Issued>>);

impl UnreadPasswords {
    pub fn new(session: Session) -> Self {
        let queue = RwSignal::new(VecDeque::new());
        let user = Memo::new(move |_| session.account().read().as_ref().map(|account| account.user_id.clone()));
        Effect::watch(move || user.get(), move |_, _, _| queue.write().clear(), false);
        Self(queue)
    }

    pub fn add(self, issued: Issued) {
        self.0.write().push_back(issued);
    }

    pub fn first(self) -> Option<Issued> {
        self.0.read().front().cloned()
    }

    pub fn dismiss_first(self) {
        self.0.write().pop_front();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_of_sixty_bits_changes_the_password() {
        assert_eq!(generate(0), "2222-2222-2222");
        assert!((0..60).all(|bit| generate(1 << bit) != generate(0)));
    }

    #[test]
    fn a_password_is_recognised_as_people_paste_or_type_it() {
        for typed in
            ["k7qf-2m9x-wd4c ", "\u{200b}k7qf\u{2011}2m9x–wd4c", "«\u{a0}K7qf-2m9x-wd4c\u{a0}».", "K7QF 2M9X WD4C"]
        {
            assert_eq!(as_issued(typed), "k7qf-2m9x-wd4c", "{typed}");
        }
    }

    #[test]
    fn a_password_of_another_form_is_only_trimmed() {
        assert_eq!(as_issued(" From a-script\t"), "From a-script");
    }

    #[test]
    fn a_password_of_another_length_or_with_a_sign_that_is_never_issued_stays_as_it_is() {
        for typed in ["K7QF 2M9X WD4", "K7QF 2M9X WD4CC", "K7QF 2M9X WD40"] {
            assert_eq!(as_issued(typed), typed);
        }
    }

    #[test]
    fn unread_passwords_are_shown_oldest_first() {
        let unread = UnreadPasswords(RwSignal::default());
        for address in ["ana", "bob", "eve"] {
            unread.add(Issued { address: address.into(), password: generate(0) });
        }
        let first = || unread.first().map(|issued| issued.address);

        assert_eq!(first().as_deref(), Some("ana"));
        unread.dismiss_first();
        assert_eq!(first().as_deref(), Some("bob"));
    }
}
