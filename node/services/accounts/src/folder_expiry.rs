//! Deletes old mail in Junk and Trash as the policy says, in the groups that this node leads. [`by_rule`] does so in all folders.
//!
//! Invariants
//! - Age counts from when a message came into the folder, not from its date.
//! - Mail is expunged as a mail client would do it, so undelete retains it.
//! - Nothing is deleted on a stale policy, or by a node that doubts its clock. The policy deletes nothing in INBOX.
//! - A hold wins: the mail of a held account is deleted only if its group has the hold, and so keeps that mail.

mod by_rule;

use std::collections::BTreeSet;
use std::sync::Arc;

use cluster_directory::{AccountState, AccountSummary, Directory, HoldsVersion, Policy, Read, Unavailable};
use futures::future::BoxFuture;
use mail_model::{AccountId, FlagSet, GroupId, MailboxId, SpecialUse, SystemFlags, Uid};
use mailstore::command::StoreMode;
use mailstore::front::Freshness;
use mailstore::limits::SWEEP_INTERVAL;
use mailstore::{Account, Mailstore, StoreError};
use membership::context::NodeContext;
use node_base::clock::now_ms;
use node_base::worker::Worker;
use tokio::time::{Instant, sleep};

use crate::holds::{apply_to_account, compare_groups};
use crate::limits::FOLDER_EXPIRY_INTERVAL;
use crate::scan_interval::scan_interval;

/// The worker that deletes old mail in Junk and Trash.
pub struct FolderExpiry {
    /// The store in which mail is deleted.
    pub store: Mailstore,
    /// The source of the policy and the accounts.
    pub directory: Directory,
    /// Tells whether this node's clock is right.
    pub local: Arc<NodeContext>,
}

/// The days that mail stays in each kind of folder; `None` means forever.
type Retention = [(SpecialUse, Option<u32>); 2];

fn retention(policy: &Policy) -> Retention {
    [
        (SpecialUse::Junk, policy.junk_days),
        (SpecialUse::Trash, policy.trash_days),
    ]
}

impl Worker for FolderExpiry {
    const NAME: &'static str = "folder-expiry";

    /// Cancel safe: the next round completes an interrupted one.
    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            tokio::join!(Box::pin(self.follow_policy()), Box::pin(by_rule::work(self)));
        })
    }
}

impl FolderExpiry {
    /// Runs a round each interval, and soon after the policy changes.
    async fn follow_policy(&self) {
        let mut next_round: Option<(Retention, Instant)> = None;
        loop {
            sleep(SWEEP_INTERVAL).await;
            let Ok(current) = self
                .directory
                .policy(Read::Local)
                .await
                .map(|policy| retention(&policy))
            else {
                continue;
            };
            let is_due = next_round.is_none_or(|(used, at)| used != current || Instant::now() >= at);
            if !is_due || current.iter().all(|(_, days)| days.is_none()) {
                continue;
            }
            let now_ms = now_ms();
            if self.local.clock_warning().is_some() {
                continue;
            }
            match run_round(&self.store, &self.directory, now_ms).await {
                Ok(accounts) => {
                    next_round = Some((
                        current,
                        Instant::now() + scan_interval(FOLDER_EXPIRY_INTERVAL, accounts),
                    ));
                }
                Err(error) => tracing::debug!(%error, "failed to expire mail in Junk and Trash, will retry"),
            }
        }
    }
}

/// The accounts in which this node may delete mail during one round.
struct Eligible {
    /// The groups that it leads.
    groups: BTreeSet<GroupId>,
    /// The accounts whose group may lack a hold.
    pending: BTreeSet<AccountId>,
    /// The holds that the groups were compared with.
    holds: HoldsVersion,
}

impl Eligible {
    async fn read(store: &Mailstore, directory: &Directory) -> Result<Self, Unavailable> {
        let (groups, mut pending) = (store.led_groups(), BTreeSet::new());
        let holds = directory.holds_version(Read::Fresh).await?;
        if holds.is_in_use() {
            pending.extend(compare_groups(directory, store, &groups).await?.pending.into_keys());
        }
        let groups = BTreeSet::from_iter(groups);
        Ok(Self { groups, pending, holds })
    }

    async fn has(
        &self,
        store: &Mailstore,
        directory: &Directory,
        summary: &AccountSummary,
    ) -> Result<bool, Unavailable> {
        let is_ready = summary.state != AccountState::Creating && !self.pending.contains(&summary.account);
        if !is_ready || !self.groups.contains(&summary.group) {
            return Ok(false);
        }
        // A round can be long, and an account can join a held team meanwhile.
        if directory.holds_version(Read::Local).await? != self.holds
            && directory.is_held(summary.account, Read::Local).await?
            && apply_to_account(directory, store, summary.account).await.is_err()
        {
            return Ok(false);
        }
        // The copy would fetch expired messages from the old server again.
        let record = directory.account(summary.account, Read::Local).await?;
        let stage = record.and_then(|record| record.stage);
        Ok(stage.is_none_or(|stage| stage == cluster_directory::Stage::Switched))
    }
}

/// Returns the number of accounts in the cluster.
async fn run_round(store: &Mailstore, directory: &Directory, now_ms: u64) -> Result<usize, Unavailable> {
    let eligible = Eligible::read(store, directory).await?;
    let (mut after, mut accounts) = (None, 0);
    loop {
        let retention = retention(&directory.policy(Read::Fresh).await?);
        let page = directory.accounts(after, Read::Local).await?;
        accounts += page.rows.len();
        for summary in &page.rows {
            if !eligible.has(store, directory, summary).await? {
                continue;
            }
            let account = summary.account;
            match expire_account(&store.account(account, summary.group), retention, now_ms).await {
                Ok(0) => {}
                Ok(messages) => tracing::info!(%account, messages, "deleted old mail in Junk and Trash"),
                Err(error) => tracing::debug!(%account, %error, "failed to expire mail in Junk and Trash, will retry"),
            }
        }
        after = page.rows.last().map(|summary| summary.account);
        if !page.has_more {
            return Ok(accounts);
        }
    }
}

/// Returns the number of deleted messages.
async fn expire_account(account: &Account, retention: Retention, now_ms: u64) -> Result<usize, StoreError> {
    let list = account.list(Freshness::Latest).await?;
    let mut deleted = 0;
    for info in list
        .mailboxes
        .iter()
        .filter(|info| info.messages > 0 && info.name != "INBOX")
    {
        // A folder with several uses keeps its mail as long as any of them demands.
        let days_for = |special| retention.iter().find(|(kind, _)| *kind == special)?.1;
        let days: Option<Vec<u32>> = list.uses_of(info).map(days_for).collect();
        if let Some(days) = days.and_then(|days| days.into_iter().max()) {
            deleted += expire_mailbox(account, info.id, now_ms.saturating_sub(u64::from(days) * 86_400_000)).await?;
        }
    }
    Ok(deleted)
}

/// Expunges the messages that came into a mailbox up to `cutoff_ms`, and returns their number. UIDs rise with that time, so this
/// stops at the first message that is too young.
///
/// # Errors
/// See [`StoreError`].
pub async fn expire_mailbox(account: &Account, mailbox: MailboxId, cutoff_ms: u64) -> Result<usize, StoreError> {
    let (mut deleted, mut next) = (0, Some(1));
    while let Some(from) = next {
        let page = account.hot_page(mailbox, from, u32::MAX).await?;
        let uids: Vec<Uid> = page
            .messages()
            .map(|row| row.map(|(uid, _)| uid))
            .collect::<Result<_, _>>()?;
        let mut rest = uids.as_slice();
        while !rest.is_empty() {
            let (details, _) = account.details(mailbox, rest, false).await?;
            let old = details.iter().take_while(|message| message.cold.saved_ms <= cutoff_ms);
            let old: Vec<Uid> = old.map(|message| message.summary.uid).collect();
            let Some(last) = old.last() else {
                return Ok(deleted);
            };
            delete(account, mailbox, &old).await?;
            deleted += old.len();
            rest = &rest[rest.partition_point(|uid| uid <= last)..];
        }
        next = page.next;
    }
    Ok(deleted)
}

async fn delete(account: &Account, mailbox: MailboxId, uids: &[Uid]) -> Result<(), StoreError> {
    let deleted_flag = FlagSet {
        system: SystemFlags::DELETED,
        ..FlagSet::default()
    };
    account
        .store_flags(mailbox, uids, StoreMode::Add, &deleted_flag)
        .await?;
    account.expunge(mailbox, uids).await?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use cluster_directory::testing::Replica as DirectoryReplica;
    use cluster_directory::{ChangeTransfer, PolicyChange, SetPolicy, TransferStep};
    use mail_model::Level;
    use mailstore::front::DeletedFilter;
    use mailstore::testing::{Cluster, ONE, uid};

    use super::*;

    #[tokio::test]
    async fn mail_expires_by_its_time_in_the_folder_and_can_be_undeleted() {
        let cluster = Cluster::new(&[ONE]);
        let mut replica = DirectoryReplica::with_domain("a.org");
        replica.memory.level = Level::MAX_SUPPORTED;
        let ann = cluster
            .mailstore()
            .account(replica.add_active_account("ann@a.org"), ONE);
        let directory = Directory::new(replica.into_group());
        ann.ensure(None).await.unwrap();
        let folders = async || {
            let list = ann.list(Freshness::Latest).await.unwrap();
            ["INBOX", "Junk", "Trash"].map(|name| list.mailboxes.iter().find(|info| info.name == name).unwrap().clone())
        };
        let [inbox, junk, trash] = folders().await.map(|info| info.id);
        for (mailbox, count) in [(inbox, 3), (junk, 2), (trash, 1_200)] {
            cluster.fill(&ann, mailbox, count, 100);
        }
        cluster.advance_time(ONE, Duration::from_hours(10 * 24));
        ann.move_messages(inbox, &[uid(1)], trash).await.unwrap();
        let counts_after = async |changes| {
            directory.change(SetPolicy { changes }).await.unwrap();
            run_round(cluster.mailstore(), &directory, cluster.now_ms(ONE))
                .await
                .unwrap();
            folders().await.map(|info| info.messages)
        };
        assert_eq!(counts_after(vec![]).await, [2, 2, 1_201]);
        let changes = vec![PolicyChange::JunkDays(Some(11)), PolicyChange::TrashDays(Some(9))];
        let (account, step) = (ann.id(), TransferStep::BeginImport);
        directory.change(ChangeTransfer { account, step }).await.unwrap();
        assert_eq!(counts_after(changes).await, [2, 2, 1_201], "an import pauses expiry");
        let step = TransferStep::EndImport;
        directory.change(ChangeTransfer { account, step }).await.unwrap();
        assert_eq!(counts_after(vec![]).await, [2, 2, 1]);
        assert_eq!(counts_after(vec![PolicyChange::JunkDays(Some(9))]).await, [2, 0, 1]);
        let retained = ann.select_deleted(&DeletedFilter::default()).await.unwrap();
        assert_eq!(
            Vec::from_iter(retained.folders.iter().map(|folder| folder.name.as_str())),
            ["Junk", "Trash"]
        );
    }
}
