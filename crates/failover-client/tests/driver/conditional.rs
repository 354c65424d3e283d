//! Tests reads of lists that a node sends again only when they have changed.

use failover_client::failover::NodeUrl;

use crate::Stage;
use crate::scripted::{Reaction, in_turn, json, json_with};

/// Starts a node on the page's own origin that gives these answers.
fn own_origin(answers: impl Into<Vec<Reaction>>) -> Stage {
    let mut stage = Stage::new(0);
    stage.script_url("/node/0", in_turn(answers));
    stage.api.set_nodes(&[NodeUrl::from_normalized("/node/0")]);
    stage.advance(50);
    stage
}

fn tagged(body: &str, tag: &str) -> Reaction {
    json_with(200, body, "ETag", tag)
}

/// Returns the tag that a read has sent, and the status and body that its caller gets.
fn read(stage: &mut Stage, path: &str) -> String {
    let response = stage.run(stage.api.get(path).send()).expect("a response");
    let sent = stage.log.requests.take().into_iter().rfind(|request| request.url().ends_with(path)).expect("a request");
    format!("{}: {} {}", sent.header("If-None-Match").unwrap_or("none"), response.status(), response.text())
}

#[test]
fn the_latest_version_of_a_list_is_the_one_that_is_confirmed() {
    let mut stage =
        own_origin([tagged("[1]", "a"), json(304, ""), tagged("[2]", "b"), json(304, ""), json(200, "[3]")]);

    let reads = [(); 6].map(|()| read(&mut stage, "/x"));
    assert_eq!(reads, ["none: 200 [1]", "a: 200 [1]", "a: 200 [2]", "b: 200 [2]", "b: 200 [3]", "none: 200 [3]"]);
}

#[test]
fn each_list_has_a_tag_of_its_own_and_other_answers_are_not_kept() {
    let mut stage =
        own_origin([tagged("[1]", "a"), tagged("[2]", "b"), json(304, ""), json(304, ""), tagged("{}", "c")]);

    let reads = ["/x", "/y", "/x", "/y", "/z", "/z"].map(|path| read(&mut stage, path));
    assert_eq!(reads, ["none: 200 [1]", "none: 200 [2]", "a: 200 [1]", "b: 200 [2]", "none: 200 {}", "none: 200 {}"]);
}

#[test]
fn a_refusal_does_not_replace_the_list_that_is_kept() {
    let mut stage = own_origin([tagged("[1]", "a"), json_with(400, "[0]", "ETag", "b"), json(304, "")]);

    assert_eq!([(); 3].map(|()| read(&mut stage, "/x")), ["none: 200 [1]", "a: 400 [0]", "a: 200 [1]"]);
}

#[test]
fn the_thirteenth_list_takes_the_place_of_the_oldest() {
    let mut stage = own_origin([tagged("[]", "a")]);
    for list in 1..=13 {
        read(&mut stage, &format!("/list/{list}"));
    }

    assert_eq!(["/list/2", "/list/1"].map(|path| read(&mut stage, path)), ["a: 200 []", "none: 200 []"]);
}
