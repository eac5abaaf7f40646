//! The keys that sign outgoing mail.

use admin_api::{DkimReport, GetDkim, RotateDkim};
use cluster_directory::Read;
use mail_model::Level;

use super::CallContext;
use super::failure::ApiError;

pub(super) async fn get(node: CallContext, _: GetDkim) -> Result<DkimReport, ApiError> {
    let directory = &node.directory;
    if directory.level(Read::Fresh).await? < Level::OUTBOUND_MAIL {
        return Ok(DkimReport::default());
    }
    let keys = directory.dkim_keys(Read::Fresh).await?;
    let records = directory.dkim_domains(Read::Fresh).await?;
    let mut domains = directory.domain_names(Read::Fresh).await?;
    domains.retain(|domain| node.view.has_domain(domain));
    Ok(dkim::report(node.local.config.signatures(), &keys, &records, &domains))
}

pub(super) async fn rotate(node: CallContext, call: RotateDkim) -> Result<(), ApiError> {
    let command = cluster_directory::RotateDkim { revokes: call.revoke };
    node.directory.change(command).await?;
    Ok(())
}
