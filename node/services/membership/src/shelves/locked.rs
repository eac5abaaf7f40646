//! Explains a missing shelf or state directory whose disk is an encrypted volume that is not open.
//!
//! The result is only a hint: without a readable `/etc/crypttab`, a locked disk is treated like any disk that is not mounted.

use std::fs;
use std::path::{Path, PathBuf};

use super::block_devices::{entries, mapper_name};
use super::mount::resolve_symlinks;
use super::mount_tables::{is_mounted, table_rows, unescape};

/// The ways in which fstab names a volume of crypttab. A label counts if it equals the volume's name.
const SOURCE_PREFIXES: [&str; 3] = ["/dev/mapper/", "/dev/disk/by-id/dm-name-", "LABEL="];

/// Returns a sentence if `dir` is on a file system of `/etc/fstab` that is not mounted, and `/etc/crypttab` suggests why. Blocks.
pub fn locked_hint(dir: &Path) -> Option<String> {
    hint_below(Path::new("/"), dir)
}

/// `root` contains `etc`, `proc` and `sys`.
fn hint_below(root: &Path, dir: &Path) -> Option<String> {
    let crypttab = fs::read(root.join("etc/crypttab")).ok()?;
    let (source, mount_point) = unmounted_entry(root, dir)?;
    let devices = entries(&root.join("sys/class/block")).ok()?;
    let open_names = Vec::from_iter(devices.iter().filter_map(|device| mapper_name(device)));
    let source_name = SOURCE_PREFIXES.iter().find_map(|prefix| source.strip_prefix(*prefix));
    let mount_point = mount_point.display();
    let mut candidates = Vec::new();
    for row in table_rows(&crypttab) {
        let name = String::from_utf8_lossy(row.first().copied()?).into_owned();
        let is_open = open_names.contains(&name);
        if source_name == Some(name.as_str()) {
            return (!is_open).then(|| {
                format!("its disk is locked or missing: unlock {name} of /etc/crypttab, and mount {mount_point}")
            });
        }
        let options = String::from_utf8_lossy(row.get(3).copied().unwrap_or_default());
        if !is_open && !options.split(',').any(|option| matches!(option, "noauto" | "swap")) {
            candidates.push(name);
        }
    }
    // A UUID or a logical volume does not show which encrypted volume contains it.
    (!candidates.is_empty()).then(|| {
        let names = candidates.join(", ");
        format!("its disk may be locked: {mount_point} is not mounted, and /etc/crypttab has closed volumes: {names}")
    })
}

/// Returns the source and the mount point of the first entry of fstab that is on the path of `dir` and is not mounted.
fn unmounted_entry(root: &Path, dir: &Path) -> Option<(String, PathBuf)> {
    let fstab = fs::read(root.join("etc/fstab")).ok()?;
    let mounts = fs::read(root.join("proc/self/mountinfo")).ok()?;
    let real_dir = resolve_symlinks(dir);
    for row in table_rows(&fstab) {
        let [source, point, ..] = row[..] else { continue };
        let point = unescape(point);
        // Compare the paths first: resolving the mount point of another disk may hang.
        let is_on_path = point.parent().is_some() && (dir.starts_with(&point) || real_dir.starts_with(&point));
        if is_on_path && !is_mounted(&mounts, &resolve_symlinks(&point)) {
            return Some((unescape(source).to_string_lossy().into_owned(), point));
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    const CRYPTTAB: &str =
        "# name device\nshelf1 UUID=1 none luks,nofail\nshelf2 UUID=2\nusb UUID=3 none luks,noauto\n";

    /// The hint for `dir` on a machine whose fstab mounts `source` at `/made-up/disk 1`. As under systemd, that
    /// directory is always a mount point.
    fn hint(dir: &str, source: &str, open: &[&str], has_disk: bool) -> Option<String> {
        let root = tempfile::tempdir().unwrap();
        let write = |path: &str, text: &str| {
            let path = root.path().join(path);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, text).unwrap();
        };
        let entry = format!("{source} /made-up/disk\\0401 ext4 nofail 0 2\n");
        write("etc/fstab", &format!("/dev/sda / ext4\nbroken\n{entry}"));
        let mounted = if has_disk { "253:0 /" } else { r"8:0 /made-up/disk\0401" };
        let mounts = format!("1 0 8:0 / / ro\n2 1 {mounted} /made-up/disk\\0401 rw\n");
        write("proc/self/mountinfo", &mounts);
        write("sys/class/block/sda/dev", "8:0\n");
        for name in open {
            write(&format!("sys/class/block/dm-{name}/dm/name"), &format!("{name}\n"));
        }
        assert_eq!(
            hint_below(root.path(), Path::new(dir)),
            None,
            "there is no crypttab yet"
        );
        write("etc/crypttab", CRYPTTAB);
        hint_below(root.path(), Path::new(dir))
    }

    #[test]
    fn disk_is_locked_until_its_volume_is_open() {
        let expected = "its disk is locked or missing: unlock shelf1 of /etc/crypttab, and mount /made-up/disk 1";
        for source in ["/dev/mapper/shelf1", "/dev/disk/by-id/dm-name-shelf1", "LABEL=shelf1"] {
            for dir in ["/made-up/disk 1", "/made-up/disk 1/data"] {
                assert_eq!(hint(dir, source, &["shelf2"], false).as_deref(), Some(expected));
                assert_eq!(hint(dir, source, &["shelf1"], false), None);
                assert_eq!(hint(dir, source, &[], true), None);
            }
            assert_eq!(hint("/made-up/disk 10", source, &[], false), None);
        }
    }

    #[test]
    fn uuid_or_logical_volume_may_be_on_any_volume_that_should_be_open() {
        for source in ["UUID=9", "/dev/mapper/mail-a"] {
            let text = hint("/made-up/disk 1", source, &["shelf1"], false).unwrap();
            assert!(
                text.starts_with("its disk may be locked") && text.ends_with("closed volumes: shelf2"),
                "{text}"
            );
            assert_eq!(hint("/made-up/disk 1", source, &["shelf1", "shelf2"], false), None);
        }
    }
}
