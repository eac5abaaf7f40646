//! Parses the DSN parameters of MAIL and RCPT (RFC 3461 4).
//!
//! Invariant: every returned string is printable ASCII.

use mail_model::{Notify, Returned};

use super::BadCommand;
use crate::limits::{ENVELOPE_ID_BYTES_MAX, ORIGINAL_RECIPIENT_BYTES_MAX};

/// Sets a parameter, which may appear only once.
pub(super) fn set<T>(parameter: &mut Option<T>, value: Option<T>) -> Result<(), BadCommand> {
    if parameter.is_some() || value.is_none() {
        return Err(BadCommand::ParameterValue);
    }
    *parameter = value;
    Ok(())
}

/// Parses the value of `RET`.
pub(super) fn parse_ret(value: &[u8]) -> Option<Returned> {
    match value.to_ascii_uppercase().as_slice() {
        b"FULL" => Some(Returned::Full),
        b"HDRS" => Some(Returned::Header),
        _ => None,
    }
}

/// Parses the value of `ENVID`.
pub(super) fn parse_envid(value: &[u8]) -> Option<String> {
    decode_xtext(value).filter(|id| id.is_ascii() && value.len() <= ENVELOPE_ID_BYTES_MAX)
}

/// Parses the value of `NOTIFY`.
pub(super) fn parse_notify(value: &[u8]) -> Option<Notify> {
    let mut notify = Notify::default();
    if value.eq_ignore_ascii_case(b"NEVER") {
        return Some(notify);
    }
    for word in value.to_ascii_uppercase().split(|byte| *byte == b',') {
        match word {
            b"SUCCESS" => notify.success = true,
            b"FAILURE" => notify.failure = true,
            b"DELAY" => notify.delay = true,
            _ => return None,
        }
    }
    Some(notify)
}

/// Parses the value of `ORCPT`. A UTF-8 address is converted to the ASCII form that every server accepts (RFC 6533 3), regardless
/// of its declared type.
pub(super) fn parse_orcpt(value: &[u8]) -> Option<String> {
    let text = decode_xtext(value).filter(|_| value.len() <= ORIGINAL_RECIPIENT_BYTES_MAX)?;
    let (kind, address) = text.split_once(';')?;
    let is_kind = !kind.is_empty() && kind.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
    if !is_kind || address.is_empty() {
        return None;
    }
    if address.is_ascii() {
        return Some(text);
    }
    let escape_char = |letter: char| {
        if letter.is_ascii_graphic() && !matches!(letter, '+' | '=') {
            letter.to_string()
        } else {
            format!("\\x{{{:X}}}", u32::from(letter))
        }
    };
    let text = format!("utf-8;{}", address.chars().map(escape_char).collect::<String>());
    (text.len() <= ORIGINAL_RECIPIENT_BYTES_MAX).then_some(text)
}

/// Decodes xtext. Returns `None` unless the result is text without control characters.
fn decode_xtext(xtext: &[u8]) -> Option<String> {
    let mut bytes = xtext.iter().copied();
    let mut text = Vec::new();
    while let Some(byte) = bytes.next() {
        let mut digit = || char::from(bytes.next()?).to_digit(16);
        text.push(match byte {
            b'+' => u8::try_from(digit()? << 4 | digit()?).ok()?,
            byte => byte,
        });
    }
    let text = String::from_utf8(text).ok()?;
    (!text.is_empty() && !text.contains(char::is_control)).then_some(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn texts_are_decoded_and_stay_one_line_of_ascii() {
        for (value, expected) in [
            ("rfc822;Ann+2Bx@a.org", Some("rfc822;Ann+x@a.org")),
            ("utf-8;\\x{E4}@a.org", Some("utf-8;\\x{E4}@a.org")),
            ("utf-8;ä@a.org", Some("utf-8;\\x{E4}@a.org")),
            ("rfc822;+C3+A4@a.org", Some("utf-8;\\x{E4}@a.org")),
            ("rfc822;a+0D+0ARSET", None),
            ("rfc822;a+4", None),
            ("rfc822;", None),
            ("ann@a.org", None),
            ("a+20b;c", None),
        ] {
            assert_eq!(parse_orcpt(value.as_bytes()).as_deref(), expected, "{value}");
        }
        assert_eq!(parse_orcpt(format!("rfc822;{}", "x".repeat(500)).as_bytes()), None);
        assert_eq!(parse_envid(b"a+20b").as_deref(), Some("a b"));
        for bad in ["", "a+0A", "+C3+A4", &"x".repeat(101)] {
            assert_eq!(parse_envid(bad.as_bytes()), None, "{bad}");
        }
    }

    #[test]
    fn notify_never_cannot_be_combined_with_other_values() {
        assert_eq!(parse_notify(b"never"), Some(Notify::default()));
        let both = parse_notify(b"Success,DELAY").unwrap();
        assert!(both.success && both.delay && !both.failure);
        for bad in ["", "NEVER,SUCCESS", "SUCCESS,", "ALWAYS"] {
            assert_eq!(parse_notify(bad.as_bytes()), None, "{bad}");
        }
    }
}
