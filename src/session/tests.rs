//! Runs the machines of several tabs over one device's storage, with several people who come and go.

#![cfg(test)]

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::machine::{Action, Event, Machine, Opening, with_signed_out};
use super::{Account, Ending};
use crate::browser::first_frame::FormUse;
use crate::browser::storage::Format;
use crate::browser::storage::{Area, Storage};
use crate::browser::storage::{Key, keys};

const TABS: usize = 3;
/// Each name occurs in everything that is stored for that person.
const PEOPLE: [(&str, &str); 3] = [("ana", "USER"), ("bob", "USER"), ("pia", "PROVIDER")];

type Values = RefCell<BTreeMap<String, String>>;

/// The storage of one tab.
#[derive(Clone, Default)]
struct Memory {
    device: Rc<Values>,
    tab: Values,
}

impl Memory {
    fn of(&self, key: Key) -> &Values {
        if key.area == Area::Local { &self.device } else { &self.tab }
    }

    fn write_at(&self, key: Key, id: &str, value: &str) {
        self.of(key).borrow_mut().insert(key.name_at(id), value.to_owned());
    }

    /// Returns the names of the values that mention `person`.
    fn mentions(&self, person: &str) -> Vec<String> {
        let (device, tab) = (self.device.borrow(), self.tab.borrow());
        device
            .iter()
            .chain(tab.iter())
            .filter(|(_, value)| value.contains(person))
            .map(|(name, _)| name.clone())
            .collect()
    }
}

impl Storage for Memory {
    fn read(&self, key: Key) -> Option<String> {
        self.of(key).borrow().get(key.name).cloned()
    }

    fn write(&self, key: Key, value: &str) {
        self.write_at(key, "", value);
    }

    fn remove(&self, key: Key, id: Option<&str>) {
        let (name, is_prefix) = (key.name_at(id.unwrap_or_default()), id.is_none() && key.is_prefix());
        self.of(key)
            .borrow_mut()
            .retain(|stored, _| if is_prefix { !stored.starts_with(&name) } else { *stored != name });
    }
}

#[derive(Clone, Copy, Debug)]
enum Step {
    SignIn {
        person: usize,
        keeps: bool,
    },
    /// The page opens again, or a new tab opens in place of this one.
    Open {
        is_new_tab: bool,
        form: FormUse,
        was_long_absent: bool,
    },
    /// The user books, types and reads tickets.
    Work,
    Rename,
    SignOut,
    Reject,
    /// The tab hears no messages until it is shown or opened again.
    Freeze,
    Show,
    ReturnLate,
}

#[derive(Default)]
struct Tab {
    storage: Memory,
    machine: Machine,
    is_frozen: bool,
    /// The user in whose name requests are sent.
    identified: Option<String>,
    /// What was asked of the notices, in order.
    cleared: Vec<&'static str>,
    /// The users whose pending writes were deleted, in order.
    forgotten: Vec<String>,
}

impl Tab {
    fn user(&self) -> Option<String> {
        self.machine.account().map(|account| account.user_id.clone())
    }
}

struct Device {
    tabs: [Tab; TABS],
    sign_ins: usize,
    /// Who signed in last, in whichever tab.
    last: Option<String>,
    has_last_signed_out: bool,
    signed_out: Vec<Account>,
}

impl Device {
    fn after(steps: impl IntoIterator<Item = (usize, Step)>) -> Self {
        let storage = Memory::default();
        let tabs = [(); TABS].map(|()| Tab { storage: storage.clone(), ..Tab::default() });
        let mut device = Self { tabs, sign_ins: 0, last: None, has_last_signed_out: false, signed_out: Vec::new() };
        for (tab, step) in steps {
            device.step(tab, step);
            device.check();
        }
        device
    }

    fn step(&mut self, tab: usize, step: Step) {
        // Nobody uses a tab without looking at it.
        if self.tabs[tab].is_frozen && !matches!(step, Step::Open { .. }) {
            self.tabs[tab].is_frozen = false;
            self.handle(tab, Event::Shown);
        }
        let account = self.tabs[tab].machine.account().cloned();
        match (step, account) {
            (Step::SignIn { person, keeps }, _) => self.sign_in(tab, person, keeps),
            (Step::Open { is_new_tab, form, was_long_absent }, _) => {
                self.open(tab, is_new_tab, Opening { handed: None, form, was_long_absent });
            }
            (Step::Work, Some(Account { user_id: user, .. })) => {
                let Tab { storage, machine, .. } = &self.tabs[tab];
                storage.write(if machine.is_kept(storage) { keys::KEPT_TICKETS } else { keys::TICKETS }, &user);
                storage.write_at(keys::DRAFTS, "vehicle", &user);
                storage.write_at(keys::ORDERS, &user, &user);
                machine.write_own(storage, keys::TRIPS_SEEN, &user);
            }
            (Step::Rename, Some(account)) => self.handle(tab, Event::Changed(account.changed(Some("N".into()), None))),
            (Step::SignOut, Some(account)) => {
                self.handle(tab, Event::SignOut);
                assert_eq!(self.tabs[tab].storage.mentions(&account.user_id), [""; 0], "nothing is left");
                self.signed_out.push(account);
            }
            (Step::Reject, _) => self.handle(tab, Event::Rejected { was_ever_accepted: true }),
            (Step::ReturnLate, _) => self.handle(tab, Event::ReturnedLate),
            (Step::Freeze, _) => self.tabs[tab].is_frozen = true,
            (Step::Show | Step::Work | Step::Rename | Step::SignOut, _) => {}
        }
    }

    fn sign_in(&mut self, tab: usize, person: usize, keeps: bool) {
        self.sign_ins += 1;
        let ((user, role), id) = (PEOPLE[person], self.sign_ins);
        let stored = format!(r#"{{"role":"{role}","user":"{user}","token":"{user}{id}","session":"{id}"}}"#);
        self.handle(tab, Event::SignedIn(Account::parse(&stored).unwrap()));
        if keeps {
            self.handle(tab, Event::Keep);
        }
        (self.last, self.has_last_signed_out) = (Some(user.to_owned()), false);
        assert_eq!(self.tabs[tab].user(), self.last, "the page is that of whoever signed in");
        for (other, _) in PEOPLE.iter().filter(|(other, _)| *other != user) {
            let left = self.tabs[tab].storage.mentions(other);
            assert!(left.iter().all(|name| *name == keys::ORDERS.name_at(other)), "of {other}: {left:?}");
        }
    }

    fn open(&mut self, tab: usize, is_new_tab: bool, mut opening: Opening) {
        let (before, is_signing_in) =
            (self.tabs[tab].user().filter(|_| !is_new_tab), opening.form == FormUse::SigningIn);
        if is_new_tab {
            self.tabs[tab].storage.tab.take();
            // Even a frozen tab may answer before it has caught up.
            opening.handed = self.tabs[(tab + 1) % TABS].machine.account().cloned();
        }
        let handed = opening.handed.as_ref().map(|account| account.user_id.clone());
        let (machine, actions) = Machine::open(&self.tabs[tab].storage, opening);
        (self.tabs[tab].machine, self.tabs[tab].is_frozen) = (machine, false);
        self.perform(tab, actions);
        let user = self.tabs[tab].user();
        assert!(user.is_none() || !is_signing_in, "whoever signs in gets no other session");
        assert!([&None, &before, &handed, &self.last].contains(&&user), "{user:?} has come back");
    }

    fn handle(&mut self, tab: usize, event: Event) {
        let Tab { storage, machine, .. } = &mut self.tabs[tab];
        let actions = machine.handle(storage, event);
        self.perform(tab, actions);
    }

    fn perform(&mut self, tab: usize, actions: Vec<Action>) {
        for action in actions {
            match action {
                Action::Identify(identity) => self.tabs[tab].identified = identity.map(|identity| identity.user_id),
                Action::ForgetWrites => {
                    self.has_last_signed_out |= self.tabs[tab].identified == self.last;
                    let author = self.tabs[tab].identified.clone().expect("writes are found by their author");
                    self.tabs[tab].forgotten.push(author);
                }
                Action::AnnounceSignOut(account) => {
                    let hearing: Vec<usize> = (0..TABS).filter(|other| !self.tabs[*other].is_frozen).collect();
                    hearing
                        .into_iter()
                        .for_each(|other| self.handle(other, Event::SignedOutElsewhere(account.clone())));
                }
                Action::EndNotices => self.tabs[tab].cleared.push("all"),
                Action::RemoveErrors => self.tabs[tab].cleared.push("errors"),
            }
        }
    }

    /// Checks what holds after every step.
    fn check(&self) {
        if let Some(last) = self.last.as_ref().filter(|_| !self.has_last_signed_out) {
            let device = self.tabs[0].storage.device.borrow();
            let others = || PEOPLE.iter().map(|(name, _)| name).filter(|name| *name != last);
            let is_anothers =
                |name: &&str| device.get(*name).is_some_and(|it| others().any(|other| it.contains(other)));
            assert_eq!(device.keys().map(String::as_str).find(is_anothers), None, "the device is {last}'s");
        }
        for tab in &self.tabs {
            let (user, account) = (tab.user(), tab.machine.account());
            assert_eq!(tab.identified, user, "requests are those of the page's user");
            assert_eq!(tab.storage.read(keys::SESSION).as_deref().and_then(Account::parse).as_ref(), account);
            let has_ended =
                |account: &Account| self.signed_out.iter().any(|ended| ended.session_id() == account.session_id());
            assert!(tab.is_frozen || !account.is_some_and(has_ended), "a sign-out reaches every tab");
            let Some(user) = user else { continue };
            let tickets = if tab.machine.is_kept(&tab.storage) { keys::KEPT_TICKETS } else { keys::TICKETS };
            let draft = tab.storage.tab.borrow().get(&keys::DRAFTS.name_at("vehicle")).cloned();
            for shown in [tab.storage.read(tickets), tab.machine.read_own(&tab.storage, keys::TRIPS_SEEN), draft] {
                assert!(shown.as_ref().is_none_or(|shown| *shown == user), "{user} is shown that of {shown:?}");
            }
        }
    }
}

fn any_step() -> impl Strategy<Value = Step> {
    let rarely = || prop::bool::weighted(0.3);
    let form = prop::sample::select(&[FormUse::Untouched, FormUse::Autofilled, FormUse::SigningIn][..]);
    prop_oneof![
        3 => (0..PEOPLE.len(), any::<bool>()).prop_map(|(person, keeps)| Step::SignIn { person, keeps }),
        4 => (any::<bool>(), form, rarely()).prop_map(|(is_new_tab, form, was_long_absent)| {
            Step::Open { is_new_tab, form, was_long_absent }
        }),
        3 => Just(Step::Work),
        7 => prop::sample::select(
            &[Step::Rename, Step::SignOut, Step::Reject, Step::Freeze, Step::Show, Step::ReturnLate][..]
        ),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 3_000, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn people_who_share_a_device_get_their_own_session_and_nothing_of_each_other(
        steps in prop::collection::vec((0..TABS, any_step()), 0..40)
    ) {
        Device::after(steps);
    }

    #[test]
    fn what_a_browser_fills_in_changes_no_session(steps in prop::collection::vec((0..TABS, any_step()), 0..40)) {
        let mut without_autofill = steps.clone();
        for (_, step) in &mut without_autofill {
            if let Step::Open { form: form @ FormUse::Autofilled, .. } = step {
                *form = FormUse::Untouched;
            }
        }

        let users_after = |steps: Vec<_>| Device::after(steps).tabs.map(|tab| tab.user());
        assert_eq!(users_after(steps), users_after(without_autofill));
    }
}

const ANA: Step = Step::SignIn { person: 0, keeps: false };
const ANA_KEPT: Step = Step::SignIn { person: 0, keeps: true };
const BOB: Step = Step::SignIn { person: 1, keeps: false };
const NEW_TAB: Step = Step::Open { is_new_tab: true, form: FormUse::Untouched, was_long_absent: false };
const REOPENED_LATE: Step = Step::Open { is_new_tab: false, form: FormUse::Untouched, was_long_absent: true };
const RELOAD: Step = Step::Open { is_new_tab: false, form: FormUse::Untouched, was_long_absent: false };

fn in_one_tab(steps: &[Step]) -> Tab {
    let [tab, ..] = Device::after(steps.iter().map(|step| (0, *step))).tabs;
    tab
}

#[test]
fn only_a_traveller_who_asks_for_it_outlasts_the_tab() {
    let provider = Step::SignIn { person: 2, keeps: true };
    for again in [NEW_TAB, REOPENED_LATE] {
        let users = [ANA_KEPT, ANA, provider].map(|sign_in| in_one_tab(&[sign_in, again]).user());
        assert_eq!(users, [Some("ana".to_owned()), None, None]);
    }
}

#[test]
fn a_change_of_the_account_is_there_at_the_next_visit_of_a_traveller_who_stays_signed_in() {
    let tab = in_one_tab(&[ANA_KEPT, Step::Rename, NEW_TAB]);
    assert_eq!(tab.machine.account().map(Account::display_name), Some("N"));
}

#[test]
fn what_somebody_was_doing_is_there_again_after_an_expired_session() {
    let tab = in_one_tab(&[ANA, Step::Work, Step::Reject, ANA]);
    let expected = ["vcube.person", "vcube.trips-seen", "vcube.draft.vehicle", "vcube.orders.ana", "vcube.session"];
    assert_eq!(tab.storage.mentions("ana"), expected);
    assert!(!tab.machine.follows_another_user());
}

#[test]
fn an_order_with_an_unknown_outcome_waits_for_its_author() {
    let tab = in_one_tab(&[ANA, Step::Work, Step::Reject, BOB, Step::Work, Step::SignOut]);
    assert_eq!(tab.storage.mentions("ana"), ["vcube.orders.ana"]);
}

#[test]
fn what_somebody_does_after_another_person_has_signed_in_stays_in_their_tab() {
    let [Tab { storage, machine, .. }, other, _] = Device::after([(0, ANA), (1, BOB), (0, Step::Work)]).tabs;
    assert_eq!(machine.read_own(&storage, keys::TRIPS_SEEN).as_deref(), Some("ana"));
    assert_eq!(other.storage.mentions("ana"), [""; 0]);
}

#[test]
fn a_sign_out_ends_no_other_session() {
    let device = Device::after([(0, ANA), (1, ANA), (2, BOB), (0, Step::SignOut)]);
    assert_eq!(device.tabs.each_ref().map(|tab| tab.machine.ending()), [Ending::LoggedOut, Ending::None, Ending::None]);
}

#[test]
fn what_an_earlier_version_stored_without_an_owner_stays() {
    let mut device = Device::after([]);
    device.tabs[0].storage.write(keys::TRIPS_SEEN, "[]");
    device.step(0, ANA);
    let Tab { storage, machine, .. } = &device.tabs[0];
    assert_eq!(machine.read_own(storage, keys::TRIPS_SEEN).as_deref(), Some("[]"));
}

#[test]
fn the_newest_hundred_sessions_that_ended_are_remembered() {
    let ended = (0..150).fold(String::new(), |ended, id| with_signed_out(&ended, &id.to_string()));
    let ids: Vec<&str> = ended.split(' ').collect();
    assert_eq!((ids.len(), ids[0], ids[99]), (100, "50", "149"));
    assert_eq!(with_signed_out("a b", "a"), "b a");
}

#[test]
fn a_tab_knows_who_is_signed_in_or_else_how_the_session_ended() {
    let typing = Step::Open { is_new_tab: false, form: FormUse::SigningIn, was_long_absent: false };
    for (steps, user, ending) in [
        (&[ANA, RELOAD][..], Some("ana"), Ending::None),
        (&[ANA, REOPENED_LATE], None, Ending::Expired),
        (&[ANA, Step::ReturnLate], None, Ending::Expired),
        (&[ANA_KEPT, Step::ReturnLate], Some("ana"), Ending::None),
        (&[ANA, typing], None, Ending::None),
        (&[ANA, Step::Reject], None, Ending::Expired),
        (&[ANA, Step::Reject, ANA], Some("ana"), Ending::None),
        (&[ANA_KEPT, Step::Reject, NEW_TAB], None, Ending::None),
        (&[ANA, Step::Rename, NEW_TAB], None, Ending::None),
        (&[ANA, Step::Freeze, Step::Show], Some("ana"), Ending::None),
    ] {
        let tab = in_one_tab(steps);
        assert_eq!((tab.user().as_deref(), tab.machine.ending()), (user, ending), "{steps:?}");
    }
}

#[test]
fn a_session_was_never_known_only_if_it_began_on_this_page_and_was_never_accepted() {
    for (steps, ending) in [(&[ANA][..], Ending::NeverKnown), (&[ANA, RELOAD], Ending::Expired)] {
        let Tab { storage, mut machine, .. } = in_one_tab(steps);
        machine.handle(&storage, Event::Rejected { was_ever_accepted: false });
        assert_eq!(machine.ending(), ending, "{steps:?}");
    }
}

#[test]
fn the_address_may_be_another_users_after_their_session_ended_without_a_sign_out() {
    for (steps, follows) in [
        (&[ANA][..], false),
        (&[ANA, Step::Reject, BOB], true),
        (&[ANA, Step::Reject, RELOAD, BOB], true),
        (&[ANA, REOPENED_LATE, BOB], true),
        (&[ANA, Step::SignOut, BOB], false),
        (&[ANA, Step::SignOut, RELOAD, BOB], false),
    ] {
        assert_eq!(in_one_tab(steps).machine.follows_another_user(), follows, "{steps:?}");
    }
}

#[test]
fn notices_end_with_a_session_and_the_errors_of_the_login_with_the_next_one() {
    for (steps, cleared) in [
        (&[ANA, ANA][..], &["errors"][..]),
        (&[ANA, BOB], &["errors", "all"]),
        (&[ANA, Step::Reject, ANA], &["errors", "all", "errors"]),
        (&[ANA, Step::SignOut, ANA], &["errors", "all", "all"]),
    ] {
        assert_eq!(in_one_tab(steps).cleared, cleared, "{steps:?}");
    }
}

#[test]
fn pending_writes_outlast_an_expired_session_but_no_sign_out() {
    assert_eq!(in_one_tab(&[ANA, Step::Reject]).forgotten, [""; 0]);
    assert_eq!(in_one_tab(&[ANA, Step::SignOut]).forgotten, ["ana"]);
}

#[test]
fn a_tab_that_missed_the_sign_out_keeps_nothing_when_it_opens_again() {
    let steps = [(1, ANA), (0, NEW_TAB), (0, Step::Work), (0, Step::Freeze), (1, Step::SignOut), (0, RELOAD)];
    let [tab, ..] = Device::after(steps).tabs;

    assert_eq!(tab.forgotten, ["ana"]);
    assert_eq!(tab.storage.mentions("ana"), [keys::SESSION_ENDED.name]);
}

#[test]
fn a_new_tab_prefers_the_session_that_it_is_handed_to_the_one_that_is_kept() {
    let device = Device::after([(1, BOB), (2, ANA_KEPT), (0, NEW_TAB)]);
    assert_eq!(device.tabs[0].user().as_deref(), Some("bob"));
}

#[test]
fn the_end_of_another_persons_session_leaves_what_the_device_keeps() {
    for end in [Step::SignOut, Step::Reject] {
        let [tab, ..] = Device::after([(2, BOB), (0, ANA_KEPT), (0, Step::Work), (2, end), (0, NEW_TAB)]).tabs;
        assert_eq!(tab.machine.read_own(&tab.storage, keys::TRIPS_SEEN).as_deref(), Some("ana"), "{end:?}");
    }
}

#[test]
fn a_rejected_token_leaves_the_kept_session_that_another_tab_has_renewed() {
    let mut device = Device::after([(1, ANA_KEPT), (0, NEW_TAB)]);
    let renewed = device.tabs[1].machine.account().cloned().unwrap().changed(None, Some("new".into()));
    device.handle(1, Event::Changed(renewed));
    device.step(0, Step::Reject);
    device.step(0, RELOAD);

    assert_eq!(device.tabs[0].machine.account().and_then(Account::token), Some("new"));
}

#[test]
fn a_change_in_another_session_of_the_same_user_is_not_taken_over() {
    let mut device = Device::after([(0, ANA), (1, ANA), (1, Step::Rename)]);
    let other = device.tabs[1].machine.account().cloned().unwrap();
    device.handle(0, Event::Changed(other));

    assert_eq!(device.tabs[0].machine.account().map(Account::display_name), Some("ana"));
}
