//! Creates credentials from a password, and checks a password against credentials.
//!
//! Invariant: a check always costs at least one hash, even if nothing can match.

use cluster_directory::Credential;
use mail_model::Secret;

use super::{argon2id, scram};

/// Creates all stored credentials of a prepared password. Returns `None` if the system's random source fails. Takes about 50 ms
/// of CPU.
pub(super) fn make(password: &Secret) -> Option<Vec<Credential>> {
    let hash = Credential {
        scheme: argon2id::SCHEME.to_owned(),
        value: argon2id::make(password.expose().as_bytes())?,
    };
    Some(with_keys(vec![hash], password))
}

/// The `credentials` of the prepared `password`, with keys for SCRAM that clients can use.
pub(super) fn with_keys(mut credentials: Vec<Credential>, password: &Secret) -> Vec<Credential> {
    let salt = scram::Salt::for_keys_beside(&credentials);
    credentials.retain(|credential| credential.scheme != scram::SCHEME);
    credentials.extend(scram::make(password.expose(), &salt));
    credentials
}

/// Whether one of `credentials` matches the prepared `password`. Ignores unknown schemes, and hashes a decoy if no usable
/// credential remains. Takes about 20 ms of CPU.
pub(super) fn check(credentials: &[Credential], password: &Secret) -> bool {
    let password = password.expose().as_bytes();
    let hashes: Vec<_> = credentials
        .iter()
        .filter(|credential| credential.scheme == argon2id::SCHEME)
        .filter_map(|found| argon2id::Hash::read(&found.value))
        .collect();
    if !hashes.is_empty() {
        return hashes.iter().any(|hash| hash.is_of(password));
    }
    let keys: Vec<_> = scram::Keys::among(credentials).collect();
    if !keys.is_empty() {
        return keys.iter().any(|keys| keys.are_of(password));
    }
    // The result is always false. The hash only equalizes the timing.
    std::hint::black_box(argon2id::Hash::decoy().map(|decoy| decoy.is_of(password)));
    false
}

#[cfg(test)]
mod tests {
    use super::*;

    fn secret(text: &str) -> Secret {
        Secret::new(text.to_owned())
    }

    #[test]
    fn a_password_is_kept_in_both_schemes_and_never_in_clear() {
        let made = make(&secret("pencil")).expect("made");
        let schemes: Vec<_> = made.iter().map(|credential| credential.scheme.as_str()).collect();
        assert_eq!(schemes, [argon2id::SCHEME, scram::SCHEME]);
        assert!(made.iter().all(|credential| !credential.value.contains("pencil")));
        for some in [&made[..], &made[..1], &made[1..]] {
            assert!(check(some, &secret("pencil")));
            assert!(!check(some, &secret("Pencil")));
        }
        let again = make(&secret("pencil")).expect("made");
        assert_ne!(scram::Salt::of(&made), scram::Salt::of(&again));
    }

    #[test]
    fn unknown_schemes_do_not_count_and_do_not_disturb() {
        let mut made = make(&secret("pencil")).expect("made");
        let old = Credential {
            scheme: "SSHA".to_owned(),
            value: "xxxx".to_owned(),
        };
        assert!(!check(std::slice::from_ref(&old), &secret("xxxx")));
        made.insert(0, old);
        assert!(check(&made, &secret("pencil")));
        assert!(!check(&[], &secret("")));
    }
}
