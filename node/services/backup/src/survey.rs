//! Reads a backup once before a cluster is bootstrapped from it, and decides what all nodes must agree on. It writes only scratch
//! files.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::sync::Arc;

use anyhow::Context;
use backup_archive::Reader;
use backup_archive::destination::{Credential, connect};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use cluster_config::restored::{BackupLoss, BackupSource, BackupSurvey, RestorePlan, RestoredGroup, SurveyRequest};
use cluster_directory::{Directory, Read, SecretName};
use mail_model::{GroupId, LogPosition, ReplicaId};
use mailstore::limits::RECOVERY_COUNTER_SKIP;
use membership::keys::inherit;
use node_base::clock::now_ms;
use node_base::limits::BLOCK_CACHE_BYTES;
use replication::{GroupClient, timeline_of};
use shelf::SharedPool;

use super::missing::lost_bodies;
use super::past::finished_accounts;
use super::{Past, PastGroup};

/// Replays every group up to the requested time and reads its bodies, so that missing data is known before the bootstrap. The
/// rows are stored in the temporary directory meanwhile. Blocks.
///
/// # Errors
/// When the backup cannot be read, or lacks a group.
pub fn survey(request: &SurveyRequest) -> anyhow::Result<BackupSurvey> {
    let private = Permissions::from_mode(0o700);
    let scratch = tempfile::Builder::new().permissions(private).tempdir();
    let scratch = scratch.context("make a scratch directory in $TMPDIR or /tmp")?;
    let runtime = tokio::runtime::Runtime::new()?;
    runtime.block_on(read(request, scratch.path()))
}

async fn read(request: &SurveyRequest, scratch: &Path) -> anyhow::Result<BackupSurvey> {
    let reader = open_reader(&request.source).await?;
    let (former_cluster, time_ms) = (reader.archive().label().cluster, now_ms());
    let pool = SharedPool::new(1, BLOCK_CACHE_BYTES)?;
    let open = async |group: GroupId| {
        let moment_ms = request.moment_ms.unwrap_or(u64::MAX);
        let past = PastGroup::open(&reader, (group, moment_ms), (scratch, &pool), |_, _| {}).await;
        let past = past.with_context(|| format!("read group {group}"))?;
        let (position, history) = (past.state().position(), reader.archive().history(group).await?);
        let is_stalled = position.time_ms < moment_ms && history.is_stalled_after(position);
        let ends_early = is_stalled || past.gap().is_some_and(|gap| gap.until_ms.is_none());
        let planned_group = RestoredGroup {
            id: group,
            entry: [position.entry.term, position.entry.leader.0, position.entry.index.0],
            time_ms: position.time_ms,
            skipped: numbers_to_skip(position, history.latest().unwrap_or(position), time_ms),
            is_in_gap: is_stalled || past.gap().is_some(),
        };
        anyhow::Ok((Arc::new(past), planned_group, ends_early))
    };
    let (past, system, ends_early) = Box::pin(open(GroupId::SYSTEM)).await?;
    let past = Arc::new(Past::new([past]));
    let (level, directory) = (past.level(GroupId::SYSTEM), Directory::new(past));
    let topology = directory.topology(Read::Local).await?;
    let topology = topology.context("the directory of the backup is empty")?;
    let secret = directory
        .keyring(SecretName::CertificateKeys, Read::Local)
        .await?
        .secret;
    let key_commands = match secret.as_ref().zip(request.former_authority.as_deref()) {
        Some((secret, authority)) => inherit(secret, (former_cluster, authority), &request.heir)?,
        None => Vec::new(),
    };
    let accounts = finished_accounts(&directory).await?;
    let (mut groups, mut losses) = (
        vec![system],
        vec![BackupLoss {
            ends_early,
            ..BackupLoss::default()
        }],
    );
    for group in topology.groups.iter().map(|info| info.id) {
        if group != GroupId::SYSTEM && !topology.seats.forming.contains(&group) {
            let (past, planned_group, ends_early) = Box::pin(open(group)).await?;
            let loss = Box::pin(lost_bodies(group, &past, &accounts)).await;
            let loss = loss.with_context(|| format!("read the bodies of group {group}"))?;
            losses.push(BackupLoss { ends_early, ..loss });
            groups.push(planned_group);
        }
    }
    let key_commands = key_commands.iter().map(|command| STANDARD.encode(command.to_payload()));
    Ok(BackupSurvey {
        restored: RestorePlan {
            former_cluster,
            time_ms,
            key_commands: key_commands.collect(),
            groups,
        },
        losses,
        level: level.0,
        first_replica: ReplicaId(
            topology.cluster.next_replica.0 + u64::from(cluster_directory::limits::RECOVERY_ID_GAP),
        ),
    })
}

/// Opens a backup.
pub(super) async fn open_reader(source: &BackupSource) -> anyhow::Result<Reader> {
    let credential = STANDARD.decode(&source.credential).ok();
    let credential = credential.and_then(|bytes| Credential::from_bytes(&bytes));
    let credential = credential.context("the credential for the backup destination is damaged")?;
    let open = async {
        let archive = backup_archive::Archive::open(connect(&source.place.parse()?, &credential)?).await?;
        anyhow::Ok(Reader::new(archive, source.key.parse()?)?)
    };
    open.await
        .with_context(|| format!("open the backup in {}", source.place))
}

/// How many numbers a group skips when it is restored to `position` at `now_ms`. The backup extends to `latest`.
fn numbers_to_skip(position: LogPosition, latest: LogPosition, now_ms: u64) -> u32 {
    // Each recovery after `position` has also skipped numbers.
    let recoveries = timeline_of(latest.entry).saturating_sub(timeline_of(position.entry));
    // The cluster may have assigned many numbers since an old backup. Adding the backup's age also makes a second restore from
    // the same backup start above the numbers of the first.
    let seconds = now_ms.saturating_sub(position.time_ms) / 1_000;
    u32::try_from((recoveries + 1) * u64::from(RECOVERY_COUNTER_SKIP) + seconds).unwrap_or(u32::MAX)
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
        assert_eq!(
            numbers_to_skip(position, recovered, 60_000),
            2 * RECOVERY_COUNTER_SKIP + 60
        );
    }
}
