//! The `holdfast demo` process: reads its output and stops it.

use std::io::{BufRead, BufReader};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::mpsc::{self, Receiver};
use std::thread;
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use super::limits::{POLL_INTERVAL, STOP_TIMEOUT};

/// A running demo and its output.
pub(super) struct Demo {
    process: Child,
    lines: Receiver<String>,
    /// Skipped lines, shown if an expected line does not appear.
    pub(super) skipped_lines: Vec<String>,
}

impl Demo {
    /// Starts the demo with the given command.
    pub(super) fn start(mut command: Command) -> Self {
        let mut process = command.stdout(Stdio::piped()).spawn().expect("the demo starts");
        let out = process.stdout.take().expect("a pipe");
        let (sender, lines) = mpsc::channel();
        thread::spawn(move || {
            // The receiver is dropped when the test ends.
            let _ = BufReader::new(out)
                .lines()
                .map_while(Result::ok)
                .try_for_each(|line| sender.send(line));
        });
        Self {
            process,
            lines,
            skipped_lines: Vec::new(),
        }
    }

    /// Returns the next line that begins with `start`.
    pub(super) fn line(&mut self, start: &str, timeout: Duration) -> String {
        let deadline = Instant::now() + timeout;
        loop {
            let remaining = deadline.saturating_duration_since(Instant::now());
            match self.lines.recv_timeout(remaining) {
                Ok(line) if line.starts_with(start) => return line,
                Ok(line) => self.skipped_lines.push(line),
                Err(error) => panic!(
                    "no line {start:?} of the demo: {error}, after {:#?}",
                    self.skipped_lines
                ),
            }
        }
    }

    /// Signals the demo to stop its nodes, and kills it on a timeout.
    pub(super) fn stop(mut self, signal: Signal) -> ExitStatus {
        let pid = Pid::from_raw(self.process.id().try_into().expect("a pid"));
        // The demo may have exited already.
        let _ = kill(pid, signal);
        let deadline = Instant::now() + STOP_TIMEOUT;
        while Instant::now() < deadline {
            if let Some(status) = self.process.try_wait().expect("the demo's status can be polled") {
                return status;
            }
            thread::sleep(POLL_INTERVAL);
        }
        let _ = self.process.kill();
        self.process.wait().expect("the killed demo exits")
    }
}
