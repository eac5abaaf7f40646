//! Shelf errors, and the classification of operating system and RocksDB errors.
//!
//! Invariants
//! - A class is a first interpretation of one error. A verdict on the disk requires probes (DESIGN D9).
//! - An error is cheap to clone, since one failed sync is reported to every caller that waits for it.

use std::io;
use std::path::Path;
use std::sync::Arc;

use nix::errno::Errno;

/// Identifies the shelf, and the opening of it, that an error comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShelfLabel {
    /// The name that the operator gave it.
    pub name: Arc<str>,
    /// Counts the openings within this process, so that late errors from an abandoned opening can be recognized.
    pub epoch: u64,
}

impl ShelfLabel {
    /// A label for one opening of the shelf `name`.
    #[must_use]
    pub fn new(name: &str, epoch: u64) -> Self {
        Self {
            name: name.into(),
            epoch,
        }
    }
}

/// The likely cause of an error.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ErrorClass {
    /// The connection to the disk is broken: not connected, no such device, timed out.
    Link,
    /// Bytes cannot be read, or are not what was written. Whether the disk or its link is at fault is not known yet.
    Medium,
    /// No space or quota is left.
    Full,
    /// The operating system denies access: permissions, or a read-only file system.
    Permission,
    /// The shelf timed out, or its queue is full.
    Stalled,
    /// This is the wrong shelf, or it is in use, or the system is out of file descriptors or memory.
    Refused,
    /// Data, or a whole shelf, that only a newer release can read. The data is valid, and is left unchanged.
    Newer,
    /// The shelf was closed, or has failed before; the detail says why.
    Closed,
    /// A memory-only read missed. The caller must read from the disk.
    NotInMemory,
    /// None of the above: a bug in this program.
    Bug,
}

impl ErrorClass {
    /// A short name for metrics and traces.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Link => "link",
            Self::Medium => "medium",
            Self::Full => "full",
            Self::Permission => "permission",
            Self::Stalled => "stalled",
            Self::Refused => "refused",
            Self::Newer => "newer",
            Self::Closed => "closed",
            Self::NotInMemory => "not in memory",
            Self::Bug => "bug",
        }
    }

    /// The class of an error of the operating system.
    #[must_use]
    pub fn from_io(error: &io::Error) -> Self {
        if let Some(code) = error.raw_os_error() {
            return Self::from_errno(Errno::from_raw(code));
        }
        match error.kind() {
            io::ErrorKind::PermissionDenied | io::ErrorKind::ReadOnlyFilesystem => Self::Permission,
            io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => Self::Full,
            io::ErrorKind::NotConnected | io::ErrorKind::TimedOut | io::ErrorKind::StaleNetworkFileHandle => Self::Link,
            io::ErrorKind::UnexpectedEof | io::ErrorKind::InvalidData => Self::Medium,
            _ => Self::Bug,
        }
    }

    /// The class of an error number. EIO counts as medium: buffered I/O flattens most causes to it.
    fn from_errno(errno: Errno) -> Self {
        use Errno as E;
        match errno {
            E::ENOSPC | E::EDQUOT => Self::Full,
            E::EACCES | E::EPERM | E::EROFS => Self::Permission,
            E::ENOTCONN | E::ENODEV | E::ENXIO | E::ETIMEDOUT | E::ENOLINK | E::ESTALE | E::ESHUTDOWN => Self::Link,
            E::EHOSTDOWN | E::EHOSTUNREACH | E::ENETUNREACH | E::ECONNRESET | E::ECONNABORTED => Self::Link,
            E::EIO | E::ENODATA | E::EILSEQ | E::EREMOTEIO | E::EBADMSG | E::EUCLEAN => Self::Medium,
            // The last three are resource limits of this machine, not disk problems.
            E::EAGAIN | E::EBUSY | E::EMFILE | E::ENFILE | E::ENOMEM => Self::Refused,
            _ => Self::Bug,
        }
    }

    /// The class of a RocksDB error, from its kind and from the text that the operating system put into its message.
    #[cfg(feature = "rocksdb")]
    pub(crate) fn from_rocks(error: &rocksdb::Error) -> Self {
        use rocksdb::ErrorKind as K;
        match error.kind() {
            K::Corruption | K::Incomplete => Self::Medium,
            K::TimedOut | K::Busy => Self::Stalled,
            K::ShutdownInProgress => Self::Closed,
            K::IOError | K::NotFound | K::Aborted | K::Unknown => Self::from_message(error.as_ref()),
            _ => Self::Bug,
        }
    }

    /// RocksDB passes on only `strerror` texts, so this looks up the error number by its text.
    fn from_message(message: &str) -> Self {
        const KNOWN_ERRNOS: [Errno; 24] = [
            Errno::ENOSPC,
            Errno::EDQUOT,
            Errno::EACCES,
            Errno::EPERM,
            Errno::EROFS,
            Errno::ENOTCONN,
            Errno::ENODEV,
            Errno::ENXIO,
            Errno::ETIMEDOUT,
            Errno::ENOLINK,
            Errno::ESTALE,
            Errno::ESHUTDOWN,
            Errno::EHOSTDOWN,
            Errno::EHOSTUNREACH,
            Errno::ECONNABORTED,
            Errno::EIO,
            Errno::ENODATA,
            Errno::EREMOTEIO,
            Errno::EBADMSG,
            Errno::EUCLEAN,
            Errno::EAGAIN,
            Errno::EMFILE,
            Errno::ENFILE,
            Errno::ENOMEM,
        ];
        if message.contains("LOCK") && message.contains("lock ") {
            return Self::Refused;
        }
        KNOWN_ERRNOS
            .into_iter()
            .find(|errno| message.contains(&errno_text(*errno)))
            .map_or(Self::Medium, Self::from_errno)
    }
}

/// The system's text for an error number.
fn errno_text(errno: Errno) -> String {
    let error = io::Error::from_raw_os_error(errno as i32).to_string();
    error.split(" (os error").next().unwrap_or_default().to_owned()
}

/// The error of a shelf operation.
#[derive(Clone, Debug, thiserror::Error)]
#[error("{operation} on shelf {}: {detail}", label.name)]
pub struct ShelfError {
    class: ErrorClass,
    operation: &'static str,
    label: ShelfLabel,
    detail: Arc<str>,
}

impl ShelfError {
    /// Creates an error of `class` that occurred during `operation` ("write batch", "read log").
    #[must_use]
    pub fn new(label: &ShelfLabel, class: ErrorClass, operation: &'static str, detail: impl std::fmt::Display) -> Self {
        Self {
            class,
            operation,
            label: label.clone(),
            detail: detail.to_string().into(),
        }
    }

    /// An error of the operating system on `path` or another subject.
    #[must_use]
    pub fn io(label: &ShelfLabel, operation: &'static str, subject: impl std::fmt::Display, error: &io::Error) -> Self {
        Self::new(
            label,
            ErrorClass::from_io(error),
            operation,
            format_args!("{subject}: {error}"),
        )
    }

    /// Like `io`, for a file that was just listed. "Not found" then counts as a link error.
    pub(crate) fn listed_file_io(label: &ShelfLabel, operation: &'static str, path: &Path, error: &io::Error) -> Self {
        let class = match error.kind() {
            io::ErrorKind::NotFound => ErrorClass::Link,
            _ => ErrorClass::from_io(error),
        };
        Self::new(label, class, operation, format_args!("{}: {error}", path.display()))
    }

    /// Like `io`, for listing, linking, renaming or removing files. These errors never indicate damage.
    pub(crate) fn directory_io(label: &ShelfLabel, operation: &'static str, path: &Path, error: &io::Error) -> Self {
        let class = match ErrorClass::from_io(error) {
            ErrorClass::Medium | ErrorClass::Bug => ErrorClass::Link,
            class => class,
        };
        Self::new(label, class, operation, format_args!("{}: {error}", path.display()))
    }

    /// An error of RocksDB.
    #[cfg(feature = "rocksdb")]
    pub(crate) fn rocks(label: &ShelfLabel, operation: &'static str, error: &rocksdb::Error) -> Self {
        Self::new(label, ErrorClass::from_rocks(error), operation, error)
    }

    /// An error for stored data that is corrupt or missing.
    #[must_use]
    pub fn damage(label: &ShelfLabel, operation: &'static str, detail: impl std::fmt::Display) -> Self {
        Self::new(label, ErrorClass::Medium, operation, detail)
    }

    /// The likely cause.
    #[must_use]
    pub fn class(&self) -> ErrorClass {
        self.class
    }

    /// The database file or pack that the error text names, if any.
    #[must_use]
    pub fn file(&self) -> Option<&str> {
        let mut tokens = self.detail.split([' ', '/', ':', ',']);
        tokens.find(|word| {
            let is_numbered = |kind| {
                word.strip_suffix(kind)
                    .is_some_and(|number| number.parse::<u64>().is_ok())
            };
            [".sst", ".blob", ".log", ".pack"].into_iter().any(is_numbered) || word.starts_with("MANIFEST-")
        })
    }

    /// For a failed blob read: whether only a blob is damaged. A damaged table has also lost an unknown set of keys.
    pub(crate) fn is_damaged_blob(&self) -> bool {
        self.class == ErrorClass::Medium && !self.file().is_some_and(|file| file.ends_with(".sst"))
    }

    /// The text without the operation and the shelf.
    pub(crate) fn detail(&self) -> &str {
        &self.detail
    }

    /// The operation that failed.
    #[must_use]
    pub fn operation(&self) -> &'static str {
        self.operation
    }

    /// The name of the shelf.
    #[must_use]
    pub fn shelf(&self) -> &str {
        &self.label.name
    }

    /// Which opening of the shelf reported this.
    #[must_use]
    pub fn epoch(&self) -> u64 {
        self.label.epoch
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errno_is_classified_as_link_medium_or_full() {
        let class = |errno: Errno| ErrorClass::from_io(&io::Error::from_raw_os_error(errno as i32));
        assert_eq!(class(Errno::ENOSPC), ErrorClass::Full);
        assert_eq!(class(Errno::ENOTCONN), ErrorClass::Link);
        assert_eq!(class(Errno::EIO), ErrorClass::Medium);
        assert_eq!(class(Errno::EROFS), ErrorClass::Permission);
        assert_eq!(class(Errno::EINVAL), ErrorClass::Bug);
    }

    #[test]
    fn rocksdb_errors_are_classified_by_their_strerror_text() {
        let class = ErrorClass::from_message;
        assert_eq!(
            class("IO error: No space left on device: While appending to file: a.log"),
            ErrorClass::Full
        );
        assert_eq!(
            class("IO error: While open a file for appending: a.log: Disk quota exceeded"),
            ErrorClass::Full
        );
        assert_eq!(
            class("IO error: While fsync: a.log: Transport endpoint is not connected"),
            ErrorClass::Link
        );
        assert_eq!(
            class("IO error: While pread: a.sst: Input/output error"),
            ErrorClass::Medium
        );
        assert_eq!(
            class("IO error: While lock file: /s/LOCK: Resource temporarily unavailable"),
            ErrorClass::Refused
        );
        assert_eq!(
            class("IO error: lock hold by current process: /s/LOCK"),
            ErrorClass::Refused
        );
    }

    #[test]
    fn file_name_is_extracted_from_rocksdb_errors() {
        let file = |detail: &str| {
            let error = ShelfError::damage(&ShelfLabel::new("s", 1), "read", detail);
            error.file().map(str::to_owned)
        };
        let mismatch =
            "Corruption: block checksum mismatch: stored = 7, computed = 8, type = 4  in /s.log/db/000012.sst offset 0";
        assert_eq!(file(mismatch).as_deref(), Some("000012.sst"));
        assert_eq!(
            file("IO error: While pread: /s/db/000013.blob: Input/output error").as_deref(),
            Some("000013.blob")
        );
        assert_eq!(file("Corruption: Blob CRC mismatch"), None);
    }

    #[test]
    fn message_names_the_operation_and_the_shelf() {
        let label = ShelfLabel::new("sun0", 3);
        let error = ShelfError::io(
            &label,
            "write identity",
            "holdfast-shelf",
            &io::Error::from_raw_os_error(28),
        );
        assert_eq!(error.class(), ErrorClass::Full);
        assert_eq!(error.epoch(), 3);
        assert!(
            error
                .to_string()
                .starts_with("write identity on shelf sun0: holdfast-shelf: No space left"),
            "{error}"
        );
    }
}
