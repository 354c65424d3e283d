//! Limits password hashing. Only a few hashes are computed at once, so that many simultaneous logins cannot exhaust
//! the node's memory and processors, and the number of attempts per account is limited.

use std::collections::BTreeMap;
use std::num::NonZero;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use tokio::sync::Semaphore;
use tokio::time::timeout;

use crate::auth::{self, AuthError};
use crate::store::entry::Account;

/// Maximum number of requests that wait for a hash. Further ones are rejected with a `Retry-After`. One hash takes 19
/// MiB and about 20 ms.
const MAX_WAITING: usize = 32;
/// How long a request may wait for a hash before it is rejected with a `Retry-After`.
const WAIT_LIMIT: Duration = Duration::from_secs(3);
/// The value of that `Retry-After`.
const COME_AGAIN: Duration = Duration::from_secs(1);

/// The number of consecutive wrong passwords after which an account is throttled.
const FREE_ATTEMPTS: u32 = 10;
/// The maximum pause between two attempts. The pauses begin with one second and double with each attempt.
const LONGEST_WAIT: Duration = Duration::from_secs(60);
/// The time without attempts after which earlier ones are forgotten.
const FORGOTTEN_AFTER: Duration = Duration::from_mins(15);
/// Maximum number of accounts whose attempts are counted.
const ACCOUNTS_COUNTED: usize = 10_000;

/// Why a password was not checked.
#[derive(Debug, thiserror::Error)]
pub enum PasswordError {
    #[error("too many passwords at once; retry after {0:?}")]
    Busy(Duration),
    #[error("too many wrong passwords for this account; retry after {0:?}")]
    TooManyAttempts(Duration),
    #[error(transparent)]
    Auth(#[from] AuthError),
}

pub struct Passwords {
    /// Limits the number of concurrent hashes to half of the processors.
    hashing: Arc<Semaphore>,
    waiting: Semaphore,
    attempts: Mutex<Attempts>,
}

impl Default for Passwords {
    fn default() -> Self {
        let processors = std::thread::available_parallelism().map_or(1, NonZero::get);
        Self {
            hashing: Arc::new(Semaphore::new((processors / 2).max(1))),
            waiting: Semaphore::new(MAX_WAITING),
            attempts: Mutex::default(),
        }
    }
}

impl Passwords {
    /// # Errors
    /// Returns [`PasswordError::Busy`] when too many requests are waiting.
    pub async fn hash(&self, password: String) -> Result<String, PasswordError> {
        self.in_turn(move || auth::hash_password(&password)).await?.map_err(PasswordError::from)
    }

    /// Returns whether `password` is that of `account`, which was looked up by `email`. An unknown account takes as
    /// long as a wrong password, and counts as one.
    ///
    /// # Errors
    /// Returns an error when too many requests are waiting, or after too many wrong passwords for this account.
    pub async fn check(&self, email: &str, account: Option<&Account>, password: String) -> Result<bool, PasswordError> {
        let email = email.trim().to_lowercase();
        let attempt = self.attempts().begin(&email, Instant::now()).map_err(PasswordError::TooManyAttempts)?;
        let hash = account.map(|account| account.password_hash.clone());
        let right = self.in_turn(move || auth::check_password(hash.as_deref(), &password)).await;
        match right {
            Ok(Ok(true)) => self.attempts().forget(&email),
            Ok(Ok(false)) => {}
            // The password was not checked.
            Ok(Err(_)) | Err(_) => self.attempts().take_back(&email, attempt),
        }
        Ok(right??)
    }

    /// Returns whether `password` is that of `account`, without counting an attempt. Only for a password that cannot be a guess.
    pub(crate) async fn matches(&self, account: &Account, password: String) -> Result<bool, PasswordError> {
        let hash = account.password_hash.clone();
        Ok(self.in_turn(move || auth::check_password(Some(&hash), &password)).await??)
    }

    async fn in_turn<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> Result<T, PasswordError> {
        let busy = || PasswordError::Busy(COME_AGAIN);
        let _waiting = self.waiting.try_acquire().map_err(|_| busy())?;
        let place = timeout(WAIT_LIMIT, self.hashing.clone().acquire_owned()).await;
        let Ok(Ok(place)) = place else { return Err(busy()) };
        // The permit is held by the computation, which continues even if its request is cancelled.
        let done = tokio::task::spawn_blocking(move || {
            let _place = place;
            work()
        });
        Ok(done.await.map_err(AuthError::from)?)
    }

    fn attempts(&self) -> std::sync::MutexGuard<'_, Attempts> {
        self.attempts.lock().unwrap_or_else(|poisoned| poisoned.into_inner())
    }
}

/// The number of failed logins per account. The time is passed in.
#[derive(Debug, Default)]
struct Attempts(BTreeMap<String, Tries>);

#[derive(Clone, Copy, Debug)]
struct Tries {
    /// Includes attempts in progress, so that a thousand simultaneous ones are all counted.
    count: u32,
    last: Instant,
}

/// An attempt that was counted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Attempt {
    at: Instant,
    /// When the attempt before it was made.
    previous: Instant,
}

impl Attempts {
    /// Counts an attempt, or returns how long to wait before the next one.
    fn begin(&mut self, account: &str, now: Instant) -> Result<Attempt, Duration> {
        self.make_room(now);
        let tries = self.0.entry(account.to_owned()).or_insert(Tries { count: 0, last: now });
        let over = tries.count.checked_sub(FREE_ATTEMPTS);
        let wait = over.map_or(Duration::ZERO, |over| Duration::from_secs(1 << over.min(6)).min(LONGEST_WAIT));
        let passed = now.saturating_duration_since(tries.last);
        if passed < wait {
            return Err(wait.saturating_sub(passed));
        }
        let attempt = Attempt { at: now, previous: tries.last };
        *tries = Tries { count: tries.count.saturating_add(1), last: now };
        Ok(attempt)
    }

    /// Removes one attempt from the count. Earlier ones still count.
    fn take_back(&mut self, account: &str, attempt: Attempt) {
        let Some(tries) = self.0.get_mut(account) else { return };
        tries.count = tries.count.saturating_sub(1);
        if tries.last == attempt.at {
            tries.last = attempt.previous;
        }
    }

    fn forget(&mut self, account: &str) {
        self.0.remove(account);
    }

    fn make_room(&mut self, now: Instant) {
        if self.0.len() < ACCOUNTS_COUNTED {
            return;
        }
        self.0.retain(|_, tries| now.saturating_duration_since(tries.last) < FORGOTTEN_AFTER);
        if self.0.len() >= ACCOUNTS_COUNTED
            && let Some(oldest) = self.0.iter().min_by_key(|(_, tries)| tries.last).map(|(account, _)| account.clone())
        {
            self.0.remove(&oldest);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn after_ten_wrong_passwords_an_account_waits_longer_each_time_and_no_other_one_does() {
        let (mut attempts, mut now) = (Attempts::default(), Instant::now());
        for _ in 0..FREE_ATTEMPTS {
            assert!(attempts.begin("a", now).is_ok());
        }
        for seconds in [1, 2, 4, 8, 16, 32, 60, 60] {
            let wait = Duration::from_secs(seconds);
            assert_eq!(attempts.begin("a", now), Err(wait));
            assert_eq!(attempts.begin("a", now + wait - Duration::from_millis(1)), Err(Duration::from_millis(1)));
            now += wait;
            assert!(attempts.begin("a", now).is_ok());
        }
        assert!(attempts.begin("b", now).is_ok());
        attempts.forget("a");
        assert!(attempts.begin("a", now).is_ok(), "a correct password resets the count");
    }

    #[test]
    fn an_attempt_that_was_not_checked_leaves_the_count_and_the_pause_as_they_were() {
        let (mut attempts, start) = (Attempts::default(), Instant::now());
        for _ in 0..FREE_ATTEMPTS {
            assert!(attempts.begin("a", start).is_ok());
        }
        let later = start + Duration::from_secs(1);
        for _ in 0..3 {
            let unchecked = attempts.begin("a", later).unwrap();
            attempts.take_back("a", unchecked);
        }
        assert!(attempts.begin("a", later).is_ok(), "the pause has passed already");
        assert_eq!(attempts.begin("a", later), Err(Duration::from_secs(2)), "the wrong passwords before still count");
    }

    #[tokio::test]
    async fn a_login_that_is_refused_as_busy_does_not_clear_the_wrong_passwords_before_it() {
        let busy = Passwords { waiting: Semaphore::new(0), ..Passwords::default() };
        for _ in 1..FREE_ATTEMPTS {
            assert!(busy.attempts().begin("a@b.cd", Instant::now()).is_ok());
        }
        let refused = busy.check(" A@b.cd", None, "guess".to_owned()).await;
        assert!(matches!(refused, Err(PasswordError::Busy(_))));
        assert_eq!(busy.attempts().0["a@b.cd"].count, FREE_ATTEMPTS - 1);
    }

    #[test]
    fn only_so_many_accounts_are_counted_and_the_longest_quiet_is_forgotten() {
        let (mut attempts, start) = (Attempts::default(), Instant::now());
        for number in 0..ACCOUNTS_COUNTED + 5 {
            let now = start + Duration::from_millis(number as u64);
            assert!(attempts.begin(&number.to_string(), now).is_ok());
        }
        assert_eq!(attempts.0.len(), ACCOUNTS_COUNTED);
        assert!(!attempts.0.contains_key("4") && attempts.0.contains_key("5"));
    }

    #[tokio::test]
    async fn a_crowd_is_asked_to_come_again_and_what_was_taken_up_is_answered() {
        let passwords = Arc::new(Passwords::default());
        // No hash may end, and so make room for another, before the whole crowd has asked.
        let mut places = passwords.hashing.try_acquire_many(passwords.hashing.available_permits() as u32).ok();
        let mut crowd = tokio::task::JoinSet::new();
        for _ in 0..MAX_WAITING * 4 {
            let passwords = passwords.clone();
            crowd.spawn(async move { passwords.hash("secret".to_owned()).await });
        }
        let (mut hashed, mut busy) = (0, 0);
        while let Some(answer) = crowd.join_next().await {
            match answer.unwrap() {
                Ok(_) => hashed += 1,
                Err(PasswordError::Busy(_)) => busy += 1,
                Err(error) => panic!("{error}"),
            }
            places.take_if(|_| busy == MAX_WAITING * 3);
        }
        assert!(hashed >= 1 && busy >= MAX_WAITING * 3, "{hashed} hashed, {busy} rejected");
    }
}
