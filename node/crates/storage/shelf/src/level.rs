//! The level of a shelf: the highest level of any data that may be on it. The level mark is a small file that is read right after
//! the identity, because a release that does not support the level would silently misread the shelf's other data.
//!
//! Invariants
//! - A raised mark is durable before the first byte of data at that level is written. The mark never decreases.
//! - A missing file means the first level. If the file is unreadable, the level is unknown and the shelf is refused.
//! - A shelf at a higher level than this release supports is not modified at all.

use std::fs;
use std::io;
use std::path::Path;

use bytes::Bytes;
use mail_model::{Level, LevelMark};
use parking_lot::Mutex;

use crate::crashsafe;
use crate::error::{ErrorClass, ShelfError, ShelfLabel};
use crate::identity;
use crate::record;
use crate::shelf::Shelf;

const FILE: &str = "level";
const READ: &str = "read level";

/// The mark of the shelf in `dir`, which may be closed. Reads the identity, too, and changes nothing.
///
/// # Errors
/// As [`crate::read_identity`]: `Refused` if there is no shelf, `Newer` if its format is newer. Also `Refused` if both copies of
/// the mark are damaged.
pub fn read_level(label: &ShelfLabel, dir: &Path) -> Result<LevelMark, ShelfError> {
    identity::read(label, dir)?;
    read(label, dir)
}

/// Returns the mark of the shelf in `dir`, or an error if this release does not support it.
pub(crate) fn check(label: &ShelfLabel, dir: &Path, max_level: Level) -> Result<LevelMark, ShelfError> {
    let mark = read(label, dir)?;
    if !mark.is_supported(max_level) {
        let detail = format_args!("the shelf is at {mark}");
        return Err(ShelfError::new(label, ErrorClass::Newer, "check level", detail));
    }
    Ok(mark)
}

/// Whether the identity or level mark of the shelf in `dir` says that only a newer release can read it.
pub(crate) fn is_newer(dir: &Path, max_level: Level) -> bool {
    // The errors are never shown, so the label is empty.
    let label = ShelfLabel::new("", 0);
    let checked = identity::read(&label, dir).and_then(|_| check(&label, dir, max_level));
    checked.is_err_and(|error| error.class() == ErrorClass::Newer)
}

fn read(label: &ShelfLabel, dir: &Path) -> Result<LevelMark, ShelfError> {
    let path = dir.join(FILE);
    let contents = crashsafe::read_file(dir, FILE).and_then(|contents| match contents {
        // If a faulty link hid the file, a newer shelf would be mistaken for an old one. So check the listing too.
        None if is_listed(dir)? => Err(io::Error::new(
            io::ErrorKind::StaleNetworkFileHandle,
            "the file is listed but cannot be found",
        )),
        contents => Ok(contents),
    });
    let contents = contents.map_err(|error| {
        // This error says nothing about the database, so it must not count as damage.
        let class = match ErrorClass::from_io(&error) {
            ErrorClass::Medium | ErrorClass::Bug => ErrorClass::Link,
            class => class,
        };
        ShelfError::new(label, class, READ, format_args!("{}: {error}", path.display()))
    })?;
    let Some(bytes) = contents else {
        return Ok(LevelMark::default());
    };
    let mark = record::unseal_either(label, READ, FILE.as_bytes(), &Bytes::from(bytes));
    mark.map_err(|error| match error.class() {
        ErrorClass::Newer => error,
        // Do not assume the first level: the file exists only for higher levels, and an older release could then open the shelf.
        // Do not report damage either: that leads to renewing the shelf, whose other data may be intact. Only an administrator
        // knows which releases used the shelf.
        _ => {
            let detail = format_args!(
                "{} is damaged in both copies. Install the release that used the shelf last, or a newer one, and remove the file",
                path.display()
            );
            ShelfError::new(label, ErrorClass::Refused, READ, detail)
        }
    })
}

fn is_listed(dir: &Path) -> io::Result<bool> {
    for entry in fs::read_dir(dir)? {
        if entry?.file_name() == FILE {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Replaces the mark of the shelf in `dir`, durably.
pub(crate) fn write(label: &ShelfLabel, dir: &Path, mark: &LevelMark) -> Result<(), ShelfError> {
    crashsafe::write_file(dir, FILE, &record::seal_twice(FILE.as_bytes(), mark))
        .map_err(|error| ShelfError::io(label, "write level", dir.display(), &error))
}

/// The level of an open shelf.
pub(crate) struct OpenLevel {
    /// Locked only briefly.
    mark: Mutex<LevelMark>,
    /// Held while the mark is raised, across a call into the engine.
    raise_lock: Mutex<()>,
}

impl OpenLevel {
    pub(crate) fn new(mark: LevelMark) -> Self {
        Self {
            mark: Mutex::new(mark),
            raise_lock: Mutex::default(),
        }
    }
}

impl Shelf {
    /// The highest level of any data that may be on this shelf. Never blocks.
    #[must_use]
    pub fn level(&self) -> LevelMark {
        self.core().level.mark.lock().clone()
    }

    /// Durably records that the shelf will hold data of this level. Releases that do not support the level then refuse to open
    /// the shelf. Does nothing if the shelf has that level or a higher one. Blocks.
    ///
    /// # Errors
    /// An engine error, which fails the shelf. The caller must then write no data of the level.
    pub fn raise_level(&self, mark: &LevelMark) -> Result<(), ShelfError> {
        let core = self.core();
        let _guard = core.level.raise_lock.lock();
        if self.level().level >= mark.level {
            return Ok(());
        }
        core.engine()?.write_level(mark).map_err(|error| core.fail(error))?;
        *core.level.mark.lock() = mark.clone();
        tracing::info!(shelf = %core.label.name, level = %mark.level, "older releases cannot use this shelf any more");
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mark() -> LevelMark {
        LevelMark {
            level: Level(2),
            release: "0.3.0".to_owned(),
        }
    }

    fn label() -> ShelfLabel {
        ShelfLabel::new("sun0", 1)
    }

    /// A directory whose level file has these bytes.
    fn dir_with_level_file(bytes: &[u8]) -> tempfile::TempDir {
        let dir = tempfile::tempdir().expect("temporary directory");
        fs::write(dir.path().join(FILE), bytes).expect("written");
        dir
    }

    #[test]
    fn marks_of_the_first_version_stay_readable() {
        // As written by the first version: this literal must never change.
        let sealed = b"\x01\x82\x66\x23\xa5\x82\x02\x650.3.0";
        let dir = dir_with_level_file(&sealed.repeat(2));
        assert_eq!(read(&label(), dir.path()).expect("reads"), mark());
        write(&label(), dir.path(), &mark()).expect("written");
        assert_eq!(fs::read(dir.path().join(FILE)).expect("reads"), sealed.repeat(2));
    }

    #[test]
    fn unknown_level_is_refused_and_names_the_required_release() {
        let dir = dir_with_level_file(&record::seal_twice(FILE.as_bytes(), &mark()));
        assert_eq!(check(&label(), dir.path(), Level(2)).expect("known"), mark());
        let error = check(&label(), dir.path(), Level(1)).expect_err("newer");
        assert_eq!(error.class(), ErrorClass::Newer);
        let text = "check level on shelf sun0: the shelf is at level 2, which needs holdfast 0.3.0 or later";
        assert_eq!(error.to_string(), text);
    }

    #[test]
    fn one_intact_copy_suffices_and_two_damaged_copies_are_an_error() {
        let intact = record::seal_twice(FILE.as_bytes(), &mark());
        let half = intact.len() / 2;
        for offset in 0..half {
            let mut bytes = intact.clone();
            bytes[offset] ^= 1;
            assert_eq!(
                read(&label(), dir_with_level_file(&bytes).path()).expect("reads"),
                mark()
            );
            bytes[half + offset] ^= 1;
            let error = read(&label(), dir_with_level_file(&bytes).path()).expect_err("damaged");
            assert_eq!(error.class(), ErrorClass::Refused, "bit {offset}: {error}");
        }
        for bytes in [&[][..], &intact[..half], &[0; 64]] {
            let error = read(&label(), dir_with_level_file(bytes).path()).expect_err("damaged");
            assert_eq!(error.class(), ErrorClass::Refused, "{bytes:?}: {error}");
        }
        let empty_dir = tempfile::tempdir().expect("temporary directory");
        assert_eq!(read(&label(), empty_dir.path()).expect("reads"), LevelMark::default());
    }

    #[test]
    fn listed_but_unreadable_file_is_a_link_error() {
        let (hidden, other) = (tempfile::tempdir(), tempfile::tempdir());
        let (hidden, other) = (
            hidden.expect("temporary directory"),
            other.expect("temporary directory"),
        );
        std::os::unix::fs::symlink("nowhere", hidden.path().join(FILE)).expect("made");
        fs::create_dir(other.path().join(FILE)).expect("made");
        for dir in [hidden, other] {
            let error = read(&label(), dir.path()).expect_err("something is there");
            assert_eq!(error.class(), ErrorClass::Link, "{error}");
        }
    }
}
