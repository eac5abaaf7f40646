//! Decides whether this node is ready, for load balancers and rolling updates.
//!
//! A ready node reaches a quorum of some group, and has caught up: each of its replicas has applied all that its group had
//! committed at some time after the node started, or last regained a quorum.
//!
//! Invariants
//! - A group that is down makes no node unready, because the nodes still serve all other groups.
//! - Load, rebuilds and moves make no node unready. They affect all nodes at once, and reads go to other replicas meanwhile.
//! - The check of a node that has caught up calls no other node.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Instant;

use futures::future::join_all;
use mail_model::{GroupId, NodeId, ReplicaId, Votes, is_majority};
use parking_lot::{Mutex, MutexGuard};
use placement::{Assignment, Stage};
use replication::{GroupClient, Health};

use crate::context::NodeContext;
use crate::limits::{READINESS_GROUP_TIMEOUT, READINESS_READ_TIMEOUT};

/// The readiness of this node. It is evaluated on request only.
#[derive(Default)]
pub struct Readiness(Mutex<CatchUp>);

impl Readiness {
    /// Checks whether the node is ready. Takes at most [`READINESS_READ_TIMEOUT`]. Cancel safe.
    ///
    /// # Errors
    /// The reason why the node is not ready.
    pub async fn check(&self, node: &NodeContext) -> Result<(), String> {
        if let Some(reason) = local_obstacle(node) {
            return Err(reason);
        }
        let (view, health) = (node.directory_view.borrow().clone(), node.replicator.health());
        if view.groups.is_empty() {
            return Err("the directory has not been read yet".to_owned());
        }
        let rows_of = |group: &GroupId| view.groups.get(group).map_or(&[][..], Vec::as_slice);
        let reachable = Vec::from_iter(view.open_groups().filter(|group| has_quorum(rows_of(group), &health)));
        let Some(first_group) = reachable.first().copied() else {
            *self.state() = CatchUp::default();
            return Err("no quorum: too few other nodes answer".to_owned());
        };
        if self.state().is_complete {
            return Ok(());
        }
        let mut awaited = Vec::from_iter(reachable.iter().flat_map(rows_of).copied());
        awaited.retain(|row| is_awaited(row, node.id, &health));
        // A node without replicas also needs the answer of a quorum.
        let mut groups = BTreeSet::from_iter(awaited.iter().map(|row| row.group).chain([first_group]));
        groups.retain(|group| !self.state().targets.contains_key(group));
        let mut reads = Vec::new();
        for group in &groups {
            reads.push(node.replicator.read_index(*group, READINESS_READ_TIMEOUT));
        }
        let tokens = join_all(reads).await;

        let statuses = node.replicator.status();
        let applied = BTreeMap::from_iter(statuses.iter().map(|status| (status.replica, status.applied_index)));
        let answers = groups.into_iter().zip(tokens);
        let mut state = self.state();
        for (group, token) in answers.filter_map(|(group, token)| Some((group, token.ok()?))) {
            state.targets.entry(group).or_insert(token.0);
        }
        state.update(&awaited, &applied, Instant::now())
    }

    fn state(&self) -> MutexGuard<'_, CatchUp> {
        self.0.lock()
    }
}

/// Returns a reason for unreadiness that depends on no other node.
fn local_obstacle(node: &NodeContext) -> Option<String> {
    if let Some(reason) = node.unhealthy_reason() {
        return Some(reason.to_owned());
    }
    if node.replicator.site_guard().is_waiting {
        return Some("waits for the other site, or for holdfast site start".to_owned());
    }
    if node.shelves.iter().all(|shelf| shelf.is_drained()) {
        return Some("drained".to_owned());
    }
    let mut shelves = node.shelves.iter();
    let opening = shelves.find(|shelf| !shelf.is_in_use() && !shelf.is_out_of_use())?;
    Some(format!("shelf {} is being opened", opening.name))
}

/// Whether a majority of the voters in a group's `rows` is on nodes and shelves that work.
fn has_quorum(rows: &[Assignment], health: &Health) -> bool {
    let members = rows.iter().filter(|row| !row.retired && row.stage == Stage::Member);
    is_majority(members.map(|row| {
        let (old, new) = (row.votes, row.will_vote());
        (Votes { old, new }, !health.is_bad(row.place))
    }))
}

/// Whether `node` is ready only once this replica has caught up.
fn is_awaited(row: &Assignment, node: NodeId, health: &Health) -> bool {
    row.place.node == node && !row.retired && row.stage == Stage::Member && !health.is_bad(row.place)
}

/// The progress since the node started, or last had no quorum.
#[derive(Default)]
struct CatchUp {
    /// The index that each group had committed when it first answered.
    targets: BTreeMap<GroupId, u64>,
    first_answer_at: Option<Instant>,
    is_complete: bool,
}

impl CatchUp {
    /// Compares the replicas with their targets. `applied` has the index of each replica that runs.
    fn update(
        &mut self,
        awaited: &[Assignment],
        applied: &BTreeMap<ReplicaId, u64>,
        now: Instant,
    ) -> Result<(), String> {
        if self.targets.is_empty() {
            return Err("no quorum: no group has answered yet".to_owned());
        }
        let waited = now.saturating_duration_since(*self.first_answer_at.get_or_insert(now));
        let is_behind = |row: &&Assignment| match self.targets.get(&row.group) {
            Some(target) => applied.get(&row.replica).is_none_or(|index| index < target),
            None => waited < READINESS_GROUP_TIMEOUT,
        };
        let behind = awaited.iter().filter(is_behind).count();
        if behind > 0 {
            return Err(format!("catching up: {behind} of {} replicas", awaited.len()));
        }
        self.is_complete = true;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use mail_model::ShelfId;
    use placement::ReplicaPlace;

    use super::*;

    /// The voter of `group` on node `node`. Its id is the two numbers as digits.
    fn voter(group: u32, node: u8) -> Assignment {
        Assignment {
            replica: ReplicaId(u64::from(group) * 10 + u64::from(node)),
            group: GroupId(group),
            place: ReplicaPlace {
                node: NodeId([node; 16]),
                shelf: ShelfId([node; 16]),
            },
            votes: true,
            retired: false,
            succeeds: None,
            stage: Stage::Member,
            lost_ms: None,
            vote_change: None,
        }
    }

    fn without(nodes: &[u8]) -> Health {
        Health {
            dead: nodes.iter().map(|node| NodeId([*node; 16])).collect(),
            ..Health::default()
        }
    }

    #[test]
    fn readiness_needs_a_majority_of_the_voters() {
        let mut rows = [1, 2, 3, 4, 5].map(|node| voter(1, node));
        rows[3].votes = false;
        rows[4].stage = Stage::Joining;
        assert!(has_quorum(&rows, &without(&[3, 4, 5])));
        assert!(!has_quorum(&rows, &without(&[2, 3])));
    }

    #[test]
    fn readiness_awaits_no_rebuild_and_no_failed_shelf() {
        let (mut row, mut health) = (voter(1, 1), Health::default());
        let node = row.place.node;
        assert!(is_awaited(&row, node, &health));
        assert!(!is_awaited(&voter(1, 2), node, &health));
        row.stage = Stage::Joining;
        assert!(!is_awaited(&row, node, &health));
        health.local_bad_shelves.insert(row.place.shelf);
        assert!(!is_awaited(&voter(1, 1), node, &health));
    }

    #[test]
    fn node_is_ready_once_each_replica_has_applied_its_target() {
        let (mut state, awaited, now) = (CatchUp::default(), [voter(0, 1), voter(1, 1)], Instant::now());
        let mut applied = BTreeMap::from([(ReplicaId(1), 7)]);
        let reason = state.update(&awaited, &applied, now).unwrap_err();
        assert!(reason.starts_with("no quorum"), "{reason}");
        state.targets = BTreeMap::from([(GroupId(0), 7), (GroupId(1), 9)]);
        let behind = Err("catching up: 1 of 2 replicas".to_owned());
        assert_eq!(state.update(&awaited, &applied, now), behind);
        applied.insert(ReplicaId(11), 8);
        assert_eq!(state.update(&awaited, &applied, now + READINESS_GROUP_TIMEOUT), behind);
        assert!(!state.is_complete);
        applied.insert(ReplicaId(11), 9);
        assert_eq!(state.update(&awaited, &applied, now), Ok(()));
        assert!(state.is_complete);
    }

    #[test]
    fn silent_group_delays_readiness_for_a_limited_time() {
        let (mut state, awaited, now) = (CatchUp::default(), [voter(0, 1), voter(1, 1)], Instant::now());
        let applied = BTreeMap::from([(ReplicaId(1), 7), (ReplicaId(11), 3)]);
        state.targets.insert(GroupId(0), 7);
        assert!(state.update(&awaited, &applied, now).is_err());
        assert_eq!(state.update(&awaited, &applied, now + READINESS_GROUP_TIMEOUT), Ok(()));
    }
}
