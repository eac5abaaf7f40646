//! High-water marks: the number of the last batch that a shelf acknowledged, recorded outside that shelf (DESIGN D10).
//!
//! RocksDB recovers the longest intact prefix of its log and does not report what it dropped. So the number of the last
//! acknowledged batch is written to other disks. A shelf that recovers less than that has lost acknowledged writes.
//!
//! A file has two slots of 64 bytes, at offsets 0 and 4096. A slot has the version (1 byte), the shelf id (16), a counter (8), the
//! batch number (8), a CRC-32C over all of these (4), and then zeros. Integers are little-endian. Of all files of a shelf, the
//! valid slot with the highest number counts.
//!
//! Invariants
//! - No write waits for a mark: a late or missing mark only weakens the detection of lost writes.
//! - Each location has its own thread, which writes only the latest number. So a hung location delays nothing else.
//! - Marks alternate between two slots and are synced, so a torn write leaves the previous mark.
//! - No file stays open between two marks. So a failed disk can be unmounted, and its replacement gets the next mark.

use std::fs::{self, File, OpenOptions};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, mpsc};
use std::time::Instant;

use bytes::{Buf, BufMut};
use mail_model::{Level, ShelfId};
use parking_lot::{Condvar, Mutex};

use crate::crashsafe;
use crate::disk_bytes;
use crate::error::ShelfLabel;
use crate::identity;
use crate::level;
use crate::limits::{FIRST_MARK_TIMEOUT, HIGH_WATER_INTERVAL, MARK_READ_TIMEOUT};

const VERSION: u8 = 1;
const SLOT_BYTES: usize = 64;
/// Slots lie in different sectors and pages, so that one torn write cannot destroy both.
const SLOT_STRIDE: u64 = 4_096;
const CHECKED_BYTES: usize = 33;
const MARKS_DIR: &str = "marks";

/// The path of a shelf's mark file in one location.
fn mark_path(location: &Path, shelf: ShelfId) -> PathBuf {
    location.join(MARKS_DIR).join(hex::encode(shelf.0))
}

fn encode_slot(shelf: ShelfId, counter: u64, sequence: u64) -> Vec<u8> {
    let mut slot = Vec::with_capacity(SLOT_BYTES);
    slot.put_u8(VERSION);
    slot.put_slice(&shelf.0);
    slot.put_u64_le(counter);
    slot.put_u64_le(sequence);
    slot.put_u32_le(crc32c::crc32c(&slot));
    slot.resize(SLOT_BYTES, 0);
    slot
}

/// Returns (counter, batch number) of a slot, if it is intact.
pub(crate) fn decode_slot(slot: &[u8], shelf: ShelfId) -> Option<(u64, u64)> {
    let (checked, mut checksum_bytes) = slot.split_at_checked(CHECKED_BYTES)?;
    if checksum_bytes.len() < 4 || crc32c::crc32c(checked) != checksum_bytes.get_u32_le() {
        return None;
    }
    let (head, mut numbers) = checked.split_at_checked(17)?;
    let is_for_shelf = head.first() == Some(&VERSION) && head.get(1..) == Some(shelf.0.as_slice());
    is_for_shelf.then(|| (numbers.get_u64_le(), numbers.get_u64_le()))
}

fn read_slots(file: &File, shelf: ShelfId) -> io::Result<[Option<(u64, u64)>; 2]> {
    let mut slots = [None; 2];
    for (slot, offset) in slots.iter_mut().zip([0, SLOT_STRIDE]) {
        let mut bytes = [0; SLOT_BYTES];
        match file.read_exact_at(&mut bytes, offset) {
            Ok(()) => *slot = decode_slot(&bytes, shelf),
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => {}
            Err(error) => return Err(error),
        }
    }
    Ok(slots)
}

/// A directory that stores marks.
#[derive(Clone, Debug)]
pub(crate) struct MarkLocation {
    pub(crate) dir: PathBuf,
    /// Set if the directory is another shelf: the highest level of that shelf at which marks are written to it. Above that level,
    /// only newer releases may write to it. The directory must also be a shelf at the time of writing, so that nothing is written
    /// into a bare mount point.
    pub(crate) max_shelf_level: Option<Level>,
}

/// Returns the highest mark of `shelf` in any of `locations`. A location that times out is skipped, so that a hung sibling shelf
/// does not keep this shelf closed. The timeout is longer while no mark is found, since the shelf's data would be distrusted
/// without a mark.
pub(crate) fn highest_mark(label: &ShelfLabel, shelf: ShelfId, locations: Vec<MarkLocation>) -> Option<u64> {
    let (sender, receiver) = mpsc::channel();
    for location in locations {
        let (sender, label) = (sender.clone(), label.clone());
        let thread = std::thread::Builder::new().name(format!("{}-marks", label.name));
        let read = move || {
            // Read twice, since a misread slot looks like a torn slot.
            for _ in 0..2 {
                // The receiver is gone after the timeout.
                let _ = sender.send(read_mark(&label, shelf, &location.dir));
            }
        };
        if let Err(error) = thread.spawn(read) {
            tracing::warn!(%error, "failed to start a thread to read high-water marks");
        }
    }
    drop(sender);
    let began = Instant::now();
    let mut highest = None;
    loop {
        let timeout = if highest.is_some() {
            MARK_READ_TIMEOUT
        } else {
            FIRST_MARK_TIMEOUT
        };
        // Returns an error once all threads have answered or the timeout has expired.
        match receiver.recv_timeout(timeout.saturating_sub(began.elapsed())) {
            Ok(mark) => highest = highest.max(mark),
            Err(_) => return highest,
        }
    }
}

fn read_mark(label: &ShelfLabel, shelf: ShelfId, location: &Path) -> Option<u64> {
    let path = mark_path(location, shelf);
    let began = Instant::now();
    loop {
        let from_disk = |file: File| disk_bytes::evict_from_cache(&file).and_then(|()| read_slots(&file, shelf));
        match File::open(&path).and_then(from_disk) {
            Ok(slots) => return slots.into_iter().flatten().map(|(_, sequence)| sequence).max(),
            Err(error) if error.kind() == io::ErrorKind::NotFound => return None,
            Err(error) => {
                tracing::warn!(shelf = %label.name, path = %path.display(), %error, "failed to read a high-water mark");
            }
        }
        if began.elapsed() >= FIRST_MARK_TIMEOUT {
            return None;
        }
        std::thread::sleep(MARK_READ_TIMEOUT);
    }
}

/// A mark file, open to be written once.
struct MarkFile {
    file: File,
    shelf: ShelfId,
    counter: u64,
}

impl MarkFile {
    fn open(location: &MarkLocation, shelf: ShelfId) -> io::Result<Self> {
        if let Some(max_level) = location.max_shelf_level {
            let refused = |reason| Err(io::Error::new(io::ErrorKind::NotFound, reason));
            if !identity::exists(&location.dir) {
                return refused("the directory is not a shelf");
            }
            if level::is_newer(&location.dir, max_level) {
                return refused("only a newer release may write to this shelf");
            }
        }
        let path = mark_path(&location.dir, shelf);
        let file = match OpenOptions::new().read(true).write(true).open(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Self::create(location, &path)?,
            opened => opened?,
        };
        let slots = read_slots(&file, shelf)?;
        let counter = slots
            .into_iter()
            .flatten()
            .map(|(counter, _)| counter)
            .max()
            .unwrap_or(0);
        Ok(Self { file, shelf, counter })
    }

    fn create(location: &MarkLocation, path: &Path) -> io::Result<File> {
        let folder = location.dir.join(MARKS_DIR);
        match fs::create_dir(&folder) {
            Err(error) if error.kind() != io::ErrorKind::AlreadyExists => return Err(error),
            _ => {}
        }
        let file = OpenOptions::new()
            .read(true)
            .write(true)
            .create(true)
            .truncate(false)
            .open(path)?;
        crashsafe::sync_dir(&folder)?;
        crashsafe::sync_dir(&location.dir)?;
        Ok(file)
    }

    fn write(&mut self, sequence: u64) -> io::Result<()> {
        self.counter += 1;
        let slot = encode_slot(self.shelf, self.counter, sequence);
        self.file.write_all_at(&slot, (self.counter % 2) * SLOT_STRIDE)?;
        self.file.sync_data()
    }
}

#[derive(Default)]
struct StopSignal {
    stopped: Mutex<bool>,
    changed: Condvar,
}

/// The threads that write one shelf's marks. Dropping this stops them without joining them.
pub(crate) struct HighWater {
    stop: Arc<StopSignal>,
}

impl HighWater {
    /// Starts one thread per location to write `acknowledged`. A missing location causes a warning and gets no marks until it
    /// appears: it may be a sibling shelf whose disk is not mounted.
    pub(crate) fn start(
        label: &ShelfLabel,
        shelf: ShelfId,
        locations: Vec<MarkLocation>,
        acknowledged: &Arc<AtomicU64>,
    ) -> Self {
        let stop = Arc::new(StopSignal::default());
        for place in locations {
            let (label, acknowledged, stop) = (label.clone(), acknowledged.clone(), stop.clone());
            let thread = std::thread::Builder::new().name(format!("{}-mark", label.name));
            let writer = MarkWriter {
                label,
                location: place,
                acknowledged,
                stop,
            };
            if let Err(error) = thread.spawn(move || writer.run(shelf)) {
                tracing::warn!(%error, "failed to start a thread to write high-water marks");
            }
        }
        Self { stop }
    }
}

impl Drop for HighWater {
    fn drop(&mut self) {
        *self.stop.stopped.lock() = true;
        self.stop.changed.notify_all();
    }
}

struct MarkWriter {
    label: ShelfLabel,
    location: MarkLocation,
    acknowledged: Arc<AtomicU64>,
    stop: Arc<StopSignal>,
}

impl MarkWriter {
    fn run(&self, shelf: ShelfId) {
        let mut written_mark = None;
        let mut failing = false;
        loop {
            let latest = self.acknowledged.load(Ordering::Acquire);
            if written_mark != Some(latest) {
                // This write may hang on a dead disk, which is why each location has its own thread.
                match MarkFile::open(&self.location, shelf).and_then(|mut file| file.write(latest)) {
                    Ok(()) => (written_mark, failing) = (Some(latest), false),
                    Err(error) if !failing => {
                        failing = true;
                        self.warn(&error);
                    }
                    Err(_) => {}
                }
            }
            if self.wait() {
                return;
            }
        }
    }

    /// Waits for one interval. Returns `true` if the thread must stop.
    fn wait(&self) -> bool {
        let mut stopped = self.stop.stopped.lock();
        let changed = &self.stop.changed;
        changed.wait_while_for(&mut stopped, |stopped| !*stopped, HIGH_WATER_INTERVAL);
        *stopped
    }

    fn warn(&self, error: &io::Error) {
        let (shelf, place) = (&self.label.name, self.location.dir.display());
        tracing::warn!(%shelf, %place, %error, "failed to write a high-water mark");
        metrics::counter!("shelf_mark_failures_total", "shelf" => shelf.to_string()).increment(1);
    }
}

#[cfg(test)]
mod tests {
    use mail_model::{ClusterId, LevelMark, NodeId};

    use super::*;

    const SHELF: ShelfId = ShelfId([7; 16]);

    fn label() -> ShelfLabel {
        ShelfLabel::new("s", 1)
    }

    fn mark_location(dir: &tempfile::TempDir) -> MarkLocation {
        MarkLocation {
            dir: dir.path().to_path_buf(),
            max_shelf_level: None,
        }
    }

    #[test]
    fn torn_slot_falls_back_to_the_previous_mark() {
        let dir = tempfile::tempdir().expect("temporary directory");
        let read_highest = || highest_mark(&label(), SHELF, vec![mark_location(&dir)]);
        assert_eq!(read_highest(), None);
        let mut file = MarkFile::open(&mark_location(&dir), SHELF).expect("opens");
        file.write(10).expect("written");
        file.write(11).expect("written");
        assert_eq!(read_highest(), Some(11));
        let newest_slot_offset = (file.counter % 2) * SLOT_STRIDE;
        file.file
            .write_all_at(b"torn", newest_slot_offset + 20)
            .expect("written");
        assert_eq!(read_highest(), Some(10));
        let mut reopened = MarkFile::open(&mark_location(&dir), SHELF).expect("opens");
        reopened.write(12).expect("written");
        assert_eq!(read_highest(), Some(12));
    }

    #[test]
    fn highest_mark_wins_and_marks_of_other_shelves_are_ignored() {
        let (one, two) = (
            tempfile::tempdir().expect("directory"),
            tempfile::tempdir().expect("directory"),
        );
        MarkFile::open(&mark_location(&one), SHELF)
            .expect("opens")
            .write(5)
            .expect("written");
        MarkFile::open(&mark_location(&two), SHELF)
            .expect("opens")
            .write(8)
            .expect("written");
        let missing_location = MarkLocation {
            dir: one.path().join("gone"),
            max_shelf_level: None,
        };
        assert_eq!(
            highest_mark(
                &label(),
                SHELF,
                vec![mark_location(&one), mark_location(&two), missing_location]
            ),
            Some(8)
        );
        let other = ShelfId([8; 16]);
        fs::copy(mark_path(one.path(), SHELF), mark_path(one.path(), other)).expect("copied");
        assert_eq!(highest_mark(&label(), other, vec![mark_location(&one)]), None);
    }

    #[test]
    fn nothing_is_written_into_a_bare_mount_point() {
        let dir = tempfile::tempdir().expect("temporary directory");
        let bare = MarkLocation {
            max_shelf_level: Some(Level::MAX_SUPPORTED),
            ..mark_location(&dir)
        };
        assert!(MarkFile::open(&bare, SHELF).is_err());
        assert_eq!(fs::read_dir(dir.path()).expect("lists").count(), 0);
        let missing_location = MarkLocation {
            dir: dir.path().join("gone"),
            max_shelf_level: None,
        };
        assert!(MarkFile::open(&missing_location, SHELF).is_err());
        assert_eq!(fs::read_dir(dir.path()).expect("lists").count(), 0);
    }

    #[test]
    fn nothing_is_written_on_a_shelf_that_only_a_newer_release_can_read() {
        let dir = tempfile::tempdir().expect("temporary directory");
        let sibling = |up_to| MarkLocation {
            max_shelf_level: Some(up_to),
            ..mark_location(&dir)
        };
        let identity = identity::ShelfIdentity {
            cluster: ClusterId([1; 16]),
            node: NodeId([2; 16]),
            shelf: ShelfId([3; 16]),
        };
        identity::finish(&label(), dir.path(), &identity).expect("written");
        let mark = LevelMark {
            level: Level(2),
            release: "0.3.0".to_owned(),
        };
        level::write(&label(), dir.path(), &mark).expect("written");
        let files = || fs::read_dir(dir.path()).expect("lists").count();
        let before = files();
        assert!(MarkFile::open(&sibling(Level(1)), SHELF).is_err());
        assert_eq!(files(), before);
        assert!(MarkFile::open(&sibling(Level(2)), SHELF).is_ok());
    }

    #[test]
    fn unmounted_disk_is_released_and_gets_marks_after_remount() {
        let dir = tempfile::tempdir().expect("temporary directory");
        let (mount_point, unmounted_dir) = (dir.path().join("sibling"), dir.path().join("away"));
        let sibling = MarkLocation {
            dir: mount_point.clone(),
            max_shelf_level: Some(Level::MAX_SUPPORTED),
        };
        fs::create_dir(&mount_point).expect("made");
        fs::write(identity::path(&mount_point), "").expect("written");
        let acknowledged = Arc::new(AtomicU64::new(3));
        let writers = HighWater::start(&label(), SHELF, vec![sibling.clone()], &acknowledged);
        let wait_for = |mark| {
            while highest_mark(&label(), SHELF, vec![sibling.clone()]) != Some(mark) {
                std::thread::yield_now();
            }
        };
        wait_for(3);
        let is_held = || {
            let open = fs::read_dir("/proc/self/fd").expect("lists");
            let mut open = open.filter_map(|file| fs::read_link(file.ok()?.path()).ok());
            open.any(|file| file.starts_with(&mount_point))
        };
        let began = Instant::now();
        while is_held() {
            assert!(
                began.elapsed() < 20 * HIGH_WATER_INTERVAL,
                "umount would say that it is busy"
            );
        }

        // The sibling's mount point is empty, and must stay empty.
        fs::rename(&mount_point, &unmounted_dir).expect("moved");
        fs::create_dir(&mount_point).expect("made");
        acknowledged.store(4, Ordering::Release);
        std::thread::sleep(2 * HIGH_WATER_INTERVAL);
        assert_eq!(fs::read_dir(&mount_point).expect("lists").count(), 0);
        fs::remove_dir(&mount_point).expect("it is empty");
        fs::rename(&unmounted_dir, &mount_point).expect("moved");
        wait_for(4);
        drop(writers);
    }

    #[test]
    fn writer_thread_records_the_latest_batch_number() {
        let dir = tempfile::tempdir().expect("temporary directory");
        let acknowledged = Arc::new(AtomicU64::new(3));
        let writers = HighWater::start(&label(), SHELF, vec![mark_location(&dir)], &acknowledged);
        while highest_mark(&label(), SHELF, vec![mark_location(&dir)]) != Some(3) {
            std::thread::yield_now();
        }
        acknowledged.store(9, Ordering::Release);
        while highest_mark(&label(), SHELF, vec![mark_location(&dir)]) != Some(9) {
            std::thread::yield_now();
        }
        drop(writers);
    }
}
