//! Parses password logins, SASL PLAIN (RFC 4616) and LOGIN, from bytes that are already base64-decoded. Shared by the wire state
//! machines, which handle lines, base64 and cancellation.
//!
//! Invariants: a [`Secret`] never appears in a trace. Parsed names and passwords are not empty, contain no NUL, and had at most
//! [`SASL_TEXT_BYTES_MAX`] octets on the wire.
//!
//! Must not know: which password is right, and who may act for whom.

use std::borrow::Cow;
use std::fmt;

use encoding_rs::WINDOWS_1252;

use crate::limits::SASL_TEXT_BYTES_MAX;

/// Why a response is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SaslError {
    /// A PLAIN response without exactly two NULs, or a LOGIN response that contains a NUL.
    #[error("the response does not have the form of its mechanism")]
    Form,
    /// No name, or no password.
    #[error("name and password must not be empty")]
    Empty,
    /// Over [`SASL_TEXT_BYTES_MAX`].
    #[error("a name or password has at most {SASL_TEXT_BYTES_MAX} octets")]
    TooLong,
    /// A response was given after the LOGIN exchange had ended.
    #[error("the exchange is over")]
    Over,
}

/// A text that is never printed.
#[derive(Clone, PartialEq, Eq)]
pub struct Secret(String);

impl Secret {
    /// Hides `text`.
    #[must_use]
    pub fn new(text: String) -> Self {
        Self(text)
    }

    /// Returns the secret text, for the one caller that checks it.
    #[must_use]
    pub fn expose(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Secret(..)")
    }
}

/// The credentials of a password login, from any mechanism.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlainCredentials {
    /// The identity to act as. Empty means the same as `authcid`.
    pub authzid: String,
    /// The user name.
    pub authcid: String,
    /// The password.
    pub password: Secret,
}

/// Reads the one response of PLAIN: `[authzid] NUL authcid NUL password`.
///
/// # Errors
/// When it does not have that form, or a part is empty or too long.
pub fn read_plain(response: &[u8]) -> Result<PlainCredentials, SaslError> {
    let mut parts = response.split(|byte| *byte == 0);
    let (Some(authzid), Some(authcid), Some(password), None) = (parts.next(), parts.next(), parts.next(), parts.next())
    else {
        return Err(SaslError::Form);
    };
    let authzid = if authzid.is_empty() {
        String::new()
    } else {
        parse_text(authzid)?
    };
    Ok(PlainCredentials {
        authzid,
        authcid: parse_text(authcid)?,
        password: Secret(parse_text(password)?),
    })
}

fn parse_text(bytes: &[u8]) -> Result<String, SaslError> {
    if bytes.is_empty() {
        return Err(SaslError::Empty);
    }
    if bytes.len() > SASL_TEXT_BYTES_MAX {
        return Err(SaslError::TooLong);
    }
    if bytes.contains(&0) {
        return Err(SaslError::Form);
    }
    Ok(login_text(bytes).into_owned())
}

/// Decodes a name or password as UTF-8, or else as Windows-1252 (a superset of Latin-1), which older clients send.
#[must_use]
pub fn login_text(bytes: &[u8]) -> Cow<'_, str> {
    std::str::from_utf8(bytes).map_or_else(|_| WINDOWS_1252.decode_without_bom_handling(bytes).0, Cow::Borrowed)
}

/// The next step after a response in LOGIN.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LoginStep {
    /// Send [`LoginExchange::challenge`] and wait for the next answer.
    Challenge,
    /// Both responses have been received.
    Done(PlainCredentials),
}

/// The LOGIN mechanism (draft-murchison-sasl-login): a name, then a password, each after a challenge. A name sent as the initial
/// response is processed before any challenge is sent.
#[derive(Clone, Debug, Default)]
pub struct LoginExchange {
    state: LoginState,
}

#[derive(Clone, Debug, Default)]
enum LoginState {
    #[default]
    Name,
    Password {
        name: String,
    },
    Over,
}

impl LoginExchange {
    /// An exchange that waits for the name.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// What to send now, before base64; empty once the exchange is over.
    #[must_use]
    pub const fn challenge(&self) -> &'static str {
        match self.state {
            LoginState::Name => "Username:",
            LoginState::Password { .. } => "Password:",
            LoginState::Over => "",
        }
    }

    /// Takes the client's next answer.
    ///
    /// # Errors
    /// Fails if the response is empty, too long or has a NUL, or if the exchange has ended. Any failure ends the exchange.
    pub fn answer(&mut self, response: &[u8]) -> Result<LoginStep, SaslError> {
        match std::mem::replace(&mut self.state, LoginState::Over) {
            LoginState::Name => {
                let name = parse_text(response)?;
                self.state = LoginState::Password { name };
                Ok(LoginStep::Challenge)
            }
            LoginState::Password { name } => Ok(LoginStep::Done(PlainCredentials {
                authzid: String::new(),
                authcid: name,
                password: Secret(parse_text(response)?),
            })),
            LoginState::Over => Err(SaslError::Over),
        }
    }
}
