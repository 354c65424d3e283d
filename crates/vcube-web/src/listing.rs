//! The keys of the nodes, by which a page names the machine that it means. `/node/1` is only a position, and leads to another
//! machine after a change of the list, or at a gateway with another order.
//!
//! A page learns the keys from `config.json`, and sends one with each call: `/node/1/api/health?node-key=Paris`. A server that
//! knows nothing of keys goes by the position, so both kinds can serve one site.

use std::collections::BTreeMap;

use axum::http::HeaderName;
use percent_encoding::percent_decode_str;
use sha2::{Digest as _, Sha256};
use site_config::Listing;

/// The header with the edition of the list, on every response below `/node/`.
pub const EDITION_HEADER: HeaderName = HeaderName::from_static("x-node-list");
/// It has to be the last parameter of the query.
const KEY_PARAMETER: &str = "node-key=";
/// What the key of a node without a name begins with.
const UNNAMED: char = '~';

/// So short that many private addresses have the same digest.
pub const ADDRESS_DIGEST_BYTES: usize = 2;
/// For nodes whose short digests are equal.
const LONG_DIGEST_BYTES: usize = 6;
const EDITION_BYTES: usize = 4;

/// Returns the listing of the nodes with these `addresses` and `names`.
pub fn of(addresses: &[String], names: &[Option<String>], gateways: &[String]) -> Listing {
    let unnamed = |address: &String, bytes| format!("{UNNAMED}{}", digest([address], bytes));
    let short = |(address, name): (&String, &Option<String>)| {
        name.clone().unwrap_or_else(|| unnamed(address, ADDRESS_DIGEST_BYTES))
    };
    let mut keys: Vec<String> = addresses.iter().zip(names).map(short).collect();

    let mut uses = BTreeMap::<String, usize>::new();
    for key in &keys {
        *uses.entry(key.clone()).or_default() += 1;
    }
    for (index, key) in keys.iter_mut().enumerate() {
        if names[index].is_none() && uses[key] > 1 {
            *key = unnamed(&addresses[index], LONG_DIGEST_BYTES);
        }
    }

    let edition = digest(keys.iter().chain(gateways), EDITION_BYTES);
    Listing { edition, keys, addresses: digest(addresses, ADDRESS_DIGEST_BYTES) }
}

/// Splits the target of a request into what its node receives, and the key that it names.
pub fn split_key(target: &str) -> (&str, Option<String>) {
    let Some(query) = target.find('?') else { return (target, None) };
    let separator = target.rfind('&').filter(|last| *last > query).unwrap_or(query);

    match target[separator + 1..].strip_prefix(KEY_PARAMETER) {
        Some(key) => (&target[..separator], Some(percent_decode_str(key).decode_utf8_lossy().into_owned())),
        None => (target, None),
    }
}

/// Returns the first `bytes` of a hash of the texts, in hexadecimal digits.
pub fn digest<'a>(texts: impl IntoIterator<Item = &'a String>, bytes: usize) -> String {
    let hash = texts.into_iter().fold(Sha256::new(), |hash, text| hash.chain_update(text).chain_update("\n"));
    hash.finalize().iter().take(bytes).map(|byte| format!("{byte:02x}")).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn only_the_last_parameter_is_a_key_and_the_node_does_not_receive_it() {
        let key = |key: &str| Some(key.to_owned());
        assert_eq!(split_key("/a?node-key=%C3%89vry%20%26"), ("/a", key("Évry &")));
        assert_eq!(split_key("/a&b?c=?&node-key=~1"), ("/a&b?c=?", key("~1")));
        for target in ["/a", "/a&node-key=b", "/a?", "/a?node-key=b&c", "/a?c=node-key=b"] {
            assert_eq!(split_key(target), (target, None));
        }
    }

    #[test]
    fn a_thousand_nodes_without_names_have_different_keys() {
        let addresses: Vec<String> = (0..1_000).map(|port| format!("http://10.0.0.1:{port}")).collect();
        let keys = of(&addresses, &vec![None; 1_000], &[]).keys;
        assert_eq!(keys.iter().collect::<BTreeSet<_>>().len(), 1_000);
        assert!(keys.iter().any(|key| key.len() > 5), "some short digests are equal");
    }
}
