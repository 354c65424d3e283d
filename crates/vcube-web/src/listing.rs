//! The keys of the nodes, by which a page names the machine that it means. `/node/1` is only a position, and leads to another
//! machine after a change of the list, or at a gateway with another order.
//!
//! A page learns the keys from `config.json`, and sends one with each call: `/node/1/api/health?node-key=Paris`. A server that
//! knows nothing of keys goes by the position, so both kinds can serve one site.
//!
//! The key of a node without a name has to be the same at every gateway and after every restart, so it is a digest of its
//! address. Only a [`Secret`] that the gateways share can keep a visitor from checking a guessed address against it.

use std::collections::BTreeMap;
use std::path::Path;
use std::{fs, io};

use axum::http::HeaderName;
use percent_encoding::percent_decode_str;
use ring::digest::{Context, SHA256};
use site_config::Listing;

/// The header with the edition of the list, on every response below `/node/`.
pub const EDITION_HEADER: HeaderName = HeaderName::from_static("x-node-list");
/// It has to be the last parameter of the query.
const KEY_PARAMETER: &str = "node-key=";
/// What the key of a node without a name begins with.
const UNNAMED: char = '~';

/// So short that many private addresses have the same digest.
pub const ADDRESS_DIGEST_BYTES: usize = 2;
/// For nodes whose short digests are equal, and for all where there is a secret.
const LONG_DIGEST_BYTES: usize = 6;
const EDITION_BYTES: usize = 4;
/// Half of the hash, so that an alias cannot be extended into another one.
const ALIAS_BYTES: usize = 16;
/// As many hexadecimal digits have 128 bits.
const SHORTEST_SECRET: usize = 32;

/// What the gateways of a site know, and its visitors do not.
pub struct Secret(String);

impl Secret {
    /// Reads a text file. White space around the secret does not count.
    pub fn read(path: &Path) -> io::Result<Self> {
        let secret = fs::read_to_string(path)?.trim().to_owned();
        if secret.chars().count() < SHORTEST_SECRET {
            let advice =
                format!("a secret needs {SHORTEST_SECRET} characters or more: openssl rand -hex 32 prints one");
            return Err(io::Error::new(io::ErrorKind::InvalidData, advice));
        }

        Ok(Self(secret))
    }
}

/// Returns what stands for each private address in all that a gateway derives from it and publishes. Without a secret, that is
/// the address itself.
pub fn aliases(addresses: &[String], secret: Option<&Secret>) -> Vec<String> {
    match secret {
        Some(Secret(secret)) => addresses.iter().map(|address| digest([secret, address], ALIAS_BYTES)).collect(),
        None => addresses.to_vec(),
    }
}

/// Returns the listing of the nodes with these [`aliases`] and `names`. `has_secret` says whether the aliases are made with one.
pub fn of(aliases: &[String], names: &[Option<String>], gateways: &[String], has_secret: bool) -> Listing {
    let bytes = if has_secret { LONG_DIGEST_BYTES } else { ADDRESS_DIGEST_BYTES };
    let unnamed = |alias: &String, bytes| format!("{UNNAMED}{}", digest([alias], bytes));
    let key = |(alias, name): (&String, &Option<String>)| name.clone().unwrap_or_else(|| unnamed(alias, bytes));
    let mut keys: Vec<String> = aliases.iter().zip(names).map(key).collect();

    let mut uses = BTreeMap::<String, usize>::new();
    for key in &keys {
        *uses.entry(key.clone()).or_default() += 1;
    }
    for (index, key) in keys.iter_mut().enumerate() {
        if names[index].is_none() && uses[key] > 1 {
            *key = unnamed(&aliases[index], LONG_DIGEST_BYTES);
        }
    }

    let edition = digest(keys.iter().chain(gateways), EDITION_BYTES);
    Listing { edition, keys, addresses: digest(aliases, bytes) }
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
    let mut hash = Context::new(&SHA256);
    for text in texts {
        hash.update(text.as_bytes());
        hash.update(b"\n");
    }
    hash.finish().as_ref().iter().take(bytes).map(|byte| format!("{byte:02x}")).collect()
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
    fn without_a_secret_the_keys_are_those_that_browsers_have_stored() {
        let listing = of(&aliases(&["http://10.0.0.1:8080".to_owned()], None), &[None], &[], false);
        assert_eq!([&listing.keys[0], &listing.addresses], ["~af43", "af43"]);
    }

    #[test]
    fn a_thousand_nodes_without_names_have_different_keys() {
        let addresses: Vec<String> = (0..1_000).map(|port| format!("http://10.0.0.1:{port}")).collect();
        let keys = of(&addresses, &vec![None; 1_000], &[], false).keys;
        assert_eq!(keys.iter().collect::<BTreeSet<_>>().len(), 1_000);
        assert!(keys.iter().any(|key| key.len() > 5), "some short digests are equal");
    }

    #[test]
    fn the_edition_changes_with_names_order_and_gateways_and_the_digest_of_the_addresses_only_with_these() {
        let listing = |nodes, gateways| crate::testing::configuration(nodes, gateways).listing;
        let before = listing("Paris=http://a Lyon=http://b", "http://g");
        let cases = [
            ("Paris=http://a Lyon=http://b", "http://g http://h", (true, false)),
            ("Paris=http://a Nice=http://b", "http://g", (true, false)),
            ("Lyon=http://b Paris=http://a", "http://g", (true, true)),
            ("Paris=http://a Lyon=http://c", "http://g", (false, true)),
        ];

        for (nodes, gateways, changes) in cases {
            let now = listing(nodes, gateways);
            assert_eq!(
                (now.edition != before.edition, now.addresses != before.addresses),
                changes,
                "{nodes} {gateways}"
            );
        }
    }
}
