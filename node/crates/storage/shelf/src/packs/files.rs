//! The pack files of a shelf: `packs/GROUP/NUMBER.pack`. All calls block.
//!
//! Invariants
//! - Each change is durable when its call returns.
//! - A change opens its file by name, so nothing is written to a file that somebody has removed.
//!
//! Must not know: what a pack contains, and which bytes are needed.

use std::collections::BTreeMap;
use std::fs::{self, File, OpenOptions};
use std::io;
use std::ops::Range;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use mail_model::GroupId;
use nix::errno::Errno;
use nix::fcntl::{FallocateFlags, PosixFadviseAdvice, fallocate, posix_fadvise};
use parking_lot::Mutex;

use super::format::PackId;
use crate::limits::{FILE_READ_BYTES, OPEN_PACKS_MAX};
use crate::{crashsafe, database_files, disk_bytes};

pub(crate) const PACKS_DIR: &str = "packs";
const SUFFIX: &str = ".pack";
/// The largest unit in which the page cache holds a file. The kernel drops only units that lie wholly within a range.
const FOLIO_BYTES_MAX: u64 = 2 << 20;

pub(crate) struct PackFiles {
    shelf_dir: PathBuf,
    /// The files that are open for reading.
    readers: Mutex<Readers>,
    /// Cleared once the file system has refused to punch a hole.
    pub(super) can_punch: AtomicBool,
    /// Makes each write store its first byte wrongly, like a faulty disk.
    #[cfg(test)]
    pub(super) corrupts_writes: AtomicBool,
}

#[derive(Default)]
struct Readers {
    /// Each file with the number of its last use.
    files: BTreeMap<PackId, (Arc<File>, u64)>,
    uses: u64,
}

impl PackFiles {
    pub(super) fn new(shelf_dir: &Path) -> Self {
        Self {
            shelf_dir: shelf_dir.to_owned(),
            readers: Mutex::default(),
            can_punch: AtomicBool::new(true),
            #[cfg(test)]
            corrupts_writes: AtomicBool::new(false),
        }
    }

    pub(crate) fn root(&self) -> PathBuf {
        self.shelf_dir.join(PACKS_DIR)
    }

    pub(super) fn dir(&self, group: GroupId) -> PathBuf {
        self.root().join(group.0.to_string())
    }

    pub(super) fn path(&self, pack: PackId) -> PathBuf {
        self.dir(pack.group).join(name(pack))
    }

    /// Whether the shelf has ever had a pack.
    pub(super) fn exist(&self) -> bool {
        self.root().is_dir()
    }

    /// The groups that have or had packs.
    pub(super) fn groups(&self) -> io::Result<Vec<GroupId>> {
        let names = self.names(&self.root())?;
        Ok(names.iter().filter_map(|name| name.parse().ok()).map(GroupId).collect())
    }

    /// The numbers of a group's packs.
    pub(super) fn numbers(&self, group: GroupId) -> io::Result<Vec<u64>> {
        let names = self.names(&self.dir(group))?;
        let number = |name: &String| name.strip_suffix(SUFFIX)?.parse().ok();
        Ok(names.iter().filter_map(number).collect())
    }

    fn names(&self, dir: &Path) -> io::Result<Vec<String>> {
        match database_files::list_twice(dir) {
            Err(error) if error.kind() == io::ErrorKind::NotFound && self.shelf_dir.is_dir() => Ok(Vec::new()),
            names => names,
        }
    }

    /// The length of a pack, with its holes.
    pub(super) fn len(&self, pack: PackId) -> io::Result<u64> {
        Ok(fs::metadata(self.path(pack))?.len())
    }

    /// Creates an empty pack. Fails if it exists.
    pub(super) fn create(&self, pack: PackId) -> io::Result<()> {
        let (root, dir) = (self.root(), self.dir(pack.group));
        for dir in [&root, &dir] {
            match fs::create_dir(dir) {
                Err(error) if error.kind() != io::ErrorKind::AlreadyExists => return Err(error),
                _ => {}
            }
        }
        File::create_new(self.path(pack))?.sync_all()?;
        // An earlier process may have created the directories without syncing them.
        [&dir, &root, &self.shelf_dir]
            .into_iter()
            .try_for_each(|dir| crashsafe::sync_dir(dir))
    }

    pub(super) fn write(&self, pack: PackId, offset: u64, bytes: &[u8]) -> io::Result<()> {
        let file = OpenOptions::new().write(true).open(self.path(pack))?;
        file.write_all_at(bytes, offset)?;
        #[cfg(test)]
        if self.corrupts_writes.load(Ordering::Relaxed) {
            file.write_all_at(&[!bytes[0]], offset)?;
        }
        file.sync_data()
    }

    pub(super) fn read(&self, pack: PackId, offset: u64, len: usize) -> io::Result<Vec<u8>> {
        let mut bytes = vec![0; len];
        self.reader(pack)?.read_exact_at(&mut bytes, offset)?;
        Ok(bytes)
    }

    /// Makes the next read of these bytes open the file again and go to the disk. That read reports any error.
    pub(super) fn evict(&self, pack: PackId, offset: u64, len: usize) {
        let start = offset - offset % FOLIO_BYTES_MAX;
        let end = (offset + len as u64).next_multiple_of(FOLIO_BYTES_MAX);
        if let (Ok(file), Ok(start), Ok(len)) = (self.reader(pack), start.try_into(), (end - start).try_into()) {
            let _ = posix_fadvise(&*file, start, len, PosixFadviseAdvice::POSIX_FADV_DONTNEED);
        }
        self.close_reader(pack);
    }

    /// Like [`PackFiles::evict`], for all packs.
    pub(crate) fn evict_all(&self) {
        drop(std::mem::take(&mut *self.readers.lock()));
        for group in self.groups().unwrap_or_default() {
            let _ = disk_bytes::evict_dir_from_cache(&self.dir(group), Duration::MAX);
        }
    }

    fn reader(&self, pack: PackId) -> io::Result<Arc<File>> {
        {
            let Readers { files, uses } = &mut *self.readers.lock();
            *uses += 1;
            if let Some((file, last_use)) = files.get_mut(&pack) {
                *last_use = *uses;
                return Ok(file.clone());
            }
        }
        // Opening and closing may wait for the disk, so they hold no lock.
        let file = Arc::new(File::open(self.path(pack))?);
        let _closed = {
            let Readers { files, uses } = &mut *self.readers.lock();
            let oldest = files.iter().min_by_key(|(_, (_, last_use))| *last_use);
            let oldest = oldest.map(|(pack, _)| *pack).filter(|_| files.len() >= OPEN_PACKS_MAX);
            let evicted = oldest.and_then(|oldest| files.remove(&oldest));
            (evicted, files.insert(pack, (file.clone(), *uses)))
        };
        Ok(file)
    }

    fn close_reader(&self, pack: PackId) {
        let _closed = self.readers.lock().files.remove(&pack);
    }

    /// Makes ranges of bytes read as zeros. Returns whether that has freed their space: some file systems, such as NFS 3, cannot
    /// punch holes.
    pub(super) fn clear(&self, pack: PackId, ranges: impl Iterator<Item = Range<u64>>) -> io::Result<bool> {
        let file = OpenOptions::new().write(true).open(self.path(pack))?;
        for range in ranges {
            if !(self.can_punch.load(Ordering::Relaxed) && punch_hole(&file, &range)?) {
                self.can_punch.store(false, Ordering::Relaxed);
                write_zeros(&file, &range)?;
            }
        }
        file.sync_all()?;
        Ok(self.can_punch.load(Ordering::Relaxed))
    }

    pub(super) fn remove(&self, pack: PackId) -> io::Result<()> {
        self.close_reader(pack);
        crashsafe::remove_file(&self.dir(pack.group), &name(pack))
    }
}

fn name(pack: PackId) -> String {
    format!("{:016}{SUFFIX}", pack.number)
}

/// Returns `false` if the file system has no holes.
fn punch_hole(file: &File, range: &Range<u64>) -> io::Result<bool> {
    let signed = |number: u64| number.try_into().map_err(|_| Errno::EFBIG);
    let mode = FallocateFlags::FALLOC_FL_PUNCH_HOLE | FallocateFlags::FALLOC_FL_KEEP_SIZE;
    match fallocate(file, mode, signed(range.start)?, signed(range.end - range.start)?) {
        Ok(()) => Ok(true),
        Err(Errno::EOPNOTSUPP | Errno::ENOSYS) => Ok(false),
        Err(errno) => Err(errno.into()),
    }
}

fn write_zeros(file: &File, range: &Range<u64>) -> io::Result<()> {
    let zeros = vec![0; FILE_READ_BYTES];
    for offset in range.clone().step_by(zeros.len()) {
        let len = usize::try_from(range.end - offset).map_or(zeros.len(), |rest| rest.min(zeros.len()));
        file.write_all_at(&zeros[..len], offset)?;
    }
    Ok(())
}
