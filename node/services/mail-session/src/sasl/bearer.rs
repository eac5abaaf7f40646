//! The single client message of OAUTHBEARER (RFC 7628 section 3.1), and of its predecessor XOAUTH2.
//!
//! Must not know: whether a token is valid.

use mail_model::{SASL_TEXT_BYTES_MAX, SaslError, Secret};

use super::gs2::{Binding, Header};

const SEPARATOR: char = '\u{1}';

/// The parsed message.
pub(super) struct Bearer {
    /// The user that the client wants to log in as. May be empty.
    pub(super) name: String,
    /// Empty if the client only asks where to get a token (RFC 7628 section 4.3).
    pub(super) token: Secret,
}

impl Bearer {
    pub(super) fn parse_oauthbearer(response: &[u8]) -> Result<Self, SaslError> {
        let (header, rest) = Header::read(text(response)?)?;
        if matches!(header.binding, Binding::Used(_)) {
            return Err(SaslError::Form);
        }
        let token = token(rest.strip_prefix(SEPARATOR).ok_or(SaslError::Form)?)?;
        let name = header.authzid;
        Ok(Self { name, token })
    }

    pub(super) fn parse_xoauth2(response: &[u8]) -> Result<Self, SaslError> {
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

#[cfg(test)]
mod tests {
    use base64::Engine;
    use base64::engine::general_purpose::STANDARD;

    use super::*;

    #[test]
    fn rfc_7628_4_1_the_example_has_a_name_and_a_token() {
        let example = "bixhPXVzZXJAZXhhbXBsZS5jb20sAWhvc3Q9c2VydmVyLmV4YW1wbGUuY29tAXBvcnQ9MTQzAWF1dGg9QmVhcmVyIHZGOWRmdDRxbVRjMk52\
                       YjNSbGNrQmhiSFJoZG1semRHRXVZMjl0Q2c9PQEB";
        let Bearer { name, token } = Bearer::parse_oauthbearer(&STANDARD.decode(example).unwrap()).unwrap();
        assert_eq!(name, "user@example.com");
        assert_eq!(token.expose(), "vF9dft4qmTc2Nvb3RlckBhbHRhdmlzdGEuY29tCg==");
    }

    #[test]
    fn rfc_7628_3_1_other_forms_are_refused() {
        for wrong in [
            "",
            "\x01",
            "n,,auth=Bearer a\x01\x01",
            "n,,\x01auth=Bearer a",
            "n,,\x01host=a\x01\x01",
            "n,,\x01auth=Basic a\x01\x01",
            "p=tls-exporter,,\x01auth=Bearer a\x01\x01",
        ] {
            assert!(Bearer::parse_oauthbearer(wrong.as_bytes()).is_err(), "{wrong:?}");
        }
        assert!(Bearer::parse_xoauth2(b"auth=Bearer a\x01\x01").is_err());
    }
}
