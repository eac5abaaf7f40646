//! The faults that a test can inject.

use std::time::Duration;

use nix::errno::Errno;

use super::call::Call;
use super::file_kind::FileKind;

/// A fault that lasts until it is ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// Every call fails.
    LinkCut(LinkError),
    /// The link is up for a while, then cut for a while, and so on.
    Flapping {
        /// Duration of each up phase. The link starts up.
        up: Duration,
        /// Duration of each down phase.
        down: Duration,
        /// The error that calls get while the link is cut.
        error: LinkError,
    },
    /// Calls get no answer.
    Hang {
        /// The affected calls.
        calls: Calls,
        /// The duration from the injection on; `None` means forever.
        duration: Option<Duration>,
    },
    /// Each call takes longer.
    Slow {
        /// The affected calls.
        calls: Calls,
        /// The added delay.
        delay: Duration,
    },
    /// Directory listings are wrong.
    Listings(Listing),
    /// Files that exist are not found by name.
    Missing {
        /// One name in this many is hidden, the same names every time.
        one_in: u32,
    },
    /// A read returns data with one flipped bit; the file is intact.
    FlippedReads {
        /// The affected files.
        files: Files,
        /// One read in this many is affected.
        one_in: u32,
    },
    /// A bit of a write is flipped before it reaches the file.
    FlippedWrites {
        /// The affected files.
        files: Files,
        /// One write in this many is affected.
        one_in: u32,
    },
    /// A read returns half of what was asked for.
    ShortReads {
        /// One read in this many is affected.
        one_in: u32,
    },
    /// No free space is left.
    Full,
    /// The file system is read-only, as some become automatically after an error.
    ReadOnly,
    /// Access by name is denied. Open files still work.
    NoPermission,
    /// Syncs report success but make nothing durable.
    LyingSyncs,
    /// The file system cannot make such links.
    NoLinks(Links),
}

/// The kinds of links that are not supported.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Links {
    /// Symbolic links.
    Symbolic,
    /// Symbolic and hard links.
    Any,
}

/// One injection of a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FaultId(pub(super) u64);

/// The error that calls get while the link is cut.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkError {
    /// ENOTCONN, as from a file server that is gone.
    NotConnected,
    /// EIO, as from a device that is gone.
    Io,
    /// ESTALE, as from a file server that no longer knows the handle.
    Stale,
}

impl LinkError {
    pub(super) fn errno(self) -> Errno {
        match self {
            Self::NotConnected => Errno::ENOTCONN,
            Self::Io => Errno::EIO,
            Self::Stale => Errno::ESTALE,
        }
    }
}

/// Selects the calls that a fault affects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Calls {
    /// All calls.
    All,
    /// Syncs of files and directories.
    Syncs,
}

impl Calls {
    pub(super) fn include(self, call: Call) -> bool {
        match self {
            Self::All => true,
            Self::Syncs => call == Call::Sync,
        }
    }
}

/// Selects the files that a fault affects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Files {
    /// All files.
    All,
    /// Files of one kind.
    Of(FileKind),
}

impl Files {
    pub(super) fn include(self, kind: FileKind) -> bool {
        match self {
            Self::All => true,
            Self::Of(wanted) => kind == wanted,
        }
    }
}

/// How directory listings are wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Listing {
    /// Listings have no entries.
    Empty,
    /// Names in listings have wrong letters.
    Garbled,
    /// One name is omitted: the one at this index in alphabetical order, modulo the number of names.
    Without(usize),
}
