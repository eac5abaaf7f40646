//! Tests of the module `mailstore::state::redelivery`.

use mail_model::{AccountId, EmailId, MailboxId, Uid, UidValidity};
use mailstore::record::Placement;
use mailstore::state::{Attempt, DeliveryDedup};
use mailstore::testing::{ONE, Replica};
use mailstore::{DeliveryId, DeliveryKey};

const DIRECT: Option<u64> = None;

fn at(received_ms: u64, acknowledged_ms: Option<u64>) -> Attempt {
    Attempt {
        received_ms,
        acknowledged_ms,
    }
}

fn empty() -> DeliveryDedup {
    DeliveryDedup::read(&Replica::new(ONE).view(), AccountId(1), DeliveryKey([0; 16])).unwrap()
}

/// Returns whether this attempt stores the message.
fn stores(row: &mut DeliveryDedup, attempt: Attempt) -> bool {
    if row.duplicate_of(attempt).is_some() {
        row.record_duplicate(0, attempt);
        return false;
    }
    let placed = Placement {
        delivery: DeliveryId([u8::try_from(attempt.received_ms).unwrap(); 16]),
        mailbox: MailboxId(1),
        uid_validity: UidValidity::MIN,
        uid: Uid::MIN,
        email: EmailId::default(),
        received_ms: attempt.received_ms,
    };
    row.record_stored(0, attempt, placed);
    true
}

#[test]
fn unacknowledged_delivery_is_stored_once_until_closed() {
    let mut row = empty();
    assert!(stores(&mut row, at(1, DIRECT)));
    assert!(!stores(&mut row, at(2, DIRECT)), "sent again");
    row.close_unqueued(DeliveryId([1; 16]));
    assert!(stores(&mut row, at(3, DIRECT)), "sent on purpose");
    row.close_unqueued(DeliveryId([1; 16]));
    assert!(!stores(&mut row, at(4, DIRECT)), "that closed another one");
}

#[test]
fn late_queued_attempt_carries_its_own_acknowledgement() {
    let mut row = empty();
    row.close(0, 5);
    assert!(stores(&mut row, at(5, None)), "nothing was placed before");
    assert!(stores(&mut row, at(6, DIRECT)), "sent on purpose");
    assert!(
        !stores(&mut row, at(5, Some(5))) && !stores(&mut row, at(5, None)),
        "a step repeated"
    );
    row.close(0, 6);
    assert!(!stores(&mut row, at(6, DIRECT)), "a frame that was late");
}

#[test]
fn retries_in_any_order_store_one_message() {
    // Attempts at 1, 2 and 3 wait in three queues; the third was acknowledged. At 9 the same message is sent again on
    // purpose.
    for order in [[1, 2, 3, 9], [3, 2, 1, 9], [9, 1, 3, 2], [2, 9, 3, 1]] {
        let mut row = empty();
        row.close(0, 3);
        row.close(0, 9);
        let placed = order.map(|received| stores(&mut row, at(received, None)));
        assert_eq!(placed.iter().filter(|placed| **placed).count(), 2, "{order:?}");
    }
}

#[test]
fn a_later_message_stays_open_when_an_earlier_one_arrives() {
    let mut row = empty();
    assert!(stores(&mut row, at(9, DIRECT)));
    assert!(stores(&mut row, at(1, Some(1))), "heard before the other one began");
    assert!(!stores(&mut row, at(10, DIRECT)), "the open one, again");
    assert_eq!(row.duplicate_of(at(10, DIRECT)).unwrap().received_ms, 9);
}
