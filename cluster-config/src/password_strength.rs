//! Detects weak new passwords. The tool and the account owners' page use the same check.

use zxcvbn::{Score, zxcvbn};

use crate::limits::PASSWORD_LENGTH_MIN;

/// If this password for `address` could be guessed within a million attempts, returns the reason as a phrase, such as "is common,
/// or easy to guess".
#[must_use]
pub fn password_weakness(password: &str, address: &str) -> Option<String> {
    if password.chars().count() < PASSWORD_LENGTH_MIN {
        return Some(format!("has fewer than {PASSWORD_LENGTH_MIN} characters"));
    }
    let mut user_inputs = vec![address];
    user_inputs.extend(address.split('@').chain(address.split(['@', '.'])));
    (zxcvbn(password, &user_inputs).score() < Score::Two).then(|| "is common, or easy to guess".to_owned())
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
