//! Reports the addresses at which clients reach the nodes.

use admin_api::{GetPublicAddresses, PublicAddressReport};
use ingress::dns::public_nodes;
use mail_model::Level;

use super::CallContext;
use super::failure::ApiError;
use super::inventory::fresh_topology;

pub(super) async fn public(node: CallContext, _: GetPublicAddresses) -> Result<PublicAddressReport, ApiError> {
    let (topology, required_level) = (fresh_topology(&node).await?, Level::SERVICE_ADDRESSES);
    if topology.cluster.level < required_level {
        return Err(ApiError::refused(format_args!(
            "this needs level {required_level}: holdfast upgrade status says how to get there"
        )));
    }
    let holder = topology.floating_term.and_then(|term| term.holder);
    Ok(PublicAddressReport {
        nodes: public_nodes(&topology, &node.local.replicator.health()),
        holder: holder.map(|holder| node.local.names.node(holder)),
    })
}
