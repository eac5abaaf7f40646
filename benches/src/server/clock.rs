//! Sets a server's clock days ahead, using the library in `clock.c`. Timers and file times are unaffected.

use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, ensure};

use super::process::run_checked;

const DAY_SECONDS: u64 = 86_400;

/// The default is the clock of the machine.
#[derive(Clone, Debug, Default)]
pub(crate) struct Clock {
    preload: Option<PathBuf>,
}

impl Clock {
    /// Compiles the library into `dir`, where it must remain.
    ///
    /// # Errors
    /// When compilation fails, or the library has no effect: the loader only warns if it cannot load a library.
    pub(crate) fn ahead(days: u64, dir: &Path) -> anyhow::Result<Self> {
        let (source, library) = (dir.join("clock.c"), std::path::absolute(dir.join("clock.so"))?);
        fs::write(&source, include_str!("clock.c")).with_context(|| format!("write {}", source.display()))?;
        let mut compiler = Command::new("cc");
        compiler.args([
            "-O2",
            "-shared",
            "-fPIC",
            &format!("-DAHEAD={}", days * DAY_SECONDS),
            "-o",
        ]);
        run_checked(compiler.arg(&library).arg(source))?;
        let clock = Self { preload: Some(library) };
        let now = Self::default().seconds()?;
        ensure!(clock.seconds()? >= now + days * DAY_SECONDS, "the clock cannot be set");
        Ok(clock)
    }

    /// Returns this clock's seconds since 1970.
    fn seconds(&self) -> anyhow::Result<u64> {
        let output = run_checked(self.command("date").arg("+%s"))?;
        String::from_utf8_lossy(&output).trim().parse().context("read the time")
    }

    /// Returns a command that runs `program` with this clock.
    pub(super) fn command(&self, program: impl AsRef<OsStr>) -> Command {
        let mut command = Command::new(program);
        command.envs(self.preload.iter().map(|library| ("LD_PRELOAD", library)));
        command
    }
}
