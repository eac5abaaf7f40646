//! The header `Authorization`.

use axum::http::HeaderValue;
use base64::Engine;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use mail_model::{SASL_TEXT_BYTES_MAX, Secret};

pub(super) enum Credentials {
    Password(String, Secret),
    Token(Secret),
}

impl Credentials {
    pub(super) fn parse(authorization: &HeaderValue) -> Option<Self> {
        let (scheme, value) = authorization.to_str().ok()?.split_once(' ')?;
        let value = value.trim();
        match scheme.to_ascii_lowercase().as_str() {
            "basic" => Self::from_basic(value),
            // Some clients have no other scheme. A token of an issuer has dots, so it is never valid base64.
            "bearer" => Self::from_basic(value).or_else(|| Some(Self::Token(Secret::new(value.to_owned())))),
            _ => None,
        }
    }

    /// RFC 7617 section 2.
    fn from_basic(value: &str) -> Option<Self> {
        let text = String::from_utf8(STANDARD_NO_PAD.decode(value.trim_end_matches('=')).ok()?).ok()?;
        let (name, password) = text.split_once(':')?;
        let is_short = name.len().max(password.len()) <= SASL_TEXT_BYTES_MAX;
        is_short.then(|| Self::Password(name.to_owned(), Secret::new(password.to_owned())))
    }
}
