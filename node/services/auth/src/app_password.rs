//! App passwords: the server draws one, its owner sees it once, and the directory keeps a hash and keys for SCRAM.
//!
//! The hash is plain SHA-256. Nobody can guess so many random letters, and a log-in compares with all of an account's at no cost.

use aws_lc_rs::{constant_time, digest};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use directory::{AppPassword, Credential};
use mail_model::Secret;
use rand::RngExt;

use super::limits::APP_PASSWORD_GROUPS;
use super::scram::{self, Salt};

/// Name of the scheme in the directory. The value is the hash in base64.
const SCHEME: &str = "SHA-256";

/// Without `l`, which people read as `1` or `I`.
const LETTERS: &[u8] = b"abcdefghijkmnopqrstuvwxyz";

/// A new app password and its credentials, for an account whose own password has `beside`. Takes a core for some 15 ms.
pub(super) fn make(beside: &[Credential]) -> (Secret, Vec<Credential>) {
    let mut random = rand::rng();
    let mut group = || String::from_iter([(); 4].map(|()| char::from(LETTERS[random.random_range(..LETTERS.len())])));
    let password = Secret::new([(); APP_PASSWORD_GROUPS].map(|()| group()).join("-"));
    let mut credentials = scram::make(password.expose(), &Salt::for_keys_beside(beside));
    credentials.push(Credential {
        scheme: SCHEME.to_owned(),
        value: hash(&password),
    });
    (password, credentials)
}

/// The id of the one among `all` that is `password`. Compares in constant time.
pub(super) fn find(all: &[AppPassword], password: &Secret) -> Option<u64> {
    let hash = hash(password);
    let is_it = |kept: &Credential| {
        kept.scheme == SCHEME && constant_time::verify_slices_are_equal(kept.value.as_bytes(), hash.as_bytes()).is_ok()
    };
    let found = all.iter().find(|app| app.credentials.iter().any(is_it));
    found.map(|app| app.id)
}

fn hash(password: &Secret) -> String {
    STANDARD.encode(digest::digest(&digest::SHA256, password.expose().as_bytes()))
}
