//! The messages of the page: notices that are displayed, and sentences that screen readers announce.

use std::sync::Arc;
use std::time::Duration;

use leptos::leptos_dom::helpers::TimeoutHandle;
use leptos::prelude::*;

/// Minimum interval between announcements of background events.
const BACKGROUND_PAUSE: Duration = Duration::from_secs(5);

/// The kind of a notice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoticeKind {
    Info,
    Success,
    Error,
}

/// Something that an undo restores as a whole, and with it every later change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Subject {
    Settings,
    PreferredNode,
    /// Whether the departures with these ids are on sale.
    Sale(Vec<String>),
}

impl Subject {
    fn overlaps(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Sale(these), Self::Sale(those)) => these.iter().any(|id| those.contains(id)),
            _ => std::mem::discriminant(self) == std::mem::discriminant(other),
        }
    }
}

/// An action offered by a notice.
#[derive(Clone)]
pub struct NoticeAction {
    /// The label of the button. `None` stands for "undo" in the current language.
    pub label: Option<String>,
    run: Arc<dyn Fn() + Send + Sync>,
    /// Called when the user dismisses the notice instead.
    decline: Arc<dyn Fn() + Send + Sync>,
    /// What an undo restores as a whole.
    subject: Option<Subject>,
}

impl NoticeAction {
    fn new(label: Option<String>, run: impl Fn() + Send + Sync + 'static) -> Self {
        Self { label, run: Arc::new(run), decline: Arc::new(|| ()), subject: None }
    }
}

/// A notice. It does not change while it is displayed.
#[derive(Clone)]
pub struct Notice {
    /// Counts up for the lifetime of the page.
    pub id: u64,
    pub kind: NoticeKind,
    pub text: String,
    pub action: Option<NoticeAction>,
}

impl Notice {
    /// Returns whether the notice needs an answer, such as whether to finish an interrupted booking.
    fn needs_answer(&self) -> bool {
        self.action.as_ref().is_some_and(|action| action.label.is_some())
    }

    /// Returns whether the notice stays until it is dismissed, which applies to errors and questions.
    pub fn stays(&self) -> bool {
        self.needs_answer() || self.kind == NoticeKind::Error
    }

    /// Returns whether the notice is displayed again after `later`. One that only informs is not, nor one that is outdated.
    fn waits_behind(&self, later: &Self) -> bool {
        let [own, other] = [self, later].map(|notice| notice.action.as_ref()?.subject.as_ref());
        let is_outdated = self.text == later.text || own.zip(other).is_some_and(|(own, other)| own.overlaps(other));
        (self.stays() || self.action.is_some()) && !is_outdated
    }
}

/// A handle to the notices of the page. It is `Copy`.
#[derive(Clone, Copy)]
pub struct NoticeStore {
    shown: RwSignal<Vec<Notice>>,
    next_id: StoredValue<u64>,
    status: RwSignal<String>,
    alert: RwSignal<String>,
    /// [`NoticeStore::status`] and [`NoticeStore::alert`] as read-only signals.
    regions: (Signal<String>, Signal<String>),
    background: StoredValue<Background, LocalStorage>,
}

/// The pending announcement of a background event.
#[derive(Default)]
struct Background {
    waiting: Option<String>,
    resting: Option<TimeoutHandle>,
}

impl Default for NoticeStore {
    fn default() -> Self {
        let (status, alert) = (RwSignal::new(String::new()), RwSignal::new(String::new()));
        Self {
            shown: RwSignal::new(Vec::new()),
            next_id: StoredValue::new(0),
            status,
            alert,
            regions: (status.into(), alert.into()),
            background: StoredValue::new_local(Background::default()),
        }
    }
}

impl NoticeStore {
    /// Returns the notices, oldest first. Only the last one is displayed.
    pub fn shown(self) -> RwSignal<Vec<Notice>> {
        self.shown
    }

    /// Returns the ids of [`NoticeStore::shown`].
    pub fn shown_ids(self) -> Vec<u64> {
        self.shown.with(|shown| shown.iter().map(|notice| notice.id).collect())
    }

    /// Returns the notice with this id, while it is displayed.
    pub fn notice(self, id: u64) -> Option<Notice> {
        self.shown.with_untracked(|shown| shown.iter().find(|notice| notice.id == id).cloned())
    }

    /// Returns whether no notice has come after this one.
    pub(crate) fn is_latest(self, id: u64) -> bool {
        self.next_id.get_value() == id + 1
    }

    /// Displays information. The notice disappears automatically.
    pub fn info(self, text: impl Into<String>) {
        self.add(NoticeKind::Info, text.into(), None);
    }

    /// Reports that a requested action has succeeded. The notice disappears automatically.
    pub fn success(self, text: impl Into<String>) {
        self.add(NoticeKind::Success, text.into(), None);
    }

    /// Reports a failure. The notice stays until it is dismissed.
    pub fn error(self, text: impl Into<String>) {
        self.add(NoticeKind::Error, text.into(), None);
    }

    /// Reports a completed action that `undo` reverses.
    pub fn with_undo(self, text: impl Into<String>, undo: impl Fn() + Send + Sync + 'static) {
        self.add(NoticeKind::Success, text.into(), Some(NoticeAction::new(None, undo)));
    }

    /// Reports a completed action, and offers `act` as the next step.
    pub(crate) fn success_with_action(self, text: String, label: &str, act: impl Fn() + Send + Sync + 'static) {
        self.add(NoticeKind::Success, text, Some(NoticeAction::new(Some(label.to_owned()), act)));
    }

    /// Reports a change of `subject` that `undo` reverses. Only the last change of a subject can be undone.
    pub(crate) fn with_undo_of(self, subject: Subject, text: String, undo: impl Fn() + Send + Sync + 'static) {
        let action = NoticeAction { subject: Some(subject), ..NoticeAction::new(None, undo) };
        self.add(NoticeKind::Success, text, Some(action));
    }

    /// Reports that a change of `subject` has failed, until a later one has been made, and offers `act` as a remedy.
    pub(crate) fn error_of(self, subject: Subject, text: String, label: &str, act: impl Fn() + Send + Sync + 'static) {
        let action = NoticeAction { subject: Some(subject), ..NoticeAction::new(Some(label.to_owned()), act) };
        self.add(NoticeKind::Error, text, Some(action));
    }

    /// Reports a failure and offers `act` as a remedy.
    pub fn error_with_action(
        self,
        text: impl Into<String>,
        label: impl Into<String>,
        act: impl Fn() + Send + Sync + 'static,
    ) {
        self.add(NoticeKind::Error, text.into(), Some(NoticeAction::new(Some(label.into()), act)));
    }

    /// Reports a failure like [`NoticeStore::error_with_action`], and calls `decline` when the user dismisses the notice.
    pub fn error_with_choice(
        self,
        text: impl Into<String>,
        label: impl Into<String>,
        act: impl Fn() + Send + Sync + 'static,
        decline: impl Fn() + Send + Sync + 'static,
    ) {
        let action = NoticeAction { decline: Arc::new(decline), ..NoticeAction::new(Some(label.into()), act) };
        self.add(NoticeKind::Error, text.into(), Some(action));
    }

    /// Removes all messages at the end of a session, because neither their content nor their undo actions are meant
    /// for the next user.
    pub fn end_session(self) {
        self.shown.set(Vec::new());
        self.status.set(String::new());
        self.withdraw_alert();
        self.background.update_value(|background| background.waiting = None);
    }

    /// Removes the errors that ask nothing.
    pub(crate) fn remove_errors(self) {
        self.shown.update(|shown| shown.retain(|notice| notice.kind != NoticeKind::Error || notice.needs_answer()));
    }

    /// Removes a notice without running its action.
    pub fn dismiss(self, id: u64) {
        if let Some(action) = self.remove(id) {
            (action.decline)();
        }
    }

    /// Removes the notices with this text, because what they say is no longer so.
    pub(crate) fn withdraw(self, text: &str) {
        let ids =
            |shown: &Vec<Notice>| shown.iter().filter(|notice| notice.text == text).map(|notice| notice.id).collect();
        for id in self.shown.try_with_untracked(ids).unwrap_or_else(Vec::new) {
            self.remove(id);
        }
    }

    /// Runs the action of a notice once, and removes the notice.
    pub fn act(self, id: u64) {
        if let Some(action) = self.remove(id) {
            (action.run)();
        }
    }

    /// Removes a notice and returns its action.
    fn remove(self, id: u64) -> Option<NoticeAction> {
        let action = self.notice(id).and_then(|notice| notice.action);
        self.shown.update(|shown| shown.retain(|notice| notice.id != id));
        action
    }

    /// Announces `text` without displaying it, for the result of the user's own action.
    pub fn announce(self, text: impl Into<String>) {
        speak(self.status, text.into());
    }

    /// Announces `text` as an alert without displaying it, for an error that is displayed where it occurred.
    pub fn alert_only(self, text: impl Into<String>) {
        speak(self.alert, text.into());
    }

    /// Empties the `role=alert` region when its error no longer holds. Otherwise a screen reader would still find it.
    pub(crate) fn withdraw_alert(self) {
        self.alert.set(String::new());
    }

    /// Announces a background event without displaying it. Of several sentences within five seconds only the last is
    /// announced.
    pub fn announce_background(self, text: impl Into<String>) {
        let resting = self.background.with_value(|background| background.resting.is_some());
        if resting {
            self.background.update_value(|background| background.waiting = Some(text.into()));
        } else {
            self.announce(text);
            self.rest();
        }
    }

    fn rest(self) {
        let awake = move || {
            let mut waiting = None;
            // The page may have been closed.
            let _ = self.background.try_update_value(|background| {
                background.resting = None;
                waiting = background.waiting.take();
            });
            if let Some(text) = waiting {
                self.announce_background(text);
            }
        };
        // Without timers, every sentence is announced immediately.
        let resting = set_timeout_with_handle(awake, BACKGROUND_PAUSE).ok();
        self.background.update_value(|background| background.resting = resting);
    }

    /// Returns the content of the `role=status` region.
    pub const fn status(self) -> Signal<String> {
        self.regions.0
    }

    /// Returns the content of the `role=alert` region.
    pub const fn alert(self) -> Signal<String> {
        self.regions.1
    }

    fn add(self, kind: NoticeKind, text: String, action: Option<NoticeAction>) {
        match kind {
            NoticeKind::Error => speak(self.alert, text.clone()),
            NoticeKind::Info | NoticeKind::Success => speak(self.status, text.clone()),
        }
        let id = self.next_id.with_value(|id| *id);
        self.next_id.set_value(id + 1);
        let notice = Notice { id, kind, text, action };
        self.shown.update(|shown| {
            shown.retain(|earlier| earlier.waits_behind(&notice));
            shown.push(notice);
        });
    }
}

/// Sets the text of a live region. Since screen readers announce only changes, a repeated sentence gets an inaudible
/// space.
fn speak(region: RwSignal<String>, text: String) {
    region.update(|spoken| {
        let again = *spoken == text;
        *spoken = text;
        if again {
            spoken.push('\u{a0}');
        }
    });
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicU32, Ordering};

    use super::*;

    fn store() -> (Owner, NoticeStore) {
        let owner = Owner::new();
        let store = owner.with(NoticeStore::default);
        (owner, store)
    }

    fn texts(store: NoticeStore) -> Vec<String> {
        store.shown().with_untracked(|shown| shown.iter().map(|notice| notice.text.clone()).collect())
    }

    #[test]
    fn errors_and_questions_stay_and_the_rest_goes_by_itself() {
        let (_owner, store) = store();
        let mut stays = Vec::new();
        let adding: [&dyn Fn(); 5] = [
            &|| store.info("a"),
            &|| store.success("b"),
            &|| store.with_undo("c", || ()),
            &|| store.error("d"),
            &|| store.error_with_action("e", "check", || ()),
        ];
        for add in adding {
            add();
            stays.push(store.shown().with_untracked(|shown| shown.last().map(Notice::stays)));
        }
        assert_eq!(stays, [false, false, false, true, true].map(Some));
    }

    #[test]
    fn a_new_notice_replaces_what_only_informs_while_errors_questions_and_undos_wait_behind_it() {
        let (_owner, store) = store();
        store.error("not exported");
        store.success("saved");
        store.error_with_action("a booking was interrupted", "finish", || ());
        store.with_undo("one unpublished", || ());
        store.with_undo("another unpublished", || ());
        store.info("reset");
        let waiting = ["not exported", "a booking was interrupted", "one unpublished", "another unpublished"];
        assert_eq!(texts(store), [&waiting[..], &["reset"]].concat());
        let latest: Vec<bool> = store.shown_ids().into_iter().map(|id| store.is_latest(id)).collect();
        assert_eq!(latest, [false, false, false, false, true]);
    }

    #[test]
    fn removing_errors_leaves_questions_and_information() {
        let (_owner, store) = store();
        store.error("seat 2A is not booked");
        store.error_with_action("a booking was interrupted", "finish", || ());
        store.success("registered");
        store.remove_errors();
        assert_eq!(texts(store), ["a booking was interrupted", "registered"]);
    }

    #[test]
    fn the_same_error_waits_only_once() {
        let (_owner, store) = store();
        ["too soon", "not exported", "too soon"].into_iter().for_each(|text| store.error(text));
        assert_eq!(texts(store), ["not exported", "too soon"]);
    }

    #[test]
    fn an_undo_that_would_also_reverse_a_later_change_is_no_longer_offered() {
        let (_owner, store) = store();
        store.with_undo_of(Subject::Settings, "node removed".to_owned(), || ());
        store.with_undo_of(Subject::PreferredNode, "switched".to_owned(), || ());
        store.with_undo_of(Subject::Settings, "timeout saved".to_owned(), || ());
        assert_eq!(texts(store), ["switched", "timeout saved"]);
    }

    #[test]
    fn an_undo_runs_once_and_takes_its_notice_away() {
        let (_owner, store) = store();
        let undone = Arc::new(AtomicU32::new(0));
        let count = Arc::clone(&undone);
        store.with_undo("switched", move || {
            count.fetch_add(1, Ordering::Relaxed);
        });
        let id = store.shown().with_untracked(|shown| shown[0].id);
        store.act(id);
        store.act(id);
        assert_eq!(undone.load(Ordering::Relaxed), 1);
        assert!(texts(store).is_empty());
    }

    #[test]
    fn an_offer_is_either_accepted_or_declined() {
        let (_owner, store) = store();
        let answers = Arc::new(std::sync::Mutex::new(Vec::new()));
        let answer = |word: &'static str| {
            let answers = Arc::clone(&answers);
            move || answers.lock().unwrap_or_else(|error| panic!("{error}")).push(word)
        };
        for text in ["first", "second"] {
            store.error_with_choice(text, "finish", answer("accepted"), answer("declined"));
        }
        let ids = store.shown_ids();
        store.act(ids[0]);
        store.dismiss(ids[1]);
        store.error_with_choice("third", "finish", answer("accepted"), answer("declined"));
        store.end_session();
        assert_eq!(*answers.lock().unwrap_or_else(|error| panic!("{error}")), ["accepted", "declined"]);
    }

    #[test]
    fn notices_and_what_they_can_undo_end_with_the_session() {
        let (_owner, store) = store();
        let undone = Arc::new(AtomicU32::new(0));
        let count = Arc::clone(&undone);
        store.with_undo("published", move || {
            count.fetch_add(1, Ordering::Relaxed);
        });
        let id = store.shown().with_untracked(|shown| shown[0].id);
        store.error("your seat is taken");
        store.end_session();
        store.act(id);
        assert!(texts(store).is_empty());
        assert_eq!((undone.load(Ordering::Relaxed), store.alert().get_untracked().as_str()), (0, ""));
    }

    #[test]
    fn errors_are_spoken_by_the_alert_region_and_all_else_by_the_status_region() {
        let (_owner, store) = store();
        store.info("well");
        store.error("not well");
        assert_eq!(
            (store.status().get_untracked().as_str(), store.alert().get_untracked().as_str()),
            ("well", "not well")
        );
    }

    #[test]
    fn the_same_sentence_twice_is_spoken_twice() {
        let (_owner, store) = store();
        let mut heard = Vec::new();
        for _ in 0..3 {
            store.announce("booked");
            heard.push(store.status().get_untracked());
        }
        assert!(heard.windows(2).all(|pair| pair[0] != pair[1]), "{heard:?}");
        assert!(heard.iter().all(|text| text.trim_end_matches('\u{a0}') == "booked"));
    }

    #[test]
    fn what_was_said_about_the_sale_of_a_departure_goes_with_its_next_change() {
        let owner = Owner::new();
        owner.set();
        let (store, sale) =
            (NoticeStore::default(), |ids: &str| Subject::Sale(ids.chars().map(String::from).collect()));
        store.with_undo_of(sale("a"), "a is withdrawn".to_owned(), || ());
        store.with_undo_of(sale("z"), "z is withdrawn".to_owned(), || ());
        store.error_of(sale("bc"), "none was published".to_owned(), "Retry", || ());
        store.with_undo_of(sale("abc"), "all are published".to_owned(), || ());
        let texts: Vec<String> = store.shown().get_untracked().into_iter().map(|notice| notice.text).collect();
        assert_eq!(texts, ["z is withdrawn", "all are published"]);
    }

    #[test]
    fn a_notice_has_the_kind_and_the_button_that_were_asked_for() {
        let (_owner, store) = store();
        let cases: [(&dyn Fn(), _, _); 9] = [
            (&|| store.info("a"), NoticeKind::Info, None),
            (&|| store.success("a"), NoticeKind::Success, None),
            (&|| store.error("a"), NoticeKind::Error, None),
            (&|| store.with_undo("a", || ()), NoticeKind::Success, None),
            (&|| store.with_undo_of(Subject::Settings, "a".into(), || ()), NoticeKind::Success, None),
            (&|| store.success_with_action("a".into(), "Next", || ()), NoticeKind::Success, Some("Next")),
            (&|| store.error_of(Subject::Settings, "a".into(), "Retry", || ()), NoticeKind::Error, Some("Retry")),
            (&|| store.error_with_action("a", "Check", || ()), NoticeKind::Error, Some("Check")),
            (&|| store.error_with_choice("a", "Finish", || (), || ()), NoticeKind::Error, Some("Finish")),
        ];

        for (place, (add, kind, label)) in cases.into_iter().enumerate() {
            add();
            let notice = store.shown().get_untracked().pop().unwrap();
            let button = notice.action.and_then(|action| action.label);
            assert_eq!((notice.kind, button.as_deref()), (kind, label), "case {place}");
        }
    }

    #[test]
    fn a_success_that_offers_a_next_step_stays() {
        let (_owner, store) = store();
        store.success_with_action("saved".to_owned(), "Publish", || ());
        assert!(store.shown().with_untracked(|shown| shown[0].stays()));
    }

    #[test]
    fn a_notice_that_is_withdrawn_goes_alone_and_is_not_declined() {
        let (_owner, store) = store();
        store.error_with_choice("the file is broken", "Reload", || panic!("accepted"), || panic!("declined"));
        store.error("not exported");
        store.withdraw("the file is broken");
        assert_eq!(texts(store), ["not exported"]);
    }

    #[test]
    fn what_is_only_spoken_is_not_displayed_and_ends_with_the_session() {
        let (_owner, store) = store();
        let spoken = || [store.status(), store.alert()].map(|region| region.get_untracked());
        store.announce("booked");
        store.alert_only("wrong password");
        assert_eq!(spoken(), ["booked", "wrong password"]);
        assert!(texts(store).is_empty());

        store.withdraw_alert();
        assert_eq!(spoken(), ["booked", ""]);

        store.end_session();
        assert_eq!(spoken(), ["", ""]);
    }
}
