//! A password as a list of credentials, and a list of credentials against a password.
//!
//! Invariant: checking always costs one hash at least, also where nothing can match.

use directory::Credential;
use mail_model::Secret;

use super::{argon2id, scram};

/// Everything that is kept of a prepared password; `None` when the system has no randomness to give. Takes a core for
/// some 50 ms.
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

/// Whether one of `credentials` is of the prepared `password`. Schemes that are not known do not count; without one that
/// does, a decoy is hashed. Takes a core for some 20 ms.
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
    // The answer is no in any case; what counts is the time.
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
