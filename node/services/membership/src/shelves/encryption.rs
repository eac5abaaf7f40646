//! Finds out whether dm-crypt encrypts a directory, by following its file system down the block devices in sysfs.
//!
//! Invariants
//! - The answer is yes only if dm-crypt is on every path from the file system to a disk. One path without it makes the answer no.
//! - Devices that the kernel does not show make the answer unknown: ZFS, network file systems, files behind loop devices.
//! - Only the thread of an [`EncryptionWatch`] touches the directory, so a hung disk delays no status request.
//! - Nothing in `/dev` is read, because the systemd unit hides it.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use cluster_config::admin::Encrypted;
use tokio::sync::watch;

use super::block_devices::{Mount, entries, mount_id};
use crate::limits::ENCRYPTION_CHECK_INTERVAL;

/// The types in cryptsetup's UUIDs, `CRYPT-TYPE-…`, that encrypt.
const ENCRYPTING_TYPES: [&str; 7] = ["LUKS1", "LUKS2", "PLAIN", "LOOPAES", "TCRYPT", "BITLK", "FVAULT2"];
/// The types that only authenticate, or are a part of another volume.
const PASS_THROUGH_TYPES: [&str; 3] = ["INTEGRITY", "VERITY", "SUBDEV"];
/// Name prefixes of devices that keep their data in a file, a ZFS pool or another machine.
const OPAQUE_DEVICES: [&str; 6] = ["loop", "zd", "nbd", "rbd", "drbd", "ublk"];

/// The latest answer for one directory. It is checked repeatedly, because RAID and LVM can change disks under a mounted file
/// system.
#[derive(Clone)]
pub struct EncryptionWatch(watch::Receiver<Encrypted>);

impl Default for EncryptionWatch {
    /// Watches nothing, so the answer stays unknown.
    fn default() -> Self {
        Self(watch::channel(Encrypted::Unknown).1)
    }
}

impl EncryptionWatch {
    /// Starts a thread that checks `dir` until all clones of the result are dropped.
    pub fn start(dir: &Path) -> Self {
        let (sender, receiver) = watch::channel(Encrypted::Unknown);
        let dir = dir.to_owned();
        let poll = move || {
            while !sender.is_closed() {
                let answer = mount_id(&dir).and_then(|id| mount_encryption(Path::new("/"), &id));
                sender.send_replace(answer.unwrap_or_default());
                std::thread::sleep(ENCRYPTION_CHECK_INTERVAL);
            }
        };
        if let Err(error) = std::thread::Builder::new().name("encryption".to_owned()).spawn(poll) {
            tracing::warn!(%error, "failed to spawn the thread that checks whether a disk is encrypted");
        }
        Self(receiver)
    }

    /// Returns the latest answer. Does no I/O.
    pub fn current(&self) -> Encrypted {
        *self.0.borrow()
    }
}

/// Combines the answers for the directories of one shelf.
pub(super) fn of_all(watches: &[EncryptionWatch]) -> Encrypted {
    let answers = Vec::from_iter(watches.iter().map(EncryptionWatch::current));
    let worst_first = [Encrypted::No, Encrypted::Unknown, Encrypted::Yes];
    (worst_first.into_iter().find(|answer| answers.contains(answer))).unwrap_or_default()
}

/// Judges the mount with this id. `root` contains `proc` and `sys`. Returns `None` if the mount's devices cannot be found.
fn mount_encryption(root: &Path, id: &str) -> Option<Encrypted> {
    Some(devices_encryption(Mount::find(root, id)?.devices(root)?))
}

/// Judges the devices with these directories in sysfs, and all devices below them.
fn devices_encryption(mut pending: Vec<PathBuf>) -> Encrypted {
    let mut visited = BTreeSet::new();
    let (mut has_encrypted, mut has_unknown) = (false, false);
    while let Some(link) = pending.pop() {
        let Ok(device) = link.canonicalize() else {
            has_unknown = true;
            continue;
        };
        if !visited.insert(device.clone()) {
            continue;
        }
        match layer(&device).unwrap_or(Layer::Opaque) {
            Layer::Encrypting => has_encrypted = true,
            Layer::Disk => return Encrypted::No,
            Layer::Opaque => has_unknown = true,
            Layer::Above(lower) => pending.extend(lower),
        }
    }
    if has_encrypted && !has_unknown {
        Encrypted::Yes
    } else {
        Encrypted::Unknown
    }
}

/// What a block device does with the data that is written to it.
enum Layer {
    Encrypting,
    /// It stores the data as it is.
    Disk,
    /// The kernel does not show where the data goes.
    Opaque,
    /// It passes the data on to these devices.
    Above(Vec<PathBuf>),
}

fn layer(device: &Path) -> io::Result<Layer> {
    if device.join("partition").exists() {
        return Ok(Layer::Above(vec![device.join("..")]));
    }
    let is_mapped = device.join("dm").exists();
    if is_mapped {
        let uuid = fs::read_to_string(device.join("dm/uuid"))?;
        match uuid.strip_prefix("CRYPT-").and_then(|rest| rest.split('-').next()) {
            Some(kind) if ENCRYPTING_TYPES.contains(&kind) => return Ok(Layer::Encrypting),
            Some(kind) if !PASS_THROUGH_TYPES.contains(&kind) => return Ok(Layer::Opaque),
            _ => {}
        }
    }
    let name = device.file_name().unwrap_or_default().to_string_lossy();
    if OPAQUE_DEVICES.iter().any(|prefix| name.starts_with(*prefix)) {
        return Ok(Layer::Opaque);
    }
    let lower = entries(&device.join("slaves"))?;
    Ok(if !lower.is_empty() {
        Layer::Above(lower)
    } else if is_mapped || device.join("md").exists() {
        Layer::Opaque
    } else {
        Layer::Disk
    })
}

#[cfg(test)]
mod tests {
    use std::fs::File;
    use std::os::unix::fs::symlink;

    use cluster_config::admin::Encrypted::{No, Unknown, Yes};

    use super::*;

    /// A made-up `/sys` and `/proc`. A device's name also serves as its number.
    struct Machine(tempfile::TempDir);

    impl Machine {
        /// Has the disks `sda` and `sdb`, each with a LUKS volume: `dm-a` and `dm-b`.
        fn new() -> Self {
            let machine = Self(tempfile::tempdir().unwrap());
            for (disk, volume) in [("sda", "dm-a"), ("sdb", "dm-b")] {
                machine.device(disk, &[]);
                machine.mapped(volume, "CRYPT-LUKS2-0f1e-shelf", &[disk]);
            }
            machine
        }

        fn path(&self, path: &str) -> PathBuf {
            let path = self.0.path().join(path);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            path
        }

        fn link(&self, from: &str, device: &str) {
            symlink(self.path(&format!("sys/dev/block/{device}")), self.path(from)).unwrap();
        }

        fn device(&self, name: &str, lower: &[&str]) {
            let dir = self.path(&format!("sys/devices/{name}"));
            fs::create_dir_all(dir.join("slaves")).unwrap();
            symlink(dir, self.path(&format!("sys/dev/block/{name}"))).unwrap();
            for device in lower {
                self.link(&format!("sys/devices/{name}/slaves/{device}"), device);
            }
        }

        fn mapped(&self, name: &str, uuid: &str, lower: &[&str]) {
            self.device(name, lower);
            fs::write(self.path(&format!("sys/devices/{name}/dm/uuid")), format!("{uuid}\n")).unwrap();
            fs::write(
                self.path(&format!("sys/devices/{name}/dm/name")),
                format!("vol-{name}\n"),
            )
            .unwrap();
        }

        fn partition(&self, disk: &str, name: &str) {
            let marker = self.path(&format!("sys/devices/{disk}/{name}/partition"));
            fs::write(&marker, "1\n").unwrap();
            symlink(marker.parent().unwrap(), self.path(&format!("sys/dev/block/{name}"))).unwrap();
        }

        fn mounted(&self, number: &str, kind: &str, source: &str) -> Encrypted {
            let mounts = format!(
                "70 1 sda / / rw - ext4 /dev/sda rw\n7 70 {number} / /srv/a\\040b rw shared:1 master:2 - {kind} {source} rw\n"
            );
            fs::write(self.path("proc/self/mountinfo"), mounts).unwrap();
            mount_encryption(self.0.path(), "7").unwrap_or_default()
        }

        fn ext4(&self, device: &str) -> Encrypted {
            self.mounted(device, "ext4", "/dev/root")
        }
    }

    #[test]
    fn luks_is_found_above_and_below_lvm_and_partitions() {
        let machine = Machine::new();
        machine.partition("sda", "sda1");
        machine.mapped("lvm-on-luks", "LVM-x", &["dm-a"]);
        machine.mapped("lvm", "LVM-y", &["sda1"]);
        machine.mapped("luks-on-lvm", "CRYPT-LUKS1-0f1e-x", &["lvm"]);
        machine.mapped("kpartx", "part1-CRYPT-LUKS2-0f1e-shelf", &["dm-a"]);
        machine.mapped("no-uuid", "", &["sdb"]);
        for device in ["dm-a", "lvm-on-luks", "luks-on-lvm", "kpartx"] {
            assert_eq!(machine.ext4(device), Yes, "{device}");
        }
        for device in ["sda", "sda1", "lvm", "no-uuid"] {
            assert_eq!(machine.ext4(device), No, "{device}");
        }
    }

    #[test]
    fn integrity_and_verity_do_not_count_as_encryption() {
        let machine = Machine::new();
        for (name, uuid, lower, expected) in [
            ("dm-1", "CRYPT-INTEGRITY-LUKS2", "sda", No),
            ("dm-2", "CRYPT-VERITY-0f1e-usr", "sda", No),
            ("dm-3", "CRYPT-SUBDEV-0f1e-a_dif", "sda", No),
            ("dm-4", "CRYPT-LUKS2-0f1e-a", "dm-3", Yes),
            ("dm-5", "CRYPT-INTEGRITY-a", "dm-a", Yes),
            ("dm-6", "CRYPT-PLAIN-a", "sda", Yes),
            ("dm-7", "CRYPT-FUTURE-a", "sda", Unknown),
        ] {
            machine.mapped(name, uuid, &[lower]);
            assert_eq!(machine.ext4(name), expected, "{uuid}");
        }
    }

    #[test]
    fn one_plain_leg_makes_an_array_unencrypted() {
        let machine = Machine::new();
        machine.device("loop0", &[]);
        for (name, legs, expected) in [
            ("md0", ["dm-a", "dm-b"], Yes),
            ("md1", ["dm-a", "sdb"], No),
            ("md2", ["sda", "dm-b"], No),
            ("md3", ["dm-a", "loop0"], Unknown),
            ("md4", ["sda", "loop0"], No),
            ("md5", ["dm-a", "vanished"], Unknown),
        ] {
            machine.device(name, &legs);
            machine.partition(name, &format!("{name}p1"));
            assert_eq!(machine.ext4(name), expected, "{legs:?}");
            assert_eq!(machine.ext4(&format!("{name}p1")), expected, "{legs:?}");
        }
    }

    #[test]
    fn btrfs_is_judged_by_all_its_devices() {
        let machine = Machine::new();
        machine.device("sdc", &[]);
        fs::write(machine.path("sys/fs/btrfs/features/raid56"), "0\n").unwrap();
        machine.link("sys/fs/btrfs/one/devices/dm-a", "dm-a");
        machine.link("sys/fs/btrfs/two/devices/dm-b", "dm-b");
        machine.link("sys/fs/btrfs/two/devices/sdc", "sdc");
        for (source, expected) in [
            ("/dev/mapper/vol-dm-a", Yes),
            ("/dev/dm-a", Yes),
            ("/dev/mapper/vol-dm-b", No),
            ("/dev/sdc", No),
            ("/dev/root", Unknown),
        ] {
            assert_eq!(machine.mounted("0:45", "btrfs", source), expected, "{source}");
        }
    }

    #[test]
    fn hidden_devices_and_broken_trees_are_unknown() {
        let machine = Machine::new();
        assert_eq!(mount_encryption(machine.0.path(), "7"), None);
        for kind in ["zfs", "nfs4", "cifs", "overlay", "tmpfs", "fuse.sshfs"] {
            assert_eq!(machine.mounted("0:45", kind, "/dev/sda"), Unknown, "{kind}");
        }
        assert_eq!(machine.mounted("dm-a", "bcachefs", "/dev/dm-a:/dev/sdb"), Unknown);
        assert_eq!(machine.mounted("dm-a", "", ""), Unknown);
        machine.device("zd0", &[]);
        machine.device("drbd0", &["dm-a"]);
        machine.mapped("no-table", "LVM-x", &[]);
        machine.mapped("cycle", "LVM-y", &["cycle"]);
        for device in ["zd0", "drbd0", "no-table", "cycle", "missing"] {
            assert_eq!(machine.ext4(device), Unknown, "{device}");
        }
    }

    #[test]
    fn mount_id_tells_file_systems_apart() {
        let dir = tempfile::tempdir().unwrap();
        let (own, proc) = (mount_id(dir.path()).unwrap(), mount_id(Path::new("/proc")).unwrap());
        assert_ne!(own, proc);
        assert_eq!(mount_encryption(Path::new("/"), &proc), Some(Unknown));
        assert_eq!(mount_id(&dir.path().join("missing")), None);
    }

    #[test]
    fn watch_answers_while_its_directory_hangs() {
        let dir = tempfile::tempdir().unwrap();
        // Opening a FIFO blocks until its other end is opened.
        let fifo = dir.path().join("hangs");
        nix::unistd::mkfifo(&fifo, nix::sys::stat::Mode::S_IRWXU).unwrap();
        let watch = EncryptionWatch::start(&fifo);
        assert_eq!(watch.current(), Unknown);
        File::options().write(true).open(&fifo).unwrap();
    }
}
