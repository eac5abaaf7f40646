//! Generates passwords that people can read and type: groups of four letters, such as `kdvr-mwxa-pqze-tbhn`.

/// Omits `l`, which people read as `1` or `I`.
const LETTERS: &[u8] = b"abcdefghijkmnopqrstuvwxyz";

/// Generates a password with 18 random bits in each of its groups. `random_below` must be cryptographically secure.
#[must_use]
pub fn generate_password(groups: usize, mut random_below: impl FnMut(usize) -> usize) -> String {
    let group = |_| String::from_iter([(); 4].map(|()| char::from(LETTERS[random_below(LETTERS.len())])));
    Vec::from_iter((0..groups).map(group)).join("-")
}

/// Whether [`generate_password`] can return this text.
#[must_use]
pub fn is_generated_password(text: &str, groups: usize) -> bool {
    let is_group = |group: &str| group.len() == 4 && group.bytes().all(|letter| LETTERS.contains(&letter));
    text.split('-').count() == groups && text.split('-').all(is_group)
}
