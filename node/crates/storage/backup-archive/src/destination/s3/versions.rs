//! A read-only view of a versioned bucket, in which overwritten and deleted files have their original content.
//!
//! Invariants
//! - Holdfast never overwrites a file, so a file's content is its oldest version.
//! - `prune` and administrators do delete files. A deletion from before the view's time counts, and hides all older versions.
//! - Each folder is listed once, so a file has the same version in all reads.
//!
//! `object_store` can read a version, but cannot list versions. So this module sends `ListObjectVersions` itself.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use futures::future::BoxFuture;
use object_store::aws::AwsAuthorizer;
use object_store::client::{HttpErrorKind, HttpRequestBody, HttpService};
use parking_lot::Mutex;
use quick_xml::Reader;
use quick_xml::events::Event;
use tokio::sync::OnceCell;
use tokio::time::sleep;

use super::{S3, store_error};
use crate::destination::{Destination, DestinationError, DestinationErrorKind, FileMetadata, Listing, Operation};
use crate::limits::{FOLDER_FILES_MAX, S3_RETRIES, S3_RETRY_DELAY};

/// A [`Destination`] that ignores all overwrites, and the deletions since a time.
pub(in crate::destination) struct Versions {
    bucket: S3,
    since_ms: u64,
    folders: Mutex<HashMap<String, Arc<OnceCell<Arc<Folder>>>>>,
}

#[derive(Default)]
struct Folder {
    files: BTreeMap<String, FileHistory>,
    folders: BTreeSet<String>,
}

#[derive(Default)]
struct FileHistory {
    /// The id and the metadata of each version, newest first.
    versions: Vec<(String, FileMetadata)>,
    /// The time of the last deletion that counts, or 0.
    deleted_ms: u64,
}

/// The key and the version id after which a listing continues.
type Marker = (String, String);

impl FileHistory {
    fn original(&self) -> Option<&(String, FileMetadata)> {
        // Some servers report whole seconds, so the order of the listing decides between equal times.
        let oldest_first = self.versions.iter().rev();
        let remaining = oldest_first.filter(|(_, file)| file.written_ms >= self.deleted_ms);
        remaining.min_by_key(|(_, file)| file.written_ms)
    }
}

/// The contents of the XML elements with this name. Those of a listing have no attributes, and do not contain themselves.
fn elements<'x>(xml: &'x str, name: &str) -> Vec<&'x str> {
    let (start, end) = (format!("<{name}>"), format!("</{name}>"));
    let rests = xml.split(&start).skip(1);
    rests.filter_map(|rest| Some(rest.split_once(&end)?.0)).collect()
}

/// S3 may answer 200 and then break off the document, after it has already said that the listing is not truncated.
fn is_whole_document(xml: &str) -> bool {
    let mut reader = Reader::from_str(xml);
    loop {
        match reader.read_event() {
            Ok(Event::Start(root)) => return reader.read_to_end(root.name()).is_ok(),
            Ok(Event::Eof) | Err(_) => return false,
            Ok(_) => {}
        }
    }
}

fn text(xml: &str, name: &str) -> Option<String> {
    let escaped = *elements(xml, name).first()?;
    Some(quick_xml::escape::unescape(escaped).ok()?.into_owned())
}

fn modified_ms(xml: &str) -> Option<u64> {
    let time: jiff::Timestamp = text(xml, "LastModified")?.parse().ok()?;
    time.as_millisecond().try_into().ok()
}

impl Folder {
    /// Adds one page of a listing. Returns `None` if the page is malformed.
    fn add_page(&mut self, page: &str, prefix: &str, since_ms: u64) -> Option<()> {
        for entry in elements(page, "CommonPrefixes") {
            self.add_name(text(entry, "Prefix")?.strip_prefix(prefix)?);
        }
        for entry in elements(page, "Version") {
            let file = FileMetadata {
                bytes: text(entry, "Size")?.parse().ok()?,
                written_ms: modified_ms(entry)?,
            };
            if let Some(history) = self.add_name(text(entry, "Key")?.strip_prefix(prefix)?) {
                history.versions.push((text(entry, "VersionId")?, file));
            }
        }
        for entry in elements(page, "DeleteMarker") {
            let deleted_ms = modified_ms(entry)?;
            if deleted_ms < since_ms
                && let Some(history) = self.add_name(text(entry, "Key")?.strip_prefix(prefix)?)
            {
                history.deleted_ms = history.deleted_ms.max(deleted_ms);
            }
        }
        Some(())
    }

    /// Returns the history of a file of this folder. Any other name belongs to a subfolder, or to the folder itself.
    fn add_name(&mut self, name: &str) -> Option<&mut FileHistory> {
        match name.split_once('/') {
            Some((folder, _)) => {
                self.folders.insert(folder.to_owned());
                None
            }
            None if name.is_empty() => None,
            None => Some(self.files.entry(name.to_owned()).or_default()),
        }
    }
}

/// Reads `page` as a listing of the versions below `f/`, for the fuzz target.
///
/// # Panics
/// Panics if a file is outside the folder, or if its original is not the oldest version since its deletion.
#[cfg(feature = "fuzzing")]
pub fn fuzz_version_listing(page: &str, since_ms: u64) {
    _ = is_whole_document(page);
    let mut folder = Folder::default();
    _ = folder.add_page(page, "f/", since_ms);
    for (name, history) in &folder.files {
        assert!(!name.is_empty() && !name.contains('/') && history.deleted_ms < since_ms);
        let times = history.versions.iter().map(|(_, file)| file.written_ms);
        let oldest = times.filter(|time| *time >= history.deleted_ms).min();
        assert_eq!(history.original().map(|(_, file)| file.written_ms), oldest);
    }
}

impl Versions {
    pub(in crate::destination) fn new(bucket: S3, since_ms: u64) -> Self {
        Self {
            bucket,
            since_ms,
            folders: Mutex::default(),
        }
    }

    async fn folder(&self, name: &str) -> Result<Arc<Folder>, DestinationError> {
        let cell = self.folders.lock().entry(name.to_owned()).or_default().clone();
        let list = || self.bucket.call((Operation::List, name), self.list_versions(name));
        cell.get_or_try_init(list).await.cloned()
    }

    async fn list_versions(&self, name: &str) -> object_store::Result<Arc<Folder>> {
        let prefix = self.bucket.folder_prefix(name).unwrap_or_default();
        let malformed = || store_error("the server has sent no valid list of versions");
        let (mut folder, mut marker) = (Folder::default(), Marker::default());
        while folder.files.len() + folder.folders.len() <= FOLDER_FILES_MAX {
            let page = self.request_page(&prefix, &marker).await?;
            // A server without versions may ignore the parameter, and list the current files.
            if page.contains("<Contents>") || !is_whole_document(&page) {
                return Err(malformed());
            }
            folder.add_page(&page, &prefix, self.since_ms).ok_or_else(malformed)?;
            if text(&page, "IsTruncated").ok_or_else(malformed)? == "false" {
                return Ok(Arc::new(folder));
            }
            let next_key = text(&page, "NextKeyMarker").ok_or_else(malformed)?;
            let next = (next_key, text(&page, "NextVersionIdMarker").unwrap_or_default());
            if next == marker {
                return Err(malformed());
            }
            marker = next;
        }
        Err(store_error("the folder has too many files"))
    }

    async fn request_page(&self, prefix: &str, (key, version): &Marker) -> object_store::Result<String> {
        let clients = &self.bucket.clients;
        let mut url = clients.bucket_url.clone();
        url.set_query(Some("versions=&delimiter=%2F"));
        for (name, value) in [("prefix", prefix), ("key-marker", key), ("version-id-marker", version)] {
            if !value.is_empty() {
                url.query_pairs_mut().append_pair(name, value);
            }
        }
        let credential = clients.store.credentials().get_credential().await?;
        let (mut retries, mut delay) = (0, S3_RETRY_DELAY);
        loop {
            let request = hyper::Request::get(url.as_str()).body(HttpRequestBody::empty());
            let mut request = request.map_err(store_error)?;
            AwsAuthorizer::new(&credential, "s3", &clients.region).try_authorize(&mut request, None)?;
            match clients.transport.call(request).await {
                Ok(response) => {
                    let body = response.into_body().bytes().await.map_err(store_error)?;
                    return Ok(String::from_utf8_lossy(&body).into_owned());
                }
                Err(error) if error.kind() == HttpErrorKind::Request && retries < S3_RETRIES => sleep(delay).await,
                Err(error) => return Err(store_error(error)),
            }
            retries += 1;
            delay *= 2;
        }
    }

    fn refuse(&self, operation: Operation, name: &str) -> BoxFuture<'_, Result<(), DestinationError>> {
        let address = &self.bucket.address;
        let cause = format!("{operation} {name} in {address}: older versions can only be read");
        Box::pin(std::future::ready(Err(DestinationErrorKind::Other.with_cause(cause))))
    }
}

impl Destination for Versions {
    fn create<'a>(&'a self, name: &'a str, _: Bytes) -> BoxFuture<'a, Result<(), DestinationError>> {
        self.refuse(Operation::Write, name)
    }

    fn read<'a>(&'a self, name: &'a str, range: Option<Range<u64>>) -> BoxFuture<'a, Result<Bytes, DestinationError>> {
        Box::pin(async move {
            let (folder, leaf) = name.rsplit_once('/').unwrap_or(("", name));
            let folder = self.folder(folder).await?;
            let Some((version, _)) = folder.files.get(leaf).and_then(FileHistory::original) else {
                let cause = format!(
                    "read {name} in {}: the bucket has no version of it",
                    self.bucket.address
                );
                return Err(DestinationErrorKind::NotFound.with_cause(cause));
            };
            self.bucket.read_version(name, Some(version.clone()), range).await
        })
    }

    fn list<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Result<Listing, DestinationError>> {
        Box::pin(async move {
            let (folder, mut listing) = (self.folder(name).await?, Listing::default());
            let files = folder.files.iter();
            let files = files.filter_map(|(leaf, history)| Some((leaf, Some(history.original()?.1))));
            for (leaf, file) in files.chain(folder.folders.iter().map(|leaf| (leaf, None))) {
                let added = listing.add(leaf.clone(), file);
                added.map_err(|cause| DestinationErrorKind::Other.with_cause(cause))?;
            }
            Ok(listing)
        })
    }

    fn delete<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Result<(), DestinationError>> {
        self.refuse(Operation::Delete, name)
    }
}
