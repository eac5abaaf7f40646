//! Stepwise erasure of accounts, and forced recovery of groups that lost their last entries.

use mail_model::{AccountId, SpecialUse, SystemFlags};

use super::builders::{
    INBOX, append, copy, create, deliver, ensure, expunge, id, inline, item, item_with_uidl, move_to, set, store,
    stored, thread_key, to,
};
use crate::command::{
    AppendMessages, CloseDeliveries, CloseScope, ClosedDelivery, CopyMessages, CreateMailbox, DeleteMailbox,
    EraseAccount, LockMaildrop, MoveMessages, RecipientOutcome, ResumeAfterRecovery, StoreMode, Sweep,
};
use crate::limits::{ERASED_ROWS, NUMBERS_SKIPPED, TOMBSTONE_MS};
use crate::rejection::{LimitKind, Rejection};
use crate::testing::{ANN, BOB, name};
use crate::tests::golden::recorder::{EncodedCommand, Recorder};
use crate::{DeliveryId, DeliveryKey, LockId};

pub(super) fn script(log: &mut Recorder) {
    log.about("a group without accounts goes on");
    log.done(ResumeAfterRecovery);
    with_everything(log);
    erased(log);
    forced_recovery(log);
    last_uids(log);
}

/// Gives Ann a row in every table, and a message shared with Bob.
fn with_everything(log: &mut Recorder) {
    log.about("an account with something of everything");
    log.done(ensure(ANN, None));
    log.done(ensure(BOB, None));
    let both = || vec![to(ANN, Some(1)), to(BOB, Some(1))];
    let body = log
        .done_with_blob(deliver(1, inline("to both"), both()))
        .body
        .expect("stored")
        .0;
    let mut imported = item_with_uidl(stored(body), "old-1", None);
    imported.thread_keys = vec![thread_key("a@x")];
    log.done(append(INBOX, 2, vec![imported]));
    log.done(store(INBOX, &[1], StoreMode::Add, SystemFlags::DELETED, &["red"]));
    log.done(expunge(INBOX, set(&[1])));
    log.done(create("Work/below"));
    let (account, holder, renew) = (ANN, LockId(id(1)), false);
    log.done(LockMaildrop { account, holder, renew });
}

fn erase(account: AccountId, rows: u32) -> EraseAccount {
    EraseAccount { account, rows }
}

fn erased(log: &mut Recorder) {
    log.about("some rows go, and nobody finds the account any more");
    assert!(!log.done(erase(ANN, 0)));
    log.refused(Rejection::NoSuchAccount, ensure(ANN, None));
    log.refused(Rejection::NoSuchAccount, create("More"));
    log.about("others get what is for both");
    log.done_with_blob(deliver(3, inline("to both"), vec![to(ANN, Some(1)), to(BOB, Some(2))]));
    log.done_with_blob(deliver(4, inline("to both"), vec![to(ANN, Some(3)), to(BOB, Some(1))]));
    log.about("nothing is made for it any more");
    for reach in [CloseScope::TargetOnly, CloseScope::Target] {
        for key in [1, 9] {
            let closed = ClosedDelivery {
                account: ANN,
                key: DeliveryKey(id(key)),
                delivery: DeliveryId(id(1)),
                scope: reach,
                acknowledged_ms: 9,
            };
            log.done(CloseDeliveries {
                deliveries: vec![closed],
            });
        }
    }
    log.about("step by step until nothing is left, and once more");
    while !log.done(erase(ANN, 3)) {}
    assert!(log.done(erase(ANN, 3)));
    log.refused(Rejection::NoSuchAccount, ensure(ANN, None));
    log.about("what was due for it finds nothing");
    log.wait(2 * TOMBSTONE_MS);
    log.done(Sweep);
    log.about("an account that never was");
    assert!(log.done(erase(AccountId(77), u32::MAX)));
    log.refused(Rejection::NoSuchAccount, ensure(AccountId(77), None));
    log.about("all at once");
    let account = AccountId(78);
    log.done(ensure(account, None));
    assert!(log.done(erase(account, ERASED_ROWS + 1)));
}

fn forced_recovery(log: &mut Recorder) {
    log.about("all numbers go on far above");
    log.done(ensure(AccountId(79), Some(5)));
    log.done(ResumeAfterRecovery);
    log.done_with_blob(deliver(
        10,
        inline("after that"),
        vec![to(BOB, None), to(AccountId(79), None)],
    ));
    log.done(ResumeAfterRecovery);
}

fn last_uids(log: &mut Recorder) {
    log.about("no UID is left");
    log.done(erase(AccountId(79), ERASED_ROWS));
    for special in SpecialUse::ALL {
        let name = name(special.mailbox());
        log.done(DeleteMailbox { account: BOB, name });
    }
    let times = u32::MAX / NUMBERS_SKIPPED + 1;
    let goings = (0..times)
        .map(|_| EncodedCommand::mail(ResumeAfterRecovery))
        .collect::<Vec<_>>();
    goings
        .chunks(1_000)
        .for_each(|some| drop(log.apply_batch(some.iter().cloned())));
    let outcomes = log
        .done_with_blob(deliver(20, inline("too late"), vec![to(BOB, None)]))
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
    let uids = Rejection::Limit(LimitKind::Uids);
    log.refused_with_blob(uids, append(21, vec![item(inline("too late"))]));
    let copy = CopyMessages {
        account,
        ..copy(INBOX, set(&[1]), INBOX)
    };
    log.refused(uids, copy);
    let moved = MoveMessages {
        account,
        ..move_to(INBOX, set(&[1]), INBOX)
    };
    log.refused(uids, moved);
    log.about("UIDVALIDITY has come to its end, too");
    let create = CreateMailbox {
        account,
        ..create("New")
    };
    log.refused(Rejection::Limit(LimitKind::Mailboxes), create);
}
