//! The search index of a Holdfast cluster: its status, waiting for it, and switching it off. Other servers and older builds have
//! none, so there is nothing to wait for.

use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use serde_json::Value;

use super::{Server, holdfast};
use crate::limits::{
    INDEX_POLL_INTERVAL, INDEX_PROGRESS_INTERVAL, INDEX_QUEUE_DELAY, INDEX_REBUILD_DELAY, INDEX_TIMEOUT, POLL_INTERVAL,
};

/// The state of the index at all nodes together.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct IndexStatus {
    /// Whether any node indexes.
    pub(crate) is_enabled: bool,
    /// Whether any node has not finished its pass over all accounts.
    is_checking: bool,
    waiting_accounts: u64,
    waiting_messages: u64,
    /// The size of the index on the shelf that has most of it. Every shelf here has all mail, so this is one copy.
    bytes: u64,
}

impl IndexStatus {
    fn parse(output: &Value) -> Option<Self> {
        let mut status = Self::default();
        for node in output["nodes"].as_array()? {
            status.is_enabled |= node["is_enabled"].as_bool()?;
            status.is_checking |= node["is_checking"].as_bool()?;
            status.waiting_accounts += node["waiting_accounts"].as_u64()?;
            status.waiting_messages += node["waiting_messages"].as_u64()?;
            for shelf in node["shelves"].as_array()? {
                status.bytes = status.bytes.max(shelf["bytes"].as_u64().unwrap_or(0));
            }
        }
        Some(status)
    }

    fn is_idle(&self) -> bool {
        !self.is_checking && self.waiting_accounts == 0
    }
}

impl Server {
    /// Returns the state of the index. A server without `holdfast index` has one that is not enabled.
    pub(crate) fn index_status(&self) -> anyhow::Result<IndexStatus> {
        let Some(output) = self.launcher.index_status()? else {
            return Ok(IndexStatus::default());
        };
        IndexStatus::parse(&output).with_context(|| format!("read the index status of {}: {output}", self.name))
    }

    /// Waits until no account waits for indexing, and returns the CPU time that the server used for that. Must follow
    /// [`Server::settle_cpu`], which takes most of the time that a node needs to queue a change.
    pub(crate) fn finish_indexing(&self) -> anyhow::Result<Duration> {
        if !self.is_holdfast() {
            return Ok(Duration::ZERO);
        }
        let before = self.cpu()?;
        sleep(INDEX_QUEUE_DELAY.saturating_sub(POLL_INTERVAL));
        if !self.wait_for_index(|status| status.waiting_accounts == 0)? {
            return Ok(Duration::ZERO);
        }
        Ok(self.settle_cpu()?.saturating_sub(before))
    }

    /// Returns the size of one copy of the index. A node knows it only after its pass over all accounts, so this waits for that.
    pub(crate) fn index_bytes(&self) -> anyhow::Result<u64> {
        self.wait_for_index(IndexStatus::is_idle)?;
        Ok(self.index_status()?.bytes)
    }

    /// Deletes the index and waits until it is complete again. Returns the CPU time that the server used meanwhile.
    pub(crate) fn rebuild_index(&self) -> anyhow::Result<Duration> {
        self.wait_for_index(IndexStatus::is_idle)?;
        let before = self.cpu()?;
        self.run_tool(&["index", "rebuild", "--all"])?;
        sleep(INDEX_REBUILD_DELAY);
        self.wait_for_index(IndexStatus::is_idle)?;
        Ok(self.cpu()?.saturating_sub(before))
    }

    /// Restarts the cluster with `search_index = false`, which also applies to later starts.
    pub(crate) fn restart_without_index(&mut self) -> anyhow::Result<()> {
        // An older build would refuse the key.
        if self.index_status()?.is_enabled {
            holdfast::add_cluster_setting(&self.dir, "search_index = false")?;
        }
        self.restart(false)?;
        ensure!(!self.index_status()?.is_enabled, "{} still has its index", self.name);
        Ok(())
    }

    /// Polls until `is_done`. Returns whether it had to wait.
    fn wait_for_index(&self, is_done: impl Fn(&IndexStatus) -> bool) -> anyhow::Result<bool> {
        let (started, mut reported_at, mut has_waited) = (Instant::now(), Instant::now(), false);
        loop {
            let status = self.index_status()?;
            if !status.is_enabled || is_done(&status) {
                return Ok(has_waited);
            }
            ensure!(
                started.elapsed() < INDEX_TIMEOUT,
                "timed out waiting for the index of {}: {status:?}",
                self.name
            );
            if reported_at.elapsed() >= INDEX_PROGRESS_INTERVAL {
                eprintln!(
                    "{}: {} messages of {} accounts wait for indexing",
                    self.name, status.waiting_messages, status.waiting_accounts
                );
                reported_at = Instant::now();
            }
            has_waited = true;
            sleep(INDEX_POLL_INTERVAL);
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn status_adds_up_the_backlog_and_counts_one_copy() {
        let node = |waiting: u64, bytes: u64| {
            json!({"is_enabled": true, "is_checking": false, "waiting_accounts": waiting, "waiting_messages": 40,
                   "shelves": [{"bytes": bytes}]})
        };
        let status = IndexStatus::parse(&json!({"nodes": [node(1, 700), node(2, 500)]})).unwrap();
        assert_eq!((status.waiting_accounts, status.bytes), (3, 700));
        assert_eq!(IndexStatus::parse(&json!({"nodes": [{"node": "n1"}]})), None);
    }
}
