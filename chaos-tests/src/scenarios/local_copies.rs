//! Clients that keep a local copy of an account must stay in sync while nodes are killed, between and during their runs. mbsync
//! synchronizes a Maildir with changes on both sides. fetchmail fetches each message of a maildrop once.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::process::{Child, Output};
use std::thread;
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use rand::rngs::StdRng;
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use crate::clients::{Endpoint, FetchMode, Fetchmail, Mbsync, OutgoingMessage, Protocol, Python, Sender, address};
use crate::mail::{self, Ledger, as_delivered, lf, smtp_refusal};
use crate::process::client::retry_while_temporary;
use crate::process::limits::{POLL_INTERVAL, WAIT_TIMEOUT};
use crate::process::{Cluster, Shape};

/// Seed for messages, edits and nodes.
const SEED: u64 = 5;
/// What happens to the cluster in a round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// No node fails.
    Nothing,
    /// A node other than the client's is down throughout.
    OtherIsDown,
    /// A node other than the client's is killed in the middle of the run.
    OtherIsKilled,
    /// The client's own node is killed in the middle of the run.
    OwnIsKilled,
    /// All nodes are killed in the middle of the run, and started again.
    AllAreKilled,
}

impl Fault {
    /// Whether the fault occurs in the middle of a client run.
    fn is_mid_run(self) -> bool {
        !matches!(self, Self::Nothing | Self::OtherIsDown)
    }

    /// Whether the client's own node dies.
    fn kills_client_node(self) -> bool {
        matches!(self, Self::OwnIsKilled | Self::AllAreKilled)
    }
}

/// A cluster, and the choice of nodes to kill.
struct Fixture {
    cluster: Cluster,
    rng: StdRng,
    dir: tempfile::TempDir,
}

impl Fixture {
    fn new() -> Self {
        Self {
            cluster: Cluster::start(Shape::SMALL),
            rng: StdRng::seed_from_u64(SEED),
            dir: tempfile::tempdir().expect("a directory"),
        }
    }

    fn endpoint(&self, node: u16) -> Endpoint {
        Endpoint::new(&self.cluster, node, self.dir.path())
    }

    fn any_node(&mut self) -> u16 {
        self.rng.random_range(1..=3)
    }

    /// A node other than `node`.
    fn other_node(&mut self, node: u16) -> u16 {
        1 + (node + self.rng.random_range(0..2)) % 3
    }

    /// Prepares a client run. Returns the node for the run, and the node that `fault` kills beforehand, if any.
    fn prepare_run(&mut self, fault: Fault) -> (u16, Option<u16>) {
        let node = self.any_node();
        let down_node = (fault == Fault::OtherIsDown).then(|| self.other_node(node));
        if let Some(down_node) = down_node {
            self.cluster.kill(down_node);
        }
        (node, down_node)
    }

    /// Kills nodes during a run at `node`. Returns the nodes that are now down.
    fn kill_mid_run(&mut self, fault: Fault, node: u16) -> Vec<u16> {
        let down_nodes = match fault {
            Fault::Nothing | Fault::OtherIsDown => Vec::new(),
            Fault::OtherIsKilled => vec![self.other_node(node)],
            Fault::OwnIsKilled => vec![node],
            Fault::AllAreKilled => self.cluster.nodes().collect(),
        };
        self.cluster.kill_all(&down_nodes);
        down_nodes
    }

    fn start(&mut self, nodes: &[u16]) {
        for node in nodes {
            self.cluster.start_node(*node);
        }
        for node in nodes {
            self.cluster.wait_until_up(*node);
        }
        self.cluster.wait_until_fully_replicated();
    }

    fn assert_healthy(&self) {
        let check = self.cluster.tool(&["check"]);
        assert!(check.status.success(), "{}", String::from_utf8_lossy(&check.stdout));
    }
}

/// Polls until `condition` holds or the program exits.
fn wait_while_running(what: &str, child: &mut Child, mut condition: impl FnMut() -> bool) {
    let deadline = Instant::now() + WAIT_TIMEOUT;
    while !condition() && child.try_wait().expect("it is a child").is_none() {
        assert!(
            Instant::now() < deadline,
            "waited for {} s: {what}",
            WAIT_TIMEOUT.as_secs()
        );
        thread::sleep(POLL_INTERVAL / 10);
    }
}

fn signal(child: &Child, signal: Signal) {
    // The child has not been reaped, so the pid is still its own even if it has exited.
    kill(Pid::from_raw(child.id().try_into().expect("a pid")), signal).expect("it is there");
}

fn output_text(output: &Output) -> String {
    let (out, err) = (
        String::from_utf8_lossy(&output.stdout),
        String::from_utf8_lossy(&output.stderr),
    );
    format!("{}\n{out}\n{err}", output.status)
}

/// mbsync synchronizes a Maildir.
pub mod maildir {
    use super::*;

    const ACCOUNT: u32 = 1;
    const MAILBOXES: [&str; 5] = ["INBOX", "Work", "Work/Deep", "With Space", "Gr&APwA3w-e"];
    const MESSAGE_BYTES_MAX: usize = 300_000;
    /// Attempts per fault. On a busy machine, a run may end before the kill.
    const ATTEMPTS_MAX: usize = 3;
    const FLAGS: [&str; 4] = ["Answered", "Draft", "Flagged", "Seen"];

    /// One account, its copy, and what both should hold.
    struct Copy {
        scene: Fixture,
        mbsync: Mbsync,
        /// Messages that have not been used yet.
        unused_messages: Vec<Vec<u8>>,
        /// Message numbers by contents.
        numbers: BTreeMap<Vec<u8>, usize>,
        /// The messages that the account and the Maildir should hold, by number.
        expected: BTreeMap<usize, ExpectedMessage>,
    }

    #[derive(Clone, Debug, PartialEq, Eq)]
    struct ExpectedMessage {
        mailbox: String,
        flags: BTreeSet<String>,
    }

    /// Returns messages that mbsync can transfer, including unusual ones.
    fn messages() -> Vec<Vec<u8>> {
        let fits = |bytes: &Vec<u8>| {
            let has_header_end = bytes.windows(4).any(|window| window == b"\r\n\r\n");
            let is_changed_by_delivery = !as_delivered(bytes).starts_with(bytes) || bytes.ends_with(b"\r");
            smtp_refusal(bytes).is_none()
                && has_header_end
                && !is_changed_by_delivery
                && bytes.len() <= MESSAGE_BYTES_MAX
        };
        let mut messages: Vec<_> = mail::generated(SEED, 150)
            .into_iter()
            .map(|message| message.bytes)
            .collect();
        messages.retain(fits);
        messages.shuffle(&mut StdRng::seed_from_u64(SEED));
        messages
    }

    /// Removes the field that mbsync adds to find messages whose UID the server did not report.
    fn without_tuid(message: &[u8]) -> Vec<u8> {
        let lines = message.split_inclusive(|byte| *byte == b'\n');
        let lines: Vec<&[u8]> = lines.filter(|line| !line.starts_with(b"X-TUID: ")).collect();
        lines.concat()
    }

    impl Copy {
        fn new() -> Self {
            let scene = Fixture::new();
            let mbsync = Mbsync::new(scene.dir.path(), ACCOUNT);
            let fresh = messages();
            let numbers = fresh
                .iter()
                .enumerate()
                .map(|(number, bytes)| (bytes.clone(), number))
                .collect();
            let create: Vec<Value> = MAILBOXES[1..].iter().map(|name| json!(["create", name])).collect();
            Python::edit(&scene.endpoint(1), ACCOUNT, &create);
            Self {
                scene,
                mbsync,
                unused_messages: fresh,
                numbers,
                expected: BTreeMap::new(),
            }
        }

        fn random_flags(&mut self) -> BTreeSet<String> {
            let all = FLAGS.iter().filter(|_| self.scene.rng.random());
            all.map(|flag| (*flag).to_owned()).collect()
        }

        fn random_mailbox(&mut self) -> String {
            (*MAILBOXES.choose(&mut self.scene.rng).expect("some")).to_owned()
        }

        /// Returns a new message that is expected to remain.
        fn new_message(&mut self, flags: BTreeSet<String>) -> (usize, Vec<u8>, ExpectedMessage) {
            let bytes = self.unused_messages.pop().expect("messages enough");
            let expected_message = ExpectedMessage {
                mailbox: self.random_mailbox(),
                flags,
            };
            let number = self.numbers[&bytes];
            self.expected.insert(number, expected_message.clone());
            (number, bytes, expected_message)
        }

        /// The numbers of the expected messages, in random order.
        fn shuffled(&mut self) -> impl Iterator<Item = usize> + use<> {
            let mut numbers: Vec<usize> = self.expected.keys().copied().collect();
            numbers.shuffle(&mut self.scene.rng);
            numbers.into_iter()
        }

        /// Changes the account at one node, and the Maildir. No message is changed on both sides.
        fn edit(&mut self) {
            let mut unedited = self.shuffled();
            let node = self.scene.any_node();
            self.edit_account(node, &mut unedited);
            self.edit_maildir(&mut unedited);
        }

        fn edit_account(&mut self, node: u16, unedited: &mut impl Iterator<Item = usize>) {
            let endpoint = self.scene.endpoint(node);
            let uids: BTreeMap<usize, String> = Python::read_imap(&endpoint, &[ACCOUNT])
                .into_iter()
                .map(|message| (self.numbers[&without_tuid(&message.bytes)], message.id))
                .collect();
            let mut edits = Vec::new();
            for number in unedited.take(4) {
                let flags = self.random_flags();
                let expected_message = self.expected.get_mut(&number).expect("it is there");
                edits.push(json!([
                    "store",
                    expected_message.mailbox,
                    uids[&number],
                    "FLAGS",
                    flag_list(&flags)
                ]));
                expected_message.flags = flags;
            }
            for number in unedited.take(2) {
                let expected_message = self.expected.remove(&number).expect("it is there");
                edits.push(json!(["expunge", expected_message.mailbox, uids[&number]]));
            }
            for _ in 0..8 {
                let flags = self.random_flags();
                let (number, bytes, expected_message) = self.new_message(flags);
                let file = self.scene.dir.path().join(number.to_string());
                fs::write(&file, bytes).expect("a file can be written");
                edits.push(json!([
                    "append",
                    expected_message.mailbox,
                    flag_list(&expected_message.flags),
                    file
                ]));
            }
            Python::edit(&endpoint, ACCOUNT, &edits);
        }

        fn edit_maildir(&mut self, unedited: &mut impl Iterator<Item = usize>) {
            let messages = self.mbsync.messages();
            let local = |number: usize| {
                let has_number = |bytes: &[u8]| self.numbers[&without_tuid(bytes)] == number;
                messages
                    .iter()
                    .find(|message| has_number(&message.bytes))
                    .expect("it is there")
            };
            let changed: Vec<_> = unedited.take(4).map(|number| (number, local(number))).collect();
            let removed: Vec<_> = unedited.take(2).map(|number| (number, local(number))).collect();
            for (number, message) in changed {
                let flags = self.random_flags();
                message.set_flags(&flags);
                self.expected.get_mut(&number).expect("it is there").flags = flags;
            }
            for (number, message) in removed {
                message.remove();
                self.expected.remove(&number);
            }
            for _ in 0..5 {
                let (number, bytes, expected_message) = self.new_message(BTreeSet::new());
                self.mbsync
                    .add(&expected_message.mailbox, &format!("{number}.local.example"), &bytes);
            }
        }

        /// Runs mbsync against a node with a fault. If that run fails, the next run must finish the synchronization. Returns
        /// whether the fault occurred before the run ended.
        fn synchronize(&mut self, fault: Fault) -> bool {
            let (node, down) = self.scene.prepare_run(fault);
            let before = self.mbsync.count();
            let mut run = self.mbsync.start(&self.scene.endpoint(node));
            let mut down: Vec<u16> = down.into_iter().collect();
            let mut was_interrupted = true;
            if fault.is_mid_run() {
                let mbsync = &self.mbsync;
                wait_while_running("mbsync gets a message", &mut run, || mbsync.count() > before);
                signal(&run, Signal::SIGSTOP);
                was_interrupted = run.try_wait().expect("it is a child").is_none();
                down = self.scene.kill_mid_run(fault, node);
                signal(&run, Signal::SIGCONT);
            }
            let run = run.wait_with_output().expect("it is a child");
            if down.len() > 1 {
                self.scene.start(&std::mem::take(&mut down));
            }
            if run.status.success() {
                was_interrupted &= !fault.kills_client_node();
            } else {
                // A busy server may also return a temporary failure.
                let next = if fault.kills_client_node() {
                    self.scene.other_node(node)
                } else {
                    node
                };
                let endpoint = self.scene.endpoint(next);
                let rerun = retry_while_temporary(
                    |_: &Output| true,
                    || {
                        let next = self.mbsync.run(&endpoint);
                        if next.status.success() { Ok(()) } else { Err(next) }
                    },
                );
                rerun.unwrap_or_else(|next| {
                    panic!("{fault:?}: {}, the next run: {}", output_text(&run), output_text(&next))
                });
            }
            self.assert_in_sync(&format!("{fault:?}, mbsync at n{node}, down {down:?}"));
            self.scene.start(&down);
            was_interrupted
        }

        fn assert_in_sync(&mut self, when: &str) {
            let expected: BTreeSet<String> = self
                .expected
                .iter()
                .map(|(number, kept)| line(&kept.mailbox, &kept.flags, *number))
                .collect();
            let local = self.mbsync.messages();
            let local = local
                .iter()
                .map(|message| (&message.mailbox, &message.flags, &message.bytes));
            self.ensure_equal(&format!("{when}: the Maildir"), &expected, local);
            let node = (1..=3)
                .find(|node| self.scene.cluster.is_running(*node))
                .expect("one runs");
            let account = Python::read_imap(&self.scene.endpoint(node), &[ACCOUNT]);
            let account = account
                .iter()
                .map(|message| (&message.mailbox, &message.flags, &message.bytes));
            self.ensure_equal(&format!("{when}: the account"), &expected, account);
        }

        fn ensure_equal<'a>(
            &self,
            what: &str,
            expected: &BTreeSet<String>,
            found: impl Iterator<Item = (&'a String, &'a BTreeSet<String>, &'a Vec<u8>)>,
        ) {
            let mut seen = BTreeSet::new();
            for (mailbox, flags, bytes) in found {
                let Some(number) = self.numbers.get(&without_tuid(bytes)) else {
                    panic!(
                        "{what} has in {mailbox} what nobody put there: {:?}",
                        String::from_utf8_lossy(bytes)
                    );
                };
                let line = line(mailbox, flags, *number);
                assert!(seen.insert(line.clone()), "{what} has twice: {line}");
            }
            let unexpected: Vec<_> = seen.difference(expected).collect();
            let missing: Vec<_> = expected.difference(&seen).collect();
            assert!(
                unexpected.is_empty() && missing.is_empty(),
                "{what} has {unexpected:#?} and lacks {missing:#?}"
            );
        }
    }

    fn line(mailbox: &str, flags: &BTreeSet<String>, number: usize) -> String {
        format!("message {number} in {mailbox} with {flags:?}")
    }

    /// Flags as IMAP lists them.
    fn flag_list(flags: &BTreeSet<String>) -> String {
        let flags: Vec<String> = flags.iter().map(|flag| format!("\\{flag}")).collect();
        format!("({})", flags.join(" "))
    }

    /// Edits both sides and synchronizes them under each fault. Returns the final number of messages.
    pub fn assert_stays_in_sync(rounds: &[Fault]) -> usize {
        let mut copy = Copy::new();
        let first = copy.mbsync.run(&copy.scene.endpoint(1));
        assert!(first.status.success(), "{}", output_text(&first));
        for &fault in rounds {
            let was_interrupted = (0..ATTEMPTS_MAX).any(|_| {
                copy.edit();
                copy.synchronize(fault)
            });
            assert!(was_interrupted, "{fault:?}: {ATTEMPTS_MAX} runs were over before it");
        }
        let last = copy.mbsync.run(&copy.scene.endpoint(2));
        assert!(last.status.success(), "{}", output_text(&last));
        copy.assert_in_sync("at the end");
        assert!(copy.expected.len() > 7 * rounds.len(), "{}", copy.expected.len());
        copy.scene.assert_healthy();
        copy.expected.len()
    }
}

/// fetchmail fetches a maildrop.
pub mod maildrop {
    use super::*;

    /// The fetchmail mode of each account, by account number.
    const FETCH_MODES: [(u32, FetchMode); 2] = [(1, FetchMode::Keep), (2, FetchMode::Delete)];
    const MESSAGES_PER_ROUND: usize = 6;
    /// The exit status of fetchmail when there was no mail.
    const EXIT_NO_MAIL: i32 = 1;

    /// Returns an ordinary message. The test does not cover how fetchmail handles unusual ones: it rejects fields without a
    /// colon, and breaks long lines.
    fn ordinary_message(fixture: &mut Fixture, number: usize) -> Vec<u8> {
        let mut letter = format!(
            "From: Ann <ann@example.org>\r\nTo: Bob <bob@demo.test>\r\nSubject: letter {number}\r\n\
             Date: Mon, 2 Nov 2026 09:30:00 +0100\r\nMessage-ID: <{number}@letter.example>\r\n\r\n"
        );
        for _ in 0..fixture.rng.random_range(0..2_000) {
            let line = [
                "",
                ".",
                "..",
                ".two",
                "From the first line on,",
                "Grüße,",
                "words upon words upon words upon words",
            ];
            letter.push_str(line.choose(&mut fixture.rng).expect("some"));
            letter.push_str("\r\n");
        }
        letter.into_bytes()
    }

    /// Returns a message as fetchmail stores it.
    fn as_fetched(message: &[u8]) -> Vec<u8> {
        mail::crlf(&lf(message))
    }

    /// Delivers the next messages to both accounts.
    fn deliver(fixture: &mut Fixture, ledger: &mut Ledger, first: usize) {
        let messages: Vec<_> = (first..first + MESSAGES_PER_ROUND)
            .map(|number| ordinary_message(fixture, number))
            .collect();
        let node = fixture.any_node();
        let endpoint = fixture.endpoint(node);
        for (account, _) in FETCH_MODES {
            let outgoing = |(index, bytes): (usize, &Vec<u8>)| {
                let id = 2 * (first + index) + account as usize;
                let file = fixture.dir.path().join(id.to_string());
                fs::write(&file, bytes).expect("a file can be written");
                OutgoingMessage { id, account, file }
            };
            let batch: Vec<OutgoingMessage> = messages.iter().enumerate().map(outgoing).collect();
            for (answer, (outgoing, bytes)) in Python
                .deliver(&endpoint, Protocol::Lmtp, &batch)
                .iter()
                .zip(batch.iter().zip(&messages))
            {
                assert!(answer.is_accepted, "{}", answer.reply);
                let name = format!("message {}", outgoing.id);
                ledger.record_delivered(outgoing.sender(), address(account), name, as_delivered(bytes));
            }
        }
    }

    /// Runs fetchmail against one node with a fault in the middle, then again to fetch what the first run missed.
    fn fetch(fixture: &mut Fixture, fetchers: &[Fetchmail], fault: Fault) {
        let (node, down) = fixture.prepare_run(fault);
        let mut down: Vec<u16> = down.into_iter().collect();
        if fault.is_mid_run() {
            let start = |fetchmail: &Fetchmail| {
                let count = fetchmail.count() + MESSAGES_PER_ROUND / 2;
                fetchmail.pause_after(count);
                let mut run = fetchmail.start(&fixture.endpoint(node));
                wait_while_running("fetchmail is in the middle", &mut run, || fetchmail.count() >= count);
                run
            };
            let runs: Vec<Child> = fetchers.iter().map(start).collect();
            down = fixture.kill_mid_run(fault, node);
            fetchers.iter().for_each(Fetchmail::resume);
            for run in runs {
                let run = run.wait_with_output().expect("it is a child");
                assert!(
                    !(run.status.success() && fault.kills_client_node()),
                    "{fault:?}: {}",
                    output_text(&run)
                );
            }
            if down.len() > 1 {
                fixture.start(&std::mem::take(&mut down));
            }
        }
        let node = (1..=3).find(|node| !down.contains(node)).expect("one runs");
        for fetchmail in fetchers {
            fetch_until_empty(fetchmail, &fixture.endpoint(node), fault);
        }
        fixture.start(&down);
    }

    /// Runs fetchmail until no mail is left. A dead node may still hold the maildrop's lock, and a busy one may return temporary
    /// failures.
    fn fetch_until_empty(fetchmail: &Fetchmail, endpoint: &Endpoint, fault: Fault) {
        let deadline = Instant::now() + WAIT_TIMEOUT;
        loop {
            let run = fetchmail.run(endpoint);
            if run.status.code() == Some(EXIT_NO_MAIL) {
                return;
            }
            assert!(Instant::now() < deadline, "{fault:?}: {}", output_text(&run));
            thread::sleep(Duration::from_millis(500));
        }
    }

    fn ensure_fetched(ledger: &Ledger, fetchmail: &Fetchmail, account: u32, when: &str) {
        let faults = ledger.differences(&address(account), &fetchmail.messages(), as_fetched);
        assert!(faults.is_empty(), "{when}: {}", faults.join("\n  "));
    }

    /// Delivers mail and fetches it under each fault.
    pub fn assert_gets_each_message_once(rounds: &[Fault]) {
        let mut fixture = Fixture::new();
        let mut ledger = Ledger::default();
        let fetching = FETCH_MODES.map(|(account, fetching)| {
            let dir = fixture.dir.path().join(format!("fetched{account}"));
            Fetchmail::new(&dir, account, fetching)
        });
        for (round, &fault) in rounds.iter().enumerate() {
            deliver(&mut fixture, &mut ledger, round * MESSAGES_PER_ROUND);
            fetch(&mut fixture, &fetching, fault);
            for ((account, _), fetchmail) in FETCH_MODES.iter().zip(&fetching) {
                ensure_fetched(
                    &ledger,
                    fetchmail,
                    *account,
                    &format!("round {round}, {fault:?}, account {account}"),
                );
            }
        }
        let remaining = Python::read_pop3(&fixture.endpoint(3), &[1, 2]);
        let count_for = |account: u32| {
            remaining
                .iter()
                .filter(|message| message.user == address(account))
                .count()
        };
        assert_eq!((count_for(1), count_for(2)), (rounds.len() * MESSAGES_PER_ROUND, 0));
        fixture.assert_healthy();
    }
}
