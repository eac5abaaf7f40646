//! POP3: the maildrop lock, its expiry, and QUIT.

use mail_model::{MailboxId, UidValidity};
use mailstore::command::{LockMaildrop, UnlockMaildrop};
use mailstore::limits::MAILDROP_LEASE_MS;
use mailstore::testing::ANN;
use mailstore::{LockId, Rejection};

use super::builders::{INBOX, append, create, delete, ensure, id, item, quit, stored, uid_set};
use crate::golden::recorder::Recorder;

pub(super) fn script(log: &mut Recorder) {
    let account = ANN;
    let lock = |holder, renew| LockMaildrop {
        account,
        holder: LockId(id(holder)),
        renew,
    };
    let unlock = |holder| UnlockMaildrop {
        account,
        holder: LockId(id(holder)),
    };
    log.describe("no account, no maildrop");
    log.expect_rejected(Rejection::NoSuchAccount, lock(1, false));
    log.expect_ok(unlock(1));
    log.expect_rejected(
        Rejection::NoSuchAccount,
        quit(INBOX, UidValidity::MIN, uid_set(&[1]), 1),
    );
    log.expect_ok(ensure(ANN, None));
    log.describe("one session at a time");
    log.expect_rejected(Rejection::MaildropLockLost, lock(1, true));
    log.expect_ok(lock(1, false));
    log.expect_ok(lock(1, false));
    log.expect_rejected(Rejection::MaildropInUse, lock(2, false));
    log.expect_rejected(Rejection::MaildropLockLost, lock(2, true));
    log.expect_ok(unlock(2));
    log.describe("a lock that is not renewed ends");
    log.wait(MAILDROP_LEASE_MS - 1);
    log.expect_rejected(Rejection::MaildropInUse, lock(2, false));
    log.expect_ok(lock(1, true));
    log.wait(MAILDROP_LEASE_MS);
    log.expect_ok(lock(1, true));
    log.wait(MAILDROP_LEASE_MS);
    log.expect_ok(lock(2, false));
    log.expect_rejected(Rejection::MaildropLockLost, lock(1, true));
    log.expect_ok(unlock(2));
    log.expect_ok(lock(1, false));
    log.describe("QUIT deletes what the session listed and gives the lock back");
    let body = log.message(INBOX, "first");
    let uid_validity = log
        .expect_ok(append(INBOX, 2, vec![item(stored(body)); 5]))
        .uid_validity;
    log.expect_ok(quit(INBOX, uid_validity, uid_set(&[1, 2, 99]), 1));
    log.expect_ok(lock(2, false));
    log.expect_ok(quit(INBOX, uid_validity, uid_set(&[2, 3]), 1));
    log.expect_rejected(Rejection::MaildropInUse, lock(1, false));
    log.expect_ok(quit(INBOX, uid_validity, uid_set(&[]), 2));
    log.expect_ok(lock(1, false));
    log.describe("another mailbox than the one that was listed");
    let other_validity = UidValidity::new(uid_validity.get() + 1).expect("not zero");
    log.expect_rejected(
        Rejection::UidValidityChanged,
        quit(INBOX, other_validity, uid_set(&[4]), 1),
    );
    log.expect_rejected(Rejection::MaildropInUse, lock(2, false));
    log.expect_rejected(
        Rejection::NoSuchMailbox,
        quit(MailboxId(99), other_validity, uid_set(&[4]), 1),
    );
    log.expect_ok(create("Hollow/below"));
    log.expect_ok(delete("Hollow"));
    log.expect_rejected(
        Rejection::NotSelectable,
        quit(MailboxId(9), other_validity, uid_set(&[4]), 1),
    );
}
