//! The tabs: users of every role on their pages. Two of them continuously reserve seats, cancel, and remove the
//! cancelled reservations.

use std::fmt;
use std::time::Duration;

use fantoccini::wd::WindowHandle;
use reference_cluster::seed::demo_account;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::support::world::World;

/// The account and the page of each tab.
const PEOPLE: [(&str, &str); 10] = [
    (TRAVELLERS[0], "/user?vehicle=v-mtl-qc"),
    (TRAVELLERS[1], "/user?vehicle=v-qc-mtl"),
    ("admin", "/admin"),
    ("admin", "/nodes/0"),
    ("admin", "/cluster"),
    ("researcher", "/cluster"),
    ("researcher", "/research"),
    ("researcher", "/live"),
    ("user", "/live"),
    ("provider", "/provider"),
];

/// The accounts of the first tabs, which reserve seats. Each uses a separate departure, so a seat that is already taken
/// indicates a double booking.
const TRAVELLERS: [&str; 2] = ["user", "user2"];

/// Makes the memory of the wasm module available as `window.wasmMemory`. Chunks that are loaded later import it and
/// export none.
const KEEP_MEMORY: &str = "
    for (const name of ['instantiate', 'instantiateStreaming']) {
        const make = WebAssembly[name];
        WebAssembly[name] = async (...of) => {
            const made = await make.apply(WebAssembly, of);
            window.wasmMemory ??= (made.instance ?? made).exports?.memory;
            return made;
        };
    }";

/// Switches between two nodes until every event log displays its maximum number of lines. Other tabs follow the switches
/// and record them too. Otherwise the logs would fill up during the measurement.
const FILL_EVENT_LOGS: &str = "
    for (let turn = 0; turn < 30; turn++) {
        await window.apiService.switchToNode(turn % 2);
        await new Promise(done => setTimeout(done, 50));
    }";

/// Repeatedly reserves a free seat, cancels the reservation and removes it from the list, using the buttons of the
/// page. Reservations that an earlier iteration has left behind are removed first.
const TRAVEL: &str = "
    const trips = window.trips = {booked: 0, doubled: 0, failed: [], travels: false, rests: false};
    const rest = ms => new Promise(done => setTimeout(done, ms));
    const find = css => document.querySelector(css);
    const until = async (what, look) => {
        for (const began = performance.now(); performance.now() - began < 30000; await rest(100)) {
            const found = look();
            if (found) return found;
        }
        throw new Error(what);
    };
    const click = async css => (await until(css, () => find(css + ':not([aria-busy]):not([aria-disabled])'))).click();
    const reservation = '[data-testid=reservation]', committed = reservation + '[data-status=COMMITTED]';
    const clearUp = async () => {
        while (find(reservation)) {
            const listed = document.querySelectorAll(reservation).length;
            if (find(committed)) {
                await click(committed + ' [data-testid=cancel]');
                await click('dialog[open] [data-testid=confirm-accept]');
                await until('it is cancelled', () => !find(committed));
            }
            await click('[data-testid=remove]');
            await until('it is out of the list', () => document.querySelectorAll(reservation).length < listed);
        }
    };
    const book = async () => {
        const seat = (await until('a free seat', () => find('[data-testid=seat][data-available=true]'))).dataset.seatId;
        const input = find(`[data-seat-id='${seat}'] input`);
        if (!input.checked) input.click();
        await click('[data-testid=reserve]');
        await until('the seat is booked', () => find(`[data-seat-id='${seat}'][data-mine=true]`));
        trips.booked++;
        trips.doubled += Math.max(0, document.querySelectorAll(committed).length - 1);
    };
    (async () => {
        for (;; await rest(4000)) {
            while (trips.rests) await rest(100);
            trips.travels = true;
            try {
                await clearUp();
                await book();
                await rest(1000);
                await clearUp();
            } catch (error) {
                const notices = [...document.querySelectorAll('[data-testid=notice]')].map(one => one.textContent.trim());
                trips.failed.push(`${new Date().toISOString()} waited for: ${error.message}; the page says: ${notices.join(' | ')}`);
            }
            for (const notice of document.querySelectorAll('[data-testid=dismiss]')) notice.click();
            trips.travels = false;
        }
    })();";

/// The results of the reservations.
#[derive(Debug, Default)]
pub struct Trips {
    booked: usize,
    /// Surplus reservations that existed after a seat had been reserved.
    doubled: usize,
    failed: usize,
}

/// The results of one tab since the last query.
#[derive(Debug, Deserialize)]
struct News {
    booked: usize,
    doubled: usize,
    /// What the script waited for without success, and what the page displayed at that time.
    failed: Vec<String>,
}

impl fmt::Display for Trips {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} booked, {} failed, {} doubled", self.booked, self.failed, self.doubled)
    }
}

impl Trips {
    /// Prints the results. `left_over` is the number of reservations that still exist although all were cancelled.
    pub fn print(&self, left_over: usize) {
        println!("\nbookings: {self}; {left_over} left over at the end");
    }

    fn add(&mut self, news: &News) {
        self.booked += news.booked;
        self.doubled += news.doubled;
        self.failed += news.failed.len();
        news.failed.iter().for_each(|failure| println!("  {failure}"));
    }
}

/// Returns the number of reservations that the cluster still stores for the travellers.
pub async fn left_over(world: &World) -> usize {
    let mut count = 0;
    for account in TRAVELLERS {
        count += world.reservations_at(0, account).await.len();
    }
    count
}

pub struct Tabs(Vec<WindowHandle>);

impl Tabs {
    /// Opens a tab for each account, signed in, and starts the travellers.
    pub async fn open(world: &World) -> Self {
        let mut tabs = vec![world.browser.tab().await];
        for _ in 1..PEOPLE.len() {
            tabs.push(world.browser.open_tab().await);
        }
        for (tab, (account, path)) in tabs.iter().zip(PEOPLE) {
            world.browser.take_tab(tab).await;
            world.browser.before_every_page(KEEP_MEMORY).await;
            let session = json!(session(world, account).await.to_string());
            world.browser.before_every_page(&format!("sessionStorage.setItem('vcube.session', {session})")).await;
            world.open(path).await;
            world.browser.wait_for_element("main[data-page]:not([data-page=login])").await;
            println!("{account} is on {path}");
        }
        for (tab, _) in tabs.iter().zip(PEOPLE).filter(|(_, (_, path))| *path == "/admin") {
            world.browser.take_tab(tab).await;
            world.browser.run_async(FILL_EVENT_LOGS).await;
            world.browser.click("[data-testid=back-to-automatic]").await;
        }
        for tab in tabs.iter().take(TRAVELLERS.len()) {
            world.browser.take_tab(tab).await;
            world.browser.run(TRAVEL).await;
        }
        Self(tabs)
    }

    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn handles(&self) -> &[WindowHandle] {
        &self.0
    }

    /// Pauses the travellers after their current iteration, and adds the results since the last pause to `trips`.
    pub async fn rest(&self, world: &World, trips: &mut Trips) {
        for tab in self.travellers() {
            world.browser.take_tab(tab).await;
            world.browser.evaluate("trips.rests = true").await;
        }
        for tab in self.travellers() {
            world.browser.take_tab(tab).await;
            trips.add(&news(world).await);
        }
    }

    /// Resumes the travellers.
    pub async fn go_on(&self, world: &World) {
        for tab in self.travellers() {
            world.browser.take_tab(tab).await;
            world.browser.evaluate("trips.rests = false").await;
        }
    }

    fn travellers(&self) -> impl Iterator<Item = &WindowHandle> {
        self.0.iter().take(TRAVELLERS.len())
    }
}

/// Returns the results of the current tab after the iteration in progress, and resets them in the page. An iteration
/// always ends, because each of its steps has a timeout of thirty seconds.
async fn news(world: &World) -> News {
    while world.browser.evaluate("trips.travels").await == true {
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    let take = "(news => { Object.assign(trips, {booked: 0, doubled: 0, failed: []}); return news; })({...trips})";
    serde_json::from_value(world.browser.evaluate(take).await).expect("the results of the travellers")
}

/// Returns the data that a tab stores for a signed-in user.
async fn session(world: &World, account: &str) -> Value {
    let account = demo_account(account).expect("a demo account");
    let mut client = world.cluster.client(0).expect("a client");
    let login = client.login(account.email, account.password).await.expect("the account signs in");
    json!({ "role": account.role, "user": login.user_id, "name": account.name, "token": login.token })
}
