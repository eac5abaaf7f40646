//! Reads the identity and the request counters of the disks below a mount, through partitions, LVM, dm-crypt and RAID.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use cluster_config::admin::{DiskKind, DiskRow, DiskTransport};

use crate::limits::DISK_TEXT_CHARS_MAX;
use crate::shelves::block_devices::{Mount, entries};

pub(super) struct FoundDisk {
    pub(super) row: DiskRow,
    pub(super) totals: IoTotals,
}

/// The reads and writes of a device since it appeared.
#[derive(Clone, Copy, Default)]
pub(super) struct IoTotals {
    requests: u64,
    wait_ms: u64,
}

impl IoTotals {
    /// Parses the file `stat`. Its first fields are requests, merges, sectors and milliseconds, of reads and then of writes.
    fn parse(stat: &str) -> Option<Self> {
        let fields = Vec::from_iter(stat.split_whitespace().map_while(|field| field.parse::<u64>().ok()));
        let [reads, _, _, read_ms, writes, _, _, write_ms, ..] = fields[..] else {
            return None;
        };
        Some(Self {
            requests: reads.saturating_add(writes),
            wait_ms: read_ms.saturating_add(write_ms),
        })
    }

    /// The average time of the requests since `earlier`. `None` if there were none, or a counter has wrapped.
    pub(super) fn latency_us_since(self, earlier: Self) -> Option<u64> {
        let wait_us = self.wait_ms.checked_sub(earlier.wait_ms)?.saturating_mul(1_000);
        wait_us.checked_div(self.requests.checked_sub(earlier.requests)?)
    }
}

/// Returns the disks below the mount with this id, or none if the kernel does not show them. `root` contains `proc` and `sys`.
pub(super) fn disks_of_mount(root: &Path, id: &str) -> Vec<FoundDisk> {
    let Some(mount) = Mount::find(root, id) else {
        return Vec::new();
    };
    if matches!(mount.kind.as_slice(), b"nfs" | b"nfs4") {
        let (row, totals) = (nfs_export(&mount.source.to_string_lossy()), IoTotals::default());
        return vec![FoundDisk { row, totals }];
    }
    let (mut pending, mut visited) = (mount.devices(root).unwrap_or_default(), BTreeSet::new());
    let mut disks = Vec::new();
    while let Some(link) = pending.pop() {
        let Some(device) = link.canonicalize().ok().filter(|device| visited.insert(device.clone())) else {
            continue;
        };
        let lower = entries(&device.join("slaves")).unwrap_or_default();
        if device.join("partition").exists() {
            pending.push(device.join(".."));
        } else if !lower.is_empty() {
            pending.extend(lower);
        } else if !device.join("dm").exists() && !device.join("md").exists() {
            let stat = fs::read_to_string(device.join("stat")).unwrap_or_default();
            disks.push(FoundDisk {
                row: identity(&device),
                totals: IoTotals::parse(&stat).unwrap_or_default(),
            });
        }
    }
    disks.sort_by(|one, other| one.row.device.cmp(&other.row.device));
    disks
}

/// `source` is `SERVER:/PATH`.
fn nfs_export(source: &str) -> DiskRow {
    DiskRow {
        device: printable(source.as_bytes()).unwrap_or_default(),
        transport: DiskTransport::Nfs,
        target: (source.split_once(":/")).and_then(|(server, _)| printable(server.to_lowercase().as_bytes())),
        ..DiskRow::default()
    }
}

fn identity(device: &Path) -> DiskRow {
    let name = device.file_name().unwrap_or_default().to_string_lossy();
    let attribute = |path: &str| text(&device.join(path));
    let (transport, target) = transport(device, &name);
    // Virtio, iSCSI and AoE devices claim to rotate whatever is behind them.
    let knows_kind = transport == DiskTransport::Local && !name.contains("vd");
    // SCSI and SATA disks have their serial number in a page of vital product data, after a header of four bytes.
    let page = || printable(fs::read(device.join("device/vpd_pg80")).ok()?.get(4..)?);
    DiskRow {
        // Sysfs writes a slash in a name as an exclamation mark.
        device: format!("/dev/{}", name.replace('!', "/")),
        model: attribute("device/model"),
        serial: attribute("device/serial").or_else(|| attribute("serial")).or_else(page),
        kind: match attribute("queue/rotational").as_deref() {
            Some("1") if knows_kind => DiskKind::Hdd,
            Some("0") if knows_kind => DiskKind::Ssd,
            _ => DiskKind::Unknown,
        },
        transport,
        target,
        ..DiskRow::default()
    }
}

fn transport(device: &Path, name: &str) -> (DiskTransport, Option<String>) {
    if let Some(address) = name.strip_prefix("etherd!") {
        return (DiskTransport::Aoe, address.split('.').next().map(str::to_owned));
    }
    let iscsi_session = |dir: &Path| entries(&dir.join("iscsi_session")).ok()?.pop();
    if let Some(session) = device.ancestors().find_map(iscsi_session) {
        return (DiskTransport::Iscsi, text(&session.join("targetname")));
    }
    // The parent of an NVMe namespace is a controller, or a subsystem that lists its controllers.
    let parent = device.join("device");
    let mut controllers = entries(&parent).unwrap_or_default().into_iter().chain([parent.clone()]);
    let is_remote = |controller: PathBuf| text(&controller.join("transport")).is_some_and(|it| it != "pcie");
    if !parent.exists() || name.starts_with("nvme") && controllers.any(is_remote) {
        (DiskTransport::Unknown, None)
    } else {
        (DiskTransport::Local, None)
    }
}

fn text(file: &Path) -> Option<String> {
    printable(&fs::read(file).ok()?)
}

/// Firmware pads its texts, and may put any byte into them. Returns `None` if nothing is left.
pub(super) fn printable(bytes: &[u8]) -> Option<String> {
    let text = String::from_utf8_lossy(bytes).replace(char::is_control, " ");
    let text = String::from_iter(text.trim().chars().take(DISK_TEXT_CHARS_MAX));
    (!text.is_empty()).then_some(text)
}
