//! Normalizes passwords, so that they hash the same however a client composed the characters.
//!
//! Invariant: both setting and checking a password use [`prepare`].

use mail_model::{SASL_TEXT_BYTES_MAX, Secret};
use unicode_normalization::UnicodeNormalization;

/// Why a text cannot be a password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidPassword {
    /// The password is empty.
    #[error("a password must not be empty")]
    Empty,
    /// The password is longer than a log-in can carry.
    #[error("a password must have at most {SASL_TEXT_BYTES_MAX} octets")]
    TooLong,
    /// Control characters, which clients cannot send (RFC 8265 section 4.2.1).
    #[error("a password must not contain control characters")]
    Control,
}

/// Applies the mappings of the OpaqueString profile (RFC 8265 section 4.2): all spaces become U+0020, and the text is normalized
/// to NFC, so that a Mac and a phone send the same "ü".
pub(super) fn prepare(password: &Secret) -> Secret {
    let text = password.expose();
    if text.is_ascii() {
        return password.clone();
    }
    let space = |c: char| if is_other_space(c) { ' ' } else { c };
    Secret::new(text.chars().map(space).nfc().collect())
}

/// Checks that the prepared `password` is acceptable as a new password.
pub(super) fn check(password: &Secret) -> Result<(), InvalidPassword> {
    match password.expose() {
        "" => Err(InvalidPassword::Empty),
        text if text.len() > SASL_TEXT_BYTES_MAX => Err(InvalidPassword::TooLong),
        text if text.chars().any(char::is_control) => Err(InvalidPassword::Control),
        _ => Ok(()),
    }
}

/// Whether `c` is in the Unicode general category Zs and is not U+0020.
fn is_other_space(c: char) -> bool {
    matches!(
        c,
        '\u{a0}' | '\u{1680}' | '\u{2000}'..='\u{200a}' | '\u{202f}' | '\u{205f}' | '\u{3000}'
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn secret(text: &str) -> Secret {
        Secret::new(text.to_owned())
    }

    #[test]
    fn equivalent_unicode_forms_are_the_same_password() {
        let composed = prepare(&secret("gr\u{fc}n tee"));
        let decomposed = prepare(&secret("gru\u{308}n\u{a0}tee"));
        assert_eq!(composed.expose(), decomposed.expose());
        assert_eq!(prepare(&secret(" A b")).expose(), " A b");
        assert_ne!(
            prepare(&secret("Gr\u{fc}n")).expose(),
            prepare(&secret("gr\u{fc}n")).expose()
        );
    }

    #[test]
    fn passwords_that_clients_cannot_send_are_rejected() {
        assert_eq!(check(&secret("")), Err(InvalidPassword::Empty));
        assert_eq!(check(&secret("a\0b")), Err(InvalidPassword::Control));
        assert_eq!(
            check(&secret(&"x".repeat(SASL_TEXT_BYTES_MAX + 1))),
            Err(InvalidPassword::TooLong)
        );
        assert_eq!(check(&secret("demo")), Ok(()));
    }
}
