//! Reads a backup once before a cluster is bootstrapped from it, and decides what all nodes must agree on. It writes only scratch
//! files.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use anyhow::{Context, anyhow};
use backup_archive::{ArchiveError, Reader};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use cluster_config::restored::{BackupLoss, BackupSurvey, Relocation, RestorePlan, RestoredGroup, SurveyRequest};
use cluster_directory::{Directory, Read, SecretName};
use jiff::Timestamp;
use mail_model::{AccountId, GroupId, Level, LevelMark, LogPosition, ReplicaId};
use mailstore::limits::RECOVERY_COUNTER_SKIP;
use membership::keys::inherit;
use node_base::clock::now_ms;
use node_base::limits::BLOCK_CACHE_BYTES;
use replication::{GroupPlan, Rebootstrap, ReplayError, ReplicaPlace, timeline_of};
use shelf::SharedPool;

use super::comparison::Comparison;
use super::inventory::{DirectoryAccounts, Inventories, Inventory, directory_accounts, markers_of};
use super::kept_copies::KeptCopies;
use super::missing::lost_bodies;
use super::offline::run_with_scratch_dir;
use super::relocations::Copies;
use super::seed::apply_first_entries;
use super::source::open_reader;
use super::{Past, PastError, PastGroup};

/// Replays every group up to the requested time and reads its bodies, so that missing data is known before the bootstrap. The
/// rows are stored in the temporary directory meanwhile. Blocks.
///
/// # Errors
/// When the backup cannot be read, or has no directory. The error says what to do.
pub fn survey(request: &SurveyRequest) -> anyhow::Result<BackupSurvey> {
    run_with_scratch_dir(async |scratch| read(request, scratch).await)
}

async fn read(request: &SurveyRequest, scratch: &Path) -> anyhow::Result<BackupSurvey> {
    let survey = Survey {
        reader: open_reader(&request.source).await?,
        scratch,
        pool: SharedPool::new(1, BLOCK_CACHE_BYTES)?,
        moment_ms: request.moment_ms.unwrap_or(u64::MAX),
        now_ms: now_ms(),
    };
    let former_cluster = survey.reader.archive().label().cluster;
    let opened = Box::pin(survey.open(GroupId::SYSTEM)).await;
    let (past, system) = opened.map_err(|error| with_advice(GroupId::SYSTEM, &error))?;
    let (level, directory) = (past.state().level(), Directory::new(Arc::new(Past::new([past]))));
    let topology = directory.topology(Read::Local).await?;
    let topology = topology.context("the directory of the backup is empty")?;
    let keyring = directory.keyring(SecretName::CertificateKeys, Read::Local).await?;
    let key_commands = match keyring.secret.as_ref().zip(request.former_authority.as_deref()) {
        Some((secret, authority)) => inherit(secret, (former_cluster, authority), &request.heir)?,
        None => Vec::new(),
    };
    let accounts = directory_accounts(&directory).await?;
    drop(directory);

    let (mut groups, mut archived) = (BTreeMap::from([(GroupId::SYSTEM, system)]), Inventories::new());
    for group in topology.groups.iter().map(|info| info.id) {
        if group != GroupId::SYSTEM && !topology.seats.forming.contains(&group) {
            let (surveyed, inventory) = Box::pin(survey.read_mail_group(group, &accounts)).await?;
            groups.insert(group, surveyed);
            archived.insert(group, inventory);
        }
    }
    let mut relocations = Box::pin(survey.plan_relocations(&groups, &accounts, &archived)).await?;
    relocations.retain(|relocation| level >= Level::ACCOUNT_MOVES || relocation.home == relocation.named);
    let (restored_accounts, restored) =
        Box::pin(survey.try_out(&mut groups, &relocations, &accounts, &archived)).await?;
    let comparison = Comparison {
        archived_accounts: &accounts,
        next_account: topology.cluster.next_account,
        archived: &archived,
        restored: &restored,
    };
    let is_damaged = |id, group| groups.get(&group).is_some_and(|group| group.damaged.contains(&id));
    let findings = comparison.findings(&restored_accounts, is_damaged);

    let key_commands = key_commands.iter().map(|command| STANDARD.encode(command.to_payload()));
    let (groups, losses) = groups.into_values().map(|group| (group.planned, group.loss)).unzip();
    Ok(BackupSurvey {
        restored: RestorePlan {
            former_cluster,
            time_ms: survey.now_ms,
            key_commands: key_commands.collect(),
            groups,
        },
        losses,
        level: level.0,
        first_replica: ReplicaId(
            topology.cluster.next_replica.0 + u64::from(cluster_directory::limits::RECOVERY_ID_GAP),
        ),
        raises_uid_next: true,
        keeps_waiting_mail: true,
        relocations,
        accounts: findings,
    })
}

/// The backup, and the point in time to restore.
struct Survey<'a> {
    reader: Reader,
    scratch: &'a Path,
    pool: SharedPool,
    moment_ms: u64,
    now_ms: u64,
}

/// The state that a group is restored to, and what that lacks.
struct SurveyedGroup {
    planned: RestoredGroup,
    loss: BackupLoss,
    /// The accounts with unreadable messages.
    damaged: BTreeSet<AccountId>,
}

impl SurveyedGroup {
    /// A mail group of which no state can be read.
    fn lost(id: GroupId, error: &PastError) -> Self {
        Self {
            planned: RestoredGroup {
                id,
                entry: [0; 3],
                time_ms: 0,
                skipped: RECOVERY_COUNTER_SKIP,
                is_in_gap: true,
            },
            loss: BackupLoss {
                ends_early: true,
                error: Some(error.to_string()),
                ..BackupLoss::default()
            },
            damaged: BTreeSet::new(),
        }
    }

    async fn read_bodies(&mut self, past: &Arc<PastGroup>, accounts: &DirectoryAccounts) -> anyhow::Result<()> {
        let (group, ends_early) = (self.planned.id, self.loss.ends_early);
        let read = Box::pin(lost_bodies(group, past, accounts)).await;
        let (loss, damaged) = read.map_err(|error| match error.downcast_ref() {
            Some(error) => with_advice(group, error),
            None => error.context(format!("read the bodies of group {group}")),
        })?;
        (self.loss, self.damaged) = (BackupLoss { ends_early, ..loss }, damaged);
        Ok(())
    }
}

impl Survey<'_> {
    async fn open(&self, group: GroupId) -> Result<(Arc<PastGroup>, SurveyedGroup), PastError> {
        let scratch = (self.scratch, &self.pool);
        let past = PastGroup::open(
            &self.reader,
            (group, self.moment_ms),
            crate::Loading::Whole,
            scratch,
            |_, _| {},
        )
        .await?;
        let (position, history) = (past.state().position(), self.reader.archive().history(group).await?);
        let is_stalled = position.time_ms < self.moment_ms && history.is_stalled_after(position);
        let surveyed = SurveyedGroup {
            planned: RestoredGroup {
                id: group,
                entry: [position.entry.term, position.entry.leader.0, position.entry.index.0],
                time_ms: position.time_ms,
                skipped: numbers_to_skip(position, history.latest().unwrap_or(position), self.now_ms),
                is_in_gap: is_stalled || past.gap().is_some(),
            },
            loss: BackupLoss {
                ends_early: is_stalled || past.gap().is_some_and(|gap| gap.until_ms.is_none()),
                ..BackupLoss::default()
            },
            damaged: BTreeSet::new(),
        };
        Ok((Arc::new(past), surveyed))
    }

    async fn reopen(&self, planned: &RestoredGroup, kept: KeptCopies) -> Result<PastGroup, PastError> {
        let state = (planned.id, planned.position());
        Box::pin(PastGroup::open_at(
            &self.reader,
            state,
            kept,
            (self.scratch, &self.pool),
        ))
        .await
    }

    async fn read_mail_group(
        &self,
        group: GroupId,
        accounts: &DirectoryAccounts,
    ) -> anyhow::Result<(SurveyedGroup, Inventory)> {
        match self.open(group).await {
            Ok((past, mut surveyed)) => {
                surveyed.read_bodies(&past, accounts).await?;
                Ok((surveyed, Inventory::read(group, &past, accounts).await?))
            }
            Err(
                error @ PastError::Archive(ArchiveError::Fault(_) | ArchiveError::TooEarly { oldest_ms: None, .. }),
            ) => Ok((SurveyedGroup::lost(group, &error), Inventory::default())),
            Err(error) => Err(with_advice(group, &error)),
        }
    }

    async fn plan_relocations(
        &self,
        groups: &BTreeMap<GroupId, SurveyedGroup>,
        accounts: &DirectoryAccounts,
        archived: &Inventories,
    ) -> anyhow::Result<Vec<Relocation>> {
        let mut copies = Copies::new(accounts, archived);
        for (group, inventory) in archived {
            let planned = &groups[group].planned;
            // Each round goes one state further back: a group may have begun to receive an account again since it deleted it.
            let mut kept = copies.worth_looking_for(inventory);
            while let Some(first_index) = kept.first_index() {
                kept = match self.reopen(planned, kept.clone()).await {
                    Ok(past) => {
                        let markers = markers_of(*group, &Arc::new(past)).await?;
                        copies.add_kept(*group, &kept, &markers)
                    }
                    // The log has a gap after that entry, or was pruned. A later base snapshot may do for the other accounts.
                    Err(error) if error.is_archive_fault() => {
                        let history = self.reader.archive().history(*group).await?;
                        let indexes = history.bases().iter().map(|base| base.entry.index);
                        let next_base = indexes.filter(|index| *index >= first_index).min();
                        next_base.map(|index| kept.after(index)).unwrap_or_default()
                    }
                    Err(error) => return Err(with_advice(*group, &error)),
                };
            }
        }
        Ok(copies.relocations())
    }

    /// Applies the relocations as the nodes will, and reads the resulting directory and groups.
    async fn try_out(
        &self,
        groups: &mut BTreeMap<GroupId, SurveyedGroup>,
        relocations: &[Relocation],
        accounts: &DirectoryAccounts,
        archived: &Inventories,
    ) -> anyhow::Result<(DirectoryAccounts, Inventories)> {
        let (mut restored_accounts, mut restored) = (accounts.clone(), archived.clone());
        for (&group, surveyed) in groups.iter_mut() {
            if !(relocations.iter()).any(|relocation| group == GroupId::SYSTEM || relocation.home == group) {
                continue;
            }
            let past = self.reopen(&surveyed.planned, KeptCopies::of(group, relocations)).await;
            let past = Arc::new(past.map_err(|error| with_advice(group, &error))?);
            if let Some(inventory) = restored.get_mut(&group) {
                inventory.markers = markers_of(group, &past).await?;
            }
            let past = Arc::into_inner(past).context("the state of the group is still in use")?;
            let past = Arc::new(apply_first_entries(past, relocations, Vec::new(), self.trial_entries(group)).await?);
            match restored.get_mut(&group) {
                Some(inventory) => {
                    inventory.live = Inventory::read(group, &past, accounts).await?.live;
                    surveyed.read_bodies(&past, accounts).await?;
                }
                None => restored_accounts = directory_accounts(&Directory::new(Arc::new(Past::new([past])))).await?,
            }
        }
        Ok((restored_accounts, restored))
    }

    /// First entries with no further commands, for a replica that is never used.
    fn trial_entries(&self, group: GroupId) -> Rebootstrap {
        Rebootstrap {
            members: GroupPlan {
                group,
                voters: vec![(ReplicaId(1), ReplicaPlace::default())],
                learners: Vec::new(),
                level: Level::BACKUP,
            },
            level: LevelMark::of(Level::BACKUP),
            time_ms: self.now_ms,
            commands: Vec::new(),
        }
    }
}

/// Describes why a group cannot be read, and what to do.
fn with_advice(group: GroupId, error: &PastError) -> anyhow::Error {
    let advice = match error {
        PastError::Archive(ArchiveError::TooEarly {
            oldest_ms: Some(oldest_ms),
            ..
        }) => {
            let oldest = i64::try_from(*oldest_ms)
                .ok()
                .and_then(|ms| Timestamp::from_millisecond(ms).ok());
            format!("choose --at {} or later", oldest.unwrap_or(Timestamp::MAX))
        }
        _ if error.is_archive_fault() => {
            "holdfast backup check names the files: take them from another copy of the archive, \
            or choose another restore point with --at"
                .to_owned()
        }
        PastError::Archive(ArchiveError::Newer(_) | ArchiveError::NewerLevel(_))
        | PastError::Replay(ReplayError::Newer(_)) => {
            "install the release that wrote the backup, or a later one".to_owned()
        }
        PastError::Archive(_) => "repeat the command; if one file stays unreadable, move it out of the archive, and \
            --accept-gap restores the rest"
            .to_owned(),
        _ => "set $TMPDIR to a directory with room for the rows and the newest log of one group".to_owned(),
    };
    anyhow!("read group {group}: {error}; {advice}")
}

/// How many numbers a group skips when it is restored to `position` at `now_ms`. The backup extends to `latest`.
fn numbers_to_skip(position: LogPosition, latest: LogPosition, now_ms: u64) -> u32 {
    // Each recovery after `position` has also skipped numbers. The promotion of a site skips twice, and the terms do not tell it
    // from other recoveries.
    let recoveries = timeline_of(latest.entry).saturating_sub(timeline_of(position.entry));
    // The cluster may have assigned many numbers since an old backup. Adding the backup's age also makes a second restore from
    // the same backup start above the numbers of the first.
    let seconds = now_ms.saturating_sub(position.time_ms) / 1_000;
    u32::try_from((2 * recoveries + 1) * u64::from(RECOVERY_COUNTER_SKIP) + seconds).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use replication::limits::RECOVERY_TERM_GAP;

    use super::*;

    #[test]
    fn more_numbers_are_skipped_after_a_recovery_or_for_an_old_backup() {
        let position = LogPosition::default();
        let mut recovered = position;
        recovered.entry.term += RECOVERY_TERM_GAP;
        assert_eq!(numbers_to_skip(position, position, 0), RECOVERY_COUNTER_SKIP);
        assert_eq!(numbers_to_skip(position, position, 60_000), RECOVERY_COUNTER_SKIP + 60);
        assert!(numbers_to_skip(position, recovered, 0) > RECOVERY_COUNTER_SKIP);
    }

    #[test]
    fn restore_to_a_time_before_a_promotion_skips_the_numbers_of_the_promoted_site() {
        let position = LogPosition::default();
        let mut promoted = position;
        promoted.entry.term += RECOVERY_TERM_GAP;
        // `Reopen` and `ResumeAfterRecovery` have each skipped once.
        let skipped_by_promotion = 2 * RECOVERY_COUNTER_SKIP;
        assert_eq!(
            numbers_to_skip(position, promoted, 0),
            skipped_by_promotion + RECOVERY_COUNTER_SKIP
        );
    }
}
