//! Watches the disks below a shelf, and remembers them in the state directory, so that a dead disk can still be named.
//!
//! Invariants
//! - The disks are read only while the shelf is open. Otherwise its directory may be a bare mount point on another disk.
//! - A hung disk blocks only this watch. The disks that are known stay readable.
//! - A disk that stops answering keeps its identity and its last SMART report.
//! - The file is a cache. A node that cannot read it starts without it.

mod smart;
mod sysfs;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use cluster_config::admin::DiskRow;
use mail_model::ShelfId;
use node_base::clock::now_ms;
use node_base::lock;
use parking_lot::Mutex;
use shelf::{Shelf, ShelfConfig};
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use self::sysfs::{FoundDisk, IoTotals};
use super::block_devices::mount_id;
use super::scrub::run_blocking;
use crate::limits::DISK_CHECK_INTERVAL;

/// The disks that a shelf has, or had when it was last open.
pub(super) struct KnownDisks {
    state_dir: PathBuf,
    file_name: String,
    rows: Mutex<Vec<DiskRow>>,
    /// Whether `rows` were read since the shelf was last opened.
    is_current: AtomicBool,
}

impl KnownDisks {
    pub(super) fn load(state_dir: &Path, shelf: ShelfId) -> Self {
        let file_name = format!("disks-{shelf}.json");
        let saved = std::fs::read(state_dir.join(&file_name)).unwrap_or_default();
        Self {
            state_dir: state_dir.to_owned(),
            file_name,
            rows: Mutex::new(serde_json::from_slice(&saved).unwrap_or_default()),
            is_current: AtomicBool::new(false),
        }
    }

    pub(super) fn rows(&self) -> Vec<DiskRow> {
        lock(&self.rows).clone()
    }

    /// Whether a disk has a warning. That of a disk that was just replaced does not count, nor that of one member of an array.
    pub(super) fn has_current_warning(&self) -> bool {
        let (is_current, rows) = (self.is_current.load(Ordering::Acquire), self.rows());
        is_current && (rows.iter()).any(|disk| !disk.warnings().is_empty() && !disk.is_one_of_several(&rows))
    }

    /// Reads the disks of a shelf that has just been opened, and again until it is closed or fails.
    pub(super) fn watch(self: &Arc<Self>, shelf: Shelf, config: ShelfConfig) {
        self.is_current.store(false, Ordering::Release);
        let disks = self.clone();
        tokio::spawn(async move {
            let mut reading = spawn_blocking(move || {
                DiskReader::new(Path::new("/"), config.dirs().map(mount_id).collect()).read(Vec::new())
            });
            while let Ok((reader, rows)) = reading.await {
                // This fails for a shelf that is closed, or whose directory is no longer the shelf's.
                let open_shelf = shelf.clone();
                if run_blocking(&shelf, move || open_shelf.check_access()).await.is_err() {
                    return;
                }
                let known = disks.clone();
                drop(spawn_blocking(move || known.update(rows)).await);
                sleep(DISK_CHECK_INTERVAL).await;
                let previous = disks.rows();
                reading = spawn_blocking(move || reader.read(previous));
            }
        });
    }

    /// Takes over a reading, and saves it if more than the latency has changed. Blocks.
    fn update(&self, mut rows: Vec<DiskRow>) {
        let previous = self.rows();
        for row in &mut rows {
            let same_disk = previous.iter().find(|known| is_same_disk(known, row));
            let earlier = same_disk.and_then(|known| known.smart.as_ref());
            row.smart = smart::with_history(row.smart.take(), earlier, now_ms());
        }
        *lock(&self.rows) = rows.clone();
        self.is_current.store(true, Ordering::Release);
        let [previous, rows] = [previous, rows].map(|rows| {
            Vec::from_iter(rows.into_iter().map(|row| DiskRow {
                latency_us: None,
                ..row
            }))
        });
        if rows != previous {
            let saved = serde_json::to_vec(&rows).map_err(std::io::Error::from);
            if let Err(error) = saved.and_then(|json| shelf::write_file(&self.state_dir, &self.file_name, &json)) {
                tracing::warn!(%error, "failed to save which disks a shelf has");
            }
        }
    }
}

/// A disk without a serial number has no history, because its successor may get the same device name.
fn is_same_disk(one: &DiskRow, other: &DiskRow) -> bool {
    one.serial.is_some() && one.serial == other.serial
}

/// Reads the disks of one opening of a shelf.
struct DiskReader {
    /// Contains `proc`, `sys` and `run`.
    root: PathBuf,
    /// The mounts of the shelf's directory and of its fast disk.
    mounts: Vec<Option<String>>,
    /// The counters of each device at the last reading.
    totals: BTreeMap<String, IoTotals>,
    opened_ms: u64,
}

impl DiskReader {
    fn new(root: &Path, mounts: Vec<Option<String>>) -> Self {
        Self {
            root: root.to_owned(),
            mounts,
            totals: BTreeMap::new(),
            opened_ms: now_ms(),
        }
    }

    /// Returns the disks. Those of `previous` that the kernel no longer shows stay, marked as missing. Blocks.
    fn read(mut self, previous: Vec<DiskRow>) -> (Self, Vec<DiskRow>) {
        let (mut rows, earlier_totals) = (Vec::new(), std::mem::take(&mut self.totals));
        for (index, mount) in self.mounts.iter().enumerate() {
            let is_fast_disk = index > 0;
            let found = Vec::from_iter(mount.iter().flat_map(|id| sysfs::disks_of_mount(&self.root, id)));
            let known = Vec::from_iter(previous.iter().filter(|row| row.is_fast_disk == is_fast_disk));
            let is_known = |disk: &FoundDisk| known.iter().any(|row| row.device == disk.row.device);
            // A new member of an array has replaced those that are missing.
            if found.iter().all(is_known) {
                let is_found = |row: &DiskRow| found.iter().any(|disk| disk.row.device == row.device);
                rows.extend(known.iter().filter(|row| !is_found(row)).map(|row| DiskRow {
                    is_missing: true,
                    latency_us: None,
                    ..DiskRow::clone(row)
                }));
            }
            for FoundDisk { mut row, totals } in found {
                let earlier = earlier_totals.get(&row.device).copied().unwrap_or_default();
                row.latency_us = totals.latency_us_since(earlier);
                row.is_fast_disk = is_fast_disk;
                smart::add_report(&self.root, &mut row, self.opened_ms);
                self.totals.insert(row.device.clone(), totals);
                rows.push(row);
            }
        }
        (self, rows)
    }
}

#[cfg(test)]
mod tests;
