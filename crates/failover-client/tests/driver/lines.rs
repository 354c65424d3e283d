//! Responses that are read line by line.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use failover_client::http::{Incoming, Runtime as _, TransportError};
use failover_client::{ErrorKind, Identity, Lines};
use futures_util::stream::{self, StreamExt as _};

use crate::requests::{Cluster, Reply, is_at, is_check, reply};

/// Responds with these parts, and then with `end`: nothing more for `None`.
fn parts(parts: &[&'static [u8]], end: Option<Result<(), TransportError>>) -> Reply {
    let parts: Vec<_> = parts.iter().map(|part| Ok(part.to_vec())).chain(end.and_then(Result::err).map(Err)).collect();
    let silence = stream::pending().take(usize::from(end.is_none()));
    Some(Ok(Incoming::streaming(200, stream::iter(parts).chain(silence))))
}

fn all(cluster: &Cluster, lines: Lines) -> Vec<Result<String, ErrorKind>> {
    cluster.time.run(lines.map(|line| line.map_err(|error| error.kind())).collect()).expect("the stream ends")
}

#[test]
fn lines_are_whole_however_they_arrive() {
    let cluster = Cluster::serving(|_| parts(&[b"a\r\n\nb\xc3", b"\xa9", b"\nlast"], Some(Ok(()))));
    assert_eq!(all(&cluster, cluster.client.get("/watch").lines()), ["a", "", "bé", "last"].map(|it| Ok(it.into())));
}

#[test]
fn a_stream_opens_past_a_dead_node_and_a_line_that_breaks_off_is_not_returned() {
    let cluster = Cluster::serving(|request| match is_at(request, 0) {
        true => Some(Err(TransportError::Network)),
        false => parts(&[b"whole\nhal"], Some(Err(TransportError::Truncated))),
    });
    let lines = cluster.client.post("/watch").read_only().lines();
    assert_eq!(all(&cluster, lines), [Ok("whole".into()), Err(ErrorKind::Interrupted)]);
}

#[test]
fn a_refusal_and_an_endless_line_are_errors() {
    let cluster = Cluster::serving(|_| reply(403, "no\n"));
    assert_eq!(all(&cluster, cluster.client.get("/watch").lines()), [Err(ErrorKind::Status)]);
    let cluster = Cluster::serving(|_| parts(&[b"1234\n123", b"45"], None));
    let lines = cluster.client.get("/watch").max_body_bytes(4).lines();
    assert_eq!(all(&cluster, lines), [Ok("1234".into()), Err(ErrorKind::TooLarge)]);
}

#[test]
fn a_quiet_stream_stays_open_until_its_node_hangs() {
    let is_frozen = Rc::new(Cell::new(false));
    let frozen = Rc::clone(&is_frozen);
    let cluster = Cluster::with(
        |builder| builder,
        move |request| match is_check(request) {
            true if frozen.get() && is_at(request, 0) => None,
            true => reply(200, ""),
            false => parts(&[], None),
        },
    );
    let (began, minute) = (cluster.time.now(), cluster.time.sleep(Duration::from_secs(60)));
    cluster.time.spawn(Box::pin(async move {
        minute.await;
        is_frozen.set(true);
    }));
    assert_eq!(all(&cluster, cluster.client.get("/watch").lines()), [Err(ErrorKind::Interrupted)]);
    let lasted = cluster.time.now().since(began).as_millis();
    assert!((60_000..65_000).contains(&lasted) && cluster.called() == "a", "{lasted}");
}

/// Regression test: six watches took all connections to one node, which then failed its health checks.
#[test]
fn watches_and_long_polls_leave_connections_for_other_calls() {
    let cluster = Cluster::serving(|request| match request.url().rsplit('/').next() {
        Some("watch") => parts(&[], None),
        Some("poll") => None,
        _ => reply(200, ""),
    });
    for _ in 0..4 {
        let poll = cluster.client.get("/poll").header("X-Token", "t").long_poll(Duration::from_secs(60)).send();
        cluster.time.spawn(Box::pin(async { drop(poll.await) }));
        cluster.time.spawn(Box::pin(cluster.client.get("/watch").lines().for_each(async |_| ())));
    }
    cluster.time.advance(Duration::from_secs(1));
    let called = cluster.called();
    assert!(called.len() == 8 && "abc".chars().all(|node| called.matches(node).count() <= 3), "{called}");
    let read = cluster.send(|client| client.get("/x").header("X-Token", "t").timeout(Duration::from_millis(100)));
    assert!(read.is_ok(), "{read:?}");
}

#[test]
fn the_stream_of_one_user_ends_when_another_signs_in() {
    let cluster = Cluster::serving(|_| parts(&[b"1\n2\n"], None));
    let user = |name: &str| Some(Identity { user_id: name.into(), role: String::new(), token: None });
    cluster.client.set_identity(user("ana"));
    let mut lines = cluster.client.get("/watch").lines();
    let lines = cluster.time.run(async move { lines.next().await.map(|_| lines) }).flatten().expect("a line");
    cluster.client.set_identity(user("bob"));
    assert_eq!(all(&cluster, lines), [Err(ErrorKind::Cancelled)]);
}
