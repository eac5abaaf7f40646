//! The keys that sign outgoing mail.

use super::level::ensure_level;
use cluster_config::admin::{DkimReport, GetDkim, RotateDkim};
use cluster_directory::Read;
use mail_model::Level;

use super::Node;
use super::failure::Fail;

pub(super) async fn get(node: Node, _: GetDkim) -> Result<DkimReport, Fail> {
    let directory = &node.directory;
    if directory.level(Read::Fresh).await? < Level::MAIL_OUT {
        return Ok(DkimReport::default());
    }
    let keys = directory.dkim_keys(Read::Fresh).await?;
    let records = directory.dkim_domains(Read::Fresh).await?;
    Ok(dkim::report(
        node.local.config.signatures(),
        &keys,
        &records,
        &directory.domain_names(Read::Fresh).await?,
    ))
}

pub(super) async fn rotate(node: Node, call: RotateDkim) -> Result<(), Fail> {
    ensure_level(&node, Level::MAIL_OUT).await?;
    let command = cluster_directory::RotateDkim { revokes: call.revoke };
    node.directory.change(command).await?;
    Ok(())
}
