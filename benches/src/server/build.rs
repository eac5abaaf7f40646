//! Selects the binaries that a Holdfast cluster runs.

use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context, ensure};

use super::Clock;

const TOOL: &str = "holdfast";
const NODE: &str = "holdfast-node";

/// A directory with `holdfast` and `holdfast-node`.
#[derive(Clone, Debug)]
pub(crate) struct Build {
    pub(crate) dir: PathBuf,
    /// Whether this is the build given with `--beside`.
    pub(crate) is_second_build: bool,
    /// The clock that the programs use.
    pub(super) clock: Clock,
}

impl Build {
    /// Returns the build under test: the binaries in the directory `BENCH_PROGRAMS`, or else those next to this executable.
    pub(crate) fn under_test() -> anyhow::Result<Self> {
        let mut dir = std::env::current_exe().context("find this program")?;
        dir.pop();
        Ok(Self {
            dir: std::env::var_os("BENCH_PROGRAMS").map_or(dir, PathBuf::from),
            is_second_build: false,
            clock: Clock::default(),
        })
    }

    /// Parses the value of `--beside`. Both programs must exist.
    pub(crate) fn second(dir: &str) -> anyhow::Result<Self> {
        let build = Self {
            dir: std::path::absolute(dir)?,
            is_second_build: true,
            clock: Clock::default(),
        };
        for program in [build.dir.join(TOOL), build.dir.join(NODE)] {
            ensure!(program.is_file(), "there is no program {}", program.display());
        }
        Ok(build)
    }

    pub(super) fn tool(&self) -> Command {
        self.clock.command(self.dir.join(TOOL))
    }

    pub(super) fn node(&self) -> Command {
        self.clock.command(self.dir.join(NODE))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_second_build_needs_both_programs() {
        let dir = tempfile::tempdir().unwrap();
        let second = || Build::second(dir.path().to_str().unwrap());
        for program in ["holdfast", "holdfast-node"] {
            assert!(second().unwrap_err().to_string().ends_with(program));
            std::fs::write(dir.path().join(program), "").unwrap();
        }
        assert_eq!(second().unwrap().dir, dir.path());
    }
}
