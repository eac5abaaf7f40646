//! Detects signs that the disk of a new shelf is not mounted, so that the shelf is not created on the file system that holds the
//! empty mount point.
//!
//! A file in the node's state directory records where the disk of each shelf was mounted. It is only a hint: it is not synced,
//! and a node runs without it. This module never accesses the disk of another shelf, which may hang.

use std::ffi::OsString;
use std::os::unix::ffi::{OsStrExt, OsStringExt};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::{fs, io};

use shelf::ShelfConfig;

use super::mount_tables::mount_table;

const HINT_PREFIX: &str = "mount-of-";
/// Ends the name of a fast disk's hint file. No shelf has a plus sign in its name.
const FAST_SUFFIX: &str = "+fast";

fn hint_file(config: &ShelfConfig, shelf: &str) -> PathBuf {
    config.state_dir.join(format!("{HINT_PREFIX}{shelf}"))
}

/// Records the mount point of a shelf that was just opened. Blocks.
pub(super) fn record_mount_point(config: &ShelfConfig) -> io::Result<()> {
    for (dir, name) in config.dirs().zip([config.name.clone(), fast_disk_name(config)]) {
        let current = mount_point(dir)?;
        if recorded_mount_point(config, &name).as_ref() != Some(&current) {
            fs::write(hint_file(config, &name), current.as_os_str().as_bytes())?;
        }
    }
    Ok(())
}

fn fast_disk_name(config: &ShelfConfig) -> String {
    format!("{}{FAST_SUFFIX}", config.name)
}

fn recorded_mount_point(config: &ShelfConfig, shelf: &str) -> Option<PathBuf> {
    let recorded = fs::read(hint_file(config, shelf))
        .ok()
        .filter(|bytes| !bytes.is_empty())?;
    Some(OsString::from_vec(recorded).into())
}

/// Returns a warning if the disk of a shelf appears not to be mounted. `other_shelves` names shelves of this node. Blocks.
pub(super) fn unmounted_warning(config: &ShelfConfig, other_shelves: &[String]) -> Option<String> {
    let [fstab, mounts] = ["/etc/fstab", "/proc/self/mounts"].map(|file| fs::read(file).unwrap_or_default());
    ShelfLocation::inspect(config, other_shelves, &fstab, &mounts)?.unmounted_warning()
}

/// Returns a warning if the fast disk of a shelf appears not to be mounted. That disk may be shared, or be the system disk. Blocks.
pub(super) fn fast_disk_warning(config: &ShelfConfig) -> Option<String> {
    let [fstab, mounts] = ["/etc/fstab", "/proc/self/mounts"].map(|file| fs::read(file).unwrap_or_default());
    let fast_config = ShelfConfig {
        name: fast_disk_name(config),
        dir: config.fast_dir.clone()?,
        ..config.clone()
    };
    let location = ShelfLocation::inspect(&fast_config, &[], &fstab, &mounts)?;
    // Other shelves may know that mount point, if this one has not moved there yet.
    let hint_files = fs::read_dir(&config.state_dir).into_iter().flatten().flatten();
    let names = hint_files.filter_map(|file| Some(file.file_name().to_str()?.strip_prefix(HINT_PREFIX)?.to_owned()));
    let real_path = resolve_symlinks(&fast_config.dir);
    let mut old_mounts = names
        .filter(|name| name.ends_with(FAST_SUFFIX))
        .filter_map(|name| recorded_mount_point(config, &name));
    let old_mount = old_mounts.find(|old| real_path.starts_with(old) && is_below(old, &location.mount_point));
    if let Some(point) = location.unmounted_fstab_entry.or(old_mount) {
        return Some(format!(
            "its fast disk belongs at {}, and nothing is mounted there",
            point.display()
        ));
    }
    let is_only_part_in_memory = location.is_in_memory && mount_point(&config.dir).ok()? != location.mount_point;
    is_only_part_in_memory.then(|| {
        format!(
            "its fast disk would be {}, which is kept in memory",
            location.mount_point.display()
        )
    })
}

/// The file system on which a new shelf would be created.
#[derive(Default)]
struct ShelfLocation {
    /// The mount point of the file system that would hold the shelf.
    mount_point: PathBuf,
    /// The mount point of the shelf's previous disk.
    old_mount_point: Option<PathBuf>,
    /// A mount point on the shelf's path that is listed in fstab but not mounted.
    unmounted_fstab_entry: Option<PathBuf>,
    is_in_memory: bool,
    /// The other shelves and the state directory, as far as they are on the same file system.
    neighbours: Vec<String>,
}

impl ShelfLocation {
    fn inspect(config: &ShelfConfig, other_shelves: &[String], fstab: &[u8], mounts: &[u8]) -> Option<Self> {
        let (current_mount, mounts) = (mount_point(&config.dir).ok()?, mount_table(mounts));
        let (fstab, real_path) = (mount_table(fstab), resolve_symlinks(&config.dir));
        let ancestors = config.dir.ancestors().chain(real_path.ancestors());
        let mut fstab_entries = ancestors.filter(|path| fstab.contains_key(*path)).map(resolve_symlinks);
        let shelves = other_shelves
            .iter()
            .map(|name| (format!("shelf {name}"), recorded_mount_point(config, name)));
        let state = ("the state directory".to_owned(), mount_point(&config.state_dir).ok());
        let neighbours = shelves
            .chain([state])
            .filter(|(_, at)| at.as_ref() == Some(&current_mount));
        Some(Self {
            old_mount_point: recorded_mount_point(config, &config.name),
            // A bind mount may have the same device as its parent directory. In that case only the kernel's mount table reveals
            // it.
            unmounted_fstab_entry: fstab_entries
                .find(|point| is_below(point, &current_mount) && !mounts.contains_key(point)),
            is_in_memory: matches!(mounts.get(&current_mount).copied(), Some(b"tmpfs" | b"ramfs")),
            neighbours: neighbours.map(|(name, _)| name).collect(),
            mount_point: current_mount,
        })
    }

    fn unmounted_warning(&self) -> Option<String> {
        let current_mount = self.mount_point.display();
        let consequence =
            format!("and nothing is mounted there: the new shelf would be on the file system of {current_mount}");
        if let Some(point) = &self.unmounted_fstab_entry {
            return Some(format!("/etc/fstab has {}, {consequence}", point.display()));
        }
        let location = match (&self.old_mount_point, &self.neighbours[..]) {
            (Some(old_mount), _) if *old_mount == self.mount_point => return None,
            (Some(old_mount), _) if is_below(old_mount, &self.mount_point) => {
                return Some(format!("its old disk was at {}, {consequence}", old_mount.display()));
            }
            _ if self.mount_point == Path::new("/") => "on the system disk".to_owned(),
            // The node already shares this file system, so sharing is intended.
            (_, [_, _, ..]) => return None,
            (_, [other]) => format!("on the file system of {current_mount}, with {other}"),
            (_, []) if self.is_in_memory => format!("in {current_mount}, which is kept in memory"),
            (_, []) => return None,
        };
        Some(format!("the new shelf would be {location}"))
    }
}

fn is_below(path: &Path, ancestor: &Path) -> bool {
    path != ancestor && path.starts_with(ancestor)
}

/// Resolves the symbolic links in `path`. The trailing components need not exist.
pub(super) fn resolve_symlinks(path: &Path) -> PathBuf {
    let mut prefixes = path.ancestors();
    let real_path = prefixes.find_map(|prefix| Some(prefix.canonicalize().ok()?.join(path.strip_prefix(prefix).ok()?)));
    real_path.unwrap_or_else(|| path.to_owned()).components().collect()
}

/// Returns the mount point of the file system that contains `dir`, or would contain `dir` if it existed.
fn mount_point(dir: &Path) -> io::Result<PathBuf> {
    let real_path = dir.ancestors().find_map(|path| path.canonicalize().ok());
    let real_path = real_path.ok_or(io::ErrorKind::NotFound)?;
    let device = real_path.metadata()?.dev();
    let is_on_device = |path: &&Path| path.metadata().is_ok_and(|metadata| metadata.dev() == device);
    Ok(real_path
        .ancestors()
        .take_while(is_on_device)
        .last()
        .unwrap_or(&real_path)
        .to_owned())
}

#[cfg(test)]
mod tests {
    use mail_model::{ClusterId, Level, NodeId};

    use super::*;

    #[test]
    fn missing_directory_has_the_mount_point_of_its_parent() {
        assert_eq!(
            mount_point(Path::new("/proc/self/no/such")).unwrap(),
            Path::new("/proc")
        );
    }

    #[test]
    fn warns_unless_file_system_is_the_old_one_dedicated_or_already_shared() {
        let state = "the state directory";
        for (old_mount, current_mount, neighbours, expected) in [
            (Some("/srv/a"), "/", &[][..], Some("its old disk was at /srv/a")),
            (Some("/srv/a"), "/srv", &[state, "shelf b"], Some("its old disk")),
            (Some("/srv/a"), "/srv/a", &["shelf b"], None),
            (Some("/srv/a"), "/srv/b", &[], None),
            (Some("/"), "/", &[state], None),
            (Some("/"), "/srv/a", &[], None),
            (None, "/", &[state, "shelf b"], Some("on the system disk")),
            (None, "/srv/a", &[], None),
            (None, "/srv/b", &["shelf b"], Some("of /srv/b, with shelf b")),
            (None, "/var", &[state], Some("of /var, with the state directory")),
            (None, "/data", &[state, "shelf b"], None),
        ] {
            let location = ShelfLocation {
                old_mount_point: old_mount.map(PathBuf::from),
                mount_point: current_mount.into(),
                neighbours: neighbours.iter().map(ToString::to_string).collect(),
                ..ShelfLocation::default()
            };
            let warning = location.unmounted_warning();
            assert_eq!(
                warning.is_some(),
                expected.is_some(),
                "{old_mount:?}, {current_mount}: {warning:?}"
            );
            assert!(
                warning.unwrap_or_default().contains(expected.unwrap_or_default()),
                "{old_mount:?}, {current_mount}"
            );
        }
    }

    fn config(state_dir: &Path, dir: &Path) -> ShelfConfig {
        ShelfConfig {
            name: "new".to_owned(),
            dir: dir.to_owned(),
            fast_dir: None,
            cluster: ClusterId([1; 16]),
            node: NodeId([1; 16]),
            state_dir: state_dir.to_owned(),
            siblings: Vec::new(),
            epoch: 0,
            max_level: Level::MAX_SUPPORTED,
        }
    }

    #[test]
    fn fstab_entry_is_reported_as_unmounted_until_it_is_mounted() {
        let dir = tempfile::tempdir().unwrap();
        let root = dir.path().canonicalize().unwrap();
        fs::create_dir(root.join("disk 3")).unwrap();
        std::os::unix::fs::symlink("disk 3", root.join("link")).unwrap();
        let line = |point: &str| format!("LABEL=a\t{}/{point}  ext4 nofail 0 2\r\n", root.display());
        let unmounted = |path: &str, fstab: &str, mounts: &str| {
            let location = ShelfLocation::inspect(
                &config(&root, &root.join(path)),
                &[],
                fstab.as_bytes(),
                mounts.as_bytes(),
            )
            .unwrap();
            assert!(
                location.unmounted_fstab_entry.is_none()
                    || location.unmounted_warning().unwrap().starts_with("/etc/fstab has")
            );
            location.unmounted_fstab_entry
        };
        let disk = line(r"disk\0403/");
        for (path, fstab) in [
            ("disk 3", &disk),
            ("disk 3/data", &disk),
            ("link/data", &disk),
            ("link", &line("link")),
        ] {
            assert_eq!(unmounted(path, fstab, ""), Some(root.join("disk 3")), "{path}");
            assert_eq!(unmounted(path, fstab, &disk), None, "{path}");
        }
        assert_eq!(unmounted("gone/data", &line("gone"), ""), Some(root.join("gone")));
        assert_eq!(unmounted("disk 30", &disk, ""), None);
        for fstab in [&format!(" #{disk}"), "/dev/a / ext4\n/dev/b none swap\nbroken\na \\9\\"] {
            assert_eq!(unmounted("disk 3", fstab, ""), None, "{fstab}");
        }
    }

    #[test]
    fn fast_disk_is_missing_if_another_shelf_had_it_mounted() {
        let dir = tempfile::tempdir().unwrap();
        let root = dir.path().canonicalize().unwrap();
        let config = ShelfConfig {
            fast_dir: Some(root.join("ssd/new")),
            ..config(&root, &root.join("shelf"))
        };
        let record = |point: &str| {
            fs::write(
                hint_file(&config, "other+fast"),
                root.join(point).as_os_str().as_bytes(),
            )
            .unwrap()
        };
        record("ssd2");
        assert_eq!(fast_disk_warning(&config), None);
        record("ssd");
        assert!(
            fast_disk_warning(&config)
                .unwrap()
                .ends_with("/ssd, and nothing is mounted there")
        );
    }

    #[test]
    fn neighbours_come_from_hint_files_and_tmpfs_from_the_mount_table() {
        let state = tempfile::tempdir().unwrap();
        let config = config(state.path(), Path::new("/proc/disk/data"));
        for (shelf, point) in [("a", "/proc"), ("b", "/srv/b"), ("removed", "/proc")] {
            fs::write(hint_file(&config, shelf), point).unwrap();
        }
        let warning = |others: &[String], mounts: &[u8]| {
            ShelfLocation::inspect(&config, others, b"", mounts)
                .unwrap()
                .unmounted_warning()
        };
        let others = ["a", "b", "unopened"].map(str::to_owned);
        assert!(warning(&others, b"").unwrap().ends_with("of /proc, with shelf a"));
        assert_eq!(warning(&others[1..], b"proc /proc proc rw 0 0"), None);
        assert!(
            warning(&[], b"tmpfs /proc tmpfs rw 0 0")
                .unwrap()
                .ends_with("kept in memory")
        );
    }
}
