//! Repeatedly kills a process that writes to a real shelf, with SIGKILL at random points. Every write reported as durable must be
//! present, in order and intact. Applied state must not be ahead of the log.
//!
//! The test runs itself as the writer, and passes the directory in the environment. It prints the seed of a run;
//! `SHELF_KILL_SEED` repeats one.

use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use bytes::Bytes;
use mail_model::{ClusterId, GroupId, LogIndex, NodeId, ReplicaId, ShelfId};
use shelf::{LogEntry, OpenOutcome, ReplicaStore, SharedPool, Shelf, ShelfConfig, ShelfIdentity, StateTxn};

const ROUNDS: u64 = 12;
const REPLICAS: u64 = 3;
const DIR_ENV: &str = "SHELF_KILL_DIR";
/// The writer's first line. Earlier output comes from the test harness.
const READY: &str = "ready";
const SEED_ENV: &str = "SHELF_KILL_SEED";
const IDENTITY: ShelfIdentity = ShelfIdentity {
    cluster: ClusterId([1; 16]),
    node: NodeId([2; 16]),
    shelf: ShelfId([3; 16]),
};

#[test]
fn what_was_durable_survives_sigkill() {
    match std::env::var_os(DIR_ENV) {
        Some(dir) => write_forever(&PathBuf::from(dir)),
        None => kill_repeatedly(),
    }
}

fn pool() -> SharedPool {
    SharedPool::new(1, 8 << 20).expect("pool")
}

fn open(root: &Path, pool: &SharedPool) -> Shelf {
    let config = ShelfConfig {
        name: "kill".to_owned(),
        dir: root.join("shelf"),
        fast_dir: None,
        cluster: IDENTITY.cluster,
        node: IDENTITY.node,
        state_dir: root.join("state"),
        siblings: Vec::new(),
        epoch: 1,
        max_level: mail_model::Level::MAX_SUPPORTED,
    };
    match shelf::open(&config, pool).expect("opens") {
        OpenOutcome::Trusted(shelf, _) => shelf,
        OpenOutcome::Doubtful(doubtful) => panic!("SIGKILL loses nothing, yet {:?}", doubtful.verdict()),
    }
}

/// The expected contents of entry `index` of a replica.
fn entry(replica: u64, index: u64) -> LogEntry {
    let blob = (index % 2 == 1).then(|| {
        let len = usize::try_from(index * 7919 % 60_000).expect("small");
        Bytes::from(vec![u8::try_from((replica + index) % 251).expect("small"); len])
    });
    LogEntry::new(
        LogIndex(index),
        Bytes::from(format!("entry {index} of {replica}")),
        blob,
    )
}

fn number(store: &ReplicaStore, key: &str) -> u64 {
    let value = store.state_view().expect("opens").get(key.as_bytes()).expect("reads");
    value.map_or(0, |value| {
        u64::from_be_bytes(value.as_ref().try_into().expect("8 bytes"))
    })
}

fn end(store: &ReplicaStore) -> u64 {
    let bounds = store.bounds().expect("reads");
    let last = bounds
        .last
        .map(|(last, _)| last)
        .max(bounds.purged.map(|(upto, _)| upto));
    last.map_or(0, |last| last.0 + 1)
}

/// The writer: appends, votes, applies and purges as fast as it can, and reports durable writes on standard output.
fn write_forever(root: &Path) {
    let shelf = open(root, &pool());
    let threads: Vec<_> = (1..=REPLICAS)
        .map(|id| {
            let store = shelf.replica(ReplicaId(id)).expect("opens");
            std::thread::spawn(move || write_replica(&store, id))
        })
        .collect();
    println!("\n{READY}");
    threads
        .into_iter()
        .for_each(|thread| thread.join().expect("runs until it is killed"));
}

fn write_replica(store: &ReplicaStore, id: u64) {
    let mut next = end(store);
    loop {
        let (sender, receiver) = std::sync::mpsc::channel();
        let upto = next + 1 + next % 7;
        store.append(
            (next..upto).map(|index| entry(id, index)).collect(),
            report_when_durable(id, "log", upto, sender.clone()),
        );
        if next.is_multiple_of(5) {
            store.save_vote(
                Bytes::copy_from_slice(&next.to_be_bytes()),
                report_when_durable(id, "vote", next, sender.clone()),
            );
        }
        let view = store.state_view().expect("opens");
        let mut txn = StateTxn::new(&view, LogIndex(upto - 1));
        txn.put("applied", upto.to_be_bytes().to_vec());
        store
            .write_state(LogIndex(upto - 1), &txn.finish().batch)
            .expect("written");
        if next.is_multiple_of(11) && next > 60 {
            let marker = Bytes::copy_from_slice(&next.to_be_bytes());
            store.purge(
                LogIndex(next - 50),
                marker,
                report_when_durable(id, "purge", next - 50, sender.clone()),
            );
        }
        drop(sender);
        while receiver.recv().is_ok() {}
        next = upto;
    }
}

fn report_when_durable(
    id: u64,
    what: &'static str,
    value: u64,
    finished: std::sync::mpsc::Sender<()>,
) -> shelf::Completion {
    Box::new(move |result| {
        result.expect("durable");
        // Use a single write, so that a line is printed completely or not at all.
        std::io::stdout()
            .lock()
            .write_all(format!("{what} {id} {value}\n").as_bytes())
            .expect("parent reads");
        finished.send(()).expect("writer waits");
    })
}

/// The writes that were reported to the writer as durable.
#[derive(Clone, Copy, Debug, Default)]
struct Durable {
    log: u64,
    vote: u64,
    purge: u64,
}

fn kill_repeatedly() {
    let seed: u64 = std::env::var(SEED_ENV).map_or(1, |seed| seed.parse().expect("a number"));
    println!("{ROUNDS} rounds of SIGKILL, {SEED_ENV}={seed}");
    let root = tempfile::tempdir().expect("temporary directory");
    for name in ["shelf", "state"] {
        std::fs::create_dir(root.path().join(name)).expect("made");
    }
    shelf::init("kill", &root.path().join("shelf"), &IDENTITY, &pool()).expect("made");
    let shelf = open(root.path(), &pool());
    for id in 1..=REPLICAS {
        shelf.create_replica(ReplicaId(id), GroupId(1)).expect("created");
    }
    assert!(shelf.close(std::time::Duration::from_secs(120)));
    let mut durable = [Durable::default(); REPLICAS as usize];
    let mut random = seed;
    for round in 0..ROUNDS {
        random = random
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        kill_after(root.path(), 1 + (random >> 33) % 400, &mut durable);
        check(root.path(), &durable);
        println!("round {round}: {durable:?}");
    }
    assert!(
        durable.iter().all(|one| one.log > ROUNDS),
        "every replica got somewhere"
    );
}

/// Runs the writer until it has reported `lines` times, kills it, and records all durable writes that it reported.
fn kill_after(root: &Path, lines: u64, durable: &mut [Durable]) {
    let program = std::env::current_exe().expect("known");
    let mut child = Command::new(program)
        .args([
            "--exact",
            "shelf::kill::what_was_durable_survives_sigkill",
            "--nocapture",
        ])
        .env(DIR_ENV, root)
        .stdout(Stdio::piped())
        .spawn()
        .expect("starts");
    let output = BufReader::new(child.stdout.take().expect("piped"));
    let mut line_count = 0;
    let output = output
        .lines()
        .skip_while(|line| line.as_ref().is_ok_and(|line| line != READY));
    for line in output {
        let line = line.expect("text");
        let fields: Vec<_> = line.split(' ').collect();
        if let [what, id, value] = fields[..] {
            let replica_durable = &mut durable[id.parse::<usize>().expect("a number") - 1];
            let value = value.parse().expect("a number");
            match what {
                "log" => replica_durable.log = value,
                "vote" => replica_durable.vote = value,
                _ => replica_durable.purge = value,
            }
        }
        line_count += 1;
        if line_count == lines {
            child.kill().expect("killed");
        }
    }
    let status = child.wait().expect("ended");
    assert!(status.code().is_none(), "it ended by itself: {status}");
}

fn check(root: &Path, durable: &[Durable]) {
    let shelf = open(root, &pool());
    for (id, durable) in (1..).zip(durable) {
        let store = shelf.replica(ReplicaId(id)).expect("opens");
        let end = end(&store);
        assert!(
            end >= durable.log,
            "replica {id}: the log ends at {end}, {} was durable",
            durable.log
        );
        let applied = number(&store, "applied");
        assert!(
            applied <= end,
            "replica {id}: applied {applied} is ahead of the log's end {end}"
        );
        let vote = store
            .vote()
            .map_or(0, |vote| u64::from_be_bytes(vote.as_ref().try_into().expect("8 bytes")));
        assert!(
            vote >= durable.vote,
            "replica {id}: vote {vote}, {} was durable",
            durable.vote
        );
        let purged = store.bounds().expect("reads").purged.map_or(0, |(upto, _)| upto.0);
        assert!(
            purged >= durable.purge,
            "replica {id}: purged {purged}, {} was durable",
            durable.purge
        );
        let mut next = if purged == 0 { 0 } else { purged + 1 };
        while next < end {
            let read = store
                .read_log(LogIndex(next)..LogIndex(end), 1 << 20, true)
                .expect("reads");
            assert!(!read.is_empty());
            for found in read {
                assert_eq!(found, entry(id, next), "replica {id}");
                next += 1;
            }
        }
    }
    assert!(shelf.close(std::time::Duration::from_secs(120)));
}
