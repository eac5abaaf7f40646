//! Runs the operator's tool on a cluster, and waits until it reports a given state.

use std::io::Write;
use std::path::Path;
use std::process::{Child, Command, Output, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use serde_json::Value;

use super::backoff::Backoff;
use super::client::retry_while_temporary;
use super::cluster::Cluster;
use super::limits::{EMPTY_QUEUE_POLLS, QUEUE_DRAIN_TIMEOUT, REBUILD_TIMEOUT, SLOW_POLL_INTERVAL};
use super::programs::Programs;
use super::wait::wait_for;

/// Replicas of a group, if there are enough shelves.
const VOTERS: usize = 3;

impl Cluster {
    /// Waits until every group has a leader.
    ///
    /// # Panics
    /// On a timeout.
    pub fn wait_for_leaders(&self) {
        wait_for("every group has a leader", || {
            let (status, _) = self.status();
            let mut groups = status["groups"].as_array()?.iter();
            groups.all(|group| group["leader"].is_string()).then_some(())
        });
    }

    /// Waits until `holdfast status` exits with this code, and returns its output. Waiting is necessary because one slow disk
    /// call bars a shelf from leading for a minute, which the status reports as a problem.
    ///
    /// # Panics
    /// On a timeout.
    pub fn wait_for_status(&self, code: i32) -> Value {
        wait_for(&format!("holdfast status ends with {code}"), || {
            let (status, exit_code) = self.status();
            (exit_code == Some(code)).then_some(status)
        })
    }

    /// Waits until the operator's tool reports one of these states for a shelf, and returns the shelf's entry.
    ///
    /// # Panics
    /// On a timeout.
    pub fn wait_for_shelf(&self, node: u16, shelf: u16, states: &[&str]) -> Value {
        wait_for(&format!("shelf {shelf} of n{node} is {}", states.join(" or ")), || {
            let (status, _) = self.status();
            let shelf = &status["nodes"][usize::from(node) - 1]["shelves"][usize::from(shelf) - 1];
            states.contains(&shelf["state"].as_str()?).then(|| shelf.clone())
        })
    }

    /// Waits until every group has all its replicas, and each is running and a permanent voter. The directory of a larger cluster
    /// may have more voters, and has learners at the other nodes.
    ///
    /// # Panics
    /// On a timeout.
    pub fn wait_until_fully_replicated(&self) {
        self.wait_until_fully_replicated_with(|| {});
    }

    /// As [`Self::wait_until_fully_replicated`], but calls `add_space` whenever status says that a replica lacks space.
    ///
    /// # Panics
    /// On a timeout.
    pub fn wait_until_fully_replicated_with(&self, add_space: impl Fn()) {
        let (nodes, deadline) = (self.nodes().count(), Instant::now() + REBUILD_TIMEOUT);
        let mut backoff = Backoff::new();
        loop {
            let (status, _) = self.status();
            let groups = status["groups"].as_array();
            if groups.is_some_and(|groups| groups.iter().all(|group| is_fully_replicated(group, nodes))) {
                return;
            }
            if reports_lack_of_space(&status) {
                add_space();
            }
            assert!(
                Instant::now() < deadline,
                "timed out waiting until every group has all its replicas: {status}"
            );
            backoff.sleep();
        }
    }

    /// Waits until every running replica has applied all acknowledged changes.
    ///
    /// A change is acknowledged once a quorum has it, but delivery and login read the node's own replica, which may be behind.
    /// That includes the node that took the change. Call this between a change and a session that must see its effect.
    ///
    /// # Panics
    /// On a timeout.
    pub fn wait_until_applied(&self) {
        let has_applied = |replica: &Value| replica["state"] == "down" || replica["lag"] == 0;
        let is_applied = |group: &Value| group["replicas"].as_array().expect("a list").iter().all(has_applied);
        wait_for("every replica has applied the committed log", || {
            let (status, _) = self.status();
            status["groups"].as_array()?.iter().all(is_applied).then_some(())
        });
    }

    /// Scrubs a shelf and waits until that is done. Damaged data has then been replaced, individually or as a whole.
    ///
    /// # Panics
    /// When the scrub does not finish.
    pub fn wait_until_scrubbed(&self, node: u16, shelf: u16) {
        self.wait_until_all_scrubbed(&[(node, shelf)]);
    }

    /// Like [`Self::wait_until_scrubbed`], for several shelves at once, each given by its node and number.
    pub(crate) fn wait_until_all_scrubbed(&self, shelves: &[(u16, u16)]) {
        let scrubbed_ms = |name: &str| {
            self.tool_json(&["shelf", "show", name])["scrubbed_ms"]
                .as_u64()
                .unwrap_or(0)
        };
        let names = shelves.iter().map(|(node, shelf)| format!("n{node}/shelf{shelf}"));
        let mut unread = Vec::from_iter(names.map(|name| (scrubbed_ms(&name), name)));
        wait_for(&format!("the shelves {shelves:?} are read"), || {
            unread.retain(|(before, name)| {
                // A shelf that fails during the scrub starts over, so the scrub must be requested again.
                let _refused_meanwhile = self.tool(&["shelf", "scrub", name]);
                scrubbed_ms(name) <= *before
            });
            unread.is_empty().then_some(())
        });
    }

    /// Returns the JSON output of the operator's tool. Retries, because a busy node may exceed the tool's timeout.
    ///
    /// # Panics
    /// When all retries fail.
    #[must_use]
    pub fn tool_json(&self, arguments: &[&str]) -> Value {
        let run_tool = || {
            let output = self.tool(&[arguments, &["--json"]].concat());
            let parsed = serde_json::from_slice(&output.stdout);
            parsed.map_err(|error| format!("{arguments:?}: {error}: {}", String::from_utf8_lossy(&output.stderr)))
        };
        retry_while_temporary(|_: &String| true, run_tool).unwrap_or_else(|error| panic!("{error}"))
    }

    /// Returns the kinds of the events that the operator's tool lists with these arguments, in order.
    ///
    /// # Panics
    /// When the tool fails.
    #[must_use]
    pub fn events(&self, filter: &[&str]) -> Vec<String> {
        let events = self.tool_json(&[&["events"], filter].concat());
        let events = events.as_array().expect("a list").iter();
        events
            .map(|event| event["kind"].as_str().expect("a word").to_owned())
            .collect()
    }

    /// Waits until events of these kinds are listed in this order, ignoring others. A busy machine may cause additional events,
    /// and a node learns of an event shortly after it was reported.
    ///
    /// # Panics
    /// On a timeout.
    pub fn wait_for_events(&self, filter: &[&str], expected_kinds: &[&str]) {
        wait_for(&format!("{expected_kinds:?} of {filter:?}"), || {
            let events = self.events(filter);
            let mut listed = events.iter();
            expected_kinds
                .iter()
                .all(|kind| listed.any(|listed| listed == kind))
                .then_some(())
        });
    }

    /// Waits until `holdfast upgrade status` reports that every node's release supports levels up to `max_level`, and returns the
    /// command's output.
    ///
    /// # Panics
    /// On a timeout.
    pub fn wait_for_levels(&self, max_level: u64) -> Value {
        wait_for(&format!("every node supports level {max_level}"), || {
            let status = self.tool_json(&["upgrade", "status"]);
            let mut nodes = status["nodes"].as_array()?.iter();
            nodes.all(|node| node["knows"] == max_level).then_some(status)
        })
    }

    /// Raises the cluster to the highest level that all its nodes support, as an administrator does, and returns that level.
    /// Retries while the tool refuses because the cluster is unhealthy.
    ///
    /// # Panics
    /// When the tool still refuses at the timeout.
    pub fn finish_upgrade(&self) -> u64 {
        let finish = || {
            let output = self.tool(&["upgrade", "finish"]);
            if output.status.success() {
                Ok(())
            } else {
                Err(String::from_utf8_lossy(&output.stderr).into_owned())
            }
        };
        retry_while_temporary(|_: &String| true, finish).unwrap_or_else(|refusal| panic!("{refusal}"));
        self.tool_json(&["upgrade", "status"])["level"]
            .as_u64()
            .expect("a number")
    }

    /// Returns the mail that is queued for recipients whose groups are unreachable.
    ///
    /// # Panics
    /// When the operator's tool fails.
    #[must_use]
    pub fn queued(&self) -> Vec<Value> {
        match self.tool_json(&["queue"]) {
            Value::Array(waiting) => waiting,
            other => panic!("no list: {other}"),
        }
    }

    /// Waits until no mail is queued for recipients whose groups were unreachable.
    ///
    /// # Panics
    /// On a timeout.
    pub fn wait_until_delivered(&self) {
        let deadline = Instant::now() + QUEUE_DRAIN_TIMEOUT;
        let mut empty_polls = 0;
        while empty_polls < EMPTY_QUEUE_POLLS {
            let waiting = self.queued();
            empty_polls = if waiting.is_empty() { empty_polls + 1 } else { 0 };
            assert!(
                Instant::now() < deadline,
                "queued mail was not delivered in time: {waiting:#?}"
            );
            thread::sleep(SLOW_POLL_INTERVAL);
        }
    }

    /// Runs the operator's tool on this cluster.
    ///
    /// # Panics
    /// When the tool cannot be started.
    #[must_use]
    pub fn tool(&self, arguments: &[&str]) -> Output {
        self.tool_command().args(arguments).output().expect("the tool runs")
    }

    /// Like [`Self::tool`], but interrupts the tool after `limit`.
    pub(crate) fn tool_with_timeout(&self, limit: Duration, arguments: &[&str]) -> Output {
        let tool = self.tool_command();
        let mut command = Command::new("timeout");
        command.arg(limit.as_secs().to_string()).arg(tool.get_program());
        command.args(tool.get_args()).args(arguments);
        command.output().expect("the tool runs")
    }

    /// Like [`Self::tool`], with a line on standard input.
    ///
    /// # Panics
    /// When the tool cannot be run.
    #[must_use]
    pub fn tool_with_stdin(&self, line: &str, arguments: &[&str]) -> Output {
        let mut command = self.tool_command();
        command.args(arguments).stdin(Stdio::piped());
        let mut tool = command
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .expect("the tool runs");
        let mut stdin = tool.stdin.take().expect("a pipe");
        writeln!(stdin, "{line}").expect("the tool reads");
        drop(stdin);
        tool.wait_with_output().expect("the tool ends")
    }

    /// Runs the operator's tool on a terminal until the caller ends the returned process. The terminal output is streamed to
    /// `output_file`.
    ///
    /// # Panics
    /// When the tool cannot be started.
    #[must_use]
    pub fn tool_on_terminal(&self, arguments: &str, output_file: &Path) -> Child {
        let tool = Programs::under_test().tool.display();
        let command = format!("exec '{tool}' --dir '{}' {arguments}", self.dir.display());
        let mut script = Command::new("script");
        script
            .args(["--quiet", "--flush", "--command", &command])
            .arg(output_file);
        script.env("TERM", "xterm").stdin(Stdio::null()).stdout(Stdio::null());
        script.spawn().expect("script runs")
    }

    /// Returns the JSON output of `holdfast status` and its exit code.
    ///
    /// # Panics
    /// When the output is not JSON.
    #[must_use]
    pub fn status(&self) -> (Value, Option<i32>) {
        let output = self.tool(&["status", "--json"]);
        let status = serde_json::from_slice(&output.stdout)
            .unwrap_or_else(|error| panic!("{error}: {}", String::from_utf8_lossy(&output.stderr)));
        (status, output.status.code())
    }

    pub(super) fn tool_command(&self) -> Command {
        self.tool_command_of(Programs::under_test())
    }

    /// The tool of any release, set up for this cluster.
    pub(crate) fn tool_command_of(&self, release: &Programs) -> Command {
        let mut command = Command::new(&release.tool);
        command.arg("--dir").arg(&self.dir);
        command
    }
}

/// Whether status says that a replica cannot be rebuilt, or that its copy has paused, for lack of space.
#[must_use]
pub fn reports_lack_of_space(status: &Value) -> bool {
    let problems = status["problems"].to_string();
    problems.contains("cannot be rebuilt: the shelves lack space for about") || problems.contains(" lacks about ")
}

/// Judges a group in the status of a cluster of this many nodes.
pub fn is_fully_replicated(group: &Value, nodes: usize) -> bool {
    let replicas = group["replicas"].as_array().expect("a list");
    let count = |state: &str| replicas.iter().filter(|replica| replica["state"] == state).count();
    let voters = count("leader") + count("follower");
    let has_all = if group["group"] == 0 && nodes > VOTERS {
        voters >= VOTERS && voters + count("learner") == replicas.len()
    } else {
        voters == VOTERS && replicas.len() == VOTERS
    };
    has_all && group["leader"].is_string() && group["is_changing"] == false
}
