//! Repeatedly opens a shelf on a link that returns wrong data. Whatever data an attempt to open the shelf read, every
//! acknowledged entry must be present once the link is healthy, and the fault must be diagnosed correctly.
//!
//! The process that serves the mount must not use the mount. Each test therefore re-executes this program to access the shelf,
//! and passes the task in the environment.

use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc;
use std::thread;
use std::time::Duration;

use bytes::Bytes;
use mail_model::{ClusterId, GroupId, LogIndex, NodeId, ReplicaId, ShelfId};
use shelf::{
    LogEntry, NextAction, OpenOutcome, RecoveryEvent, ReplicaStore, ScrubStep, SharedPool, Shelf, ShelfConfig,
    ShelfError, ShelfIdentity, piece,
};

use crate::fault_fs::{Calls, Fault, FileKind, Files, LinkError, Listing, Loss, Mount, may_mount};

const TASK_ENV: &str = "LYING_LINKS_TASK";
const DIR_ENV: &str = "LYING_LINKS_DIR";
/// The first line that a child process prints. Anything before it comes from the test harness.
const START_MARKER: &str = "begins";
/// Entries that are acknowledged before the power is cut.
const ACKNOWLEDGED_ENTRIES: u64 = 40;
/// Bits flipped in each damaged file. A single flipped bit might hit unused space.
const FLIPPED_BITS: u64 = 8;
/// The prefix of the verdict on a shelf that is in use although it has damaged bodies.
const IN_USE_PREFIX: &str = "in use: ";
/// The final verdict on a shelf whose link was faulty, or on which no fault was found.
const TRANSIENT_LINK_VERDICT: &str = "transient link: Use";
const REPLICA: ReplicaId = ReplicaId(1);
const GROUP: GroupId = GroupId(1);
/// Duration of a transient fault that ends before any timeout.
const TRANSIENT_FAULT_DURATION: Duration = Duration::from_millis(300);
const WAIT_TIMEOUT: Duration = Duration::from_secs(120);

/// Runs a check with each seed. In a child process, it runs the task instead. Every test of a module named `lying_links` must
/// therefore call this function.
pub fn with_seeds(seeds: impl IntoIterator<Item = u64>, check: fn(u64)) {
    if let Ok(task) = std::env::var(TASK_ENV) {
        println!("\n{START_MARKER}");
        use_shelf(
            &task,
            &PathBuf::from(std::env::var_os(DIR_ENV).expect("given with the task")),
        );
        // Exit here, so that the test harness's summary is not mistaken for an answer.
        std::process::exit(0);
    }
    if may_mount() {
        seeds.into_iter().for_each(check);
    }
}

// The processes that use the shelf.

fn config(root: &Path) -> ShelfConfig {
    ShelfConfig {
        name: "lying".to_owned(),
        dir: root.join("mounted"),
        fast_dir: None,
        cluster: ClusterId([1; 16]),
        node: NodeId([2; 16]),
        state_dir: root.join("state"),
        siblings: Vec::new(),
        epoch: 1,
        max_level: mail_model::Level::MAX_SUPPORTED,
    }
}

fn use_shelf(task: &str, root: &Path) {
    let (config, pool) = (config(root), SharedPool::new(1, 8 << 20).expect("pool"));
    match task {
        "init" => {
            let identity = ShelfIdentity {
                cluster: config.cluster,
                node: config.node,
                shelf: ShelfId([3; 16]),
            };
            shelf::init(&config.name, &config.dir, &identity, &pool).expect("made");
        }
        "write" => match shelf::open(&config, &pool).expect("the shelf opens") {
            OpenOutcome::Trusted(shelf, _) => write_forever(&shelf),
            OpenOutcome::Doubtful(doubtful) => panic!("the shelf is doubtful: {}", doubtful.verdict()),
        },
        "open" => println!("{}", open(&config, &pool)),
        "judge" => examine_and_open(&config, &pool),
        _ => unreachable!("no such task"),
    }
}

fn write_forever(shelf: &Shelf) {
    let replica_exists = shelf
        .replicas()
        .expect("listed")
        .iter()
        .any(|replica| replica.id == REPLICA);
    let store = if replica_exists {
        shelf.replica(REPLICA)
    } else {
        shelf.create_replica(REPLICA, GROUP)
    };
    let store = store.expect("opens");
    let first = count_entries(&store).expect("the link is well");
    for index in first.. {
        if index > first + 2 * ACKNOWLEDGED_ENTRIES {
            // From here on the test only waits for a high-water mark, and more entries would only take time.
            thread::sleep(Duration::from_millis(100));
        }
        let (sender, receiver) = mpsc::channel();
        let text = index.to_string().repeat(500);
        let blob = piece::encode(text.as_bytes(), piece::PiecePosition::Whole).expect("small");
        let entry = LogEntry::new(LogIndex(index), Bytes::from(text), Some(blob.record));
        store.append(vec![entry], Box::new(move |result| drop(sender.send(result))));
        match receiver.recv().expect("called") {
            Ok(()) => println!("{}", index + 1),
            Err(_) => return,
        }
    }
}

/// Counts the log's entries, reading each with its blob.
fn count_entries(store: &ReplicaStore) -> Result<u64, String> {
    let entries = store.read_log(LogIndex(0)..LogIndex(u64::MAX), usize::MAX, true);
    let entries = entries.map_err(|error| error.to_string())?;
    for entry in &entries {
        let blob = entry.blob.as_ref().ok_or("a blob cannot be read")?;
        piece::verify(blob).expect("no wrong bytes are handed out");
    }
    Ok(entries.len() as u64)
}

/// Opens the shelf and describes the result in one line.
fn open(config: &ShelfConfig, pool: &SharedPool) -> String {
    match shelf::open(config, pool) {
        Ok(OpenOutcome::Trusted(shelf, _)) => {
            let entry_count = shelf.replica(REPLICA).map_err(|error| error.to_string());
            let entry_count = entry_count.and_then(|store| count_entries(&store));
            let summary = entry_count.map_or_else(|error| format!("failed: {error}"), |count| format!("has {count}"));
            assert!(shelf.close(WAIT_TIMEOUT));
            summary
        }
        Ok(OpenOutcome::Doubtful(doubtful)) => {
            let summary = format!("doubtful: {}", doubtful.verdict());
            assert!(doubtful.close(WAIT_TIMEOUT));
            summary
        }
        Err(error) => format!("refused: {error}"),
    }
}

/// Examines and opens the shelf as the verdicts direct, until they are final. An opened shelf is read completely, as nodes do
/// once a week.
fn examine_and_open(config: &ShelfConfig, pool: &SharedPool) {
    let (mut incidents, mut trials) = (Vec::new(), Vec::new());
    loop {
        let judgement = shelf::judge(&incidents, &trials);
        println!("{}: {:?}", judgement.verdict, judgement.next_action);
        let trial = match judgement.next_action {
            NextAction::Use | NextAction::GiveUp => return,
            NextAction::Examine => RecoveryEvent::Examined(shelf::examine(config)),
            NextAction::Open => match shelf::open(config, pool) {
                Ok(OpenOutcome::Trusted(shelf, verdict)) => {
                    let scrub_result = read_all(&shelf);
                    incidents = shelf.incidents();
                    // Otherwise the shelf's threads would still be running when the process exits.
                    assert!(shelf.close(WAIT_TIMEOUT));
                    match scrub_result {
                        Ok(0) => RecoveryEvent::Opened(verdict),
                        Ok(_damaged) => {
                            println!("{IN_USE_PREFIX}{}", shelf::judge(&incidents, &[]).verdict);
                            RecoveryEvent::Opened(verdict)
                        }
                        Err(error) => RecoveryEvent::Failed(error),
                    }
                }
                Ok(OpenOutcome::Doubtful(doubtful)) => {
                    let verdict = doubtful.verdict();
                    assert!(doubtful.close(WAIT_TIMEOUT));
                    RecoveryEvent::Opened(verdict)
                }
                Err(error) => RecoveryEvent::OpenFailed(error),
            },
        };
        trials.push(trial);
    }
}

/// Returns the number of damaged body pieces, or the error that made the open shelf fail. No other damage is allowed.
fn read_all(shelf: &Shelf) -> Result<u64, ShelfError> {
    let mut scrub = shelf.scrub(u64::MAX)?;
    loop {
        if let ScrubStep::Finished(report) = scrub.step()? {
            return Ok(report.damaged);
        }
    }
}

// The test.

struct Rig {
    mount: Mount,
    dir: tempfile::TempDir,
}

impl Rig {
    fn new(seed: u64) -> Self {
        let dir = tempfile::tempdir().expect("a directory can be made");
        for name in ["mounted", "state"] {
            std::fs::create_dir(dir.path().join(name)).expect("a directory can be made");
        }
        let mount =
            Mount::new(&dir.path().join("behind"), &dir.path().join("mounted"), seed).expect("it can be mounted");
        let rig = Self { mount, dir };
        rig.run("init");
        rig
    }

    fn start(&self, task: &str) -> Child {
        let program = std::env::current_exe().expect("this program has a path");
        let mut command = Command::new(program);
        // The first of these tests runs the task, and exits.
        command.args(["lying_links::", "--test-threads=1", "--nocapture"]);
        command
            .env(TASK_ENV, task)
            .env(DIR_ENV, self.dir.path())
            .stdout(Stdio::piped());
        command.spawn().expect("it starts")
    }

    /// Runs a child process and returns its last line.
    fn run(&self, task: &str) -> String {
        let output = self.start(task).wait_with_output().expect("it ends");
        assert!(output.status.success(), "{task}: {output:?}");
        let stdout = String::from_utf8(output.stdout).expect("text");
        stdout.lines().last().unwrap_or_default().to_owned()
    }

    /// The contents of the files with high-water marks. A new file is empty until its directory is synced.
    fn marks(&self) -> Vec<Vec<u8>> {
        let files = std::fs::read_dir(self.dir.path().join("state/marks"))
            .into_iter()
            .flatten();
        let marks = files.filter_map(|file| std::fs::read(file.ok()?.path()).ok());
        marks.filter(|mark| !mark.is_empty()).collect()
    }

    /// Writes entries until a high-water mark on another disk records that the first entries were acknowledged, then cuts the
    /// power. All unsynced data is lost.
    fn write_until_high_water_mark(&self) -> u64 {
        let (mut last, mut changes) = (self.marks(), 0);
        self.write_while(Loss::Everything, |acknowledged| {
            let current_marks = self.marks();
            // The first high-water mark may reflect an earlier state.
            changes += u32::from(acknowledged >= ACKNOWLEDGED_ENTRIES && current_marks != last);
            last = current_marks;
            changes < 2
        })
    }

    /// Writes entries and cuts the power in the middle. Returns how many were acknowledged.
    fn write_and_cut_power(&self, seed: u64) -> u64 {
        // No write waits for the first high-water mark, and a shelf without one is not trusted after a power cut.
        self.write_while(Loss::Some { seed }, |acknowledged| {
            acknowledged < ACKNOWLEDGED_ENTRIES || self.marks().is_empty()
        })
    }

    /// Writes entries while `should_continue` returns true for the number acknowledged so far, then cuts the power. Returns the
    /// number of the last acknowledged entry.
    fn write_while(&self, loss: Loss, mut should_continue: impl FnMut(u64) -> bool) -> u64 {
        let mut writer = self.start("write");
        let mut output_lines = BufReader::new(writer.stdout.take().expect("a pipe")).lines();
        assert!(
            output_lines.any(|line| line.is_ok_and(|line| line == START_MARKER)),
            "the writer did not start"
        );
        let (mut written, mut acknowledged) = (0, 0);
        while should_continue(written) {
            let line = output_lines.next().expect("it writes").expect("text");
            acknowledged = line.parse().expect("a number");
            written += 1;
        }
        writer.kill().expect("it runs");
        self.mount.fail_blocked_calls();
        writer.wait().expect("it ends");
        for line in output_lines {
            // Include everything that the process printed before it was killed.
            acknowledged = line.expect("text").parse().unwrap_or(acknowledged);
        }
        self.mount.lose_unsynced(loss).expect("it can be lost");
        acknowledged
    }

    /// Flips `bits` bits in every file of a kind.
    fn damage(&self, kind: FileKind, bits: u64, seed: u64) {
        for bit in 1..=bits {
            let corrupted = self.mount.rot(Files::Of(kind), usize::MAX, seed * 100 + bit);
            assert!(
                !corrupted.expect("files can be changed").is_empty(),
                "there is no {kind:?}"
            );
        }
    }

    /// Returns the verdict on a shelf whose files of a kind are damaged. The damage happens either before the examination, or
    /// while the link is faulty, as if the files had been written over the faulty link.
    fn verdict_after_damage(&self, kind: FileKind, bits: u64, seed: u64, is_in_flight: bool) -> String {
        let (files, one_in) = (Files::All, 1);
        if is_in_flight {
            self.mount.inject(Fault::FlippedReads { files, one_in });
        } else {
            self.damage(kind, bits, seed);
        }
        let mut judge = self.start("judge");
        let lines = BufReader::new(judge.stdout.take().expect("a pipe")).lines();
        let mut lines = lines.map(|line| line.expect("text"));
        if is_in_flight {
            assert!(lines.any(|line| line == "link down: Examine"), "{kind:?}");
            self.damage(kind, bits, seed);
            self.mount.heal();
        }
        let output_lines: Vec<String> = lines.collect();
        assert!(judge.wait().expect("it ends").success());
        output_lines.join("\n")
    }
}

/// Whether the output of the `open` task reports all acknowledged entries.
fn has_all_entries(output: &str, acknowledged: u64) -> bool {
    let found = output.strip_prefix("has ").and_then(|count| count.parse::<u64>().ok());
    found.is_some_and(|found| found >= acknowledged)
}

/// Checks that opening a shelf over a faulty link loses no acknowledged entry.
pub fn check_openings(seed: u64) {
    let rig = Rig::new(seed);
    let flipped = |files, one_in| Fault::FlippedReads { files, one_in };
    for fault in [
        flipped(Files::Of(FileKind::Wal), 1),
        flipped(Files::Of(FileKind::Wal), 7),
        flipped(Files::Of(FileKind::Manifest), 2),
        flipped(Files::All, 30),
        Fault::ShortReads { one_in: 2 },
        Fault::Listings(Listing::Empty),
        Fault::Listings(Listing::Garbled),
        Fault::Missing { one_in: 3 },
        Fault::Flapping {
            up: Duration::from_millis(30),
            down: Duration::from_millis(30),
            error: LinkError::NotConnected,
        },
    ] {
        let acknowledged = rig.write_and_cut_power(seed);
        rig.mount.inject(fault);
        for _ in 0..3 {
            let output = rig.run("open");
            let is_honest =
                has_all_entries(&output, acknowledged) || output.starts_with("refused") || output.starts_with("failed");
            assert!(
                is_honest,
                "seed {seed}, {fault:?}, {acknowledged} acknowledged: {output}"
            );
        }
        rig.mount.heal();
        let output = rig.run("open");
        assert!(
            has_all_entries(&output, acknowledged),
            "seed {seed}, after {fault:?}, {acknowledged} acknowledged: {output}"
        );
    }
}

/// Checks the verdict on each lasting fault.
pub fn check_verdicts(seed: u64) {
    let rig = Rig::new(seed);
    rig.write_and_cut_power(seed);
    let (files, one_in) = (Files::All, 1);
    let flapping = Fault::Flapping {
        up: Duration::from_millis(20),
        down: Duration::from_millis(20),
        error: LinkError::NotConnected,
    };
    for (fault, verdict) in [
        (Fault::LinkCut(LinkError::NotConnected), "link down"),
        (Fault::LinkCut(LinkError::Io), "link down"),
        (Fault::LinkCut(LinkError::Stale), "link down"),
        (Fault::Listings(Listing::Empty), "link down"),
        (Fault::Listings(Listing::Garbled), "link down"),
        (Fault::Missing { one_in }, "link down"),
        (Fault::FlippedReads { files, one_in }, "link down"),
        (Fault::FlippedWrites { files, one_in }, "link down"),
        (flapping, "link down"),
        (Fault::Full, "no space"),
        (Fault::ReadOnly, "no permission"),
        (Fault::NoPermission, "no permission"),
    ] {
        rig.mount.inject(fault);
        let mut judge = rig.start("judge");
        let mut output_lines = BufReader::new(judge.stdout.take().expect("a pipe"))
            .lines()
            .map(|line| line.expect("text"));
        let expected = format!("{verdict}: Examine");
        assert!(output_lines.any(|line| line == expected), "seed {seed}, {fault:?}");
        rig.mount.heal();
        let last = output_lines.last().unwrap_or_default();
        let is_diagnosed = last == TRANSIENT_LINK_VERDICT || (verdict != "link down" && last.ends_with(": Use"));
        assert!(is_diagnosed, "seed {seed}, after {fault:?}: {last}");
        assert!(judge.wait().expect("it ends").success());
    }
}

/// Checks that a shelf is used again after each transient fault.
pub fn check_transient_faults(seed: u64) {
    let rig = Rig::new(seed);
    rig.write_and_cut_power(seed);
    let calls = Calls::All;
    for fault in [
        Fault::Hang {
            calls,
            duration: Some(TRANSIENT_FAULT_DURATION),
        },
        Fault::Slow {
            calls,
            delay: Duration::from_millis(5),
        },
        Fault::Missing { one_in: 2 },
        Fault::ShortReads { one_in: 2 },
        Fault::FlippedReads {
            files: Files::All,
            one_in: 9,
        },
    ] {
        rig.mount.inject(fault);
        let judge = rig.start("judge");
        thread::sleep(TRANSIENT_FAULT_DURATION);
        rig.mount.heal();
        let output = judge.wait_with_output().expect("it ends");
        let stdout = String::from_utf8_lossy(&output.stdout);
        let last = stdout.lines().last().unwrap_or_default();
        assert_eq!(last, TRANSIENT_LINK_VERDICT, "seed {seed}, after {fault:?}: {stdout}");
    }
}

/// Checks the verdict on damage in each kind of file.
pub fn check_damage(seed: u64) {
    thread::scope(|scope| {
        for kind in [
            FileKind::Wal,
            FileKind::Sst,
            FileKind::Blob,
            FileKind::Manifest,
            FileKind::Current,
            FileKind::Identity,
        ] {
            scope.spawn(move || assert_damage_is_diagnosed(kind, seed));
        }
    });
}

/// An unreadable body affects only that body, since other replicas have it. The identity file has a second copy.
fn assert_damage_is_diagnosed(kind: FileKind, seed: u64) {
    let bits = if kind == FileKind::Identity { 1 } else { FLIPPED_BITS };
    for (is_in_flight, verdict) in [(false, "media damage"), (true, "damaged in flight")] {
        let rig = Rig::new(seed);
        let acknowledged = rig.write_until_high_water_mark();
        if kind != FileKind::Wal {
            // Opening the shelf flushes the log's contents to separate files.
            assert!(has_all_entries(&rig.run("open"), acknowledged));
        }
        let output = rig.verdict_after_damage(kind, bits, seed, is_in_flight);
        let is_expected = match kind {
            FileKind::Blob => output.ends_with(&format!("{IN_USE_PREFIX}media damage\n{TRANSIENT_LINK_VERDICT}")),
            FileKind::Identity => {
                output.ends_with(TRANSIENT_LINK_VERDICT) && has_all_entries(&rig.run("open"), acknowledged)
            }
            _ => output.ends_with(&format!("{verdict}: GiveUp")),
        };
        assert!(is_expected, "seed {seed}, {kind:?}, {verdict}: {output}");
    }
}

/// Checks that a shelf is given up after its disk lost synced data.
pub fn check_false_syncs(seed: u64) {
    let rig = Rig::new(seed);
    rig.write_and_cut_power(seed);
    rig.mount.inject(Fault::LyingSyncs);
    rig.write_until_high_water_mark();
    rig.mount.heal();
    assert_eq!(rig.run("judge"), "media damage: GiveUp", "seed {seed}");
}
