//! Helpers: a mount, child processes that use the mount because this process must not, and a client that checks that a cluster
//! serves.

use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::mpsc::{self, Receiver};
use std::thread;
use std::time::Instant;

use chaos_tests::fault_fs::Mount;
use chaos_tests::process::client::{ClientError, Imap, Smtp, SmtpProtocol, retry_while_temporary};
use chaos_tests::process::limits::{POLL_INTERVAL, WAIT_TIMEOUT};
use chaos_tests::process::{Cluster, Shape};
use serde_json::{Value, json};
use tempfile::TempDir;

/// Three nodes with one shelf each.
pub(crate) const THREE_NODES: Shape = Shape {
    nodes: 3,
    shelves: 1,
    groups: 2,
    accounts: 3,
};

/// Delivers a message at a node, and checks at that node that the new message and the `delivered` earlier ones each exist once.
/// The node may return temporary failures for a while, as happens on a busy machine. The node must not drop the connection.
pub(crate) fn assert_serves(cluster: &Cluster, node: u16, delivered: &mut u32) {
    assert_serves_with(cluster, node, delivered, "x");
}

/// Like [`assert_serves`], with the given body.
pub(crate) fn assert_serves_with(cluster: &Cluster, node: u16, delivered: &mut u32, body: &str) {
    *delivered += 1;
    // An identical message would be treated as a retry.
    let message = format!("Subject: {delivered}\r\n\r\n{body}\r\n");
    let to = ["user1@demo.test".to_owned()];
    let delivery = retry_while_temporary(ClientError::is_temporary, || {
        let mut lmtp = Smtp::connect(cluster.port(node, 24), SmtpProtocol::Lmtp)?;
        lmtp.deliver("a@client.example", &to, message.as_bytes()).remove(0)
    });
    delivery.unwrap_or_else(|error| panic!("n{node} does not take mail: {error}"));
    let selected = retry_while_temporary(ClientError::is_temporary, || {
        Imap::log_in(cluster.port(node, 143), &to[0], "demo")?.select("INBOX")
    });
    let selected = selected.unwrap_or_else(|error| panic!("n{node} does not show mail: {error}"));
    assert_eq!(selected.exists, *delivered, "at n{node}");
}

/// Numbered messages to one account. Every node must have each once, in order, and byte for byte.
#[derive(Default)]
pub(crate) struct DeliveredMessages {
    delivered: u32,
}

impl DeliveredMessages {
    const RECIPIENT: &str = "user2@demo.test";

    /// Generates a message of up to about 30 kB, so that reading all of them touches many places on the disk.
    fn message(number: u32) -> String {
        let line = format!("this is a line of letter {number}, and there are more\r\n");
        format!(
            "Subject: letter {number}\r\n\r\n{}",
            line.repeat(1 + number as usize % 10 * 60)
        )
    }

    /// Delivers `count` more messages at a node.
    pub(crate) fn deliver(&mut self, cluster: &Cluster, node: u16, count: u32) {
        for _ in 0..count {
            self.delivered += 1;
            let letter = Self::message(self.delivered);
            let delivery = retry_while_temporary(ClientError::is_temporary, || {
                let mut lmtp = Smtp::connect(cluster.port(node, 24), SmtpProtocol::Lmtp)?;
                lmtp.deliver("a@client.example", &[Self::RECIPIENT.to_owned()], letter.as_bytes())
                    .remove(0)
            });
            delivery.unwrap_or_else(|trouble| panic!("n{node} does not take letter {}: {trouble}", self.delivered));
        }
    }

    /// Reads and verifies all messages at every node.
    pub(crate) fn assert_intact(&self, cluster: &Cluster) {
        for node in cluster.nodes() {
            let read = retry_while_temporary(ClientError::is_temporary, || {
                let mut imap = Imap::log_in(cluster.port(node, 143), Self::RECIPIENT, "demo")?;
                imap.select("INBOX")?;
                imap.fetch("1:*", "BODY.PEEK[]")
            });
            let read = read.unwrap_or_else(|error| panic!("n{node} does not show the letters: {error}"));
            assert_eq!(read.len(), self.delivered as usize, "at n{node}");
            for (number, letter) in (1..).zip(read) {
                let is_intact = letter.octets.ends_with(Self::message(number).as_bytes());
                assert!(
                    is_intact,
                    "letter {number} at n{node}: {:?}",
                    String::from_utf8_lossy(&letter.octets)
                );
            }
        }
    }
}

/// Ids of the replicas that run on the first shelf of a node.
pub(crate) fn replicas(cluster: &Cluster, node: u16) -> Vec<Value> {
    let shelf_info = cluster.tool_json(&["shelf", "show", &format!("n{node}/shelf1")]);
    let replicas = shelf_info["replicas"].as_array().expect("a list").iter();
    replicas.map(|replica| replica["replica"].clone()).collect()
}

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
        let deadline = Instant::now() + WAIT_TIMEOUT;
        while self.mount.blocked_calls() == 0 {
            assert!(Instant::now() < deadline, "no call hangs");
            thread::sleep(POLL_INTERVAL);
        }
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
