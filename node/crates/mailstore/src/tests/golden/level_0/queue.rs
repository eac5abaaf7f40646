//! The queue of deliveries for other groups: enqueueing, retries and removal.

use mail_model::{AccountId, GroupId};

use super::builders::{INBOX, append, ensure, expunge, id, inline, item, set, store, stored};
use crate::command::{
    CloseDeliveries, CloseScope, ClosedDelivery, CompleteQueued, Enqueue, EnqueueFor, QueueEntryId, Retry, RetryQueued,
    StoreMode, Sweep,
};
use crate::limits::{
    KEPT_BODY_MS, PATH_BYTES_MAX, PREFIX_BYTES_MAX, QUEUED_MS, QUEUED_PER_COMMAND, RECIPIENTS_PER_COMMAND,
};
use crate::rejection::{LimitKind, Rejection};
use crate::testing::{ANN, BOB, DATE};
use crate::tests::golden::recorder::Recorder;
use crate::{BodySource, DeliveryId, DeliveryKey};

pub(super) fn script(log: &mut Recorder) {
    queued(log);
    bounds(log);
    attempts(log);
    acknowledged(log);
    bodies(log);
}

pub(in crate::tests::golden) fn enqueue(number: u64, source: BodySource, recipients: Vec<EnqueueFor>) -> Enqueue {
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

pub(in crate::tests::golden) fn to(account: AccountId, key: u64) -> EnqueueFor {
    EnqueueFor {
        account,
        group: GroupId(2),
        prefix: b"Delivered-To: x\r\n".to_vec(),
        key: DeliveryKey(id(key)),
        recipient: format!("{account}@test.example"),
        enforces_quota: false,
        requested_dsn: None,
        is_junk: false,
    }
}

fn name(key: u64, delivery: u64) -> QueueEntryId {
    QueueEntryId {
        key: DeliveryKey(id(key)),
        delivery: DeliveryId(id(delivery)),
    }
}

fn queued(log: &mut Recorder) {
    log.about("a message waits for recipients elsewhere, once for each transaction");
    let body = log.done_with_blob(enqueue(1, inline("to wait"), vec![to(ANN, 1), to(BOB, 2)]));
    assert!(body.is_some());
    assert_eq!(
        log.done_with_blob(enqueue(1, inline("to wait"), vec![to(BOB, 2), to(ANN, 1)])),
        None
    );
    log.done_with_blob(enqueue(1, inline("to wait"), vec![to(BOB, 2), to(BOB, 3)]));
    let body = body.expect("queued").0;
    log.done(enqueue(2, stored(body), vec![to(ANN, 1), to(ANN, 1)]));
    log.refused(Rejection::BodyGone, enqueue(3, stored(1_000), vec![to(ANN, 1)]));
    log.about("from nobody, without a Message-ID, for somebody who has no room");
    let patient = EnqueueFor {
        enforces_quota: true,
        recipient: "J\u{f6}rg@b\u{fc}cher.example".to_owned(),
        ..to(BOB, 4)
    };
    log.done(Enqueue {
        sender: String::new(),
        message_id: None,
        ..enqueue(4, stored(body), vec![patient])
    });
}

fn bounds(log: &mut Recorder) {
    log.about("recipients, paths and prefixes have bounds");
    let many = |count| (0..count as u64).map(|key| to(ANN, 100 + key)).collect();
    log.refused_with_blob(Rejection::Malformed, enqueue(5, inline("to nobody"), Vec::new()));
    log.done_with_blob(enqueue(5, inline("to many"), many(RECIPIENTS_PER_COMMAND)));
    log.refused_with_blob(
        Rejection::Malformed,
        enqueue(6, inline("to more"), many(RECIPIENTS_PER_COMMAND + 1)),
    );
    let (fits, too_long) = ("p".repeat(PATH_BYTES_MAX), "p".repeat(PATH_BYTES_MAX + 1));
    let with = |sender: &str, message_id: &str, recipient: &str, prefix| {
        let to = EnqueueFor {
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
    log.refused_with_blob(Rejection::Malformed, with(&too_long, "", "", 0));
    log.refused_with_blob(Rejection::Malformed, with("", &too_long, "", 0));
    log.refused_with_blob(Rejection::Malformed, with("", "", &too_long, 0));
    log.refused_with_blob(
        Rejection::Limit(LimitKind::Size),
        with("", "", "", PREFIX_BYTES_MAX + 1),
    );
    log.done_with_blob(with(&fits, &fits, &fits, PREFIX_BYTES_MAX));
}

fn attempts(log: &mut Recorder) {
    log.about("each attempt doubles the pause, up to its bound");
    let retry = |attempts, group| Retry {
        name: name(1, 1),
        attempts,
        group: GroupId(group),
    };
    for attempts in 0..9 {
        log.wait(5_000 << attempts);
        log.done(RetryQueued {
            retries: vec![retry(attempts, 2)],
        });
    }
    log.about("an attempt that was counted already, a group that has changed, a delivery that is gone");
    log.done(RetryQueued {
        retries: vec![retry(3, 7)],
    });
    log.done(RetryQueued {
        retries: vec![retry(9, 7), retry(9, 8), retry(10, 3)],
    });
    let gone = Retry {
        name: name(90, 90),
        ..retry(0, 2)
    };
    log.done(RetryQueued { retries: vec![gone] });
    log.about("so many at once and no more");
    let retries = |count| vec![gone; count];
    log.done(RetryQueued {
        retries: retries(QUEUED_PER_COMMAND),
    });
    let retries = retries(QUEUED_PER_COMMAND + 1);
    log.refused(Rejection::Malformed, RetryQueued { retries });
    log.about("nothing ends by time alone");
    log.wait(2 * QUEUED_MS);
    log.done(Sweep);
}

fn acknowledged(log: &mut Recorder) {
    log.about("the client knows of what began up to then");
    log.done(enqueue(50, stored(2), vec![to(ANN, 1)]));
    let closed = |heard_ms| ClosedDelivery {
        account: ANN,
        key: DeliveryKey(id(1)),
        delivery: DeliveryId(id(2)),
        scope: CloseScope::Source,
        acknowledged_ms: heard_ms,
    };
    for heard_ms in [0, 2, 3, 50] {
        log.done(CloseDeliveries {
            deliveries: vec![closed(heard_ms)],
        });
    }
}

fn bodies(log: &mut Recorder) {
    log.about("a body stays as long as a message or a queued delivery has it");
    log.done(ensure(ANN, None));
    let body = log
        .done_with_blob(enqueue(60, inline("shared"), vec![to(ANN, 60), to(BOB, 61)]))
        .expect("queued")
        .0;
    log.done(append(INBOX, 60, vec![item(stored(body))]));
    let done = vec![name(60, 60), name(60, 60), name(91, 91)];
    log.done(CompleteQueued { done });
    log.done(store(
        INBOX,
        &[1],
        StoreMode::Add,
        mail_model::SystemFlags::DELETED,
        &[],
    ));
    log.done(expunge(INBOX, set(&[1])));
    log.wait(KEPT_BODY_MS);
    log.done(Sweep);
    log.done(CompleteQueued {
        done: vec![name(61, 60)],
    });
    log.refused(Rejection::BodyGone, enqueue(61, stored(body), vec![to(ANN, 60)]));
    log.about("so many at once and no more");
    let done = |count| vec![name(2, 1); count];
    log.done(CompleteQueued {
        done: done(QUEUED_PER_COMMAND),
    });
    let done = done(QUEUED_PER_COMMAND + 1);
    log.refused(Rejection::Malformed, CompleteQueued { done });
}
