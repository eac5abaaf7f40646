//! Fuzzes the readers of SMART reports, and of `/proc` and `/sys`: mounts, disks and TCP connections. Checks for no
//! panic, that a disk's texts are short and printable, that a failed health check gives a warning, that the report of
//! another disk is ignored, and that a connection survives being written.
//!
//! An input that begins with `{` is a SMART report. Any other is the content of each of the kernel's files.

use std::fs;
use std::net::{IpAddr, SocketAddr};
use std::path::Path;

use cluster_config::admin::{DiskRow, DiskTransport};
use serde_json::Value;

use self::block_devices::Mount;

// The source files are included, because their crates would bring in RocksDB.
#[path = "../../../node/services/membership/src/shelves/block_devices.rs"]
#[allow(dead_code, reason = "its crate needs more of it")]
pub(crate) mod block_devices;
#[path = "../../../node/services/ingress/src/floating/connections.rs"]
#[allow(dead_code, reason = "its crate needs more of it")]
mod connections;
#[path = "../../../node/services/membership/src/shelves/mount_tables.rs"]
#[allow(dead_code, clippy::duplicate_mod, reason = "`sheet` fuzzes all of it")]
mod mount_tables;
#[path = "../../../node/services/membership/src/shelves/disks/smart.rs"]
mod smart;
#[path = "../../../node/services/membership/src/shelves/disks/sysfs.rs"]
mod sysfs;

/// The limits that the included files read. Texts are cut early, so that short inputs reach that code.
pub(crate) mod limits {
    use std::time::Duration;

    pub(crate) const BAD_SECTORS_WARNING_DURATION: Duration = Duration::from_secs(86_400);
    pub(crate) const DISK_TEXT_CHARS_MAX: usize = 32;
    pub(crate) const DISK_WEAR_WARNING_PERCENT: u64 = 90;
    pub(crate) const SMART_REPORT_AGE_MAX: Duration = Duration::from_secs(3_600);
}

const NOW_MS: u64 = 1_800_000_000_000;

pub(crate) fn run(input: &[u8]) {
    // The readers take a root directory, and open their files themselves.
    let root = tempfile::tempdir_in("/dev/shm")
        .or_else(|_| tempfile::tempdir())
        .unwrap();
    if input.starts_with(b"{") {
        check_smart(root.path(), input);
    } else {
        check_mountinfo(root.path(), input);
        check_sysfs(root.path(), input);
        String::from_utf8_lossy(input).lines().for_each(check_connection);
    }
}

fn write(root: &Path, name: &str, content: &[u8]) {
    let file = root.join(name);
    fs::create_dir_all(file.parent().unwrap()).unwrap();
    fs::write(file, content).unwrap();
}

fn check_texts(disk: &DiskRow) {
    for text in [&disk.model, &disk.serial, &disk.target].into_iter().flatten() {
        assert!((1..=limits::DISK_TEXT_CHARS_MAX).contains(&text.chars().count()));
        assert!(!text.contains(char::is_control));
    }
}

fn check_smart(root: &Path, file: &[u8]) {
    write(root, &format!("{}/sda.json", smart::REPORT_DIR), file);
    let read = |serial: Option<&str>| {
        let mut disk = DiskRow {
            device: "/dev/sda".to_owned(),
            transport: DiskTransport::Local,
            serial: serial.map(str::to_owned),
            ..DiskRow::default()
        };
        smart::add_report(root, &mut disk, 0);
        disk
    };
    // No report has this serial number, because control characters are removed.
    assert_eq!(read(Some("\0")).smart, None);
    let disk = read(None);
    check_texts(&disk);
    let Some(row) = disk.smart else { return };
    // A report without the result of the health check never counts as that of a healthy disk.
    let report: Value = serde_json::from_slice(file).unwrap();
    let has_passed = report["smart_status"]["passed"].as_bool().unwrap();
    let is_only_hot = report["nvme_smart_health_information_log"]["critical_warning"] == 2;
    let shown = smart::with_history(Some(row.clone()), None, NOW_MS).unwrap();
    assert!(has_passed || is_only_hot || !shown.warnings.is_empty());
    assert!(row.warnings.iter().all(|warning| shown.warnings.contains(warning)));
    // Neither the same report again nor a missing one adds or removes a warning.
    for next in [Some(row.clone()), None] {
        assert_eq!(smart::with_history(next, Some(&shown), NOW_MS).as_ref(), Some(&shown));
    }
    if let Some(count @ 1..) = row.bad_sectors {
        let mut earlier = shown.clone();
        earlier.bad_sectors = Some(count - 1);
        let later = smart::with_history(Some(row), Some(&earlier), shown.read_ms).unwrap();
        assert_eq!(later.warnings.len(), shown.warnings.len() + 1);
    }
}

fn check_mountinfo(root: &Path, file: &[u8]) {
    // The devices of this mount are not opened: the input could name any path as its device number.
    write(root, "proc/self/mountinfo", file);
    if let Some(mount) = Mount::find(root, "1") {
        assert!(!mount.kind.is_empty() && !mount.source.as_os_str().is_empty());
        assert!(mount.devices(root).is_none_or(|devices| devices.len() == 1));
    }
}

fn check_sysfs(root: &Path, content: &[u8]) {
    let mounts = b"1 0 8:0 / /a rw - ext4 /dev/sda rw\n2 0 0:9 / /b rw - nfs4 ";
    write(root, "proc/self/mountinfo", &[mounts, content].concat());
    for name in ["stat", "device/model", "device/vpd_pg80"] {
        write(root, &format!("sys/dev/block/8:0/{name}"), content);
    }
    let disks = sysfs::disks_of_mount(root, "1");
    let [disk] = &disks[..] else {
        panic!("the content of a disk's files hides the disk");
    };
    check_texts(&disk.row);
    let (totals, zero) = (disk.totals, sysfs::IoTotals::default());
    _ = totals.latency_us_since(zero);
    // No request was made in between, or the counters have wrapped.
    assert_eq!(
        (totals.latency_us_since(totals), zero.latency_us_since(totals)),
        (None, None)
    );
    // Without a source in the first line, a later line could describe this mount, and name any path.
    if content.first().is_some_and(|byte| !byte.is_ascii_whitespace()) {
        let exports = sysfs::disks_of_mount(root, "2");
        assert_eq!(exports.len(), 1);
        check_texts(&exports[0].row);
    }
}

fn check_connection(line: &str) {
    let Some(connection) = connections::parse_established(line) else {
        return;
    };
    let endpoints = format!("0: {} {}", endpoint(connection.server), endpoint(connection.client));
    assert_eq!(
        connections::parse_established(&format!("{endpoints} 01")),
        Some(connection)
    );
    // This is the state of a socket that listens.
    assert_eq!(connections::parse_established(&format!("{endpoints} 0A")), None);
}

/// Writes an endpoint as the kernel does.
fn endpoint(address: SocketAddr) -> String {
    let bytes = match address.ip() {
        IpAddr::V4(ip) => ip.octets().to_vec(),
        IpAddr::V6(ip) => ip.octets().to_vec(),
    };
    let words = bytes
        .as_chunks()
        .0
        .iter()
        .map(|word| format!("{:08X}", u32::from_ne_bytes(*word)));
    format!("{}:{:04X}", String::from_iter(words), address.port())
}
