//! Recovers groups that have permanently lost a majority of their replicas, each from its most complete copy.
//!
//! Invariants
//! - A group starts without mail only if the call allows that, and no copy of it answers.
//! - A node copies a group in one task at a time, which outlives the call. So does the recovery of a survivor, with its review.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use accounts::reconcile;
use admin_api::{GroupRecoveryReport, ReconcileGroups, ReconciledGroups, RecoverGroup, RecoverGroupFromBackup};
use backup::recovery::Recovery;
use cluster_directory::{ChangeError, Read, Subject};
use futures::FutureExt;
use futures::future::{BoxFuture, Shared};
use inspect::amounts::{abridged, time};
use mail_model::{EntryId, GroupId, Level, ShelfId};
use membership::context::NodeContext;
use membership::upkeep::retire_all_but;
use node_base::events::EventKind;
use node_base::lock;
use parking_lot::Mutex;
use replication::{CopySource, GroupClient, RecoveryError, RemainingCopies, RetiredCopy};
use tokio::task::AbortHandle;
use tokio::time::{Instant, timeout};

use super::CallContext;
use super::failure::ApiError;
use super::recovery_backup::BackupSource;
use crate::limits::{RECOVERY_MOVE_AUDIT_TIMEOUT, RECOVERY_PROGRESS_INTERVAL};
use crate::recovery_review;

/// The groups that this node copies to a new replica.
#[derive(Default)]
pub struct GroupCopies(Mutex<BTreeMap<GroupId, GroupCopy>>);

#[derive(Clone)]
struct GroupCopy {
    planned: GroupRecoveryReport,
    copied_bytes: Arc<AtomicU64>,
    task: AbortHandle,
    /// Until when the outcome is kept for a caller that has got the progress, and is about to ask again.
    awaited_until: Arc<Mutex<Instant>>,
    outcome: Shared<BoxFuture<'static, Result<GroupRecoveryReport, CopyFailure>>>,
}

/// What a new replica is filled from.
enum Source {
    Retired(RetiredCopy),
    Backup(Box<BackupSource>),
    Nothing,
}

#[derive(Clone)]
enum CopyFailure {
    /// Nothing has changed.
    NotBegun(String),
    Unfinished(String),
}

impl GroupCopies {
    fn running(&self, group: GroupId) -> Option<GroupCopy> {
        let mut copies = lock(&self.0);
        copies.retain(|_, copy| !copy.task.is_finished() || Instant::now() < *lock(&copy.awaited_until));
        copies.get(&group).cloned()
    }

    /// Starts a copy, unless another call has just done so.
    fn start(&self, node: &CallContext, source: Source, planned: GroupRecoveryReport) -> GroupCopy {
        let mut copies = lock(&self.0);
        let copy = copies.entry(GroupId(planned.group)).or_insert_with(|| {
            let copied_bytes = Arc::<AtomicU64>::default();
            let task = tokio::spawn(copy_group(node.clone(), source, planned.clone(), copied_bytes.clone()));
            GroupCopy {
                planned,
                copied_bytes,
                task: task.abort_handle(),
                awaited_until: Arc::new(Mutex::new(Instant::now())),
                outcome: task
                    .map(|ended| ended.unwrap_or_else(|error| Err(CopyFailure::Unfinished(error.to_string()))))
                    .boxed()
                    .shared(),
            }
        });
        copy.clone()
    }
}

impl GroupCopy {
    async fn wait(self, node: &CallContext, call: &RecoverGroup) -> Result<GroupRecoveryReport, ApiError> {
        if !call.accept_data_loss
            || call.reports_progress && timeout(RECOVERY_PROGRESS_INTERVAL, self.outcome.clone()).await.is_err()
        {
            if call.accept_data_loss {
                *lock(&self.awaited_until) = Instant::now() + RECOVERY_PROGRESS_INTERVAL;
            }
            let copying = Some((node.local.name.clone(), self.copied_bytes.load(Ordering::Relaxed)));
            return Ok(GroupRecoveryReport {
                copying,
                ..self.planned
            });
        }
        *lock(&self.awaited_until) = Instant::now();
        self.outcome.await.map_err(|failure| match failure {
            CopyFailure::NotBegun(text) => ApiError::unavailable(text),
            CopyFailure::Unfinished(text) => ApiError::uncertain(text),
        })
    }
}

fn recovery_of(node: &CallContext, group: GroupId) -> Recovery {
    Recovery {
        local: node.local.clone(),
        directory: node.directory.clone(),
        group,
    }
}

pub(super) async fn recover(node: CallContext, call: RecoverGroup) -> Result<GroupRecoveryReport, ApiError> {
    let group = GroupId(call.group);
    if let Some(copy) = node.group_copies.running(group) {
        return copy.wait(&node, &call).await;
    }
    let mut copies = RemainingCopies::default();
    if node.local.replicator.mail_groups().contains(&group) {
        copies = node.local.replicator.survey_copies(group).await;
        if copies.best_member.is_none() || copies.better_retired().is_some() {
            return Box::pin(recover_on_new_replica(&node, &call, copies, None)).await;
        }
    }
    let task = tokio::spawn(async move { Box::pin(recover_on_survivor(&node, &call, copies)).await });
    task.await.map_err(ApiError::uncertain)?
}

pub(super) async fn recover_from_backup(
    node: CallContext,
    call: RecoverGroupFromBackup,
) -> Result<GroupRecoveryReport, ApiError> {
    let (group, replicator) = (GroupId(call.recover.group), &node.local.replicator);
    if replicator.mail_groups().contains(&group) && node.group_copies.running(group).is_none() {
        let copies = replicator.survey_copies(group).await;
        if let Some(backup) = Box::pin(BackupSource::find(&node, &call, copies.newest())).await? {
            return Box::pin(recover_on_new_replica(&node, &call.recover, copies, Some(backup))).await;
        }
    }
    Box::pin(recover(node, call.recover)).await
}

async fn recover_on_survivor(
    node: &CallContext,
    call: &RecoverGroup,
    mut copies: RemainingCopies,
) -> Result<GroupRecoveryReport, ApiError> {
    let (group, local) = (GroupId(call.group), &node.local);
    let survivor = local.replicator.find_survivor(group).await?;
    // A doubtful replica may have commands in its log that it has not applied.
    if survivor.written_ms == 0 && !survivor.is_doubtful && !survivor.is_member && group != GroupId::SYSTEM {
        copies.best_member = None;
        return Box::pin(recover_on_new_replica(node, call, copies, None)).await;
    }
    // The report names these among the replicas that are given up.
    copies
        .silent_nodes
        .retain(|id| survivor.other_members.iter().all(|place| place.node != *id));
    let alternatives = alternatives(node, group, copies.newest(), &copies).await;
    let from = local.names.qualified_shelf(survivor.place.shelf);
    // The replica is new, and an interrupted recovery may have filled it.
    let is_new = !survivor.is_member && survivor.written_ms > 0 && group != GroupId::SYSTEM;
    let others = survivor.other_members.iter();
    let mut report = GroupRecoveryReport {
        group: group.0,
        to: is_new.then(|| from.clone()),
        from,
        written_ms: survivor.written_ms,
        alternatives,
        lacks: (survivor.is_doubtful && !is_new).then(|| describe_loss(local, survivor.place.shelf)),
        given_up: others.map(|place| local.names.qualified_shelf(place.shelf)).collect(),
        ..GroupRecoveryReport::default()
    };
    if !call.accept_data_loss {
        return Ok(report);
    }
    let recovery = recovery_of(node, group);
    if recovery.is_serving().await {
        return Err(RecoveryError::HasMajority(group).into());
    }
    // Retire the other replicas before the group continues without them. The system group retires its other replicas once it
    // resumes.
    if group != GroupId::SYSTEM {
        let given_up = retire_all_but(&node.directory, group, survivor.replica).await;
        given_up.map_err(ApiError::unavailable)?;
        let begun = recovery_review::begin(node, group, report.written_ms).await;
        begun.map_err(ApiError::uncertain)?;
    }
    if is_new {
        let reopened = Box::pin(recovery.reopen(&survivor, 0)).await;
        reopened.map_err(|error| ApiError::uncertain(format!("{error:#}")))?;
    } else if group == GroupId::SYSTEM {
        // The fork is part of the recovery's own write, so that no crash loses it. A doubtful survivor may not know its level yet.
        let knows_forks = local.replicator.level(group) >= Level::ONE_ZERO;
        let fork = knows_forks.then(|| recovery.fork_command(&survivor).to_payload().into());
        local.replicator.recover_alone(&survivor, fork).await?;
        if !knows_forks && let Err(error) = recovery.record_fork(&survivor).await {
            let text = format!("the recovery was not recorded, so a newer directory that returns is deleted: {error}");
            report.to_review.push(text);
            report.needs_attention = true;
        }
    } else {
        recovery.record_fork(&survivor).await.map_err(ApiError::uncertain)?;
        local.replicator.recover_alone(&survivor, None).await?;
    }
    let origin = format!("from its replica on {} alone", report.from);
    Box::pin(finish(node, &mut report, &origin)).await;
    Ok(report)
}

async fn recover_on_new_replica(
    node: &CallContext,
    call: &RecoverGroup,
    copies: RemainingCopies,
    backup: Option<BackupSource>,
) -> Result<GroupRecoveryReport, ApiError> {
    let (group, local) = (GroupId(call.group), &node.local);
    let (from, last, source) = match (backup, copies.better_retired()) {
        (Some(backup), _) => (
            "backup".to_owned(),
            Some(backup.latest),
            Source::Backup(Box::new(backup)),
        ),
        (None, Some(copy)) => (
            local.names.qualified_shelf(copy.place.shelf),
            Some(copy.last),
            Source::Retired(copy.clone()),
        ),
        (None, None) => (String::new(), None, Source::Nothing),
    };
    if last.is_none() && !call.allow_empty {
        let silent = Vec::from_iter(copies.silent_nodes.iter().map(|id| local.names.node(*id)));
        return Err(ApiError::unavailable(no_copy_advice(group, &silent)));
    }
    let recovery = recovery_of(node, group);
    let shelf = recovery.choose_shelf().map_err(ApiError::unavailable)?;
    if recovery.is_serving().await {
        return Err(RecoveryError::HasMajority(group).into());
    }
    let alternatives = alternatives(node, group, last.map(|last| last.entry), &copies).await;
    let rows = local
        .directory_view
        .borrow()
        .groups
        .get(&group)
        .cloned()
        .unwrap_or_default();
    let mut given_up = BTreeSet::from_iter(rows.iter().filter(|row| !row.retired).map(|row| row.place.shelf));
    given_up.retain(|shelf| !matches!(&source, Source::Retired(copy) if copy.place.shelf == *shelf));
    let planned = GroupRecoveryReport {
        group: group.0,
        from,
        written_ms: last.map_or(0, |last| last.time_ms),
        alternatives,
        given_up: given_up
            .into_iter()
            .map(|shelf| local.names.qualified_shelf(shelf))
            .collect(),
        to: Some(local.names.qualified_shelf(shelf)),
        ..GroupRecoveryReport::default()
    };
    if !call.accept_data_loss {
        return Ok(planned);
    }
    node.group_copies.start(node, source, planned).wait(node, call).await
}

/// Says where a mail group may have more than the chosen copy, which ends at `chosen`.
async fn alternatives(
    node: &CallContext,
    group: GroupId,
    chosen: Option<EntryId>,
    copies: &RemainingCopies,
) -> Vec<String> {
    let mut sentences = Vec::new();
    if node
        .local
        .allowed_level
        .last_seen()
        .is_some_and(|mark| mark.level < Level::ONE_ZERO)
    {
        let text = "the upgrade is not finished, so a disk that returns after this recovery is emptied, even if it has newer mail";
        sentences.push(text.to_owned());
    }
    let silent = Vec::from_iter(copies.silent_nodes.iter().map(|id| node.local.names.node(*id)));
    if !silent.is_empty() {
        sentences.push(format!(
            "these nodes have not said whether they have a newer retired replica: {}",
            abridged(&silent)
        ));
    }
    // Without a local replica, the read would wait for a directory that may be down.
    if group != GroupId::SYSTEM
        && node.local.replicator.applied(GroupId::SYSTEM).is_some()
        && let Ok(backup) = node.directory.backup(Read::Local).await
        && let Some(archived) = backup.groups.get(&group).and_then(|row| row.archived)
        && Some(archived.entry) > chosen
    {
        let until = time(archived.time_ms);
        sentences.push(format!(
            "group {group} was archived until {until} UTC, which is later: see --from-backup"
        ));
    }
    sentences
}

fn no_copy_advice(group: GroupId, silent_nodes: &[String]) -> String {
    let nodes = if silent_nodes.is_empty() {
        String::new()
    } else {
        format!("Start or upgrade {} if you can. ", abridged(silent_nodes))
    };
    format!(
        "no copy of group {group} answers. {nodes}A disk that was replaced or given up is used if you put it back. Otherwise add \
         --from-backup PLACE, or --empty {group} to give up all its mail"
    )
}

async fn copy_group(
    node: CallContext,
    source: Source,
    mut report: GroupRecoveryReport,
    copied_bytes: Arc<AtomicU64>,
) -> Result<GroupRecoveryReport, CopyFailure> {
    let group = GroupId(report.group);
    let recovery = recovery_of(&node, group);
    let not_begun = |error: ChangeError| CopyFailure::NotBegun(error.to_string());
    let (rebuilt, origin) = match source {
        Source::Retired(copy) => {
            recovery_review::begin(&node, group, report.written_ms)
                .await
                .map_err(not_begun)?;
            let mut reader = node.local.replicator.read_retired(group, copy);
            let reader: &mut dyn CopySource = &mut *reader;
            let rebuilt = Box::pin(recovery.rebuild(Some(reader), &copied_bytes)).await;
            (
                rebuilt,
                format!("from a copy of its retired replica on {}", report.from),
            )
        }
        Source::Backup(backup) => {
            let mut copy = Box::pin(backup.replay(&node)).await.map_err(CopyFailure::NotBegun)?;
            report.written_ms = copy.last().time_ms;
            recovery_review::begin(&node, group, report.written_ms)
                .await
                .map_err(not_begun)?;
            let rebuilt = Box::pin(recovery.rebuild(Some(&mut copy), &copied_bytes)).await;
            (rebuilt, "from its backup".to_owned())
        }
        Source::Nothing => (
            Box::pin(recovery.rebuild(None, &copied_bytes)).await,
            "without any mail".to_owned(),
        ),
    };
    let rebuilt = rebuilt.map_err(|error| {
        CopyFailure::Unfinished(format!("the recovery of group {group} is not finished: {error:#}"))
    })?;
    (report.to, report.lost_pieces) = (Some(rebuilt.shelf), rebuilt.lost_pieces);
    Box::pin(finish(&node, &mut report, &origin)).await;
    Ok(report)
}

/// Records the event of a recovery, and reviews what the older copy may have brought back.
async fn finish(node: &CallContext, report: &mut GroupRecoveryReport, origin: &str) {
    node.move_audit.restart();
    let group = GroupId(report.group);
    let mut text = format!("group {group} goes on {origin}, as an administrator wants");
    if !report.given_up.is_empty() {
        text = format!("{text}; given up: {}", report.given_up.join(" and "));
    }
    node.local
        .journal
        .record(EventKind::GroupRecovered, Subject::Group(group), text);
    recovery_review::review(node, report).await;
}

/// Describes what a shelf of this node has lost.
fn describe_loss(local: &NodeContext, shelf: ShelfId) -> String {
    let handle = local.shelves.iter().find(|handle| handle.id == shelf);
    let reason = handle.and_then(|handle| handle.snapshot().possible_loss);
    // After a restart the shelf is still doubtful, but the reason is no longer known.
    reason.unwrap_or_else(|| "it may lack writes that it had acknowledged".to_owned())
}

pub(super) async fn reconcile_groups(node: CallContext, call: ReconcileGroups) -> Result<ReconciledGroups, ApiError> {
    let (directory, store) = (&node.directory, &node.store);
    let mut groups = store.mail_groups();
    groups.retain(|group| call.groups.contains(&group.0));
    let mut reply = ReconciledGroups {
        troubles: Box::pin(recovery_review::review_pending(&node)).await?,
        ..ReconciledGroups::default()
    };
    if groups.is_empty() {
        return Ok(reply);
    }
    // The audit finds an account that is missing here because another group has it. It skips the groups that are still down.
    let is_audited = timeout(RECOVERY_MOVE_AUDIT_TIMEOUT, Box::pin(node.move_audit.run_once()))
        .await
        .is_ok();
    for (group, outcome) in reconcile::compare(directory, store, &groups).await? {
        let repair = async {
            let found = outcome?;
            reply.erased += found.erased_again;
            reply.troubles.extend(found.unfinished_move());
            reply.troubles.extend(unknown_accounts(&node, group).await?);
            reconcile::erase_queued_again(directory, store, group).await?;
            for account in found.missing {
                let address = &account.address;
                if account.is_erased {
                    let advice = "remove it with holdfast account remove";
                    reply
                        .troubles
                        .push(format!("group {group} has erased {address}: {advice}"));
                } else if is_audited {
                    reconcile::create_empty(directory, store, group, &account).await?;
                    reply.created.push(account.address);
                } else {
                    let advice = "repeat the command when all groups run";
                    reply.troubles.push(format!("group {group} lacks {address}: {advice}"));
                }
            }
            anyhow::Ok(())
        };
        let repaired = Box::pin(repair).await;
        if let Err(error) = repaired {
            reply
                .troubles
                .push(format!("the accounts of group {group} were not checked: {error}"));
        }
    }
    if !reply.created.is_empty() && node.local.replicator.level(GroupId::SYSTEM) < Level::ONE_ZERO {
        let text = "restart the nodes one by one: until then, they may show these accounts' lost messages in place of new ones";
        reply.troubles.push(text.to_owned());
    }
    Ok(reply)
}

/// Names the accounts of a group whose creation the directory has lost.
async fn unknown_accounts(node: &CallContext, group: GroupId) -> anyhow::Result<Option<String>> {
    let mut ids = Vec::new();
    for (id, _) in node.store.account_sizes(group).await? {
        let place = node.directory.account_place(id, Read::Local).await?;
        if place.group.is_none() && !place.is_erased {
            ids.push(id.to_string());
        }
    }
    Ok((!ids.is_empty()).then(|| {
        format!(
            "group {group} has accounts that the directory has lost, so mail for them is rejected (ids {}): create them again, and \
             restore their mail from a backup, with --at set to a time before the recovery",
            abridged(&ids)
        )
    }))
}

impl From<RecoveryError> for ApiError {
    fn from(error: RecoveryError) -> Self {
        match error {
            RecoveryError::HasMajority(_) | RecoveryError::Guard(_) => Self::refused(error),
            // Another node may be able to do it.
            _ => Self::unavailable(error),
        }
    }
}
