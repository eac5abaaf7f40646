//! A backup destination in a local directory. It writes each file as `.part…`, syncs it, and renames it without replacing
//! anything.
//!
//! Invariants
//! - Files other than the label are written only to a directory that has a label. So nothing is written below an unmounted mount
//!   point.
//! - New files and folders get the owner, group and mode of the directory, as far as the writer may set them. So nodes can read
//!   and extend an archive that root has written.
//! - A hung mount blocks at most [`DESTINATION_CALL_CONCURRENCY`] threads of a process. Callers time out.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, DirBuilder, DirEntry, File, Metadata, Permissions};
use std::io::{self, ErrorKind, Read, Seek, SeekFrom, Write};
use std::ops::Range;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, PermissionsExt, fchown};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Weak};
use std::time::UNIX_EPOCH;

use bytes::Bytes;
use futures::future::BoxFuture;
use parking_lot::{Mutex, MutexGuard};
use tokio::sync::Semaphore;

use super::idle_timer::IdleTimer;
use super::{Destination, DestinationError, DestinationErrorKind, FileMetadata, LABELS, Listing, Operation};
use crate::limits::{
    ARCHIVE_FILE_BYTES_MAX, DESTINATION_CALL_CONCURRENCY, DIRECTORY_STEP_BYTES, DIRECTORY_STEP_TIMEOUT,
    PARTIAL_FILE_RETENTION,
};

/// The name prefix of a file while it is being written.
const PARTIAL_FILE_PREFIX: &str = ".part";

/// The directories in use. A new [`Dir`] shares its thread limit with any hung threads of an earlier `Dir` for the same path.
static ROOTS: Mutex<BTreeMap<PathBuf, Weak<Root>>> = Mutex::new(BTreeMap::new());

/// A [`Destination`] in a local directory.
#[derive(Clone, Debug)]
pub struct Dir(Arc<Root>);

#[derive(Debug)]
struct Root {
    path: PathBuf,
    thread_permits: Arc<Semaphore>,
    /// Signals progress when a thread becomes free.
    thread_progress: IdleTimer,
    /// Folders whose directory entries are synced.
    synced_folders: Mutex<BTreeSet<PathBuf>>,
}

impl Dir {
    /// Creates a destination for an existing directory.
    #[must_use]
    pub fn new(path: PathBuf) -> Self {
        let mut roots = ROOTS.lock();
        roots.retain(|_, root| root.strong_count() > 0);
        let root = roots.get(&path).and_then(Weak::upgrade).unwrap_or_else(|| {
            Arc::new(Root {
                path: path.clone(),
                thread_permits: Arc::new(Semaphore::new(DESTINATION_CALL_CONCURRENCY)),
                thread_progress: IdleTimer::new(),
                synced_folders: Mutex::default(),
            })
        });
        roots.insert(path, Arc::downgrade(&root));
        Self(root)
    }

    async fn run<T: Send + 'static>(
        &self,
        (operation, name): (Operation, &str),
        task: impl FnOnce(&Root, &Path, &IdleTimer) -> io::Result<T> + Send + 'static,
    ) -> Result<T, DestinationError> {
        operation.validate_name(name)?;
        let (root, path, idle_timer) = (self.0.clone(), self.0.path.join(name), IdleTimer::new());
        let result = async {
            let permit = root.thread_permits.clone().acquire_owned();
            let permit = root
                .thread_progress
                .run_with_timeout(DIRECTORY_STEP_TIMEOUT, permit)
                .await?;
            let (path, steps) = (path.clone(), idle_timer.clone());
            let thread = tokio::task::spawn_blocking(move || {
                let result = task(&root, &path, &steps);
                root.thread_progress.record_progress();
                drop(permit);
                result
            });
            let result = idle_timer.run_with_timeout(DIRECTORY_STEP_TIMEOUT, thread).await?;
            Some(result.unwrap_or_else(|error| Err(error.into())))
        };
        let result = result.await;
        let result = result.unwrap_or_else(|| Err(io::Error::other("the file system does not answer")));
        result.map_err(|error| {
            let kind = match error.kind() {
                ErrorKind::NotFound => DestinationErrorKind::NotFound,
                ErrorKind::AlreadyExists => DestinationErrorKind::Exists,
                ErrorKind::StorageFull | ErrorKind::QuotaExceeded => DestinationErrorKind::Full,
                ErrorKind::PermissionDenied | ErrorKind::ReadOnlyFilesystem => DestinationErrorKind::Denied,
                _ => DestinationErrorKind::Other,
            };
            kind.with_cause(format!("{operation} {}: {error}", path.display()))
        })
    }
}

impl Root {
    fn synced_folders(&self) -> MutexGuard<'_, BTreeSet<PathBuf>> {
        self.synced_folders.lock()
    }

    /// Creates a folder and its parents. Always syncs them, since another writer may have created a folder and not synced it yet.
    fn make_folder(&self, folder: &Path, template: &Metadata) -> io::Result<()> {
        let is_synced = self.synced_folders().contains(folder);
        if folder == self.path || is_synced && folder.exists() {
            return Ok(());
        }
        let parent_folder = folder.parent().unwrap_or(&self.path);
        self.make_folder(parent_folder, template)?;
        match DirBuilder::new().mode(0o700).create(folder) {
            // The node's systemd unit forbids setting the setgid bit, so `copy_owner_and_mode` sets the group instead.
            Ok(()) => copy_owner_and_mode(&File::open(folder)?, template, 0o1777),
            Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
            Err(error) => return Err(error),
        }
        File::open(parent_folder)?.sync_all()?;
        self.synced_folders().insert(folder.to_owned());
        Ok(())
    }

    /// Calls `visit` for each entry of a folder. Skips entries that are deleted concurrently.
    fn walk(
        &self,
        folder: &Path,
        idle_timer: &IdleTimer,
        mut visit: impl FnMut(&DirEntry, String) -> io::Result<()>,
    ) -> io::Result<()> {
        let entries = match fs::read_dir(folder) {
            Err(error) if error.kind() == ErrorKind::NotFound && self.path.exists() => return Ok(()),
            entries => entries?,
        };
        for entry in entries {
            let entry = entry?;
            match visit(&entry, entry.file_name().to_string_lossy().into_owned()) {
                Err(error) if error.kind() != ErrorKind::NotFound => return Err(error),
                _ => idle_timer.record_progress(),
            }
        }
        Ok(())
    }
}

/// Gives a new file the owner and group of `template`, and the mode of `template` masked by `mode_mask`. Only root may change the
/// owner, and some file systems have no owners. In those cases the writer remains the owner.
fn copy_owner_and_mode(file: &File, template: &Metadata, mode_mask: u32) {
    let _ =
        fchown(file, Some(template.uid()), Some(template.gid())).or_else(|_| fchown(file, None, Some(template.gid())));
    let _ = file.set_permissions(Permissions::from_mode(template.mode() & mode_mask));
}

impl Destination for Dir {
    fn create<'a>(&'a self, name: &'a str, bytes: Bytes) -> BoxFuture<'a, Result<(), DestinationError>> {
        Box::pin(async move {
            let is_label = LABELS.contains(&name);
            self.run((Operation::Write, name), move |root, path, idle_timer| {
                let mut labels = LABELS.iter().map(|label| root.path.join(label).try_exists());
                if !is_label
                    && labels
                        .find(|exists| !matches!(exists, Ok(false)))
                        .transpose()?
                        .is_none()
                {
                    return Err(io::Error::other("the archive is not there: is its disk mounted?"));
                }
                let (folder, template) = (path.parent().unwrap_or(&root.path), fs::metadata(&root.path)?);
                root.make_folder(folder, &template)?;
                let mut file = tempfile::Builder::new()
                    .prefix(PARTIAL_FILE_PREFIX)
                    .tempfile_in(folder)?;
                copy_owner_and_mode(file.as_file(), &template, 0o644);
                for chunk in bytes.chunks(DIRECTORY_STEP_BYTES) {
                    // Write to the inner file, because an error from the `NamedTempFile` would repeat the path.
                    file.as_file_mut().write_all(chunk)?;
                    idle_timer.record_progress();
                }
                file.as_file().sync_all()?;
                let persisted = file.persist_noclobber(path).map(drop).map_err(|failed| failed.error);
                // Sync even if the file already existed: callers rely on its durability, and its writer may not have synced yet.
                File::open(folder)?.sync_all()?;
                persisted
            })
            .await
        })
    }

    fn read<'a>(&'a self, name: &'a str, range: Option<Range<u64>>) -> BoxFuture<'a, Result<Bytes, DestinationError>> {
        Box::pin(async move {
            self.run((Operation::Read, name), move |_, path, idle_timer| {
                let mut file = File::open(path)?;
                let Range { start, end } = range.unwrap_or(0..u64::MAX);
                let len = end.min(file.metadata()?.len()).saturating_sub(start);
                let len = len.min(ARCHIVE_FILE_BYTES_MAX as u64);
                let mut bytes = Vec::with_capacity(usize::try_from(len).unwrap_or(0));
                file.seek(SeekFrom::Start(start))?;
                let mut limited = file.take(len);
                while (&mut limited)
                    .take(DIRECTORY_STEP_BYTES as u64)
                    .read_to_end(&mut bytes)?
                    > 0
                {
                    idle_timer.record_progress();
                }
                Ok(bytes.into())
            })
            .await
        })
    }

    fn list<'a>(&'a self, folder: &'a str) -> BoxFuture<'a, Result<Listing, DestinationError>> {
        Box::pin(async move {
            self.run((Operation::List, folder), |root, path, idle_timer| {
                let mut listing = Listing::default();
                root.walk(path, idle_timer, |entry, name| {
                    let metadata = entry.metadata()?;
                    let modified = metadata.modified()?.duration_since(UNIX_EPOCH).unwrap_or_default();
                    let file = FileMetadata {
                        bytes: metadata.len(),
                        written_ms: u64::try_from(modified.as_millis()).unwrap_or(u64::MAX),
                    };
                    let added = listing.add(name, (!metadata.is_dir()).then_some(file));
                    added.map_err(io::Error::other)
                })?;
                Ok(listing)
            })
            .await
        })
    }

    fn delete<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Result<(), DestinationError>> {
        Box::pin(async move {
            self.run((Operation::Delete, name), |_, path, _| fs::remove_file(path))
                .await
        })
    }

    fn remove_partial_files<'a>(&'a self, folder: &'a str) -> BoxFuture<'a, Result<(), DestinationError>> {
        Box::pin(async move {
            self.run((Operation::Sweep, folder), |root, path, idle_timer| {
                root.walk(path, idle_timer, |entry, name| {
                    if name.starts_with(PARTIAL_FILE_PREFIX)
                        && entry
                            .metadata()?
                            .modified()?
                            .elapsed()
                            .is_ok_and(|age| age > PARTIAL_FILE_RETENTION)
                    {
                        fs::remove_file(entry.path())?;
                    }
                    Ok(())
                })
            })
            .await
        })
    }
}
