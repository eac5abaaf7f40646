//! Fuzzes the reading of a backup destination that somebody without the key has filled: names of files, frames, and the heads of
//! labels, packs and base snapshots. Checks for no panic, that a name has one spelling, that a route is in order and reaches the
//! latest state, and that no forged base snapshot is restored.
//!
//! The input is lines with the paths of files, a NUL, one byte with the length of each file's body, and each file's head.

use std::collections::BTreeMap;
use std::future::ready;
use std::ops::Range;
use std::sync::{Arc, LazyLock};

use backup_archive::destination::{FileMetadata, Listing};
use backup_archive::{
    Archive, BackupKey, Destination, DestinationError, DestinationErrorKind, ExcludedFiles, History, Label, Reader,
};
use bytes::Bytes;
use futures::future::BoxFuture;
use mail_model::ClusterId;

const LABEL_FILE: &str = "holdfast-archive";
const FILES_MAX: usize = 32;
const GROUPS_MAX: usize = 3;

static KEY: LazyLock<BackupKey> = LazyLock::new(BackupKey::generate);

pub(crate) fn run(input: &[u8]) {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .build()
        .unwrap();
    let open = |mut files: BTreeMap<String, Bytes>, label: Bytes| {
        files.insert(LABEL_FILE.to_owned(), label);
        runtime.block_on(Archive::open(Arc::new(Files(files))))
    };
    _ = open(BTreeMap::new(), Bytes::copy_from_slice(input));

    let mut parts = input.splitn(2, |byte| *byte == 0);
    let paths = String::from_utf8_lossy(parts.next().unwrap_or_default());
    let (body, head) = match parts.next() {
        Some([body_bytes, head @ ..]) => (vec![0; usize::from(*body_bytes)], head),
        _ => (Vec::new(), input),
    };
    let as_label = framed(LABEL_FILE, head, &body);
    assert!(open(BTreeMap::new(), as_label.slice(..input.len() % as_label.len())).is_err());
    let read_label = open(BTreeMap::new(), as_label).map(|archive| archive.label().clone());
    assert_eq!(read_label.ok(), minicbor::decode::<Label>(head).ok());

    let label = Label {
        cluster: ClusterId::default(),
        key: KEY.sealing_key().unwrap().id(),
        sealed_key: Vec::new(),
        sealed_authority_key: String::new(),
    };
    let file = |path: &str| (path.to_owned(), framed(path, head, &body));
    let files = BTreeMap::from_iter(paths.lines().take(FILES_MAX).map(file));
    let archive = open(
        files.clone(),
        framed(LABEL_FILE, &minicbor::to_vec(label).unwrap(), &[]),
    )
    .unwrap();
    let reader = Reader::new(archive.clone(), BackupKey::clone(&KEY)).unwrap();
    let (groups, excluded) = (
        runtime.block_on(archive.groups_of_cluster()).unwrap(),
        ExcludedFiles::default(),
    );
    for group in groups.into_iter().take(GROUPS_MAX) {
        let history = runtime.block_on(archive.history(group)).unwrap();
        for base in history.bases() {
            assert!(files.contains_key(&format!("groups/{group}/bases/{}-{}", base.entry, base.time_ms)));
        }
        check_routes(&history);
        assert!(runtime.block_on(reader.route(group, u64::MAX, &excluded)).is_err());
    }
}

fn check_routes(history: &History) {
    _ = history.gaps();
    let latest = history.latest().map(|state| state.entry);
    assert_eq!(history.route_at(u64::MAX).map(|route| route.end()), latest);
    for moment_ms in history.segments().iter().map(|segment| segment.last.time_ms) {
        if let Some(route) = history.route_at(moment_ms) {
            assert!(route.base.time_ms <= moment_ms && route.steps.is_sorted_by_key(|step| step.last_index));
        }
    }
}

/// A file with valid checksums and no tag, as anybody can write it. The fuzzer would not find the checksums.
fn framed(path: &str, head: &[u8], body: &[u8]) -> Bytes {
    let mut file = b"holdfast\x01".to_vec();
    for part in [head, body] {
        file.extend(u32::try_from(part.len()).unwrap().to_be_bytes());
    }
    let lengths_hash = blake3::hash(&file);
    file.extend_from_slice(&lengths_hash.as_bytes()[..4]);
    file.extend_from_slice(head);
    file.extend_from_slice(blake3::hash(body).as_bytes());
    file.extend([0_u8; 32]);
    let checksum = blake3::Hasher::new()
        .update(path.as_bytes())
        .update(&[0])
        .update(&file)
        .finalize();
    file.extend_from_slice(checksum.as_bytes());
    file.extend_from_slice(body);
    file.into()
}

/// A read-only destination in memory.
struct Files(BTreeMap<String, Bytes>);

impl Destination for Files {
    fn create<'a>(&'a self, name: &'a str, _bytes: Bytes) -> BoxFuture<'a, Result<(), DestinationError>> {
        panic!("a reader writes {name}")
    }

    fn read<'a>(&'a self, name: &'a str, range: Option<Range<u64>>) -> BoxFuture<'a, Result<Bytes, DestinationError>> {
        let part = self.0.get(name).map(|file| match range {
            Some(range) => file.slice(range.start as usize..file.len().min(range.end as usize)),
            None => file.clone(),
        });
        let missing = DestinationError {
            kind: DestinationErrorKind::NotFound,
            text: String::new(),
        };
        Box::pin(ready(part.ok_or(missing)))
    }

    fn list<'a>(&'a self, folder: &'a str) -> BoxFuture<'a, Result<Listing, DestinationError>> {
        let (prefix, mut listing) = (format!("{folder}/"), Listing::default());
        for (path, file) in &self.0 {
            let Some(rest) = path.strip_prefix(prefix.trim_start_matches('/')) else {
                continue;
            };
            let metadata = FileMetadata {
                bytes: file.len() as u64,
                written_ms: 0,
            };
            match rest.split_once('/') {
                Some((subfolder, _)) => listing.folders.push(subfolder.to_owned()),
                None => listing.files.push((rest.to_owned(), metadata)),
            }
        }
        listing.folders.dedup();
        Box::pin(ready(Ok(listing)))
    }

    fn delete<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Result<(), DestinationError>> {
        panic!("a reader deletes {name}")
    }
}
