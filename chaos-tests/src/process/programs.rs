//! The binaries that clusters run: `holdfast` and `holdfast-node`, in one directory. The binaries under test are next to the
//! test's executable.
//!
//! Invariant: the binaries under test are never older than their sources. A full suite run builds them first. If they are missing
//! or stale because only some crates were built, this module runs cargo to build them.

use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;
use std::time::SystemTime;

/// Both binaries of a release.
#[derive(Clone, Debug)]
pub struct Programs {
    pub(super) tool: PathBuf,
    pub(super) node: PathBuf,
}

impl Programs {
    /// Returns the binaries of the release in `dir`.
    #[must_use]
    pub fn in_dir(dir: &Path) -> Self {
        Self {
            tool: dir.join("holdfast"),
            node: dir.join("holdfast-node"),
        }
    }

    /// Returns the binaries under test. Builds them first if necessary, once per process.
    ///
    /// # Panics
    /// When the binaries cannot be built.
    #[must_use]
    pub fn under_test() -> &'static Self {
        static PROGRAMS: OnceLock<Programs> = OnceLock::new();
        PROGRAMS.get_or_init(|| {
            let dir = profile_dir();
            let programs = Self::in_dir(&dir);
            if !is_fresh(&programs.tool) || !is_fresh(&programs.node) {
                build(&dir);
            }
            programs
        })
    }
}

/// Returns the directory of the binaries under test.
///
/// # Panics
/// When the binaries are missing and cannot be built.
#[must_use]
pub fn directory() -> PathBuf {
    let dir = Programs::under_test().tool.parent();
    dir.expect("the binaries are in a directory").to_owned()
}

/// Returns cargo's output directory for the profile that this executable was built with.
fn profile_dir() -> PathBuf {
    let current_exe = std::env::current_exe().expect("this program has a path");
    let dir = current_exe.parent().expect("the executable is in a directory");
    if dir.ends_with("deps") {
        dir.parent().expect("deps is below the profile's directory").to_owned()
    } else {
        dir.to_owned()
    }
}

/// Whether the program exists and is at least as new as each source file in cargo's dependency list beside it.
fn is_fresh(program: &Path) -> bool {
    let modified = |path: &Path| fs::metadata(path)?.modified();
    let (Ok(built), Ok(list)) = (modified(program), fs::read_to_string(program.with_extension("d"))) else {
        return false;
    };
    // The list is in make syntax: the program, a colon, and the sources. A backslash escapes a space in a name.
    let Some((_, sources)) = list.split_once(": ") else {
        return false;
    };
    let sources = sources.replace("\\ ", "\0");
    let is_older = |source_time: SystemTime| source_time <= built;
    sources
        .split_whitespace()
        .all(|source| modified(Path::new(&source.replace('\0', " "))).is_ok_and(is_older))
}

fn build(dir: &Path) {
    let cargo = std::env::var_os("CARGO").unwrap_or_else(|| OsString::from("cargo"));
    let mut build = Command::new(cargo);
    build
        .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/.."))
        .args([
            "build",
            "--quiet",
            "--locked",
            "--workspace",
            "--bin",
            "holdfast",
            "--bin",
            "holdfast-node",
            "--target-dir",
        ])
        .arg(
            dir.parent()
                .expect("the profile's directory is in the target directory"),
        );
    let status = build.status().expect("cargo runs");
    assert!(status.success(), "holdfast and holdfast-node cannot be built: {status}");
}

#[cfg(test)]
mod tests {
    use std::fs::File;
    use std::time::Duration;

    use super::*;

    #[test]
    fn program_is_stale_when_a_source_changes_or_is_deleted() {
        let dir = tempfile::tempdir().unwrap();
        let (program, source) = (dir.path().join("program"), dir.path().join("the source.rs"));
        assert!(!is_fresh(&program));
        fs::write(&source, "").unwrap();
        fs::write(&program, "").unwrap();
        assert!(!is_fresh(&program));
        let name = source.display().to_string().replace(' ', "\\ ");
        fs::write(dir.path().join("program.d"), format!("{}: {name}\n", program.display())).unwrap();
        assert!(is_fresh(&program));
        let later = SystemTime::now() + Duration::from_secs(5);
        File::options()
            .write(true)
            .open(&source)
            .unwrap()
            .set_modified(later)
            .unwrap();
        assert!(!is_fresh(&program));
        fs::remove_file(&source).unwrap();
        assert!(!is_fresh(&program));
    }
}
