//! The single client message of OAUTHBEARER (RFC 7628 section 3.1), and of its predecessor XOAUTH2.
//!
//! Must not know: whether a token is valid.

use mail_model::{SASL_TEXT_BYTES_MAX, SaslError, Secret};

use super::gs2::{Binding, Header};

const SEPARATOR: char = '\u{1}';

/// The parsed message.
pub struct Bearer {
    /// The user that the client wants to log in as. May be empty.
    pub name: String,
    /// Empty if the client only asks where to get a token (RFC 7628 section 4.3).
    pub token: Secret,
}

impl Bearer {
    /// Parses the client's response in OAUTHBEARER (RFC 7628 section 3.1).
    pub fn parse_oauthbearer(response: &[u8]) -> Result<Self, SaslError> {
        let (header, rest) = Header::read(text(response)?)?;
        if matches!(header.binding, Binding::Used(_)) {
            return Err(SaslError::Form);
        }
        let token = token(rest.strip_prefix(SEPARATOR).ok_or(SaslError::Form)?)?;
        let name = header.authzid;
        Ok(Self { name, token })
    }

    /// Parses the client's response in XOAUTH2.
    pub fn parse_xoauth2(response: &[u8]) -> Result<Self, SaslError> {
        let pairs = text(response)?;
        let (name, token) = (value(pairs, "user=")?.to_owned(), token(pairs)?);
        if name.len() > SASL_TEXT_BYTES_MAX {
            return Err(SaslError::TooLong);
        }
        Ok(Self { name, token })
    }
}

fn text(response: &[u8]) -> Result<&str, SaslError> {
    std::str::from_utf8(response).map_err(|_| SaslError::Form)
}

fn value<'p>(pairs: &'p str, key: &str) -> Result<&'p str, SaslError> {
    let mut pairs = pairs.strip_suffix(SEPARATOR).ok_or(SaslError::Form)?.split(SEPARATOR);
    pairs.find_map(|pair| pair.strip_prefix(key)).ok_or(SaslError::Form)
}

/// The pair `auth` is the Authorization field of HTTP (RFC 6750 section 2.1).
fn token(pairs: &str) -> Result<Secret, SaslError> {
    let field = value(pairs, "auth=")?;
    let (scheme, token) = field.split_once(' ').unwrap_or((field, ""));
    if !field.is_empty() && !scheme.eq_ignore_ascii_case("Bearer") {
        return Err(SaslError::Form);
    }
    Ok(Secret::new(token.trim().to_owned()))
}
