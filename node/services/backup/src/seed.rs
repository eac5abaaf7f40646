//! Seeds the initial replicas of a node from a backup, before its first start. `docs/developer/backup.md` has the steps.
//!
//! Invariant: a replica's rows depend only on the plan and the backup, so they are the same on every node.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use anyhow::{Context, anyhow, bail, ensure};
use backup_archive::Reader;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use cluster_config::restored::{BackupSource, RestorePlan, RestoredGroup};
use cluster_directory::{
    AppendEvents, BootstrapCluster, ChangeReply, Directory, DirectoryCommand, Event, MoveStage, Read,
    RebootstrapCluster, Subject,
};
use futures::{StreamExt, TryStreamExt, stream};
use mail_model::{GroupId, Level, LevelMark};
use mailstore::command::{EnsureAccount, Reopen, Reopened};
use node_base::events::EventKind;
use node_base::limits::BLOCK_CACHE_BYTES;
use replication::{GroupPlan, Rebootstrap, piece};
use shelf::{ReplicaStore, SharedPool};

use super::limits::{SEED_BLOB_BATCH_MAX, SEED_READ_CONCURRENCY};
use super::missing::{Records, intact_records};
use super::past::finished_accounts;
use super::survey::open_reader;
use super::{Past, PastGroup};

/// Seeds replicas from one backup.
pub struct Seeder<'a> {
    plan: &'a RestorePlan,
    bootstrap: BootstrapCluster,
    reader: Reader,
    scratch: &'a Path,
    pool: SharedPool,
    /// The accounts in the restored directory, by group.
    accounts: BTreeMap<GroupId, Vec<EnsureAccount>>,
}

impl<'a> Seeder<'a> {
    /// Opens the backup and reads its directory. `bootstrap` describes the new cluster.
    pub async fn open(
        source: &BackupSource,
        (plan, bootstrap): (&'a RestorePlan, BootstrapCluster),
        scratch: &'a Path,
    ) -> anyhow::Result<Self> {
        let reader = open_reader(source).await?;
        let (archive_cluster, expected_cluster) = (reader.archive().label().cluster, plan.former_cluster);
        ensure!(
            archive_cluster == expected_cluster,
            "{} has the backup of cluster {archive_cluster}, not of {expected_cluster}",
            source.place
        );
        let mut seeder = Self {
            plan,
            bootstrap,
            reader,
            scratch,
            pool: SharedPool::new(1, BLOCK_CACHE_BYTES)?,
            accounts: BTreeMap::new(),
        };
        let (past, _) = seeder
            .open_past_group(GroupId::SYSTEM)
            .await
            .context("read the directory")?;
        seeder.accounts = accounts_of(&Directory::new(Arc::new(Past::new([Arc::new(past)])))).await?;
        Ok(seeder)
    }

    /// Fills replicas of one group.
    pub async fn seed(&self, members: GroupPlan, stores: Vec<ReplicaStore>) -> anyhow::Result<()> {
        let group = members.group;
        let (mut past, planned_group) = self.open_past_group(group).await?;
        let commands = match group {
            GroupId::SYSTEM => self.initial_directory_commands()?,
            _ => {
                let (skipped, accounts) = (
                    planned_group.skipped,
                    self.accounts.get(&group).cloned().unwrap_or_default(),
                );
                vec![
                    Reopen {
                        skip_count: skipped,
                        accounts,
                    }
                    .into_payload(),
                ]
            }
        };
        let count = commands.len();
        let rebootstrap = Rebootstrap {
            members,
            level: LevelMark::of(Level::BACKUP),
            time_ms: self.plan.time_ms,
            commands,
        };
        let replies = past.state_mut().rebootstrap(rebootstrap).await?;
        ensure!(replies.len() == count, "the group skipped one of its initial commands");
        replies.iter().try_for_each(|reply| expect_done(group, reply))?;

        let mut state = past.state().snapshot().await?;
        let seeding = replication::ReplicaSeeder::begin(&mut state, stores).await?;
        let (blobs, mut lost) = (state.blobs().await?, 0);
        let reads = stream::iter(blobs.chunks(SEED_BLOB_BATCH_MAX)).map(|batch| intact_records(&past, batch));
        let mut reads = reads.buffered(SEED_READ_CONCURRENCY);
        while let Some(Records { records, .. }) = reads.try_next().await? {
            lost += records.iter().filter(|(_, record)| record.is_none()).count();
            let records = records.into_iter();
            let records = records.map(|(index, record)| (index, record.unwrap_or_else(piece::lost)));
            seeding.add_blobs(records.collect()).await?;
        }
        seeding.finish().await?;
        if lost > 0 {
            tracing::error!(%group, lost, "the backup lacks pieces of messages: holdfast check --mail will name them");
        }
        tracing::info!(%group, pieces = blobs.len(), "group restored");
        Ok(())
    }

    async fn open_past_group(&self, group: GroupId) -> anyhow::Result<(PastGroup, RestoredGroup)> {
        let planned_group = self.plan.groups.iter().find(|planned_group| planned_group.id == group);
        let planned_group = *planned_group.context("the plan has no state for this group")?;
        let open = PastGroup::open_at(
            &self.reader,
            (group, planned_group.position()),
            (self.scratch, &self.pool),
        );
        Ok((Box::pin(open).await?, planned_group))
    }

    fn initial_directory_commands(&self) -> anyhow::Result<Vec<Bytes>> {
        let RestorePlan {
            former_cluster,
            time_ms,
            key_commands,
            ..
        } = self.plan;
        let event = Event {
            time_ms: *time_ms,
            node: self.bootstrap.nodes.first().context("the plan has no node")?.id,
            kind: EventKind::ClusterRestored.as_str().to_owned(),
            subject: Subject::Group(GroupId::SYSTEM),
            text: format!("the cluster was restored from the backup of cluster {former_cluster}"),
            evidence: Vec::new(),
        };
        let rebootstrap = RebootstrapCluster {
            bootstrap: self.bootstrap.clone(),
            keeps_keys: !key_commands.is_empty(),
        };
        let initial_commands: [DirectoryCommand; 2] = [rebootstrap.into(), AppendEvents { events: vec![event] }.into()];
        let mut payloads = Vec::from_iter(initial_commands.iter().map(|command| Bytes::from(command.to_payload())));
        for command in key_commands {
            payloads.push(STANDARD.decode(command).context("the plan is damaged")?.into());
        }
        Ok(payloads)
    }
}

/// The accounts that must exist in each group, with their effective quotas.
async fn accounts_of(directory: &Directory) -> anyhow::Result<BTreeMap<GroupId, Vec<EnsureAccount>>> {
    let default_bytes = directory.policy(Read::Local).await?.default_quota_bytes;
    let mut accounts: BTreeMap<GroupId, Vec<EnsureAccount>> = BTreeMap::new();
    // The backup of such an account's group may end before its arrival. The group that it came from then still has it.
    let moves = directory.account_moves(Read::Local).await?.into_iter();
    let switched = moves.filter_map(|(account, row)| matches!(row.stage, MoveStage::Switched(_)).then_some(account));
    let switched = BTreeSet::from_iter(switched);
    let mut add = |group, account, account_quota_bytes: Option<u64>| {
        if switched.contains(&account) {
            return;
        }
        let quota_bytes = account_quota_bytes.or(default_bytes).filter(|bytes| *bytes > 0);
        accounts
            .entry(group)
            .or_default()
            .push(EnsureAccount { account, quota_bytes });
    };
    for row in finished_accounts(directory).await? {
        add(row.group, row.account, row.quota_bytes);
    }
    let (mut after, mut more) = (None, true);
    while more {
        let page = directory.removed_accounts(after, Read::Local).await?;
        let retained = page.rows.iter().filter(|row| !row.record.is_erased);
        retained.for_each(|row| add(row.record.group, row.account, row.record.quota_bytes));
        (after, more) = (page.rows.last().map(|row| row.account), page.has_more);
    }
    Ok(accounts)
}

fn expect_done(group: GroupId, reply: &[u8]) -> anyhow::Result<()> {
    if group == GroupId::SYSTEM {
        return match ChangeReply::from_reply(reply).map_err(|error| anyhow!(error))? {
            ChangeReply::Rejected(rejection) => bail!("the directory refuses the plan: {rejection}"),
            _ => Ok(()),
        };
    }
    let Reopened {
        created: created_accounts,
        erased,
    } = Reopened::from_reply(reply).context("the group refuses its first command")?;
    for account in created_accounts {
        tracing::warn!(%group, %account, "the account is newer than the backup of its group, and begins without mail");
    }
    for account in erased {
        tracing::warn!(%group, %account, "the account is marked as erased in the backup of its group: remove it again");
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use cluster_directory::testing::{add_active_account, bootstrap_with_domain, empty_group_at};
    use cluster_directory::{AccountMoveStep, ChangeAccountMove};

    use super::*;

    #[tokio::test]
    async fn account_is_not_created_in_a_group_whose_backup_may_end_before_its_arrival() {
        let (directory, source, target) = (
            Directory::new(empty_group_at(Level::MAX_SUPPORTED)),
            GroupId(1),
            GroupId(2),
        );
        bootstrap_with_domain(&directory, "a.org").await;
        let account = add_active_account(&directory, "ann@a.org").await.account;
        for (step, expected) in [
            (AccountMoveStep::Start(target), &[source][..]),
            (AccountMoveStep::Switch(source, target), &[]),
        ] {
            directory.change(ChangeAccountMove { account, step }).await.unwrap();
            let groups = accounts_of(&directory).await.unwrap().into_keys();
            assert_eq!(Vec::from_iter(groups), expected);
        }
    }
}
