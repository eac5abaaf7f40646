//! Test archives in a directory or in memory, with synthetic states.

mod each_file;
mod faults;
mod memory;
mod pruning;
mod verifying;
mod writing;

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, UNIX_EPOCH};

use bytes::Bytes;
use mail_model::{ClusterId, EntryId, GroupId, Level, LevelMark, LogIndex, LogPosition, ReplicaId};
use tempfile::TempDir;

use self::memory::MemoryDestination;
use crate::destination::Dir;
use crate::names::FileName;
use crate::{
    Archive, ArchiveError, BackupKey, BaseReader, BaseStart, BaseWriter, Destination, ExcludedFiles, Label, Reader,
    Route, SegmentName, Writer,
};

const GROUP: GroupId = GroupId::SYSTEM;

/// The state after an entry of term 1, whose log timestamp equals its index.
fn position(index: u64) -> LogPosition {
    let entry = EntryId {
        term: 1,
        leader: ReplicaId(1),
        index: LogIndex(index),
    };
    LogPosition { entry, time_ms: index }
}

/// Bytes that do not compress.
pub(crate) fn noise(seed: u64, len: usize) -> Bytes {
    let mut bytes = vec![0; len];
    let mut hasher = blake3::Hasher::new();
    hasher.update(&seed.to_be_bytes()).finalize_xof().fill(&mut bytes);
    bytes.into()
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct State {
    rows: BTreeMap<Bytes, Bytes>,
    blobs: BTreeMap<LogIndex, Bytes>,
}

impl State {
    /// A state with a row and a blob for each of these entries.
    fn of(indexes: impl IntoIterator<Item = u64>) -> Self {
        let mut state = Self::default();
        for index in indexes {
            state
                .rows
                .insert(index.to_be_bytes().to_vec().into(), noise(!index, 200));
            state.blobs.insert(LogIndex(index), noise(index, 1_000));
        }
        state
    }
}

struct TestArchive {
    dir: TempDir,
    key: BackupKey,
    archive: Archive,
    writer: Writer,
    reader: Reader,
}

impl TestArchive {
    async fn new() -> Self {
        let dir = TempDir::new().unwrap();
        Self::in_destination(Arc::new(Dir::new(dir.path().to_owned())), dir).await
    }

    /// An in-memory archive, in which each base snapshot verifies only its subset of packs. `dir` stays empty.
    async fn in_memory() -> (Self, Arc<MemoryDestination>) {
        let destination = Arc::new(MemoryDestination::default());
        let mut rig = Self::in_destination(destination.clone(), TempDir::new().unwrap()).await;
        rig.writer.verify_all_bytes = 0;
        (rig, destination)
    }

    async fn in_destination(destination: Arc<dyn Destination>, dir: TempDir) -> Self {
        // A fixed key, because the key determines the chunk boundaries of rows.
        let key = BackupKey::for_test(1);
        let sealing_key = key.sealing_key().unwrap();
        let label = Label {
            cluster: ClusterId([1; 16]),
            key: sealing_key.id(),
            sealed_key: Vec::new(),
            sealed_authority_key: String::new(),
        };
        let mut archive = Archive::create(destination, label).await.unwrap();
        // All but the smallest tables and lists go to files, as those of a large group do.
        archive.spill.memory_bytes_max = 2_048;
        Self {
            writer: Writer::new(archive.clone(), sealing_key).unwrap(),
            reader: Reader::new(archive.clone(), key.clone()).unwrap(),
            dir,
            key,
            archive,
        }
    }

    fn start(index: u64) -> BaseStart {
        BaseStart {
            group: GROUP,
            position: position(index),
            level: LevelMark::of(Level::MAX_SUPPORTED),
            groups: vec![GROUP],
            ends_gap: false,
        }
    }

    /// Adds a whole state to a new base snapshot. Returns the writer, and how many blobs the writer requested.
    async fn fill(&self, start: BaseStart, state: &State) -> (BaseWriter, usize) {
        let mut base = self.writer.begin_base(start, &|| ()).await.unwrap();
        base.add_rows(state.rows.clone().into_iter().collect()).await.unwrap();
        let mut requested = 0;
        for page in Vec::from_iter(state.blobs.keys().copied()).chunks(100) {
            let missing = base.add_known_blobs(page.to_vec()).await.unwrap();
            let missing = [missing.new, missing.lost_before].concat();
            requested += missing.len();
            let records = missing.iter().map(|index| (*index, Some(state.blobs[index].clone())));
            base.add_blobs(records.collect()).await.unwrap();
        }
        (base, requested)
    }

    /// Writes a base snapshot as if at its log timestamp. Returns the bytes added, and how many blobs the writer requested.
    async fn write_base(&self, index: u64, state: &State) -> (u64, usize) {
        let (base, requested) = self.fill(Self::start(index), state).await;
        let added = base.finish().await.unwrap();
        let file = fs::File::open(self.dir.path().join(position(index).file(GROUP))).unwrap();
        file.set_modified(UNIX_EPOCH + Duration::from_millis(index)).unwrap();
        (added, requested)
    }

    /// Performs one backup run: archives one more entry, and a base snapshot of the state after that entry.
    async fn run(&self, index: u64, state: &State) -> Result<u64, ArchiveError> {
        self.write_segment(index - 1, index).await;
        self.fill(Self::start(index), state).await.0.finish().await
    }

    async fn write_segment(&self, after: u64, last: u64) -> SegmentName {
        let name = SegmentName {
            last: position(last),
            after: position(after).entry,
            first_ms: after + 1,
        };
        let entry = |index: u64| (noise(index, 20), index.is_multiple_of(2).then(|| noise(index, 50)));
        let entries = (after + 1..=last).map(entry).collect();
        self.writer.write_segment(GROUP, name, entries).await.unwrap();
        name
    }

    async fn route(&self, moment_ms: u64) -> Result<(Route, BaseReader), ArchiveError> {
        self.reader.route(GROUP, moment_ms, &ExcludedFiles::default()).await
    }

    /// The index and the state of the base snapshot where the route to `moment_ms` begins.
    async fn read(&self, moment_ms: u64) -> Result<(u64, State), ArchiveError> {
        let (route, base) = self.route(moment_ms).await?;
        let mut state = State::default();
        for page in 0..base.page_count() {
            state.rows.extend(base.rows(page).await?);
        }
        let base_index = route.base.entry.index.0;
        let indexes: Vec<_> = (0..=base_index).map(LogIndex).collect();
        let records = indexes.iter().zip(base.blobs(&indexes).await?);
        state.blobs = records.filter_map(|(index, record)| Some((*index, record?))).collect();
        Ok((base_index, state))
    }

    /// The files in a folder of the group, by name.
    fn files(&self, folder: &str) -> Vec<PathBuf> {
        let entries = fs::read_dir(self.dir.path().join("groups/0").join(folder)).unwrap();
        let mut files: Vec<_> = entries.map(|entry| entry.unwrap().path()).collect();
        files.sort();
        files
    }

    /// Returns the faults of a check, and asserts that they are the same with and without the key.
    async fn faults(&self) -> Vec<String> {
        let report = crate::check(&self.archive, None, &|_| ()).await.unwrap();
        assert_eq!(
            crate::check(&self.archive, Some(&self.key), &|_| ()).await.unwrap(),
            report
        );
        report.faults.iter().map(ToString::to_string).collect()
    }
}
