//! Determines which reads have to be revalidated by the node although the HTTP cache could answer them.
//!
//! A server may allow its lists to be cached for a minute, but users who look for a free seat or check the result of a
//! booking need the present state. Reads whose last response could not be reused anyway are sent normally, because a
//! revalidation would also cause another CORS preflight.

use std::collections::BTreeSet;

use crate::http::Cache;

/// Maximum number of remembered addresses. Beyond it all are forgotten, which only costs another revalidation of
/// each.
const MAX_URLS: usize = 200;

/// Decides for each URL whether a read of it has to be revalidated.
#[derive(Debug, Default)]
pub(super) struct Revalidation {
    /// The URLs whose last response a cache may not reuse anyway.
    uncacheable_urls: BTreeSet<String>,
}

impl Revalidation {
    /// Returns how a read of `url` uses the cache. A response to an earlier page may still be cached, so an unknown
    /// address is revalidated.
    pub fn cache_mode(&self, url: &str) -> Cache {
        if self.uncacheable_urls.contains(url) { Cache::Allowed } else { Cache::Confirmed }
    }

    /// Records a response from `url`. `is_cacheable` says whether a cache may reuse it without revalidation.
    pub fn record_response(&mut self, url: &str, is_cacheable: bool) {
        if is_cacheable {
            self.uncacheable_urls.remove(url);
            return;
        }

        if self.uncacheable_urls.len() >= MAX_URLS {
            self.uncacheable_urls.clear();
        }

        self.uncacheable_urls.insert(url.to_owned());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Regression test: a list that may be cached for a minute was revalidated only once after a change, so that the
    /// next read returned the old one.
    #[test]
    fn only_cacheable_and_unknown_urls_are_revalidated() {
        let mut reads = Revalidation::default();
        assert_eq!(reads.cache_mode("http://a/list"), Cache::Confirmed, "the cached copy may be outdated");
        reads.record_response("http://a/list", true);
        assert_eq!(reads.cache_mode("http://a/list"), Cache::Confirmed);
        reads.record_response("http://a/list", false);
        assert_eq!(reads.cache_mode("http://a/list"), Cache::Allowed);
        assert_eq!(reads.cache_mode("http://b/list"), Cache::Confirmed, "each node has its own cached copy");
        reads.record_response("http://a/list", true);
        assert_eq!(reads.cache_mode("http://a/list"), Cache::Confirmed, "the response may be cached again");
    }

    #[test]
    fn the_number_of_remembered_urls_is_bounded() {
        let mut reads = Revalidation::default();
        for number in 0..3 * MAX_URLS {
            reads.record_response(&format!("http://a/{number}"), false);
        }
        assert!(reads.uncacheable_urls.len() <= MAX_URLS);
    }
}
