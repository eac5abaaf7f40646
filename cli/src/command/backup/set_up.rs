//! `holdfast backup run --to`: sets the location of the cluster's backup.
//!
//! Invariants
//! - The backup key is durable on this machine before an archive is encrypted with it. No node sees the key.
//! - The cluster keeps its former location until every node that answers has found the same archive at the new location.

use std::path::Path;

use admin_api::{ArchiveRow, BackupAccess, CreateArchive, GetAuthority, Password, ProbeArchive, SetBackupDestination};
use anyhow::{Context, bail, ensure};
use backup_archive::destination::{Address, Credential};
use backup_archive::{ArchiveError, BackupKey, KeyId};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use cluster_config::{NodeConfig, text, tls};

use super::access::{ArchiveKey, default_key_file, save_key};
use crate::admin_client::{AdminClient, CallError};
use crate::command::{Global, note};
use crate::limits::REPLY_TIMEOUT;
use crate::prompt::confirm;

/// Sets the backup destination, and returns the start time of the new run. `current_destination` is the cluster's current
/// location.
pub(super) fn set_up(
    global: &Global,
    client: &AdminClient,
    (address, credential): (&Address, Credential),
    key_file: Option<&Path>,
    (current_destination, is_confirmed): (Option<String>, bool),
) -> anyhow::Result<u64> {
    anyhow::ensure!(
        !address.reads_versions(),
        "older versions can only be read: name a location without @"
    );
    let (destination, secret) = (address.to_string(), BackupAccess(encode_secret(&credential.to_bytes())));
    if let Some(current_destination) = current_destination
        .as_ref()
        .filter(|current_destination| **current_destination != destination && !is_confirmed)
    {
        confirm(&format!(
            "Write to {destination}, and no longer to {current_destination}?"
        ))?;
    }
    let probe = ProbeArchive {
        place: destination.clone(),
        secret: secret.clone(),
    };
    let (mut archives, unreachable) = global.block_on(probe_archives(client, &probe))??;
    let existing = archives.iter().find_map(|(_, archive)| archive.clone());
    let file = key_file.map_or_else(|| default_key_file(client.config()), Path::to_owned);
    let key = backup_key(&file, &destination, existing.as_ref())?;
    let sealing = key.sealing_key()?;
    if existing.is_none() {
        let cluster = global.block_on(client.call_any(&GetAuthority {}))??.cluster.parse()?;
        let authority = tls::authority_key(&client.config().admin_authority())?;
        let create_call = CreateArchive {
            place: destination.clone(),
            secret: secret.clone(),
            key: sealing.id().0,
            secret_key: encode_secret(&key.seal_to_authority(cluster, &authority)?),
        };
        global.block_on(client.call_any(&create_call))??;
        (archives, _) = global.block_on(probe_archives(client, &probe))??;
    }
    ensure_same_archive(&destination, &archives)?;
    if archives
        .iter()
        .flat_map(|(_, archive)| archive)
        .any(|archive| archive.replaces_files)
    {
        note(&format!(
            "the server of {destination} ignores conditional writes (If-None-Match), so a node may overwrite a file: turn on versioning"
        ));
    }
    let call = SetBackupDestination {
        place: destination,
        secret,
        secret_key: encode_secret(&sealing.to_bytes()),
        replaces: current_destination,
    };
    let run_ms = global.block_on(client.call_any(&call))??;
    for error in unreachable {
        note(&format!(
            "{error}; once the node is back, holdfast backup status shows whether it can write"
        ));
    }
    Ok(run_ms)
}

type ArchivesByNode<'c> = Vec<(&'c NodeConfig, Option<ArchiveRow>)>;

/// Returns the archive that each reachable node finds at the location, and the errors of the other nodes.
async fn probe_archives<'c>(
    client: &'c AdminClient,
    probe: &ProbeArchive,
) -> anyhow::Result<(ArchivesByNode<'c>, Vec<CallError>)> {
    let (mut archives, mut unreachable) = (Vec::new(), Vec::new());
    for (node, answer) in client.call_all(probe, REPLY_TIMEOUT).await {
        match answer {
            Ok(archive) => archives.push((node, archive)),
            Err(error @ CallError::Failed { .. }) => return Err(error.into()),
            Err(error) => unreachable.push(error),
        }
    }
    ensure!(!archives.is_empty(), CallError::AllNodesFailed(unreachable));
    Ok((archives, unreachable))
}

fn ensure_same_archive(destination: &str, archives: &ArchivesByNode<'_>) -> anyhow::Result<()> {
    let first = archives.iter().find(|(_, archive)| archive.is_some());
    let (first, archive) = first.with_context(|| format!("no node finds an archive in {destination}"))?;
    let archive_mark = |archive: &Option<ArchiveRow>| archive.as_ref().map(|archive| archive.mark.clone());
    let mismatching = archives
        .iter()
        .filter(|(_, other)| archive_mark(other) != archive_mark(archive));
    let mismatching = Vec::from_iter(mismatching.map(|(node, _)| node.name.as_str()));
    ensure!(
        mismatching.is_empty(),
        "the archive that node {} finds in {destination} is not there for {}: a directory has to be the same shared one on all \
         nodes, as by NFS. Or write over SSH, to USER@HOST:DIRECTORY",
        first.name,
        mismatching.join(", ")
    );
    Ok(())
}

/// Reads the key from the file. For a new archive, creates the key if the file does not exist.
fn backup_key(file: &Path, destination: &str, archive: Option<&ArchiveRow>) -> anyhow::Result<BackupKey> {
    let file_name = file.display();
    ensure!(
        archive.is_none_or(|archive| archive.is_ours),
        "{destination} has the archive of another cluster: choose an empty location"
    );
    let advice = "name the file of its key with --key; holdfast backup key PLACE makes that file from the recovery key";
    if !file.exists() {
        ensure!(
            archive.is_none(),
            "{destination} has an archive, and there is no {file_name}: {advice}"
        );
        let key = BackupKey::generate();
        save_key(file, &key)?;
        note(&format!(
            "the backup key is in {file_name}. Keep a copy away from the cluster: only this key and the recovery key open the archive"
        ));
        return Ok(key);
    }
    let file_text = text::read_file(file).with_context(|| format!("read {file_name}"))?;
    let ArchiveKey::Backup(key) = ArchiveKey::parse(&file_text).with_context(|| format!("use {file_name}"))? else {
        bail!(
            "{file_name} has the recovery key, and this needs the backup key: leave --key out, or see holdfast backup key"
        );
    };
    let actual_id = key.sealing_key()?.id();
    if let Some(required_id) = archive
        .map(|archive| KeyId(archive.key))
        .filter(|required_id| *required_id != actual_id)
    {
        bail!(
            "use {file_name}: {}; {advice}",
            ArchiveError::OtherKey {
                needs: required_id,
                has: actual_id
            }
        );
    }
    Ok(key)
}

fn encode_secret(secret: &[u8]) -> Password {
    Password(STANDARD.encode(secret))
}
