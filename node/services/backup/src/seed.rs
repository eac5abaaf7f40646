//! Seeds the initial replicas of a node from a backup, before its first start. `docs/developer/backup.md` has the steps.
//!
//! Invariant: a replica's rows depend only on the plan, `restore.toml` and the backup, so they are the same on every node.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use anyhow::{Context, anyhow, bail, ensure};
use backup_archive::Reader;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use cluster_config::restored::{BackupSource, Relocation, RestorePlan, RestoredGroup};
use cluster_directory::{
    AccountMoveStep, AppendEvents, BootstrapCluster, ChangeAccountMove, ChangeReply, Directory, DirectoryCommand,
    Event, MoveStage, Read, RebootstrapCluster, Subject,
};
use futures::{StreamExt, TryStreamExt, stream};
use mail_model::{GroupId, Level, LevelMark, LogPosition, ReplicaId};
use mailstore::command::{ChangeMove, EnsureAccount, MoveStep, Reopen, Reopened};
use mailstore::{MailMachine, Mailstore};
use node_base::events::EventKind;
use node_base::limits::BLOCK_CACHE_BYTES;
use replication::{GroupPlan, Rebootstrap, StateMachine, piece};
use shelf::{ReplicaStore, SharedPool};

use super::inventory::directory_accounts;
use super::kept_copies::KeptCopies;
use super::limits::{SEED_BLOB_BATCH_MAX, SEED_READ_CONCURRENCY};
use super::missing::{Records, intact_records};
use super::source::open_reader;
use super::{Past, PastGroup};

/// Seeds replicas from one backup.
pub struct Seeder<'a> {
    plan: &'a RestorePlan,
    bootstrap: BootstrapCluster,
    reader: Reader,
    scratch: &'a Path,
    pool: SharedPool,
    relocations: Vec<Relocation>,
    raises_uid_next: bool,
    keeps_waiting_mail: bool,
    /// The level of the restored directory.
    level: Level,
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
            relocations: source.relocations.clone(),
            raises_uid_next: source.raises_uid_next,
            keeps_waiting_mail: source.keeps_waiting_mail,
            level: Level::BACKUP,
            accounts: BTreeMap::new(),
        };
        let (past, _) = seeder
            .open_past_group(GroupId::SYSTEM)
            .await
            .context("read the directory")?;
        seeder.level = seeder.level.max(past.state().level());
        let directory = Directory::new(Arc::new(Past::new([Arc::new(past)])));
        seeder.accounts = accounts_of(&directory, &seeder.relocations).await?;
        Ok(seeder)
    }

    /// Fills replicas of one group.
    pub async fn seed(&self, members: GroupPlan, stores: Vec<ReplicaStore>) -> anyhow::Result<()> {
        let group = members.group;
        let (past, planned_group) = self.open_past_group(group).await?;
        let reopen = Reopen {
            skip_count: planned_group.skipped,
            accounts: self.accounts.get(&group).cloned().unwrap_or_default(),
        };
        let mut commands = match group {
            GroupId::SYSTEM => self.initial_directory_commands()?,
            _ => initial_mail_commands(reopen, self.raises_uid_next),
        };
        let [holds, later] = if self.keeps_waiting_mail {
            past.state()
                .commands_around(commands[0].clone(), self.plan.time_ms)
                .await?
        } else {
            [Vec::new(), Vec::new()]
        };
        commands.extend(later);
        let is_empty = planned_group.position() == LogPosition::default();
        let rebootstrap = Rebootstrap {
            members,
            level: LevelMark::of(if is_empty { self.level } else { Level::BACKUP }),
            time_ms: self.plan.time_ms,
            commands,
        };
        let past = apply_first_entries(past, &self.relocations, holds, rebootstrap).await?;

        let mut state = past.state().snapshot().await?;
        let seeding = replication::ReplicaSeeder::begin(&mut state, stores).await?;
        let (blobs, past, mut lost) = (state.blobs().await?, &past, 0);
        let batches = stream::iter(blobs.clone()).chunks(SEED_BLOB_BATCH_MAX);
        let reads = batches.map(|batch| async move { intact_records(past, &batch).await });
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
        tracing::info!(%group, pieces = blobs.count(), "group restored");
        Ok(())
    }

    async fn open_past_group(&self, group: GroupId) -> anyhow::Result<(PastGroup, RestoredGroup)> {
        let planned_group = self.plan.groups.iter().find(|planned_group| planned_group.id == group);
        let planned_group = *planned_group.context("the plan has no state for this group")?;
        let open = PastGroup::open_at(
            &self.reader,
            (group, planned_group.position()),
            KeptCopies::of(group, &self.relocations),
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

/// `Reopen` leaves UIDNEXT as it was in the backup, and QRESYNC reports only UIDs below it as vanished. The command that follows
/// any recovery raises it.
fn initial_mail_commands(reopen: Reopen, raises_uid_next: bool) -> Vec<Bytes> {
    let mut commands = vec![reopen.into_payload()];
    if raises_uid_next {
        commands.extend(MailMachine.first_command_after_recovery(ReplicaId(0)));
    }
    commands
}

/// Applies the first entries of the new cluster: the commands that carry out `relocations`, then `holds`, then those of `rebootstrap`.
pub(super) async fn apply_first_entries(
    past: PastGroup,
    relocations: &[Relocation],
    holds: Vec<Bytes>,
    mut rebootstrap: Rebootstrap,
) -> anyhow::Result<PastGroup> {
    let (group, past) = (rebootstrap.members.group, Arc::new(past));
    let moves = match group {
        GroupId::SYSTEM => switch_commands(relocations),
        _ => resume_commands((group, &past), relocations).await?,
    };
    let mut past = Arc::into_inner(past).context("the state of the group is still in use")?;
    // The comparison of the survey checks what the moves have done.
    let earlier_count = moves.len() + holds.len();
    rebootstrap.commands.splice(..0, moves.into_iter().chain(holds));
    let count = rebootstrap.commands.len();
    let replies = past.state_mut().rebootstrap(rebootstrap).await?;
    ensure!(replies.len() == count, "the group skipped one of its initial commands");
    // What follows `Reopen` in a mail group is refused only for an account that the group does not serve.
    let checked_count = if group == GroupId::SYSTEM { count } else { 1 };
    for reply in replies[earlier_count..].iter().take(checked_count) {
        expect_done(group, reply)?;
    }
    Ok(past)
}

/// Makes the directory name the homes.
fn switch_commands(relocations: &[Relocation]) -> Vec<Bytes> {
    let switch = |&Relocation {
                      account, named, home, ..
                  }| {
        let step = AccountMoveStep::Switch(named, home);
        Bytes::from(DirectoryCommand::from(ChangeAccountMove { account, step }).to_payload())
    };
    let switched = relocations
        .iter()
        .filter(|relocation| relocation.named != relocation.home);
    switched.map(switch).collect()
}

/// Makes the copies live that a mail group is to serve again.
async fn resume_commands(
    (group, past): (GroupId, &Arc<PastGroup>),
    relocations: &[Relocation],
) -> anyhow::Result<Vec<Bytes>> {
    let (store, mut commands) = (Mailstore::of_backup(Arc::new(Past::new([past.clone()]))), Vec::new());
    for &Relocation { account, .. } in relocations.iter().filter(|relocation| relocation.home == group) {
        let holding = store.holding(account, group).await?;
        if !holding.is_live() {
            let (seen, step) = (holding.version(), MoveStep::Resume);
            commands.push(ChangeMove { account, seen, step }.into_payload());
        }
    }
    Ok(commands)
}

/// The accounts that must exist in each group, with their effective quotas.
pub async fn accounts_of(
    directory: &Directory,
    relocations: &[Relocation],
) -> anyhow::Result<BTreeMap<GroupId, Vec<EnsureAccount>>> {
    let default_bytes = directory.policy(Read::Local).await?.default_quota_bytes;
    let homes = BTreeMap::from_iter(
        relocations
            .iter()
            .map(|relocation| (relocation.account, relocation.home)),
    );
    // The tool of release 0.22.0 passes no relocations on. The source of such a move may still have the account, and an empty one
    // in the target would hide it from the mover.
    let moves = directory.account_moves(Read::Local).await?.into_iter();
    let switched = moves.filter_map(|(account, row)| matches!(row.stage, MoveStage::Switched(_)).then_some(account));
    let switched = BTreeSet::from_iter(switched);
    let mut accounts: BTreeMap<GroupId, Vec<EnsureAccount>> = BTreeMap::new();
    for (account, row) in directory_accounts(directory).await? {
        let home = homes.get(&account).copied();
        if home.is_some() || !switched.contains(&account) {
            let quota_bytes = row.quota_bytes.or(default_bytes).filter(|bytes| *bytes > 0);
            let of_group = accounts.entry(home.unwrap_or(row.group)).or_default();
            of_group.push(EnsureAccount { account, quota_bytes });
        }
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

    use super::*;

    #[test]
    fn mail_group_resumes_as_after_a_recovery_only_if_all_nodes_are_told_to() {
        let reopen = Reopen {
            skip_count: 1,
            accounts: Vec::new(),
        };
        let resume = MailMachine.first_command_after_recovery(ReplicaId(1)).unwrap();
        let expected = vec![reopen.clone().into_payload(), resume];
        assert_eq!(initial_mail_commands(reopen.clone(), true), expected);
        assert_eq!(initial_mail_commands(reopen, false), expected[..1].to_vec());
    }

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
            let groups = accounts_of(&directory, &[]).await.unwrap().into_keys();
            assert_eq!(Vec::from_iter(groups), expected);
        }
    }
}
