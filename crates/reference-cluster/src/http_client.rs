//! What all HTTP clients of this crate have in common.

use reqwest::ClientBuilder;

/// Begins a client that uses no proxy and trusts no certificate. Reading those of the system takes longer than the rest of a
/// node's start, and nodes on this machine need none.
pub fn plain() -> ClientBuilder {
    let builder = encrypted();
    #[cfg(feature = "tls")]
    let builder = builder.tls_built_in_root_certs(false);
    builder
}

/// Begins a client that uses no proxy and trusts the certificates of the system.
pub fn encrypted() -> ClientBuilder {
    ClientBuilder::new().no_proxy()
}
