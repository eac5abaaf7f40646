//! Detects weak new passwords. The tool and the account owners' page use the same check.

use zxcvbn::{Score, zxcvbn};

use crate::limits::PASSWORD_LENGTH_MIN;

/// Why a password is weak. It displays as a phrase that follows "the password".
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PasswordWeakness {
    /// It is below the minimum length.
    #[error("has fewer than {PASSWORD_LENGTH_MIN} characters")]
    Short,
    /// It is a well-known password, a pattern, or close to the address.
    #[error("is common, or easy to guess")]
    Guessable,
}

/// If this password for `address` could be guessed within a million attempts, returns the reason.
#[must_use]
pub fn password_weakness(password: &str, address: &str) -> Option<PasswordWeakness> {
    if password.chars().count() < PASSWORD_LENGTH_MIN {
        return Some(PasswordWeakness::Short);
    }
    let mut user_inputs = vec![address];
    user_inputs.extend(address.split('@').chain(address.split(['@', '.'])));
    (zxcvbn(password, &user_inputs).score() < Score::Two).then_some(PasswordWeakness::Guessable)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_common_and_obvious_passwords_are_weak() {
        let is_weak = |password| password_weakness(password, "ann.kowalczyk@a.org").is_some();
        for weak in ["x", "ä7#kö!ü", "P@ssw0rd", "qwertyuiop", "123456789", "Ann.Kowalczyk1"] {
            assert!(is_weak(weak), "{weak}");
        }
        for good in ["all along the watchtower", "k7Qz-p2x", "Schlüssel§ 1£€"] {
            assert!(!is_weak(good), "{good}");
        }
    }
}
