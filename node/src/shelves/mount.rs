//! Remembers where the disk of a shelf was mounted, so that no new shelf is made on the disk below an empty mount point.
//!
//! The note is a file in the node's state directory. It is only a hint: it is not synced, and a node runs without it.

use std::ffi::OsString;
use std::os::unix::ffi::{OsStrExt, OsStringExt};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::{fs, io};

use shelf::ShelfConfig;

fn note_of(config: &ShelfConfig) -> PathBuf {
    config.state_dir.join(format!("mount-of-{}", config.name))
}

/// Notes the mount point of a shelf that was just opened. Blocks.
pub(super) fn remember(config: &ShelfConfig) -> io::Result<()> {
    let now = mount_point(&config.dir)?;
    if remembered(config).as_ref() == Some(&now) {
        return Ok(());
    }
    fs::write(note_of(config), now.as_os_str().as_bytes())
}

fn remembered(config: &ShelfConfig) -> Option<PathBuf> {
    let noted = fs::read(note_of(config)).ok().filter(|bytes| !bytes.is_empty())?;
    Some(OsString::from_vec(noted).into())
}

/// Says why the disk of a shelf does not seem to be mounted, if it does not. Blocks.
pub(super) fn doubt(config: &ShelfConfig) -> Option<String> {
    judge(remembered(config).as_deref(), &mount_point(&config.dir).ok()?)
}

fn judge(before: Option<&Path>, now: &Path) -> Option<String> {
    match before {
        Some(before) if before != now && before.starts_with(now) => Some(format!(
            "its old disk was at {}, and nothing is mounted there: the new shelf would be on the file system of {}",
            before.display(),
            now.display()
        )),
        None if now == Path::new("/") => Some("the new shelf would be on the system disk".to_owned()),
        _ => None,
    }
}

/// The top directory of the file system that has `dir`, or would have it.
fn mount_point(dir: &Path) -> io::Result<PathBuf> {
    let real = dir.ancestors().find_map(|path| path.canonicalize().ok());
    let real = real.ok_or(io::ErrorKind::NotFound)?;
    let device = real.metadata()?.dev();
    let is_on_it = |path: &&Path| path.metadata().is_ok_and(|found| found.dev() == device);
    Ok(real.ancestors().take_while(is_on_it).last().unwrap_or(&real).to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_directory_that_is_missing_has_the_mount_point_of_its_parent() {
        assert_eq!(
            mount_point(Path::new("/proc/self/no/such")).unwrap(),
            Path::new("/proc")
        );
    }

    #[test]
    fn only_a_file_system_below_the_old_mount_point_is_doubted() {
        for (before, now, is_doubted) in [
            (Some("/srv/a"), "/", true),
            (Some("/srv/a"), "/srv", true),
            (Some("/srv/a"), "/srv/a", false),
            (Some("/srv/a"), "/srv/b", false),
            (Some("/"), "/", false),
            (Some("/"), "/srv/a", false),
            (None, "/", true),
            (None, "/srv/a", false),
        ] {
            assert_eq!(
                judge(before.map(Path::new), Path::new(now)).is_some(),
                is_doubted,
                "{before:?}, {now}"
            );
        }
    }
}
