//! Erases the mail of removed accounts after the retention period, in the groups that this node leads.
//! `docs/developer/directory.md` describes the states.
//!
//! Invariants
//! - Nothing is erased before the directory has committed that the account cannot be restored. The local copy of the directory
//!   only selects candidates: the copy may be stale, and the account may be in use again.
//! - Every step may be repeated, by this node or by the next leader.
//! - A held account is skipped until its hold has ended.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use cluster_directory::{BeginErasure, ChangeError, Directory, EndErasure, Read, RemovedSummary, Unavailable};
use futures::future::BoxFuture;
use mail_model::{AccountId, GroupId};
use mailstore::limits::{SWEEP_INTERVAL, SWEEPS_PER_YIELD};
use mailstore::{Mailstore, StoreError};
use node_base::clock::now_ms;
use node_base::lock;
use node_base::worker::Worker;
use parking_lot::Mutex;

use crate::holds::blocks_erasure;

/// Why an erasure is deferred to the next round.
#[derive(Debug, thiserror::Error)]
pub enum EraseError {
    /// The directory refuses, or cannot be reached.
    #[error(transparent)]
    Directory(#[from] ChangeError),
    /// The directory cannot be read.
    #[error(transparent)]
    Unavailable(#[from] Unavailable),
    /// A group cannot be reached.
    #[error(transparent)]
    Group(#[from] StoreError),
    /// The [`ErasureCleanup`] is incomplete.
    #[error("{0}")]
    Cleanup(String),
}

/// Deletes what refers to an account outside its own group, such as its roles in mailing lists.
pub trait ErasureCleanup: Send + Sync {
    /// Runs after the mail is erased, and again in each round until it succeeds. The tombstone stays that long.
    fn clean_up<'a>(&'a self, removed: &'a RemovedSummary) -> BoxFuture<'a, Result<(), EraseError>>;
}

/// The worker that erases the mail of removed accounts.
pub struct Eraser {
    store: Mailstore,
    directory: Directory,
    retention_ms: u64,
    cleanup: Box<dyn ErasureCleanup>,
    /// The accounts whose mail is erased, and whose erasure waits for another group.
    waiting: Mutex<BTreeSet<AccountId>>,
}

impl Worker for Eraser {
    const NAME: &'static str = "eraser";

    /// Runs forever. Cancel safe: every step may be repeated.
    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let mut ticker = tokio::time::interval(SWEEP_INTERVAL);
            ticker.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
            loop {
                ticker.tick().await;
                if let Err(error) = self.run_round(now_ms()).await {
                    tracing::debug!(%error, "failed to list removed accounts, will retry");
                }
            }
        })
    }
}

impl Eraser {
    /// Works on whichever groups this node currently leads. The mail of a removed account is retained for `retention`.
    pub fn new(store: Mailstore, directory: Directory, retention: Duration, cleanup: Box<dyn ErasureCleanup>) -> Self {
        let retention_ms = u64::try_from(retention.as_millis()).unwrap_or(u64::MAX);
        Self {
            store,
            directory,
            retention_ms,
            cleanup,
            waiting: Mutex::default(),
        }
    }

    /// Completes every erasure that has begun, whichever node leads its group.
    ///
    /// # Errors
    /// The first error. The mail in the other groups is erased all the same.
    pub async fn finish_erasures(&self) -> Result<(), EraseError> {
        let (mut after, mut failed_groups, mut result) = (None, BTreeSet::new(), Ok(()));
        loop {
            let page = self.directory.removed_accounts(after, Read::Fresh).await?;
            for removed in page.rows.iter().filter(|removed| removed.record.is_erased) {
                let mut steps_left = usize::MAX;
                if failed_groups.contains(&removed.record.group) {
                    continue;
                }
                if let Err(error) = self.erase_mail(removed, &mut steps_left).await {
                    failed_groups.insert(removed.record.group);
                    result = result.and(Err(error));
                } else if result.is_ok() {
                    result = self.finish(removed).await;
                }
            }
            after = page.rows.last().map(|removed| removed.account);
            if !page.has_more {
                return result;
            }
        }
    }

    /// Runs one round over the removed accounts of all groups that this node leads.
    async fn run_round(&self, now_ms: u64) -> Result<(), Unavailable> {
        let led_groups = self.store.led_groups().into_iter();
        let mut steps: BTreeMap<GroupId, usize> = led_groups.map(|group| (group, SWEEPS_PER_YIELD)).collect();
        // Finishing needs all groups. If one is down, the round goes on with the mail of the other accounts.
        let (mut after, mut can_finish) = (None, true);
        while !steps.is_empty() {
            let page = self.directory.removed_accounts(after, Read::Local).await?;
            for removed in &page.rows {
                let (account, group) = (removed.account, removed.record.group);
                let Some(steps_left) = steps.get_mut(&group).filter(|_| self.is_due(removed, now_ms)) else {
                    continue;
                };
                if !can_finish && lock(&self.waiting).contains(&account) {
                    continue;
                }
                match blocks_erasure(&self.directory, &self.store, removed, now_ms).await {
                    Ok(false) => {}
                    Ok(true) => continue,
                    Err(error) => {
                        tracing::debug!(%account, %group, %error, "failed to read the hold of a removed account, will retry");
                        steps.remove(&group);
                        continue;
                    }
                }
                match self.erase_mail(removed, steps_left).await {
                    Ok(true) => {
                        lock(&self.waiting).insert(account);
                        if can_finish && let Err(error) = self.finish(removed).await {
                            tracing::info!(%account, %error, "failed to finish an erasure, will retry");
                            can_finish = false;
                        }
                    }
                    // The account was restored in the meantime, or must be retained longer according to the directory's log
                    // timestamps.
                    Ok(false) | Err(EraseError::Directory(ChangeError::Rejected(_))) => {}
                    Err(error) => {
                        tracing::debug!(%account, %group, %error, "failed to erase a removed account, will retry");
                        *steps_left = 0;
                    }
                }
                if *steps_left == 0 {
                    steps.remove(&group);
                }
            }
            after = page.rows.last().map(|removed| removed.account);
            if !page.has_more {
                break;
            }
        }
        Ok(())
    }

    /// Uses the local clock, only to avoid needless requests: the directory decides by the timestamps in its log.
    fn is_due(&self, removed: &RemovedSummary, now_ms: u64) -> bool {
        let record = &removed.record;
        record.is_erased || record.removed_ms.saturating_add(self.retention_ms) <= now_ms
    }

    /// Continues to erase one account in its group, for as many steps as that has left in this round. Returns whether it is empty.
    async fn erase_mail(&self, removed: &RemovedSummary, steps_left: &mut usize) -> Result<bool, EraseError> {
        let (account, retention_ms) = (removed.account, self.retention_ms);
        self.directory.change(BeginErasure { account, retention_ms }).await?;
        while *steps_left > 0 {
            *steps_left -= 1;
            if self.store.erase_batch(account, removed.record.group).await? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Erases what the other groups have of the account, and then its tombstone.
    async fn finish(&self, removed: &RemovedSummary) -> Result<(), EraseError> {
        let account = removed.account;
        self.store.erase_held_outbound(account).await?;
        self.store.erase_undeliverable(account).await?;
        self.cleanup.clean_up(removed).await?;
        self.directory.change(EndErasure { account }).await?;
        lock(&self.waiting).remove(&account);
        tracing::info!(%account, group = %removed.record.group, "the mail of a removed account is erased");
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use cluster_directory::testing::{Replica as DirectoryReplica, SystemGroup, add_active_account, credential};
    use cluster_directory::{AddHold, ChangeHolds, HoldScope, NewAccount, RemoveAccount, RestoreAccount};
    use mail_model::{FlagSet, Uid};
    use mailstore::Account;
    use mailstore::front::{Freshness, NewMessage};
    use mailstore::testing::{Cluster, DATE, Fault, ONE, TWO, message, name, uid};

    use super::*;
    use crate::holds::apply_to_account;

    /// Retention of a removed account's mail in these tests. Each directory entry advances log time by one second.
    const RETENTION: Duration = Duration::from_secs(3);

    /// Says whether it succeeds.
    struct Cleanup(bool);

    impl ErasureCleanup for Cleanup {
        fn clean_up<'a>(&'a self, _: &'a RemovedSummary) -> BoxFuture<'a, Result<(), EraseError>> {
            Box::pin(async move { self.0.then_some(()).ok_or(EraseError::Cleanup("no leader".to_owned())) })
        }
    }

    /// A group with an account that the directory knows, and the worker.
    async fn with_eraser() -> (Cluster, Account, SystemGroup, Directory, Eraser) {
        let mut directory_replica = DirectoryReplica::with_domain("a.org");
        let id = directory_replica.add_active_account("ann@a.org");
        let group = directory_replica.account(id).group;
        let cluster = Cluster::new(&[ONE, TWO]);
        let ann = cluster.mailstore().account(id, group);
        ann.ensure(None).await.unwrap();
        let client = directory_replica.into_group();
        let directory = Directory::new(client.clone());
        let eraser = Eraser::new(
            cluster.mailstore().clone(),
            directory.clone(),
            RETENTION,
            Box::new(Cleanup(true)),
        );
        (cluster, ann, client, directory, eraser)
    }

    async fn exists(account: &Account) -> bool {
        account.quota(Freshness::Latest).await.is_ok()
    }

    #[tokio::test]
    async fn mail_is_erased_after_retention_despite_failing_steps() {
        let (cluster, ann, _, directory, eraser) = with_eraser().await;
        let inbox = ann.mailbox(name("INBOX"), Freshness::Latest).await.unwrap().info.id;
        let new = NewMessage {
            body: cluster.body(&[ann.group()], &message(1)).await,
            flags: FlagSet::default(),
            date: DATE,
            pop3: None,
        };
        ann.append(inbox, new).await.unwrap();
        for doublings in 0..9 {
            let all: Vec<Uid> = (1..=1 << doublings).map(uid).collect();
            ann.copy(inbox, &all, inbox).await.unwrap();
        }
        eraser.run_round(u64::MAX).await.unwrap();
        assert!(exists(&ann).await, "it is not removed");
        let account = ann.id();
        directory.change(RemoveAccount { account }).await.unwrap();
        eraser.run_round(0).await.unwrap();
        // A local clock that is far ahead has no effect.
        eraser.run_round(u64::MAX).await.unwrap();
        eraser.run_round(u64::MAX).await.unwrap();
        assert!(exists(&ann).await, "its time is not over");
        let faults = [Fault::NotDone, Fault::LostAnswer, Fault::Twice];
        cluster.groups.queue_faults(ann.group(), faults.map(Some));
        let mut rounds = 0;
        while !directory
            .removed_accounts(None, Read::Local)
            .await
            .unwrap()
            .rows
            .is_empty()
        {
            eraser.run_round(u64::MAX).await.unwrap();
            rounds += 1;
            assert!(rounds < 9, "it comes to an end");
        }
        assert!(rounds > 2 && !exists(&ann).await);
        cluster.assert_erased(ann.group(), &[account]);
    }

    #[tokio::test]
    async fn erasure_begins_only_after_the_group_has_the_release() {
        let mut replica = DirectoryReplica::with_domain_at("a.org", mail_model::Level::HOLDS);
        let account = replica.add_active_account("ann@a.org");
        let cluster = Cluster::new(&[ONE, TWO]);
        let ann = cluster.mailstore().account(account, replica.account(account).group);
        ann.ensure(None).await.unwrap();
        let (store, directory) = (cluster.mailstore(), Directory::new(replica.into_group()));
        let eraser = Eraser::new(
            store.clone(),
            directory.clone(),
            Duration::ZERO,
            Box::new(Cleanup(true)),
        );
        let hold = AddHold::legal("case", HoldScope::Account(account));
        directory.change(hold).await.unwrap();
        directory.change(RemoveAccount { account }).await.unwrap();
        apply_to_account(&directory, store, account).await.unwrap();
        eraser.run_round(u64::MAX).await.unwrap();
        let release = ChangeHolds::Release("case".to_owned(), Vec::new());
        directory.change(release).await.unwrap();
        eraser.run_round(u64::MAX).await.unwrap();
        let removed = directory.removed_account(account, Read::Fresh).await.unwrap();
        assert!(!removed.unwrap().record.is_erased);
        apply_to_account(&directory, store, account).await.unwrap();
        eraser.run_round(u64::MAX).await.unwrap();
        assert!(!exists(&ann).await);
    }

    #[tokio::test]
    async fn tombstone_stays_until_the_cleanup_succeeds() {
        let (_cluster, ann, _, directory, mut eraser) = with_eraser().await;
        directory.change(RemoveAccount { account: ann.id() }).await.unwrap();
        eraser.retention_ms = 0;
        for (succeeds, tombstones) in [(false, 1), (false, 1), (true, 0)] {
            eraser.cleanup = Box::new(Cleanup(succeeds));
            eraser.run_round(u64::MAX).await.unwrap();
            let removed = directory.removed_accounts(None, Read::Fresh).await.unwrap();
            assert_eq!((removed.rows.len(), exists(&ann).await), (tombstones, false));
        }
    }

    #[tokio::test]
    async fn waiting_erasures_do_not_keep_the_mail_of_later_accounts() {
        let (cluster, _, _, directory, mut eraser) = with_eraser().await;
        (eraser.retention_ms, eraser.cleanup) = (0, Box::new(Cleanup(false)));
        let mut added = Vec::new();
        // More than a round has steps for, in each group.
        for number in 0..3 * SWEEPS_PER_YIELD {
            added.push(add_active_account(&directory, &format!("user{number}@a.org")).await);
        }
        let last = added.last().unwrap();
        let last = cluster.mailstore().account(last.account, last.group);
        last.ensure(None).await.unwrap();
        for NewAccount { account, .. } in added {
            directory.change(RemoveAccount { account }).await.unwrap();
        }
        for _ in 0..4 {
            eraser.run_round(u64::MAX).await.unwrap();
        }
        assert!(!exists(&last).await);
    }

    #[tokio::test]
    async fn finishing_erases_only_what_an_administrator_has_erased() {
        let (cluster, ann, _, directory, eraser) = with_eraser().await;
        let (account, retention_ms) = (ann.id(), 0);
        directory.change(RemoveAccount { account }).await.unwrap();
        for _ in 0..5 {
            eraser.finish_erasures().await.unwrap();
        }
        assert!(exists(&ann).await);
        directory.change(BeginErasure { account, retention_ms }).await.unwrap();
        eraser.finish_erasures().await.unwrap();
        cluster.assert_erased(ann.group(), &[account]);
    }

    #[tokio::test]
    async fn stale_directory_copy_does_not_erase_a_restored_account() {
        let (_cluster, ann, client, directory, eraser) = with_eraser().await;
        let account = ann.id();
        directory.change(RemoveAccount { account }).await.unwrap();
        client.inner().freeze_local_replica(GroupId::SYSTEM);
        let credentials = vec![credential("new")];
        let restore = RestoreAccount { account, credentials };
        directory.change(restore).await.unwrap();
        for _ in 0..5 {
            eraser.run_round(u64::MAX).await.unwrap();
        }
        assert!(exists(&ann).await);
    }

    #[tokio::test]
    async fn abandoned_directory_copy_erases_nothing() {
        let (_cluster, ann, client, directory, eraser) = with_eraser().await;
        let account = ann.id();
        directory.change(RemoveAccount { account }).await.unwrap();
        directory
            .change(BeginErasure {
                account,
                retention_ms: 0,
            })
            .await
            .unwrap();
        client.inner().freeze_local_replica(GroupId::SYSTEM);
        let mut replacement = DirectoryReplica::with_domain("a.org");
        assert_eq!(replacement.add_active_account("ann@a.org"), account);
        let groups = client.inner();
        let _left_behind = groups.replica(GroupId::SYSTEM, |old| std::mem::replace(old, replacement.memory));
        eraser.run_round(u64::MAX).await.unwrap();
        assert!(exists(&ann).await);
    }
}
