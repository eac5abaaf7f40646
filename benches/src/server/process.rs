//! Server processes. They are stopped with SIGTERM, killed if they do not exit, and never left running.

use std::fs;
use std::net::{SocketAddr, TcpStream};
use std::path::Path;
use std::process::{Child, Command, ExitStatus, Output};
use std::thread::sleep;
use std::time::Instant;

use anyhow::{Context, bail, ensure};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use super::StopMode;
use crate::limits::{POLL_INTERVAL, START_TIMEOUT, STOP_TIMEOUT};

/// A child process that is stopped when dropped.
pub(super) struct Process {
    pub(super) child: Child,
}

impl Process {
    pub(super) fn start(mut command: Command) -> anyhow::Result<Self> {
        let child = command.spawn();
        let child = child.with_context(|| format!("start {}", command.get_program().display()))?;
        Ok(Self { child })
    }

    pub(super) fn exit_status(&mut self) -> anyhow::Result<Option<ExitStatus>> {
        self.child.try_wait().context("poll a process")
    }

    fn send_signal(&mut self, signal: Signal) -> anyhow::Result<()> {
        if self.exit_status()?.is_some() {
            return Ok(());
        }
        let pid = Pid::from_raw(i32::try_from(self.child.id()).context("a pid")?);
        kill(pid, signal).context("signal a process")
    }

    fn wait_for_exit(&mut self) -> anyhow::Result<()> {
        let deadline = Instant::now() + STOP_TIMEOUT;
        while self.exit_status()?.is_none() {
            if Instant::now() >= deadline {
                self.child
                    .kill()
                    .and_then(|()| self.child.wait())
                    .context("kill a process")?;
                bail!("the process did not exit in time and was killed");
            }
            sleep(POLL_INTERVAL);
        }
        Ok(())
    }
}

/// Stops processes at the same time, so that none of them waits for another one that is gone.
pub(super) fn stop_all(processes: &mut [Process], mode: StopMode) -> anyhow::Result<()> {
    let signal = match mode {
        StopMode::Graceful => Signal::SIGTERM,
        StopMode::Killed => Signal::SIGKILL,
    };
    processes
        .iter_mut()
        .try_for_each(|process| process.send_signal(signal))?;
    processes.iter_mut().try_for_each(Process::wait_for_exit)
}

impl Drop for Process {
    fn drop(&mut self) {
        if let Err(error) = self.send_signal(Signal::SIGTERM).and_then(|()| self.wait_for_exit()) {
            eprintln!("bench: a server did not stop cleanly: {error:#}");
        }
    }
}

/// Waits until something listens at `address`.
pub(super) fn wait_listening(process: &mut Process, address: SocketAddr, log: &Path) -> anyhow::Result<()> {
    let deadline = Instant::now() + START_TIMEOUT;
    while TcpStream::connect(address).is_err() {
        if process.exit_status()?.is_some() || Instant::now() >= deadline {
            let log = fs::read_to_string(log).unwrap_or_default();
            bail!("nothing answers at {address}:\n{log}");
        }
        sleep(POLL_INTERVAL);
    }
    Ok(())
}

/// Runs a command and returns its standard output. Fails on a non-zero exit status.
pub(crate) fn run_checked(command: &mut Command) -> anyhow::Result<Vec<u8>> {
    let Output { status, stdout, stderr } = command.output().with_context(|| format!("run {command:?}"))?;
    let output_text = String::from_utf8_lossy(&stderr) + String::from_utf8_lossy(&stdout);
    ensure!(status.success(), "{command:?}: {status}: {output_text}");
    Ok(stdout)
}
