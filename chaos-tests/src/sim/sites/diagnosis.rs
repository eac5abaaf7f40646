//! Describes the state of a cluster after a violation, without the help of a quorum.

use cluster_directory::Read;
use shelf::Column;

use super::clients::Clients;
use super::cluster::{Cluster, directory_of};

/// The mail that is on no disk, the running replicas, and the rows in one node's copy of the directory.
pub(super) async fn describe(cluster: &Cluster, clients: &Clients<'_>) -> String {
    let mut lines = Vec::new();
    let (missing, total) = clients.count_missing_in(&stored_values(cluster));
    if missing > 0 {
        lines.push(format!(
            "acknowledged mail is on no disk: {missing} of {total} messages"
        ));
    }
    let nodes = cluster.running(&cluster.all());
    for (index, node) in &nodes {
        lines.push(format!("node {index}: {:?}", node.site_guard()));
        for status in node.status() {
            let members = Vec::from_iter(status.members.iter().map(|(id, _, votes)| (id.0, votes.old, votes.new)));
            lines.push(format!(
                "  group {}, replica {}: leads {}, term {:?}, applied {:?}, stopped {:?}, old and new votes {members:?}",
                status.group, status.replica, status.leads, status.term, status.applied_index, status.stopped
            ));
        }
    }
    let reader = cluster.leader().or_else(|| Some(nodes.last()?.1.clone()));
    if let Some(directory) = reader.as_ref().map(directory_of)
        && let Ok(Some(topology)) = Box::pin(directory.topology(Read::Local)).await
    {
        lines.push(format!(
            "directory: {:?}, {:?}",
            topology.site_roles, topology.seats.goal
        ));
        let mut rows = topology.assignments();
        rows.sort_by_key(|row| row.group);
        for row in rows {
            let shelf = cluster.shelf_name(row.place.shelf);
            lines.push(format!(
                "  group {}, replica {} on {shelf}: {:?}, votes {}, will vote {}, retired {}, succeeds {:?}",
                row.group,
                row.replica,
                row.stage,
                row.votes,
                row.will_vote(),
                row.retired,
                row.succeeds
            ));
        }
    }
    lines.join("\n")
}

/// The values on all disks, as text. Short messages are stored uncompressed.
pub(super) fn stored_values(cluster: &Cluster) -> String {
    let mut text = String::new();
    for (_, disk) in cluster.world.machines.iter().flat_map(|machine| &machine.disks) {
        for column in Column::ALL {
            for key in disk.keys(column) {
                disk.alter(column, &key, |value| text.push_str(&String::from_utf8_lossy(value)));
            }
        }
    }
    text
}
