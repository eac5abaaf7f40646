//! Chooses the parser for a hash: by a label such as `{SSHA}` or `{SHA256.HEX}`, or else by the prefix of the hash itself.

use crate::digest::{self, Algorithm};
use crate::{InvalidHash, Parts, crypt, encoding, memory_hard, pbkdf2, sasl};

pub(crate) fn parse(text: &str) -> Result<Parts, InvalidHash> {
    let Some((label, value)) = text.strip_prefix('{').and_then(|rest| rest.split_once('}')) else {
        return parse_by_prefix(text);
    };
    let label = label.to_ascii_uppercase();
    let (scheme, suffix) = label.split_once('.').unwrap_or((&label, ""));
    if matches!(scheme, "PLAIN" | "PLAIN-TRUNC" | "CLEAR" | "CLEARTEXT") {
        return Err(InvalidHash::Plain);
    }
    if value.starts_with(['!', '*']) {
        return Err(InvalidHash::Locked);
    }
    let decoded = match suffix {
        "" => None,
        "HEX" => Some(encoding::hex(value)?),
        "B64" | "BASE64" => Some(encoding::base64(value)?),
        _ => return Err(InvalidHash::Unsupported),
    };
    if matches!(scheme, "CRAM-MD5" | "HMAC-MD5") {
        return sasl::parse_cram_md5(decoded.map_or_else(|| encoding::hex(value), Ok)?);
    }
    // `{MD5}` is a bare digest in LDAP, and usually MD5-crypt in Dovecot.
    let content = decoded.as_deref().unwrap_or(value.as_bytes());
    let is_md5_crypt = scheme == "MD5" && content.starts_with(b"$1$") && content.len() > Algorithm::Md5.length();
    match digest::Scheme::by_label(scheme) {
        Some(digest) if !is_md5_crypt => match &decoded {
            Some(bytes) => digest.split(bytes),
            None => digest.parse(value),
        },
        _ => parse_text_scheme(scheme, str::from_utf8(content).map_err(|_| InvalidHash::Malformed)?),
    }
}

/// Parses a hash whose value is text with fields.
fn parse_text_scheme(scheme: &str, value: &str) -> Result<Parts, InvalidHash> {
    match scheme {
        // Dovecot passes these to crypt(3), which goes by the prefix even if the label names another scheme.
        "CRYPT" | "DES-CRYPT" | "MD5" | "MD5-CRYPT" | "SHA256-CRYPT" | "SHA512-CRYPT" | "BLF-CRYPT" => {
            parse_by_prefix(value)
        }
        "ARGON2" | "ARGON2I" | "ARGON2ID" => parse_by_prefix(value),
        "PBKDF2" if value.starts_with("$1$") => pbkdf2::parse_dovecot(value),
        "PBKDF2" | "PBKDF2-SHA1" => pbkdf2::parse_passlib(Algorithm::Sha1, value),
        "PBKDF2-SHA256" => pbkdf2::parse_passlib(Algorithm::Sha256, value),
        "PBKDF2-SHA512" => pbkdf2::parse_passlib(Algorithm::Sha512, value),
        "SCRAM-SHA-1" => sasl::parse_scram(Algorithm::Sha1, value),
        "SCRAM-SHA-256" => sasl::parse_scram(Algorithm::Sha256, value),
        _ => Err(InvalidHash::Unsupported),
    }
}

fn parse_by_prefix(text: &str) -> Result<Parts, InvalidHash> {
    if text.is_empty() {
        return Err(InvalidHash::Empty);
    }
    if text.starts_with(['!', '*']) {
        return Err(InvalidHash::Locked);
    }
    match text.split_once('$') {
        None => crypt::parse_des(text),
        Some(("", rest)) => parse_modular(rest),
        Some(("pbkdf2_sha1", rest)) => pbkdf2::parse_django(Algorithm::Sha1, rest),
        Some(("pbkdf2_sha256", rest)) => pbkdf2::parse_django(Algorithm::Sha256, rest),
        Some(_) => Err(InvalidHash::Unsupported),
    }
}

/// Parses `id$fields`, which follows the first `$` of a hash.
fn parse_modular(text: &str) -> Result<Parts, InvalidHash> {
    let (id, rest) = text.split_once('$').ok_or(InvalidHash::Unsupported)?;
    match id {
        "1" => crypt::parse_md5("$1$", rest),
        "apr1" => crypt::parse_md5("$apr1$", rest),
        "2a" | "2b" | "2y" => crypt::parse_bcrypt(rest),
        "5" => crypt::parse_sha256(rest),
        "6" => crypt::parse_sha512(rest),
        "7" => memory_hard::parse_scrypt(rest),
        "y" => memory_hard::parse_yescrypt(rest),
        "argon2d" => memory_hard::parse_argon2(argon2::Algorithm::Argon2d, rest),
        "argon2i" => memory_hard::parse_argon2(argon2::Algorithm::Argon2i, rest),
        "argon2id" => memory_hard::parse_argon2(argon2::Algorithm::Argon2id, rest),
        "pbkdf2" => pbkdf2::parse_passlib(Algorithm::Sha1, rest),
        "pbkdf2-sha256" => pbkdf2::parse_passlib(Algorithm::Sha256, rest),
        "pbkdf2-sha512" => pbkdf2::parse_passlib(Algorithm::Sha512, rest),
        _ => Err(InvalidHash::Unsupported),
    }
}
