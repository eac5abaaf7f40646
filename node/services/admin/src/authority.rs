//! Serves the sealed key of the cluster's CA. An administrator with the recovery key uses it to issue certificates.

use admin_api::{Authority, GetAuthority, NodeIdRow};
use cluster_directory::Read;

use super::CallContext;
use super::failure::ApiError;

/// Reads the local replica: the key never changes, and certificates may need renewal while there is no leader.
pub(super) async fn get(node: CallContext, _: GetAuthority) -> Result<Authority, ApiError> {
    let directory = &node.directory;
    let topology = directory.topology(Read::Local).await?;
    let topology = topology.ok_or_else(|| ApiError::unavailable("this node does not know the cluster topology yet"))?;
    let sealed = directory.sealed_authority_key(Read::Local).await?;
    let sealed_key = sealed.ok_or_else(|| {
        ApiError::refused(
            "the cluster was bootstrapped without the key of its CA; name the state directory of a node with --from",
        )
    })?;
    tracing::info!("the sealed key of the CA was requested");
    let nodes = topology.nodes.into_iter().map(|info| NodeIdRow {
        name: info.record.name,
        id: info.id.to_string(),
    });
    Ok(Authority {
        cluster: topology.cluster.id.to_string(),
        sealed_key,
        nodes: nodes.collect(),
        inventory: Some((*node.local.machines.current()).clone()),
        founding_plan: node.local.plan.to_toml().map_err(ApiError::refused)?,
    })
}
