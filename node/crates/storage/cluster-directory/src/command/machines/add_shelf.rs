//! AddShelf: adds a shelf to a node, or changes the labels or weight of a shelf.

use mail_model::{NodeId, ShelfId};
use minicbor::{Decode, Encode};
use placement::Labels;
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, already_exists, ensure_at_most, existing_node, load_topology, record_change, shelves_of};
use crate::limits::{LIFETIME_SHELVES_MAX, MACHINE_TEXT_BYTES_MAX, NAME_BYTES_MAX};
use crate::query::Topology;
use crate::record::{Shelf, ShelfAttributes};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// A shelf, as a command describes it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AddedShelf {
    /// The shelf id, as stored on the disk.
    #[n(0)]
    pub id: ShelfId,
    /// The shelf's name on its node.
    #[n(1)]
    pub name: String,
    /// The shelf's labels and weight.
    #[n(2)]
    pub attributes: ShelfAttributes,
}

/// Registers a shelf. If the node has it already, only its attributes change.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AddShelf {
    /// The node that owns the shelf.
    #[n(0)]
    pub node: NodeId,
    /// The shelf.
    #[n(1)]
    pub shelf: AddedShelf,
}

impl AddShelf {
    pub(in crate::command) fn apply(
        &self,
        txn: &mut StateTxn<'_>,
        applied: &AppliedAt,
    ) -> Result<ChangeReply, CommandError> {
        let topology = load_topology(txn, applied)?;
        existing_node(&topology, self.node)?;
        let AddedShelf {
            id,
            name,
            attributes: new_attributes,
        } = &self.shelf;
        match shelves_of(&topology, self.node).find(|info| info.id == *id && info.record.name == *name) {
            Some(current) if current.record.attributes.as_ref() == Some(new_attributes) => {
                return Ok(ChangeReply::Done);
            }
            Some(current) => {
                self.shelf.ensure_lengths()?;
                let record = Shelf {
                    attributes: Some(new_attributes.clone()),
                    ..current.record.clone()
                };
                rows::write(txn, key::shelf(*id), &record);
            }
            None => {
                ensure_new(&topology, self.node, std::slice::from_ref(&self.shelf))?;
                self.shelf.write(txn, self.node);
            }
        }
        Ok(record_change(txn, &topology))
    }
}

impl AddedShelf {
    pub(in crate::command) fn has_fast_disk(&self) -> bool {
        self.attributes.labels.fast_disk.is_some()
    }

    fn ensure_lengths(&self) -> Result<(), Rejection> {
        let Labels {
            rack,
            enclosure,
            link,
            fast_disk,
        } = &self.attributes.labels;
        for label in [rack, enclosure, link, fast_disk].into_iter().flatten() {
            ensure_at_most("octets of a label", label.len(), MACHINE_TEXT_BYTES_MAX)?;
        }
        ensure_at_most("octets of a name", self.name.len(), NAME_BYTES_MAX)
    }

    pub(super) fn write(&self, txn: &mut StateTxn<'_>, node: NodeId) {
        let record = Shelf {
            node,
            name: self.name.clone(),
            drained: false,
            accepts_risk: false,
            attributes: Some(self.attributes.clone()),
        };
        rows::write(txn, key::shelf(self.id), &record);
    }
}

/// Rejects shelves whose ids were ever used, or whose names are in use on `node`.
pub(super) fn ensure_new(topology: &Topology, node: NodeId, shelves: &[AddedShelf]) -> Result<(), Rejection> {
    let lifetime_count = topology.shelves.len() + topology.removed_shelves.len();
    ensure_at_most(
        "shelves that a cluster ever had",
        lifetime_count + shelves.len(),
        LIFETIME_SHELVES_MAX,
    )?;
    for (index, shelf) in shelves.iter().enumerate() {
        shelf.ensure_lengths()?;
        if let Some(removed) = topology.removed_shelves.iter().find(|removed| removed.id == shelf.id) {
            return Err(Rejection::MachineRemoved {
                name: removed.name.clone(),
            });
        }
        let existing = topology
            .shelves
            .iter()
            .map(|info| (info.id, info.record.node, &info.record.name));
        for (id, owner, name) in existing.chain(shelves[..index].iter().map(|other| (other.id, node, &other.name))) {
            if id == shelf.id {
                return Err(already_exists("this disk", name));
            }
            if owner == node && *name == shelf.name {
                return Err(already_exists("this name", name));
            }
        }
    }
    Ok(())
}
