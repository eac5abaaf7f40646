//! Keeps the groups in order: who is a member, who leads, at which level they are, and how they go on without a majority. All of
//! it is done by whoever leads a group, or by the node that has to act for it.
//!
//! Invariants
//! - Elections decide, as always in Raft; a wrong verdict here costs an election and nothing else.
//! - A group loses voters only when an administrator asks for that.

mod balance;
mod clock_watch;
mod compare;
mod leaders;
mod levels;
mod recovery;
mod steps;
mod votes;

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use mail_model::GroupId;
use openraft::type_config::TypeConfigExt;

use crate::peers::Peers;
use crate::replicas::Replicas;
use crate::requests::Requests;
use crate::types::GroupTypes;

pub use self::compare::Comparison;
pub use self::recovery::{RecoveryError, Survivor};
pub use self::steps::{MendError, Mending};

/// The groups that have replicas on this node.
pub(crate) struct Groups<C: GroupTypes> {
    peers: Arc<Peers<C>>,
    replicas: Arc<Replicas<C>>,
    requests: Arc<Requests<C>>,
    /// Groups whose leader stays here although balance would move it: it has to be among their next voters.
    changing_votes: Mutex<BTreeSet<GroupId>>,
}

impl<C: GroupTypes> Groups<C> {
    pub(crate) fn new(peers: Arc<Peers<C>>, replicas: Arc<Replicas<C>>, requests: Arc<Requests<C>>) -> Self {
        Self {
            peers,
            replicas,
            requests,
            changing_votes: Mutex::default(),
        }
    }

    fn changing_votes(&self) -> MutexGuard<'_, BTreeSet<GroupId>> {
        self.changing_votes.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Has good leaders wherever this node can see to it, from now on. Ends with this value.
    pub(crate) fn watch(self: &Arc<Self>) {
        drop(C::spawn(leaders::mend(Arc::downgrade(self))));
        drop(C::spawn(balance::balance(Arc::downgrade(self))));
    }
}
