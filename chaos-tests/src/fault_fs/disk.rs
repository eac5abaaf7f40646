//! The backing directory of a mount. Performs every file system call there, and tracks what is not durable.
//!
//! Invariants
//! - A change and its record are made under one lock, so that a power cut sees both or neither.
//! - Paths are relative to the mount point. No call leaves it, since the kernel resolves symbolic links itself.

use std::collections::HashMap;
use std::fs::{self, File, Metadata, OpenOptions, Permissions};
use std::io;
use std::os::unix::fs::{DirBuilderExt, FileExt, MetadataExt, OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use fuser::{FileAttr, FileType, INodeNo};
use nix::errno::Errno;
use nix::fcntl::FallocateFlags;

use super::capacity::{Capacity, Space};
use super::listing::Entry;
use super::names::Names;
use super::unsynced::{Loss, LostData, PendingSync, Unsynced};
use super::unsynced_names::{Change, UnlinkedFile, UnsyncedNames};

/// An open file, or a directory that is being listed.
#[derive(Clone)]
pub(super) enum OpenHandle {
    File {
        number: u64,
        file: Arc<File>,
        path: PathBuf,
    },
    Directory {
        entries: Arc<Vec<Entry>>,
    },
}

/// The backing directory, with its open files and unsynced changes.
pub(super) struct Disk {
    root: PathBuf,
    unlinked_dir: PathBuf,
    last_unlinked_id: u64,
    names: Names,
    open_handles: HashMap<u64, OpenHandle>,
    last_handle: u64,
    unsynced: Unsynced,
    unsynced_names: UnsyncedNames,
    /// `None` if the mount is as large as the disk behind it.
    capacity: Option<Capacity>,
}

/// The attributes to set on a file.
pub(super) struct AttributeChanges {
    pub(super) mode: Option<u32>,
    pub(super) len: Option<u64>,
    pub(super) accessed: Option<SystemTime>,
    pub(super) modified: Option<SystemTime>,
}

impl Disk {
    /// Files are in `root`. `unlinked_dir` is an empty directory next to `root`, which holds unlinked files until their removal
    /// is durable.
    pub(super) fn new(root: PathBuf, unlinked_dir: PathBuf) -> Self {
        Self {
            unsynced_names: UnsyncedNames::new(root.clone()),
            root,
            unlinked_dir,
            last_unlinked_id: 0,
            names: Names::default(),
            open_handles: HashMap::new(),
            last_handle: 0,
            unsynced: Unsynced::default(),
            capacity: None,
        }
    }

    pub(super) fn set_capacity(&mut self, bytes: u64) {
        self.capacity = Some(Capacity::new(bytes));
    }

    /// The space of a mount with a capacity.
    pub(super) fn limited_space(&mut self) -> Option<Space> {
        self.capacity.as_mut().map(|capacity| capacity.measure(&self.root))
    }

    fn take_space(&mut self, bytes: u64) -> io::Result<()> {
        self.capacity
            .as_mut()
            .map_or(Ok(()), |capacity| capacity.take(&self.root, bytes))
    }

    pub(super) fn root(&self) -> &Path {
        &self.root
    }

    /// Returns the path of a file.
    pub(super) fn path(&self, number: u64) -> io::Result<PathBuf> {
        let path = self.names.path(number).map(Path::to_owned);
        path.ok_or_else(|| Errno::ESTALE.into())
    }

    /// Returns the path of a name in a directory.
    pub(super) fn path_in(&self, directory: u64, name: &std::ffi::OsStr) -> io::Result<PathBuf> {
        Ok(self.path(directory)?.join(name))
    }

    pub(super) fn handle(&self, handle: u64) -> io::Result<OpenHandle> {
        self.open_handles
            .get(&handle)
            .cloned()
            .ok_or_else(|| Errno::EBADF.into())
    }

    fn file(&self, handle: u64) -> io::Result<(u64, Arc<File>)> {
        match self.open_handles.get(&handle) {
            Some(OpenHandle::File { number, file, .. }) => Ok((*number, file.clone())),
            _ => Err(Errno::EBADF.into()),
        }
    }

    fn register_handle(&mut self, open: OpenHandle) -> u64 {
        self.last_handle += 1;
        self.open_handles.insert(self.last_handle, open);
        self.last_handle
    }

    pub(super) fn release(&mut self, handle: u64) {
        self.open_handles.remove(&handle);
    }

    /// Attributes of a file by its path.
    pub(super) fn look_up(&mut self, path: &Path) -> io::Result<FileAttr> {
        let metadata = fs::symlink_metadata(self.root.join(path))?;
        Ok(attributes(self.names.number(path), &metadata))
    }

    /// Returns a file's attributes by inode number, even if it is unlinked but still open.
    pub(super) fn attributes(&self, number: u64) -> io::Result<FileAttr> {
        let metadata = match self.names.path(number) {
            Some(path) => fs::symlink_metadata(self.root.join(path))?,
            None => self.unlinked_open_file(number)?.metadata()?,
        };
        Ok(attributes(number, &metadata))
    }

    fn unlinked_open_file(&self, inode: u64) -> io::Result<Arc<File>> {
        let of_number = |open: &OpenHandle| match open {
            OpenHandle::File { number, file, .. } if *number == inode => Some(file.clone()),
            _ => None,
        };
        self.open_handles
            .values()
            .find_map(of_number)
            .ok_or_else(|| Errno::ESTALE.into())
    }

    pub(super) fn set_attributes(&mut self, number: u64, settings: &AttributeChanges) -> io::Result<FileAttr> {
        let file = match self.names.path(number) {
            Some(path) if self.root.join(path).is_dir() => Arc::new(File::open(self.root.join(path))?),
            Some(path) => {
                let file = OpenOptions::new().read(true).write(true).open(self.root.join(path));
                Arc::new(file?)
            }
            None => self.unlinked_open_file(number)?,
        };
        if let Some(len) = settings.len {
            self.unsynced.record_resize(number, &file, len)?;
            file.set_len(len)?;
        }
        if let Some(mode) = settings.mode {
            file.set_permissions(Permissions::from_mode(mode & 0o7777))?;
        }
        let mut times = fs::FileTimes::new();
        if let Some(accessed) = settings.accessed {
            times = times.set_accessed(accessed);
        }
        if let Some(modified) = settings.modified {
            times = times.set_modified(modified);
        }
        file.set_times(times)?;
        self.attributes(number)
    }

    /// Opens an existing file.
    pub(super) fn open(&mut self, number: u64, for_writing: bool) -> io::Result<u64> {
        let path = self.path(number)?;
        let file = OpenOptions::new()
            .read(true)
            .write(for_writing)
            .open(self.root.join(&path))?;
        let file = Arc::new(file);
        Ok(self.register_handle(OpenHandle::File { number, file, path }))
    }

    /// Opens a file, creating it if necessary.
    pub(super) fn create(&mut self, path: PathBuf, mode: u32, is_exclusive: bool) -> io::Result<(FileAttr, u64)> {
        let backing_path = self.root.join(&path);
        let is_new = !backing_path.exists();
        let file = OpenOptions::new()
            .read(true)
            .write(true)
            .create(true)
            .create_new(is_exclusive)
            .truncate(false)
            .mode(mode)
            .open(backing_path)?;
        if is_new {
            self.unsynced_names.record(Change::Created { path: path.clone() });
        }
        let attributes = self.look_up(&path)?;
        let (number, file) = (attributes.ino.0, Arc::new(file));
        Ok((
            attributes,
            self.register_handle(OpenHandle::File { number, file, path }),
        ))
    }

    pub(super) fn make_directory(&mut self, path: &Path, mode: u32) -> io::Result<FileAttr> {
        fs::DirBuilder::new().mode(mode).create(self.root.join(path))?;
        self.unsynced_names.record(Change::Created { path: path.to_owned() });
        self.look_up(path)
    }

    pub(super) fn link(&mut self, number: u64, path: &Path) -> io::Result<FileAttr> {
        fs::hard_link(self.root.join(self.path(number)?), self.root.join(path))?;
        self.unsynced_names.record(Change::Created { path: path.to_owned() });
        self.names.linked(number, path);
        self.look_up(path)
    }

    pub(super) fn symlink(&mut self, target: &Path, path: &Path) -> io::Result<FileAttr> {
        std::os::unix::fs::symlink(target, self.root.join(path))?;
        self.unsynced_names.record(Change::Created { path: path.to_owned() });
        self.look_up(path)
    }

    pub(super) fn read_link(&self, number: u64) -> io::Result<Vec<u8>> {
        let target = fs::read_link(self.root.join(self.path(number)?))?;
        Ok(target.into_os_string().into_encoded_bytes())
    }

    /// Moves a file aside until its removal is durable.
    fn set_aside(&mut self, path: &Path) -> io::Result<UnlinkedFile> {
        self.last_unlinked_id += 1;
        let aside_path = self.unlinked_dir.join(self.last_unlinked_id.to_string());
        fs::rename(self.root.join(path), &aside_path)?;
        let number = self.names.number(path);
        Ok(UnlinkedFile { aside_path, number })
    }

    /// Drops the unsynced changes of deleted inodes. An inode that still has another name, or is open, keeps its unsynced
    /// changes.
    fn forget_deleted_inodes(&mut self, deleted_inodes: Vec<u64>) {
        for number in deleted_inodes {
            if self.names.path(number).is_none() && self.unlinked_open_file(number).is_err() {
                self.unsynced.forget(number);
            }
        }
    }

    pub(super) fn remove(&mut self, path: &Path) -> io::Result<()> {
        let unlinked = self.set_aside(path)?;
        let path = path.to_owned();
        self.names.removed(&path);
        self.unsynced_names.record(Change::Removed { path, unlinked });
        Ok(())
    }

    pub(super) fn remove_directory(&mut self, path: &Path) -> io::Result<()> {
        fs::remove_dir(self.root.join(path))?;
        let path = path.to_owned();
        self.names.removed(&path);
        self.unsynced_names.record(Change::RemovedDirectory { path });
        Ok(())
    }

    pub(super) fn rename(&mut self, from: &Path, to: &Path) -> io::Result<()> {
        let (full_from, full_to) = (self.root.join(from), self.root.join(to));
        if fs::symlink_metadata(&full_from)?.is_dir() {
            fs::rename(full_from, full_to)?;
            let deleted_inodes = self.unsynced_names.make_all_durable();
            self.forget_deleted_inodes(deleted_inodes);
        } else if from != to {
            let unlinked = match fs::symlink_metadata(&full_to) {
                Ok(metadata) if metadata.is_dir() => return Err(Errno::EISDIR.into()),
                Ok(_) => Some(self.set_aside(to)?),
                Err(_) => None,
            };
            fs::rename(full_from, full_to)?;
            let (from, to) = (from.to_owned(), to.to_owned());
            self.unsynced_names.record(Change::Renamed { from, to, unlinked });
        }
        self.names.renamed(from, to);
        Ok(())
    }

    pub(super) fn write(&mut self, handle: u64, offset: u64, bytes: &[u8]) -> io::Result<()> {
        let (number, file) = self.file(handle)?;
        self.take_space(bytes.len() as u64)?;
        self.unsynced.record_write(number, &file, offset, bytes.len() as u64)?;
        file.write_all_at(bytes, offset)
    }

    pub(super) fn allocate(&mut self, handle: u64, offset: u64, len: u64, mode: i32) -> io::Result<()> {
        let (number, file) = self.file(handle)?;
        let flags = FallocateFlags::from_bits_retain(mode);
        // Other modes move bytes, and would need their own undo records.
        if !(FallocateFlags::FALLOC_FL_KEEP_SIZE | FallocateFlags::FALLOC_FL_PUNCH_HOLE).contains(flags) {
            return Err(Errno::EOPNOTSUPP.into());
        }
        // A power cut undoes a hole like a write of zeros.
        let zeroed = if flags.contains(FallocateFlags::FALLOC_FL_PUNCH_HOLE) {
            len
        } else {
            0
        };
        self.take_space(len - zeroed)?;
        self.unsynced.record_write(number, &file, offset, zeroed)?;
        let signed = |number: u64| i64::try_from(number).map_err(|_| Errno::EFBIG);
        Ok(nix::fcntl::fallocate(&file, flags, signed(offset)?, signed(len)?)?)
    }

    /// The first half of a sync. The caller must sync the file between the halves, without holding this lock.
    pub(super) fn begin_sync(&mut self, handle: u64) -> io::Result<(Arc<File>, PendingSync)> {
        let (number, file) = self.file(handle)?;
        Ok((file, self.unsynced.begin_sync(number)))
    }

    /// The second half of a sync.
    pub(super) fn end_sync(&mut self, sync: &PendingSync) {
        self.unsynced.end_sync(sync);
    }

    /// Makes the names in a directory durable.
    pub(super) fn sync_directory(&mut self, number: u64) -> io::Result<()> {
        let path = self.path(number)?;
        File::open(self.root.join(&path))?.sync_all()?;
        let deleted_inodes = self.unsynced_names.record_sync(&path);
        self.forget_deleted_inodes(deleted_inodes);
        Ok(())
    }

    /// Begins to list a directory.
    pub(super) fn open_directory(&mut self) -> u64 {
        let entries = Arc::default();
        self.register_handle(OpenHandle::Directory { entries })
    }

    /// Returns the current entries of a directory.
    pub(super) fn list(&mut self, number: u64) -> io::Result<Vec<Entry>> {
        let path = self.path(number)?;
        let dot_entry = |name: &str| Entry {
            number,
            file_type: FileType::Directory,
            name: name.into(),
        };
        let mut entries = vec![dot_entry("."), dot_entry("..")];
        for entry in fs::read_dir(self.root.join(&path))? {
            let entry = entry?;
            entries.push(Entry {
                number: self.names.number(&path.join(entry.file_name())),
                file_type: FileType::from_std(entry.file_type()?).unwrap_or(FileType::RegularFile),
                name: entry.file_name(),
            });
        }
        Ok(entries)
    }

    /// Stores the listing that a handle iterates over from now on.
    pub(super) fn store_listing(&mut self, handle: u64, entries: Vec<Entry>) -> Arc<Vec<Entry>> {
        let entries = Arc::new(entries);
        let open = OpenHandle::Directory {
            entries: entries.clone(),
        };
        self.open_handles.insert(handle, open);
        entries
    }

    /// Treats all current data as durable, and forgets the names of all inodes. No file may be open.
    pub(super) fn forget_all(&mut self) {
        self.unsynced_names.make_all_durable();
        self.unsynced = Unsynced::default();
        self.open_handles.clear();
        self.names.forget_all();
    }

    /// Discards what is not durable. No file may be open.
    pub(super) fn discard_unsynced(&mut self, loss: Loss) -> io::Result<LostData> {
        let names = self.unsynced_names.discard(loss)?;
        let lost = self.unsynced.discard(loss)?;
        self.forget_all();
        Ok(LostData { names, ..lost })
    }
}

fn attributes(number: u64, metadata: &Metadata) -> FileAttr {
    let time = |seconds: i64, nanoseconds: i64| {
        let seconds = u64::try_from(seconds).unwrap_or_default();
        let nanoseconds = u32::try_from(nanoseconds).unwrap_or_default();
        SystemTime::UNIX_EPOCH + Duration::new(seconds, nanoseconds)
    };
    FileAttr {
        ino: INodeNo(number),
        size: metadata.len(),
        blocks: metadata.blocks(),
        atime: time(metadata.atime(), metadata.atime_nsec()),
        mtime: time(metadata.mtime(), metadata.mtime_nsec()),
        ctime: time(metadata.ctime(), metadata.ctime_nsec()),
        crtime: SystemTime::UNIX_EPOCH,
        kind: FileType::from_std(metadata.file_type()).unwrap_or(FileType::RegularFile),
        perm: u16::try_from(metadata.mode() & 0o7777).unwrap_or_default(),
        nlink: u32::try_from(metadata.nlink()).unwrap_or(1),
        uid: metadata.uid(),
        gid: metadata.gid(),
        rdev: 0,
        blksize: 4096,
        flags: 0,
    }
}
