//! Determines which reads have to be revalidated by the node although the HTTP cache could answer them.
//!
//! A server may allow its lists to be cached for a minute, but users who look for a free seat or check the result of a
//! booking need the present state. Reads whose last response could not be reused anyway are sent normally, because a
//! revalidation would also cause another CORS preflight.

use std::collections::BTreeSet;

use crate::http::Cache;

/// Maximum number of remembered addresses. Beyond it all are forgotten, which only costs another revalidation of
/// each.
const REMEMBERED: usize = 200;

/// The addresses whose last response a cache may not reuse without revalidation.
#[derive(Debug, Default)]
pub(super) struct FreshReads(BTreeSet<String>);

impl FreshReads {
    /// Returns how a read of `url` uses the cache. A response to an earlier page may still be cached, so an unknown
    /// address is revalidated.
    pub fn cache_for(&self, url: &str) -> Cache {
        if self.0.contains(url) { Cache::Allowed } else { Cache::Confirmed }
    }

    /// Records a response from `url`. `cacheable` says whether a cache may reuse it without revalidation.
    pub fn answered(&mut self, url: &str, cacheable: bool) {
        if cacheable {
            self.0.remove(url);
            return;
        }
        if self.0.len() >= REMEMBERED {
            self.0.clear();
        }
        self.0.insert(url.to_owned());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Regression test: a list that may be cached for a minute was revalidated only once after a change, so that the
    /// next read returned the old one.
    #[test]
    fn what_a_cache_may_give_again_is_confirmed_each_time_and_nothing_else_is() {
        let mut reads = FreshReads::default();
        assert_eq!(reads.cache_for("http://a/list"), Cache::Confirmed, "the cached copy may be outdated");
        reads.answered("http://a/list", true);
        assert_eq!(reads.cache_for("http://a/list"), Cache::Confirmed);
        reads.answered("http://a/list", false);
        assert_eq!(reads.cache_for("http://a/list"), Cache::Allowed);
        assert_eq!(reads.cache_for("http://b/list"), Cache::Confirmed, "each node has its own cached copy");
        reads.answered("http://a/list", true);
        assert_eq!(reads.cache_for("http://a/list"), Cache::Confirmed, "the response may be cached again");
    }

    #[test]
    fn addresses_without_end_take_no_memory_without_end() {
        let mut reads = FreshReads::default();
        for number in 0..3 * REMEMBERED {
            reads.answered(&format!("http://a/{number}"), false);
        }
        assert!(reads.0.len() <= REMEMBERED);
    }
}
