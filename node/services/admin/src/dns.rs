//! Reports the addresses at which clients reach the nodes.

use cluster_config::admin::{GetPublic, PublicReport};
use ingress::dns::public_nodes;
use mail_model::Level;

use super::Node;
use super::failure::Fail;
use super::inventory::fresh;

pub(super) async fn public(node: Node, _: GetPublic) -> Result<PublicReport, Fail> {
    let (topology, needed) = (fresh(&node).await?, Level::ONE_NAME);
    if topology.cluster.level < needed {
        return Err(Fail::refused(format_args!(
            "this needs level {needed}: holdfast upgrade status says how to get there"
        )));
    }
    let holder = topology.turn.and_then(|turn| turn.holder);
    Ok(PublicReport {
        nodes: public_nodes(&topology, &node.local.replicator.health()),
        holder: holder.map(|holder| node.local.names.node(holder)),
    })
}
