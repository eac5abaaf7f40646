//! Stepwise erasure of accounts, and forced recovery of groups that lost their last entries.

use mail_model::{AccountId, SpecialUse, SystemFlags};
use mailstore::command::{
    AppendMessages, CloseDeliveries, CloseScope, ClosedDelivery, CopyMessages, CreateMailbox, DeleteMailbox,
    EraseAccount, LockMaildrop, MoveMessages, RecipientOutcome, ResumeAfterRecovery, StoreMode, Sweep,
};
use mailstore::limits::{ERASE_BATCH_ROWS, RECOVERY_COUNTER_SKIP, TOMBSTONE_TTL_MS};
use mailstore::testing::{ANN, BOB, name};
use mailstore::{DeliveryId, DeliveryKey, LimitKind, LockId, Rejection};

use super::builders::{
    INBOX, append, copy, create, deliver, ensure, expunge, id, inline, item, item_with_uidl, move_to, store, stored,
    thread_key, to, uid_set,
};
use crate::golden::recorder::{EncodedCommand, Recorder};

pub(super) fn script(log: &mut Recorder) {
    log.describe("a group without accounts goes on");
    log.expect_ok(ResumeAfterRecovery);
    fill_every_table(log);
    account_erasure(log);
    forced_recovery_cases(log);
    uid_exhaustion(log);
}

/// Gives Ann a row in every table, and a message shared with Bob.
fn fill_every_table(log: &mut Recorder) {
    log.describe("an account with something of everything");
    log.expect_ok(ensure(ANN, None));
    log.expect_ok(ensure(BOB, None));
    let both_recipients = || vec![to(ANN, Some(1)), to(BOB, Some(1))];
    let body = log
        .expect_ok_with_blob(deliver(1, inline("to both"), both_recipients()))
        .body
        .expect("stored")
        .0;
    let mut imported = item_with_uidl(stored(body), "old-1", None);
    imported.thread_keys = vec![thread_key("a@x")];
    log.expect_ok(append(INBOX, 2, vec![imported]));
    log.expect_ok(store(INBOX, &[1], StoreMode::Add, SystemFlags::DELETED, &["red"]));
    log.expect_ok(expunge(INBOX, uid_set(&[1])));
    log.expect_ok(create("Work/below"));
    let (account, holder, renew) = (ANN, LockId(id(1)), false);
    log.expect_ok(LockMaildrop { account, holder, renew });
}

fn erase(account: AccountId, rows: u32) -> EraseAccount {
    EraseAccount { account, rows }
}

fn account_erasure(log: &mut Recorder) {
    log.describe("some rows go, and nobody finds the account any more");
    assert!(!log.expect_ok(erase(ANN, 0)));
    log.expect_rejected(Rejection::NoSuchAccount, ensure(ANN, None));
    log.expect_rejected(Rejection::NoSuchAccount, create("More"));
    log.describe("others get what is for both");
    log.expect_ok_with_blob(deliver(3, inline("to both"), vec![to(ANN, Some(1)), to(BOB, Some(2))]));
    log.expect_ok_with_blob(deliver(4, inline("to both"), vec![to(ANN, Some(3)), to(BOB, Some(1))]));
    log.describe("nothing is made for it any more");
    for reach in [CloseScope::TargetOnly, CloseScope::Target] {
        for key in [1, 9] {
            let closed = ClosedDelivery {
                account: ANN,
                key: DeliveryKey(id(key)),
                delivery: DeliveryId(id(1)),
                scope: reach,
                acknowledged_ms: 9,
            };
            log.expect_ok(CloseDeliveries {
                deliveries: vec![closed],
            });
        }
    }
    log.describe("step by step until nothing is left, and once more");
    while !log.expect_ok(erase(ANN, 3)) {}
    assert!(log.expect_ok(erase(ANN, 3)));
    log.expect_rejected(Rejection::NoSuchAccount, ensure(ANN, None));
    log.describe("what was due for it finds nothing");
    log.wait(2 * TOMBSTONE_TTL_MS);
    log.expect_ok(Sweep);
    log.describe("an account that never was");
    assert!(log.expect_ok(erase(AccountId(77), u32::MAX)));
    log.expect_rejected(Rejection::NoSuchAccount, ensure(AccountId(77), None));
    log.describe("all at once");
    let account = AccountId(78);
    log.expect_ok(ensure(account, None));
    assert!(log.expect_ok(erase(account, ERASE_BATCH_ROWS + 1)));
}

fn forced_recovery_cases(log: &mut Recorder) {
    log.describe("all numbers go on far above");
    log.expect_ok(ensure(AccountId(79), Some(5)));
    log.expect_ok(ResumeAfterRecovery);
    log.expect_ok_with_blob(deliver(
        10,
        inline("after that"),
        vec![to(BOB, None), to(AccountId(79), None)],
    ));
    log.expect_ok(ResumeAfterRecovery);
}

fn uid_exhaustion(log: &mut Recorder) {
    log.describe("no UID is left");
    log.expect_ok(erase(AccountId(79), ERASE_BATCH_ROWS));
    for special in SpecialUse::DEFAULTS {
        let name = name(special.mailbox());
        log.expect_ok(DeleteMailbox { account: BOB, name });
    }
    let recovery_count = u32::MAX / RECOVERY_COUNTER_SKIP + 1;
    let recoveries = (0..recovery_count)
        .map(|_| EncodedCommand::mail(ResumeAfterRecovery))
        .collect::<Vec<_>>();
    recoveries
        .chunks(1_000)
        .for_each(|some| drop(log.apply_batch(some.iter().cloned())));
    let outcomes = log
        .expect_ok_with_blob(deliver(20, inline("too late"), vec![to(BOB, None)]))
        .outcomes;
    assert_eq!(
        outcomes,
        [RecipientOutcome::Rejected(Rejection::Limit(LimitKind::Uids))]
    );
    let account = BOB;
    let append = |seed, messages| AppendMessages {
        account,
        ..append(INBOX, seed, messages)
    };
    let uid_limit = Rejection::Limit(LimitKind::Uids);
    log.expect_rejected_with_blob(uid_limit, append(21, vec![item(inline("too late"))]));
    let copy = CopyMessages {
        account,
        ..copy(INBOX, uid_set(&[1]), INBOX)
    };
    log.expect_rejected(uid_limit, copy);
    let moved = MoveMessages {
        account,
        ..move_to(INBOX, uid_set(&[1]), INBOX)
    };
    log.expect_rejected(uid_limit, moved);
    log.describe("UIDVALIDITY has come to its end, too");
    let create = CreateMailbox {
        account,
        ..create("New")
    };
    log.expect_rejected(Rejection::Limit(LimitKind::Mailboxes), create);
}
