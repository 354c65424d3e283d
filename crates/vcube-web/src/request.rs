//! Reads a request completely and checks its form, so that neither a slow client nor an ambiguous message reaches a node.

use std::time::Duration;

use axum::BoxError;
use axum::body::{Bytes, HttpBody};
use axum::http::Version;
use axum::http::header::HOST;
use axum::http::request::Parts;
use axum::http::uri::Authority;
use http_body_util::{BodyExt as _, LengthLimitError, Limited};
use tokio::time::timeout;

use crate::failure::Failure;
use crate::headers;

/// Maximum length of a request body. Those of the contract are much shorter.
const BODY_LIMIT_BYTES: usize = 64 << 10;
/// The time within which a request body has to arrive completely.
const BODY_TIMEOUT: Duration = Duration::from_secs(10);

/// Returns the whole body of a request that is well-formed.
pub async fn read<B: HttpBody<Error: Into<BoxError>>>(head: &Parts, body: B) -> Result<Bytes, Failure> {
    check_host(head)?;
    if headers::has_unknown_coding(&head.headers) {
        return Err(Failure::UnknownCoding);
    }
    read_body(body).await
}

pub async fn read_body<B: HttpBody<Error: Into<BoxError>>>(body: B) -> Result<Bytes, Failure> {
    if body.is_end_stream() {
        return Ok(Bytes::new());
    }
    // A client that expects `100 Continue` is spared sending the body.
    if body.size_hint().lower() > BODY_LIMIT_BYTES as u64 {
        return Err(Failure::TooLarge);
    }
    match Box::pin(timeout(BODY_TIMEOUT, Limited::new(body, BODY_LIMIT_BYTES).collect())).await {
        Ok(Ok(body)) => Ok(body.to_bytes()),
        Ok(Err(error)) if error.is::<LengthLimitError>() => Err(Failure::TooLarge),
        Ok(Err(_)) => Err(Failure::Malformed("its body breaks off or is not framed correctly")),
        Err(_) => Err(Failure::TooSlow),
    }
}

/// Returns the host that a request is addressed to. One in its target takes precedence (RFC 9112, 3.2.2).
pub fn host(head: &Parts) -> Option<&str> {
    head.uri.authority().map(Authority::as_str).or_else(|| head.headers.get(HOST)?.to_str().ok())
}

/// Checks that a request names one valid host (RFC 9112, 3.2 and RFC 9113, 8.3.1).
fn check_host(head: &Parts) -> Result<(), Failure> {
    let mut fields = head.headers.get_all(HOST).iter();
    let is_part_of_host = |byte: &u8| byte.is_ascii_alphanumeric() || b"-._~%:[]".contains(byte);
    let is_valid = |host: &[u8]| host.iter().all(is_part_of_host);
    let target = head.uri.authority().map(|authority| authority.as_str().as_bytes());
    let is_clear = match (fields.next().map(|field| field.as_bytes()), fields.next()) {
        (Some(field), None) => {
            let differs = target.is_some_and(|target| !target.eq_ignore_ascii_case(field));
            is_valid(field) && !(head.version == Version::HTTP_2 && differs)
        }
        (None, _) => head.version < Version::HTTP_11 || (head.version == Version::HTTP_2 && target.is_some()),
        (Some(_), Some(_)) => false,
    };
    if is_clear && target.is_none_or(is_valid) { Ok(()) } else { Err(Failure::Malformed("it has to name one host")) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::get;

    #[test]
    fn a_request_has_to_name_one_host_as_its_version_of_http_demands() {
        let cases = [
            (Version::HTTP_10, "/", None, true),
            (Version::HTTP_11, "/", Some("[::1]:8000"), true),
            (Version::HTTP_11, "http://a/", None, false),
            (Version::HTTP_11, "http://a/", Some("b"), true),
            (Version::HTTP_11, "http://u@a/", Some("a"), false),
            (Version::HTTP_2, "/", None, false),
            (Version::HTTP_2, "https://a/", Some("A"), true),
            (Version::HTTP_2, "https://a/", Some("b"), false),
        ];

        for (version, target, field, is_clear) in cases {
            let mut head = get(target, field.map(|host| ("host", host)).as_slice());
            head.version = version;
            assert_eq!(check_host(&head).is_ok(), is_clear, "{version:?} {target} {field:?}");
        }
        assert_eq!(host(&get("http://a/", &[("host", "b")])), Some("a"));
    }

    #[tokio::test]
    async fn a_body_without_a_length_has_the_same_limit() {
        let in_chunks =
            |length| axum::body::Body::from_stream(futures_util::stream::iter([Ok::<_, BoxError>("a".repeat(length))]));

        assert_eq!(read_body(in_chunks(65_536)).await.unwrap().len(), 65_536);
        assert!(matches!(read_body(in_chunks(65_537)).await, Err(Failure::TooLarge)));
    }
}
