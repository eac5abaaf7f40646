//! Normalizes names and descriptions before they are proposed. `apply` checks only their length, so these rules may change.

use unicode_normalization::UnicodeNormalization;

use crate::limits::PERSON_TEXT_BYTES_MAX;

/// Why a name or a description cannot be stored.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct InvalidText(String);

/// Whether a character could forge a line, or change how the rest of one is shown.
#[must_use]
pub fn is_control(letter: char) -> bool {
    letter.is_control() || matches!(letter, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Normalizes a name or a description. `what` names it in the error.
///
/// # Errors
/// When the text is too long, or has a control character.
pub fn checked_text(what: &str, text: &str) -> Result<String, InvalidText> {
    // A Mac and a web page spell the same name with other code points.
    let text: String = text.replace('\u{a0}', " ").nfc().collect();
    if text.len() > PERSON_TEXT_BYTES_MAX {
        return Err(InvalidText(format!(
            "the {what} has more than {PERSON_TEXT_BYTES_MAX} bytes"
        )));
    }
    if text.contains(is_control) {
        return Err(InvalidText(format!(
            "the {what} contains a line break or a control character"
        )));
    }
    Ok(text)
}

/// Checks a field of a line of passwd. It is not normalized, because a path is compared byte for byte.
///
/// # Errors
/// See [`checked_text`]. Also when the text has a colon.
pub fn passwd_field(what: &str, text: &str) -> Result<String, InvalidText> {
    checked_text(what, text)?;
    if text.contains(':') {
        Err(InvalidText(format!("the {what} contains a colon")))
    } else {
        Ok(text.to_owned())
    }
}

/// Like [`passwd_field`], for an absolute path or an empty text.
///
/// # Errors
/// Also when the path is relative.
pub fn passwd_path(what: &str, text: &str) -> Result<String, InvalidText> {
    if text.is_empty() || text.starts_with('/') {
        passwd_field(what, text)
    } else {
        Err(InvalidText(format!("the {what} does not begin with a slash")))
    }
}

/// Normalizes the name of a team or an application. LDAP ignores outer and repeated blanks, so a name has none.
///
/// # Errors
/// See [`checked_text`].
pub fn entry_name(text: &str) -> Result<String, InvalidText> {
    Ok(Vec::from_iter(checked_text("name", text)?.split_whitespace()).join(" "))
}
