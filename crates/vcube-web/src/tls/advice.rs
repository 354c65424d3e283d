//! Finds out why a certificate cannot be loaded, and what its operator can do.

use std::fs;
use std::path::Path;

use rustls::sign::CertifiedKey;

use super::{TlsError, cryptography, read_chain, read_key, read_text};

/// The first byte of a certificate, a key or a PKCS #12 archive that is not text.
const DER_SEQUENCE: u8 = 0x30;

/// Returns the message for an `error` that loading these files has caused.
pub fn explain(error: &TlsError, certificate: &Path, key: &Path) -> String {
    let advice = match error {
        TlsError::NoCertificate(_) => about_certificate(certificate, key),
        TlsError::File { path, .. } if path == key => about_key(key),
        TlsError::File { .. } => None,
        TlsError::Unusable(error) => Some(about_pair(error, certificate, key)),
    };
    advice.unwrap_or_else(|| error.to_string())
}

fn about_certificate(certificate: &Path, key: &Path) -> Option<String> {
    let (text, name) = (read_text(certificate).ok()?, certificate.display());
    let cause = if text.contains("PRIVATE KEY-----") && has_certificate(key) {
        "but a key: swap --tls-cert and --tls-key".to_owned()
    } else if is_binary(certificate) {
        format!("as PEM. If it is DER, convert it: openssl x509 -inform DER -in {name} -out converted.pem")
    } else {
        "as PEM: --tls-cert needs the file with -----BEGIN CERTIFICATE-----".to_owned()
    };
    Some(format!("{name} contains no certificate {cause}"))
}

fn about_key(key: &Path) -> Option<String> {
    let (text, name) = (read_text(key).ok()?, key.display());
    Some(if text.contains("BEGIN ENCRYPTED PRIVATE KEY") || text.contains("Proc-Type: 4,ENCRYPTED") {
        format!("the key {name} has a passphrase. Use a copy without: openssl pkey -in {name} -out plain-key.pem")
    } else if is_binary(key) {
        format!(
            "{name} contains no key as PEM. If it is DER, convert it: openssl pkey -inform DER -in {name} -out new-key.pem"
        )
    } else {
        format!("{name} contains no readable key: --tls-key needs the whole file with -----BEGIN PRIVATE KEY-----")
    })
}

fn about_pair(error: &rustls::Error, certificate: &Path, key: &Path) -> String {
    let mut issuers = read_chain(certificate).unwrap_or_default().into_iter().skip(1);
    let is_misplaced = read_key(key).is_ok_and(|key| {
        issuers.any(|other| CertifiedKey::from_der(vec![other], key.clone_key(), &cryptography()).is_ok())
    });
    let (certificate, key) = (certificate.display(), key.display());
    let cause = match error {
        _ if is_misplaced => {
            format!("{certificate} is in the wrong order. Put the certificate of {key} first, then its issuers")
        }
        rustls::Error::InconsistentKeys(_) => {
            format!("{key} is not the key of {certificate}. Use the key with which that certificate was requested")
        }
        other => format!("{certificate}, {key}: {other}"),
    };
    format!("the certificate and its key cannot be used: {cause}")
}

fn has_certificate(path: &Path) -> bool {
    read_chain(path).is_ok_and(|chain| !chain.is_empty())
}

fn is_binary(path: &Path) -> bool {
    fs::read(path).is_ok_and(|bytes| bytes.first() == Some(&DER_SEQUENCE) && !bytes.is_ascii())
}
