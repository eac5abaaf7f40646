//! Archive errors and file faults.

use mail_model::{GroupId, LevelMark};

use crate::key::KeyId;
use crate::place::{PlaceError, PlaceErrorKind};

/// The error of an archive operation.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ArchiveError {
    /// An operation on the place failed. A retry may succeed.
    #[error(transparent)]
    Place(#[from] PlaceError),
    /// A file is missing, damaged or incomplete.
    #[error(transparent)]
    Fault(#[from] Fault),
    /// The place has no label.
    #[error("there is no archive in this place")]
    NoArchive,
    /// A new archive needs an empty place.
    #[error("this place is not empty")]
    NotEmpty,
    /// The key is not the one that the label names.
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
    /// A base is of a level that this program does not know.
    #[error("the backup is of {0}")]
    NewerLevel(LevelMark),
    /// A group has no base from before the wanted moment.
    #[error("the archive has no backup of group {group} from that time")]
    TooEarly {
        /// The group.
        group: GroupId,
        /// Log time of its oldest base, in milliseconds since 1970, if it has one.
        oldest_ms: Option<u64>,
    },
    /// Files disappeared while they were being read. This does not show what the archive contains.
    #[error("files of the archive went away while they were read: is its disk still mounted, or was that time pruned?")]
    Gone,
    /// The name that a new base needs is taken by another base of the same state.
    #[error("{0} exists with other contents")]
    NameTaken(String),
    /// A library call failed, or a task ended early.
    #[error("{0} failed")]
    Failed(&'static str),
}

/// A problem with one file.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{file} {flaw}")]
pub struct Fault {
    /// The file's name in the place, or its folder if the name of a missing file is unknown.
    pub file: String,
    /// What is wrong.
    pub flaw: Flaw,
}

/// The kind of a [`Fault`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Flaw {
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
    /// A base needs pieces that no intact pack holds.
    #[error("lacks {pieces} of its pieces{}", describe_missing_packs(packs))]
    LacksPieces {
        /// How many, at least.
        pieces: u64,
        /// The packs that the base was written with and that are missing or damaged. `prune` may have replaced some of them.
        packs: Vec<String>,
    },
    /// The log has a gap that the cluster did not cause.
    #[error("lacks the entries {first} to {last}")]
    LacksEntries {
        /// The index of the first one.
        first: u64,
        /// The index of the last one.
        last: u64,
    },
    /// The log ends before entries that the cluster has failed to archive.
    #[error("ends early: the cluster failed to archive the entries after {0}")]
    EndsEarly(u64),
    /// The latest base lacks this many pieces of message bodies, which the cluster had lost.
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

impl Flaw {
    /// The error of a file that has this flaw.
    pub(crate) fn into_error(self, file: &str) -> ArchiveError {
        self.in_file(file).into()
    }

    /// Like `into_error`, but returns a [`Fault`].
    pub(crate) fn in_file(self, file: &str) -> Fault {
        let file = file.to_owned();
        Fault { file, flaw: self }
    }
}

/// Converts an error from reading a file that should exist.
pub(crate) fn map_read_error(file: &str, error: PlaceError) -> ArchiveError {
    match error.kind {
        PlaceErrorKind::NotFound => Flaw::Missing.into_error(file),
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
    work: impl FnOnce() -> Result<T, ArchiveError> + Send + 'static,
) -> Result<T, ArchiveError> {
    let done = tokio::task::spawn_blocking(work).await;
    done.map_err(|_| ArchiveError::Failed("an archive task"))?
}
