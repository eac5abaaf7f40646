//! Deliveries and duplicate detection, including attempts that come from queues.

use mailstore::command::{
    CloseDeliveries, CloseScope, ClosedDelivery, CrossGroupDelivery, Deliver, DeliverTo, RecipientOutcome, SetQuota,
    Sweep,
};
use mailstore::limits::{
    CLOSES_PER_COMMAND, DEDUP_HISTORY_MAX, DEDUP_WINDOW_MS, PREFIX_BYTES_MAX, QUEUED_DEDUP_RETENTION_MS,
    RECIPIENTS_PER_COMMAND,
};
use mailstore::testing::{ANN, BOB};
use mailstore::{DeliveryId, DeliveryKey, Rejection};

use super::builders::{INBOX, MINUTE_MS, deliver, ensure, id, inline, recent, stored, thread_key, to};
use crate::golden::recorder::Recorder;

pub(super) fn script(log: &mut Recorder) {
    log.describe("two accounts");
    log.expect_ok(ensure(ANN, None));
    log.expect_ok(ensure(BOB, None));
    recipients(log);
    retried_deliveries(log);
    dedup_windows(log);
    queued_attempts(log);
    many_dedup_windows(log);
}

fn recipients(log: &mut Recorder) {
    log.describe("recipients share a body, and each gets an answer");
    let unknown_account = mail_model::AccountId(99);
    let all_recipients = vec![
        to(ANN, None),
        to(unknown_account, None),
        to(BOB, None),
        to(ANN, Some(1)),
    ];
    let keyed = Deliver {
        thread_keys: vec![thread_key("m@x"), thread_key("r@x")],
        ..deliver(1, inline("to several"), all_recipients)
    };
    let body = log.expect_ok_with_blob(keyed).body.expect("stored").0;
    log.expect_ok(deliver(2, stored(body), vec![to(BOB, None)]));
    log.expect_rejected(Rejection::BodyGone, deliver(3, stored(body + 1), vec![to(BOB, None)]));
    log.expect_rejected(Rejection::Malformed, deliver(3, inline("no blob"), vec![to(BOB, None)]));
    log.describe("nobody gets it");
    log.expect_ok_with_blob(deliver(4, inline("to nobody"), vec![to(unknown_account, Some(2))]));
    log.expect_ok_with_blob(deliver(5, inline("to no one at all"), Vec::new()));
    log.describe("recipients and prefixes have bounds");
    let repeated_recipients = |count| vec![to(ANN, None); count];
    log.expect_ok_with_blob(deliver(
        6,
        inline("to many"),
        repeated_recipients(RECIPIENTS_PER_COMMAND),
    ));
    log.expect_rejected_with_blob(
        Rejection::Malformed,
        deliver(7, inline("to more"), repeated_recipients(RECIPIENTS_PER_COMMAND + 1)),
    );
    let with_prefix = |account, len| DeliverTo {
        prefix: vec![b'p'; len],
        ..to(account, None)
    };
    let prefixes = vec![
        with_prefix(ANN, PREFIX_BYTES_MAX),
        with_prefix(BOB, PREFIX_BYTES_MAX + 1),
        with_prefix(BOB, 0),
    ];
    log.expect_ok_with_blob(deliver(8, inline("long traces"), prefixes));
    log.describe("a full account gets what was accepted for it before, and nothing else");
    let (account, quota_bytes) = (BOB, Some(10));
    log.expect_ok(SetQuota { account, quota_bytes });
    let heard_ms = None;
    for (number, spanning) in (9..).zip([
        None,
        Some(CrossGroupDelivery::Direct),
        Some(CrossGroupDelivery::Queued {
            acknowledged_ms: heard_ms,
            enforces_quota: true,
        }),
        Some(CrossGroupDelivery::Queued {
            acknowledged_ms: heard_ms,
            enforces_quota: false,
        }),
    ]) {
        log.expect_ok_with_blob(Deliver {
            cross_group: spanning,
            ..deliver(number, inline("no room"), vec![to(BOB, None)])
        });
    }
    log.expect_ok(recent(INBOX));
}

fn send(log: &mut Recorder, number: u64, key: u64, spanning: Option<CrossGroupDelivery>) -> bool {
    let command = Deliver {
        cross_group: spanning,
        ..deliver(number, inline("the same"), vec![to(ANN, Some(key))])
    };
    let outcomes = log.expect_ok_with_blob(command).outcomes;
    matches!(outcomes[..], [RecipientOutcome::Stored { .. }])
}

fn closed_delivery(key: u64, delivery: u64, reach: CloseScope, heard_ms: u64) -> ClosedDelivery {
    ClosedDelivery {
        account: ANN,
        key: DeliveryKey(id(key)),
        delivery: DeliveryId(id(delivery)),
        scope: reach,
        acknowledged_ms: heard_ms,
    }
}

fn close(log: &mut Recorder, closed: ClosedDelivery) {
    log.expect_ok(CloseDeliveries {
        deliveries: vec![closed],
    });
}

fn retried_deliveries(log: &mut Recorder) {
    log.describe("what is sent again is stored once, until its client knows of it");
    assert!(send(log, 20, 3, None));
    assert!(!send(log, 21, 3, None));
    assert!(!send(log, 21, 3, Some(CrossGroupDelivery::Direct)));
    close(log, closed_delivery(3, 21, CloseScope::TargetOnly, 21));
    assert!(!send(log, 22, 3, None), "that closed another one");
    close(log, closed_delivery(3, 20, CloseScope::TargetOnly, 20));
    assert!(send(log, 23, 3, None));
    log.describe("the same for two accounts, of which one has it");
    log.expect_ok_with_blob(deliver(
        24,
        inline("the same"),
        vec![to(ANN, Some(3)), to(BOB, Some(3))],
    ));
    log.describe("closed deliveries that nobody knows, none, and too many");
    close(log, closed_delivery(50, 50, CloseScope::TargetOnly, 50));
    close(log, closed_delivery(50, 50, CloseScope::Source, 50));
    log.expect_ok(CloseDeliveries { deliveries: Vec::new() });
    let deliveries = |count| vec![closed_delivery(51, 51, CloseScope::TargetOnly, 51); count];
    let max_deliveries = deliveries(CLOSES_PER_COMMAND);
    log.expect_ok(CloseDeliveries {
        deliveries: max_deliveries,
    });
    let deliveries = deliveries(CLOSES_PER_COMMAND + 1);
    log.expect_rejected(Rejection::Malformed, CloseDeliveries { deliveries });
}

fn dedup_windows(log: &mut Recorder) {
    log.describe("a message is known again for five days after its last attempt");
    assert!(send(log, 100, 4, None));
    log.wait(DEDUP_WINDOW_MS - 1);
    log.expect_ok(Sweep);
    assert!(!send(log, 101, 4, None));
    log.wait(DEDUP_WINDOW_MS - 1);
    log.expect_ok(Sweep);
    assert!(!send(log, 102, 4, None));
    log.wait(DEDUP_WINDOW_MS);
    log.expect_ok(Sweep);
    assert!(send(log, 103, 4, None), "it is forgotten");
    log.describe("what a queue may hold is known for a day longer");
    assert!(send(log, 110, 5, Some(CrossGroupDelivery::Direct)));
    close(log, closed_delivery(5, 110, CloseScope::Target, 110));
    log.wait(QUEUED_DEDUP_RETENTION_MS - 1);
    log.expect_ok(Sweep);
    assert!(!send(log, 109, 5, None));
    log.wait(1);
    log.expect_ok(Sweep);
    assert!(send(log, 109, 5, None));
}

fn queued_attempts(log: &mut Recorder) {
    let queued = |heard_ms, heeds_quota| {
        Some(CrossGroupDelivery::Queued {
            acknowledged_ms: heard_ms,
            enforces_quota: heeds_quota,
        })
    };
    log.describe("an attempt comes out of a queue after it was heard of");
    close(log, closed_delivery(6, 205, CloseScope::Target, 205));
    assert!(send(log, 205, 6, queued(None, false)));
    assert!(send(log, 206, 6, None), "sent on purpose");
    assert!(!send(log, 205, 6, queued(Some(205), false)));
    close(log, closed_delivery(6, 206, CloseScope::Target, 206));
    assert!(!send(log, 206, 6, Some(CrossGroupDelivery::Direct)));
    log.describe("a later message is open when an earlier one comes");
    assert!(send(log, 309, 7, None));
    assert!(send(log, 301, 7, queued(Some(301), true)));
    assert!(!send(log, 310, 7, None));
    log.describe("an attempt says itself that all up to it was heard");
    assert!(send(log, 400, 8, None));
    assert!(!send(log, 399, 8, queued(Some(402), false)));
    assert!(send(log, 403, 8, None));
    log.describe("times at the end of all time");
    assert!(send(log, u64::MAX, 11, None));
    close(log, closed_delivery(11, u64::MAX, CloseScope::Target, u64::MAX));
    assert!(send(log, 1, 11, queued(Some(0), true)));
    log.describe("attempts of one episode in another order");
    close(log, closed_delivery(9, 503, CloseScope::Target, 503));
    close(log, closed_delivery(9, 509, CloseScope::Target, 509));
    let placed = [502, 509, 503, 501].map(|received| send(log, received, 9, queued(None, false)));
    assert_eq!(placed, [true, true, false, false]);
}

fn many_dedup_windows(log: &mut Recorder) {
    log.describe("of messages that look the same so many are remembered, and the oldest are forgotten");
    let count = DEDUP_HISTORY_MAX as u64 + 3;
    for number in 0..count {
        let received = 1_000 + 10 * number;
        send(log, received, 10, Some(CrossGroupDelivery::Direct));
        close(log, closed_delivery(10, received, CloseScope::Target, received + 5));
        log.wait(MINUTE_MS);
    }
    for number in [0, 1, 2, 3, 4, count - 1] {
        send(log, 1_000 + 10 * number, 10, None);
    }
}
