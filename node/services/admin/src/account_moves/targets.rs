//! Chooses the groups that accounts move to, and counts the space that they need there. No I/O and no clock.
//!
//! Invariant: an account needs its full size on every shelf of the target, even on one that also has the source. The old copy is
//! deleted only later.

use std::collections::BTreeMap;

use admin_api::MoveTarget;
use cluster_directory::Topology;
use mail_model::{GroupId, ShelfId};
use placement::{Groups, Usage, by_group};

/// A shelf that would pass its first watermark.
#[derive(Debug, PartialEq, Eq)]
pub struct Shortage {
    /// The group that lacks space.
    pub group: GroupId,
    /// The shelf that limits the group.
    pub shelf: ShelfId,
    /// What the shelf can still take.
    pub spare_bytes: u64,
}

/// The cluster as it will be after the moves that have been counted.
pub struct Targets {
    topology: Topology,
    groups: Groups,
    /// The bytes that each measured shelf can still take.
    spare_bytes: BTreeMap<ShelfId, u64>,
}

impl Targets {
    /// Starts from the measured `usage`, with nothing reserved.
    pub fn new(mut topology: Topology, usage: Usage) -> Self {
        topology.capacity.usage = usage;
        let mut groups = by_group(&topology.assignments());
        groups.values_mut().for_each(|rows| rows.retain(|row| !row.retired));
        let mail_bytes = topology.capacity.mail_bytes_by_shelf(&[], &groups);
        let shelves = topology.capacity.usage.shelves.iter().map(|(shelf, usage)| {
            let stored_bytes = mail_bytes.get(shelf).copied().unwrap_or(0);
            (*shelf, usage.mail_bytes_max.saturating_sub(stored_bytes))
        });
        let spare_bytes = shelves.collect();
        Self {
            topology,
            groups,
            spare_bytes,
        }
    }

    /// Counts an account that is going to arrive in a group.
    pub fn reserve(&mut self, group: GroupId, bytes: u64) {
        for row in self.groups.get(&group).into_iter().flatten() {
            if let Some(spare_bytes) = self.spare_bytes.get_mut(&row.place.shelf) {
                *spare_bytes = spare_bytes.saturating_sub(bytes);
            }
        }
        if let Some(info) = self.topology.groups.iter_mut().find(|info| info.id == group) {
            info.record.accounts += 1;
        }
    }

    /// Chooses the group for an account of this size, and counts the account there. `target` must have an open mail group.
    pub fn assign(&mut self, target: &MoveTarget, bytes: u64) -> Result<GroupId, Shortage> {
        let group = match target {
            MoveTarget::Group(number) => GroupId(*number),
            MoveTarget::Class(class) => self.group_of_class(class, bytes),
        };
        if let Some(shortage) = self.shortage(group, bytes) {
            return Err(shortage);
        }
        self.reserve(group, bytes);
        Ok(group)
    }

    /// The best group of a class among those with enough space, or else among all.
    fn group_of_class(&mut self, class: &str, bytes: u64) -> GroupId {
        let best = self.topology.best_group_of_class(class).expect("the class has a group");
        if self.shortage(best, bytes).is_none() {
            return best;
        }
        let mut with_space = self.topology.capacity.group_classes.clone();
        with_space.retain(|group, _| self.shortage(*group, bytes).is_none());
        let all = std::mem::replace(&mut self.topology.capacity.group_classes, with_space);
        let other = self.topology.best_group_of_class(class);
        self.topology.capacity.group_classes = all;
        other.unwrap_or(best)
    }

    /// The group's shelf with the least space, if that is less than `bytes`.
    fn shortage(&self, group: GroupId, bytes: u64) -> Option<Shortage> {
        let shelves = self.groups.get(&group)?.iter().map(|row| row.place.shelf);
        let measured = shelves.filter_map(|shelf| Some((*self.spare_bytes.get(&shelf)?, shelf)));
        let (spare_bytes, shelf) = measured.min()?;
        (spare_bytes < bytes).then_some(Shortage {
            group,
            shelf,
            spare_bytes,
        })
    }
}
