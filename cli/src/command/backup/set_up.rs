//! `holdfast backup run --to`: sets the location of the cluster's backup.
//!
//! Invariants
//! - The backup key is durable on this machine before an archive is encrypted with it. No node sees the key.
//! - The cluster keeps its former location until every node that answers has found the same archive at the new location.

use std::io::{IsTerminal, stderr, stdin};
use std::path::Path;

use anyhow::{Context, bail, ensure};
use backup_archive::place::{Address, Credential};
use backup_archive::{ArchiveError, BackupKey, KeyId};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use cluster_config::admin::{
    ArchiveRow, BackupAccess, CreateArchive, GetAuthority, Password, ProbeArchive, SetBackupDestination,
};
use cluster_config::{NodeConfig, text, tls};

use super::access::{GivenKey, default_key_file, save_key};
use crate::admin_client::{AdminClient, CallError};
use crate::command::{Global, note};
use crate::limits::ANSWER_WITHIN;
use crate::output;

/// Sets the backup destination, and returns the start time of the new run. `current_destination` is the cluster's current
/// location.
pub(super) fn set_up(
    global: &Global,
    client: &AdminClient,
    (address, credential): (&Address, Credential),
    key_file: Option<&Path>,
    (former, is_confirmed): (Option<String>, bool),
) -> anyhow::Result<u64> {
    let (place, secret) = (address.to_string(), BackupAccess(encode_secret(&credential.to_bytes())));
    if let Some(former) = former.as_ref().filter(|former| **former != place && !is_confirmed) {
        confirm(&format!("Write to {place}, and no longer to {former}?"))?;
    }
    let reach = ProbeArchive {
        place: place.clone(),
        secret: secret.clone(),
    };
    let (mut found, unreachable) = global.block_on(probe_archives(client, &reach))??;
    let existing = found.iter().find_map(|(_, archive)| archive.clone());
    let file = key_file.map_or_else(|| default_key_file(client.config()), Path::to_owned);
    let key = backup_key(&file, &place, existing.as_ref())?;
    let sealing = key.sealing_key()?;
    if existing.is_none() {
        let cluster = global.block_on(client.call_any(&GetAuthority {}))??.cluster.parse()?;
        let authority = tls::authority_key(&client.config().admin_authority())?;
        let make = CreateArchive {
            place: place.clone(),
            secret: secret.clone(),
            key: sealing.id().0,
            secret_key: encode_secret(&key.seal_to_authority(cluster, &authority)?),
        };
        global.block_on(client.call_any(&make))??;
        (found, _) = global.block_on(probe_archives(client, &reach))??;
    }
    ensure_same(&place, &found)?;
    if found
        .iter()
        .flat_map(|(_, archive)| archive)
        .any(|archive| archive.replaces_files)
    {
        note(&format!(
            "the server of {place} ignores conditional writes (If-None-Match), so a node may overwrite a file: turn on versioning"
        ));
    }
    let call = SetBackupDestination {
        place,
        secret,
        secret_key: encode_secret(&sealing.to_bytes()),
        replaces: former,
    };
    let run_ms = global.block_on(client.call_any(&call))??;
    for error in unreachable {
        note(&format!(
            "{error}; once the node is back, holdfast backup status shows whether it can write"
        ));
    }
    Ok(run_ms)
}

/// Asks for confirmation, but only on a terminal.
pub(super) fn confirm(question: &str) -> anyhow::Result<()> {
    if stdin().is_terminal() && stderr().is_terminal() {
        anstream::eprint!("{} [y/N] ", output::escaped(question));
        let answer = text::read_line(stdin().lock())?.to_lowercase();
        ensure!(matches!(answer.trim(), "y" | "yes"), "nothing was changed");
    }
    Ok(())
}

type ArchivesByNode<'c> = Vec<(&'c NodeConfig, Option<ArchiveRow>)>;

/// Returns the archive that each reachable node finds at the location, and the errors of the other nodes.
async fn probe_archives<'c>(
    client: &'c AdminClient,
    reach: &ProbeArchive,
) -> anyhow::Result<(ArchivesByNode<'c>, Vec<CallError>)> {
    let (mut found, mut unreachable) = (Vec::new(), Vec::new());
    for (node, answer) in client.call_all(reach, ANSWER_WITHIN).await {
        match answer {
            Ok(archive) => found.push((node, archive)),
            Err(error @ CallError::Failed { .. }) => return Err(error.into()),
            Err(error) => unreachable.push(error),
        }
    }
    ensure!(!found.is_empty(), CallError::AllNodesFailed(unreachable));
    Ok((found, unreachable))
}

fn ensure_same(place: &str, found: &ArchivesByNode<'_>) -> anyhow::Result<()> {
    let first = found.iter().find(|(_, archive)| archive.is_some());
    let (first, archive) = first.with_context(|| format!("no node finds an archive in {place}"))?;
    let mark = |archive: &Option<ArchiveRow>| archive.as_ref().map(|archive| archive.mark.clone());
    let others = found.iter().filter(|(_, other)| mark(other) != mark(archive));
    let others = Vec::from_iter(others.map(|(node, _)| node.name.as_str()));
    ensure!(
        others.is_empty(),
        "the archive that node {} finds in {place} is not there for {}: a directory has to be the same shared one on all \
         nodes, as by NFS. Or write over SSH, to USER@HOST:DIRECTORY",
        first.name,
        others.join(", ")
    );
    Ok(())
}

/// Reads the key from the file. For a new archive, creates the key if the file does not exist.
fn backup_key(file: &Path, place: &str, archive: Option<&ArchiveRow>) -> anyhow::Result<BackupKey> {
    let shown = file.display();
    ensure!(
        archive.is_none_or(|archive| archive.is_ours),
        "{place} has the archive of another cluster: choose an empty location"
    );
    let advice = "name the file of its key with --key; holdfast backup key PLACE makes that file from the recovery key";
    if !file.exists() {
        ensure!(
            archive.is_none(),
            "{place} has an archive, and there is no {shown}: {advice}"
        );
        let key = BackupKey::generate();
        save_key(file, &key)?;
        note(&format!(
            "the backup key is in {shown}. Keep a copy away from the cluster: only this key and the recovery key open the archive"
        ));
        return Ok(key);
    }
    let saved = text::read_file(file).with_context(|| format!("read {shown}"))?;
    let GivenKey::Backup(key) = GivenKey::parse(&saved).with_context(|| format!("use {shown}"))? else {
        bail!(
            "{shown} has the recovery key, and this needs the backup key: leave --key out, or see holdfast backup key"
        );
    };
    let has = key.sealing_key()?.id();
    if let Some(needs) = archive.map(|archive| KeyId(archive.key)).filter(|needs| *needs != has) {
        bail!("use {shown}: {}; {advice}", ArchiveError::OtherKey { needs, has });
    }
    Ok(key)
}

fn encode_secret(secret: &[u8]) -> Password {
    Password(STANDARD.encode(secret))
}
