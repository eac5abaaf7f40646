//! Tests a rolling upgrade under delivery load: from an older release to the one under test, back, and forward again. The cluster
//! is then raised to the highest level, and the older release must refuse the data that it can no longer read. Its tool
//! must still work.
//!
//! An older release is a directory with both of its binaries. [`simulate_older`] simulates one with the binaries under test. A
//! release that predates levels cannot run alongside a later one, so in that case all nodes stop and start together.
//!
//! Must not know: the internals of a node.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::fs;
use std::hash::{DefaultHasher, Hasher};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus};
use std::time::{Duration, Instant};

use mail_model::Level;
use tempfile::TempDir;

use crate::campaign::{self, Counts, Load, SHAPE, Violation, World};
use crate::process::{self, Cluster, Programs};

/// Seed for the messages.
const SEED: u64 = 1;
/// The node on which the older release is started again at the end.
const LAST_NODE: u16 = SHAPE.nodes;

/// The results of an upgrade.
#[derive(Clone, Debug)]
pub struct Report {
    /// The highest level that the older release supports; `None` if it predates levels.
    pub older_max_level: Option<u64>,
    /// The level of the cluster in the end.
    pub level: u64,
    /// The time from the first change of release until the last node served.
    pub elapsed: Duration,
    /// Counts of client operations and outcomes during the upgrade.
    pub counts: Counts,
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (level, seconds) = (self.level, self.elapsed.as_secs());
        match self.older_max_level {
            Some(older) => write!(f, "from level {older} to {level} in {seconds} s: {}", self.counts),
            None => write!(f, "to level {level} in {seconds} s: {}", self.counts),
        }
    }
}

/// Simulates an older release with the binaries under test: its nodes support one level less. The release exists as long as the
/// returned directory.
///
/// # Panics
/// When there is no lower level, or no file can be created next to the binaries.
#[must_use]
pub fn simulate_older() -> TempDir {
    let newer = process::directory();
    let dir = tempfile::Builder::new().prefix("older-").tempdir_in(&newer);
    let dir = dir.expect("a directory can be made beside the programs");
    // A demo looks for the node's program beside its own executable, after resolving symbolic links.
    fs::hard_link(newer.join("holdfast"), dir.path().join("holdfast")).expect("both paths are on the same disk");
    let max_level = Level::MAX_SUPPORTED.0.checked_sub(1).expect("there are two levels");
    let script = format!("#!/bin/sh\nexec \"${{0%/*}}/../holdfast-node\" --knows-level {max_level} \"$@\"\n");
    // Let a shell write the script. If this process wrote it, a process that another test starts at the same moment could inherit
    // the open file, and the script could then not be executed.
    let mut write = Command::new("sh");
    write.args(["-c", r#"printf %s "$1" >"$0" && chmod 755 "$0""#]);
    let written = write.arg(dir.path().join("holdfast-node")).arg(script).status();
    assert!(written.is_ok_and(|status| status.success()), "{write:?} fails");
    dir
}

/// Bootstraps a cluster with the release in the directory `older`, and upgrades it to the release under test: forward, back, and
/// forward again.
///
/// # Errors
/// Data loss, or an unjustified error in a client or the cluster. The cluster's directory is then preserved, and the text names
/// it.
///
/// # Panics
/// When a node or the operator's tool does not do what it should.
pub fn run(older: &Path) -> Result<Report, Violation> {
    run_with_load(Load::Always, older)
}

/// [`run`] for the test suite: clients send at their full pace only while a node stops and while the level is raised.
///
/// # Errors
/// As [`run`].
pub fn run_in_suite(older: &Path) -> Result<Report, Violation> {
    run_with_load(Load::AroundFaults, older)
}

fn run_with_load(load: Load, older: &Path) -> Result<Report, Violation> {
    let older = Programs::in_dir(older);
    let mut cluster = Cluster::start_with(SHAPE, &older);
    let older_max_level = cluster.status().0["nodes"][0]["knows"].as_u64();
    let started = Instant::now();
    let (mut level, mut took) = (0, Duration::ZERO);
    let counts = campaign::run_with_clients(&mut cluster, SEED, false, |world, cluster| {
        let mut upgrade = Upgrade {
            world,
            cluster,
            older: &older,
            older_max_level,
            started,
            load,
        };
        level = upgrade.run()?;
        took = started.elapsed();
        world.wait_for_each_operation();
        Ok(())
    })?;
    Ok(Report {
        older_max_level,
        level,
        elapsed: took,
        counts,
    })
}

struct Upgrade<'u> {
    world: &'u World,
    cluster: &'u mut Cluster,
    older: &'u Programs,
    /// See [`Report`].
    older_max_level: Option<u64>,
    started: Instant,
    load: Load,
}

impl Upgrade<'_> {
    /// Returns the level of the cluster in the end.
    fn run(&mut self) -> Result<u64, Violation> {
        let (older, newer) = (self.older, Programs::under_test());
        match self.older_max_level {
            Some(older_max_level) => {
                let newer_max_level = Level::MAX_SUPPORTED.0.into();
                self.rolling_restart(newer, newer_max_level)?;
                self.rolling_restart(older, older_max_level)?;
                self.rolling_restart(newer, newer_max_level)?;
            }
            None => self.full_restart(newer)?,
        }
        self.world.restore_load();
        let level = self.cluster.finish_upgrade();
        self.print_progress(&format!("level {level} is in force"));
        if self.older_max_level.is_some() {
            self.use_older_tool();
        }
        if self.older_max_level < Some(level) {
            self.try_older(LAST_NODE);
        }
        self.world.verdict()?;
        Ok(level)
    }

    fn print_progress(&self, message: &str) {
        println!("{:3} s  {message}", self.started.elapsed().as_secs());
    }

    /// Reads and changes the upgraded cluster with the tool of the older release.
    fn use_older_tool(&self) {
        for line in [
            "status",
            "domain add older.test",
            "domain list",
            "account list",
            "shelf list",
            "events",
        ] {
            let mut tool = self.cluster.tool_command_of(self.older);
            let output = tool.args(line.split(' ')).output().expect("the tool runs");
            // A node that has just restarted may still need attention.
            let needs_attention = line == "status" && output.status.code() == Some(3);
            assert!(output.status.success() || needs_attention, "{line}: {output:?}");
        }
        self.print_progress("the older tool works");
    }

    /// Installs a release that supports levels up to `max_level`, and restarts the nodes one by one. The cluster's level does not
    /// change, so a rollback remains possible.
    fn rolling_restart(&mut self, release: &Programs, max_level: u64) -> Result<(), Violation> {
        self.cluster.install(release);
        for node in self.cluster.nodes() {
            self.stop(node);
            self.start(node);
            self.print_progress(&format!("n{node} runs a release that supports level {max_level}"));
            self.world.verdict()?;
        }
        let status = self.cluster.wait_for_levels(max_level);
        assert_eq!(status["level"].as_u64(), self.older_max_level, "{status:#}");
        Ok(())
    }

    /// Stops all nodes, and starts them with another release.
    fn full_restart(&mut self, release: &Programs) -> Result<(), Violation> {
        self.cluster.nodes().for_each(|node| self.world.mark_down(node));
        let exit_statuses = self.cluster.stop();
        assert!(exit_statuses.iter().all(ExitStatus::success), "{exit_statuses:?}");
        self.cluster.install(release);
        self.cluster.start_demo();
        self.cluster.wait_until_fully_replicated();
        self.cluster.nodes().for_each(|node| self.world.mark_up(node));
        self.print_progress("all nodes were stopped, and run the release under test");
        self.world.verdict()
    }

    fn stop(&mut self, node: u16) {
        self.world.restore_load();
        self.world.mark_down(node);
        self.cluster.stop_node(node);
        if self.load == Load::AroundFaults {
            self.world.reduce_load();
        }
    }

    /// Starts a node, and waits until the next one may be stopped.
    fn start(&mut self, node: u16) {
        self.cluster.start_node(node);
        self.cluster.wait_until_up(node);
        self.world.mark_up(node);
        self.cluster.wait_until_fully_replicated();
    }

    /// Starts the older release on shelves that it can no longer read. It must refuse them without changing a byte, and the newer
    /// release must still work with them.
    fn try_older(&mut self, node: u16) {
        self.stop(node);
        let shelves = (1..=SHAPE.shelves).map(|shelf| self.cluster.node_dir(node).join(format!("shelf{shelf}")));
        let shelves: Vec<PathBuf> = shelves.collect();
        let before = contents(&shelves);
        self.cluster.install(self.older);
        match self.older_max_level {
            Some(_) => self.assert_refuses_to_start(node),
            None => self.assert_starts_without_shelves(node),
        }
        let after = contents(&shelves);
        let changed = differences(&before, &after);
        assert!(changed.is_empty(), "the older release has changed {changed:?}");
        self.print_progress(&format!(
            "the older release refuses the shelves of n{node}, and has changed nothing there"
        ));
        self.cluster.install(Programs::under_test());
        self.start(node);
        self.print_progress(&format!("n{node} serves again"));
    }

    /// A release that supports levels must exit and name the required release.
    fn assert_refuses_to_start(&mut self, node: u16) {
        let status = self.cluster.tool_json(&["upgrade", "status"]);
        let needed = status["program"]
            .as_str()
            .expect("a level above the first needs a release");
        let file = self.cluster.file();
        let output = self.cluster.run_failing_node(node, &file);
        assert!(
            ["needs", "needs exactly"]
                .iter()
                .any(|verb| output.contains(&format!("{verb} holdfast {needed}"))),
            "the required release {needed} is missing from the output: {output}"
        );
    }

    /// A release that predates levels keeps running alongside other nodes, without its shelves.
    fn assert_starts_without_shelves(&mut self, node: u16) {
        self.cluster.start_node(node);
        for shelf in 1..=SHAPE.shelves {
            let shelf = self.cluster.wait_for_shelf(node, shelf, &["link-down"]);
            let reason = shelf["reason"].as_str().unwrap_or_default();
            assert!(reason.contains("format"), "it is refused for another reason: {shelf}");
        }
        self.cluster.stop_node(node);
    }
}

/// All files below some directories, each with a hash of its bytes, and all subdirectories, with `None`.
pub type Contents = BTreeMap<PathBuf, Option<u64>>;

/// Reads everything below the directories.
pub fn contents(dirs: &[PathBuf]) -> Contents {
    let (mut found, mut pending_dirs) = (BTreeMap::new(), dirs.to_vec());
    while let Some(dir) = pending_dirs.pop() {
        for entry in fs::read_dir(&dir).expect("the directory can be listed") {
            let path = entry.expect("an entry of a directory").path();
            let hash = if path.is_dir() {
                pending_dirs.push(path.clone());
                None
            } else {
                let mut hasher = DefaultHasher::new();
                hasher.write(&fs::read(&path).expect("the file can be read"));
                Some(hasher.finish())
            };
            found.insert(path, hash);
        }
    }
    found
}

/// Returns the paths that were added, removed or changed.
pub fn differences<'c>(before: &'c Contents, after: &'c Contents) -> BTreeSet<&'c PathBuf> {
    let all = before.keys().chain(after.keys());
    all.filter(|path| before.get(*path) != after.get(*path)).collect()
}
