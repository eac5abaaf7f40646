//! The worker that keeps the node's tree up to date with the local replica of the directory.
//!
//! The pages of a listing come from different moments. Each record is whole, and one that did not change is never missed, so the
//! tree is served even if the directory changed meanwhile. It carries the version from before the first page, so that change
//! causes an update. No read of one update is older than an earlier one, or a listed change could be missed until the next load.

use std::sync::Arc;
use std::time::Duration;

use cluster_directory::limits::{CACHED_ACCOUNTS_MAX, PEOPLE_CHANGES_MAX};
use cluster_directory::{Directory, PeopleChange, Read, TrackModifications, TrackPeople};
use futures::future::BoxFuture;
use ldap_tree::Tree;
use mail_model::Level;
use node_base::clock::now_ms;
use node_base::poll::next_poll;
use node_base::worker::Worker;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, sleep};

use crate::context::{LdapContext, TreeState};
use crate::limits::{IMPORT_CHECK_INTERVAL, RELOAD_PAUSE_FACTOR, RELOAD_PAUSE_MAX, TREE_POLL_INTERVAL};
use crate::load::{Baseline, Loaded};
use crate::update::{Update, changes_after};

/// Loads the tree, and updates it when persons, teams or applications change, or an end date passes.
pub struct LdapFollower(pub Arc<LdapContext>);

/// What the follower knows about the current tree.
#[derive(Default)]
struct Served {
    version: Option<u64>,
    next_expiry_ms: Option<u64>,
    /// The directory's last listed change from before the tree was read.
    last_change: Option<PeopleChange>,
    baseline: Baseline,
    /// Whether the directory is known to record the times of changes.
    is_tracked: bool,
}

impl Worker for LdapFollower {
    const NAME: &'static str = "ldap";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let mut served = Served::default();
            loop {
                let pause = match self.refresh(&mut served).await {
                    Ok(load_time) => load_time * RELOAD_PAUSE_FACTOR,
                    Err(error) => {
                        tracing::debug!(%error, "failed to load the LDAP entries, will retry");
                        metrics::counter!("holdfast_ldap_loads_total", "result" => "failed").increment(1);
                        TREE_POLL_INTERVAL
                    }
                };
                let deadline = Instant::now() + RELOAD_PAUSE_MAX;
                if pause.is_zero() {
                    next_poll(TREE_POLL_INTERVAL).await
                } else {
                    sleep(pause.clamp(TREE_POLL_INTERVAL, RELOAD_PAUSE_MAX)).await
                }
                // A small tree is cheap enough to follow an import.
                if pause > IMPORT_CHECK_INTERVAL {
                    Box::pin(self.wait_for_end_of_import(served.last_change, deadline)).await;
                }
            }
        })
    }
}

impl LdapFollower {
    /// Waits while people change so fast that a new tree would be outdated at once, but not beyond `deadline`.
    async fn wait_for_end_of_import(&self, mut seen: Option<PeopleChange>, deadline: Instant) {
        while Instant::now() + IMPORT_CHECK_INTERVAL <= deadline {
            let changes = self.0.directory.people_changes(Read::Local).await.unwrap_or_default();
            if !has_overflowed(&changes, seen) {
                return;
            }
            seen = changes.last().copied();
            sleep(IMPORT_CHECK_INTERVAL).await;
        }
    }

    /// Replaces the tree if it is outdated, and returns how long that took. After an error the old tree stays.
    async fn refresh(&self, served: &mut Served) -> anyhow::Result<Duration> {
        let (directory, state) = (&self.0.directory.monotonic(), &self.0.state);
        if self.0.loaded_tree().is_err() && directory.level(Read::Local).await? < Level::LDAP {
            state.send_replace(TreeState::BelowLevel);
            return Ok(Duration::ZERO);
        }
        let version = directory.people_version(Read::Local).await?;
        let now_ms = now_ms();
        let has_expired = served.next_expiry_ms.is_some_and(|expiry_ms| now_ms >= expiry_ms);
        if served.version == Some(version) && !has_expired {
            // This comes after the first load, which must not wait for a quorum.
            self.start_tracking(served).await?;
            return Ok(Duration::ZERO);
        }
        if self.0.loaded_tree().is_err() {
            state.send_replace(TreeState::Loading);
        }
        let start = Instant::now();
        let changes = directory.people_changes(Read::Local).await?;
        let mut updated = None;
        if !has_expired {
            updated = Box::pin(self.update(directory, served, &changes, now_ms)).await?;
        }
        let tree = match updated {
            Some(tree) => tree,
            None => Box::pin(self.load(directory, served, now_ms)).await?,
        };
        self.report(&tree);
        state.send_replace(TreeState::Loaded(Arc::new(tree)));
        self.0.loaded_version.send_replace(version);
        served.version = Some(version);
        served.last_change = changes.last().copied();
        served.is_tracked = false;
        let version_after = directory.people_version(Read::Local).await;
        served.baseline.is_snapshot = version_after.is_ok_and(|after| after == version);
        Ok(start.elapsed())
    }

    /// The current tree with the changes since it was read; `None` if it must be loaded again.
    async fn update(
        &self,
        directory: &Directory,
        served: &mut Served,
        changes: &[PeopleChange],
        now_ms: u64,
    ) -> anyhow::Result<Option<Tree>> {
        let Ok(tree) = self.0.loaded_tree() else {
            return Ok(None);
        };
        let listed = changes_after(changes, served.last_change);
        let Some(update) = Update::read(directory, &mut served.baseline, listed, now_ms).await? else {
            return Ok(None);
        };
        // The baseline is now ahead of the tree. Unless the tree follows, only a load may use it.
        let recorded = served.baseline.changes.take();
        // At the limit, only a load knows which accounts are left out.
        if tree.counts()[0] + tree.omitted().len() + update.accounts.len() >= CACHED_ACCOUNTS_MAX {
            return Ok(None);
        }
        tracing::debug!(
            accounts = update.accounts.len(),
            has_scanned = update.has_scanned,
            "updating the LDAP entries"
        );
        served.next_expiry_ms = served.next_expiry_ms.into_iter().chain(update.next_expiry_ms).min();
        let layout = self.0.layout.clone();
        let updated = spawn_blocking(move || tree.updated(&layout, &update.accounts, &update.contents)).await?;
        served.baseline.changes = recorded.filter(|_| updated.is_some());
        Ok(updated)
    }

    async fn load(&self, directory: &Directory, served: &mut Served, now_ms: u64) -> anyhow::Result<Tree> {
        served.baseline.changes = None;
        let loaded = Loaded::read(directory, now_ms).await?;
        let (layout, next_expiry_ms) = (self.0.layout.clone(), loaded.next_expiry_ms);
        let old = std::mem::take(&mut served.baseline);
        let build = move || {
            let (contents, baseline) = loaded.into_contents(&old.times);
            drop(old);
            (Tree::build(&layout, &contents), baseline)
        };
        let (tree, baseline) = spawn_blocking(build).await?;
        served.baseline = baseline;
        served.next_expiry_ms = next_expiry_ms;
        Ok(tree)
    }

    /// Makes the directory record its version, and the times of changes once its level allows that.
    async fn start_tracking(&self, served: &mut Served) -> anyhow::Result<()> {
        let directory = &self.0.directory;
        if served.version == Some(0) {
            directory.change(TrackPeople {}).await?;
        }
        if !served.is_tracked && directory.level(Read::Local).await? >= Level::POSIX_ACCOUNTS {
            served.is_tracked = directory.tracked_since(Read::Local).await?.is_some();
            if !served.is_tracked {
                directory.change(TrackModifications {}).await?;
            }
        }
        Ok(())
    }

    fn report(&self, tree: &Tree) {
        metrics::counter!("holdfast_ldap_loads_total", "result" => "ok").increment(1);
        let [persons, teams, applications] = tree.counts();
        let omitted = tree.omitted();
        for (kind, count) in [
            ("person", persons),
            ("team", teams),
            ("application", applications),
            ("omitted", omitted.len()),
        ] {
            metrics::gauge!("holdfast_ldap_entries", "kind" => kind).set(count as f64);
        }
        if let Some(name) = omitted.last()
            && !self.0.loaded_tree().is_ok_and(|old| old.omitted() == omitted)
        {
            tracing::warn!(
                name,
                count = omitted.len(),
                "LDAP omits entries whose names match those of older entries"
            );
        }
    }
}

/// Whether there were more changes after `seen` than the directory lists.
pub fn has_overflowed(changes: &[PeopleChange], seen: Option<PeopleChange>) -> bool {
    changes.len() >= PEOPLE_CHANGES_MAX && changes_after(changes, seen).is_none()
}
