//! The disks below a shelf, and their health.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A disk, or the export of a file server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct DiskRow {
    /// The device, such as `/dev/sda`, or the export. After a restart of the machine, another disk may have this name.
    pub device: String,
    /// The model, if the disk reports one.
    pub model: Option<String>,
    /// The serial number, if the disk reports one.
    pub serial: Option<String>,
    /// Whether it rotates.
    pub kind: DiskKind,
    /// How it is connected.
    pub transport: DiskTransport,
    /// The iSCSI target, the AoE shelf or the NFS server.
    pub target: Option<String>,
    /// Whether it is the shelf's fast disk.
    pub is_fast_disk: bool,
    /// Whether it has disappeared from the system while the shelf was in use.
    pub is_missing: bool,
    /// The average time of its recent requests in microseconds, if it has served any.
    pub latency_us: Option<u64>,
    /// Its latest SMART report, if there is one.
    pub smart: Option<SmartRow>,
}

/// See [`DiskRow::kind`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum DiskKind {
    /// A spinning disk.
    Hdd,
    /// Flash storage.
    Ssd,
    /// The kernel cannot tell.
    #[default]
    #[serde(other)]
    Unknown,
}

/// See [`DiskRow::transport`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum DiskTransport {
    /// A disk of the machine, or a virtual disk.
    Local,
    /// A unit of an iSCSI target.
    Iscsi,
    /// ATA over Ethernet.
    Aoe,
    /// An export of an NFS server.
    Nfs,
    /// Another connection, such as a loop device.
    #[default]
    #[serde(other)]
    Unknown,
}

/// What a disk reports about its health.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct SmartRow {
    /// When smartctl read it, in milliseconds since 1970.
    pub read_ms: u64,
    /// The reallocated sectors, or the media errors of an NVMe disk.
    pub bad_sectors: Option<u64>,
    /// When the node last saw that number grow.
    pub bad_sectors_grew_ms: Option<u64>,
    /// How much of its rated endurance is used.
    pub wear_percent: Option<u64>,
    /// Whether smartctl has not read the disk for hours.
    pub is_outdated: bool,
    /// The signs that the disk will fail. Empty if there are none.
    pub warnings: Vec<String>,
}

impl DiskRow {
    /// The signs that the disk will fail.
    #[must_use]
    pub fn warnings(&self) -> &[String] {
        self.smart.as_ref().map_or(&[], |smart| &smart.warnings)
    }

    /// Whether it is one of several disks below one file system of its shelf, as in a RAID array. `disks` are those of the shelf.
    #[must_use]
    pub fn is_one_of_several(&self, disks: &[Self]) -> bool {
        disks.iter().filter(|it| it.is_fast_disk == self.is_fast_disk).count() > 1
    }

    /// Text such as "HDD" or "SSD, iSCSI target NAME". Empty if nothing is known.
    #[must_use]
    pub fn describe_kind(&self) -> String {
        let kind = match self.kind {
            DiskKind::Hdd => Some("HDD".to_owned()),
            DiskKind::Ssd => Some("SSD".to_owned()),
            DiskKind::Unknown => None,
        };
        let local = (self.transport == DiskTransport::Local).then(|| "local".to_owned());
        Vec::from_iter(kind.into_iter().chain(self.describe_target().or(local))).join(", ")
    }

    /// Text such as "NFS server NAME", if the disk is in another machine.
    #[must_use]
    pub fn describe_target(&self) -> Option<String> {
        let noun = match self.transport {
            DiskTransport::Iscsi => "iSCSI target",
            DiskTransport::Aoe => "AoE shelf",
            DiskTransport::Nfs => "NFS server",
            DiskTransport::Local | DiskTransport::Unknown => return None,
        };
        self.target.as_ref().map(|target| format!("{noun} {target}"))
    }
}

impl fmt::Display for DiskRow {
    /// Names the disk for somebody who has to find it.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let serial = self.serial.as_ref().map(|serial| format!("serial number {serial}"));
        f.write_str(&self.device)?;
        [&self.model, &serial, &self.describe_target()]
            .into_iter()
            .flatten()
            .try_for_each(|fact| write!(f, ", {fact}"))
    }
}
