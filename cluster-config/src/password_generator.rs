//! Generates passwords that people can read and type: groups of four letters, such as `kdvr-mwxa-pqze-tbhn`.

use rand::RngExt;

/// Omits `l`, which people read as `1` or `I`.
const LETTERS: &[u8] = b"abcdefghijkmnopqrstuvwxyz";

/// Generates a password with 18 random bits in each of its groups.
#[must_use]
pub fn generate_password(groups: usize) -> String {
    let mut random = rand::rng();
    let group = |_| String::from_iter([(); 4].map(|()| char::from(LETTERS[random.random_range(..LETTERS.len())])));
    Vec::from_iter((0..groups).map(group)).join("-")
}

/// Whether [`generate_password`] can return this text.
#[must_use]
pub fn is_generated_password(text: &str, groups: usize) -> bool {
    let is_group = |group: &str| group.len() == 4 && group.bytes().all(|letter| LETTERS.contains(&letter));
    text.split('-').count() == groups && text.split('-').all(is_group)
}
