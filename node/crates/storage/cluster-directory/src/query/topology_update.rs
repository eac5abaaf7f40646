//! What a reader needs to bring its copy of the topology up to date.

use mail_model::{GroupId, ReplicaId};
use minicbor::{Decode, Encode};
use replication::{KeyRange, ShelfError};

use super::topology::{self, GroupInfo, ReplicaInfo, Topology};
use crate::key;
use crate::record::{Group, Replica};
use crate::rows::{self, Rows};
use crate::versions::{self, Part, TopologyChange, Version};

/// The difference between the reader's version and the current one.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(crate) enum TopologyUpdate {
    #[n(0)]
    Unchanged,
    #[n(1)]
    Patch(#[n(0)] Version, #[n(1)] Box<TopologyPatch>),
    /// There is no version while changes are not counted, and no topology before bootstrap.
    #[n(2)]
    Whole(#[n(0)] Option<Version>, #[n(1)] Option<Box<Topology>>),
}

/// The current topology, with only the groups and replicas that have changed. `None` is a deleted row.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(crate) struct TopologyPatch {
    /// Its lists of groups and replicas are empty.
    #[n(0)]
    rest: Topology,
    #[n(1)]
    groups: Vec<(GroupId, Option<Group>)>,
    #[n(2)]
    replicas: Vec<(ReplicaId, Option<Replica>)>,
}

impl TopologyPatch {
    /// `old` has the version that the reader named.
    pub(crate) fn apply(self, old: &Topology) -> Topology {
        let mut new = self.rest;
        new.groups.clone_from(&old.groups);
        new.replicas.clone_from(&old.replicas);
        for (id, record) in self.groups {
            let place = new.groups.binary_search_by_key(&id, |info| info.id);
            set_row(&mut new.groups, place, record.map(|record| GroupInfo { id, record }));
        }
        for (id, record) in self.replicas {
            let place = new.replicas.binary_search_by_key(&id, |info| info.id);
            set_row(
                &mut new.replicas,
                place,
                record.map(|record| ReplicaInfo { id, record }),
            );
        }
        new
    }
}

/// Replaces, inserts or removes the row at the result of a binary search.
fn set_row<T>(rows: &mut Vec<T>, place: Result<usize, usize>, row: Option<T>) {
    let range = place.map_or_else(|index| index..index, |index| index..index + 1);
    drop(rows.splice(range, row));
}

pub(super) fn update(rows: &dyn Rows, known: Option<Version>) -> Result<TopologyUpdate, ShelfError> {
    let current = versions::version(rows, &[Part::Topology])?;
    if let Some((known, current)) = known.zip(current) {
        if known == current {
            return Ok(TopologyUpdate::Unchanged);
        }
        if let Some(change) = change_between(rows, known, current)?
            && let Some(rest) = topology::without_groups(rows)?
        {
            let groups = (change.groups.into_iter()).map(|id| rows::group(rows, id).map(|record| (id, record)));
            let replicas = (change.replicas.into_iter()).map(|id| rows::replica(rows, id).map(|record| (id, record)));
            let patch = TopologyPatch {
                rest,
                groups: groups.collect::<Result<_, _>>()?,
                replicas: replicas.collect::<Result<_, _>>()?,
            };
            return Ok(TopologyUpdate::Patch(current, Box::new(patch)));
        }
    }
    Ok(TopologyUpdate::Whole(current, topology::topology(rows)?.map(Box::new)))
}

/// The sum of the changes after `known`. `None` unless each of them has its row.
fn change_between(rows: &dyn Rows, known: Version, current: Version) -> Result<Option<TopologyChange>, ShelfError> {
    if known.recovered_ms != current.recovered_ms || known.changes >= current.changes {
        return Ok(None);
    }
    let mut range = KeyRange::prefix(key::TOPOLOGY_CHANGES);
    range.from = key::topology_change(known.changes + 1);
    let changes = rows::list::<TopologyChange>(rows, &range, usize::MAX)?;
    let is_complete = changes.len() as u64 == current.changes - known.changes;
    let mut sum = TopologyChange::default();
    for (_, change) in changes {
        sum.groups.extend(change.groups);
        sum.replicas.extend(change.replicas);
    }
    Ok(is_complete.then_some(sum))
}
