//! Doubtful replicas: their shelf has lost acknowledged data, or cannot prove that it has not. A doubtful replica may be a
//! group's best remaining copy, so its data is kept until the group has a majority without it.
//!
//! Invariants
//! - A doubtful replica does not run: it does not vote, accept entries or serve reads. It reports the end of its log, so that an
//!   administrator can recover the group from it (`members/recovery.rs`).
//! - A doubtful replica never counts towards a majority.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use mail_model::{GroupId, ReplicaId};
use parking_lot::RwLock;
use shelf::ShelfError;

use super::ReplicaSpec;
use crate::raft::machine::Machine;
use crate::raft::state_rows;
use crate::record::{LogIdRow, VoteRow};
use crate::rpc::{self, ReplyRow};
use crate::types::{LeaderId, Vote};

/// The placeholder vote of a replica that has never voted.
const NO_LEADER: LeaderId = LeaderId {
    term: 0,
    node_id: ReplicaId(0),
};

/// The doubtful replicas of this node.
#[derive(Default)]
pub(crate) struct DoubtfulReplicas(RwLock<BTreeMap<ReplicaId, ReplicaSpec>>);

impl DoubtfulReplicas {
    pub(crate) fn get(&self, replica: ReplicaId) -> Option<ReplicaSpec> {
        let replicas = self.0.read();
        replicas.get(&replica).cloned()
    }

    pub(crate) fn all(&self) -> Vec<ReplicaSpec> {
        let replicas = self.0.read();
        replicas.values().cloned().collect()
    }

    pub(crate) fn of_group(&self, group: GroupId) -> Option<ReplicaSpec> {
        let replicas = self.0.read();
        replicas.values().find(|spec| spec.store.group() == group).cloned()
    }

    pub(crate) fn insert(&self, replica: ReplicaSpec) {
        let mut replicas = self.0.write();
        replicas.insert(replica.store.id(), replica);
    }

    pub(super) fn remove(&self, replica: ReplicaId) {
        self.0.write().remove(&replica);
    }
}

impl ReplicaSpec {
    /// Opens the state of a replica. If the replica is running, the state may be slightly stale. Blocks on the disk.
    pub(crate) fn machine(&self) -> Result<Machine, ShelfError> {
        Machine::open(self.store.clone(), self.app.clone(), Arc::default())
    }

    /// See [`super::Replica::log_end`].
    pub(super) async fn log_end(&self) -> Bytes {
        let store = self.store.clone();
        let position = self
            .store
            .shelf()
            .run_io(move || state_rows::durable_position(&store))
            .await;
        match position {
            Ok(position) => {
                let vote = Vote {
                    leader_id: position.vote.unwrap_or(NO_LEADER),
                    committed: false,
                };
                let row = ReplyRow::LogEnd {
                    last: position.last.as_ref().map(LogIdRow::from),
                    vote: VoteRow::from(&vote),
                    is_doubtful: true,
                };
                rpc::write_reply(&row, &[])
            }
            Err(error) => rpc::refused(error),
        }
    }
}
