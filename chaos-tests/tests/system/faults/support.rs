//! A mount, and child processes that use the mount because this process must not.

use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::mpsc::{self, Receiver};
use std::thread;

use chaos_tests::fault_fs::Mount;
use chaos_tests::process::limits::WAIT_TIMEOUT;
use chaos_tests::process::wait_until;
use serde_json::{Value, json};
use tempfile::TempDir;

/// A directory with a mount in it.
pub(crate) struct Rig {
    pub(crate) mount: Mount,
    _dir: TempDir,
}

impl Rig {
    pub(crate) fn new(seed: u64) -> Self {
        let dir = tempfile::tempdir().expect("a directory can be made");
        let at = dir.path().join("mounted");
        std::fs::create_dir(&at).expect("a directory can be made");
        let mount = Mount::new(&dir.path().join("behind"), &at, seed).expect("it can be mounted");
        Self { mount, _dir: dir }
    }

    /// Returns a file's contents from the backing directory, bypassing all faults.
    pub(crate) fn read_backing_file(&self, path: &str) -> String {
        std::fs::read_to_string(self.mount.backing_dir().join(path)).unwrap_or_else(|error| error.kind().to_string())
    }

    /// Waits until a call hangs.
    pub(crate) fn wait_until_blocked(&self) {
        wait_until("a call hangs", || self.mount.blocked_calls() > 0);
    }

    /// A process that uses the mount.
    pub(crate) fn user(&self) -> User {
        User::start(self.mount.mount_point())
    }
}

/// A process that does plain file operations.
pub(crate) struct User {
    process: Child,
    told: ChildStdin,
    answers: Receiver<Value>,
}

impl User {
    fn start(at: &Path) -> Self {
        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/clients/files.py");
        let mut process = Command::new("python3")
            .arg(script)
            .arg(at)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("python3 runs");
        let (told, said) = (process.stdin.take(), process.stdout.take());
        let (sender, answers) = mpsc::channel();
        let said = BufReader::new(said.expect("a pipe"));
        thread::spawn(move || {
            for line in said.lines().map_while(Result::ok) {
                let answer = serde_json::from_str(&line).expect("it answers in JSON");
                // The receiver is dropped when the test ends.
                let _ = sender.send(answer);
            }
        });
        let told = told.expect("a pipe");
        Self { process, told, answers }
    }

    /// Begins an operation; see `clients/files.py`.
    pub(crate) fn begin(&mut self, operation: &Value) {
        writeln!(self.told, "{operation}").expect("it reads");
    }

    /// Waits for the result of the pending operation.
    pub(crate) fn end(&mut self) -> Result<Value, String> {
        let mut answer = self.answers.recv_timeout(WAIT_TIMEOUT).expect("an answer");
        match answer["failed"].take() {
            Value::String(errno) => Err(errno),
            _ => Ok(answer["ok"].take()),
        }
    }

    /// Whether the operation is still pending.
    pub(crate) fn is_waiting(&self) -> bool {
        self.answers.try_recv().is_err()
    }

    pub(crate) fn perform(&mut self, operation: &Value) -> Result<Value, String> {
        self.begin(operation);
        self.end()
    }

    /// Performs an operation that must succeed.
    pub(crate) fn must_perform(&mut self, operation: Value) -> Value {
        let outcome = self.perform(&operation);
        outcome.unwrap_or_else(|errno| panic!("{operation}: {errno}"))
    }

    /// Creates a file, makes it and its name durable, and leaves it open under `label`.
    pub(crate) fn create_durable(&mut self, label: &str, path: &str, text: &str) {
        self.must_perform(json!(["open", label, path, "c"]));
        self.must_perform(json!(["write", label, 0, text]));
        self.must_perform(json!(["sync", label]));
        let parent = Path::new(path)
            .parent()
            .and_then(Path::to_str)
            .filter(|parent| !parent.is_empty());
        self.must_perform(json!(["sync-directory", parent.unwrap_or(".")]));
    }

    /// Kills the process, in the same way as the harness kills nodes.
    pub(crate) fn kill(mut self, mount: &Mount) {
        self.process.kill().expect("it runs");
        mount.fail_blocked_calls();
        self.process.wait().expect("it ends");
    }
}

impl Drop for User {
    fn drop(&mut self) {
        let _ = self.process.kill();
        // If the process hangs forever, dropping the mount unblocks the process.
        let _ = self.process.try_wait();
    }
}
