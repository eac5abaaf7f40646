//! Keeps the database and the search index of a shelf in a *fast directory* on a second disk. Identity, level and packs stay in
//! the shelf's own directory.
//!
//! Every shelf is created on one disk, and moves its database before an opening. A *pairing*, a unique value in the identity and in
//! the fast directory's file `holdfast-database`, says which two directories belong together.
//!
//! | identity | `holdfast-database` | meaning | next step |
//! |---|---|---|---|
//! | no pairing | missing, or incomplete | the database is in the shelf's directory | copy it again, and verify the copy |
//! | no pairing | complete | the fast directory belongs to an earlier disk of this shelf | a new shelf quarantines that database; a used one is refused |
//! | paired | incomplete | the copy is verified, and is the database now | delete the original, and mark the file as complete |
//! | paired | complete | in use | |
//! | paired | missing | the fast disk is not mounted, or lost | refused, until an administrator reserves the directory. A renewal then adopts the packs |
//!
//! Invariants
//! - The identity decides where the database is. A shelf whose configuration disagrees is refused, never opened with another
//!   database.
//! - The original is deleted only after its copy is durable and has been compared with it.
//! - A purge names every former fast directory that still has a database of the shelf.
//! - The shelf's own directory gets high-water marks too. So an older state of the fast disk is doubtful, and frees no pack.

use std::ffi::OsStr;
use std::fs::{self, DirBuilder};
use std::io::{self, ErrorKind};
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use mail_model::{Level, ShelfId};
use minicbor::{Decode, Encode};
use parking_lot::Mutex;

use crate::error::{ErrorClass, ShelfError, ShelfLabel};
use crate::identity::{self, DATABASE, FAST_DIR_FILE, INDEX_DIR, Pairing};
use crate::limits::FAST_DISK_MOVE_PERCENT_MAX;
use crate::open::ShelfConfig;
use crate::{
    clean_stop, crashsafe, database_files, disk_bytes, level, log_lengths, open_rollback, quarantine, record, renew,
    space,
};

const CHECK: &str = "check fast disk";
const MOVE: &str = "move database to fast disk";
/// What moves, after an interrupted opening or renewal has been cleaned up.
const MOVED_NAMES: [&str; 5] = [
    DATABASE,
    open_rollback::DISPLACED_DIR,
    log_lengths::FILE,
    clean_stop::FILE,
    INDEX_DIR,
];

/// Lists each fast directory that the shelf has used, or begun to move to. A zero byte ends each path.
const HISTORY_FILE: &str = "fast-dirs";
/// Held during a move, so that each sees the space that the earlier ones have taken.
static MOVE_LOCK: Mutex<()> = Mutex::new(());

/// The content of [`FAST_DIR_FILE`].
#[derive(Clone, Copy, Encode, Decode)]
pub(crate) struct FastDirRecord {
    #[cbor(n(0), with = "minicbor::bytes")]
    shelf: [u8; 16],
    #[n(1)]
    pub(crate) pairing: Pairing,
    /// False while the move is in progress.
    #[n(2)]
    is_complete: bool,
}

impl ShelfConfig {
    /// The directory that has the database and the search index.
    #[must_use]
    pub fn database_dir(&self) -> &Path {
        self.fast_dir.as_ref().unwrap_or(&self.dir)
    }

    /// The shelf's own directory, and then its fast directory, if it has one.
    pub fn dirs(&self) -> impl Iterator<Item = &Path> {
        std::iter::once(self.dir.as_path()).chain(self.fast_dir.as_deref())
    }

    /// The directory that a replacement of the shelf must find empty: only the fast one, if the packs are still there. Blocks.
    #[must_use]
    pub fn dir_to_replace(&self) -> &Path {
        match identity::pairing(&ShelfLabel::new(&self.name, self.epoch), &self.dir) {
            Ok(Some(_)) => self.database_dir(),
            _ => &self.dir,
        }
    }
}

/// Moves the database of a closed shelf to its fast directory, unless it is there already, and checks that the two directories
/// belong together. Leaves the faults of the shelf's own directory for [`crate::open`] to report. Blocks.
///
/// # Errors
/// `Refused` if the configuration disagrees with the disks, or if the database cannot move yet, or an I/O error. The call is safe
/// to retry.
pub fn prepare_fast_disk(config: &ShelfConfig) -> Result<(), ShelfError> {
    let label = ShelfLabel::new(&config.name, config.epoch);
    let (Ok(()), Ok(pairing)) = (config.check(&label), identity::pairing(&label, &config.dir)) else {
        return Ok(());
    };
    let Some(fast_dir) = &config.fast_dir else {
        return check(config, &label);
    };
    let mut lock = identity::lock(&label, &config.dir)?;
    if pairing.is_none() {
        let _move_guard = MOVE_LOCK.lock();
        let pairing = copy_database(config, &label, fast_dir).map_err(|error| {
            let detail = format_args!("{}. To use the shelf as it is, remove its fast_disk", error.detail());
            ShelfError::new(&label, error.class(), MOVE, detail)
        })?;
        identity::pair(&label, &config.dir, pairing, &mut lock)?;
    }
    let stored = paired_record(config, &label)?;
    add_to_history(&config.dir, fast_dir)
        .map_err(|error| ShelfError::directory_io(&label, CHECK, &config.dir, &error))?;
    if let Some(stored) = stored.filter(|stored| !stored.is_complete) {
        remove_moved(&config.dir).map_err(|error| ShelfError::directory_io(&label, MOVE, &config.dir, &error))?;
        mark_complete(&label, fast_dir, ShelfId(stored.shelf), stored.pairing)?;
        tracing::info!(shelf = %config.name, to = %fast_dir.display(), "moved the database to the fast disk");
    }
    Ok(())
}

/// The former fast directories of the shelf in `dir` that still have a database of it.
pub(crate) fn abandoned_dirs(
    label: &ShelfLabel,
    dir: &Path,
    current: Option<&Path>,
) -> Result<Vec<PathBuf>, ShelfError> {
    let mut dirs = history(dir).map_err(|error| ShelfError::directory_io(label, CHECK, dir, &error))?;
    dirs.retain(|former| Some(former.as_path()) != current && former.join(DATABASE).exists());
    // The current directory may be reached by several paths, and another shelf may use a former one.
    let real_current = current.and_then(|current| current.canonicalize().ok());
    let shelf = identity::read(label, dir)?.shelf;
    let is_foreign = |former: &Path| matches!(read(label, former), Ok(Some(stored)) if stored.shelf != shelf.0);
    dirs.retain(|former| former.canonicalize().ok() != real_current && !is_foreign(former));
    Ok(dirs)
}

fn history(dir: &Path) -> io::Result<Vec<PathBuf>> {
    let bytes = crashsafe::read_file(dir, HISTORY_FILE)?.unwrap_or_default();
    let paths = bytes.split(|byte| *byte == 0).filter(|path| !path.is_empty());
    Ok(paths.map(|path| OsStr::from_bytes(path).into()).collect())
}

fn add_to_history(dir: &Path, fast_dir: &Path) -> io::Result<()> {
    let mut dirs = history(dir)?;
    if dirs.iter().any(|known| known == fast_dir) {
        return Ok(());
    }
    dirs.push(fast_dir.to_owned());
    let paths = dirs.iter().flat_map(|dir| [dir.as_os_str().as_bytes(), &[0]].concat());
    crashsafe::write_file(dir, HISTORY_FILE, &Vec::from_iter(paths))
}

/// Checks that the shelf's database is where `config` expects it. Changes nothing.
pub(crate) fn check(config: &ShelfConfig, label: &ShelfLabel) -> Result<(), ShelfError> {
    match paired_record(config, label)? {
        Some(stored) if !stored.is_complete => Err(refused(label, "the move of its database has not ended")),
        _ => Ok(()),
    }
}

/// The record of the shelf's fast directory. `None` if neither the shelf nor its configuration has one.
fn paired_record(config: &ShelfConfig, label: &ShelfLabel) -> Result<Option<FastDirRecord>, ShelfError> {
    let (pairing, fast_dir) = match (identity::pairing(label, &config.dir)?, &config.fast_dir) {
        (None, None) => return Ok(None),
        (Some(pairing), Some(fast_dir)) => (pairing, fast_dir),
        (None, Some(_)) => return Err(refused(label, "its database has not moved to the fast disk yet")),
        (Some(_), None) => {
            let detail = "its database is on a second disk, but the cluster file gives it no fast_disk. If that disk is lost, \
                          set fast_disk to an empty directory, restart the node, and run holdfast shelf replace";
            return Err(refused(label, detail));
        }
    };
    let path = fast_dir.display();
    match read(label, fast_dir)? {
        Some(stored) if stored.pairing == pairing => Ok(Some(stored)),
        Some(_) => Err(refused(
            label,
            format_args!("{path} has a database that belongs to another disk: is the right disk mounted?"),
        )),
        None => Err(refused(
            label,
            format_args!("{path} does not have its database: is the fast disk mounted?"),
        )),
    }
}

pub(crate) fn read(label: &ShelfLabel, fast_dir: &Path) -> Result<Option<FastDirRecord>, ShelfError> {
    match disk_bytes::read(&fast_dir.join(FAST_DIR_FILE)) {
        Ok(bytes) => record::unseal_either(label, CHECK, FAST_DIR_FILE.as_bytes(), &bytes.into()).map(Some),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(ShelfError::io(label, CHECK, fast_dir.display(), &error)),
    }
}

fn write(label: &ShelfLabel, fast_dir: &Path, stored: FastDirRecord) -> Result<(), ShelfError> {
    let bytes = record::seal_twice(FAST_DIR_FILE.as_bytes(), &stored);
    crashsafe::write_file_verified(fast_dir, FAST_DIR_FILE, &bytes, |_| Ok(()))
        .map_err(|error| ShelfError::directory_io(label, MOVE, fast_dir, &error))
}

/// Records that `fast_dir` has the database of a shelf.
pub(crate) fn mark_complete(
    label: &ShelfLabel,
    fast_dir: &Path,
    shelf: ShelfId,
    pairing: Pairing,
) -> Result<(), ShelfError> {
    let (shelf, is_complete) = (shelf.0, true);
    let stored = FastDirRecord {
        shelf,
        pairing,
        is_complete,
    };
    write(label, fast_dir, stored)
}

fn refused(label: &ShelfLabel, detail: impl std::fmt::Display) -> ShelfError {
    ShelfError::new(label, ErrorClass::Refused, CHECK, detail)
}

/// Makes a verified copy in `fast_dir`, and returns its pairing.
fn copy_database(config: &ShelfConfig, label: &ShelfLabel, fast_dir: &Path) -> Result<Pairing, ShelfError> {
    let (dir, shelf) = (&config.dir, identity::read(label, &config.dir)?.shelf);
    let is_new = clean_stop::read(label, dir)? == Some(0);
    // A shelf without replicas does not follow the cluster's level.
    let is_at_level = |dir: &PathBuf| level::read_level(label, dir).is_ok_and(|mark| mark.level >= Level::ONE_ZERO);
    if !is_new && !std::iter::once(dir).chain(&config.siblings).any(is_at_level) {
        return Err(refused(label, "a fast disk needs holdfast upgrade finish first"));
    }
    let source_error = |error| ShelfError::directory_io(label, MOVE, dir, &error);
    let target_error = |error| ShelfError::io(label, MOVE, fast_dir.display(), &error);
    open_rollback::recover(dir)
        .and_then(|()| renew::finish_interrupted(dir))
        .map_err(source_error)?;
    match read(label, fast_dir)? {
        None => {
            identity::check_reservable(label, fast_dir)?;
            create_dir(fast_dir).map_err(target_error)?;
        }
        Some(stored) if stored.shelf == shelf.0 && !stored.is_complete => {}
        Some(stored) if stored.shelf == shelf.0 && is_new => quarantine_database(fast_dir).map_err(target_error)?,
        Some(_) => {
            let detail = format_args!("{} has a database that belongs to another disk", fast_dir.display());
            return Err(refused(label, detail));
        }
    }
    let stored = FastDirRecord {
        shelf: shelf.0,
        pairing: new_pairing(shelf),
        is_complete: false,
    };
    add_to_history(dir, fast_dir).map_err(source_error)?;
    write(label, fast_dir, stored)?;
    identity::end_reservation(fast_dir)
        .and_then(|()| remove_moved(fast_dir))
        .map_err(target_error)?;

    let names = database_files::list_twice(dir).map_err(source_error)?;
    let names = Vec::from_iter(names.iter().filter(|name| MOVED_NAMES.contains(&name.as_str())));
    let sizes = names.iter().map(|name| tree_bytes(&dir.join(name)));
    let bytes: u64 = sizes.sum::<io::Result<_>>().map_err(source_error)?;
    let (used_bytes, free_bytes) = space::disk_bytes(fast_dir).map_err(target_error)?;
    let room = ((used_bytes + free_bytes) / 100 * FAST_DISK_MOVE_PERCENT_MAX).saturating_sub(used_bytes);
    // A new shelf has nothing to lose, and its watermarks report a full disk.
    if bytes > room && !is_new {
        let (path, bytes, room) = (fast_dir.display(), bytes.div_ceil(1 << 20), room >> 20);
        let detail = format_args!("its database and index have {bytes} MiB, and {path} has room for {room} MiB");
        return Err(refused(label, detail));
    }
    tracing::info!(shelf = %config.name, bytes, to = %fast_dir.display(), "copying the database to the fast disk");
    for name in names {
        let (from, to) = (dir.join(name), fast_dir.join(name));
        let subject = || format!("copy {} to {}", from.display(), to.display());
        // The index has checksums, and is rebuilt where it is damaged.
        copy_tree(&from, &to, name != INDEX_DIR)
            // Other shelves may need the space. The next attempt removes whatever is left.
            .inspect_err(|_| drop(remove_moved(fast_dir)))
            .map_err(|error| ShelfError::io(label, MOVE, subject(), &error))?;
    }
    crashsafe::sync_dir(fast_dir).map_err(target_error)?;
    Ok(stored.pairing)
}

fn new_pairing(shelf: ShelfId) -> Pairing {
    let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH);
    let seed = [shelf.0, now.unwrap_or_default().as_nanos().to_le_bytes()];
    let mut bytes = [0; 16];
    blake3::Hasher::new()
        .update(seed.as_flattened())
        .finalize_xof()
        .fill(&mut bytes);
    Pairing(bytes)
}

/// Creates `dir` durably, but not its parents.
fn create_dir(dir: &Path) -> io::Result<()> {
    match DirBuilder::new().mode(0o700).create(dir) {
        Err(error) if error.kind() != ErrorKind::AlreadyExists => Err(error),
        _ => dir.parent().map_or(Ok(()), crashsafe::sync_dir),
    }
}

fn quarantine_database(fast_dir: &Path) -> io::Result<()> {
    open_rollback::recover(fast_dir)?;
    open_rollback::settle_displaced(fast_dir, false)?;
    renew::finish_interrupted(fast_dir)?;
    quarantine::move_database(fast_dir, DATABASE).map(drop)
}

fn remove_moved(dir: &Path) -> io::Result<()> {
    for path in MOVED_NAMES.map(|name| dir.join(name)) {
        let removed = if path.is_dir() {
            fs::remove_dir_all(&path)
        } else {
            fs::remove_file(&path)
        };
        match removed {
            Err(error) if error.kind() != ErrorKind::NotFound => return Err(error),
            _ => {}
        }
    }
    crashsafe::sync_dir(dir)
}

fn tree_bytes(path: &Path) -> io::Result<u64> {
    let metadata = path.symlink_metadata()?;
    if !metadata.is_dir() {
        return Ok(metadata.len());
    }
    let names = database_files::list(path)?;
    names.iter().map(|name| tree_bytes(&path.join(name))).sum()
}

/// Copies a file or a directory. With `verify`, the copy is durable, and was compared with a second read of the original.
fn copy_tree(from: &Path, to: &Path, verify: bool) -> io::Result<()> {
    if from.symlink_metadata()?.is_dir() {
        fs::create_dir(to)?;
        for name in database_files::list_twice(from)? {
            copy_tree(&from.join(&name), &to.join(&name), verify)?;
        }
        return if verify { crashsafe::sync_dir(to) } else { Ok(()) };
    }
    fs::copy(from, to)?;
    if verify {
        // Unsynced data would be read from the page cache.
        [from, to].into_iter().try_for_each(crashsafe::sync_file)?;
        if disk_bytes::digest(from)? != disk_bytes::digest(to)? {
            let detail = format!("the copy of {} differs from it", from.display());
            return Err(io::Error::new(ErrorKind::NotConnected, detail));
        }
    }
    Ok(())
}
