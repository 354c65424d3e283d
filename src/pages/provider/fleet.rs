//! The state of the page: the provider's departures, and which of them are displayed.

use std::time::Duration;

use leptos::prelude::*;
use leptos_router::NavigateOptions;
use leptos_router::hooks::{use_navigate, use_url};

use super::address::Address;
use super::bookings::Bookings;
use super::call_off::CallOffs;
use super::drafts::Drafts;
use super::listing::Listing;
use super::questions::Question;
use crate::api_service::ApiService;
use crate::api_service::endpoints::fleet::Vehicle;
use crate::api_service::endpoints::listed::Partial;
use crate::api_service::endpoints::offers::Offer;
use crate::booking::departure::called;
use crate::booking::older_backend::{keeps_terms, list_pause};
use crate::components::unique::unique_by;
use crate::data::{Mutation, Query, Remote};
use crate::hooks::{use_clock, value_in};
use crate::i18n::departures::departures;
use crate::session::Session;
use crate::store::notice::NoticeStore;
use crate::time::Moment;

/// The interval at which the page asks what has changed, and so notices a new reservation.
pub const CHANGES_PAUSE: Duration = Duration::from_secs(6);
/// The shortest refresh interval of a list without counts, which changes only by the provider's own actions.
const PLAIN_LIST_PAUSE: Duration = Duration::from_secs(30);

/// A handle to the state of the page. It is `Copy`.
#[derive(Clone, Copy)]
pub struct Fleet {
    pub api: ApiService,
    pub session: Session,
    pub notices: NoticeStore,
    pub offers: Remote<Vec<Offer>>,
    pub address: Memo<Address>,
    pub listing: Memo<Listing>,
    /// The departure whose passengers are open, unless it does not exist.
    pub opened: Memo<Option<String>>,
    /// [`Address::edit`].
    pub edited: Memo<Option<String>>,
    pub bookings: Bookings,
    pub call_offs: CallOffs,
    pub drafts: Drafts,
    /// What the provider is asked to confirm.
    pub question: RwSignal<Option<Question>>,
    /// The departure that was to be published, but lacks what a traveller has to know. The form asks for it.
    pub to_publish: RwSignal<Option<String>>,
    /// Whether the backend has dropped a route, time or price that was sent.
    pub loses_offers: RwSignal<bool>,
    pub now: Signal<Moment>,
    /// Publishes and unpublishes departures.
    pub publishing: Mutation,
    /// Calls off and deletes departures. A departure has one write at a time, of either kind.
    pub removing: Mutation,
    /// Cancels reservations.
    pub cancelling: Mutation,
    navigate: Callback<(String, NavigateOptions)>,
}

impl Fleet {
    pub fn new() -> Self {
        let (url, navigate, now) = (use_url(), use_navigate(), use_clock());
        let (api, session) = (expect_context::<ApiService>(), expect_context::<Session>());
        let address = Memo::new(move |_| url.with(|url| Address::read(|name| value_in(url.search(), name))));
        let pause = move |offers: Option<&Vec<Offer>>| match offers {
            Some(offers) if !api.has_seat_counts() => list_pause(api, offers.len()).max(PLAIN_LIST_PAUSE),
            _ => CHANGES_PAUSE,
        };
        let offers = Query::of_lists(move |api| async move {
            let Some(provider) = session.user_id() else { return Ok(Partial::whole(Vec::new())) };
            // A node may send a departure twice.
            Ok(api.offers_of(&provider).await?.map(|offers| unique_by(offers, |offer| offer.vehicle.id.clone())))
        });
        let offers = offers.paced(pause).start();
        let opened = Memo::new(move |_| {
            let exists =
                |id: &String| offers.value().with(|all| all.as_ref().is_none_or(|all| find(all, id).is_some()));
            address.with(|address| address.vehicle.clone()).filter(exists)
        });
        let listing = Memo::new(move |_| {
            offers.value().with(|all| Listing::of(all.as_deref().unwrap_or_default(), &address.read(), now.get()))
        });
        let (bookings, of_departures) = (Bookings::new(offers, opened), Mutation::new());
        let refresh = move || {
            offers.refresh();
            bookings.refresh();
        };
        Self {
            api,
            session,
            notices: expect_context(),
            offers,
            address,
            listing,
            opened,
            edited: Memo::new(move |_| address.with(|address| address.edit.clone())),
            bookings,
            call_offs: CallOffs::new(&session.user_id().unwrap_or_default()),
            drafts: Drafts::new(),
            question: RwSignal::new(None),
            to_publish: RwSignal::new(None),
            loses_offers: RwSignal::new(false),
            now,
            publishing: of_departures.refreshes(move || offers.refresh()),
            removing: of_departures.refreshes(refresh),
            cancelling: Mutation::new().refreshes(refresh),
            navigate: Callback::new(move |(to, options): (String, NavigateOptions)| navigate(&to, options)),
        }
    }

    /// Calls `read` with the provider's departures; there are none until they have arrived.
    pub fn with_offers<T>(self, read: impl FnOnce(&[Offer]) -> T) -> T {
        self.offers.value().with(|all| read(all.as_deref().unwrap_or_default()))
    }

    /// Returns the departure with this id if it belongs to the provider.
    pub fn vehicle(self, id: &str) -> Option<Vehicle> {
        self.with_offers(|all| Some(find(all, id)?.vehicle.clone()))
    }

    /// Returns what messages call the departure with this id.
    pub fn name_of(self, id: &str) -> String {
        self.vehicle(id).as_ref().map_or_else(|| departures().nameless.to_owned(), called)
    }

    /// Returns the number of booked seats of the departure with this id; `None` while it is unknown.
    pub fn taken_of(self, id: &str) -> Option<u32> {
        self.with_offers(|all| self.bookings.taken(find(all, id)?))
    }

    /// Returns the address of the page, with the number of the page that is displayed.
    pub fn here(self) -> Address {
        let address = self.address.get();
        let is_known = self.offers.value().with(Option::is_some);
        Address { page: if is_known { self.listing.with(|listing| listing.page) } else { address.page }, ..address }
    }

    /// Goes to the address that `change` makes of the present one.
    pub fn go(self, change: impl FnOnce(Address) -> Address) {
        self.go_with(false, change);
    }

    /// Goes to another address like [`Fleet::go`], without a new entry in the browser's history.
    pub fn replace(self, change: impl FnOnce(Address) -> Address) {
        self.go_with(true, change);
    }

    fn go_with(self, replace: bool, change: impl FnOnce(Address) -> Address) {
        // The page may have been closed.
        if self.question.is_disposed() {
            return;
        }
        let here = untrack(|| self.here());
        let there = change(here.clone());
        if there != here {
            self.navigate.run((there.link(), NavigateOptions { scroll: false, replace, ..NavigateOptions::default() }));
        }
    }

    /// Requests the departures and their reservations now.
    pub fn refresh(self) {
        self.offers.refresh();
        self.bookings.refresh();
    }

    /// Returns whether the backend is expected to store a route, a time and a price: it has done so before, or nothing is
    /// published that would say otherwise.
    pub fn keeps_offers(self) -> bool {
        !self.loses_offers.get() && self.with_offers(keeps_terms)
    }
}

pub fn find<'a>(offers: &'a [Offer], id: &str) -> Option<&'a Offer> {
    offers.iter().find(|offer| offer.vehicle.id == id)
}
