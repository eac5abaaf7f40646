//! Runs a replay in a process that is not a node, with its scratch shelves in a temporary directory.
//!
//! Invariant: the directory has decrypted mail, so it is removed also if the replay fails or is interrupted.

use std::env;
use std::path::Path;

use anyhow::{Context, anyhow};
use tokio::runtime::Runtime;
use tokio::signal::unix::{SignalKind, signal};

use super::limits::SCRATCH_CLOSE_TIMEOUT;
use super::past::create_scratch_dir;

/// Runs `replay` with a new directory, until it finishes or the process gets SIGINT or SIGTERM. Blocks.
pub(super) fn run_with_scratch_dir<T>(replay: impl AsyncFnOnce(&Path) -> anyhow::Result<T>) -> anyhow::Result<T> {
    let runtime = Runtime::new()?;
    let (mut interrupt, mut terminate) = {
        let _context = runtime.enter();
        // The handler stays installed, so SIGHUP is ignored. Stopping on it would defeat `nohup`.
        drop(signal(SignalKind::hangup())?);
        (signal(SignalKind::interrupt())?, signal(SignalKind::terminate())?)
    };
    let scratch = create_scratch_dir(&env::temp_dir()).context("make a scratch directory in $TMPDIR or /tmp")?;
    let result = runtime.block_on(async {
        tokio::select! {
            result = Box::pin(replay(scratch.path())) => result,
            _ = interrupt.recv() => Err(anyhow!("interrupted by SIGINT")),
            _ = terminate.recv() => Err(anyhow!("interrupted by SIGTERM")),
        }
    });
    // Closes the scratch shelves before their directory is removed.
    runtime.shutdown_timeout(SCRATCH_CLOSE_TIMEOUT);
    result
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::future::pending;
    use std::os::unix::fs::PermissionsExt;
    use std::path::PathBuf;
    use std::process::Command;

    use super::*;

    fn signal_this_process(name: &str) {
        let status = Command::new("sh").args(["-c", &format!("kill -{name} $PPID")]).status();
        assert!(status.unwrap().success());
    }

    #[test]
    fn scratch_directory_is_private_and_is_removed_after_a_signal() {
        for name in ["INT", "TERM"] {
            let mut dir = PathBuf::new();
            let result = run_with_scratch_dir::<()>(async |scratch| {
                assert_eq!(scratch.metadata()?.permissions().mode() & 0o777, 0o700);
                fs::write(scratch.join("rows"), "mail")?;
                scratch.clone_into(&mut dir);
                signal_this_process("HUP");
                signal_this_process(name);
                pending().await
            });
            assert_eq!(result.unwrap_err().to_string(), format!("interrupted by SIG{name}"));
            assert!(dir.is_absolute() && !dir.exists(), "{}", dir.display());
        }
    }
}
