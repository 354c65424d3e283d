//! JSON Web Tokens (RFC 7519) signed with HMAC-SHA-256. No other algorithm is accepted.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use hmac::{Hmac, KeyInit as _, Mac};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use sha2::Sha256;

const ALGORITHM: &str = "HS256";

#[derive(Serialize, Deserialize)]
struct Header {
    #[serde(default)]
    typ: String,
    alg: String,
}

/// Why a token is not valid.
#[derive(Debug, thiserror::Error)]
pub enum TokenError {
    #[error("it does not consist of three parts in Base64")]
    Malformed,
    #[error("it is not signed with {ALGORITHM}")]
    Algorithm,
    #[error("it is not signed with this key")]
    Signature,
    #[error("its content cannot be read or written: {0}")]
    Json(#[from] serde_json::Error),
}

/// Returns a token with `claims`.
///
/// # Errors
/// Returns an error when the claims cannot be written as JSON.
pub fn sign(claims: &impl Serialize, key: &[u8]) -> Result<String, TokenError> {
    let header = Header { typ: "JWT".to_owned(), alg: ALGORITHM.to_owned() };
    let signed = format!("{}.{}", encode(serde_json::to_vec(&header)?), encode(serde_json::to_vec(claims)?));
    let signature = mac(&signed, key)?.finalize().into_bytes();
    Ok(format!("{signed}.{}", encode(signature)))
}

/// Returns the claims of a token that was signed with `key`.
///
/// # Errors
/// Returns an error when the token was not, or when its claims are not a `T`.
pub fn verify<T: DeserializeOwned>(token: &str, key: &[u8]) -> Result<T, TokenError> {
    let (signed, signature) = token.rsplit_once('.').ok_or(TokenError::Malformed)?;
    let (header, claims) = signed.split_once('.').ok_or(TokenError::Malformed)?;
    let header: Header = serde_json::from_slice(&decode(header)?)?;
    if header.alg != ALGORITHM {
        return Err(TokenError::Algorithm);
    }
    // This compares in constant time.
    mac(signed, key)?.verify_slice(&decode(signature)?).map_err(|_| TokenError::Signature)?;
    Ok(serde_json::from_slice(&decode(claims)?)?)
}

fn mac(signed: &str, key: &[u8]) -> Result<Hmac<Sha256>, TokenError> {
    let mac = Hmac::<Sha256>::new_from_slice(key).map_err(|_| TokenError::Signature)?;
    Ok(mac.chain_update(signed))
}

fn encode(bytes: impl AsRef<[u8]>) -> String {
    URL_SAFE_NO_PAD.encode(bytes)
}

fn decode(part: &str) -> Result<Vec<u8>, TokenError> {
    URL_SAFE_NO_PAD.decode(part).map_err(|_| TokenError::Malformed)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    /// The example in RFC 7515, appendix A.1.
    const EXAMPLE: &str = "eyJ0eXAiOiJKV1QiLA0KICJhbGciOiJIUzI1NiJ9.eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQog\
                           Imh0dHA6Ly9leGFtcGxlLmNvbS9pc19yb290Ijp0cnVlfQ.dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk";
    const EXAMPLE_KEY: &str = "AyM1SysPpbyDfgZld3umj1qzKObwVMkoqQ-EstJQLr_T-1qS0gZH75aKtMN3Yj0iPS4hcgUuTwjAzZr1Z9CAow";

    #[test]
    fn the_example_of_the_standard_is_verified_and_an_own_token_too() {
        let key = decode(EXAMPLE_KEY).unwrap();
        let claims: Value = verify(EXAMPLE, &key).unwrap();
        assert_eq!(claims, json!({ "iss": "joe", "exp": 1_300_819_380, "http://example.com/is_root": true }));
        let token = sign(&claims, &key).unwrap();
        assert!(token.starts_with("eyJ0eXAiOiJKV1QiLCJhbGciOiJIUzI1NiJ9."), "the header of earlier versions");
        assert_eq!(verify::<Value>(&token, &key).unwrap(), claims);
    }

    #[test]
    fn a_token_that_was_changed_or_signed_otherwise_is_rejected() {
        let token = sign(&json!({ "sub": "user" }), b"key").unwrap();
        let [header, claims, signature] = token.split('.').collect::<Vec<_>>()[..] else { panic!("{token}") };
        let administrator = encode(r#"{"sub":"admin"}"#);
        let unsigned = encode(r#"{"typ":"JWT","alg":"none"}"#);
        let rejected = |token: &str| verify::<Value>(token, b"key").unwrap_err();
        assert!(matches!(rejected(&format!("{header}.{administrator}.{signature}")), TokenError::Signature));
        assert!(matches!(rejected(&format!("{header}.{claims}.")), TokenError::Signature));
        assert!(matches!(rejected(&format!("{unsigned}.{claims}.")), TokenError::Algorithm));
        for malformed in ["", "a", "a.b", &format!("{header}.{claims}"), &format!("{header}.{claims}.=")] {
            assert!(verify::<Value>(malformed, b"key").is_err(), "{malformed}");
        }
        assert!(matches!(verify::<Value>(&token, b"another"), Err(TokenError::Signature)));
    }
}
