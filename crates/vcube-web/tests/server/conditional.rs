//! Reads that ask whether a list has changed, or for a part of it.

use axum::Router;
use axum::body::Body;
use axum::http::{HeaderMap, StatusCode};
use axum::response::IntoResponse as _;

use crate::running::Running;
use crate::world::{World, echo, node};

const LIST: &str = "GET /node/0/reservations/";
const GZIP: (&str, &str) = ("accept-encoding", "gzip");

/// Returns a node with a list of this length and this tag, which it compares weakly (RFC 9110, 13.1.2).
fn tagged(length: usize, tag: &'static str) -> Router {
    Router::new().fallback(async move |request: HeaderMap| {
        let known = request.get("if-none-match").map(|known| known.to_str().unwrap().trim_start_matches("W/"));
        if known == Some(tag.trim_start_matches("W/")) {
            return (StatusCode::NOT_MODIFIED, [("etag", tag)]).into_response();
        }
        ([("etag", tag)], axum::Json(vec!["a seat"; length])).into_response()
    })
}

#[tokio::test]
async fn an_unchanged_list_is_confirmed_with_the_tag_that_the_client_received() {
    let cases = [
        (1, r#""7""#, "gzip", r#""7""#, None),
        (1_000, r#""7""#, "identity", r#""7""#, None),
        (1_000, r#""7""#, "gzip", r#"W/"7""#, Some("accept-encoding")),
        (1_000, r#"W/"7""#, "gzip", r#"W/"7""#, Some("accept-encoding")),
    ];
    for (length, of_node, encoding, expected, varies) in cases {
        let world = World::start(&[node(tagged(length, of_node)).await]).await;
        for (known, status) in [(r#"W/"6""#, 200), (expected, 304), (expected, 304)] {
            let asked = [("accept-encoding", encoding), ("if-none-match", known)];
            let response = world.send(LIST, &asked, Body::empty()).await;
            let header = |name| response.headers().get(name).map(|value| value.to_str().unwrap());
            assert_eq!((response.status().as_u16(), header("etag"), header("vary")), (status, Some(expected), varies));
            assert_eq!(header("content-encoding").is_some(), status == 200 && varies.is_some());
        }
    }
}

#[tokio::test]
async fn a_page_of_another_gateway_may_send_a_tag_and_read_the_answer() {
    let node = node(tagged(1_000, r#""7""#)).await;
    let gateway = Running::start(&format!("--node http://{node} --origin http://b.example"));
    let origin = ("origin", "http://b.example");
    let asked = [origin, ("access-control-request-method", "GET"), ("access-control-request-headers", "if-none-match")];
    let preflight = gateway.ask("OPTIONS /node/0/reservations/", &asked).await;
    assert_eq!(preflight.header("access-control-allow-headers"), "if-none-match");

    let answer = gateway.ask(LIST, &[origin, GZIP, ("if-none-match", r#"W/"7""#)]).await;
    assert_eq!((answer.status.as_u16(), answer.header("etag"), answer.text.as_str()), (304, r#"W/"7""#, ""));
    assert_eq!(answer.header("access-control-allow-origin"), origin.1);
    assert!(answer.header("access-control-expose-headers").contains("ETag"));
    assert_eq!(answer.headers.get_all("vary").iter().collect::<Vec<_>>(), ["accept-encoding", "origin"]);
}

#[tokio::test]
async fn the_query_of_a_read_reaches_the_node_unchanged() {
    let world = World::start(&[echo().await]).await;
    for query in ["vehicleId=7", "limit=50", "changedSince=42", "vehicleId=a%2Fb..c&limit=1"] {
        let seen = world.ask(&format!("{LIST}?{query}"), &[]).await.text;
        assert!(seen.starts_with(&format!("GET /reservations/?{query} ")), "{seen}");
    }
}
