//! File system calls, classified as finely as the faults need.

use std::ops::Range;
use std::path::PathBuf;

use super::fault::Links;
use super::file_kind::FileKind;

/// A kind of call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Call {
    /// A name is looked up in its directory. This precedes every call that uses a name.
    Lookup,
    /// A file's type, length and owner are read.
    Attributes,
    /// A file is opened for reading.
    Open,
    /// A file is opened for writing.
    OpenForWriting,
    /// A directory is listed.
    List,
    /// An open file is read.
    Read,
    /// An open file is written.
    Write,
    /// Space is reserved for an open file.
    Allocate,
    /// Length, mode or times are set.
    SetAttributes,
    /// A file, directory or link is created.
    Create,
    /// A file or directory is unlinked.
    Remove,
    /// A file or directory is renamed.
    Rename,
    /// A file or directory is made durable.
    Sync,
    /// The free space is queried.
    Space,
}

impl Call {
    /// Whether the call uses a name rather than an open file.
    pub(super) fn is_by_name(self) -> bool {
        matches!(
            self,
            Self::Lookup | Self::Open | Self::OpenForWriting | Self::List | Self::Create | Self::Remove | Self::Rename
        )
    }

    /// Whether the call modifies the file system.
    pub(super) fn is_mutating(self) -> bool {
        matches!(
            self,
            Self::OpenForWriting
                | Self::Write
                | Self::Allocate
                | Self::SetAttributes
                | Self::Create
                | Self::Remove
                | Self::Rename
        )
    }

    /// Whether the call consumes disk space.
    pub(super) fn consumes_space(self) -> bool {
        matches!(self, Self::Write | Self::Allocate | Self::Create)
    }
}

/// A call and its target.
#[derive(Clone, Debug)]
pub struct CallInfo {
    pub(super) call: Call,
    pub(super) kind: FileKind,
    /// Relative to the mount point.
    pub(super) path: PathBuf,
    /// The byte range of a read, or the start offset of a page of a listing.
    pub(super) range: Option<Range<u64>>,
    /// For a call that creates a link: the narrowest [`Links`] restriction that rejects it.
    pub(super) link: Option<Links>,
}

impl CallInfo {
    pub fn new(call: Call, path: PathBuf) -> Self {
        let kind = FileKind::of(&path);
        Self {
            call,
            kind,
            path,
            range: None,
            link: None,
        }
    }
}
