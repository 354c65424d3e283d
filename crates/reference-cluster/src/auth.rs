//! Passwords and tokens.

use argon2::password_hash::rand_core::OsRng;
use argon2::password_hash::{PasswordHash, PasswordHasher, PasswordVerifier, SaltString};
use argon2::{Algorithm, Argon2, Params, Version};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::clock;
use crate::store::entry::{Caller, ClusterIdentity, TokenHolder};
use crate::token::{self, TokenError};
use crate::wire::Role;

/// Why an authentication failed.
#[derive(Debug, thiserror::Error)]
pub enum AuthError {
    #[error("the password could not be hashed: {0}")]
    Hash(argon2::password_hash::Error),
    #[error("the thread that hashes passwords ended: {0}")]
    Thread(#[from] tokio::task::JoinError),
    #[error("the token is not valid: {0}")]
    Token(#[from] TokenError),
    #[error("the token has expired")]
    Expired,
    #[error("the password was changed after the token was issued")]
    PasswordChanged,
}

/// The claims in a token.
#[derive(Debug, Serialize, Deserialize)]
struct Claims {
    sub: String,
    role: Role,
    /// In seconds since 1970.
    iat: u64,
    /// In seconds since 1970.
    exp: u64,
    /// See [`TokenHolder::generation`].
    #[serde(default)]
    generation: u64,
}

/// Hashes `password` with argon2id, which takes about 20 ms of CPU time: see [`crate::passwords`].
///
/// # Errors
/// Returns an error when the system provides no random salt.
pub fn hash_password(password: &str) -> Result<String, AuthError> {
    hash_with(&Argon2::default(), password)
}

/// Hashes a password that everybody knows, which takes no measurable time.
///
/// # Errors
/// Returns the errors of [`hash_password`].
pub fn hash_public_password(password: &str) -> Result<String, AuthError> {
    let least = Params::new(Params::MIN_M_COST, Params::MIN_T_COST, Params::MIN_P_COST, None);
    let least = least.map_err(|error| AuthError::Hash(error.into()))?;
    hash_with(&Argon2::new(Algorithm::default(), Version::default(), least), password)
}

fn hash_with(argon2: &Argon2<'_>, password: &str) -> Result<String, AuthError> {
    let salt = SaltString::generate(&mut OsRng);
    let hash = argon2.hash_password(password.as_bytes(), &salt).map_err(AuthError::Hash)?;
    Ok(hash.to_string())
}

/// Returns whether `password` matches `hash`. Without a hash the check takes as long as for a wrong password.
///
/// # Errors
/// Returns the errors of [`hash_password`].
pub fn check_password(hash: Option<&str>, password: &str) -> Result<bool, AuthError> {
    let Some(hash) = hash else { return hash_password(password).map(|_| false) };
    let parsed = PasswordHash::new(hash);
    Ok(parsed.is_ok_and(|hash| Argon2::default().verify_password(password.as_bytes(), &hash).is_ok()))
}

/// Issues a token for `holder` that every node of the cluster accepts for `ttl_secs` seconds.
pub fn issue_token(identity: &ClusterIdentity, holder: &TokenHolder, ttl_secs: u64) -> Result<String, AuthError> {
    let now = clock::now_ms() / 1_000;
    let TokenHolder { caller, generation } = holder;
    let claims =
        Claims { sub: caller.id.clone(), role: caller.role, iat: now, exp: now + ttl_secs, generation: *generation };
    Ok(token::sign(&claims, identity.signing_key.as_bytes())?)
}

/// Returns the holder of `token`. It is accepted up to `leeway_secs` seconds after its expiry, because the clocks of
/// the nodes may differ.
pub fn read_token(identity: &ClusterIdentity, token: &str, leeway_secs: u64) -> Result<TokenHolder, AuthError> {
    let claims: Claims = token::verify(token, identity.signing_key.as_bytes())?;
    if claims.exp.saturating_add(leeway_secs) < clock::now_ms() / 1_000 {
        return Err(AuthError::Expired);
    }
    Ok(TokenHolder { caller: Caller { id: claims.sub, role: claims.role }, generation: claims.generation })
}

/// Returns a fingerprint that distinguishes requests with the same idempotency key. It is keyed with the cluster's
/// secret, because bodies may contain passwords.
pub fn fingerprint(identity: Option<&ClusterIdentity>, parts: [&[u8]; 4]) -> String {
    let mut hash = Sha256::new();
    hash.update(identity.map_or("", |identity| identity.signing_key.as_str()));
    for part in parts {
        hash.update((part.len() as u64).to_be_bytes());
        hash.update(part);
    }
    hex(&hash.finalize()[..16])
}

/// Returns a random id that consists of `prefix` and 96 bits in hexadecimal.
pub fn random_id(prefix: &str) -> String {
    format!("{prefix}{}", hex(&rand::random::<[u8; 12]>()))
}

/// Returns 256 random bits in hexadecimal.
pub fn random_secret() -> String {
    hex(&rand::random::<[u8; 32]>())
}

/// Encodes bytes in hexadecimal.
pub fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_is_taken_for_as_long_as_clocks_may_differ_and_no_longer() {
        let identity = ClusterIdentity { cluster_id: "c".into(), signing_key: random_secret() };
        let caller = Caller { id: "u".into(), role: Role::User };
        let ended_secs_ago = |ago: u64| {
            let now = clock::now_ms() / 1_000 - ago;
            let claims = Claims { sub: "u".into(), role: Role::User, iat: now, exp: now, generation: 0 };
            token::sign(&claims, identity.signing_key.as_bytes()).unwrap()
        };
        assert_eq!(read_token(&identity, &ended_secs_ago(10), 30).unwrap().caller, caller);
        assert!(read_token(&identity, &ended_secs_ago(40), 30).is_err());
        assert!(read_token(&identity, &ended_secs_ago(10), 0).is_err());
    }
}
