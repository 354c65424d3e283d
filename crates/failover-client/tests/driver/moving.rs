//! Nodes that come, go and move while the client is in use.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use failover_client::failover::{ListEntry, NodeState, NodeUrl};
use failover_client::http::{Request, TransportError};
use failover_client::{Identity, Route};

use crate::scripted::{HEALTH, Reaction, Script, base, healthy_with, json, json_with};
use crate::{Stage, submit};

const REFUSED: Reaction = Reaction::Fail { after_ms: 1, error: TransportError::Network };

fn urls(stage: &Stage) -> Vec<String> {
    stage.api.snapshot().nodes.iter().map(|node| node.url.to_string()).collect()
}

fn sign_in(stage: &Stage) {
    stage.api.set_identity(Some(Identity { user_id: "u".into(), role: "USER".into(), token: Some("t".into()) }));
}

/// Lists each node by its id, its address and its key.
fn list(stage: &Stage, gateways: &[&str], nodes: &[(&str, &str, Option<&str>)]) {
    let route = |(url, address, key): &(&str, &str, Option<&str>)| Route {
        url: NodeUrl::from_normalized(*url),
        address: NodeUrl::from_normalized(*address),
        key: key.map(str::to_owned),
    };
    let entries: Vec<_> =
        nodes.iter().map(route).map(|Route { url, address, .. }| ListEntry { url, address }).collect();
    let gateways: Vec<String> = gateways.iter().map(|origin| (*origin).to_owned()).collect();

    stage.api.use_routes(&gateways, nodes.iter().map(route).collect());
    stage.api.set_list(&entries);
}

#[test]
fn a_new_node_of_another_cluster_gets_no_token_even_when_it_is_asked_by_name_or_no_other_is_left() {
    let mut stage = Stage::new(1);
    sign_in(&stage);
    stage.script(0, Rc::new(|_| REFUSED));
    stage.script_url("http://new.test", Rc::new(|_| json(200, r#"{"status":"UP","clusterId":"other"}"#)));
    let api = stage.api;
    stage.run(async move { api.perform_health_check().await });

    api.set_nodes(&[base(0).as_str(), "http://new.test"].map(NodeUrl::from_normalized));
    let both = futures_util::future::join(api.get("/x").send(), api.get("/x").node(1).send());
    let (anywhere, by_name) = stage.run(both);

    assert!(anywhere.is_err() && by_name.is_err());
    assert!(stage.requests().iter().all(|request| !request.url().contains("new.test")));
}

#[test]
fn a_write_at_a_node_that_leaves_the_list_ends_as_it_would_have_and_is_sent_once() {
    let mut stage = Stage::new(2);
    let api = stage.api;
    stage.script(0, healthy_with(json(200, "{}")));
    let write = stage.start(submit(api.post("/x").json(&1)));
    stage.advance(0);
    assert_eq!((stage.requests().len(), write.borrow().is_some()), (1, false));

    api.set_nodes(&[NodeUrl::from_normalized(base(1))]);
    stage.advance(1_000);
    assert_eq!((write.take(), stage.requests().len()), (Some(Ok(())), 1));
}

#[test]
fn a_machine_that_has_moved_is_checked_anew_and_stays_pinned() {
    let mut stage = Stage::new(2);
    let api = stage.api;
    stage.script(1, Rc::new(|_| REFUSED));
    stage.script_url("http://new.test", healthy_with(json(200, "{}")));
    api.pin_node(1).expect("the node is listed");
    stage.run(async move { api.perform_health_check().await });
    stage.advance(5_000);
    assert_eq!(api.snapshot().nodes[1].state, NodeState::Failed);

    list(&stage, &[], &[(&base(1), "http://new.test", None), (&base(0), &base(0), None)]);
    stage.advance(100);
    assert_eq!(api.snapshot().nodes[0].state, NodeState::Healthy);
    assert_eq!(api.snapshot().required.map(|required| required.index), Some(0));
    assert!(stage.run(api.get("/x").send()).is_ok());
    assert_eq!(stage.requests().last().map(Request::url), Some("http://new.test/x"));
}

#[test]
fn a_gateway_that_does_not_list_the_node_passes_even_a_write_without_a_key_on_to_the_next() {
    let mut stage = Stage::new(0);
    let api = stage.api;
    stage.script_url(
        "http://a.test",
        Rc::new(|_| json_with(503, r#"{"error":"node_not_listed"}"#, "X-Node-List", "old")),
    );
    stage.script_url("http://b.test", Rc::new(|_| json_with(200, HEALTH, "X-Node-List", "new")));
    let sightings = Rc::new(RefCell::new(Vec::new()));
    let seen = Rc::clone(&sightings);
    api.on_sighting(move |sighting| seen.borrow_mut().push(format!("{} {:?}", sighting.edition, sighting.missing)));

    list(&stage, &["http://a.test", "http://b.test"], &[("/node/3", "/node/0", Some("Nice"))]);
    stage.advance(100);
    assert_eq!(sightings.take(), [r#"old Some("/node/3")"#, "new None"]);

    assert_eq!(stage.run(submit(api.post("/x").once())), Ok(()));
    let writes: Vec<_> = stage.requests().into_iter().filter(|request| request.method() == "POST").collect();
    assert_eq!(writes.last().map(Request::url), Some("http://b.test/node/0/x?node-key=Nice"));
}

#[test]
fn a_gateway_is_no_sign_of_a_way_to_a_node_that_it_does_not_list() {
    for (status, error, is_sighted) in [(503, "node_not_listed", false), (502, "node_unreachable", true)] {
        let mut stage = Stage::new(0);
        let body = format!(r#"{{"error":"{error}"}}"#);
        stage.script_url("http://a.test", Rc::new(move |_| json_with(status, &body, "X-Node-List", "old")));

        list(&stage, &["http://a.test"], &[("/node/3", "/node/0", Some("Nice"))]);
        stage.advance(100);
        assert_eq!(stage.api.gateway_sighted_at().is_some(), is_sighted, "{error}");
    }
}

/// Regression test: behind a balancer, a healthy node was called down and unstable.
#[test]
fn a_node_that_only_every_third_gateway_behind_one_address_lists_stays_healthy() {
    let mut stage = Stage::new(0);
    let turn = Cell::new(0);
    let balancer = move |_: &Request| match turn.replace(turn.get() + 1) % 3 {
        2 => json_with(200, HEALTH, "X-Node-List", "new"),
        _ => json_with(503, r#"{"error":"node_not_listed"}"#, "X-Node-List", "old"),
    };
    stage.script_url("/node/0", Rc::new(balancer));

    list(&stage, &[], &[("/node/0", "/node/0", Some("Caen"))]);
    stage.advance(120_000);
    let states: Vec<_> = stage.api.journal_since(0).iter().filter_map(|entry| entry.event.new_state()).collect();
    assert!(states.iter().all(|state| *state == NodeState::Healthy), "{states:?}");
    assert_eq!(stage.api.snapshot().healthy(), 1);
}

#[test]
fn a_gateway_that_has_left_the_list_is_neither_used_nor_reported() {
    let mut stage = Stage::new(0);
    let nodes = [("/node/0", "/node/0", None)];
    stage.script_url("http://a.test", Rc::new(|_| REFUSED));
    for gateway in ["http://b.test", "http://c.test"] {
        stage.script_url(gateway, Rc::new(|_| json(200, HEALTH)));
    }
    list(&stage, &["http://a.test", "http://b.test"], &nodes);
    stage.advance(3_000);
    assert_eq!(stage.api.unreachable_gateways(), ["http://a.test"]);

    list(&stage, &["http://c.test", "http://b.test"], &nodes);
    assert!(stage.run(stage.api.get("/x").send()).is_ok());
    assert_eq!(stage.requests().last().map(Request::url), Some("http://c.test/node/0/x"));
    assert!(stage.api.unreachable_gateways().is_empty());
}

#[test]
fn while_secrets_are_held_only_public_reads_are_sent_and_the_rest_goes_to_the_list_that_follows() {
    let mut stage = Stage::new(1);
    let api = stage.api;
    sign_in(&stage);
    stage.script_url("http://new.test", healthy_with(json(200, "{}")));
    api.hold_secrets(true);

    let held =
        [api.get("/own"), api.post("/login").public(), api.get("/view").node(0)].map(|call| stage.start(call.send()));
    assert!(stage.run(api.get("/public").public().send()).is_ok());
    stage.advance(60_000);
    assert_eq!(stage.requests().len(), 1);

    api.set_nodes(&[NodeUrl::from_normalized("http://new.test")]);
    api.hold_secrets(false);
    stage.advance(1_000);
    assert_eq!(held.map(|call| call.take().map(|result| result.is_ok())), [Some(true), Some(true), Some(false)]);
    assert!(stage.requests()[1..].iter().all(|request| request.url().starts_with("http://new.test/")));
}

/// Starts a client of `first` that follows the members which every node in `alive` names.
fn following(first: &str, alive: &[&str], members: &Rc<RefCell<&'static str>>) -> Stage {
    let mut stage = Stage::new(0);
    for node in alive {
        stage.script_url(node, naming(members));
    }
    stage.api.set_nodes(&[NodeUrl::from_normalized(first)]);
    stage.api.follow_members(|client| client.get("/members"), |response| response.json().unwrap_or_default());
    stage.advance(1_000);
    stage
}

fn naming(members: &Rc<RefCell<&'static str>>) -> Script {
    let members = Rc::clone(members);
    Rc::new(move |request| json(200, if request.url().ends_with("/members") { *members.borrow() } else { HEALTH }))
}

#[test]
fn a_client_that_follows_the_members_keeps_its_order_and_ignores_an_empty_or_invalid_list() {
    let members = Rc::new(RefCell::new(r#"["http://c.test", "http://b.test/", "http://c.test"]"#));
    let mut stage = following("http://b.test", &["http://b.test", "http://c.test"], &members);
    assert_eq!(urls(&stage), ["http://b.test", "http://c.test"]);

    for unusable in ["[]", "{}", r#"["http://c.test", "c.test:80"]"#] {
        members.replace(unusable);
        stage.advance(35_000);
        assert_eq!(urls(&stage), ["http://b.test", "http://c.test"], "{unusable}");
    }
}

#[test]
fn a_client_that_follows_the_members_returns_to_its_first_addresses_when_no_member_answers() {
    let members = Rc::new(RefCell::new(r#"["http://b.test"]"#));
    let mut stage = following("http://a.test", &["http://a.test", "http://b.test", "http://c.test"], &members);
    assert_eq!(urls(&stage), ["http://b.test"]);

    stage.script_url("http://b.test", Rc::new(|_| REFUSED));
    members.replace(r#"["http://c.test"]"#);
    stage.advance(60_000);
    assert_eq!(urls(&stage), ["http://c.test"]);
}

#[test]
fn a_client_of_https_nodes_follows_no_member_to_plain_http() {
    let members = Rc::new(RefCell::new(r#"["https://a.test", "http://b.test"]"#));
    assert_eq!(urls(&following("https://a.test", &["https://a.test"], &members)), ["https://a.test"]);
}
