//! POP3: the maildrop lock, its expiry, and QUIT.

use mail_model::{MailboxId, UidValidity};

use super::builders::{INBOX, append, create, delete, ensure, id, item, quit, set, stored};
use crate::LockId;
use crate::command::{LockMaildrop, UnlockMaildrop};
use crate::limits::MAILDROP_LEASE_MS;
use crate::rejection::Rejection;
use crate::testing::ANN;
use crate::tests::golden::recorder::Recorder;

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
    log.about("no account, no maildrop");
    log.refused(Rejection::NoSuchAccount, lock(1, false));
    log.done(unlock(1));
    log.refused(Rejection::NoSuchAccount, quit(INBOX, UidValidity::MIN, set(&[1]), 1));
    log.done(ensure(ANN, None));
    log.about("one session at a time");
    log.refused(Rejection::MaildropLockLost, lock(1, true));
    log.done(lock(1, false));
    log.done(lock(1, false));
    log.refused(Rejection::MaildropInUse, lock(2, false));
    log.refused(Rejection::MaildropLockLost, lock(2, true));
    log.done(unlock(2));
    log.about("a lock that is not renewed ends");
    log.wait(MAILDROP_LEASE_MS - 1);
    log.refused(Rejection::MaildropInUse, lock(2, false));
    log.done(lock(1, true));
    log.wait(MAILDROP_LEASE_MS);
    log.done(lock(1, true));
    log.wait(MAILDROP_LEASE_MS);
    log.done(lock(2, false));
    log.refused(Rejection::MaildropLockLost, lock(1, true));
    log.done(unlock(2));
    log.done(lock(1, false));
    log.about("QUIT deletes what the session listed and gives the lock back");
    let body = log.message(INBOX, "first");
    let uid_validity = log.done(append(INBOX, 2, vec![item(stored(body)); 5])).uid_validity;
    log.done(quit(INBOX, uid_validity, set(&[1, 2, 99]), 1));
    log.done(lock(2, false));
    log.done(quit(INBOX, uid_validity, set(&[2, 3]), 1));
    log.refused(Rejection::MaildropInUse, lock(1, false));
    log.done(quit(INBOX, uid_validity, set(&[]), 2));
    log.done(lock(1, false));
    log.about("another mailbox than the one that was listed");
    let other = UidValidity::new(uid_validity.get() + 1).expect("not zero");
    log.refused(Rejection::UidValidityChanged, quit(INBOX, other, set(&[4]), 1));
    log.refused(Rejection::MaildropInUse, lock(2, false));
    log.refused(Rejection::NoSuchMailbox, quit(MailboxId(99), other, set(&[4]), 1));
    log.done(create("Hollow/below"));
    log.done(delete("Hollow"));
    log.refused(Rejection::NotSelectable, quit(MailboxId(9), other, set(&[4]), 1));
}
