//! Loads `/config.json`. A missing file is accepted only if the page comes from the user's own machine. Any other
//! failure is retried and then reported. The application never starts with nodes that nobody configured, because it
//! would send passwords to whatever listens at their addresses.

use std::net::Ipv4Addr;
use std::time::Duration;

use site_config::{Problem, Topology};
use web_sys::RequestCache;

use super::{Config, ConfigProblem, parse, text};
use crate::api_service::browser::{own_file, own_json, pause, stored_file};
#[doc(hidden)]
pub use crate::compat::load::*;

const PATH: &str = "/config.json";
/// Where the service worker offers the last valid file. A host without one sends the same file again.
const LAST_VALID: &str = "/config.json?last-valid";
/// The window property in which `src/boot/config.js` stores the promise of the first response.
const ASKED_EARLY: &str = "configAnswer";
/// The one in which it stores the promise of the service worker's copy.
const STORED: &str = "configStored";
/// Timeout of one request, including the body. Equal to that of an attempt at a node (`requestTimeoutMs`).
pub(crate) const ANSWER_WITHIN: Duration = Duration::from_secs(5);
/// The pauses before the second and later requests, in milliseconds. A server that is being restarted is back within
/// seconds, and users who wait longer want to know why.
const PAUSES_MS: [u32; 3] = [300, 1_000, 2_500];

/// What a usable file says.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct SiteFile {
    pub config: Config,
    pub topology: Topology,
    /// The gateways and names that were omitted, because the application works without them.
    pub omitted: Vec<Problem>,
}

/// Why the application cannot start.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LoadError {
    /// The file is invalid. Contains every reason, in the order of the file.
    Refused(Vec<ConfigProblem>),
    Unavailable(Unavailable),
}

/// Why the file could not be loaded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unavailable {
    /// There was no complete response in time.
    NoAnswer,
    /// The server answered with this status.
    Status(u16),
    /// The server responded with a web page or an empty body.
    WebPage,
    /// The file does not exist, and the server is not the user's own machine.
    Missing,
}

/// Requests the file from the page's own origin, and repeats the request if the failure may be temporary.
///
/// # Errors
/// Returns why the application cannot start.
pub async fn load_site() -> Result<SiteFile, LoadError> {
    let mut early = Some(ASKED_EARLY);
    let ask = || own_file(PATH, early.take(), RequestCache::NoCache, ANSWER_WITHIN);
    match load_by(ask, pause, is_on_loopback()).await {
        Err(refused @ LoadError::Refused(_)) => restore_last_valid().await.ok_or(refused),
        settled => settled,
    }
}

/// Returns the file that the service worker has stored, if there is a valid one.
pub(crate) async fn stored() -> Option<SiteFile> {
    judge(stored_file(STORED).await, false).ok()
}

/// Reads the file that the host has now, once. The service worker stores it, but does not answer in its place.
///
/// # Errors
/// Returns why the file cannot be used. The defaults do not take the place of one that has disappeared.
pub(crate) async fn read_again() -> Result<SiteFile, LoadError> {
    read_file(own_json(PATH, ANSWER_WITHIN).await, is_on_loopback())
}

/// Has the service worker return to the file before the one that it has just stored, because that one is refused.
pub(crate) async fn restore_last_valid() -> Option<SiteFile> {
    // Only a file will do: the defaults must not take the place of one that is refused.
    judge(own_file(LAST_VALID, None, RequestCache::NoCache, ANSWER_WITHIN).await, false).ok()
}

fn is_on_loopback() -> bool {
    is_loopback(&web_sys::window().and_then(|window| window.location().hostname().ok()).unwrap_or_default())
}

async fn load_by<Asked, Paused>(
    mut ask: impl FnMut() -> Asked,
    mut pause: impl FnMut(u32) -> Paused,
    on_loopback: bool,
) -> Result<SiteFile, LoadError>
where
    Asked: Future<Output = Option<(u16, Vec<u8>)>>,
    Paused: Future<Output = ()>,
{
    for pause_ms in PAUSES_MS {
        match judge(ask().await, on_loopback) {
            Err(LoadError::Unavailable(why)) if why != Unavailable::Missing => pause(pause_ms).await,
            settled => return settled,
        }
    }
    judge(ask().await, on_loopback)
}

/// Evaluates a response for a page that starts. On the user's own machine, the defaults take the place of a missing file.
fn judge(answer: Option<(u16, Vec<u8>)>, on_loopback: bool) -> Result<SiteFile, LoadError> {
    match read_file(answer, on_loopback) {
        Err(LoadError::Unavailable(Unavailable::Missing)) if on_loopback => Ok(SiteFile::default()),
        result => result,
    }
}

/// Evaluates the status and the content of a response; `None` means that there was none.
fn read_file(answer: Option<(u16, Vec<u8>)>, on_loopback: bool) -> Result<SiteFile, LoadError> {
    let unavailable = |why| Err(LoadError::Unavailable(why));
    match answer {
        None => unavailable(Unavailable::NoAnswer),
        Some((200..=299, content)) => {
            let text = text::decode(&content);
            // Hosts of single-page applications answer with the page itself for every file that they do not have.
            if text.trim_start().starts_with('<') && text.contains(ASKED_EARLY) {
                return unavailable(Unavailable::Missing);
            }
            if text.trim().is_empty() || text.trim_start().starts_with('<') {
                return unavailable(Unavailable::WebPage);
            }
            let config = parse(&text, on_loopback).map_err(LoadError::Refused)?;
            let (topology, omitted) = Topology::read(&text);
            Ok(SiteFile { config, topology, omitted })
        }
        Some((404, _)) => unavailable(Unavailable::Missing),
        Some((status, _)) => unavailable(Unavailable::Status(status)),
    }
}

/// Returns whether a page from this host comes from the user's own machine.
fn is_loopback(host: &str) -> bool {
    let host = host.trim_end_matches('.').to_ascii_lowercase();
    host == "localhost"
        || host.ends_with(".localhost")
        || host == "[::1]"
        || host.parse::<Ipv4Addr>().is_ok_and(|address| address.is_loopback())
}

#[cfg(test)]
mod tests {
    use std::collections::VecDeque;

    use futures_executor::block_on;

    use super::*;

    const FILE: &str = r#"{"nodes":["http://a"]}"#;

    /// Returns the result of these successive responses, and the number of requests sent.
    fn asked(answers: &[Option<(u16, &str)>], on_loopback: bool) -> (Result<Config, LoadError>, usize) {
        let mut left: VecDeque<_> =
            answers.iter().map(|answer| answer.map(|(s, text)| (s, text.as_bytes().to_vec()))).collect();
        let mut questions = 0;
        let ask = || {
            questions += 1;
            std::future::ready(left.pop_front().unwrap_or_default())
        };
        let found = block_on(load_by(ask, |_| std::future::ready(()), on_loopback));
        (found.map(|file| file.config), questions)
    }

    /// Regression test: each of these responses was treated as a missing file.
    #[test]
    fn a_server_that_fails_once_is_asked_again_and_its_file_is_used() {
        for failure in [None, Some((503, "busy")), Some((500, FILE)), Some((200, "<!doctype html>")), Some((200, " "))]
        {
            let (found, questions) = asked(&[failure, Some((200, FILE))], true);
            assert_eq!((found, questions), (parse(FILE, true).map_err(LoadError::Refused), 2), "{failure:?}");
        }
    }

    #[test]
    fn a_server_that_goes_on_failing_is_asked_four_times_and_never_gives_the_defaults() {
        let cases = [
            (None, Unavailable::NoAnswer),
            (Some((503, "")), Unavailable::Status(503)),
            (Some((403, "")), Unavailable::Status(403)),
            (Some((200, "<html>")), Unavailable::WebPage),
        ];
        for (answer, why) in cases {
            assert_eq!(asked(&[answer; 9], true), (Err(LoadError::Unavailable(why)), 4));
        }
    }

    #[test]
    fn a_file_that_is_not_there_leaves_the_defaults_on_the_own_machine_and_nowhere_else() {
        assert_eq!(asked(&[Some((404, "<html>"))], true), (Ok(Config::default()), 1));
        assert_eq!(asked(&[Some((404, ""))], false), (Err(LoadError::Unavailable(Unavailable::Missing)), 1));
    }

    /// Regression test: a development server answered with the page itself, and the application did not start.
    #[test]
    fn a_host_that_sends_the_page_in_place_of_the_file_does_not_have_it() {
        let page = Some((200, concat!("<!doctype html><script>", include_str!("../boot/config.js"), "</script>")));
        assert_eq!(asked(&[page], true), (Ok(Config::default()), 1));
        assert_eq!(asked(&[page], false), (Err(LoadError::Unavailable(Unavailable::Missing)), 1));
    }

    #[test]
    fn a_file_that_is_there_and_cannot_be_used_is_not_asked_for_again() {
        let refused = Err(LoadError::Refused(vec![ConfigProblem::NoNodes]));
        assert_eq!(asked(&[Some((200, r#"{"nodes":[]}"#))], true), (refused, 1));
        let missing = Err(LoadError::Refused(vec![ConfigProblem::NodesMissing]));
        assert_eq!(asked(&[Some((200, "{}"))], false), (missing, 1));
    }

    #[test]
    fn the_own_machine_is_told_from_hosts_that_only_look_like_it() {
        for host in ["localhost", "LOCALHOST", "localhost.", "vcube.localhost", "127.0.0.1", "127.9.9.9", "[::1]"] {
            assert!(is_loopback(host), "{host}");
        }
        for host in ["", "localhost.example", "127.0.0.1.example", "10.0.0.1", "[::2]", "notlocalhost", "0.0.0.0"] {
            assert!(!is_loopback(host), "{host}");
        }
    }

    #[test]
    fn the_pauses_between_the_questions_grow() {
        let mut pauses = Vec::new();
        let pause = |ms| {
            pauses.push(ms);
            std::future::ready(())
        };

        assert!(block_on(load_by(|| std::future::ready(None), pause, false)).is_err());
        assert_eq!(pauses, [300, 1_000, 2_500]);
    }

    #[test]
    fn a_file_comes_with_its_gateways_and_with_what_was_left_out_of_them() {
        let text = r#"{"nodes":["/node/0"],"gateways":["https://a.test"],"maintenance":"/node/0"}"#;

        let file = read_file(Some((200, text.into())), false).unwrap();
        assert_eq!(file.topology.gateways(), ["https://a.test"]);
        assert_eq!(file.omitted, [Problem::MaintenanceNotAList]);
    }
}
