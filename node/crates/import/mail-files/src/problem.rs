//! Reports of what could not be read, or was read with a change.

use std::collections::VecDeque;
use std::fmt;
use std::path::{Path, PathBuf};

/// Something that the person who imports has to know.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The file or directory.
    pub path: PathBuf,
    /// The position in the file, in bytes.
    pub offset: Option<u64>,
    /// What is wrong.
    pub detail: String,
    /// Whether mail may be missing. Otherwise this is a note, for example about a dropped keyword.
    pub is_loss: bool,
}

impl Problem {
    pub(crate) fn loss(path: &Path, detail: impl fmt::Display) -> Self {
        Self {
            path: path.to_owned(),
            offset: None,
            detail: detail.to_string(),
            is_loss: true,
        }
    }

    pub(crate) fn note(path: &Path, detail: impl fmt::Display) -> Self {
        Self {
            is_loss: false,
            ..Self::loss(path, detail)
        }
    }

    pub(crate) fn at(self, offset: u64) -> Self {
        Self {
            offset: Some(offset),
            ..self
        }
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // The owner of the mailbox chose the file names, and the administrator's terminal shows them.
        let path = self.path.to_string_lossy().replace(char::is_control, "?");
        match self.offset {
            Some(offset) => write!(f, "{path}, byte {offset}: {}", self.detail),
            None => write!(f, "{path}: {}", self.detail),
        }
    }
}

impl std::error::Error for Problem {}

/// The problems that a reader has found and not yet returned.
pub(crate) type Problems = VecDeque<Problem>;
