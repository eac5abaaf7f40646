//! Archive errors and file faults.

use mail_model::{GroupId, LevelMark};

use crate::destination::{DestinationError, DestinationErrorKind};
use crate::key::KeyId;

/// The error of an archive operation.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ArchiveError {
    /// An operation on the backup destination failed. A retry may succeed.
    #[error(transparent)]
    Place(#[from] DestinationError),
    /// A file is missing, damaged or incomplete.
    #[error(transparent)]
    Fault(#[from] Fault),
    /// The backup destination has no label.
    #[error("there is no archive at this destination")]
    NoArchive,
    /// A new archive needs an empty backup destination.
    #[error("this destination is not empty")]
    NotEmpty,
    /// The given key differs from the key that the label names.
    #[error("the archive is sealed to the backup key {needs}, but the given key is {has}")]
    OtherKey {
        /// The key that the label names.
        needs: KeyId,
        /// The key that was given.
        has: KeyId,
    },
    /// A file is intact, but has a newer format.
    #[error("{0} was written by a newer release")]
    Newer(String),
    /// A base snapshot has a level that this release does not know.
    #[error("the backup is of {0}")]
    NewerLevel(LevelMark),
    /// A group has no base snapshot from before the requested restore point.
    #[error("the archive has no backup of group {group} from that time")]
    TooEarly {
        /// The group.
        group: GroupId,
        /// The log timestamp of the group's oldest base snapshot, in milliseconds since 1970, if there is one.
        oldest_ms: Option<u64>,
    },
    /// Files disappeared while they were being read. The error says nothing about what the archive contains.
    #[error(
        "files of the archive disappeared while they were being read: is its disk still mounted, or was that time pruned?"
    )]
    Gone,
    /// Another base snapshot of the same state already has the name that the new one needs.
    #[error("{0} exists with other contents")]
    NameTaken(String),
    /// A temporary file could not be created, written or read. The text names its directory and the cause.
    #[error("failed to use a temporary file in {0}")]
    TemporaryFile(String),
    /// A library call failed, or a task ended early.
    #[error("{0} failed")]
    Failed(&'static str),
}

/// A problem with one file.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{file} {kind}")]
pub struct Fault {
    /// The file's name in the backup destination, or its folder if the name of a missing file is unknown.
    pub file: String,
    /// What is wrong.
    pub kind: FaultKind,
}

/// The kind of a [`Fault`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FaultKind {
    /// The file does not exist.
    #[error("is missing")]
    Missing,
    /// The file is truncated.
    #[error("is cut off after {0} bytes")]
    CutOff(u64),
    /// The contents differ from what was written.
    #[error("is damaged")]
    Damaged,
    /// The checksums are valid, but the authentication tag shows that no node wrote the file.
    #[error("was not written with this backup key")]
    Forged,
    /// A base snapshot needs pieces that no intact pack holds.
    #[error("lacks {pieces} of its pieces{}", describe_missing_packs(packs))]
    LacksPieces {
        /// A lower bound on the number of missing pieces.
        pieces: u64,
        /// The packs that the base snapshot was written with and that are missing or damaged. `prune` may have replaced some of
        /// them.
        packs: Vec<String>,
    },
    /// The log has a gap that the cluster did not cause.
    #[error("lacks the entries {first} to {last}")]
    LacksEntries {
        /// The index of the first missing entry.
        first: u64,
        /// The index of the last missing entry.
        last: u64,
    },
    /// The log ends before entries that the cluster has failed to archive.
    #[error("ends early: the cluster failed to archive the entries after {0}")]
    EndsEarly(u64),
    /// The latest base snapshot lacks this many pieces of message bodies, which the cluster had lost.
    #[error("lacks pieces of message bodies that no replica had whole: {0}")]
    LacksBodies(u64),
}

fn describe_missing_packs(packs: &[String]) -> String {
    match packs {
        [] => String::new(),
        [pack] => format!(", which were in {pack}"),
        [first, others @ ..] => format!(", which were in {first} or {} other packs", others.len()),
    }
}

impl FaultKind {
    /// Returns the error for a file that has this kind of fault.
    pub(crate) fn into_error(self, file: &str) -> ArchiveError {
        self.in_file(file).into()
    }

    /// Like `into_error`, but returns a [`Fault`].
    pub(crate) fn in_file(self, file: &str) -> Fault {
        let file = file.to_owned();
        Fault { file, kind: self }
    }
}

/// Converts an error from reading a file that should exist.
pub(crate) fn map_read_error(file: &str, error: DestinationError) -> ArchiveError {
    match error.kind {
        DestinationErrorKind::NotFound => FaultKind::Missing.into_error(file),
        _ => error.into(),
    }
}

/// Separates a fault, after which work can often continue, from fatal errors.
pub(crate) fn split_fault<T>(outcome: Result<T, ArchiveError>) -> Result<Result<T, Fault>, ArchiveError> {
    match outcome {
        Ok(value) => Ok(Ok(value)),
        Err(ArchiveError::Fault(fault)) => Ok(Err(fault)),
        Err(error) => Err(error),
    }
}

/// Runs hashing, compression and encryption on a blocking thread, so that they delay no client.
pub(crate) async fn run_blocking<T: Send + 'static>(
    task: impl FnOnce() -> Result<T, ArchiveError> + Send + 'static,
) -> Result<T, ArchiveError> {
    let joined = tokio::task::spawn_blocking(task).await;
    joined.map_err(|_| ArchiveError::Failed("an archive task"))?
}
