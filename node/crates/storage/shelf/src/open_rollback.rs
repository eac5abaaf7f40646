//! Hard-links every file of a database while it is being opened, so that the open can be rolled back.
//!
//! Opening never modifies a file: it writes new files and removes old ones. So hard links to the old files preserve the previous
//! database without copying data.
//!
//! | found | meaning | action |
//! |---|---|---|
//! | `db` | no open was in progress | none |
//! | `db`, `db.before.new` | the links were being created, or are no longer needed | remove `db.before.new` |
//! | `db.before`, and a `db` that was verified later | a copy of the shelf has kept an old directory | quarantine `db.before` |
//! | any other `db.before` | an open ended before its state was verified | roll it back, and keep `db` as `db.displaced` |
//! | `db`, `db.undone` | an open was rolled back | remove `db.undone` |
//! | `db.displaced` | nothing proves yet that `db` is the newer one | remove it after that proof, or else quarantine it |
//!
//! `db` was verified later if it has the manifest that `log-lengths` records, or a later one, and `db.before` has none in that range.
//! A rollback keeps the `db.displaced` of an earlier attempt.
//!
//! Invariants
//! - `db.before` is renamed into place last. It contains the files on which two directory listings agreed.
//! - A rollback deletes only extra links, and files that the open created.
//! - `db.before` is durably removed before the shelf accepts work, and before `log-lengths` names the new manifest.

use std::fs;
use std::io;
use std::path::Path;

use crate::crashsafe;
use crate::database_files::{self, CURRENT, is_link_unsupported};
use crate::identity::DATABASE;
use crate::{disk_bytes, log_lengths, quarantine};

pub(crate) const ROLLBACK_DIR: &str = "db.before";
const UNFINISHED_DIR: &str = "db.before.new";
const UNDONE_DIR: &str = "db.undone";
pub(crate) const DISPLACED_DIR: &str = "db.displaced";

/// Cleans up after an interrupted open. The caller ends with [`settle_displaced`].
pub(crate) fn recover(shelf: &Path) -> io::Result<()> {
    if needs_rollback(shelf)? {
        // If there is a displaced database, then `db` comes from an interrupted attempt to open the restored one.
        let has_displaced = shelf.join(DISPLACED_DIR).try_exists()?;
        return restore(shelf, if has_displaced { UNDONE_DIR } else { DISPLACED_DIR });
    }
    move_to_quarantine(shelf, ROLLBACK_DIR)?;
    remove(shelf, UNFINISHED_DIR)?;
    remove(shelf, UNDONE_DIR)
}

/// Whether there is a rollback directory, and no evidence that the database was verified after that directory was made.
pub(crate) fn needs_rollback(shelf: &Path) -> io::Result<bool> {
    if !shelf.join(ROLLBACK_DIR).try_exists()? {
        return Ok(false);
    }
    let verified = log_lengths::recorded_manifest(shelf)?;
    let Some((verified, current)) = verified.zip(manifest_of(&shelf.join(DATABASE))?) else {
        return Ok(true);
    };
    let linked = manifest_of(&shelf.join(ROLLBACK_DIR))?;
    Ok(current < verified || linked.is_some_and(|linked| (verified..=current).contains(&linked)))
}

/// The number of the manifest that CURRENT names. That file has no checksum, so it is read twice.
fn manifest_of(database: &Path) -> io::Result<Option<u64>> {
    let read = || match disk_bytes::read(&database.join(CURRENT)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        bytes => bytes.map(|bytes| database_files::current_manifest(&bytes)),
    };
    let number = read()?;
    if number != read()? {
        return Err(io::Error::new(
            io::ErrorKind::NotConnected,
            "two reads of CURRENT differ",
        ));
    }
    Ok(number)
}

/// Removes the database that [`recover`] has displaced if the restored one `has_all_writes`, and quarantines it otherwise.
pub(crate) fn settle_displaced(shelf: &Path, has_all_writes: bool) -> io::Result<()> {
    if has_all_writes {
        remove(shelf, DISPLACED_DIR)
    } else {
        move_to_quarantine(shelf, DISPLACED_DIR)
    }
}

fn move_to_quarantine(shelf: &Path, name: &str) -> io::Result<()> {
    if let Some(to) = quarantine::move_database(shelf, name)? {
        tracing::warn!(from = name, to = %to.display(), "quarantined a second copy of the shelf's database");
    }
    Ok(())
}

/// Hard-links these files of the database. Returns `false` if the file system has no hard links.
pub(crate) fn create_links(shelf: &Path, names: impl IntoIterator<Item = impl AsRef<Path>>) -> io::Result<bool> {
    let (database, unfinished) = (shelf.join(DATABASE), shelf.join(UNFINISHED_DIR));
    fs::create_dir(&unfinished)?;
    for name in names {
        match fs::hard_link(database.join(&name), unfinished.join(&name)) {
            Err(error) if is_link_unsupported(&error) => {
                let supports_links = can_link_own_file(&unfinished)?;
                remove(shelf, UNFINISHED_DIR)?;
                if supports_links {
                    let name = name.as_ref().display();
                    let detail = format!("cannot link {DATABASE}/{name}: it must belong to the node's user");
                    return Err(io::Error::new(io::ErrorKind::PermissionDenied, detail));
                }
                return Ok(false);
            }
            linked => linked?,
        }
    }
    crashsafe::sync_dir(&unfinished)?;
    crashsafe::rename(shelf, &unfinished, &shelf.join(ROLLBACK_DIR))?;
    Ok(true)
}

/// Whether a file that this process creates can be hard-linked. Linux refuses to link another user's file with the same error
/// that a file system without links gives.
fn can_link_own_file(dir: &Path) -> io::Result<bool> {
    let probe_file = dir.join("probe");
    fs::File::create(&probe_file)?;
    match fs::hard_link(probe_file, dir.join("probe-link")) {
        Err(error) if is_link_unsupported(&error) => Ok(false),
        linked => linked.map(|()| true),
    }
}

/// Removes the links after a verified open.
pub(crate) fn remove_links(shelf: &Path) -> io::Result<()> {
    crashsafe::rename(shelf, &shelf.join(ROLLBACK_DIR), &shelf.join(UNFINISHED_DIR))?;
    remove(shelf, UNFINISHED_DIR)
}

/// Restores the database to its state before the open that has just failed.
pub(crate) fn roll_back(shelf: &Path) -> io::Result<()> {
    restore(shelf, UNDONE_DIR)
}

/// Renames the database to `replaced_name`, and the rollback directory to the database.
fn restore(shelf: &Path, replaced_name: &str) -> io::Result<()> {
    let database = shelf.join(DATABASE);
    remove(shelf, UNFINISHED_DIR)?;
    if database.try_exists()? {
        remove(shelf, UNDONE_DIR)?;
        add_missing_links(&shelf.join(ROLLBACK_DIR), &database)?;
        crashsafe::rename(shelf, &database, &shelf.join(replaced_name))?;
    }
    crashsafe::rename(shelf, &shelf.join(ROLLBACK_DIR), &database)?;
    remove(shelf, UNDONE_DIR)
}

/// Links into `rollback_dir` the files that it lacks although they predate the open. Release c425f3e built that directory from
/// one listing, which may have been incomplete. An open numbers its new files above all existing files.
fn add_missing_links(rollback_dir: &Path, database: &Path) -> io::Result<()> {
    let linked = database_files::list_twice(rollback_dir)?;
    let is_linked = |name: &str| linked.binary_search_by(|linked| linked.as_str().cmp(name)).is_ok();
    let newest = linked.iter().filter_map(|name| database_files::number(name)).max();
    // Without CURRENT, there is no way to know which files the open created.
    let is_older =
        |name: &str| !is_linked(CURRENT) || database_files::number(name).is_some_and(|number| Some(number) < newest);
    for name in database_files::list_twice(database)? {
        let path = database.join(&name);
        if !is_linked(&name) && is_older(&name) && fs::symlink_metadata(&path)?.is_file() {
            fs::hard_link(path, rollback_dir.join(name))?;
        }
    }
    crashsafe::sync_dir(rollback_dir)
}

fn remove(shelf: &Path, name: &str) -> io::Result<()> {
    match fs::remove_dir_all(shelf.join(name)) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILES: [&str; 2] = ["CURRENT", "000001.log"];

    /// A shelf with a database of two files, as `ls` would show it.
    fn shelf() -> tempfile::TempDir {
        let dir = tempfile::tempdir().expect("temporary directory");
        fs::create_dir(dir.path().join(DATABASE)).expect("made");
        for (name, text) in [
            ("CURRENT", "one"),
            ("000001.log", "records"),
            ("LOCK", ""),
            ("LOG", "text"),
        ] {
            fs::write(dir.path().join(DATABASE).join(name), text).expect("written");
        }
        dir
    }

    /// Simulates an open that misread: a new manifest is current, and the log is gone.
    fn simulate_misread_open(shelf: &Path) {
        let database = shelf.join(DATABASE);
        fs::write(database.join("CURRENT.tmp"), "two").expect("written");
        fs::rename(database.join("CURRENT.tmp"), database.join("CURRENT")).expect("renamed");
        fs::remove_file(database.join("000001.log")).expect("removed");
        fs::write(database.join("000002.log"), "").expect("written");
    }

    fn names(dir: &Path) -> Vec<String> {
        let names = fs::read_dir(dir).expect("lists");
        let mut names: Vec<_> = names
            .map(|entry| entry.expect("listed").file_name().into_string().expect("text"))
            .collect();
        names.sort_unstable();
        names
    }

    fn assert_unchanged(shelf: &Path) {
        assert_eq!(names(shelf), [DATABASE]);
        assert_eq!(names(&shelf.join(DATABASE)), ["000001.log", "CURRENT"]);
        assert_eq!(
            fs::read_to_string(shelf.join(DATABASE).join("CURRENT")).expect("reads"),
            "one"
        );
    }

    #[test]
    fn rollback_of_a_misread_open_leaves_no_trace() {
        let dir = shelf();
        assert!(create_links(dir.path(), FILES).expect("kept"));
        simulate_misread_open(dir.path());
        roll_back(dir.path()).expect("taken back");
        assert_unchanged(dir.path());
    }

    #[test]
    fn crash_during_open_leaves_the_database_unchanged() {
        // Interrupt the rollback before the first step, and after each step.
        for steps in 0..3 {
            let dir = shelf();
            create_links(dir.path(), FILES).expect("kept");
            simulate_misread_open(dir.path());
            let path_of = |name: &str| dir.path().join(name);
            let renames = [(DATABASE, UNDONE_DIR), (ROLLBACK_DIR, DATABASE)];
            for (from, to) in &renames[..steps] {
                fs::rename(path_of(from), path_of(to)).expect("renamed");
            }
            recover(dir.path()).expect("settled");
            settle_displaced(dir.path(), true).expect("removed");
            assert_unchanged(dir.path());
        }
    }

    #[test]
    fn second_interrupted_open_keeps_the_first_displaced_database() {
        let dir = shelf();
        for text in ["first", "second"] {
            create_links(dir.path(), FILES).expect("kept");
            fs::write(dir.path().join("db/000002.log"), text).expect("written");
            recover(dir.path()).expect("settled");
        }
        let kept = fs::read_to_string(dir.path().join("db.displaced/000002.log"));
        assert_eq!(kept.expect("reads"), "first");
    }

    #[test]
    fn verified_open_is_not_rolled_back() {
        let dir = shelf();
        create_links(dir.path(), FILES).expect("kept");
        simulate_misread_open(dir.path());
        remove_links(dir.path()).expect("forgotten");
        recover(dir.path()).expect("settled");
        assert_eq!(names(dir.path()), [DATABASE]);
        assert_eq!(
            names(&dir.path().join(DATABASE)),
            ["000002.log", "CURRENT", "LOCK", "LOG"]
        );
    }

    #[test]
    fn rollback_keeps_older_files_that_were_not_linked() {
        for linked_files in [&[][..], &["CURRENT", "000005.sst"]] {
            let dir = shelf();
            let database = dir.path().join(DATABASE);
            fs::write(database.join("000005.sst"), "rows").expect("written");
            create_links(dir.path(), linked_files).expect("kept");
            recover(dir.path()).expect("settled");
            assert!(names(&database).starts_with(&["000001.log", "000005.sst", "CURRENT"].map(String::from)));
        }
    }

    #[test]
    fn unfinished_set_of_links_is_discarded() {
        let dir = shelf();
        fs::create_dir(dir.path().join(UNFINISHED_DIR)).expect("made");
        recover(dir.path()).expect("settled");
        assert_eq!(
            names(&dir.path().join(DATABASE)),
            ["000001.log", "CURRENT", "LOCK", "LOG"]
        );
    }
}
