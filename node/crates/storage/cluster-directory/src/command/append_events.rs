//! AppendEvents: appends a node's events to the journal.

use minicbor::{Decode, Encode};
use replication::StateTxn;

use super::{ChangeReply, require_cluster};
use crate::key;
use crate::limits::{EVENT_DEDUP_WINDOW, EVENTS_BATCH_MAX, JOURNAL_EVENTS_MAX};
use crate::record::{self, Event};
use crate::rejection::{CommandError, Rejection};
use crate::rows;

/// Appends events to the journal, in order. An event that is already among the latest events is skipped, since it comes from the
/// retry of a proposal with an uncertain outcome. The oldest events are dropped when there are too many.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AppendEvents {
    /// The events.
    #[n(0)]
    pub events: Vec<Event>,
}

impl AppendEvents {
    /// Encodes the events, so that a caller can store them until the journal accepts them.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        record::encode(self)
    }

    /// Decodes the output of [`AppendEvents::to_bytes`].
    ///
    /// # Errors
    /// A description of the decoding error.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, String> {
        record::decode(bytes)
    }

    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        require_cluster(txn)?;
        if self.events.len() > EVENTS_BATCH_MAX {
            return Err(Rejection::too_many("events at once", EVENTS_BATCH_MAX).into());
        }
        let mut last = rows::last_event(txn)?;
        let recent = rows::events_after(txn, last.saturating_sub(EVENT_DEDUP_WINDOW))?;
        for event in &self.events {
            let event = event.clone().truncated();
            if recent.contains(&event) {
                continue;
            }
            last += 1;
            rows::write(txn, key::event(last), &event);
            if let Some(oldest) = last.checked_sub(JOURNAL_EVENTS_MAX) {
                txn.delete(key::event(oldest));
            }
        }
        Ok(ChangeReply::Done)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::query::{Reply, Request};
    use crate::record::Subject;
    use crate::testing::Replica;
    use mail_model::{GroupId, NodeId};

    fn event(time_ms: u64) -> Event {
        Event {
            time_ms,
            node: NodeId([1; 16]),
            kind: "test".to_owned(),
            subject: Subject::Group(GroupId(1)),
            text: format!("event {time_ms}"),
            evidence: Vec::new(),
        }
    }

    fn append_events(replica: &mut Replica, times: impl IntoIterator<Item = u64>) {
        let events = times.into_iter().map(event).collect();
        replica.apply_ok(AppendEvents { events });
    }

    /// Number and time of each event of a page, and whether there are more.
    fn page(replica: &Replica, after: Option<u64>, limit: u32) -> (Vec<(u64, u64)>, bool) {
        let Reply::Events(page) = replica.query(&Request::Events { after, limit }) else {
            panic!("other")
        };
        let numbers = page.rows.iter().map(|row| (row.number, row.event.time_ms));
        (numbers.collect(), page.has_more)
    }

    #[test]
    fn events_are_numbered_in_order_and_deduplicated() {
        let mut replica = Replica::bootstrapped();
        append_events(&mut replica, [10, 20]);
        append_events(&mut replica, [10, 20, 30]);
        assert_eq!(page(&replica, Some(0), 2), (vec![(1, 10), (2, 20)], true));
        assert_eq!(page(&replica, Some(2), 2), (vec![(3, 30)], false));
        // Without a cursor, the page has the newest events.
        assert_eq!(page(&replica, None, 2), (vec![(2, 20), (3, 30)], false));
        assert_eq!(page(&replica, Some(3), 2), (vec![], false));
    }

    #[test]
    fn oldest_events_are_dropped_above_the_limit() {
        let mut replica = Replica::bootstrapped();
        let times: Vec<u64> = (1..=JOURNAL_EVENTS_MAX + 3).collect();
        for batch in times.chunks(EVENTS_BATCH_MAX) {
            append_events(&mut replica, batch.iter().copied());
        }
        assert_eq!(page(&replica, Some(0), 1), (vec![(4, 4)], true));
        assert_eq!(
            page(&replica, None, 1).0,
            vec![(JOURNAL_EVENTS_MAX + 3, JOURNAL_EVENTS_MAX + 3)]
        );
    }

    #[test]
    fn oversized_event_is_truncated_not_rejected() {
        let mut replica = Replica::bootstrapped();
        let long = "ä".repeat(10_000);
        let event = Event {
            text: long.clone(),
            evidence: vec![long; 1_000],
            ..event(1)
        };
        replica.apply_ok(AppendEvents { events: vec![event] });
        let Reply::Events(page) = replica.query(&Request::Events { after: None, limit: 1 }) else {
            panic!("other")
        };
        let event = &page.rows[0].event;
        assert_eq!(event.clone().truncated(), *event);
        assert!(event.text.starts_with("ää") && event.evidence.len() > 1);
    }

    #[test]
    fn events_before_bootstrap_are_rejected() {
        let events = vec![event(1)];
        assert_eq!(
            Replica::new().apply_rejected(AppendEvents { events }),
            Rejection::NotBootstrapped
        );
    }
}
