//! Why a server has not answered, in a form that programs can read and that names no private address.

use std::error::Error;
use std::io::{self, ErrorKind};

/// What kept a request from its response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    Refused,
    UnknownName,
    NoRoute,
    Tls,
    Closed,
    Protocol,
    Other,
}

/// The error of a lookup, which the system does not tell from others.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct UnknownName(#[source] pub io::Error);

impl Cause {
    /// Returns the cause of an error of a connection.
    pub fn of(error: &(dyn Error + 'static)) -> Self {
        chain(error).filter_map(Self::of_one).last().unwrap_or(Self::Other)
    }

    fn of_one(error: &(dyn Error + 'static)) -> Option<Self> {
        if error.is::<UnknownName>() {
            return Some(Self::UnknownName);
        }
        if error.is::<rustls::Error>() {
            return Some(Self::Tls);
        }
        if let Some(error) = error.downcast_ref::<hyper::Error>() {
            return Some(if error.is_parse() { Self::Protocol } else { Self::Closed });
        }
        match error.downcast_ref::<io::Error>()?.kind() {
            ErrorKind::ConnectionRefused => Some(Self::Refused),
            ErrorKind::HostUnreachable | ErrorKind::NetworkUnreachable | ErrorKind::NetworkDown => Some(Self::NoRoute),
            ErrorKind::ConnectionReset
            | ErrorKind::ConnectionAborted
            | ErrorKind::BrokenPipe
            | ErrorKind::UnexpectedEof => Some(Self::Closed),
            _ => None,
        }
    }

    /// Returns the value of `cause` in the gateway's answer.
    pub const fn code(self) -> &'static str {
        match self {
            Self::Refused => "refused",
            Self::UnknownName => "unknown_name",
            Self::NoRoute => "no_route",
            Self::Tls => "tls",
            Self::Closed => "closed",
            Self::Protocol => "protocol",
            Self::Other => "other",
        }
    }

    /// Returns what visitors read. The error itself is for the log: one of TLS, for example, names the hosts.
    pub const fn words(self) -> &'static str {
        match self {
            Self::Refused => "Connection refused",
            Self::UnknownName => "its name cannot be resolved",
            Self::NoRoute => "there is no route to its machine",
            Self::Tls => "TLS has failed",
            Self::Closed => "it has closed the connection",
            Self::Protocol => "it answers with a protocol or coding that was not requested",
            Self::Other => "the connection has failed",
        }
    }
}

/// Returns an error and those that have led to it. `source` would skip the one that an [`io::Error`] contains.
pub fn chain<'a>(error: &'a (dyn Error + 'static)) -> impl Iterator<Item = &'a (dyn Error + 'static)> {
    std::iter::successors(Some(error), |error| match error.downcast_ref::<io::Error>() {
        Some(error) => error.get_ref().map(|inner| inner as &(dyn Error + 'static)),
        None => (*error).source(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_of_the_system_has_its_cause_however_it_is_wrapped() {
        let cases = [
            (ErrorKind::ConnectionRefused, "refused"),
            (ErrorKind::HostUnreachable, "no_route"),
            (ErrorKind::NetworkUnreachable, "no_route"),
            (ErrorKind::ConnectionReset, "closed"),
            (ErrorKind::UnexpectedEof, "closed"),
            (ErrorKind::PermissionDenied, "other"),
        ];

        for (kind, code) in cases {
            assert_eq!(Cause::of(&io::Error::other(io::Error::from(kind))).code(), code, "{kind}");
        }
    }

    #[test]
    fn the_innermost_cause_counts() {
        assert_eq!(Cause::of(&io::Error::new(ErrorKind::UnexpectedEof, rustls::Error::DecryptError)), Cause::Tls);
    }
}
