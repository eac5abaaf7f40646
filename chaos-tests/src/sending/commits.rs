//! Kills a node during each commit that one message needs: when it is queued, claimed and settled, and when its bounce is stored.
//!
//! The message has two recipients, and the remote server rejects one. For the first message, strace kills the node when its shelf
//! begins the first sync. For the second message it does so at the second sync, and so on, until a message completes with fewer
//! syncs.

use std::fs;
use std::io::{BufRead, BufReader, Read};
use std::process::{Child, ChildStderr, Command, Stdio};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use super::receiver::UNKNOWN_RECIPIENT_PREFIX;
use super::{AUTHOR, Run, SHAPE, message};
use crate::process::client::{ClientError, Imap, Smtp, SmtpProtocol, retry_while_temporary};

/// AUTH PLAIN for [`AUTHOR`].
const AUTH_PLAIN_RESPONSE: &str = "AHVzZXIxQGRlbW8udGVzdABkZW1v";

/// strace, which kills a node at one sync of its shelf.
struct SyncKiller {
    strace: Child,
    calls: BufReader<ChildStderr>,
    fatal_sync_number: usize,
}

impl SyncKiller {
    fn attach(node: Pid, sync: usize) -> Self {
        let threads = fs::read_dir(format!("/proc/{node}/task")).expect("the node is running");
        let is_committer = |thread: &fs::DirEntry| {
            fs::read_to_string(thread.path().join("comm")).is_ok_and(|name| name.contains("-commi"))
        };
        let committer = threads.flatten().find(is_committer).expect("the node's shelf is open");
        let mut strace = Command::new("strace")
            .args(["-e", "trace=fdatasync", "-e"])
            .arg(format!("inject=fdatasync:signal=KILL:when={sync}"))
            .arg("-p")
            .arg(committer.file_name())
            .stderr(Stdio::piped())
            .spawn()
            .expect("strace is installed");
        let (mut calls, mut first) = (BufReader::new(strace.stderr.take().expect("a pipe")), String::new());
        calls.read_line(&mut first).expect("strace prints UTF-8");
        assert!(first.contains("attached"), "{first}");
        Self {
            strace,
            calls,
            fatal_sync_number: sync,
        }
    }

    /// Stops strace, and returns whether it killed the node.
    fn has_killed(mut self) -> bool {
        let pid = Pid::from_raw(self.strace.id().try_into().expect("a pid"));
        kill(pid, Signal::SIGTERM).expect("strace has not been reaped yet");
        let mut calls = String::new();
        self.calls.read_to_string(&mut calls).expect("strace prints UTF-8");
        self.strace.wait().expect("strace can be waited for");
        calls.matches("fdatasync(").count() >= self.fatal_sync_number
    }
}

impl Run {
    /// Kills `node` at each successive sync, with a new message each time.
    pub(super) fn kill_in_each_commit(&mut self, node: u16) -> Result<(), String> {
        let other = node % SHAPE.nodes + 1;
        let mut inbox = Imap::log_in(self.cluster.port(other, 143), AUTHOR, "demo").expect("login succeeds");
        let mut bounce_count = || inbox.select("INBOX").map(|selected| selected.exists).ok();
        let before = bounce_count().expect("SELECT succeeds before any fault");
        for sync in 1.. {
            let is_done =
                |run: &Self, bounce_count: Option<u32>| bounce_count >= Some(before + sync) && run.is_queue_empty();
            let killer = SyncKiller::attach(self.cluster.pid(node), sync as usize);
            self.receiver.with_state(|state| state.suspect_below = u64::MAX);
            self.submit(node, other);
            wait_until(|| !self.cluster.is_running(node) || is_done(self, bounce_count()));
            let was_killed = killer.has_killed();
            if was_killed {
                wait_until(|| !self.cluster.is_running(node));
                self.receiver
                    .with_state(|state| state.suspect_below = state.connections);
                self.cluster.start_node(node);
                self.cluster.wait_until_up(node);
                self.cluster.wait_until_fully_replicated();
                self.fault_count += 1;
            }
            self.receiver.with_state(|state| state.suspect_below = 0);
            wait_until(|| is_done(self, bounce_count()));
            let new_bounces = bounce_count().map(|count| count - before);
            if new_bounces != Some(sync) {
                return Err(format!("at sync {sync}: {new_bounces:?} notices for as many messages"));
            }
            self.check(0)
                .map_err(|violation| format!("at sync {sync}: {violation}"))?;
            if !was_killed {
                break;
            }
        }
        Ok(())
    }

    /// Submits a message as a mail client does: without a `250`, it retries at another node.
    fn submit(&mut self, node: u16, other: u16) {
        let to = [
            "x@far.example".to_owned(),
            format!("{UNKNOWN_RECIPIENT_PREFIX}far.example"),
        ];
        let send = |node| {
            let mut smtp = Smtp::connect(self.cluster.port(node, 587), SmtpProtocol::Smtp)?;
            smtp.log_in(AUTH_PLAIN_RESPONSE)?;
            smtp.deliver(AUTHOR, &to, message(self.sent).as_bytes()).remove(0)?;
            // The message is accepted, whether or not QUIT succeeds.
            drop(smtp.quit());
            Ok::<_, ClientError>(())
        };
        let submitted = send(node).or_else(|_| retry_while_temporary(|_| true, || send(other)));
        submitted.expect("the message is accepted");
        self.sent += 1;
    }

    fn is_queue_empty(&self) -> bool {
        let listed = self.cluster.tool(&["queue", "--json"]);
        listed.status.success() && listed.stdout.trim_ascii() == b"[]"
    }
}

/// Waits until a condition holds or the timeout expires. The caller's later checks detect a timeout.
fn wait_until(mut holds: impl FnMut() -> bool) {
    let _ = retry_while_temporary(|()| true, || holds().then_some(()).ok_or(()));
}
