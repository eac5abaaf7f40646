//! A place in a directory of this machine.
//!
//! Invariant: only a directory that has a label gets other files. So nothing is written below a mount point that is not mounted.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Read, Seek, SeekFrom, Write};
use std::ops::Range;
use std::path::{Path, PathBuf};

use async_trait::async_trait;
use bytes::Bytes;

use super::{LABELS, Listing, Place, PlaceError, PlaceErrorKind};
use crate::limits::ARCHIVE_FILE_BYTES_MAX;

/// See the module.
#[derive(Clone, Debug)]
pub struct Dir(PathBuf);

impl Dir {
    /// The place in a directory that exists.
    #[must_use]
    pub fn new(root: PathBuf) -> Self {
        Self(root)
    }

    async fn run<T: Send + 'static>(
        &self,
        (verb, name): (&'static str, &str),
        work: impl FnOnce(&Path, &Path) -> io::Result<T> + Send + 'static,
    ) -> Result<T, PlaceError> {
        let (root, path) = (self.0.clone(), self.0.join(name));
        let done = tokio::task::spawn_blocking(move || work(&root, &path)).await;
        done.unwrap_or_else(|error| Err(error.into())).map_err(|error| {
            let kind = match error.kind() {
                ErrorKind::NotFound => PlaceErrorKind::NotFound,
                ErrorKind::AlreadyExists => PlaceErrorKind::Exists,
                ErrorKind::StorageFull | ErrorKind::QuotaExceeded => PlaceErrorKind::Full,
                ErrorKind::PermissionDenied | ErrorKind::ReadOnlyFilesystem => PlaceErrorKind::Denied,
                _ => PlaceErrorKind::Other,
            };
            let text = format!("{verb} {}: {error}", self.0.join(name).display());
            PlaceError { kind, text }
        })
    }
}

#[async_trait]
impl Place for Dir {
    async fn create(&self, name: &str, bytes: Bytes) -> Result<(), PlaceError> {
        let is_label = LABELS.contains(&name);
        self.run(("write", name), move |root, path| {
            if !is_label && !LABELS.iter().any(|label| root.join(label).exists()) {
                return Err(io::Error::other("the archive is not there: is its disk mounted?"));
            }
            let folder = path.parent().unwrap_or(root);
            if !is_label && !folder.exists() {
                fs::create_dir_all(folder)?;
                let mut above = folder.ancestors().take_while(|above| above.starts_with(root));
                above.try_for_each(|above| File::open(above)?.sync_all())?;
            }
            let mut file = tempfile::Builder::new().prefix(".part").tempfile_in(folder)?;
            file.write_all(&bytes)?;
            file.as_file().sync_all()?;
            file.persist_noclobber(path)?;
            File::open(folder)?.sync_all()
        })
        .await
    }

    async fn read(&self, name: &str, range: Option<Range<u64>>) -> Result<Bytes, PlaceError> {
        self.run(("read", name), move |_, path| {
            let mut file = File::open(path)?;
            let Range { start, end } = range.unwrap_or(0..u64::MAX);
            let len = end.min(file.metadata()?.len()).saturating_sub(start);
            let mut bytes = Vec::with_capacity(usize::try_from(len).unwrap_or(0).min(ARCHIVE_FILE_BYTES_MAX));
            file.seek(SeekFrom::Start(start))?;
            file.take(len.min(ARCHIVE_FILE_BYTES_MAX as u64))
                .read_to_end(&mut bytes)?;
            Ok(bytes.into())
        })
        .await
    }

    async fn list(&self, folder: &str) -> Result<Listing, PlaceError> {
        self.run(("list", folder), |root, path| {
            let mut listing = Listing::default();
            let entries = match fs::read_dir(path) {
                Err(error) if error.kind() == ErrorKind::NotFound && root.exists() => return Ok(listing),
                entries => entries?,
            };
            for entry in entries {
                let entry = entry?;
                let name = entry.file_name().to_string_lossy().into_owned();
                match entry.metadata() {
                    _ if name.starts_with('.') => {}
                    Ok(found) if found.is_dir() => listing.folders.push(name),
                    Ok(found) => listing.files.push((name, found.len())),
                    Err(error) if error.kind() == ErrorKind::NotFound => {}
                    Err(error) => return Err(error),
                }
            }
            Ok(listing)
        })
        .await
    }

    async fn delete(&self, name: &str) -> Result<(), PlaceError> {
        self.run(("delete", name), |_, path| fs::remove_file(path)).await
    }
}
