//! The identity file, which says which shelf a directory is. It is read before anything else.
//!
//! Invariants
//! - Opening never creates an identity: an empty mount point, where a disk failed to mount, stays empty and is refused. Only a
//!   directory that an administrator has [`reserve`]d becomes a shelf.
//! - The identity file is renamed into place last, so a directory that has an identity file is a complete shelf.
//! - The file is rewritten only to raise its format, which locks out older releases.
//! - The file holds two copies of the identity, and either one is enough.

use std::fs::{self, DirBuilder, File};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use bytes::Bytes;
use mail_model::{ClusterId, NodeId, ShelfId};
use minicbor::{Decode, Encode};
use nix::errno::Errno;
use nix::fcntl::{Flock, FlockArg};

use crate::clean_stop;
use crate::crashsafe;
use crate::error::{ErrorClass, ShelfError, ShelfLabel};
use crate::record;

const FILE: &str = "holdfast-shelf";
const UNFINISHED_FILE: &str = "holdfast-shelf.new";
/// The name of the database directory inside the shelf's directory.
pub(crate) const DATABASE: &str = "db";
/// The name of the search index's directory, beside the database.
pub const INDEX_DIR: &str = "index";
/// The file that identifies the fast directory of a shelf (`fast_disk.rs`).
pub(crate) const FAST_DIR_FILE: &str = "holdfast-database";

/// The format version of everything else on the shelf. It is raised when an older release must not touch the shelf.
///
/// | format | what is new |
/// |---|---|
/// | 1 | all that release 66f3db8 knows |
/// | 2 | the file `level`: releases that do not check it must not open the shelf |
/// | 3 | the database is in a fast directory. Other shelves stay at format 2 |
const FORMAT: u32 = 2;
const PAIRED_FORMAT: u32 = 3;

/// A value that a shelf shares only with its fast directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(transparent)]
pub(crate) struct Pairing(#[cbor(n(0), with = "minicbor::bytes")] pub(crate) [u8; 16]);

/// The ids of a shelf and of its owner.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ShelfIdentity {
    /// The cluster.
    pub cluster: ClusterId,
    /// The node of that cluster.
    pub node: NodeId,
    /// The shelf itself.
    pub shelf: ShelfId,
}

#[derive(Encode, Decode)]
struct IdentityRecord {
    #[n(0)]
    format: u32,
    #[cbor(n(1), with = "minicbor::bytes")]
    cluster: [u8; 16],
    #[cbor(n(2), with = "minicbor::bytes")]
    node: [u8; 16],
    #[cbor(n(3), with = "minicbor::bytes")]
    shelf: [u8; 16],
    #[n(4)]
    pairing: Option<Pairing>,
}

/// The path of a shelf's identity file.
pub(crate) fn path(dir: &Path) -> PathBuf {
    dir.join(FILE)
}

/// Whether `dir` looks like a shelf, or like the fast directory of one: a bare mount point does not.
#[must_use]
pub fn exists(dir: &Path) -> bool {
    dir.join(FILE).is_file() || dir.join(FAST_DIR_FILE).is_file()
}

/// The pairing of the shelf in `dir`, if its database is in a fast directory.
pub(crate) fn pairing(label: &ShelfLabel, dir: &Path) -> Result<Option<Pairing>, ShelfError> {
    Ok(read_record(label, dir)?.pairing)
}

/// Reads the identity of the shelf in `dir`.
///
/// # Errors
/// `Refused` if there is no identity, `Newer` if its format is newer, `Medium` if it is damaged, or an I/O error.
pub fn read(label: &ShelfLabel, dir: &Path) -> Result<ShelfIdentity, ShelfError> {
    let record = read_record(label, dir)?;
    Ok(ShelfIdentity {
        cluster: ClusterId(record.cluster),
        node: NodeId(record.node),
        shelf: ShelfId(record.shelf),
    })
}

fn read_record(label: &ShelfLabel, dir: &Path) -> Result<IdentityRecord, ShelfError> {
    const READ: &str = "read identity";
    let refused = |detail: String| ShelfError::new(label, ErrorClass::Refused, READ, detail);
    let bytes = crashsafe::read_file(dir, FILE);
    let bytes = bytes.map_err(|error| match error.kind() {
        std::io::ErrorKind::NotFound => refused(format!("{} is not there: is its disk mounted?", dir.display())),
        _ => ShelfError::io(label, READ, dir.display(), &error),
    })?;
    let Some(bytes) = bytes else {
        let dir_name = dir.display();
        return Err(refused(
            match fs::read_dir(dir).map(|mut names| names.next().is_none()) {
                Ok(true) => format!("{dir_name} is empty: is its disk mounted?"),
                _ => format!("{dir_name} has no file {FILE}, so it is not a shelf"),
            },
        ));
    };
    let record: IdentityRecord = unseal(label, READ, &Bytes::from(bytes))?;
    if record.format > PAIRED_FORMAT {
        let detail = format_args!(
            "the shelf has format {}, this release supports {PAIRED_FORMAT}: install a newer release",
            record.format
        );
        return Err(ShelfError::new(label, ErrorClass::Newer, READ, detail));
    }
    Ok(record)
}

/// Decodes either of the two copies in the file, or the single copy that older releases wrote.
fn unseal(label: &ShelfLabel, operation: &'static str, bytes: &Bytes) -> Result<IdentityRecord, ShelfError> {
    record::unseal_either(label, operation, FILE.as_bytes(), bytes)
        .or_else(|_| record::unseal_record(label, operation, FILE.as_bytes(), bytes))
}

/// Checks that the shelf in `dir` belongs to this node.
pub(crate) fn check(
    label: &ShelfLabel,
    dir: &Path,
    cluster: ClusterId,
    node: NodeId,
) -> Result<ShelfIdentity, ShelfError> {
    let identity = read(label, dir)?;
    let refused = |what| {
        let detail = format_args!("{} belongs to another {what}", dir.display());
        Err(ShelfError::new(label, ErrorClass::Refused, "check identity", detail))
    };
    if identity.cluster != cluster {
        return refused("cluster");
    }
    if identity.node != node {
        return refused("node");
    }
    Ok(identity)
}

/// An exclusive lock on a shelf, against this process and others. Dropping it unlocks.
pub(crate) struct ShelfLock {
    /// The locked identity file. If this opening replaced the file, also the old file, which another process may just have
    /// opened. Empty if the file system has no locks; the database has its own lock.
    files: Vec<Flock<File>>,
}

/// Locks the shelf in `dir`.
pub(crate) fn lock(label: &ShelfLabel, dir: &Path) -> Result<ShelfLock, ShelfError> {
    const LOCK: &str = "lock shelf";
    let locked = File::open(path(dir)).and_then(lock_file);
    match locked {
        Ok(file) => Ok(ShelfLock {
            files: file.into_iter().collect(),
        }),
        Err(error) if error.kind() == std::io::ErrorKind::WouldBlock => {
            let detail = format_args!("{} is in use: something else holds its lock", dir.display());
            Err(ShelfError::new(label, ErrorClass::Refused, LOCK, detail))
        }
        Err(error) => Err(ShelfError::io(label, LOCK, dir.display(), &error)),
    }
}

/// Locks the file. Returns `None` if the file system has no locks.
fn lock_file(file: File) -> std::io::Result<Option<Flock<File>>> {
    match Flock::lock(file, FlockArg::LockExclusiveNonblock) {
        Ok(file) => Ok(Some(file)),
        Err((_, Errno::ENOLCK | Errno::EOPNOTSUPP | Errno::ENOSYS | Errno::EBADF)) => Ok(None),
        Err((_, error)) => Err(error.into()),
    }
}

/// Raises the identity of an opened shelf to the current format, so that older releases refuse the shelf.
pub(crate) fn raise_format(label: &ShelfLabel, dir: &Path, lock: &mut ShelfLock) -> Result<(), ShelfError> {
    let stored = read_record(label, dir)?;
    if stored.format >= FORMAT {
        return Ok(());
    }
    let raised = IdentityRecord {
        format: FORMAT,
        ..stored
    };
    rewrite(label, dir, &raised, lock)
}

/// Records that the shelf's database is in the fast directory with this pairing.
pub(crate) fn pair(label: &ShelfLabel, dir: &Path, pairing: Pairing, lock: &mut ShelfLock) -> Result<(), ShelfError> {
    let paired = IdentityRecord {
        format: PAIRED_FORMAT,
        pairing: Some(pairing),
        ..read_record(label, dir)?
    };
    rewrite(label, dir, &paired, lock)
}

/// Extends the shelf's `lock` to the new file before that file is renamed into place.
fn rewrite(label: &ShelfLabel, dir: &Path, raised: &IdentityRecord, lock: &mut ShelfLock) -> Result<(), ShelfError> {
    let bytes = record::seal_twice(FILE.as_bytes(), raised);
    let locked = crashsafe::write_file_verified(dir, FILE, &bytes, lock_file);
    lock.files
        .extend(locked.map_err(|error| ShelfError::io(label, "raise format", dir.display(), &error))?);
    tracing::info!(shelf = %label.name, format = raised.format, "older releases cannot use this shelf any more");
    Ok(())
}

/// Durably marks an empty directory for a new shelf, which [`crate::init`] then creates. Creates the directory, but not its
/// parents.
///
/// # Errors
/// `Refused` if the directory is not empty, or an I/O error.
pub fn reserve(label: &ShelfLabel, dir: &Path) -> Result<(), ShelfError> {
    match DirBuilder::new().mode(0o700).create(dir) {
        Err(error) if error.kind() != std::io::ErrorKind::AlreadyExists => {
            Err(ShelfError::io(label, "make directory", dir.display(), &error))
        }
        // An `init` may be running in this directory, so nothing is removed or rewritten.
        _ if is_reserved(dir) => Ok(()),
        _ => mark_unfinished(label, dir),
    }
}

/// Checks that `dir` is empty or missing, as [`reserve`] requires. Changes nothing.
///
/// # Errors
/// The same as for [`reserve`].
pub fn check_reservable(label: &ShelfLabel, dir: &Path) -> Result<(), ShelfError> {
    if exists(dir) {
        let detail = format_args!("{} has a shelf already", dir.display());
        return Err(ShelfError::new(label, ErrorClass::Refused, INIT, detail));
    }
    if dir.exists() { check_empty(label, dir) } else { Ok(()) }
}

/// Whether `dir` is reserved for a shelf that is not created yet.
#[must_use]
pub fn is_reserved(dir: &Path) -> bool {
    dir.join(UNFINISHED_FILE).is_file() && !exists(dir)
}

const INIT: &str = "init shelf";

/// Records that an `init` has begun, and removes the database of an earlier `init`.
pub(crate) fn begin(label: &ShelfLabel, dir: &Path) -> Result<(), ShelfError> {
    mark_unfinished(label, dir)?;
    match fs::remove_dir_all(dir.join(DATABASE)) {
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => {
            Err(ShelfError::io(label, INIT, dir.display(), &error))
        }
        _ => Ok(()),
    }
}

fn mark_unfinished(label: &ShelfLabel, dir: &Path) -> Result<(), ShelfError> {
    check_empty(label, dir)?;
    crashsafe::write_file(dir, UNFINISHED_FILE, b"").map_err(|error| ShelfError::io(label, INIT, dir.display(), &error))
}

/// Checks that the directory is empty, except for leftovers of an unfinished `init` and `lost+found`, which every ext4 mount
/// point has.
fn check_empty(label: &ShelfLabel, dir: &Path) -> Result<(), ShelfError> {
    let io = |error: std::io::Error| ShelfError::io(label, INIT, dir.display(), &error);
    let mut names = Vec::new();
    for entry in fs::read_dir(dir).map_err(io)? {
        names.push(entry.map_err(io)?.file_name());
    }
    let names: Vec<String> = names.iter().map(|name| name.to_string_lossy().into_owned()).collect();
    let is_unfinished = names.iter().any(|name| name == UNFINISHED_FILE);
    // Also accept the temporary files of these names.
    let is_allowed = |name: &&String| match name.strip_suffix(".tmp").unwrap_or(name) {
        "lost+found" | UNFINISHED_FILE => true,
        // The file itself means that the directory has the database of a shelf.
        FAST_DIR_FILE => name.ends_with(".tmp"),
        DATABASE | clean_stop::FILE => is_unfinished,
        _ => false,
    };
    if let Some(other) = names.iter().find(|name| !is_allowed(name)) {
        let detail = format_args!("{} is not empty: it has {other}", dir.display());
        return Err(ShelfError::new(label, ErrorClass::Refused, INIT, detail));
    }
    Ok(())
}

/// Removes the mark that [`reserve`] has left in a fast directory.
pub(crate) fn end_reservation(dir: &Path) -> std::io::Result<()> {
    crashsafe::remove_file(dir, UNFINISHED_FILE)
}

/// Writes the identity, which makes the directory a shelf.
pub(crate) fn finish(label: &ShelfLabel, dir: &Path, identity: &ShelfIdentity) -> Result<(), ShelfError> {
    let record = IdentityRecord {
        format: FORMAT,
        cluster: identity.cluster.0,
        node: identity.node.0,
        shelf: identity.shelf.0,
        pairing: None,
    };
    let bytes = record::seal_twice(FILE.as_bytes(), &record);
    crashsafe::write_file(dir, UNFINISHED_FILE, &bytes)
        .and_then(|()| crashsafe::rename(dir, &dir.join(UNFINISHED_FILE), &dir.join(FILE)))
        .map_err(|error| ShelfError::io(label, "init shelf", dir.display(), &error))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repeated_reserve_does_not_touch_a_database_being_created() {
        let (label, dir) = (ShelfLabel::new("a", 0), tempfile::tempdir().unwrap());
        check_reservable(&label, dir.path()).unwrap();
        assert!(!is_reserved(dir.path()));
        reserve(&label, dir.path()).unwrap();
        fs::create_dir(dir.path().join(DATABASE)).unwrap();
        reserve(&label, dir.path()).unwrap();
        assert!(is_reserved(dir.path()) && dir.path().join(DATABASE).exists());
    }
}
