//! Adds nodes and shelves.

use std::net::IpAddr;

use admin_api::{AddNode, AddShelf, CheckNewNode, Done};
use cluster_config::{Inventory, NodeEndpoint, NodeEntry, ShelfEntry};
use cluster_directory::Read;
use mail_model::Level;
use membership::machines::{added_shelf, address, read_file};
use membership::shelves::await_first_open;
use tokio::time::timeout;

use super::failure::ApiError;
use super::level::ensure_level;
use super::shrink::ensure_dispensable;
use super::{CallContext, inventory};
use crate::limits::NEW_SHELF_TIMEOUT;

pub(super) async fn add_node(node: CallContext, call: AddNode) -> Result<Inventory, ApiError> {
    inventory::change(&node, validated_add_command(&node, call).await?).await
}

pub(super) async fn check_node(node: CallContext, call: CheckNewNode) -> Result<Done, ApiError> {
    validated_add_command(&node, call.0).await.map(|_| Done {})
}

async fn validated_add_command(node: &CallContext, call: AddNode) -> Result<cluster_directory::AddNode, ApiError> {
    let topology = inventory::changeable_topology(node).await?;
    let NodeEntry {
        id,
        name,
        reach,
        site,
        shelves,
    } = call.node;
    let reach = reach.ok_or_else(|| ApiError::refused("a new node needs an address"))?;
    // Two machines with the same ids would vote as one replica.
    if topology
        .nodes
        .iter()
        .any(|info| info.id == id && info.record.supported_level.is_some())
    {
        return Err(ApiError::refused(format_args!(
            "node {name} is in the cluster already, and has run with the id {id}. No second machine may use that id. For a new \
             machine, delete the old bundle and any id of {name} in the cluster file, and run holdfast node replace {name}"
        )));
    }
    let inventory = node.local.machines.current();
    for other in inventory.nodes.iter().filter(|other| other.name != name) {
        ensure_reachable(other, &reach)?;
    }
    let old = inventory.node(&name).filter(|old| call.replace && old.id != id);
    if let Some(old) = old {
        ensure_dispensable(node, &topology, old.id, None, call.accept_risk).await?;
        if !call.accept_risk && !node.local.replicator.health().dead.contains(&old.id) {
            return Err(ApiError::refused(format_args!(
                "node {name} still runs. The safe way is to add the new machine under another name, and then to drain and remove \
                 {name}. To give up its replicas now, add --accept-risk"
            )));
        }
    }
    // At a lower level, the node registers its site after the upgrade.
    let has_site = site.is_some() && node.directory.level(Read::Fresh).await? >= Level::SITES;
    let command = cluster_directory::AddNode {
        node: id,
        name,
        address: address(reach),
        shelves: shelves.into_iter().map(added_shelf).collect(),
        replaces: old.map(|old| old.id),
        site: site.filter(|_| has_site),
    };
    if !topology
        .nodes
        .iter()
        .any(|info| info.id == id && info.record.name == command.name)
    {
        command.check(&topology).map_err(ApiError::refused)?;
    }
    Ok(command)
}

/// Checks that two nodes can reach each other. A cluster that started on one machine may have addresses that other machines
/// cannot reach.
fn ensure_reachable(other: &NodeEntry, from: &NodeEndpoint) -> Result<(), ApiError> {
    let is_local = |endpoint: &NodeEndpoint| {
        endpoint.host == "localhost" || endpoint.host.parse().is_ok_and(|ip: IpAddr| ip.is_loopback())
    };
    match &other.reach {
        Some(endpoint) if endpoint.node_port.is_none() || is_local(endpoint) != is_local(from) => {
            Err(ApiError::refused(format_args!(
                "a node at {} and node {} at {endpoint} cannot reach each other. Each needs its quic listener, and a host that the other \
             can reach. A node takes a new address at its next start; holdfast ca issue --node makes the certificate for it",
                from.host, other.name
            )))
        }
        _ => Ok(()),
    }
}

pub(super) async fn add_shelf(node: CallContext, call: AddShelf) -> Result<Inventory, ApiError> {
    let (local, name) = (&node.local, &call.shelf);
    if call.node != local.name {
        return Err(ApiError::refused(format_args!(
            "node {} answers at the address of {}",
            local.name, call.node
        )));
    }
    let topology = inventory::changeable_topology(&node).await?;
    // Use the node's own cluster file, because the node reads the shelf's path from that file at its next start.
    let config = read_file(&local.config.file, local.config.syntax)
        .await
        .map_err(ApiError::refused)?;
    let configured = config.node(&local.name).and_then(|node_config| {
        Some((
            node_config,
            node_config.shelves.iter().find(|dir| dir.name.as_str() == name)?,
        ))
    });
    let Some((node_config, dir)) = configured else {
        return Err(ApiError::refused(format_args!(
            "{} on the machine of {} has no shelf {name} for it: add it to the shelves of the node in that file first",
            config.file.display(),
            local.name
        )));
    };
    if dir.fast_dir().is_some() {
        ensure_level(&node, Level::ONE_ZERO).await?;
    }
    let id = match inventory::entry(&node, &local.name)?.shelf(name) {
        Some(existing) => existing.id,
        None => {
            let created = local
                .shelves
                .create(local.machines.shelf_config(node_config, dir), call.accept_risk)
                .await;
            created.map_err(|error| ApiError::refused(format_args!("{error:#}")))?
        }
    };
    if topology.removed_shelves.iter().any(|removed| removed.id == id) {
        return Err(ApiError::refused(format_args!(
            "{} has a shelf that was removed: empty the directory first",
            dir.path.display()
        )));
    }
    let shelf = added_shelf(ShelfEntry::from_config(id, dir));
    let inventory = inventory::change(&node, cluster_directory::AddShelf { node: local.id, shelf }).await?;
    let not_in_use = |reason: &dyn std::fmt::Display| {
        ApiError::uncertain(format_args!("the shelf is added, and not in use yet: {reason}"))
    };
    local.machines.save().await.map_err(|error| not_in_use(&error))?;
    let mut shelves_rx = local.shelves.subscribe();
    let is_open = shelves_rx.wait_for(|shelves_rx| shelves_rx.iter().any(|shelf| shelf.id == id));
    timeout(NEW_SHELF_TIMEOUT, is_open)
        .await
        .map(drop)
        .map_err(|_| not_in_use(&"the node's log says why"))?;
    await_first_open(&local.shelves, NEW_SHELF_TIMEOUT).await;
    Ok(inventory)
}
