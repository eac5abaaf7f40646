//! Errors in a script, and the failure of a run.

use crate::action::Source;

/// A place in a script. Both numbers start at 1, and columns count characters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Position {
    /// The line.
    pub line: u32,
    /// The column.
    pub column: u32,
}

impl Position {
    pub(crate) const START: Self = Self { line: 1, column: 1 };

    pub(crate) fn error(self, cause: impl Into<String>) -> Error {
        Error {
            position: self,
            cause: cause.into(),
        }
    }
}

/// Why a script is invalid. Mail clients find the line by the words `line N:`.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {}: {cause} (column {})", position.line, position.column)]
pub struct Error {
    /// Where the error is.
    pub position: Position,
    /// What is wrong.
    pub cause: String,
}

/// Why a script has failed, or a command was skipped.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{at}: {cause}")]
pub struct Failure {
    /// The command that has failed.
    pub at: Source,
    /// What is wrong.
    pub cause: String,
    /// Whether the script has used up its steps.
    pub is_out_of_steps: bool,
}

/// Quotes text from a script or a message for an error or a log: on one line, and not too long.
pub(crate) fn quoted(text: &str) -> String {
    let shown = &text[..text.floor_char_boundary(80)];
    format!("{shown:?}{}", if shown.len() < text.len() { "..." } else { "" })
}
