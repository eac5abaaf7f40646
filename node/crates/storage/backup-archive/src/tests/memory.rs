//! An in-memory backup destination, for tests with thousands of cases.

use std::collections::BTreeMap;
use std::ops::Range;

use bytes::Bytes;
use futures::future::BoxFuture;
use parking_lot::{Mutex, MutexGuard};

use crate::destination::{Destination, DestinationError, DestinationErrorKind, FileMetadata, Listing};

pub(super) type Files = BTreeMap<String, Bytes>;

#[derive(Default)]
pub(super) struct MemoryDestination {
    files: Mutex<Files>,
    /// The files that were read in full.
    pub(super) reads: Mutex<Vec<String>>,
}

impl MemoryDestination {
    pub(super) fn files(&self) -> MutexGuard<'_, Files> {
        self.files.lock()
    }

    /// The names that contain `part`, ascending.
    pub(super) fn names(&self, part: &str) -> Vec<String> {
        self.files()
            .keys()
            .filter(|name| name.contains(part))
            .cloned()
            .collect()
    }

    pub(super) fn flip(&self, name: &str, offset: usize) {
        let mut files = self.files();
        let mut bytes = files[name].to_vec();
        bytes[offset] ^= 1 << (offset % 8);
        files.insert(name.to_owned(), bytes.into());
    }
}

fn error(kind: DestinationErrorKind, name: &str) -> DestinationError {
    let text = format!("{name}: {kind:?}");
    DestinationError { kind, text }
}

impl Destination for MemoryDestination {
    fn create<'a>(&'a self, name: &'a str, bytes: Bytes) -> BoxFuture<'a, Result<(), DestinationError>> {
        Box::pin(async move {
            let mut files = self.files();
            if files.contains_key(name) {
                return Err(error(DestinationErrorKind::Exists, name));
            }
            files.insert(name.to_owned(), bytes);
            Ok(())
        })
    }

    fn read<'a>(&'a self, name: &'a str, range: Option<Range<u64>>) -> BoxFuture<'a, Result<Bytes, DestinationError>> {
        Box::pin(async move {
            let bytes = self.files().get(name).cloned();
            let bytes = bytes.ok_or_else(|| error(DestinationErrorKind::NotFound, name))?;
            let Some(Range { start, end }) = range else {
                self.reads.lock().push(name.to_owned());
                return Ok(bytes);
            };
            Ok(bytes.slice(start as usize..bytes.len().min(end as usize)))
        })
    }

    fn list<'a>(&'a self, folder: &'a str) -> BoxFuture<'a, Result<Listing, DestinationError>> {
        Box::pin(async move {
            let (prefix, mut listing) = (format!("{folder}/"), Listing::default());
            for (name, bytes) in self.files().iter() {
                let Some(rest) = name.strip_prefix(prefix.trim_start_matches('/')) else {
                    continue;
                };
                let (bytes, written_ms) = (bytes.len() as u64, 0);
                match rest.split_once('/') {
                    Some((folder, _)) => listing.folders.push(folder.to_owned()),
                    None => listing
                        .files
                        .push((rest.to_owned(), FileMetadata { bytes, written_ms })),
                }
            }
            listing.folders.dedup();
            Ok(listing)
        })
    }

    fn delete<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Result<(), DestinationError>> {
        Box::pin(async move {
            self.files().remove(name);
            Ok(())
        })
    }
}
