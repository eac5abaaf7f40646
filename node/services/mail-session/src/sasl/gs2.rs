//! The header that SCRAM and OAUTHBEARER begin with, and the names in it (RFC 5801 section 4).

use mail_model::{SASL_TEXT_BYTES_MAX, SaslError};

/// The client's channel binding flag.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Binding {
    /// `n`: the client does not support channel binding.
    Unsupported,
    /// `y`: the client supports channel binding, but believes that the server does not.
    NotOffered,
    /// `p`: the client uses this type of channel binding.
    Used(String),
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Header {
    /// The header as received.
    pub(super) text: String,
    pub(super) binding: Binding,
    /// The user that the client wants to act as. May be empty.
    pub(super) authzid: String,
}

impl Header {
    /// Parses the header of a message, and returns it with the remaining text.
    pub(super) fn read(message: &str) -> Result<(Self, &str), SaslError> {
        let (flag, rest) = message.split_once(',').ok_or(SaslError::Form)?;
        let (authzid, rest) = rest.split_once(',').ok_or(SaslError::Form)?;
        let header = Self {
            text: format!("{flag},{authzid},"),
            binding: match flag {
                "n" => Binding::Unsupported,
                "y" => Binding::NotOffered,
                _ => Binding::Used(flag.strip_prefix("p=").ok_or(SaslError::Form)?.to_owned()),
            },
            authzid: match authzid {
                "" => String::new(),
                _ => parse_name(authzid.strip_prefix("a=").ok_or(SaslError::Form)?)?,
            },
        };
        Ok((header, rest))
    }
}

/// Reads a name in which `=2C` stands for a comma and `=3D` for `=`.
pub fn parse_name(text: &str) -> Result<String, SaslError> {
    if text.len() > SASL_TEXT_BYTES_MAX {
        return Err(SaslError::TooLong);
    }
    let is_escape = |rest: &str| rest.starts_with("2C") || rest.starts_with("3D");
    if text.contains('\0') || !text.split('=').skip(1).all(is_escape) {
        return Err(SaslError::Form);
    }
    Ok(text.replace("=2C", ",").replace("=3D", "="))
}
