//! Names of Sieve scripts (RFC 5804 1.6).

use std::fmt;

use minicbor::{Decode, Encode};

use crate::limits::SCRIPT_NAME_BYTES_MAX;

/// A string that is not the name of a script.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the name of a script has 1 to {SCRIPT_NAME_BYTES_MAX} bytes, and no control characters")]
pub struct InvalidScriptName;

/// The name of a script. Letter case matters.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(transparent)]
pub struct ScriptName(#[n(0)] String);

impl ScriptName {
    /// Checks a name.
    ///
    /// # Errors
    /// Fails if `text` is empty, too long, or has a control character or a line separator.
    pub fn new(text: &str) -> Result<Self, InvalidScriptName> {
        let is_forbidden = |letter: char| letter.is_control() || matches!(letter, '\u{2028}' | '\u{2029}');
        if text.is_empty() || text.len() > SCRIPT_NAME_BYTES_MAX || text.contains(is_forbidden) {
            Err(InvalidScriptName)
        } else {
            Ok(Self(text.to_owned()))
        }
    }

    /// The name.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for ScriptName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}
