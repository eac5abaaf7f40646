//! LOGIN (RFC 3501 6.2.3).

use mail_model::{SASL_TEXT_BYTES_MAX, Secret, login_text};

use crate::refusal::{Parse, Refusal};
use crate::syntax::{Cursor, is_astring_char};

/// The arguments of LOGIN.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Login {
    /// The user name.
    pub name: String,
    /// The password.
    pub password: Secret,
}

pub(super) fn read(cursor: &mut Cursor<'_>) -> Parse<Login> {
    // Python's imaplib never quotes the name, not even `office@example.org*ann@example.org`.
    let name = cursor.string_or("a user name", |byte| is_astring_char(byte) || byte == b'*')?;
    cursor.space()?;
    let password = cursor.astring("a password")?;
    if name.len() > SASL_TEXT_BYTES_MAX || password.len() > SASL_TEXT_BYTES_MAX {
        return Err(Refusal::bad(format!(
            "name and password have at most {SASL_TEXT_BYTES_MAX} octets"
        )));
    }
    Ok(Login {
        name: login_text(&name).into_owned(),
        password: Secret::new(login_text(&password).into_owned()),
    })
}

#[cfg(test)]
mod tests {
    use super::super::{Command, read_for_test};

    #[test]
    fn name_and_password_accept_atoms_quoted_strings_and_literals() {
        for text in ["LOGIN ann x]y", "LOGIN \"ann\" \"x]y\"", "login {3}\r\nann {3+}\r\nx]y"] {
            let Ok(Command::Login(login)) = read_for_test(text) else {
                panic!("{text}")
            };
            assert_eq!((login.name.as_str(), login.password.expose()), ("ann", "x]y"));
            assert!(!format!("{login:?}").contains("x]y"));
        }
    }

    #[test]
    fn name_with_a_star_needs_no_quotes() {
        let command = read_for_test("LOGIN o@a.org*ann@a.org x");
        assert!(matches!(command, Ok(Command::Login(login)) if login.name == "o@a.org*ann@a.org"));
    }

    #[test]
    fn incomplete_login_is_rejected() {
        for text in [
            "LOGIN",
            "LOGIN ann",
            "LOGIN ann ",
            "LOGIN ann x y",
            "LOGIN ann NIL\\",
            "LOGIN ann {2}\r\n\u{e9}x",
        ] {
            assert!(read_for_test(text).is_err(), "{text}");
        }
        assert!(read_for_test(&format!("LOGIN ann {}", "x".repeat(2_000))).is_err());
    }
}
