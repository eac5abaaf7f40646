//! The commands that change nodes and shelves. `docs/developer/directory.md` describes their states.
//!
//! Invariants
//! - A removed id is never reused. Every node has a shelf. Names are unique.
//! - Each command is idempotent: a repetition writes nothing.

mod add_node;
mod add_shelf;
mod drain_node;
mod public;
mod remove;
mod set_node_key;
mod sites;
#[cfg(test)]
mod tests;

use mail_model::NodeId;
use replication::{AppliedAt, StateTxn};

pub use self::add_node::{AddNode, SetAddress};
pub use self::add_shelf::{AddShelf, AddedShelf};
pub use self::drain_node::DrainNode;
pub use self::public::{SetFloatingHolder, SetPublicEndpoints};
pub use self::remove::{RemoveNode, RemoveShelf};
pub use self::set_node_key::SetNodeKey;
pub use self::sites::{SetNodeSite, SetSiteRoles};
pub(super) use self::sites::{ensure_site_name, promote};
use super::{ChangeReply, ensure_growth_level};
use crate::query::{self, ShelfInfo, Topology};
use crate::record::Node;
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Returns the topology before a command. Rejects the command below [`mail_model::Level::GROWTH`], where older releases cannot
/// decode it.
fn load_topology(txn: &StateTxn<'_>, applied: &AppliedAt) -> Result<Topology, CommandError> {
    ensure_growth_level(applied)?;
    Ok(query::topology(txn)?.ok_or(Rejection::NotBootstrapped)?)
}

/// Increments the change counter, by which a node identifies the newer of two replies.
fn record_change(txn: &mut StateTxn<'_>, topology: &Topology) -> ChangeReply {
    let changes = topology.machine_changes.unwrap_or(0) + 1;
    rows::write(txn, key::MACHINE_CHANGES.to_vec(), &changes);
    ChangeReply::Done
}

fn existing_node(topology: &Topology, node: NodeId) -> Result<&Node, Rejection> {
    let node_info = topology.nodes.iter().find(|info| info.id == node);
    node_info.map(|info| &info.record).ok_or(Rejection::NoSuchNode { node })
}

fn shelves_of(topology: &Topology, node: NodeId) -> impl Iterator<Item = &ShelfInfo> {
    topology.shelves.iter().filter(move |info| info.record.node == node)
}

fn already_exists(what: &str, by: &str) -> Rejection {
    let (what, by) = (what.to_owned(), by.to_owned());
    Rejection::MachineExists { what, by }
}

fn ensure_at_most(what: &str, count: usize, limit: usize) -> Result<(), Rejection> {
    if count > limit {
        return Err(Rejection::too_many(what, limit));
    }
    Ok(())
}
