//! The cluster's backup: its destination, schedule and progress.

use std::io::ErrorKind;
use std::sync::Arc;

use admin_api::{
    ArchiveRow, BackupAccess, BackupReport, BackupScheduleRow, BackupStatusReport, CreateArchive, GetBackup,
    GetBackupStatus, Password, ProbeArchive, RunBackup, ScheduleBackup, SetBackupDestination, StopBackup,
};
use backup::limits::{BACKUP_DESTINATION_TIMEOUT, BACKUP_READBACK_TIMEOUT};
use backup::{BackupSnapshot, Target, next_run_ms, without_absent_nodes};
use backup_archive::destination::{Address, Credential, connect};
use backup_archive::{Archive, ArchiveError, Destination, Label, SealingKey};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use cluster_directory::{BeginBackupRun, Read};
use mail_model::Level;
use node_base::clock::now_ms;
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use super::CallContext;
use super::failure::ApiError;

/// Reads the current backup state from the directory.
pub(super) async fn current_state(node: &CallContext) -> Result<BackupSnapshot, ApiError> {
    let (local, directory, now_ms) = (&node.local, &node.directory, now_ms());
    let state = if directory.level(Read::Fresh).await? < Level::BACKUP {
        cluster_directory::BackupState::default()
    } else {
        without_absent_nodes(local, directory.backup(Read::Fresh).await?, now_ms)
    };
    let previous = node.backup.borrow();
    Ok(previous.next_snapshot(state, previous.behind_s.clone(), now_ms))
}

pub(super) async fn status(node: CallContext, _: GetBackupStatus) -> Result<BackupStatusReport, ApiError> {
    let answers = super::forward::call_each(&node, &GetBackup {}).await?;
    let report = match BackupReport::merged(answers.replies.into_iter().map(|answer| answer.reply)) {
        Some(merged) => merged,
        None => Box::pin(get(node, GetBackup {})).await?,
    };
    let unanswered = answers.unanswered;
    Ok(BackupStatusReport { report, unanswered })
}

pub(super) async fn get(node: CallContext, _: GetBackup) -> Result<BackupReport, ApiError> {
    let (local, state) = (&node.local, current_state(&node).await?.state);
    // A base snapshot that is not read back in time is shown as unverified.
    let mut latest = node.backup.subscribe();
    let read_back = async { latest.wait_for(|snapshot| snapshot.has_read_back(&state)).await.is_ok() };
    let _ = timeout(BACKUP_READBACK_TIMEOUT, read_back).await;
    let previous = node.backup.borrow().clone();
    let snapshot = previous.next_snapshot(state, previous.behind_s.clone(), now_ms());
    let backup = &snapshot.state.backup;
    let latest = node.delivery.zone.zoned_datetime(backup.run_ms);
    Ok(BackupReport {
        place: backup.destination.as_ref().map(|place| place.address.clone()),
        schedule: BackupScheduleRow {
            at_minute: backup.schedule.at_minute,
            every_days: backup.schedule.every_days,
            log_every_s: backup.schedule.log_every_s,
            time_zone: latest.time_zone().iana_name().unwrap_or("UTC").to_owned(),
        },
        run_ms: backup.destination.as_ref().map(|_| backup.run_ms),
        next_run_ms: next_run_ms(&snapshot.state, &latest),
        groups: snapshot.rows(&local.names),
        troubles: snapshot.problems(&local.names, now_ms()),
    })
}

pub(super) async fn probe(node: CallContext, call: ProbeArchive) -> Result<Option<ArchiveRow>, ApiError> {
    let destination = connect_destination(&call.place, &call.secret)?;
    let probe_archive = async {
        let label = match Archive::open(destination.clone()).await {
            Err(ArchiveError::NoArchive) => return Ok(None),
            archive => archive?.label().clone(),
        };
        let is_ours = label.cluster == node.local.plan.cluster;
        let mut row = ArchiveRow {
            is_ours,
            key: label.key.0,
            mark: blake3::hash(&label.sealed_key).to_string(),
            replaces_files: false,
        };
        if is_ours {
            // This call fails if this node cannot write to the backup destination.
            row.replaces_files = Archive::create(destination, label).await?.replaces_files().await?;
        }
        Ok(Some(row))
    };
    with_destination_timeout(&node, &call.place, probe_archive).await
}

pub(super) async fn create_archive(node: CallContext, call: CreateArchive) -> Result<(), ApiError> {
    let sealed = node.directory.sealed_authority_key(Read::Fresh).await?;
    let label = Label {
        cluster: node.local.plan.cluster,
        key: backup_archive::KeyId(call.key),
        sealed_key: decode_secret(&call.secret_key)?,
        // A cluster that was bootstrapped without the key of its CA has only the backup key.
        sealed_authority_key: sealed.unwrap_or_default(),
    };
    if let Address::Dir(dir) = address(&call.place)? {
        // Create only the last path component, so that an unmounted disk remains an error.
        let created = spawn_blocking(move || std::fs::create_dir(dir))
            .await
            .map_err(ApiError::unavailable)?;
        if let Some(error) = created.err().filter(|error| error.kind() != ErrorKind::AlreadyExists) {
            return Err(refusal(
                &node,
                &call.place,
                format_args!("create the directory: {error}"),
            ));
        }
    }
    let create = Archive::create(connect_destination(&call.place, &call.secret)?, label);
    with_destination_timeout(&node, &call.place, create).await.map(drop)
}

pub(super) async fn set_destination(node: CallContext, call: SetBackupDestination) -> Result<u64, ApiError> {
    let directory = &node.directory;
    let key = SealingKey::from_bytes(&decode_secret(&call.secret_key)?).ok_or_else(unreadable_secret_error)?;
    let target = Target::new(address(&call.place)?, credential(&call.secret)?, key).map_err(ApiError::refused)?;
    let (archive, _) = with_destination_timeout(&node, &call.place, target.writer()).await?;
    if archive.label().cluster != node.local.plan.cluster {
        return Err(refusal(&node, &call.place, "it has the archive of another cluster"));
    }
    let replaces = directory.backup(Read::Fresh).await?.backup.destination;
    if replaces.as_ref().map(|old| &old.address) != call.replaces.as_ref() {
        return Err(ApiError::refused(cluster_directory::Rejection::BackupChanged));
    }
    let wrappers = node.local.wrapping_keys(directory, Read::Fresh).await;
    let place = wrappers.and_then(|wrappers| target.wrap(&wrappers));
    let command = cluster_directory::SetBackupDestination {
        previous: replaces,
        destination: place.map_err(ApiError::unavailable)?,
        begins_run: true,
    };
    directory.change(command).await?;
    latest_run(&node).await
}

pub(super) async fn run(node: CallContext, _: RunBackup) -> Result<u64, ApiError> {
    node.directory.change(BeginBackupRun { after_ms: None }).await?;
    latest_run(&node).await
}

pub(super) async fn schedule(node: CallContext, call: ScheduleBackup) -> Result<(), ApiError> {
    let command = cluster_directory::ScheduleBackup {
        at_minute: call.at_minute,
        every_days: call.every_days,
        log_every_s: call.log_every_s,
    };
    node.directory.change(command).await?;
    Ok(())
}

pub(super) async fn stop(node: CallContext, _: StopBackup) -> Result<(), ApiError> {
    node.directory.change(cluster_directory::StopBackup {}).await?;
    Ok(())
}

async fn latest_run(node: &CallContext) -> Result<u64, ApiError> {
    let state = node.directory.backup(Read::Fresh).await;
    Ok(state.map_err(ApiError::uncertain)?.backup.run_ms)
}

async fn with_destination_timeout<T>(
    node: &CallContext,
    destination: &str,
    operation: impl Future<Output = Result<T, ArchiveError>>,
) -> Result<T, ApiError> {
    match timeout(BACKUP_DESTINATION_TIMEOUT, operation).await {
        Ok(outcome) => outcome.map_err(|error| refusal(node, destination, error)),
        Err(_) => Err(refusal(node, destination, "it does not answer")),
    }
}

fn refusal(node: &CallContext, destination: &str, reason: impl std::fmt::Display) -> ApiError {
    ApiError::refused(format_args!(
        "node {} cannot use {destination}: {reason}",
        node.local.name
    ))
}

fn connect_destination(text: &str, access: &BackupAccess) -> Result<Arc<dyn Destination>, ApiError> {
    connect(&address(text)?, &credential(access)?).map_err(ApiError::refused)
}

fn address(text: &str) -> Result<Address, ApiError> {
    text.parse().map_err(ApiError::refused)
}

fn credential(access: &BackupAccess) -> Result<Credential, ApiError> {
    Credential::from_bytes(&decode_secret(&access.0)?).ok_or_else(unreadable_secret_error)
}

fn decode_secret(secret: &Password) -> Result<Vec<u8>, ApiError> {
    STANDARD.decode(&secret.0).map_err(|_| unreadable_secret_error())
}

fn unreadable_secret_error() -> ApiError {
    ApiError::refused("the key or the credential in the call cannot be read")
}
