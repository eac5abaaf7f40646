//! Copies from another directory server, and the end of an account's link to it.

use std::sync::Arc;

use admin_api::{Done, GetSync, PreviewSync, StartSync, StartedSync, SyncProgress, UnlinkAccount};
use cluster_directory::SyncAccount;
use directory_sync::{SourceSync, StartError, SyncOptions};

use super::CallContext;
use super::accounts::find_person;
use super::failure::ApiError;

pub(super) async fn start(node: CallContext, call: StartSync) -> Result<StartedSync, ApiError> {
    start_sync(node, false, call.accept_removals).await
}

pub(super) async fn preview(node: CallContext, call: PreviewSync) -> Result<StartedSync, ApiError> {
    start_sync(node, true, call.accept_removals).await
}

async fn start_sync(node: CallContext, is_dry_run: bool, accepts_removals: bool) -> Result<StartedSync, ApiError> {
    let options = SyncOptions {
        is_dry_run,
        accepts_removals,
        is_manual: true,
    };
    let (started, name) = (source(&node)?.start(options), node.local.name.clone());
    match started {
        Ok(id) => Ok(StartedSync { node: name, id }),
        Err(error @ StartError::NotLeader) => Err(ApiError::unavailable(format_args!("{name}: {error}"))),
        Err(error @ StartError::Busy) => Err(ApiError::refused(error)),
    }
}

pub(super) async fn progress(node: CallContext, call: GetSync) -> Result<SyncProgress, ApiError> {
    let progress = source(&node)?.progress(call.id);
    progress.ok_or_else(|| ApiError::refused("the node has restarted, or has begun another copy"))
}

/// Needs no `[ldap_source]`, so that it still works when the source is gone.
pub(super) async fn unlink(node: CallContext, call: UnlinkAccount) -> Result<Done, ApiError> {
    let (account, _) = find_person(&node, &call.address).await?;
    let command = SyncAccount {
        account,
        entry: None,
        person: None,
    };
    node.directory.change(command).await?;
    tracing::info!(%account, "account made local");
    Ok(Done {})
}

fn source(node: &CallContext) -> Result<&Arc<SourceSync>, ApiError> {
    node.ldap_source.as_ref().ok_or_else(|| {
        let name = &node.local.name;
        ApiError::refused(format_args!(
            "node {name} runs without the table [ldap_source]: holdfast config apply brings it"
        ))
    })
}
