//! Tests that what a page costs follows what it displays, and not what the cluster stores. The pages run behind `vcube-web`,
//! with real nodes.

mod meter;

use std::net::SocketAddr;
use std::time::Duration;

use futures_util::{StreamExt as _, stream};
use reference_cluster::harness::client::Client;
use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use reference_cluster::wire::NewReservation;
use serde_json::json;
use tokio::net::TcpListener;
use tokio::sync::watch;
use vcube_web::{Configuration, Files, Server};

use crate::support::browser::{Browser, Look};
use crate::support::world::{dist, epoch_ms, log_in};
pub use meter::Cost;
use meter::Meter;

/// The pages with their accounts, and an element that they display once they have loaded.
pub const PAGES: [(&str, &str, &str); 4] = [
    ("/user", "user", "[data-testid=vehicle-seats]:not(:empty)"),
    ("/user?vehicle=v-mtl-qc", "user", "[data-testid=seat]"),
    ("/trips", "user", "[data-testid=trip]"),
    ("/provider", "provider", "[data-testid=reservation]"),
];
const TOWNS: [&str; 7] = ["Montréal", "Québec", "Sherbrooke", "Gatineau", "Rimouski", "Saguenay", "Trois-Rivières"];
/// The seats that are booked in every departure.
const TAKEN: [&str; 6] = ["1A", "1B", "1C", "1D", "2A", "2B"];
/// The number of departures in which the first seat is that of the demo traveller.
const OWN_TRIPS: usize = 5;
const WRITES_AT_ONCE: usize = 48;

/// A cluster with many departures of one provider, behind a gateway.
pub struct Company {
    /// The ids of the departures, in the order of time.
    departures: Vec<String>,
    crowd: Client,
    gateway: SocketAddr,
    _end: watch::Sender<bool>,
    _cluster: Cluster,
}

fn seat(user: &str, vehicle: &str, label: &str) -> NewReservation {
    let (user_id, provider_id) = (user.to_owned(), "provider".to_owned());
    NewReservation { user_id, provider_id, vehicle_id: vehicle.to_owned(), seat_id: format!("{vehicle}-{label}") }
}

impl Company {
    /// Starts the nodes with this many departures, and six times as many reservations.
    pub async fn with(departures: usize, older: bool) -> Self {
        // So many writes keep the nodes too busy for their usual timeouts.
        let options = ClusterOptions { older, election_ms: Some((3_000, 5_000)), ..ClusterOptions::default() };
        let cluster = Cluster::start(options).await.expect("a cluster with a leader");
        let leader = cluster.client(cluster.leader().await.expect("a leader")).expect("a client");
        let as_demo = async |id| leader.clone().login_demo(id).await.expect("a demo account");
        let (provider, user, crowd) = (&as_demo("provider").await, as_demo("user").await, as_demo("user2").await);
        let create = async |number: usize| {
            let leaves = epoch_ms() as u64 / 60_000 * 60_000 + 86_400_000 + number as u64 * 1_800_000;
            let fields = json!({
                "name": format!("Express {number}"), "make": "Prevost", "model": "H3-45", "capacity": 48 - number % 3, "published": true,
                "licensePlate": format!("A{:05}", number * 7_919 % 99_991), "price": 20 + number % 53,
                "departure": TOWNS[number % 7], "destination": TOWNS[(number + 1 + number / 7 % 6) % 7],
                "departureTime": reference_cluster::clock::iso(leaves), "boardingPoint": "Gare d’autocars, quai 4",
            });
            let made = provider.post("/api/integrated/vehicles", &fields).await.and_then(|made| made.success());
            made.expect("a new departure").value()["id"].as_str().expect("its id").to_owned()
        };
        let departures: Vec<String> = stream::iter(0..departures).map(create).buffered(WRITES_AT_ONCE).collect().await;
        let seats = departures.iter().enumerate().flat_map(|departure| TAKEN.map(|label| (departure, label)));
        let book = async |((number, vehicle), label): ((usize, &String), &str)| {
            let (client, id) =
                if number < OWN_TRIPS && label == TAKEN[0] { (&user, "user") } else { (&crowd, "user2") };
            client.book(&seat(id, vehicle, label), None).await.and_then(|made| made.success()).expect("a booking");
        };
        stream::iter(seats).for_each_concurrent(WRITES_AT_ONCE, book).await;

        let (end, ending) = watch::channel(false);
        let configuration = Configuration::new(&cluster.urls(), None).expect("the addresses of the nodes");
        let site = Files::read(&dist()).expect("the site under test");
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let gateway = listener.local_addr().expect("its number");
        tokio::spawn(Server::new(site, &configuration, None, ending).expect("a server").serve(listener));
        Self { departures, crowd, gateway, _end: end, _cluster: cluster }
    }

    /// Books a further seat for another traveller: a different one for each `number` up to the number of departures.
    pub async fn sell(&self, number: usize) {
        let wanted = seat("user2", &self.departures[number], "3A");
        self.crowd.book(&wanted, None).await.and_then(|made| made.success()).expect("a booking");
    }

    /// Signs in, and loads one of the [`PAGES`] anew on a phone.
    pub async fn open(&self, (path, account, loaded): (&str, &str, &str)) -> Visit {
        let (browser, meter) = tokio::join!(Browser::start(Look::default()), Meter::before(self.gateway));
        browser.resize(320, 720).await;
        log_in(&browser, &meter.url, account).await;
        browser.goto(&format!("{}/config.json", meter.url)).await;
        meter.take();
        browser.goto(&format!("{}{path}", meter.url)).await;
        browser.wait_for_element(loaded).await;
        browser.wait_for("every section", "return !document.querySelector('[data-state=loading]')").await;
        let height = browser.run("return document.documentElement.scrollHeight").await.as_u64().expect("a height");
        Visit { opening: meter.take(), height, browser, meter }
    }
}

pub struct Visit {
    pub opening: Cost,
    /// The height of the page in pixels.
    pub height: u64,
    browser: Browser,
    meter: Meter,
}

/// Returns what each of the open pages costs while `during` runs.
pub async fn costs(visits: &[Visit], during: impl Future<Output = ()>) -> Vec<Cost> {
    visits.iter().for_each(|visit| drop(visit.meter.take()));
    during.await;
    visits.iter().map(|visit| visit.meter.take()).collect()
}

pub async fn open_all(company: &Company) -> Vec<Visit> {
    stream::iter(PAGES).then(|page| company.open(page)).collect().await
}

/// Sorts `/user` by free seats, and returns the cost of that.
async fn sort_by_free_seats(visit: &Visit) -> Cost {
    let choose = "const sort = document.querySelector('[data-testid=search-sort]');
                  sort.value = 'free'; sort.dispatchEvent(new Event('change', {bubbles: true}))";
    visit.meter.take();
    visit.browser.run(choose).await;
    let is_sorted = "const rows = [...document.querySelectorAll('[data-testid=vehicle-seats]')].slice(0, 20);
                     const free = rows.map(count => parseInt(count.innerText));
                     return free[0] > free[19] && free.every((count, row) => count >= (free[row + 1] ?? 0))";
    visit.browser.wait_for("twenty descending numbers", is_sorted).await;
    visit.meter.take()
}

#[tokio::test]
async fn the_list_has_the_free_seats_of_every_departure_and_takes_over_changes_alone() {
    let company = Company::with(45, false).await;
    let visit = company.open(PAGES[0]).await;
    let sorting = sort_by_free_seats(&visit).await;
    company.sell(0).await;
    visit.browser.click(".tab-bar-link[href='/trips']").await;
    visit.browser.wait_for_element("[data-page=trips] [data-testid=trip]").await;
    visit.browser.click(".tab-bar-link[href='/user']").await;
    visit.browser.wait_for_text(&format!("[data-vehicle-id={}]", company.departures[0]), "41").await;
    let paths = [visit.opening.paths, sorting.paths, visit.meter.take().paths].concat();
    let ending_in = |end: &str| paths.iter().filter(|path| path.ends_with(end)).count();
    assert_eq!((ending_in("/seats"), ending_in("/vehicles")), (0, 1), "{paths:?}");
}

#[tokio::test]
async fn a_traveller_who_returns_from_another_page_finds_the_list_as_long_and_as_far_down_as_it_was() {
    let company = Company::with(45, false).await;
    let browser = company.open(PAGES[0]).await.browser;
    browser.run("document.querySelector('[data-testid=vehicles] [data-testid=show-more]').click()").await;
    let row = format!("[data-vehicle-id={}]", company.departures[43]);
    browser.wait_for_element(&row).await;
    let scroll = format!(
        "document.querySelector('{row}').scrollIntoView({{block: 'center'}});
         await new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done))); return scrollY"
    );
    let top = browser.run_async(&scroll).await;
    browser.click(".tab-bar-link[href='/trips']").await;
    browser.wait_for_element("[data-page=trips] [data-testid=trip]").await;
    browser.back().await;
    browser.wait_for("the place in the list", &format!("return Math.abs(scrollY - {top}) < 2")).await;
}

#[tokio::test]
async fn without_numbers_in_the_list_only_the_next_departures_are_sorted_by_free_seats_and_the_page_says_so() {
    let company = Company::with(45, true).await;
    let visit = company.open(PAGES[0]).await;
    let sorting = sort_by_free_seats(&visit).await;
    visit.browser.wait_for_text("[data-testid=partly-sorted]:not([hidden])", "20").await;
    assert!(sorting.requests() <= 30, "{sorting:?}");
}

#[tokio::test]
#[ignore = "makes 3,500 writes, and measures a minute"]
async fn with_500_departures_every_page_is_light_to_open_and_to_leave_open() {
    let company = Company::with(500, false).await;
    let visits = open_all(&company).await;
    let idle = costs(&visits, tokio::time::sleep(Duration::from_secs(60))).await;
    for (((page, ..), Visit { opening, height, .. }), idle) in PAGES.iter().zip(&visits).zip(idle) {
        assert!(opening.bytes <= 150_000 && opening.requests() <= 30, "opening {page}: {opening:?}");
        assert!(idle.bytes <= 60_000 && idle.requests() <= 30, "a minute of {page}: {idle:?}");
        assert!(*height <= 8_000, "{page} is {height} px high");
    }
}
