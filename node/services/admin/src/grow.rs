//! Adds nodes and shelves.

use std::net::IpAddr;

use cluster_config::admin::{AddNode, AddShelf, CheckNewNode, Done};
use cluster_config::{Inventory, NodeEndpoint, NodeEntry, ShelfEntry};
use membership::machines::{added_shelf, address, read_file};
use membership::shelves::await_first_open;
use tokio::time::timeout;

use super::failure::Fail;
use super::shrink::Loss;
use super::{Node, inventory};
use crate::limits::NEW_SHELF_WITHIN;

pub(super) async fn add_node(node: Node, call: AddNode) -> Result<Inventory, Fail> {
    inventory::change(&node, checked(&node, call).await?).await
}

pub(super) async fn check_node(node: Node, call: CheckNewNode) -> Result<Done, Fail> {
    checked(&node, call.0).await.map(|_| Done {})
}

async fn checked(node: &Node, call: AddNode) -> Result<cluster_directory::AddNode, Fail> {
    let topology = inventory::changeable(node).await?;
    let NodeEntry {
        id,
        name,
        reach,
        shelves,
    } = call.node;
    let reach = reach.ok_or_else(|| Fail::refused("a new node needs an address"))?;
    // Two machines with the same ids would vote as one replica.
    if topology
        .nodes
        .iter()
        .any(|info| info.id == id && info.record.knows.is_some())
    {
        return Err(Fail::refused(format_args!(
            "node {name} is in the cluster already, and has run with the id {id}. No second machine may use that id. For a new \
             machine, delete the old bundle and any id of {name} in the cluster file, and run holdfast node replace {name}"
        )));
    }
    let known = node.local.machines.now();
    for other in known.nodes.iter().filter(|other| other.name != name) {
        ensure_reachable(other, &reach)?;
    }
    let old = known.node(&name).filter(|old| call.replace && old.id != id);
    if let Some(old) = old {
        let loss = Loss::of(node, &topology, &name, |place| place.node == old.id);
        loss.ensure_majorities()?;
        if !call.accept_risk && !node.local.replicator.health().dead.contains(&old.id) {
            return Err(Fail::refused(format_args!(
                "node {name} still runs. The safe way is to add the new machine under another name, and then to drain and remove \
                 {name}. To give up its replicas now, add --accept-risk"
            )));
        }
    }
    let command = cluster_directory::AddNode {
        node: id,
        name,
        address: address(reach),
        shelves: shelves.into_iter().map(added_shelf).collect(),
        replaces: old.map(|old| old.id),
    };
    if !topology
        .nodes
        .iter()
        .any(|info| info.id == id && info.record.name == command.name)
    {
        command.check(&topology).map_err(Fail::refused)?;
    }
    Ok(command)
}

/// A cluster that started on one machine may have addresses that other machines cannot reach.
fn ensure_reachable(other: &NodeEntry, from: &NodeEndpoint) -> Result<(), Fail> {
    let is_local =
        |at: &NodeEndpoint| at.host == "localhost" || at.host.parse().is_ok_and(|ip: IpAddr| ip.is_loopback());
    match &other.reach {
        Some(at) if at.node_port.is_none() || is_local(at) != is_local(from) => Err(Fail::refused(format_args!(
            "a node at {} and node {} at {at} cannot reach each other. Each needs its quic listener, and a host that the other \
             can reach. A node takes a new address at its next start; holdfast ca issue --node makes the certificate for it",
            from.host, other.name
        ))),
        _ => Ok(()),
    }
}

pub(super) async fn add_shelf(node: Node, call: AddShelf) -> Result<Inventory, Fail> {
    let (local, name) = (&node.local, &call.shelf);
    if call.node != local.name {
        return Err(Fail::refused(format_args!(
            "node {} answers at the address of {}",
            local.name, call.node
        )));
    }
    let topology = inventory::changeable(&node).await?;
    // Use the node's own cluster file, because the node reads the path from it at its next start.
    let config = read_file(&local.config.file).await.map_err(Fail::refused)?;
    let written = config
        .node(&local.name)
        .and_then(|own| Some((own, own.shelves.iter().find(|dir| dir.name.as_str() == name)?)));
    let Some((own, dir)) = written else {
        return Err(Fail::refused(format_args!(
            "{} on the machine of {} has no shelf {name} for it: add it to the shelves of the node in that file first",
            config.file.display(),
            local.name
        )));
    };
    let id = match inventory::entry(&node, &local.name)?.shelf(name) {
        Some(known) => known.id,
        None => {
            let made = local
                .shelves
                .make(local.machines.shelf_config(own, dir), call.accept_risk)
                .await;
            made.map_err(|error| Fail::refused(format_args!("{error:#}")))?
        }
    };
    if topology.removed_shelves.iter().any(|removed| removed.id == id) {
        return Err(Fail::refused(format_args!(
            "{} has a shelf that was removed: empty the directory first",
            dir.path.display()
        )));
    }
    let shelf = added_shelf(ShelfEntry::of(id, dir));
    let inventory = inventory::change(&node, cluster_directory::AddShelf { node: local.id, shelf }).await?;
    let unused =
        |why: &dyn std::fmt::Display| Fail::uncertain(format_args!("the shelf is added, and not in use yet: {why}"));
    local.machines.save().await.map_err(|error| unused(&error))?;
    let mut kept = local.shelves.subscribe();
    let is_kept = kept.wait_for(|kept| kept.iter().any(|shelf| shelf.id == id));
    timeout(NEW_SHELF_WITHIN, is_kept)
        .await
        .map(drop)
        .map_err(|_| unused(&"the node's log says why"))?;
    await_first_open(&local.shelves, NEW_SHELF_WITHIN).await;
    Ok(inventory)
}
