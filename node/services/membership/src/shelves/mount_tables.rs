//! Reads fstab(5), crypttab(5) and the kernel's tables of mounts. No I/O. The fuzz target `sheet` includes this file.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::os::unix::ffi::OsStringExt;
use std::path::{Path, PathBuf};

/// Splits a file like fstab(5) into the fields of each line, without comments and empty lines.
pub(super) fn table_rows(file: &[u8]) -> impl Iterator<Item = Vec<&[u8]>> {
    file.split(|byte| *byte == b'\n').filter_map(|line| {
        let fields: Vec<&[u8]> = line
            .split(u8::is_ascii_whitespace)
            .filter(|field| !field.is_empty())
            .collect();
        let is_comment = fields.first()?.starts_with(b"#");
        (!is_comment).then_some(fields)
    })
}

/// Parses a file in the format of fstab(5) into the file system type of each mount point.
pub(super) fn mount_table(file: &[u8]) -> BTreeMap<PathBuf, &[u8]> {
    let entries = table_rows(file)
        .filter_map(|row| Some((unescape(row.get(1).copied()?), row.get(2).copied().unwrap_or_default())));
    entries.collect()
}

/// Decodes the octal escapes of an fstab field, such as `\040` for a space.
pub(super) fn unescape(mut field: &[u8]) -> PathBuf {
    let mut path = Vec::new();
    while let [first, rest @ ..] = field {
        let (byte, after) = match *field {
            [b'\\', high @ b'0'..=b'3', middle @ b'0'..=b'7', low @ b'0'..=b'7', ..] => {
                ((high - b'0') * 64 + (middle - b'0') * 8 + (low - b'0'), &field[4..])
            }
            _ => (*first, rest),
        };
        path.push(byte);
        field = after;
    }
    OsString::from_vec(path).into()
}

/// A line of proc_pid_mountinfo(5).
struct Mount<'a> {
    device: &'a [u8],
    /// The directory of the file system that appears at `point`.
    root: PathBuf,
    point: PathBuf,
}

/// Whether `mountinfo` has a mount at `point`. A directory that is bound onto itself does not count: systemd does that to the
/// directories in which the node may write, also while their disks are missing.
pub(super) fn is_mounted(mountinfo: &[u8], point: &Path) -> bool {
    let mounts = Vec::from_iter(table_rows(mountinfo).filter_map(|row| {
        let [_, _, device, root, at, ..] = row[..] else {
            return None;
        };
        let (root, point) = (unescape(root), unescape(at));
        Some(Mount { device, root, point })
    }));
    let is_bound_onto_itself = |mount: &Mount<'_>| {
        let mut outer_mounts = mounts
            .iter()
            .filter(|it| it.device == mount.device && it.point != point);
        outer_mounts.any(|outer| {
            let below = point.strip_prefix(&outer.point);
            below.is_ok_and(|below| outer.root.join(below) == mount.root)
        })
    };
    mounts
        .iter()
        .any(|mount| mount.point == point && !is_bound_onto_itself(mount))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_three_octal_digits_are_an_escape() {
        assert_eq!(unescape(br"a\040b\134040"), Path::new(r"a b\040"));
        for text in [r"\+40", r"\400", r"\048", r"\04", r"\"] {
            assert_eq!(unescape(text.as_bytes()), Path::new(text));
        }
    }

    #[test]
    fn directory_that_is_bound_onto_itself_is_not_mounted() {
        let system = "1 0 8:1 / / ro - ext4 /dev/sda1 rw\n2 1 8:2 /@var /var ro - btrfs /dev/sda2 rw\n";
        for (line, expected) in [
            ("", false),
            ("3 2 8:2 /@var/lib/a /var/lib/a rw", false),
            ("3 2 8:2 /@mail /var/lib/a rw", true),
            ("3 2 253:0 / /var/lib/a rw", true),
            ("3 2 253:0 /@var/lib/a /var/lib/a rw", true),
            ("3 2 8:2 /@var/lib/a /var/lib/a rw\n4 3 253:0 / /var/lib/a rw", true),
        ] {
            let mountinfo = format!("{system}{line}");
            let point = Path::new("/var/lib/a");
            assert_eq!(is_mounted(mountinfo.as_bytes(), point), expected, "{line}");
        }
    }
}
