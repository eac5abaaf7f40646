//! The binaries that clusters run: `holdfast` and `holdfast-node`, in one directory. The binaries under test are in the
//! directory that `HOLDFAST_PROGRAMS` names, or else next to the test's executable.
//!
//! Invariant: no test compiles anything. `make` builds the binaries before it runs the tests.

use std::fs;
use std::path::{Path, PathBuf};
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

    /// Returns the binaries under test. Prints a warning if one is older than its sources.
    ///
    /// # Panics
    /// When the binaries are missing.
    #[must_use]
    pub fn under_test() -> &'static Self {
        static PROGRAMS: OnceLock<Programs> = OnceLock::new();
        PROGRAMS.get_or_init(|| {
            let dir = std::env::var_os("HOLDFAST_PROGRAMS").map_or_else(profile_dir, PathBuf::from);
            let programs = Self::in_dir(&dir);
            for program in [&programs.tool, &programs.node] {
                assert!(program.exists(), "{} is missing: run `make build`", program.display());
                if program.with_extension("d").exists() && !is_fresh(program) {
                    eprintln!(
                        "warning: {} may be older than its sources: run `make build`",
                        program.display()
                    );
                }
            }
            programs
        })
    }
}

/// Returns the directory of the binaries under test.
///
/// # Panics
/// When the binaries are missing.
#[must_use]
pub fn directory() -> PathBuf {
    let dir = Programs::under_test().tool.parent();
    dir.expect("the binaries are in a directory").to_owned()
}

/// Returns cargo's output directory for the profile that this executable was built with. Cargo puts programs into it, and
/// tests somewhere below it.
#[must_use]
pub fn profile_dir() -> PathBuf {
    let own_dir = own_dir();
    let locked = own_dir.ancestors().find(|dir| dir.join(".cargo-lock").exists());
    locked.unwrap_or(&own_dir).to_owned()
}

/// Whether this executable is a test, and not a program such as `chaos`.
pub(super) fn is_test() -> bool {
    own_dir() != profile_dir()
}

fn own_dir() -> PathBuf {
    let mut path = std::env::current_exe().expect("this program has a path");
    path.pop();
    path
}

/// Whether the program exists and is at least as new as each source file in cargo's dependency list beside it.
pub fn is_fresh(program: &Path) -> bool {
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
