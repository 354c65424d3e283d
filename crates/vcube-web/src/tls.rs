//! Loads the certificate with which the server proves its identity.

pub(crate) mod advice;

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use rustls::ServerConfig;
use rustls::client::verify_server_name;
use rustls::crypto::{CryptoProvider, ring};
use rustls::pki_types::pem::{self, PemObject as _};
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use rustls::server::ParsedCertificate;
use tokio_rustls::TlsAcceptor;
use x509_parser::certificate::Validity;
use x509_parser::time::ASN1Time;

/// A certificate with fewer days left is warned about, as in docs/prometheus/rules.yml.
const RENEW_DAYS: i64 = 14;

/// Why TLS cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum TlsError {
    #[error("{}: {source}", .path.display())]
    File { path: PathBuf, source: pem::Error },
    #[error("{} contains no certificate", .0.display())]
    NoCertificate(PathBuf),
    #[error("the certificate and its key cannot be used: {0}")]
    Unusable(#[from] rustls::Error),
}

/// A certificate with its key.
pub(crate) struct Certificate {
    pub acceptor: TlsAcceptor,
    path: PathBuf,
    own: CertificateDer<'static>,
    validity: Validity,
}

/// Returns the cryptography of all TLS connections.
///
/// rustls prefers aws-lc-rs, which has post-quantum key exchange. That is a large C library, which everybody who starts the demo
/// would have to compile.
#[expect(deprecated, reason = "ring lacks post-quantum key exchange, as docs/gateway.md says")]
pub(crate) fn cryptography() -> Arc<CryptoProvider> {
    Arc::new(ring::default_provider())
}

/// Creates what accepts TLS connections, with HTTP/2 for clients that support it.
///
/// # Errors
/// Returns an error when a file cannot be read, or when the key does not belong to the certificate.
pub fn acceptor(certificate: &Path, key: &Path) -> Result<TlsAcceptor, TlsError> {
    Ok(Certificate::load(certificate, key)?.acceptor)
}

impl Certificate {
    pub fn load(certificate: &Path, key: &Path) -> Result<Self, TlsError> {
        let chain = read_chain(certificate)?;
        let missing = || TlsError::NoCertificate(certificate.to_owned());
        let own = chain.first().ok_or_else(missing)?.clone();
        let validity = x509_parser::parse_x509_certificate(&own).map_err(|_| missing())?.1.validity().clone();
        let key = read_key(key)?;
        let mut config = ServerConfig::builder_with_provider(cryptography())
            .with_safe_default_protocol_versions()?
            .with_no_client_auth()
            .with_single_cert(chain, key)?;
        config.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
        Ok(Self { acceptor: TlsAcceptor::from(Arc::new(config)), path: certificate.to_owned(), own, validity })
    }

    /// Returns the end of the certificate, in seconds since 1970.
    pub fn expires_at(&self) -> i64 {
        self.validity.not_after.timestamp()
    }

    /// Returns why browsers refuse the certificate at present.
    pub fn problem(&self) -> Option<String> {
        let (Validity { not_before, not_after }, path, now) = (&self.validity, self.path.display(), ASN1Time::now());
        if now > *not_after {
            return Some(format!("The certificate {path} expired on {not_after}. Renew it and send SIGHUP."));
        }
        (now < *not_before)
            .then(|| format!("The certificate {path} is not valid before {not_before}. Check the clock."))
    }

    /// Returns a message if the certificate is valid for none of `hosts`, and there are some.
    pub fn mismatch(&self, hosts: &[String]) -> Option<String> {
        let own = ParsedCertificate::try_from(&self.own).ok()?;
        let covers = |host: &String| {
            ServerName::try_from(host.trim_matches(['[', ']']))
                .is_ok_and(|name| verify_server_name(&own, &name).is_ok())
        };
        (!hosts.is_empty() && !hosts.iter().any(covers)).then(|| {
            let (path, hosts) = (self.path.display(), hosts.join(", "));
            format!(
                "The certificate {path} covers none of the names in --gateway and --origin ({hosts}). Use one for this \
                 gateway's names, or correct the options."
            )
        })
    }

    /// Returns what needs attention beside a [`Certificate::problem`].
    pub fn warnings(&self, hosts: &[String]) -> Vec<String> {
        let days_left = (self.expires_at() - ASN1Time::now().timestamp()).div_euclid(24 * 3_600);
        let ending = (0..RENEW_DAYS).contains(&days_left).then(|| {
            let (path, end) = (self.path.display(), self.validity.not_after);
            format!("The certificate {path} ends in less than {RENEW_DAYS} days, on {end}. Renew it and send SIGHUP.")
        });
        self.mismatch(hosts).into_iter().chain(ending).collect()
    }
}

fn read_chain(path: &Path) -> Result<Vec<CertificateDer<'static>>, TlsError> {
    let chain = read_text(path).and_then(|text| CertificateDer::pem_slice_iter(text.as_bytes()).collect());
    chain.map_err(|source| TlsError::File { path: path.to_owned(), source })
}

fn read_key(path: &Path) -> Result<PrivateKeyDer<'static>, TlsError> {
    let key = read_text(path).and_then(|text| PrivateKeyDer::from_pem_slice(text.as_bytes()));
    key.map_err(|source| TlsError::File { path: path.to_owned(), source })
}

/// Reads a file in any encoding in which editors save one. A chain that was joined from files has a byte order mark for each.
fn read_text(path: &Path) -> Result<String, pem::Error> {
    Ok(site_config::text::decode(&fs::read(path).map_err(pem::Error::Io)?).replace('\u{feff}', ""))
}
