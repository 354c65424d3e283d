//! Loads the certificate with which the server proves its identity.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use rustls::ServerConfig;
use rustls::crypto::ring;
use rustls::pki_types::pem::{self, PemObject as _};
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::TlsAcceptor;
use x509_parser::certificate::Validity;
use x509_parser::time::ASN1Time;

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
    validity: Validity,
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
        let failed = |path: &Path| {
            let path = path.to_owned();
            move |source| TlsError::File { path, source }
        };
        let chain = CertificateDer::pem_file_iter(certificate).map_err(failed(certificate))?;
        let chain = chain.collect::<Result<Vec<_>, _>>().map_err(failed(certificate))?;
        let own = chain.first().and_then(|own| x509_parser::parse_x509_certificate(own).ok());
        let validity = own.ok_or_else(|| TlsError::NoCertificate(certificate.to_owned()))?.1.validity().clone();
        let key = PrivateKeyDer::from_pem_file(key).map_err(failed(key))?;
        let mut config = ServerConfig::builder_with_provider(Arc::new(ring::default_provider()))
            .with_safe_default_protocol_versions()?
            .with_no_client_auth()
            .with_single_cert(chain, key)?;
        config.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
        Ok(Self { acceptor: TlsAcceptor::from(Arc::new(config)), path: certificate.to_owned(), validity })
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
}
