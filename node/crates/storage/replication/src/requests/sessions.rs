//! The client side of exactly-once requests. Tracks this process's requests in flight in each group (DESIGN D5). The server side
//! is `raft/sessions.rs`.
//!
//! Invariants
//! - A counter is used once per incarnation and group.
//! - A request keeps its original incarnation, so a reopened session never repeats it under another id.
//! - `acked_below` is the lowest counter in flight. A request that may still be retried never has a lower counter.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use mail_model::{GroupId, NodeId};
use parking_lot::{Mutex, MutexGuard};

use crate::types::{Incarnation, RequestId};

struct State {
    incarnation: Incarnation,
    is_open: bool,
    next_counter: u64,
    in_flight: BTreeSet<u64>,
}

/// The session of this process in one group.
pub(crate) struct ClientSession {
    node: NodeId,
    state: Mutex<State>,
    /// Held by the task that opens the session, so that other tasks wait for it.
    pub(super) open_lock: tokio::sync::Mutex<()>,
}

impl ClientSession {
    fn new(node: NodeId, incarnation: Incarnation) -> Self {
        let state = State {
            incarnation,
            is_open: false,
            next_counter: 1,
            in_flight: BTreeSet::new(),
        };
        Self {
            node,
            state: Mutex::new(state),
            open_lock: tokio::sync::Mutex::new(()),
        }
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock()
    }

    pub(crate) fn is_open(&self) -> bool {
        self.lock().is_open
    }

    /// Records whether the group knows this incarnation.
    pub(crate) fn set_open(&self, is_open: bool) {
        self.lock().is_open = is_open;
    }

    /// The request that opens the session.
    pub(crate) fn open_request(&self) -> RequestId {
        RequestId {
            node: self.node,
            incarnation: self.lock().incarnation,
            counter: 0,
            acked_below: 0,
        }
    }

    /// Raises the incarnation above `known_incarnation`, which the group has stored. Call it only while the session is not open.
    pub(crate) fn supersede(&self, known_incarnation: Incarnation) {
        let mut state = self.lock();
        if state.incarnation <= known_incarnation {
            state.incarnation.started_ms = known_incarnation.started_ms.saturating_add(1);
        }
    }

    /// Starts a new request.
    pub(crate) fn begin(self: &Arc<Self>) -> PendingRequest {
        let mut state = self.lock();
        let (incarnation, counter) = (state.incarnation, state.next_counter);
        state.next_counter += 1;
        state.in_flight.insert(counter);
        drop(state);
        PendingRequest {
            session: self.clone(),
            incarnation,
            counter,
        }
    }
}

/// A request in flight. Dropping it ends the request.
pub(crate) struct PendingRequest {
    session: Arc<ClientSession>,
    incarnation: Incarnation,
    counter: u64,
}

impl PendingRequest {
    /// The request id, with the current `acked_below`.
    pub(crate) fn request(&self) -> RequestId {
        let state = self.session.lock();
        RequestId {
            node: self.session.node,
            incarnation: self.incarnation,
            counter: self.counter,
            acked_below: state.in_flight.first().copied().unwrap_or(self.counter),
        }
    }

    /// Records that another process has opened a session under this node's name. The next request opens a later session.
    pub(crate) fn mark_superseded(&self) {
        let mut state = self.session.lock();
        if state.incarnation == self.incarnation {
            state.is_open = false;
        }
    }
}

impl Drop for PendingRequest {
    fn drop(&mut self) {
        self.session.lock().in_flight.remove(&self.counter);
    }
}

/// The sessions of this process.
pub(crate) struct ClientSessions {
    node: NodeId,
    incarnation: Incarnation,
    sessions: Mutex<HashMap<GroupId, Arc<ClientSession>>>,
}

impl ClientSessions {
    pub(crate) fn new(node: NodeId, incarnation: Incarnation) -> Self {
        Self {
            node,
            incarnation,
            sessions: Mutex::default(),
        }
    }

    pub(crate) fn for_group(&self, group: GroupId) -> Arc<ClientSession> {
        let mut sessions = self.sessions.lock();
        let new_session = || Arc::new(ClientSession::new(self.node, self.incarnation));
        sessions.entry(group).or_insert_with(new_session).clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn acked_below_never_passes_a_request_in_flight() {
        let sessions = ClientSessions::new(NodeId([1; 16]), Incarnation::default());
        let session = sessions.for_group(GroupId(1));
        let (first, second) = (session.begin(), session.begin());
        assert_eq!((first.request().counter, first.request().acked_below), (1, 1));
        assert_eq!((second.request().counter, second.request().acked_below), (2, 1));
        drop(first);
        assert_eq!(second.request().acked_below, 2);
        let third = session.begin();
        drop(second);
        assert_eq!((third.request().counter, third.request().acked_below), (3, 3));
    }

    #[test]
    fn request_keeps_its_id_when_the_session_is_reopened() {
        let session = ClientSessions::new(NodeId([1; 16]), Incarnation::default()).for_group(GroupId(1));
        session.set_open(true);
        let (first, late_request) = (session.begin(), session.begin());
        let request_id = late_request.request();
        first.mark_superseded();
        assert!(!session.is_open());
        session.supersede(Incarnation {
            started_ms: 7,
            random: 1,
        });
        session.set_open(true);
        assert_eq!(late_request.request(), request_id);
        late_request.mark_superseded();
        assert!(session.is_open());
    }

    #[test]
    fn superseded_session_reopens_with_a_higher_incarnation() {
        let sessions = ClientSessions::new(
            NodeId([1; 16]),
            Incarnation {
                started_ms: 5,
                random: 9,
            },
        );
        let session = sessions.for_group(GroupId(1));
        session.supersede(Incarnation {
            started_ms: 4,
            random: 1,
        });
        assert_eq!(session.open_request().incarnation.started_ms, 5);
        session.supersede(Incarnation {
            started_ms: 7,
            random: 1,
        });
        assert_eq!(session.open_request().incarnation.started_ms, 8);
    }
}
