//! The queue of deliveries for other groups: enqueueing, retries and removal.

use mail_model::{AccountId, GroupId};
use mailstore::command::{
    CloseDeliveries, CloseScope, ClosedDelivery, CompleteQueued, Enqueue, QueueEntryId, QueuedRecipient, Retry,
    RetryQueued, StoreMode, Sweep,
};
use mailstore::limits::{
    EXPUNGED_BODY_RETENTION_MS, PATH_BYTES_MAX, PREFIX_BYTES_MAX, QUEUE_LIFETIME_MS, QUEUED_PER_COMMAND,
    RECIPIENTS_PER_COMMAND,
};
use mailstore::testing::{ANN, BOB, DATE};
use mailstore::{BodySource, DeliveryId, DeliveryKey, LimitKind, Rejection};

use super::builders::{INBOX, append, ensure, expunge, id, inline, item, store, stored, uid_set};
use crate::golden::recorder::Recorder;

pub(super) fn script(log: &mut Recorder) {
    enqueueing(log);
    bounds(log);
    attempts(log);
    acknowledgements(log);
    bodies(log);
}

pub(in crate::golden) fn enqueue(number: u64, source: BodySource, recipients: Vec<QueuedRecipient>) -> Enqueue {
    Enqueue {
        source,
        date: DATE,
        delivery: DeliveryId(id(number)),
        sender: "carl@test.example".to_owned(),
        message_id: Some(format!("{number}@test.example")),
        recipients,
        received_ms: number,
    }
}

pub(in crate::golden) fn to(account: AccountId, key: u64) -> QueuedRecipient {
    QueuedRecipient {
        account,
        group: GroupId(2),
        prefix: b"Delivered-To: x\r\n".to_vec(),
        key: DeliveryKey(id(key)),
        recipient: format!("{account}@test.example"),
        enforces_quota: false,
        requested_dsn: None,
        is_junk: false,
        calendar_author: None,
    }
}

fn entry_id(key: u64, delivery: u64) -> QueueEntryId {
    QueueEntryId {
        key: DeliveryKey(id(key)),
        delivery: DeliveryId(id(delivery)),
    }
}

fn enqueueing(log: &mut Recorder) {
    log.describe("a message waits for recipients elsewhere, once for each transaction");
    let body = log.expect_ok_with_blob(enqueue(1, inline("to wait"), vec![to(ANN, 1), to(BOB, 2)]));
    assert!(body.is_some());
    assert_eq!(
        log.expect_ok_with_blob(enqueue(1, inline("to wait"), vec![to(BOB, 2), to(ANN, 1)])),
        None
    );
    log.expect_ok_with_blob(enqueue(1, inline("to wait"), vec![to(BOB, 2), to(BOB, 3)]));
    let body = body.expect("queued").0;
    log.expect_ok(enqueue(2, stored(body), vec![to(ANN, 1), to(ANN, 1)]));
    log.expect_rejected(Rejection::BodyGone, enqueue(3, stored(1_000), vec![to(ANN, 1)]));
    log.describe("from nobody, without a Message-ID, for somebody who has no room");
    let patient = QueuedRecipient {
        enforces_quota: true,
        recipient: "J\u{f6}rg@b\u{fc}cher.example".to_owned(),
        ..to(BOB, 4)
    };
    log.expect_ok(Enqueue {
        sender: String::new(),
        message_id: None,
        ..enqueue(4, stored(body), vec![patient])
    });
}

fn bounds(log: &mut Recorder) {
    log.describe("recipients, paths and prefixes have bounds");
    let recipients_of = |count| (0..count as u64).map(|key| to(ANN, 100 + key)).collect();
    log.expect_rejected_with_blob(Rejection::Malformed, enqueue(5, inline("to nobody"), Vec::new()));
    log.expect_ok_with_blob(enqueue(5, inline("to many"), recipients_of(RECIPIENTS_PER_COMMAND)));
    log.expect_rejected_with_blob(
        Rejection::Malformed,
        enqueue(6, inline("to more"), recipients_of(RECIPIENTS_PER_COMMAND + 1)),
    );
    let (fits, too_long) = ("p".repeat(PATH_BYTES_MAX), "p".repeat(PATH_BYTES_MAX + 1));
    let enqueue_with = |sender: &str, message_id: &str, recipient: &str, prefix| {
        let to = QueuedRecipient {
            recipient: recipient.to_owned(),
            prefix: vec![b'p'; prefix],
            ..to(ANN, 5)
        };
        Enqueue {
            sender: sender.to_owned(),
            message_id: Some(message_id.to_owned()),
            ..enqueue(7, inline("bounds"), vec![to])
        }
    };
    log.expect_rejected_with_blob(Rejection::Malformed, enqueue_with(&too_long, "", "", 0));
    log.expect_rejected_with_blob(Rejection::Malformed, enqueue_with("", &too_long, "", 0));
    log.expect_rejected_with_blob(Rejection::Malformed, enqueue_with("", "", &too_long, 0));
    log.expect_rejected_with_blob(
        Rejection::Limit(LimitKind::Size),
        enqueue_with("", "", "", PREFIX_BYTES_MAX + 1),
    );
    log.expect_ok_with_blob(enqueue_with(&fits, &fits, &fits, PREFIX_BYTES_MAX));
}

fn attempts(log: &mut Recorder) {
    log.describe("each attempt doubles the pause, up to its bound");
    let retry = |attempts, group| Retry {
        id: entry_id(1, 1),
        attempts,
        group: GroupId(group),
    };
    for attempts in 0..9 {
        log.wait(5_000 << attempts);
        log.expect_ok(RetryQueued {
            retries: vec![retry(attempts, 2)],
        });
    }
    log.describe("an attempt that was counted already, a group that has changed, a delivery that is gone");
    log.expect_ok(RetryQueued {
        retries: vec![retry(3, 7)],
    });
    log.expect_ok(RetryQueued {
        retries: vec![retry(9, 7), retry(9, 8), retry(10, 3)],
    });
    let missing_entry = Retry {
        id: entry_id(90, 90),
        ..retry(0, 2)
    };
    log.expect_ok(RetryQueued {
        retries: vec![missing_entry],
    });
    log.describe("so many at once and no more");
    let retries = |count| vec![missing_entry; count];
    log.expect_ok(RetryQueued {
        retries: retries(QUEUED_PER_COMMAND),
    });
    let retries = retries(QUEUED_PER_COMMAND + 1);
    log.expect_rejected(Rejection::Malformed, RetryQueued { retries });
    log.describe("nothing ends by time alone");
    log.wait(2 * QUEUE_LIFETIME_MS);
    log.expect_ok(Sweep);
}

fn acknowledgements(log: &mut Recorder) {
    log.describe("the client knows of what began up to then");
    log.expect_ok(enqueue(50, stored(2), vec![to(ANN, 1)]));
    let closed = |heard_ms| ClosedDelivery {
        account: ANN,
        key: DeliveryKey(id(1)),
        delivery: DeliveryId(id(2)),
        scope: CloseScope::Source,
        acknowledged_ms: heard_ms,
    };
    for heard_ms in [0, 2, 3, 50] {
        log.expect_ok(CloseDeliveries {
            deliveries: vec![closed(heard_ms)],
        });
    }
}

fn bodies(log: &mut Recorder) {
    log.describe("a body stays as long as a message or a queued delivery has it");
    log.expect_ok(ensure(ANN, None));
    let body = log
        .expect_ok_with_blob(enqueue(60, inline("shared"), vec![to(ANN, 60), to(BOB, 61)]))
        .expect("queued")
        .0;
    log.expect_ok(append(INBOX, 60, vec![item(stored(body))]));
    let done = vec![entry_id(60, 60), entry_id(60, 60), entry_id(91, 91)];
    log.expect_ok(CompleteQueued { ids: done });
    log.expect_ok(store(
        INBOX,
        &[1],
        StoreMode::Add,
        mail_model::SystemFlags::DELETED,
        &[],
    ));
    log.expect_ok(expunge(INBOX, uid_set(&[1])));
    log.wait(EXPUNGED_BODY_RETENTION_MS);
    log.expect_ok(Sweep);
    log.expect_ok(CompleteQueued {
        ids: vec![entry_id(61, 60)],
    });
    log.expect_rejected(Rejection::BodyGone, enqueue(61, stored(body), vec![to(ANN, 60)]));
    log.describe("so many at once and no more");
    let done = |count| vec![entry_id(2, 1); count];
    log.expect_ok(CompleteQueued {
        ids: done(QUEUED_PER_COMMAND),
    });
    let done = done(QUEUED_PER_COMMAND + 1);
    log.expect_rejected(Rejection::Malformed, CompleteQueued { ids: done });
}
