//! Compares the accounts in mail groups with those that the directory lists. They differ only if one of the two has continued from
//! an older copy.
//!
//! Invariants
//! - An account that the directory has erased is erased in the group again, even under a hold that the older copy still has. The
//!   directory begins an erasure only after all holds have ended.
//! - An account that the directory does not know is left alone, because the directory may be the one that is older.
//! - Only an administrator creates the mailboxes of a missing account, because empty ones hide the loss.

use std::collections::{BTreeMap, BTreeSet};

use cluster_config::admin::MissingAccounts;
use cluster_directory::{AccountState, Directory, Read, Unavailable};
use futures::future::BoxFuture;
use mail_model::{AccountId, GroupId, HoldTerms, Level};
use mailstore::Mailstore;
use mailstore::command::HoldUpdate;
use mailstore::record::Originator;
use node_base::poll::next_poll;
use node_base::worker::Worker;
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

use crate::holds::{HoldError, apply_to_account};
use crate::limits::{
    MISSING_ADDRESSES_MAX, RECONCILE_INTERVAL, RECONCILE_POLL_INTERVAL, RECONCILE_REST_FACTOR, RECONCILE_REST_MAX,
    RECREATED_COUNTER_SKIP,
};
use crate::scan_interval::scan_interval;

/// An account in use that its group does not serve.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MissingAccount {
    /// Its primary address.
    pub address: String,
    /// Whether the group has erased it, so that it cannot be created again.
    pub is_erased: bool,
    id: AccountId,
    quota_bytes: Option<u64>,
}

/// The result of comparing one group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GroupAccounts {
    /// The accounts that the group lacks.
    pub missing: Vec<MissingAccount>,
    /// The number of accounts that were erased again.
    pub erased_again: u64,
    listed: usize,
}

/// The result for each group.
pub type Outcomes = Vec<(GroupId, Result<GroupAccounts, HoldError>)>;

/// Finds the accounts that `groups` lack, and erases those that they must no longer have.
///
/// # Errors
/// When the directory cannot be read.
pub fn compare<'a>(
    directory: &'a Directory,
    store: &'a Mailstore,
    groups: &'a [GroupId],
) -> BoxFuture<'a, Result<Outcomes, Unavailable>> {
    Box::pin(async move {
        // The fresh read also brings the local replica up to date. Groups below this level cannot list their accounts.
        if groups.is_empty() || directory.level(Read::Fresh).await? < Level::ACCOUNT_MOVES {
            return Ok(Vec::new());
        }
        let mut listed = BTreeMap::from_iter(groups.iter().map(|group| (*group, BTreeSet::new())));
        let (mut after, mut has_more) = (None, true);
        while has_more {
            let page = directory.accounts(after, Read::Local).await?;
            for row in page.rows.iter().filter(|row| row.state != AccountState::Creating) {
                if let Some(accounts) = listed.get_mut(&row.group) {
                    accounts.insert(row.account);
                }
            }
            (after, has_more) = (page.rows.last().map(|row| row.account), page.has_more);
            tokio::task::yield_now().await;
        }
        let mut outcomes = Vec::new();
        for (group, accounts) in listed {
            outcomes.push((group, compare_group(directory, store, group, accounts).await));
        }
        Ok(outcomes)
    })
}

async fn compare_group(
    directory: &Directory,
    store: &Mailstore,
    group: GroupId,
    mut unseen: BTreeSet<AccountId>,
) -> Result<GroupAccounts, HoldError> {
    let mut found = GroupAccounts {
        listed: unseen.len(),
        ..GroupAccounts::default()
    };
    for (account, _) in store.account_sizes(group).await? {
        // The mover deletes the copies that a move has left behind.
        if !unseen.remove(&account)
            && is_erased(directory, account).await?
            && store.holding(account, group).await?.is_live()
        {
            Box::pin(erase_again(store, group, account)).await?;
            found.erased_again += 1;
        }
    }
    // An erasure removes the account's row first, so the list above lacks one that was interrupted.
    for account in store.unfinished_erasures(group).await? {
        if is_erased(directory, account).await? {
            while !store.erase_batch(account, group).await? {}
            found.erased_again += 1;
        }
    }
    for account in unseen {
        found
            .missing
            .extend(confirm_missing(directory, store, group, account).await?);
    }
    Ok(found)
}

/// Whether an account's erasure has ended. The [`crate::Eraser`] completes those that have only begun.
async fn is_erased(directory: &Directory, account: AccountId) -> Result<bool, Unavailable> {
    let place = directory.account_place(account, Read::Local).await?;
    Ok(place.is_erased && place.group.is_none())
}

async fn erase_again(store: &Mailstore, group: GroupId, account: AccountId) -> Result<(), HoldError> {
    if store.supports_holds(group) {
        let release = HoldUpdate {
            account,
            version: u64::MAX,
            terms: HoldTerms::NONE,
        };
        store.set_holds(group, &[release]).await?;
    }
    while !store.erase_batch(account, group).await? {}
    tracing::warn!(%account, %group, "erased an account again that a recovery had brought back");
    Ok(())
}

/// Reads the directory after the group, because the account may just have been moved or removed.
async fn confirm_missing(
    directory: &Directory,
    store: &Mailstore,
    group: GroupId,
    id: AccountId,
) -> Result<Option<MissingAccount>, HoldError> {
    let holding = store.holding(id, group).await?;
    let place = directory.account_place(id, Read::Fresh).await?;
    if holding.is_live() || place.group != Some(group) || place.current_move.is_some() {
        return Ok(None);
    }
    let account = directory.account(id, Read::Local).await?;
    Ok(account.map(|account| MissingAccount {
        address: account
            .primary()
            .map_or_else(|| format!("account {id}"), ToString::to_string),
        is_erased: holding.is_erased,
        id,
        quota_bytes: place.quota_bytes,
    }))
}

/// Gives a missing account empty mailboxes, under the holds that it has.
///
/// # Errors
/// When the group or the directory cannot be reached.
pub async fn create_empty(
    directory: &Directory,
    store: &Mailstore,
    group: GroupId,
    account: &MissingAccount,
) -> Result<(), HoldError> {
    store
        .account(account.id, group)
        .recreate(account.quota_bytes, RECREATED_COUNTER_SKIP)
        .await?;
    apply_to_account(directory, store, account.id).await
}

/// Erases the held and the undeliverable mail that erased accounts have in the queue of a recovered group.
///
/// # Errors
/// When a group or the directory cannot be reached.
pub async fn erase_queued_again(directory: &Directory, store: &Mailstore, group: GroupId) -> Result<(), HoldError> {
    let (queue, mut senders) = (store.outbound(group), BTreeSet::new());
    queue.catch_up().await?;
    let mut page = queue.page(None).await?;
    while let Some(last) = page.last().map(|entry| entry.id) {
        for entry in &page {
            if let Originator::Account(account) = entry.message.envelope.originator {
                senders.insert(account);
            }
            senders.extend(entry.row.recipients.iter().filter_map(|to| to.forwarded?.account));
        }
        page = queue.page(Some(last)).await?;
    }
    let mut page = queue.undeliverable(None).await?;
    while let Some(last) = page.last().map(|entry| entry.id) {
        senders.extend(
            page.iter()
                .flat_map(|entry| &entry.message.recipients)
                .filter_map(|to| to.account),
        );
        page = queue.undeliverable(Some(last)).await?;
    }
    for account in senders {
        if is_erased(directory, account).await? {
            store.erase_held_outbound(account).await?;
            store.erase_undeliverable(account).await?;
        }
    }
    Ok(())
}

/// The worker that compares the groups which this node leads: when it begins to lead one, after a recovery of the directory, while
/// accounts are missing, and at intervals.
pub struct Reconciler {
    /// The groups.
    pub store: Mailstore,
    /// Lists the accounts.
    pub directory: Directory,
    /// Where the missing accounts are published.
    pub missing: watch::Sender<Vec<MissingAccounts>>,
}

impl Worker for Reconciler {
    const NAME: &'static str = "account-check";

    /// Runs forever. Cancel safe: every step may be repeated.
    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let (mut next_checks, mut seen_version) = (BTreeMap::<GroupId, Instant>::new(), None);
            loop {
                next_poll(RECONCILE_POLL_INTERVAL).await;
                // This version also changes with each recovery of the directory.
                let version = self.directory.holds_version(Read::Local).await.ok();
                let (mut groups, started) = (BTreeSet::from_iter(self.store.led_groups()), Instant::now());
                self.missing
                    .send_modify(|rows| rows.retain(|row| groups.contains(&GroupId(row.group))));
                next_checks.retain(|group, at| version == seen_version && started < *at && groups.remove(group));
                seen_version = version;
                if groups.is_empty() {
                    continue;
                }
                let (whole_groups, accounts) = self.run_round(&Vec::from_iter(groups)).await;
                let next = Instant::now() + scan_interval(RECONCILE_INTERVAL, accounts);
                next_checks.extend(whole_groups.into_iter().map(|group| (group, next)));
                sleep((started.elapsed() * RECONCILE_REST_FACTOR).min(RECONCILE_REST_MAX)).await;
            }
        })
    }
}

impl Reconciler {
    /// Publishes what `groups` lack. Returns those that need no early repetition, and the number of compared accounts.
    async fn run_round(&self, groups: &[GroupId]) -> (BTreeSet<GroupId>, usize) {
        let Ok(outcomes) = compare(&self.directory, &self.store, groups).await else {
            return (BTreeSet::new(), 0);
        };
        let (mut whole_groups, mut accounts) = (BTreeSet::from_iter(groups.iter().copied()), 0);
        for (group, outcome) in outcomes {
            if !outcome.as_ref().is_ok_and(|found| found.missing.is_empty()) {
                whole_groups.remove(&group);
            }
            match outcome {
                Ok(found) => {
                    accounts += found.listed;
                    // The command that recovered the group may have been interrupted.
                    if found.erased_again > 0
                        && let Err(error) = Box::pin(erase_queued_again(&self.directory, &self.store, group)).await
                    {
                        tracing::warn!(%group, %error, "failed to erase the queued mail of erased accounts");
                    }
                    self.missing.send_modify(|rows| {
                        rows.retain(|row| row.group != group.0);
                        rows.extend(report_rows(group, &found.missing));
                    });
                }
                Err(error) => tracing::debug!(%group, %error, "failed to compare the accounts of a group, will retry"),
            }
        }
        (whole_groups, accounts)
    }
}

fn report_rows(group: GroupId, missing: &[MissingAccount]) -> Vec<MissingAccounts> {
    let mut rows = Vec::from([false, true].map(|are_erased| {
        let accounts = missing.iter().filter(|account| account.is_erased == are_erased);
        MissingAccounts {
            group: group.0,
            count: accounts.clone().count() as u64,
            addresses: accounts
                .take(MISSING_ADDRESSES_MAX)
                .map(|account| account.address.clone())
                .collect(),
            are_erased,
        }
    }));
    rows.retain(|row| row.count > 0);
    rows
}

#[cfg(test)]
mod tests {
    use cluster_directory::testing::Replica as DirectoryReplica;
    use cluster_directory::{AddHold, BeginErasure, ChangeHolds, EndErasure, HoldScope, RemoveAccount};
    use mail_model::FlagSet;
    use mailstore::front::{Freshness, NewMessage};
    use mailstore::testing::{Cluster, DATE, ONE, TWO, message, name, uid};

    use super::*;

    /// A directory with one account, and groups that lack it.
    fn without_mailboxes() -> (Cluster, Reconciler, AccountId, GroupId) {
        let mut replica = DirectoryReplica::with_domain_at("a.org", Level::HOLDS);
        let account = replica.add_active_account("ann@a.org");
        let (cluster, group) = (Cluster::new(&[ONE, TWO]), replica.account(account).group);
        let worker = Reconciler {
            store: cluster.mailstore().clone(),
            directory: Directory::new(replica.into_group()),
            missing: watch::Sender::default(),
        };
        (cluster, worker, account, group)
    }

    #[tokio::test]
    async fn missing_account_is_reported_until_an_administrator_creates_it() {
        let (_cluster, worker, _, group) = without_mailboxes();
        for _ in 0..2 {
            assert!(!worker.run_round(&[ONE, TWO]).await.0.contains(&group));
            let rows = worker.missing.borrow().clone();
            assert_eq!((rows.len(), rows[0].addresses.join(" ")), (1, "ann@a.org".to_owned()));
        }
        let (_, found) = compare(&worker.directory, &worker.store, &[group])
            .await
            .unwrap()
            .remove(0);
        let account = &found.unwrap().missing[0];
        create_empty(&worker.directory, &worker.store, group, account)
            .await
            .unwrap();
        assert_eq!(worker.run_round(&[ONE, TWO]).await.0.len(), 2);
        assert!(worker.missing.borrow().is_empty());
        let ann = worker.store.account(account.id, group);
        let inbox = ann.mailbox(name("INBOX"), Freshness::Latest).await.unwrap().info;
        assert!(inbox.highest_modseq.0 > u64::from(RECREATED_COUNTER_SKIP));
    }

    #[tokio::test]
    async fn erasure_that_only_the_directory_has_finished_is_completed() {
        let (cluster, worker, account, group) = without_mailboxes();
        let (directory, store) = (&worker.directory, &worker.store);
        let ann = store.account(account, group);
        ann.ensure(None).await.unwrap();
        let inbox = ann.mailbox(name("INBOX"), Freshness::Latest).await.unwrap().info.id;
        let new = NewMessage {
            body: cluster.body(&[group], &message(1)).await,
            flags: FlagSet::default(),
            date: DATE,
            pop3: None,
        };
        ann.append(inbox, new).await.unwrap();
        for doublings in 0..9 {
            ann.copy(inbox, &Vec::from_iter((1..=1 << doublings).map(uid)), inbox)
                .await
                .unwrap();
        }
        assert!(!store.erase_batch(account, group).await.unwrap());
        directory.change(RemoveAccount { account }).await.unwrap();
        directory
            .change(BeginErasure {
                account,
                retention_ms: 0,
            })
            .await
            .unwrap();
        directory.change(EndErasure { account }).await.unwrap();
        worker.run_round(&[group]).await;
        cluster.assert_erased(group, &[account]);
    }

    #[tokio::test]
    async fn group_that_has_missed_a_release_and_an_erasure_erases_again() {
        let (_cluster, worker, account, group) = without_mailboxes();
        let (directory, store, unknown) = (&worker.directory, &worker.store, AccountId(999));
        for id in [account, unknown] {
            store.account(id, group).ensure(None).await.unwrap();
        }
        directory
            .change(AddHold::legal("case", HoldScope::Account(account)))
            .await
            .unwrap();
        apply_to_account(directory, store, account).await.unwrap();
        directory
            .change(ChangeHolds::Release("case".to_owned(), Vec::new()))
            .await
            .unwrap();
        directory.change(RemoveAccount { account }).await.unwrap();
        worker.run_round(&[group]).await;
        assert!(store.holding(account, group).await.unwrap().is_live());
        directory
            .change(BeginErasure {
                account,
                retention_ms: 0,
            })
            .await
            .unwrap();
        directory.change(EndErasure { account }).await.unwrap();
        worker.run_round(&[group]).await;
        assert!(store.holding(account, group).await.unwrap().is_erased);
        assert!(store.holding(unknown, group).await.unwrap().is_live());
    }
}
