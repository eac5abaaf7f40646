//! Finds the groups that a `queue` command has to read.

use admin_api::ListQueueGroups;

use crate::admin_client::AdminClient;
use crate::command::check;

/// The groups that may have waiting mail, or else scheduled mail. All groups, if no node can tell, as in an older release.
pub(super) async fn with_mail(client: &AdminClient, scheduled: bool) -> anyhow::Result<Vec<u32>> {
    match client.call_any(&ListQueueGroups { scheduled }).await {
        Ok(reply) => Ok(reply.groups),
        Err(error) if error.is_denied() => Err(error.into()),
        Err(_) => Ok(Vec::from_iter(check::mail_groups(client).await?)),
    }
}
