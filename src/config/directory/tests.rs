#![cfg(test)]

use std::cell::RefCell;
use std::rc::Rc;

use failover::Duration;
use failover_client::VirtualTime;
use failover_client::http::{Incoming, Request, TransportError};
use proptest::prelude::*;
use serde_json::{Map, Value, json};

use super::*;

#[test]
fn a_node_keeps_its_number_when_a_user_reorders_shortens_or_extends_the_list() {
    let site = ["a", "b", "c"].map(str::to_owned).into_iter().zip(0..).collect();
    assert_eq!(numbers(&["a", "c", "b"], &site), [0, 2, 1]);
    assert_eq!(numbers(&["x", "c"], &site), [3, 2]);
    assert_eq!(numbers(&["x", "y"], &site), [0, 1]);
}

#[test]
fn a_users_own_list_stays_with_its_machines_and_loses_one_whose_address_is_taken() {
    let mut site = Site::new(Host::Gateway, true);
    let mut directory = Directory::default();
    site.publish_to(&mut directory);
    let own = directory.machines_at(&["/node/2", "/node/1", "http://own"].map(NodeUrl::from_normalized));
    let ids: Vec<NodeUrl> = own.into_iter().map(|machine| NodeUrl::from_normalized(machine.id)).collect();

    site.change(Change::Remove(1));
    site.publish_to(&mut directory);
    assert_eq!(directory.addresses_of(&ids), ["/node/1", "http://own"].map(NodeUrl::from_normalized));
}

#[test]
fn an_address_that_a_user_adds_is_known_once_it_has_an_id() {
    let mut directory = Directory::default();
    Site::new(Host::Gateway, true).publish_to(&mut directory);
    let addresses = ["/node/1", "http://own"].map(NodeUrl::from_normalized);
    assert!(matches!(directory.known_at(&addresses)[..], [Some(_), None]));

    let machines = directory.machines_at(&addresses);
    assert_eq!(directory.known_at(&addresses), machines.into_iter().map(Some).collect::<Vec<_>>());
}

#[test]
fn a_displayed_node_is_found_at_its_present_address() {
    let mut site = Site::new(Host::Gateway, true);
    let mut directory = Directory::default();
    site.publish_to(&mut directory);
    directory.display(&["/node/2", "/node/0"]);

    site.change(Change::Remove(1));
    site.publish_to(&mut directory);
    assert!(directory.display(&["/node/2", "/node/0"]), "the first has moved");
    assert_eq!(["/node/0", "/node/1", "/node/2"].map(|address| directory.index_at(address)), [Some(1), Some(0), None]);
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Host {
    Static,
    /// It forwards paths by their position, and knows no keys.
    Proxy,
    Gateway,
}

#[derive(Clone, Copy, Debug)]
enum Change {
    Add(usize),
    Remove(usize),
    Swap(usize, usize),
    Rename(usize),
    Move(usize),
}

/// The truth about a site: for each machine its serial number, its name and its host.
#[derive(Debug)]
struct Site {
    host: Host,
    has_names: bool,
    machines: Vec<[usize; 3]>,
    next: usize,
}

impl Site {
    fn new(host: Host, has_names: bool) -> Self {
        Self { host, has_names, machines: (0..3).map(|number| [number; 3]).collect(), next: 3 }
    }

    fn change(&mut self, change: Change) {
        let count = self.machines.len();
        self.next += 1;
        match change {
            Change::Add(at) => self.machines.insert(at % (count + 1), [self.next; 3]),
            Change::Remove(at) if count > 1 => drop(self.machines.remove(at % count)),
            Change::Swap(one, other) => self.machines.swap(one % count, other % count),
            Change::Rename(at) => self.machines[at % count][1] = self.next,
            // Without a name, a machine at another address is another machine.
            Change::Move(at) if self.has_names => self.machines[at % count][2] = self.next,
            Change::Remove(_) | Change::Move(_) => {}
        }
    }

    fn address(&self, position: usize) -> String {
        match self.host {
            Host::Static => format!("http://host{}", self.machines[position][2]),
            Host::Proxy | Host::Gateway => format!("/node/{position}"),
        }
    }

    fn key(&self, position: usize) -> String {
        let [_, name, host] = self.machines[position];
        if self.has_names { format!("name{name}") } else { format!("~{host}") }
    }

    /// Has the directory adopt the file of this site, and returns its addresses.
    fn publish_to(&self, directory: &mut Directory) -> Vec<NodeUrl> {
        let positions = || 0..self.machines.len();
        let mut file = json!({ "nodes": positions().map(|at| self.address(at)).collect::<Value>() });
        if self.has_names {
            file["nodeNames"] =
                positions().map(|at| (self.address(at), self.key(at).into())).collect::<Map<_, _>>().into();
        }
        if self.host == Host::Gateway {
            let keys: Value = positions().map(|at| self.key(at)).collect();
            let addresses: String = self.machines.iter().map(|[.., host]| format!("{host} ")).collect();
            file["listing"] = json!({ "edition": keys.to_string(), "keys": keys, "addresses": addresses });
        }

        let nodes: Vec<NodeUrl> = positions().map(|at| NodeUrl::from_normalized(self.address(at))).collect();
        directory.adopt(&nodes, Topology::read(&file.to_string()).0);
        nodes
    }

    /// Returns the serial number of the machine that a request to `url` reaches.
    fn reached_by(&self, url: &str) -> Option<usize> {
        let key = url.split_once("node-key=").filter(|_| self.host == Host::Gateway).map(|(_, key)| key);
        let leads_to = |position: &usize| match key {
            Some(key) => self.key(*position) == key,
            None => url.starts_with(&format!("{}/", self.address(*position))),
        };
        (0..self.machines.len()).find(leads_to).map(|position| self.machines[position][0])
    }
}

/// A page with the real client, whose nodes answer with their serial number.
struct Page {
    directory: Directory,
    client: Client,
    time: VirtualTime,
    /// The serial number and the name of each node, as they were when the page last read the file.
    displayed: Vec<(usize, Option<String>)>,
}

impl Page {
    /// Opens a page in a browser that has stored `roster`.
    fn open(site: &Rc<RefCell<Site>>, roster: &Roster) -> Self {
        let mut directory = Directory::default();
        directory.remember(serde_json::from_value(json!(roster)).expect("what was stored can be read"));

        let nodes = Rc::clone(site);
        let network = move |request: Request| {
            let serial = nodes.borrow().reached_by(request.url());
            async move { serial.map(|serial| Incoming::new(200, serial.to_string())).ok_or(TransportError::Network) }
        };
        let time = VirtualTime::default();
        let client = failover_client::Builder::new(Vec::new()).build_with(network, time.clone());

        let mut page = Self { directory, client, time, displayed: Vec::new() };
        page.follow(&site.borrow());
        page
    }

    fn follow(&mut self, site: &Site) {
        let addresses = site.publish_to(&mut self.directory);
        let setup = self.directory.setup(&addresses);
        setup.apply_routes(&self.client);
        self.client.set_list(&setup.nodes);

        self.directory.display(&setup.nodes.iter().map(|node| node.url.as_str()).collect::<Vec<_>>());
        let displayed = |position: usize| (site.machines[position][0], site.has_names.then(|| site.key(position)));
        self.displayed = (0..addresses.len()).map(displayed).collect();
    }

    /// Sends a request to the node at `index`, and returns the serial number of the machine that has answered.
    fn act_on(&self, index: usize) -> Option<usize> {
        let request = self.client.post("/act").node(index).timeout(Duration::from_secs(1));
        self.time.run(request.send())?.ok()?.json().ok()
    }
}

#[derive(Clone, Copy, Debug)]
enum Step {
    Change(Change),
    Reload,
    Prefer(usize),
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    let at = || 0..9_usize;
    let change = prop_oneof![
        at().prop_map(Change::Add),
        at().prop_map(Change::Remove),
        (at(), at()).prop_map(|(one, other)| Change::Swap(one, other)),
        at().prop_map(Change::Rename),
        at().prop_map(Change::Move),
    ];
    let step =
        prop_oneof![5 => change.prop_map(Step::Change), 1 => Just(Step::Reload), 1 => at().prop_map(Step::Prefer)];
    prop::collection::vec(step, 1..25)
}

proptest! {
    /// A proxy that knows neither names nor keys gives a page nothing to go by.
    #[test]
    fn every_action_reaches_the_machine_that_is_displayed_and_no_id_comes_to_mean_another(
        (host, has_names) in prop::sample::select(vec![
            (Host::Static, true), (Host::Static, false), (Host::Proxy, true), (Host::Gateway, true), (Host::Gateway, false),
        ]),
        steps in steps(),
    ) {
        let site = Rc::new(RefCell::new(Site::new(host, has_names)));
        let mut page = Page::open(&site, &Roster::default());
        let mut ids = BTreeMap::new();
        let mut serials = BTreeMap::new();
        let mut preferred = None;

        for step in steps {
            match step {
                Step::Change(change) => {
                    site.borrow_mut().change(change);
                    // Until the page has read the file, only a proxy without keys may lead it astray.
                    for (index, (serial, _)) in page.displayed.iter().enumerate().filter(|_| host != Host::Proxy) {
                        prop_assert!(page.act_on(index).is_none_or(|reached| reached == *serial));
                    }
                    page.follow(&site.borrow());
                }
                Step::Reload => {
                    page = Page::open(&site, page.directory.roster());
                    preferred = None;
                }
                Step::Prefer(at) => {
                    let index = at % page.displayed.len();
                    page.client.switch_to_node(index).unwrap();
                    preferred = Some(page.displayed[index].0);
                }
            }

            let snapshot = page.client.snapshot();
            for (index, (serial, name)) in page.displayed.iter().enumerate() {
                prop_assert_eq!(page.directory.name_at(index), name.as_deref());
                prop_assert_eq!(page.act_on(index), Some(*serial));

                let id = &snapshot.nodes[index].url;
                prop_assert_eq!(&*ids.entry(*serial).or_insert(id.clone()), id);
                prop_assert_eq!(*serials.entry(id.clone()).or_insert(*serial), *serial);
            }
            let still_listed = preferred.filter(|preferred| page.displayed.iter().any(|(serial, _)| serial == preferred));
            prop_assert_eq!(snapshot.preferred.map(|index| page.displayed[index].0), still_listed);
        }
    }
}

fn adopted(file: Value) -> Directory {
    let nodes: Vec<String> = serde_json::from_value(file["nodes"].clone()).unwrap();
    let nodes: Vec<NodeUrl> = nodes.iter().map(NodeUrl::from_normalized).collect();
    let mut directory = Directory::default();
    directory.adopt(&nodes, Topology::read(&file.to_string()).0);
    directory
}

#[test]
fn a_blocked_gateway_is_news_once_and_is_no_longer_used() {
    let mut directory = adopted(json!({ "nodes": ["/node/0"], "gateways": ["https://a.test", "https://b.test"] }));

    assert_eq!([directory.block("https://a.test"), directory.block("https://a.test")], [true, false]);
    assert_eq!(directory.setup(&[]).gateways, ["https://b.test"]);
}

#[test]
fn a_node_of_the_site_keeps_its_route_when_a_user_leaves_it_out() {
    let mut directory = adopted(json!({ "nodes": ["/node/0", "/node/1"] }));

    let setup = directory.setup(&["http://own", "/node/1"].map(NodeUrl::from_normalized));
    let routed: Vec<&str> = setup.routes.iter().map(|route| route.address.as_str()).collect();
    let listed: Vec<&str> = setup.nodes.iter().map(|node| node.address.as_str()).collect();
    assert_eq!((routed, listed), (vec!["/node/0", "/node/1", "http://own"], vec!["http://own", "/node/1"]));
}

#[test]
fn a_displayed_node_has_the_number_and_the_name_that_the_site_gives_it() {
    let mut directory = adopted(json!({ "nodes": ["/node/0", "/node/1"], "nodeNames": { "/node/1": "Lyon" } }));
    let ids = ["/node/1", "http://own", "/node/0"];

    assert_eq!([directory.display(&ids), directory.display(&ids)], [true, false]);
    let labels = [0, 1, 2].map(|index| (directory.number_at(index), directory.name_at(index)));
    assert_eq!(labels, [(1, Some("Lyon")), (2, None), (0, None)]);
}
