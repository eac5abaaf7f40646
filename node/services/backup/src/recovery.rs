//! Recovers a mail group on a new replica of this node, from a retired replica, from the backup, or without any mail.
//!
//! | step | if interrupted after it |
//! |---|---|
//! | check that the group does not answer, and choose a shelf | nothing has changed |
//! | the directory retires all replicas of the group, and adds a learner on that shelf | they keep their data; a repetition retires the learner too |
//! | the learner gets the state (`replication/src/members/refill.rs`) | a repetition recovers the group from the learner |
//! | the directory records the fork, for the merge of a former site or of a newer replica | the same |
//! | the learner becomes the only member, and applies [`Reopen`] | it leads, reports the seat step `Restart`, and the group grows |
//!
//! Invariants
//! - No retired replica runs again, and none is changed or deleted here (DESIGN D2).
//! - The source may be old, so the group holds its outgoing mail, and skips more numbers than it can have used since.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use anyhow::{Context, bail, ensure};
use cluster_directory::{
    ChangeError, ChangeSeats, Directory, DirectoryCommand, Fork, ForkStep, MergeStep, Read, RecordRecovery,
    RecordSiteMerge, RetireReplicas,
};
use mail_model::{GroupId, Level, LogPosition, ReplicaId, ShelfId};
use mailstore::command::Reopen;
use mailstore::limits::RECOVERY_COUNTER_SKIP;
use membership::context::NodeContext;
use membership::limits::PLACEMENT_INTERVAL;
use membership::upkeep::{DirectoryView, retire_all_but};
use node_base::clock::now_ms;
use placement::{Assignment, SeatStep, SiteRole, Stage};
use replication::limits::RECOVERY_TERM_GAP;
use replication::{CopySource, FreeSpaceClass, GroupClient, Refill, ReplicaPlace, Survivor};
use tokio::time::{sleep, timeout};

use crate::limits::{RECOVERY_SEAT_ATTEMPTS_MAX, RECOVERY_STEP_TIMEOUT};
use crate::past::finished_accounts;

/// The recovery of one mail group.
pub struct Recovery {
    /// The node that gets the new replica.
    pub local: Arc<NodeContext>,
    /// Records the replicas.
    pub directory: Directory,
    /// The group.
    pub group: GroupId,
}

/// The result of [`Recovery::rebuild`].
pub struct Rebuilt {
    /// The shelf of the new replica, as `node/shelf`.
    pub shelf: String,
    /// The pieces of messages that the source has lost.
    pub lost_pieces: u64,
}

impl Recovery {
    /// Whether the guard finds a quorum. It needs none of the directory.
    pub async fn is_serving(&self) -> bool {
        !membership::guard::may_recover(&self.local.replicator, self.group).await
    }

    /// The local shelf for the new replica: the one with the most space left, after the other copies that it is receiving.
    ///
    /// # Errors
    /// When this node cannot take the group.
    pub fn choose_shelf(&self) -> anyhow::Result<ShelfId> {
        let (local, group) = (&self.local, self.group);
        let role = local.replicator.site_layout().role_of(local.id);
        ensure!(
            role.is_none_or(|role| role == SiteRole::Active),
            "node {} is not at the primary site",
            local.name
        );
        ensure!(
            local.replicator.level(GroupId::SYSTEM) >= Level::SITES,
            "a new replica for group {group} needs holdfast upgrade finish first"
        );
        let view = local.directory_view.borrow().clone();
        let mut candidates = Vec::new();
        for shelf in local
            .shelves
            .iter()
            .filter(|shelf| shelf.is_in_use() && !shelf.is_drained())
        {
            let rows = view.groups.values().flatten();
            let incoming = rows.filter(|row| row.place.shelf == shelf.id && !row.retired && row.stage != Stage::Member);
            let incoming_bytes: u64 = incoming.map(|row| view.capacity.group_bytes(row.group)).sum();
            let snapshot = shelf.snapshot();
            let free_bytes = snapshot
                .space
                .map_or(0, |space| space.bytes_before(local.config.limits.shelf_full_percent))
                .saturating_sub(incoming_bytes);
            if snapshot.space_level < FreeSpaceClass::NoGrowth && free_bytes >= view.capacity.group_bytes(group) {
                candidates.push((free_bytes, shelf.id));
            }
        }
        let best = candidates.into_iter().max().map(|(_, shelf)| shelf);
        best.with_context(|| {
            format!(
                "node {} has no shelf with {} of free space for group {group}: add one",
                local.name,
                inspect::amounts::bytes(view.capacity.group_bytes(group))
            )
        })
    }

    /// Gives up all replicas of the group, and continues it from `source`, or else without any mail. Returns once it serves.
    ///
    /// # Errors
    /// When the group answers, or a step fails. The call can be repeated.
    pub async fn rebuild(
        &self,
        source: Option<&mut dyn CopySource>,
        copied_bytes: &AtomicU64,
    ) -> anyhow::Result<Rebuilt> {
        let (local, group) = (&self.local, self.group);
        ensure!(
            group != GroupId::SYSTEM,
            "the directory continues only on a replica that it has"
        );
        ensure!(
            !self.is_serving().await,
            "group {group} answers, so it needs no recovery"
        );
        let shelf = self.choose_shelf()?;
        // Below that level a fork is never lowered, so the merge would skip the older mail that this recovery loses.
        if local.replicator.level(GroupId::SYSTEM) < Level::ONE_ZERO {
            let index = source.as_ref().map_or(0, |source| source.last().entry.index.0);
            let merge = self.directory.site_merge(Read::Fresh).await?;
            ensure!(
                merge.groups.get(&group).is_none_or(|row| row.fork.index.0 <= index),
                "the former primary site has a newer copy of group {group}: start its nodes and repeat the command, or give its \
                 replicas up with holdfast site standby --none --discard"
            );
        }
        let known_term = Box::pin(self.known_term()).await?;
        let source_term = source.as_ref().map_or(0, |source| source.last().entry.term);
        let replica = Box::pin(self.replace_all_replicas(ReplicaPlace { node: local.id, shelf })).await?;
        let refill = Refill {
            group,
            replica,
            source: source.map(|source| source as &mut dyn CopySource),
            known_term,
            copied_bytes,
        };
        let (survivor, lost_pieces) = local.replicator.refill(refill).await?;
        let missed_recoveries = (known_term / RECOVERY_TERM_GAP).saturating_sub(source_term / RECOVERY_TERM_GAP);
        Box::pin(self.reopen(&survivor, missed_recoveries)).await?;
        let shelf = local.names.qualified_shelf(shelf);
        Ok(Rebuilt { shelf, lost_pieces })
    }

    /// Continues the group on a replica whose state may be old. All its other replicas must be retired. `missed_recoveries` counts
    /// the recoveries of the group since that state.
    ///
    /// # Errors
    /// When a step fails, or the group does not serve afterwards.
    pub async fn reopen(&self, survivor: &Survivor, missed_recoveries: u64) -> anyhow::Result<()> {
        let (replicator, group) = (&self.local.replicator, self.group);
        if replicator.site_layout().is_promoted(self.local.id) {
            let step = MergeStep::Promoted(Fork {
                index: survivor.last.index,
                time_ms: survivor.written_ms,
            });
            self.directory.change(RecordSiteMerge { group, step }).await?;
        }
        // `Reopen` holds the posts of the lists that it is given. It would create any other missing account without naming it.
        let mut lists = finished_accounts(&self.directory).await?;
        lists.retain(|account| account.kind.is_list() && account.created_ms <= survivor.written_ms);
        let lists = BTreeSet::from_iter(lists.into_iter().map(|account| account.account));
        let mut accounts = crate::accounts_of(&self.directory, &[])
            .await?
            .remove(&group)
            .unwrap_or_default();
        accounts.retain(|ensure| lists.contains(&ensure.account));
        let skip_count = skip_count(survivor.written_ms, now_ms(), missed_recoveries);
        let reopen = Reopen { skip_count, accounts }.into_payload();
        let rows = self.rows().await?;
        let is_listed = rows.iter().any(|row| row.replica == survivor.replica && !row.retired);
        ensure!(is_listed, "another recovery of group {group} has begun meanwhile");
        self.record_fork(survivor).await?;
        let first_command = (replicator.level(group) >= Level::BACKUP).then_some(reopen);
        replicator.recover_alone(survivor, first_command).await?;
        let read = replicator.read_index(group, RECOVERY_STEP_TIMEOUT).await;
        read.context("the recovered group does not answer")?;
        // The next command may look for the group's voter in the directory, and on any node.
        let is_seated = |view: &DirectoryView| {
            let mut rows = view.groups.get(&group).into_iter().flatten();
            !rows.any(|row| row.replica == survivor.replica && row.is_on_new_seat())
        };
        let mut view = self.local.directory_view.subscribe();
        let is_recorded = timeout(RECOVERY_STEP_TIMEOUT, view.wait_for(is_seated)).await.is_ok();
        ensure!(is_recorded, "the directory has not recorded the new voter yet");
        sleep(2 * PLACEMENT_INTERVAL).await;
        Ok(())
    }

    /// Records where the group continues, so that a replica which returns with later entries is kept. All other replicas must be
    /// retired.
    ///
    /// # Errors
    /// When the directory cannot be reached.
    pub async fn record_fork(&self, survivor: &Survivor) -> anyhow::Result<()> {
        if self.directory.level(Read::Fresh).await? >= Level::ONE_ZERO {
            self.directory.change(self.fork_command(survivor)).await?;
        }
        Ok(())
    }

    /// The command of [`Self::record_fork`]. It needs level 30.
    #[must_use]
    pub fn fork_command(&self, survivor: &Survivor) -> DirectoryCommand {
        let step = ForkStep::Continued(LogPosition {
            entry: survivor.last,
            time_ms: survivor.written_ms,
        });
        let group = self.group;
        RecordRecovery { group, step }.into()
    }

    /// The highest term in any copy of the group, including its backup.
    async fn known_term(&self) -> anyhow::Result<u64> {
        let newest = self.local.replicator.survey_copies(self.group).await.newest();
        let backup = self.directory.backup(Read::Fresh).await?;
        let archived = backup.groups.get(&self.group).and_then(|row| row.archived);
        Ok(newest
            .max(archived.map(|position| position.entry))
            .map_or(0, |entry| entry.term))
    }

    async fn rows(&self) -> anyhow::Result<Vec<Assignment>> {
        let topology = self.directory.shared_topology(Read::Fresh).await?;
        let mut rows = topology.context("the cluster has no directory")?.assignments();
        rows.retain(|row| row.group == self.group);
        Ok(rows)
    }

    /// Returns a new replica at `place` once it runs, and this node knows that all others are retired.
    async fn replace_all_replicas(&self, place: ReplicaPlace) -> anyhow::Result<ReplicaId> {
        let (group, replica) = (self.group, self.add_seat(place).await?);
        retire_all_but(&self.directory, group, replica).await?;
        let is_ready = |view: &DirectoryView| {
            let rows = view.groups.get(&group).into_iter().flatten();
            let unretired = rows.filter(|row| !row.retired).map(|row| (row.replica, row.stage));
            unretired.eq([(replica, Stage::Joining)])
        };
        let mut view = self.local.directory_view.subscribe();
        let has_started = timeout(RECOVERY_STEP_TIMEOUT, view.wait_for(is_ready)).await.is_ok();
        ensure!(has_started, "the new replica of group {group} has not started");
        Ok(replica)
    }

    /// The planner gives a retired replica a successor, and may take the shelf first. The attempt is then repeated.
    async fn add_seat(&self, place: ReplicaPlace) -> anyhow::Result<ReplicaId> {
        let (group, mut cause) = (self.group, String::new());
        for _ in 0..RECOVERY_SEAT_ATTEMPTS_MAX {
            let rows = self.rows().await?;
            let retire = RetireReplicas {
                replicas: rows.iter().filter(|row| !row.retired).map(|row| row.replica).collect(),
                accept_data_loss: true,
            };
            self.directory.change(retire).await?;
            for step in steps_to_new_seat(&rows, place) {
                match self.directory.change(ChangeSeats { group, step }).await {
                    Ok(_) => {}
                    Err(ChangeError::Rejected(rejection)) => cause = rejection.to_string(),
                    Err(error) => return Err(error.into()),
                }
            }
            let rows = self.rows().await?;
            if let Some(row) = rows.iter().find(|row| row.is_on_new_seat() && row.place == place) {
                return Ok(row.replica);
            }
        }
        bail!("the directory does not add a replica to group {group}: {cause}")
    }
}

/// The steps that add a seat to a group whose replicas are all retired. No leader is left to end a change of votes.
fn steps_to_new_seat(rows: &[Assignment], place: ReplicaPlace) -> Vec<SeatStep> {
    let mut steps = Vec::new();
    if let Some(change) = rows.iter().find_map(|row| row.vote_change) {
        let voters = rows.iter().filter(|row| row.votes).map(|row| row.replica);
        steps.push(SeatStep::CallOff(change.number));
        steps.push(SeatStep::End(change.number, voters.collect()));
    }
    steps.push(SeatStep::Add(place));
    steps
}

/// How many numbers `Reopen` skips, before the recovery's own skip: one for each second since the state, and what the missed
/// recoveries have skipped. An empty state has no age.
fn skip_count(written_ms: u64, now_ms: u64, missed_recoveries: u64) -> u32 {
    let age_s = if written_ms == 0 {
        0
    } else {
        now_ms.saturating_sub(written_ms) / 1_000
    };
    let skip = u64::from(RECOVERY_COUNTER_SKIP);
    u32::try_from(skip + age_s + missed_recoveries * (2 * skip + age_s)).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use placement::{ActiveSite, Seating, Seats, VoteChange};

    use super::*;

    #[test]
    fn group_that_was_lost_during_a_change_of_votes_restarts_from_a_new_id() {
        let (group, place) = (GroupId(1), ReplicaPlace::default());
        let change = VoteChange {
            number: 5,
            is_cancelled: false,
        };
        let row = |id| Assignment {
            replica: ReplicaId(id),
            group,
            place,
            votes: true,
            retired: true,
            succeeds: None,
            stage: Stage::Member,
            lost_ms: None,
            vote_change: (id > 1).then_some(change),
        };
        let (mut rows, mut seats) = (vec![row(1), row(2), row(3)], Seats::default());
        let mut steps = steps_to_new_seat(&rows, place);
        steps.push(SeatStep::Restart(ReplicaId(9)));
        let mut seating = Seating {
            group,
            rows: &mut rows,
            seats: &mut seats,
            active: &ActiveSite::default(),
            next_replica: &mut ReplicaId(9),
            number: 6,
        };
        for step in &steps {
            assert_eq!(seating.apply(step), Ok(()), "{step:?}");
        }
        let left = Vec::from_iter(rows.iter().map(|row| (row.replica.0, row.votes)));
        assert_eq!((left, seats.goal.replicas), (vec![(9, true)], Some(3)));
    }

    #[test]
    fn second_recovery_from_one_state_skips_the_numbers_of_the_first() {
        let first = skip_count(1_000, 5_000_000_000, 0) + RECOVERY_COUNTER_SKIP;
        assert!(skip_count(1_000, 5_000_000_000, 1) >= first + RECOVERY_COUNTER_SKIP);
        assert_eq!(skip_count(0, 5_000_000_000, 0), RECOVERY_COUNTER_SKIP);
    }
}
