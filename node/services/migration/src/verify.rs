//! Compares an account with the old server, for `finish` and for `holdfast migrate verify`.

use cluster_config::admin::Verification;
use cluster_directory::{CopyResult, Directory, Transfer};
use mail_transfer::limits::REPORT_LINES_MAX;
use mail_transfer::protocol::Folder;
use mail_transfer::source::LiveSource;
use mail_transfer::{
    ACTIVE_SCRIPT, Comparison, Error, FetchedScripts, FolderMap, Progress, ScriptStore, Verifier, is_sudden_loss,
};

use crate::endpoint::LocalEndpoint;
use crate::old_server::temporary;
use crate::rights::migrate_rights;
use crate::vanished::{expect_copied_folders, note_on_backups};

/// `copy` is the record of a migration. Also returns why the old server seems to hide mail, if so: late mail may be hidden with it.
pub(crate) async fn compare_with_old_server(
    verifier: &mut Verifier,
    source: &mut dyn LiveSource,
    endpoint: &LocalEndpoint,
    copy: Option<&CopyResult>,
    progress: &Progress,
) -> Result<(Comparison, Option<String>), Error> {
    let state = verifier.read_until_stable(source, progress).await?;
    let comparison = verifier.compare(endpoint, &FolderMap::default(), true).await?;
    let shown = comparison.messages;
    let Some(copy) = copy else {
        let is_copy = |folder: &Folder| folder.migration.is_some() && folder.messages > 0;
        let is_hidden = |folder: &Folder| is_copy(folder) && !state.has_uid_validity(folder.uid_validity);
        let folders = endpoint.describe().await.map_err(temporary)?.folders;
        let hidden = folders.iter().find(|folder| shown == 0 && is_hidden(folder));
        let cause = hidden.map(|folder| {
            format!(
                "the old server shows no mail, and no longer the {} that was copied",
                folder.name
            )
        });
        return Ok((comparison, cause));
    };
    // The old server may go on emptying Trash and Junk.
    let lost = copy.messages.saturating_sub(shown);
    let is_hidden = lost > shown && (shown == 0 || is_sudden_loss(lost, copy.messages));
    let cause = is_hidden.then(|| format!("the old server shows {shown} of its {} messages", copy.messages));
    Ok((comparison, cause))
}

/// Compares mail and scripts. `transfer` is the account's migration, unless that has ended.
pub(crate) async fn verify(
    source: &mut dyn LiveSource,
    endpoint: &LocalEndpoint,
    transfer: Option<&Transfer>,
    progress: &Progress,
) -> Result<Verification, Error> {
    expect_copied_folders(source, endpoint).await?;
    let copy = transfer.and_then(|transfer| Some(&transfer.copy.as_ref()?.0));
    let (comparison, hidden) =
        compare_with_old_server(&mut Verifier::default(), source, endpoint, copy, progress).await?;
    let mut verification = Verification {
        messages: comparison.messages,
        deleted: comparison.deleted,
        missing_count: comparison.missing_count(),
        missing: comparison.missing().take(REPORT_LINES_MAX).collect(),
        notes: comparison.notes,
    };
    verification.notes.extend(comparison.quota_hint);
    verification.notes.extend(comparison.reuse_hint);
    verification.notes.extend(note_on_backups(endpoint).await?);
    let is_served_here = transfer.is_none_or(|transfer| !transfer.stage.is_before_switch());
    let problem = match source.scripts().await {
        Ok(FetchedScripts::Found(scripts)) => match scripts.active_script() {
            Some((name, script)) => {
                let reason = why_inactive(endpoint, script, is_served_here).await?;
                reason.map(|reason| format!("{ACTIVE_SCRIPT} {name:?} {reason}"))
            }
            None => None,
        },
        Ok(FetchedScripts::Skipped(note)) => {
            verification.notes.push(note);
            None
        }
        Err(error) => Some(error.to_string()),
    };
    for problem in problem.into_iter().chain(hidden) {
        verification.missing_count += 1;
        verification.missing.insert(0, problem);
    }
    Ok(verification)
}

/// Adds the rights that cannot be given here, and those that are yet to be given although the account is served here.
pub(crate) async fn verify_rights(
    directory: &Directory,
    source: &mut dyn LiveSource,
    endpoint: &LocalEndpoint,
    transfer: Option<&Transfer>,
    verification: &mut Verification,
) -> Result<(), Error> {
    let mut rights = Box::pin(migrate_rights(directory, &endpoint.account, source, true)).await?;
    if rights.changed > 0 && transfer.is_none_or(|transfer| !transfer.stage.is_before_switch()) {
        let command = if transfer.is_some() { "migrate finish" } else { "import" };
        let text = format!(
            "grants on folders that holdfast {command} would set: {}",
            rights.changed
        );
        rights.missing.push(text);
    }
    verification.missing_count += rights.missing.len() as u64;
    verification.missing.extend(rights.missing);
    verification.notes.extend(rights.notes);
    Ok(())
}

/// An owner who has an active script here has corrected or replaced the old one.
async fn why_inactive(store: &dyn ScriptStore, script: &[u8], is_served_here: bool) -> Result<Option<String>, Error> {
    if store.list_scripts().await?.1.is_some() {
        return Ok(None);
    }
    Ok(match store.script_error(script).await? {
        Some(error) => Some(format!("cannot run here: {error}")),
        None => is_served_here.then(|| "is not active here".to_owned()),
    })
}
