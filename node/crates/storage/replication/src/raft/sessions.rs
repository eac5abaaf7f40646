//! Exactly-once requests. A group stores request outcomes, so that a retry gets the same reply and is not applied twice (DESIGN
//! D5).
//!
//! Each node that sends requests has one session in each group. Some limit names and error messages call a session a lane. Its
//! rows are in the replicated state:
//!
//! | key | value |
//! |---|---|
//! | `FF 10` node | the session: incarnation, acked-below, and the outcomes of the last requests |
//! | `FF 12` node, counter (big-endian) | an outcome that does not fit in the session row |
//!
//! Most senders have few requests in flight, and each request acknowledges the earlier requests. Then only the session row
//! exists. It is read from memory and written once per batch.
//!
//! Invariants
//! - A request takes effect at most once, however often and in whatever order it is proposed.
//! - `acked_below` only grows within an incarnation. No outcome with a lower counter exists, in the session or in a separate row.
//! - Separate rows have counters below `rows_below`, so higher counters need no lookup.
//! - An incarnation is replaced only by a later incarnation, which deletes the rows of the earlier one.

use std::ops::ControlFlow;

use bytes::Bytes;
use mail_model::{LogIndex, NodeId};
use minicbor::{Decode, Encode};
use shelf::{KeyRange, ShelfError, StateTxn};

use super::state_rows::StateRowError;
use crate::limits::{SESSION_OUTCOMES_MAX, SESSION_REPLY_BYTES_MAX};
use crate::record::{decode_record, encode_record};
use crate::types::{Incarnation, RequestId, RequestOutcome};

const SESSION_KEY_TAG: u8 = 0x10;
const OUTCOME_KEY_TAG: u8 = 0x12;

/// The session of one sending node in a group.
#[derive(Encode, Decode)]
pub(crate) struct Session {
    /// Requests from other incarnations are rejected.
    #[n(0)]
    incarnation: Incarnation,
    /// Requests below this counter are answered, and their outcomes deleted.
    #[n(1)]
    acked_below: u64,
    #[n(2)]
    outcomes: Vec<SessionOutcome>,
    /// Outcomes in separate rows have counters below this.
    #[n(3)]
    rows_below: u64,
}

#[derive(Encode, Decode)]
struct SessionOutcome {
    #[n(0)]
    counter: u64,
    /// The outcome, encoded as for a separate row.
    #[cbor(n(1), with = "minicbor::bytes")]
    row: Vec<u8>,
}

/// A stored request outcome. The reply bytes follow the encoded row.
#[derive(Encode, Decode)]
enum StoredOutcome {
    #[n(0)]
    Reply {
        #[n(0)]
        index: LogIndex,
    },
    #[n(1)]
    Cancelled,
}

/// The result of looking up a request before it is applied.
pub(crate) enum SessionLookup {
    /// The request must not be applied, or not again.
    Done(RequestOutcome),
    /// The request may be applied. The caller then records its outcome in this session.
    New(Session),
}

/// Whether a state key belongs to a session.
pub(crate) fn is_session_key(key: &[u8]) -> bool {
    matches!(key, [0xFF, SESSION_KEY_TAG | OUTCOME_KEY_TAG, ..])
}

fn session_key(node: NodeId) -> Vec<u8> {
    [&[0xFF, SESSION_KEY_TAG], node.0.as_slice()].concat()
}

fn outcome_key(node: NodeId, counter: u64) -> Vec<u8> {
    [&[0xFF, OUTCOME_KEY_TAG], node.0.as_slice(), &counter.to_be_bytes()].concat()
}

fn decode_outcome(row: &Bytes) -> Result<RequestOutcome, StateRowError> {
    let (row, reply) = decode_record("outcome", row)?;
    Ok(match row {
        StoredOutcome::Reply { index } => RequestOutcome::Reply { index, reply },
        StoredOutcome::Cancelled => RequestOutcome::Cancelled,
    })
}

/// Resets the session for a later incarnation of its node. Idempotent for the same incarnation.
///
/// # Errors
/// When the shelf fails or a row is damaged.
pub(crate) fn open_session(txn: &mut StateTxn<'_>, request: &RequestId) -> Result<RequestOutcome, StateRowError> {
    let node = request.node;
    if let Some(session) = Session::read(txn, node)? {
        if session.incarnation > request.incarnation {
            return Ok(RequestOutcome::NoSession(Some(session.incarnation)));
        }
        if session.incarnation == request.incarnation {
            return Ok(RequestOutcome::Nothing);
        }
        session.delete_rows(txn, node, u64::MAX)?;
    }
    let session = Session {
        incarnation: request.incarnation,
        acked_below: 0,
        outcomes: Vec::new(),
        rows_below: 0,
    };
    session.write(txn, node);
    Ok(RequestOutcome::Nothing)
}

/// Looks up a request in its session.
///
/// # Errors
/// When the shelf fails or a row is damaged.
pub(crate) fn look_up(txn: &StateTxn<'_>, request: &RequestId) -> Result<SessionLookup, StateRowError> {
    let Some(session) = Session::read(txn, request.node)? else {
        return Ok(SessionLookup::Done(RequestOutcome::NoSession(None)));
    };
    if session.incarnation > request.incarnation || session.is_acked(request) {
        return Ok(SessionLookup::Done(RequestOutcome::Stale));
    }
    if session.incarnation < request.incarnation {
        return Ok(SessionLookup::Done(RequestOutcome::NoSession(Some(
            session.incarnation,
        ))));
    }
    if let Some(stored) = session.outcomes.iter().find(|stored| stored.counter == request.counter) {
        return Ok(SessionLookup::Done(decode_outcome(&Bytes::copy_from_slice(
            &stored.row,
        ))?));
    }
    if request.counter < session.rows_below
        && let Some(row) = txn.get(&outcome_key(request.node, request.counter))?
    {
        return Ok(SessionLookup::Done(decode_outcome(&row)?));
    }
    Ok(SessionLookup::New(session))
}

/// Makes sure that a request without an outcome never takes effect.
///
/// # Errors
/// When the shelf fails or a row is damaged.
pub(crate) fn cancel(txn: &mut StateTxn<'_>, request: &RequestId) -> Result<RequestOutcome, StateRowError> {
    match look_up(txn, request)? {
        SessionLookup::Done(outcome) => Ok(outcome),
        SessionLookup::New(session) => {
            session.store_outcome(txn, request, encode_record(&StoredOutcome::Cancelled, &[]))?;
            Ok(RequestOutcome::Cancelled)
        }
    }
}

impl Session {
    fn read(txn: &StateTxn<'_>, node: NodeId) -> Result<Option<Self>, StateRowError> {
        let row = txn.get(&session_key(node))?;
        Ok(row
            .map(|row| decode_record("lane", &row))
            .transpose()?
            .map(|(session, _)| session))
    }

    fn write(&self, txn: &mut StateTxn<'_>, node: NodeId) {
        txn.put(session_key(node), encode_record(self, &[]));
    }

    fn is_acked(&self, request: &RequestId) -> bool {
        self.incarnation == request.incarnation && request.counter < self.acked_below
    }

    /// Stores the reply of a request that was just applied, and deletes the outcomes that its sender has acknowledged.
    ///
    /// # Errors
    /// When the shelf fails.
    pub(crate) fn store_reply(
        self,
        txn: &mut StateTxn<'_>,
        request: &RequestId,
        reply: &Bytes,
    ) -> Result<(), StateRowError> {
        let index = txn.index();
        self.store_outcome(txn, request, encode_record(&StoredOutcome::Reply { index }, reply))
    }

    fn store_outcome(mut self, txn: &mut StateTxn<'_>, request: &RequestId, row: Bytes) -> Result<(), StateRowError> {
        let node = request.node;
        // A sender never acknowledges a request that it is still sending.
        let acked_below = request.acked_below.min(request.counter);
        if acked_below > self.acked_below {
            self.delete_rows(txn, node, acked_below)?;
            self.outcomes.retain(|stored| stored.counter >= acked_below);
            self.acked_below = acked_below;
        }
        if row.len() > SESSION_REPLY_BYTES_MAX {
            self.store_in_separate_row(txn, node, request.counter, row);
        } else {
            if self.outcomes.len() >= SESSION_OUTCOMES_MAX {
                for stored in std::mem::take(&mut self.outcomes) {
                    self.store_in_separate_row(txn, node, stored.counter, Bytes::from(stored.row));
                }
            }
            self.outcomes.push(SessionOutcome {
                counter: request.counter,
                row: row.to_vec(),
            });
        }
        self.write(txn, node);
        Ok(())
    }

    /// Stores an outcome in a separate row.
    fn store_in_separate_row(&mut self, txn: &mut StateTxn<'_>, node: NodeId, counter: u64, row: Bytes) {
        self.rows_below = self.rows_below.max(counter + 1);
        txn.put(outcome_key(node, counter), row);
    }

    /// Deletes the outcome rows with counters below `end_counter`.
    fn delete_rows(&self, txn: &mut StateTxn<'_>, node: NodeId, end_counter: u64) -> Result<(), ShelfError> {
        let end_counter = end_counter.min(self.rows_below);
        if end_counter <= self.acked_below {
            return Ok(());
        }
        let range = KeyRange::new(outcome_key(node, self.acked_below), outcome_key(node, end_counter));
        let mut keys = Vec::new();
        txn.scan(&range, &mut |key, _| {
            keys.push(key.to_vec());
            ControlFlow::Continue(())
        })?;
        keys.into_iter().for_each(|key| txn.delete(key));
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_model::{GroupId, ReplicaId};
    use shelf::{MemDisk, Shelf, StateView};

    const NODE: NodeId = NodeId([7; 16]);

    fn empty_view() -> StateView {
        let shelf = Shelf::simulated(MemDisk::new("sessions").open()).expect("opens");
        let store = shelf.create_replica(ReplicaId(1), GroupId(1)).expect("creates");
        store.state_view().expect("reads")
    }

    fn request(started_ms: u64, counter: u64, acked_below: u64) -> RequestId {
        let incarnation = Incarnation { started_ms, random: 1 };
        RequestId {
            node: NODE,
            incarnation,
            counter,
            acked_below,
        }
    }

    fn known_outcome(txn: &StateTxn<'_>, request: &RequestId) -> Result<Option<RequestOutcome>, StateRowError> {
        Ok(match look_up(txn, request)? {
            SessionLookup::Done(outcome) => Some(outcome),
            SessionLookup::New(_) => None,
        })
    }

    fn store_reply(txn: &mut StateTxn<'_>, request: &RequestId, reply: &Bytes) -> Result<(), StateRowError> {
        match look_up(txn, request)? {
            SessionLookup::Done(outcome) => panic!("done already: {outcome}"),
            SessionLookup::New(session) => session.store_reply(txn, request, reply),
        }
    }

    /// The number of outcomes that are stored in separate rows.
    fn separate_row_count(txn: &StateTxn<'_>) -> usize {
        let mut rows = 0;
        let range = KeyRange::new(outcome_key(NODE, 0), outcome_key(NODE, u64::MAX));
        txn.scan(&range, &mut |_, _| {
            rows += 1;
            ControlFlow::Continue(())
        })
        .unwrap();
        rows
    }

    fn reply(text: &'static str) -> Bytes {
        Bytes::from_static(text.as_bytes())
    }

    /// All these tests run within one entry.
    fn reply_outcome(text: &'static str) -> RequestOutcome {
        RequestOutcome::Reply {
            index: LogIndex(1),
            reply: reply(text),
        }
    }

    #[test]
    fn retried_request_gets_its_first_reply() {
        let view = empty_view();
        let mut txn = StateTxn::new(&view, LogIndex(1));
        assert_eq!(
            open_session(&mut txn, &request(1, 0, 0)).unwrap(),
            RequestOutcome::Nothing
        );
        assert_eq!(known_outcome(&txn, &request(1, 1, 0)).unwrap(), None);
        store_reply(&mut txn, &request(1, 1, 0), &reply("first")).unwrap();
        assert_eq!(
            known_outcome(&txn, &request(1, 1, 0)).unwrap(),
            Some(reply_outcome("first"))
        );
    }

    #[test]
    fn a_request_below_the_acknowledged_ones_is_stale() {
        let view = empty_view();
        let mut txn = StateTxn::new(&view, LogIndex(1));
        open_session(&mut txn, &request(1, 0, 0)).unwrap();
        store_reply(&mut txn, &request(1, 1, 0), &reply("one")).unwrap();
        store_reply(&mut txn, &request(1, 3, 3), &reply("three")).unwrap();
        for counter in [1, 2] {
            assert_eq!(
                known_outcome(&txn, &request(1, counter, 0)).unwrap(),
                Some(RequestOutcome::Stale)
            );
        }
        assert_eq!(
            known_outcome(&txn, &request(1, 3, 0)).unwrap(),
            Some(reply_outcome("three"))
        );
    }

    #[test]
    fn a_cancelled_request_never_takes_effect_and_a_done_one_is_not_cancelled() {
        let view = empty_view();
        let mut txn = StateTxn::new(&view, LogIndex(1));
        open_session(&mut txn, &request(1, 0, 0)).unwrap();
        assert_eq!(cancel(&mut txn, &request(1, 5, 0)).unwrap(), RequestOutcome::Cancelled);
        assert_eq!(
            known_outcome(&txn, &request(1, 5, 0)).unwrap(),
            Some(RequestOutcome::Cancelled)
        );
        store_reply(&mut txn, &request(1, 6, 0), &reply("done")).unwrap();
        assert_eq!(cancel(&mut txn, &request(1, 6, 0)).unwrap(), reply_outcome("done"));
    }

    #[test]
    fn an_older_incarnation_is_stale_and_an_unknown_one_has_to_open_its_session() {
        let view = empty_view();
        let mut txn = StateTxn::new(&view, LogIndex(1));
        assert_eq!(
            known_outcome(&txn, &request(2, 1, 0)).unwrap(),
            Some(RequestOutcome::NoSession(None))
        );
        open_session(&mut txn, &request(2, 0, 0)).unwrap();
        store_reply(&mut txn, &request(2, 1, 0), &reply("of 2")).unwrap();
        let known_incarnation = Some(request(2, 0, 0).incarnation);
        assert_eq!(
            known_outcome(&txn, &request(3, 1, 0)).unwrap(),
            Some(RequestOutcome::NoSession(known_incarnation))
        );
        open_session(&mut txn, &request(3, 0, 0)).unwrap();
        assert_eq!(known_outcome(&txn, &request(3, 1, 0)).unwrap(), None);
        assert_eq!(
            known_outcome(&txn, &request(2, 1, 0)).unwrap(),
            Some(RequestOutcome::Stale)
        );
        let known_incarnation = Some(request(3, 0, 0).incarnation);
        assert_eq!(
            open_session(&mut txn, &request(2, 0, 0)).unwrap(),
            RequestOutcome::NoSession(known_incarnation)
        );
    }
    #[test]
    fn overflowing_outcomes_are_stored_in_rows_until_acknowledged() {
        let view = empty_view();
        let mut txn = StateTxn::new(&view, LogIndex(1));
        open_session(&mut txn, &request(1, 0, 0)).unwrap();
        let large = Bytes::from(vec![b'x'; SESSION_REPLY_BYTES_MAX]);
        // The first request is still pending, so nothing is acknowledged.
        let last = 3 * SESSION_OUTCOMES_MAX as u64;
        for counter in (2..last).chain([1]) {
            let reply = if counter == 7 { large.clone() } else { reply("small") };
            store_reply(&mut txn, &request(1, counter, 1), &reply).unwrap();
        }
        for counter in 1..last {
            let Some(RequestOutcome::Reply { reply, .. }) = known_outcome(&txn, &request(1, counter, 1)).unwrap()
            else {
                panic!("{counter} is forgotten");
            };
            assert_eq!(reply.len() == large.len(), counter == 7);
        }
        assert_eq!(known_outcome(&txn, &request(1, last, 1)).unwrap(), None);
        assert!(separate_row_count(&txn) >= SESSION_OUTCOMES_MAX);
        store_reply(&mut txn, &request(1, last, last), &reply("after all")).unwrap();
        assert_eq!(separate_row_count(&txn), 0);
        for counter in 1..last {
            let outcome = known_outcome(&txn, &request(1, counter, 1)).unwrap();
            assert_eq!(outcome, Some(RequestOutcome::Stale), "{counter}");
        }
    }

    #[test]
    fn later_incarnation_deletes_the_separate_outcome_rows() {
        let view = empty_view();
        let mut txn = StateTxn::new(&view, LogIndex(1));
        open_session(&mut txn, &request(1, 0, 0)).unwrap();
        let large = Bytes::from(vec![b'x'; SESSION_REPLY_BYTES_MAX]);
        store_reply(&mut txn, &request(1, 5, 0), &large).unwrap();
        assert_eq!(separate_row_count(&txn), 1);
        open_session(&mut txn, &request(2, 0, 0)).unwrap();
        assert_eq!(separate_row_count(&txn), 0);
        assert_eq!(known_outcome(&txn, &request(2, 5, 0)).unwrap(), None);
    }
}
