//! Background work for the deleted mail that undelete retains (DESIGN M15). Every node follows the policy. In the groups that it
//! leads, a node purges that mail when the retention period ends, or earlier when the groups' voters run low on space.
//!
//! Invariants
//! - Mail expires only on a fresh read of the policy. The local copy only selects candidates.
//! - Mail expires only in a group that has all holds of its accounts.
//! - A round that frees space purges one portion. The disks show the freed space before the next round.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use cluster_config::admin::group_list;
use cluster_config::limits::UNDELETE_DAYS_DEFAULT;
use cluster_directory::{Directory, HoldsVersion, Policy, Read, Subject, Unavailable};
use futures::future::BoxFuture;
use inspect::amounts::bytes;
use mail_model::{AccountId, GroupId};
use mailstore::Mailstore;
use mailstore::command::{PurgeDeleted, PurgeOutcome};
use mailstore::limits::SWEEP_INTERVAL;
use membership::context::NodeContext;
use membership::limits::SPACE_CHECK_INTERVAL;
use metrics::counter;
use node_base::clock::now_ms;
use node_base::events::EventKind;
use node_base::limits::DROP_REPORT_INTERVAL;
use node_base::poll::next_poll;
use node_base::worker::Worker;
use tokio::time::{Instant, sleep};

use crate::holds::compare_groups;
use crate::limits::{SPACE_PURGE_BYTES_MAX, SPACE_PURGE_INTERVAL, SPACE_PURGE_PERMILLE, UNDELETE_POLICY_POLL_INTERVAL};

/// The values of the label `reason` of `holdfast_deleted_dropped_total`.
pub const DROP_REASONS: [&str; 2] = [REASON_AGE, REASON_SPACE];
const REASON_AGE: &str = "age";
const REASON_SPACE: &str = "room";

/// The number of days for which a policy retains deleted mail.
pub fn undelete_days(policy: &Policy) -> u32 {
    policy.undelete_days.unwrap_or(UNDELETE_DAYS_DEFAULT)
}

/// The address of each person who has deleted something in another's account, to show it in that account's undelete.
///
/// # Errors
/// When the directory cannot answer.
pub async fn deleter_names(
    directory: &Directory,
    people: BTreeSet<AccountId>,
) -> Result<BTreeMap<AccountId, String>, Unavailable> {
    let mut names = BTreeMap::new();
    for id in people {
        let record = directory.account(id, Read::Local).await?;
        let address = record.and_then(|record| record.primary().map(ToString::to_string));
        names.insert(id, address.unwrap_or_else(|| format!("removed account {id}")));
    }
    Ok(names)
}

/// The worker that purges deleted mail, by age or to free space.
pub struct DeletedMailWorker {
    /// The store from which deleted mail is purged.
    pub store: Mailstore,
    /// The source of the policy for deleted mail.
    pub directory: Directory,
    /// Tells which of the groups that this node leads are low on space.
    pub local: Arc<NodeContext>,
}

impl Worker for DeletedMailWorker {
    const NAME: &'static str = "deleted-mail";

    /// Runs forever. Cancel safe: a proposed entry either takes effect completely or not at all.
    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            tokio::join!(self.follow_policy(), self.expire_by_age(), self.free_space());
        })
    }
}

impl DeletedMailWorker {
    async fn follow_policy(&self) {
        loop {
            if let Ok(policy) = self.directory.policy(Read::Local).await {
                self.store.set_retain_deleted(undelete_days(&policy) > 0);
            }
            next_poll(UNDELETE_POLICY_POLL_INTERVAL).await;
        }
    }

    async fn expire_by_age(&self) {
        let mut compared = ComparedHolds::new();
        loop {
            sleep(SWEEP_INTERVAL).await;
            if let Err(error) = purge_expired(&self.store, &self.directory, &mut compared, now_ms()).await {
                tracing::debug!(%error, "failed to check for expired deleted mail, will retry");
            }
        }
    }

    async fn free_space(&self) {
        let (mut unreported, mut reported_at) = (UnreportedPurges::default(), None::<Instant>);
        loop {
            let low_space_groups = self.local.replicator.led_groups_low_on_space();
            let mut pause = SPACE_CHECK_INTERVAL;
            if !low_space_groups.is_empty() {
                let shelves = self.local.shelf_rows();
                let shelves = shelves.iter().filter_map(|shelf| shelf.total_bytes);
                let portion = bytes_per_round(shelves, self.local.replica_rows().len());
                if unreported
                    .purge_to_free_space(&self.store, &low_space_groups, portion)
                    .await
                {
                    pause = SPACE_PURGE_INTERVAL;
                }
            }
            if !unreported.groups.is_empty() && reported_at.is_none_or(|at| at.elapsed() >= DROP_REPORT_INTERVAL) {
                let text = std::mem::take(&mut unreported).to_text();
                let subject = Subject::Node(self.local.id);
                self.local.journal.record(EventKind::DeletedDropped, subject, text);
                reported_at = Some(Instant::now());
            }
            sleep(pause).await;
        }
    }
}

/// The version of the holds that each group is known to have.
type ComparedHolds = BTreeMap<GroupId, HoldsVersion>;

/// Purges deleted mail and cards that are older than the policy allows. The local clock only avoids needless proposals: groups
/// decide by the timestamps in their logs.
async fn purge_expired(
    store: &Mailstore,
    directory: &Directory,
    compared: &mut ComparedHolds,
    now_ms: u64,
) -> Result<(), Unavailable> {
    let retention_ms_of = |policy: Policy| u64::from(undelete_days(&policy)) * 86_400_000;
    let cutoff_ms = now_ms.saturating_sub(retention_ms_of(directory.policy(Read::Local).await?));
    for group in store.led_groups() {
        let is_expired = |oldest| matches!(oldest, Ok(Some(oldest_ms)) if oldest_ms <= cutoff_ms);
        if is_expired(store.oldest_deleted_ms(group).await) || is_expired(store.oldest_deleted_item_ms(group).await) {
            let command = PurgeDeleted {
                retention_ms: retention_ms_of(directory.policy(Read::Fresh).await?),
                target_bytes: None,
            };
            let holds = directory.holds_version(Read::Fresh).await?;
            if holds.is_in_use() && compared.get(&group) != Some(&holds) {
                let comparison = compare_groups(directory, store, &[group]).await?;
                if !comparison.pending.is_empty() {
                    continue;
                }
                compared.insert(group, holds);
            }
            purge_deleted(store, group, command, REASON_AGE).await;
        }
    }
    Ok(())
}

async fn purge_deleted(store: &Mailstore, group: GroupId, command: PurgeDeleted, reason: &'static str) -> PurgeOutcome {
    let (purged, outcome) = store.purge_deleted(group, command).await;
    if let Err(error) = outcome {
        tracing::debug!(%group, %error, reason, "failed to purge deleted mail, will retry");
    }
    counter!("holdfast_deleted_dropped_total", "reason" => reason).increment(purged.messages);
    purged
}

/// The bytes that one group frees in a round. A node knows only the sizes of its own shelves, and assumes that they are typical.
fn bytes_per_round(shelves_bytes: impl Iterator<Item = u64>, replicas: usize) -> u64 {
    let per_shelf_bytes = shelves_bytes.map(|bytes| (bytes / 1_000 * SPACE_PURGE_PERMILLE).min(SPACE_PURGE_BYTES_MAX));
    (per_shelf_bytes.sum::<u64>() / replicas.max(1) as u64).max(1)
}

/// Totals of the mail purged to free space since the last event.
#[derive(Default)]
struct UnreportedPurges {
    groups: BTreeSet<u32>,
    messages: u64,
    freed_bytes: u64,
}

impl UnreportedPurges {
    /// Purges one portion in each of the groups. Returns whether any group had something to purge.
    async fn purge_to_free_space(&mut self, store: &Mailstore, groups: &[GroupId], portion_bytes: u64) -> bool {
        let messages_before = self.messages;
        for &group in groups {
            if matches!(store.oldest_deleted_ms(group).await, Ok(Some(_))) {
                let command = PurgeDeleted {
                    retention_ms: 0,
                    target_bytes: Some(portion_bytes),
                };
                let purged = purge_deleted(store, group, command, REASON_SPACE).await;
                self.groups.extend((purged.messages > 0).then_some(group.0));
                self.messages += purged.messages;
                self.freed_bytes += purged.freed_bytes;
            }
        }
        self.messages > messages_before
    }

    fn to_text(&self) -> String {
        format!(
            "shelves fill up, so the oldest deleted mail is dropped before its time (messages: {}, freed: {}) in {}",
            self.messages,
            bytes(self.freed_bytes),
            group_list(self.groups.iter().copied())
        )
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use cluster_directory::testing::Replica as DirectoryReplica;
    use cluster_directory::{AddHold, HoldScope, PolicyChange, SetPolicy};
    use mail_model::{CollectionId, Level};
    use mailstore::Account;
    use mailstore::command::{CollectionOperation, ItemCondition, PutItem};
    use mailstore::front::{DeletedFilter, Freshness};
    use mailstore::record::ItemPlace;
    use mailstore::testing::{ANN, Cluster, ONE, TWO, name};

    use super::*;

    /// A cluster in which Ann has deleted a folder with one message of 1,000 bytes on each of five days, most recently a day ago.
    async fn with_five_days() -> (Cluster, Account) {
        let cluster = Cluster::new(&[ONE]);
        let ann = cluster.mailstore().account(ANN, ONE);
        ann.ensure(None).await.unwrap();
        for day in ["1", "2", "3", "4", "5"] {
            cluster.fill(&ann, ann.create(name(day)).await.unwrap(), 1, 1_000);
            ann.delete(name(day)).await.unwrap();
            cluster.advance_time(ONE, Duration::from_hours(24));
        }
        (cluster, ann)
    }

    async fn retained_mail(ann: &Account) -> String {
        let selection = ann.select_deleted(&DeletedFilter::default()).await.unwrap();
        selection.folders.iter().map(|folder| folder.name.as_str()).collect()
    }

    #[tokio::test]
    async fn shorter_retention_applies_but_wrong_clock_or_stale_policy_drops_no_more() {
        let (cluster, ann) = with_five_days().await;
        let mut directory_replica = DirectoryReplica::with_domain("a.org");
        directory_replica.memory.level = Level::MAX_SUPPORTED;
        let client = directory_replica.into_group();
        let directory = Directory::new(client.clone());
        let set = async |days| {
            let changes = vec![PolicyChange::UndeleteDays(days)];
            directory.change(SetPolicy { changes }).await.unwrap();
        };
        let retained_after_round = async || {
            let mut compared = ComparedHolds::new();
            purge_expired(cluster.mailstore(), &directory, &mut compared, u64::MAX)
                .await
                .unwrap();
            retained_mail(&ann).await
        };
        assert_eq!(retained_after_round().await, "12345");
        set(3).await;
        assert_eq!(retained_after_round().await, "45");
        set(0).await;
        client.inner().freeze_local_replica(GroupId::SYSTEM);
        set(2).await;
        assert_eq!(retained_after_round().await, "5");
        set(0).await;
        assert_eq!(retained_after_round().await, "");
        assert_eq!(cluster.live_blobs(ONE), 0);
    }

    #[tokio::test]
    async fn hold_reaches_the_group_before_deleted_mail_expires() {
        let mut replica = DirectoryReplica::with_domain_at("a.org", Level::HOLDS);
        let (cluster, id) = (Cluster::new(&[ONE, TWO]), replica.add_active_account("ann@a.org"));
        let ann = cluster.mailstore().account(id, replica.account(id).group);
        ann.ensure(None).await.unwrap();
        cluster.fill(&ann, ann.create(name("old")).await.unwrap(), 1, 1_000);
        ann.delete(name("old")).await.unwrap();
        cluster.advance_time(ann.group(), Duration::from_hours(24));
        let directory = Directory::new(replica.into_group());
        let hold = AddHold::legal("case", HoldScope::Account(id));
        directory.change(hold).await.unwrap();
        let changes = vec![PolicyChange::UndeleteDays(0)];
        directory.change(SetPolicy { changes }).await.unwrap();

        let mut compared = ComparedHolds::new();
        purge_expired(cluster.mailstore(), &directory, &mut compared, u64::MAX)
            .await
            .unwrap();
        assert_eq!(retained_mail(&ann).await, "");
        let status = ann.hold_status(Freshness::Latest).await.unwrap();
        assert_eq!(status.messages.messages, 1);
    }

    #[tokio::test]
    async fn low_space_round_drops_one_portion_of_the_oldest_mail_and_reports_it() {
        let (cluster, ann) = with_five_days().await;
        let mut unreported = UnreportedPurges::default();
        assert!(unreported.purge_to_free_space(cluster.mailstore(), &[ONE], 1_500).await);
        assert_eq!(retained_mail(&ann).await, "345");
        assert!(
            unreported
                .to_text()
                .ends_with("(messages: 2, freed: 1.9 KiB) in group 1")
        );
        assert!(unreported.purge_to_free_space(cluster.mailstore(), &[ONE], 9_000).await);
        let entries = cluster.groups.total().proposals;
        assert!(!unreported.purge_to_free_space(cluster.mailstore(), &[ONE], 9_000).await);
        assert_eq!(cluster.groups.total().proposals, entries, "nothing is left to drop");
    }

    #[tokio::test]
    async fn deleted_cards_expire_by_age_and_low_space_proposes_nothing_for_them() {
        let cluster = Cluster::new(&[ONE]);
        let (store, ann) = (cluster.mailstore(), cluster.mailstore().account(ANN, ONE));
        ann.ensure(None).await.unwrap();
        let (book, name, any) = (CollectionId::default(), "a.vcf".to_owned(), ItemCondition::default());
        let place = ItemPlace { collection: book, name };
        let put = PutItem::new(place.clone(), any.clone(), "a".to_owned(), "text".to_owned());
        let operations = vec![
            CollectionOperation::from(put),
            CollectionOperation::DeleteItem(place, any),
        ];
        ann.books().run_all(operations).await.unwrap();

        let entries = cluster.groups.total().proposals;
        assert!(
            !UnreportedPurges::default()
                .purge_to_free_space(store, &[ONE], 9_000)
                .await
        );
        assert_eq!(cluster.groups.total().proposals, entries);

        let directory = Directory::new(DirectoryReplica::with_domain("a.org").into_group());
        for (days, retained) in [(UNDELETE_DAYS_DEFAULT - 1, 1), (1, 0)] {
            cluster.advance_time(ONE, Duration::from_hours(24) * days);
            let mut compared = ComparedHolds::new();
            purge_expired(store, &directory, &mut compared, u64::MAX).await.unwrap();
            assert_eq!(ann.books().deleted_items(|_| ()).await.unwrap().len(), retained);
        }
    }

    #[test]
    fn all_groups_together_free_a_small_share_of_a_shelf() {
        assert_eq!(bytes_per_round([1_000_000_000; 2].into_iter(), 10), 1_000_000);
        assert_eq!(bytes_per_round([4 << 40].into_iter(), 16), SPACE_PURGE_BYTES_MAX / 16);
        assert_eq!(bytes_per_round(std::iter::empty(), 0), 1);
    }
}
