//! A cluster of `bench scale`: starting it, importing its accounts, and running programs with a timeout.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{BufWriter, Write};
use std::path::PathBuf;
use std::process::Command;
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use cluster_config::demo::{DemoShape, cluster_file};
use serde_json::Value;
use tempfile::TempDir;
use tokio::runtime::Runtime;
use tokio::time::timeout;

use crate::limits::{POLL_INTERVAL, SCALE_COMMAND_TIMEOUT, SCALE_FIRST_ACCOUNTS, START_TIMEOUT};
use crate::server::{Build, Server, StopMode, Topology};
use crate::turns;

/// The password `demo`, as OpenLDAP stores it. The first login replaces this hash.
const PASSWORD_HASH: &str = "{SSHA}fRZiPyi7g5/ybSo+P/cOnxzut2Job2xkZmFzdA==";
/// The accounts that the demo creates. `user1` is an administrator in the console.
const DEMO_ACCOUNTS: usize = 2;
/// With this base port, even an added node has its ports below those of clients.
const BASE_PORT: u16 = 0;
/// The exit statuses of `holdfast status` when the cluster has answered.
const STATUS_CODES: &[i32] = &[0, 3, 4];

/// A running cluster with one shelf for each node, and without the demo, which polls its nodes.
pub(super) struct Site {
    pub(super) server: Server,
    pub(super) runtime: Runtime,
    /// The number of mail groups.
    pub(super) groups: u32,
    /// The accounts are `user1` up to this number.
    pub(super) accounts: u64,
    /// One of the first accounts for each group that has any of them.
    pub(super) account_of_group: BTreeMap<u64, usize>,
    temp_dir: TempDir,
}

impl Site {
    /// Starts a cluster with [`SCALE_FIRST_ACCOUNTS`].
    pub(super) fn start(temp_dir: TempDir, nodes: u16, groups: u16) -> anyhow::Result<Self> {
        let dir = temp_dir.path().join("holdfast");
        // Older demos write no file with more than nine nodes, but they run one.
        let text = cluster_file(&DemoShape {
            nodes,
            shelves: 1,
            groups: groups.into(),
            base_port: BASE_PORT,
        })?;
        fs::create_dir(&dir)
            .and_then(|()| fs::write(dir.join("cluster.toml"), text))
            .context("write the cluster file")?;
        let topology = Topology {
            nodes,
            shelves: 1,
            groups,
            base_port: BASE_PORT,
        };
        let mut site = Self {
            server: Server::holdfast_with_accounts(&dir, topology, &Build::under_test()?, DEMO_ACCOUNTS)?,
            runtime: turns::runtime()?,
            groups: groups.into(),
            accounts: DEMO_ACCOUNTS as u64,
            account_of_group: BTreeMap::new(),
            temp_dir,
        };
        // As in a new cluster. The demo's range would be used up by a million accounts.
        site.json(&["posix", "set", "--range", "none"], &[0])?;
        site.import(SCALE_FIRST_ACCOUNTS, START_TIMEOUT)?;
        let listed = site.json(&["account", "list"], &[0])?;
        let accounts = listed.as_array().context("account list printed no array")?;
        site.account_of_group = accounts.iter().filter_map(group_and_number).collect();
        site.server.halt(StopMode::Graceful)?;
        site.server.launch()?;
        site.wait_until_all_run()?;
        Ok(site)
    }

    /// The path of a temporary file.
    pub(super) fn file(&self, name: &str) -> PathBuf {
        self.temp_dir.path().join(name)
    }

    /// Imports the accounts up to number `last` from one file. Returns the accounts per second.
    pub(super) fn import(&mut self, last: u64, limit: Duration) -> anyhow::Result<f64> {
        let path = self.file("people.csv");
        let mut file = BufWriter::new(File::create(&path).context("create the file of accounts")?);
        writeln!(file, "address,name,password hash")?;
        for number in self.accounts + 1..=last {
            writeln!(file, "user{number}@demo.test,Person Number{number},{PASSWORD_HASH}")?;
        }
        file.flush()?;
        let mut import = self.server.tool(&["account", "import", "--quiet"])?;
        import.arg(&path);
        let started = Instant::now();
        self.run_for(limit, import, &[0])?;
        let rate = (last - self.accounts) as f64 / started.elapsed().as_secs_f64();
        self.accounts = last;
        Ok(rate)
    }

    /// Runs a program that must exit with one of `codes`, and returns its output.
    pub(super) fn run(&self, command: Command, codes: &[i32]) -> anyhow::Result<Vec<u8>> {
        self.run_for(SCALE_COMMAND_TIMEOUT, command, codes)
    }

    fn run_for(&self, limit: Duration, command: Command, codes: &[i32]) -> anyhow::Result<Vec<u8>> {
        let line = format!("{command:?}");
        let mut command = tokio::process::Command::from(command);
        command.kill_on_drop(true);
        let output = self.runtime.block_on(async { timeout(limit, command.output()).await });
        let output = output.with_context(|| format!("{line} took over {} s", limit.as_secs()))?;
        let output = output.with_context(|| format!("run {line}"))?;
        ensure!(
            output.status.code().is_some_and(|code| codes.contains(&code)),
            "{line}: {}: {}",
            output.status,
            String::from_utf8_lossy(&output.stderr)
        );
        Ok(output.stdout)
    }

    /// Returns the output of `holdfast --json` with these arguments.
    pub(super) fn json(&self, arguments: &[&str], codes: &[i32]) -> anyhow::Result<Value> {
        let mut command = self.server.tool(arguments)?;
        command.arg("--json");
        serde_json::from_slice(&self.run(command, codes)?).context("parse the tool's output")
    }

    pub(super) fn status(&self) -> anyhow::Result<Value> {
        self.json(&["status"], STATUS_CODES)
    }

    /// Waits until every node is up and every group has a leader.
    pub(super) fn wait_until_all_run(&self) -> anyhow::Result<()> {
        let all = |list: &Value, holds: fn(&Value) -> bool| list.as_array().is_some_and(|list| list.iter().all(holds));
        poll("every node is up and every group has a leader", || {
            let status = self.status()?;
            Ok(all(&status["nodes"], |node| node["state"] == "up")
                && all(&status["groups"], |group| group["leader"].is_string()))
        })
    }
}

impl Drop for Site {
    fn drop(&mut self) {
        // Nothing needs the data, and nodes that stop one by one would wait for each other.
        if let Err(error) = self.server.halt(StopMode::Killed) {
            eprintln!("bench: {error:#}");
        }
    }
}

/// Polls for at most [`START_TIMEOUT`] until `condition` holds. An error counts as not yet.
pub(super) fn poll(condition: &str, holds: impl Fn() -> anyhow::Result<bool>) -> anyhow::Result<()> {
    let deadline = Instant::now() + START_TIMEOUT;
    loop {
        let outcome = holds();
        if matches!(outcome, Ok(true)) {
            return Ok(());
        }
        ensure!(
            Instant::now() < deadline,
            "timed out waiting until {condition}: {outcome:?}"
        );
        sleep(POLL_INTERVAL);
    }
}

/// Reads a row of `holdfast account list`.
fn group_and_number(account: &Value) -> Option<(u64, usize)> {
    let (user, _) = account["addresses"][0].as_str()?.split_once('@')?;
    Some((account["group"].as_u64()?, user.strip_prefix("user")?.parse().ok()?))
}
