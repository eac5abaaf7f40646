//! Group maintenance: membership, leadership, levels, and recovery after quorum loss. This code runs on the group's leader, or on
//! the node that has to act for the group.
//!
//! Invariants
//! - Raft elections decide leadership. A wrong health verdict here only costs an election.
//! - A group loses voters only when an administrator asks for that.

mod balance;
mod clock_watch;
mod compare;
mod leaders;
mod levels;
mod log_purge;
mod promotion;
mod recovery;
mod refill;
mod retired_copies;
mod steps;
mod survey;
mod votes;

use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock};

use mail_model::{GroupId, ReplicaId};
use openraft::type_config::TypeConfigExt;
use parking_lot::{Mutex, MutexGuard};

use crate::api::StateMachine;
use crate::peers::Peers;
use crate::replicas::Replicas;
use crate::requests::Requests;
use crate::types::GroupTypes;

pub use self::compare::Comparison;
pub use self::promotion::Candidate;
pub use self::recovery::{RecoveryError, Survivor};
pub use self::refill::{CopySource, Refill, Rows};
pub use self::retired_copies::RemainingCopies;
pub use self::steps::{MemberChangeError, MemberProgress};
pub use self::survey::CopySurvey;

/// The groups that have replicas on this node.
pub(crate) struct Groups<C: GroupTypes> {
    peers: Arc<Peers<C>>,
    replicas: Arc<Replicas<C>>,
    requests: Arc<Requests<C>>,
    /// Groups excluded from leader balancing, because their leader must be among the new voters.
    changing_votes: Mutex<BTreeSet<GroupId>>,
    /// The state machine that applies the rest of a retired replica's log, for all groups but the system group.
    pub(crate) mail_app: OnceLock<Arc<dyn StateMachine>>,
    /// The local retired replicas whose rows or log a recovery has failed to read. They are not offered again.
    unreadable: Mutex<BTreeSet<ReplicaId>>,
}

impl<C: GroupTypes> Groups<C> {
    pub(crate) fn new(peers: Arc<Peers<C>>, replicas: Arc<Replicas<C>>, requests: Arc<Requests<C>>) -> Self {
        Self {
            peers,
            replicas,
            requests,
            changing_votes: Mutex::default(),
            mail_app: OnceLock::new(),
            unreadable: Mutex::default(),
        }
    }

    fn changing_votes(&self) -> MutexGuard<'_, BTreeSet<GroupId>> {
        self.changing_votes.lock()
    }

    /// Starts the failover and leader balancing tasks. They exit when this value is dropped.
    pub(crate) fn spawn_tasks(self: &Arc<Self>) {
        drop(C::spawn(leaders::run_failover(Arc::downgrade(self))));
        drop(C::spawn(balance::balance(Arc::downgrade(self))));
    }
}
