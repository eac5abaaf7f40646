//! Watches the disks below a shelf, and remembers them in the state directory, so that a dead disk can still be named.
//!
//! Invariants
//! - The disks are read only while the shelf is open. Otherwise its directory may be a bare mount point on another disk.
//! - The shelf's directories are opened once, so a hung disk blocks nothing later.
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

    /// Whether a disk has a warning. The warning of a disk that was just replaced does not count.
    pub(super) fn has_current_warning(&self) -> bool {
        self.is_current.load(Ordering::Acquire) && lock(&self.rows).iter().any(|disk| !disk.warnings().is_empty())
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
                if shelf.failure().is_some() {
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
}

impl DiskReader {
    fn new(root: &Path, mounts: Vec<Option<String>>) -> Self {
        Self {
            root: root.to_owned(),
            mounts,
            totals: BTreeMap::new(),
        }
    }

    /// Returns the disks. Where the kernel shows none any more, those of `previous` stay. Blocks.
    fn read(mut self, previous: Vec<DiskRow>) -> (Self, Vec<DiskRow>) {
        let (mut rows, earlier_totals) = (Vec::new(), std::mem::take(&mut self.totals));
        for (index, mount) in self.mounts.iter().enumerate() {
            let is_fast_disk = index > 0;
            let found = Vec::from_iter(mount.iter().flat_map(|id| sysfs::disks_of_mount(&self.root, id)));
            if found.is_empty() {
                rows.extend(previous.iter().filter(|row| row.is_fast_disk == is_fast_disk).cloned());
            }
            for FoundDisk { mut row, totals } in found {
                let earlier = earlier_totals.get(&row.device).copied().unwrap_or_default();
                row.latency_us = totals.latency_us_since(earlier);
                row.is_fast_disk = is_fast_disk;
                smart::add_report(&self.root, &mut row);
                self.totals.insert(row.device.clone(), totals);
                rows.push(row);
            }
        }
        (self, rows)
    }
}

#[cfg(test)]
mod tests;
