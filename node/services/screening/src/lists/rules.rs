//! The rules of the site and its users: a node's cached copy of the directory's rows, and the hits that it reports back.
//!
//! Invariants
//! - A message causes neither a read of the directory nor an entry in its log. Hits are reported to the directory every
//!   [`HITS_REPORT_INTERVAL`], all in one log entry.
//! - A hit is counted at most once. Hits are lost if their report fails or their node crashes.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use cluster_directory::limits::LIST_HITS_BATCH_MAX;
use cluster_directory::{CountListHits, Directory, ListRules, ListSelector, Part, Read, RuleName, Unavailable};
use futures::future::BoxFuture;
use mail_model::{AccountId, Level};
use node_base::directory_follower::DirectoryFollower;
use node_base::replicator::NodeReplicator;
use node_base::worker::Worker;
use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout};

use super::Pattern;
use super::limits::HITS_REPORT_INTERVAL;
use super::table::{Entry, Table};
use crate::Screening;

/// A snapshot of all lists of the directory.
pub struct Tables {
    /// The number of changes to the lists at the time of the snapshot.
    pub(super) change_count: u64,
    /// The table of each owner. The key `None` is the site. No table is empty.
    pub(super) by_owner: HashMap<Option<AccountId>, Table>,
    /// The domains above those that the site's rules name.
    pub(super) site_parent_domains: HashSet<String>,
}

impl Tables {
    pub(super) fn new(change_count: u64, by_owner: HashMap<Option<AccountId>, Table>) -> Self {
        let site_parent_domains = by_owner.get(&None).map(Table::parent_domains).unwrap_or_default();
        Self {
            change_count,
            by_owner,
            site_parent_domains,
        }
    }
}

/// A node's cache of the rules, and their unreported hits.
#[derive(Default)]
pub struct Rules {
    /// `None` before the first read.
    cache: watch::Sender<Option<Arc<Tables>>>,
    /// Only one task refreshes at a time, so that an older copy never replaces a newer one.
    refresh_lock: tokio::sync::Mutex<()>,
    /// The hits that are not reported yet.
    hits: Mutex<HashMap<RuleName, u64>>,
}

impl Rules {
    /// Whether the cache is loaded and contains no rule.
    pub(super) fn is_empty(&self) -> bool {
        self.cache
            .borrow()
            .as_ref()
            .is_some_and(|tables| tables.by_owner.is_empty())
    }

    /// Returns the cached rules. The first message after startup may have to load them.
    pub(super) async fn current(&self, directory: &Directory) -> Result<Arc<Tables>, Unavailable> {
        let cached = self.cache.borrow().clone();
        match cached {
            Some(tables) => Ok(tables),
            None => self.refresh(directory).await,
        }
    }

    /// Reads the rules again if they have changed.
    pub async fn refresh(&self, directory: &Directory) -> Result<Arc<Tables>, Unavailable> {
        let _refresh_guard = self.refresh_lock.lock().await;
        let changes = if directory.level(Read::Local).await? >= Level::SCREENING {
            directory.list_changes(Read::Local).await?
        } else {
            0
        };
        if let Some(cached) = self
            .cache
            .borrow()
            .clone()
            .filter(|cached| cached.change_count == changes)
        {
            return Ok(cached);
        }
        let all_rules = match changes {
            0 => ListRules::default(),
            _ => directory.list_rules(ListSelector::All, Read::Local).await?,
        };
        let mut by_owner: HashMap<_, Table> = HashMap::new();
        for (name, rule) in all_rules.rules {
            let (effect, expires_ms) = (rule.terms.effect, rule.terms.expires_ms);
            match name.pattern.parse() {
                Ok(pattern) => by_owner
                    .entry(name.owner)
                    .or_default()
                    .insert(pattern, Entry { effect, expires_ms }),
                Err(error) => tracing::warn!(%error, "failed to parse a list rule, it matches nothing"),
            }
            // Yield, because there may be a hundred thousand rules.
            tokio::task::consume_budget().await;
        }
        let tables = Arc::new(Tables::new(all_rules.changes, by_owner));
        self.cache.send_replace(Some(tables.clone()));
        Ok(tables)
    }

    /// Counts a hit for a rule that decided a message.
    pub(super) fn record_hit(&self, owner: Option<AccountId>, pattern: &Pattern) {
        let pattern = pattern.to_string();
        let mut hits = self.hits.lock();
        *hits.entry(RuleName { owner, pattern }).or_default() += 1;
    }

    /// Reports the hits since the last report to the directory.
    pub async fn report_hits(&self, directory: &Directory) {
        let hits = Vec::from_iter(self.hits.lock().drain());
        for hits in hits.chunks(LIST_HITS_BATCH_MAX).map(<[_]>::to_vec) {
            if let Err(error) = directory.change(CountListHits { hits }).await {
                return tracing::debug!(%error, "failed to report rule hits, some may not be counted");
            }
        }
    }
}

/// The worker that keeps the rule cache up to date, and reports the hits.
pub struct RuleFollower(pub Screening, pub Directory, pub NodeReplicator);

impl Worker for RuleFollower {
    const NAME: &'static str = "lists";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let Self(screening, directory, replicator) = self;
            let rules = &screening.lists().rules;
            let follow = async {
                let mut follower = DirectoryFollower::new(replicator, directory, &[Part::Rules]);
                loop {
                    let start = Instant::now();
                    if let Err(error) = rules.refresh(directory).await {
                        tracing::debug!(%error, "failed to read the lists from the directory, will retry");
                    }
                    // Sleep as long as the refresh took, so that a script that keeps adding rules uses at most half of a CPU core.
                    sleep(start.elapsed()).await;
                    let _ = timeout(HITS_REPORT_INTERVAL, follower.changed()).await;
                }
            };
            let report = async {
                loop {
                    sleep(HITS_REPORT_INTERVAL).await;
                    rules.report_hits(directory).await;
                }
            };
            tokio::join!(follow, report);
        })
    }
}
