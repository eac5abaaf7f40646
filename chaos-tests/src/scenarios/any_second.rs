//! Point-in-time restore of mailboxes from an archive, to any second. A ledger records the expected contents while clients write,
//! nodes are killed, an account is removed and recreated, and the cluster is recovered from a node that missed archived mail.

use std::collections::{BTreeSet, VecDeque};
use std::fs;
use std::ops::Range;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use parking_lot::{Mutex, MutexGuard, RwLock, RwLockWriteGuard};
use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};
use serde_json::Value;

use crate::process::client::{ClientError, Imap, retry_while_temporary};
use crate::process::limits::{POLL_INTERVAL, WAIT_TIMEOUT};
use crate::process::{Cluster, Shape};

const USERS: [&str; 2] = ["user1@demo.test", "user2@demo.test"];
/// Maximum difference between log time and the test's clock, in milliseconds.
const TOLERANCE_MS: u64 = 100;
/// Pause between a client's changes. It keeps the mailboxes small enough to restore twenty of them.
const PAUSE: Duration = Duration::from_millis(40);

fn now_ms() -> u64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970");
    since.as_millis().try_into().expect("not that late")
}

/// The interval in which a change happened. Without an answer, it has no end.
type Change = Range<u64>;

/// The history of one message.
#[derive(Debug)]
struct MessageHistory {
    user: usize,
    appended: Change,
    expunged: Option<Change>,
}

#[derive(Default)]
struct Ledger {
    /// By the number in their subject.
    histories: Vec<MessageHistory>,
    /// The recovery at the end of this interval undid everything that began in it.
    undone: Range<u64>,
}

impl Ledger {
    /// Returns the messages that a user must have at a moment, and those that the user may have.
    fn expected_at(&self, user: usize, moment_ms: u64) -> [BTreeSet<usize>; 2] {
        let is_in_effect = |change: &&Change| moment_ms < self.undone.end || !self.undone.contains(&change.start);
        let has_certainly_happened = |change: Option<&Change>| {
            change
                .filter(is_in_effect)
                .is_some_and(|it| it.end < moment_ms - TOLERANCE_MS)
        };
        let may_have_happened = |change: Option<&Change>| {
            change
                .filter(is_in_effect)
                .is_some_and(|it| it.start < moment_ms + TOLERANCE_MS)
        };
        let numbers_where = |predicate: &dyn Fn(&MessageHistory) -> bool| {
            let numbered_histories = self.histories.iter().enumerate();
            numbered_histories
                .filter(|(_, life)| life.user == user && predicate(life))
                .map(|(number, _)| number)
                .collect()
        };
        [
            numbers_where(&|life| {
                has_certainly_happened(Some(&life.appended)) && !may_have_happened(life.expunged.as_ref())
            }),
            numbers_where(&|life| {
                may_have_happened(Some(&life.appended)) && !has_certainly_happened(life.expunged.as_ref())
            }),
        ]
    }
}

/// Clients that append and expunge at any node.
struct Load {
    ports: Vec<u16>,
    ledger: Mutex<Ledger>,
    /// Holding the write lock pauses the clients. They drop their sessions and UIDs when the number changes.
    generation: RwLock<u32>,
    ends: AtomicBool,
}

impl Load {
    fn ledger(&self) -> MutexGuard<'_, Ledger> {
        self.ledger.lock()
    }

    fn pause(&self) -> RwLockWriteGuard<'_, u32> {
        let mut generation = self.generation.write();
        *generation += 1;
        generation
    }

    fn run(&self, user: usize) {
        let (mut session, mut own_messages, mut known_generation) = (None, VecDeque::new(), 0);
        for port in self.ports.iter().cycle().skip(user) {
            loop {
                thread::sleep(PAUSE);
                let generation = self.generation.read();
                if self.ends.load(Ordering::Relaxed) {
                    return;
                }
                if known_generation != *generation {
                    (session, own_messages, known_generation) = (None, VecDeque::new(), *generation);
                }
                match self.change(
                    user,
                    session.take().map_or_else(|| inbox(*port, user), Ok),
                    &mut own_messages,
                ) {
                    Ok(imap) => session = Some(imap),
                    Err(_) => break,
                }
            }
        }
    }

    /// Appends a message. Every second time it also expunges an earlier one.
    fn change(
        &self,
        user: usize,
        imap: Result<Imap, ClientError>,
        own: &mut VecDeque<(usize, u32)>,
    ) -> Result<Imap, ClientError> {
        let (mut imap, appended) = (imap?, now_ms()..u64::MAX);
        let number = {
            let mut ledger = self.ledger();
            ledger.histories.push(MessageHistory {
                user,
                appended,
                expunged: None,
            });
            ledger.histories.len() - 1
        };
        let uid = imap.append("INBOX", "", message(number).as_bytes(), false)?.uid;
        self.ledger().histories[number].appended.end = now_ms();
        if uid.is_multiple_of(2) {
            own.push_back((number, uid));
        }
        if let Some((number, uid)) = (own.len() > 5).then(|| own.pop_front()).flatten() {
            let began = now_ms();
            self.ledger().histories[number].expunged = Some(began..u64::MAX);
            imap.expunge(uid)?;
            self.ledger().histories[number].expunged = Some(began..now_ms());
        }
        Ok(imap)
    }

    /// Runs the clients until both have had an answer, and two whole seconds have begun since. Returns these seconds.
    fn run_clients(&self) -> Range<u64> {
        let (began, deadline) = (now_ms(), Instant::now() + WAIT_TIMEOUT);
        let wait_for_answers_after = |after_ms: u64| loop {
            let is_answered =
                |history: &MessageHistory| history.appended.start > after_ms && history.appended.end < u64::MAX;
            if (0..USERS.len()).all(|user| {
                self.ledger()
                    .histories
                    .iter()
                    .any(|history| history.user == user && is_answered(history))
            }) {
                return now_ms() / 1_000 + 1;
            }
            assert!(Instant::now() < deadline, "the clients get no answer");
            thread::sleep(POLL_INTERVAL);
        };
        let first = wait_for_answers_after(began);
        wait_for_answers_after((first + 1) * 1_000 + TOLERANCE_MS);
        first..first + 2
    }
}

/// Stops the clients when dropped, even if the test fails.
struct StopGuard<'l>(&'l Load);

impl Drop for StopGuard<'_> {
    fn drop(&mut self) {
        self.0.ends.store(true, Ordering::Relaxed);
    }
}

fn message(number: usize) -> String {
    format!(
        "Subject: {number}\r\n\r\n{}",
        format!("a line of letter {number}\r\n").repeat(number % 50 + 1)
    )
}

fn inbox(port: u16, user: usize) -> Result<Imap, ClientError> {
    let mut imap = Imap::log_in_once(port, USERS[user], "demo")?;
    imap.select("INBOX")?;
    Ok(imap)
}

fn tool_stdout(cluster: &Cluster, arguments: &[&str]) -> Vec<u8> {
    let output = cluster.tool_with_stdin("demo", arguments);
    assert!(output.status.success(), "{arguments:?}: {output:?}");
    output.stdout
}

/// What happens while the clients write.
#[derive(Clone, Copy)]
pub enum Incident {
    /// This node is killed and restarted.
    Kill(u16),
    /// An account is removed and added again.
    RecreateAccount,
    /// The cluster is recovered from a node that missed archived mail.
    Recovery,
}

/// Returns the seconds of each part of the scenario, and a moment without a quorum if there was one.
fn run_scenario(cluster: &mut Cluster, load: &Load, incidents: &[Incident]) -> (Vec<Range<u64>>, Option<u64>) {
    let (mut parts, mut in_gap_ms) = (vec![load.run_clients()], None);
    for incident in incidents {
        match *incident {
            Incident::Kill(node) => parts.push(kill_and_restart(cluster, load, node)),
            Incident::RecreateAccount => parts.push(recreate_account(cluster, load)),
            Incident::Recovery => in_gap_ms = Some(recover_from_lagging_node(cluster, load, &mut parts)),
        }
    }
    (parts, in_gap_ms)
}

fn kill_and_restart(cluster: &mut Cluster, load: &Load, node: u16) -> Range<u64> {
    let from = now_ms() / 1_000;
    cluster.kill(node);
    let seconds = from..load.run_clients().end;
    cluster.start_node(node);
    cluster.wait_until_up(node);
    cluster.wait_until_fully_replicated();
    seconds
}

fn recreate_account(cluster: &Cluster, load: &Load) -> Range<u64> {
    let (paused, began) = (load.pause(), now_ms());
    tool_stdout(cluster, &["account", "remove", USERS[1]]);
    tool_stdout(cluster, &["account", "add", USERS[1], "--password-stdin"]);
    cluster.wait_until_applied();
    for history in load.ledger().histories.iter_mut().filter(|history| history.user == 1) {
        let from = history.expunged.as_ref().map_or(began, |expunged| expunged.start);
        let until = history.expunged.as_ref().map_or(u64::MAX, |expunged| expunged.end);
        history.expunged = Some(from..until.min(now_ms()));
    }
    drop(paused);
    load.run_clients()
}

/// Adds the seconds before and after the recovery to `parts`. Returns a moment at which the cluster had no quorum.
fn recover_from_lagging_node(cluster: &mut Cluster, load: &Load, parts: &mut Vec<Range<u64>>) -> u64 {
    // n3 has everything so far, and misses what follows.
    let paused = load.pause();
    for user in 0..USERS.len() {
        retry_while_temporary(ClientError::is_temporary, || inbox(cluster.port(3, 143), user)).expect("n3 serves");
    }
    cluster.stop_node(3);
    let missed_from = now_ms();
    drop(paused);
    parts.push(load.run_clients());
    let paused = load.pause();
    tool_stdout(cluster, &["backup", "run"]);
    cluster.kill_all(&[1, 2]);
    let in_gap_ms = now_ms();
    cluster.start_node(3);
    retry_while_temporary(
        |_| true,
        || {
            let recovered = cluster.tool(&["group", "recover", "--accept-data-loss"]);
            let has_begun = recovered.status.success() && !recovered.stdout.is_empty();
            has_begun.then_some(()).ok_or(recovered)
        },
    )
    .expect("the cluster goes on from n3");
    cluster.wait_for_leaders();
    load.ledger().undone = missed_from..now_ms();
    drop(paused);
    parts.push(load.run_clients());
    in_gap_ms
}

/// Formats a moment for the tool.
fn format_moment(moment_ms: u64) -> String {
    let moment = jiff::Timestamp::from_millisecond(moment_ms.cast_signed());
    moment.expect("of this age").to_string()
}

/// Restores a user's INBOX and returns the numbers of its messages.
fn restore_inbox(cluster: &Cluster, destination: &str, user: usize, moment_ms: u64) -> Vec<usize> {
    let at = format_moment(moment_ms);
    let report = tool_stdout(
        cluster,
        &[
            "backup",
            "restore",
            destination,
            "--account",
            USERS[user],
            "--at",
            &at,
            "--json",
        ],
    );
    let report: Value = serde_json::from_slice(&report).expect("JSON");
    let folders = report["folders"].as_array().expect("a list");
    let Some(folder) = folders.iter().find(|folder| folder["name"] == "INBOX") else {
        return Vec::new();
    };
    let mut imap = Imap::log_in(cluster.port(3, 143), USERS[user], "demo").expect("logged in");
    imap.select(&folder["into"].to_string()).expect("it is there");
    let fetched = imap.fetch("1:*", "BODY.PEEK[]").expect("read").into_iter();
    let number = |octets: Vec<u8>| {
        let text = String::from_utf8(octets).expect("ASCII");
        let number = text.split_whitespace().nth(1).and_then(|number| number.parse().ok());
        number
            .filter(|number| text == message(*number))
            .expect("a message that was sent")
    };
    fetched.map(|fetched| number(fetched.octets)).collect()
}

/// Runs clients through the incidents, restores to at least `count` seconds, and compares each result with the ledger.
pub fn restore_to_random_seconds(incidents: &[Incident], count: usize) {
    let mut cluster = Cluster::start(Shape {
        nodes: 3,
        shelves: 1,
        groups: 2,
        accounts: 2,
    });
    let destination = cluster.dir().with_file_name("archive");
    fs::create_dir(&destination).expect("it can be made");
    let destination = destination.to_str().expect("UTF-8");
    tool_stdout(&cluster, &["backup", "run", "--to", destination]);
    tool_stdout(&cluster, &["backup", "schedule", "--log-every", "1"]);
    let load = Load {
        ports: cluster.nodes().map(|node| cluster.port(node, 143)).collect(),
        ledger: Mutex::default(),
        generation: RwLock::default(),
        ends: AtomicBool::default(),
    };
    let (parts, in_gap_ms) = thread::scope(|scope| {
        let (load, _ending) = (&load, StopGuard(&load));
        for user in 0..USERS.len() {
            scope.spawn(move || load.run(user));
        }
        run_scenario(&mut cluster, load, incidents)
    });
    tool_stdout(&cluster, &["backup", "run"]);
    tool_stdout(&cluster, &["backup", "check", destination, "--key"]);

    // One second of each part, and more of any.
    let (ledger, mut rng) = (load.ledger(), SmallRng::seed_from_u64(1));
    let mut seconds = BTreeSet::from_iter(parts.iter().map(|part| rng.random_range(part.clone())));
    let all: Vec<u64> = parts.into_iter().flatten().collect();
    while seconds.len() < count {
        seconds.insert(all[rng.random_range(0..all.len())]);
    }
    let mut certain_count = 0;
    for (second, user) in seconds.into_iter().flat_map(|second| [(second, 0), (second, 1)]) {
        let [certain, possible] = ledger.expected_at(user, second * 1_000);
        let found = restore_inbox(&cluster, destination, user, second * 1_000);
        let distinct = BTreeSet::from_iter(found.iter().copied());
        assert_eq!(distinct.len(), found.len(), "doubles at {second}: {found:?}");
        let wrong = certain.difference(&distinct).chain(distinct.difference(&possible));
        let wrong: Vec<_> = wrong.map(|number| (number, &ledger.histories[*number])).collect();
        assert!(wrong.is_empty(), "at {second}, undone {:?}: {wrong:?}", ledger.undone);
        certain_count += certain.len();
    }
    assert!(certain_count > count * count, "next to nothing was written");

    let Some(in_gap_ms) = in_gap_ms else { return };
    let at = format_moment(in_gap_ms);
    let refused = cluster.tool(&["backup", "restore", destination, "--account", USERS[0], "--at", &at]);
    let stderr = String::from_utf8_lossy(&refused.stderr);
    assert!(
        !refused.status.success() && stderr.contains("--accept-gap"),
        "{refused:?}"
    );
}
