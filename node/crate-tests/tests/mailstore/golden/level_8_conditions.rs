//! The script of level 8 for STORE with UNCHANGEDSINCE.

use mail_model::{MailboxId, ModSeq, SystemFlags};
use mailstore::Rejection;
use mailstore::command::{StoreMode, StoreUnchanged};
use mailstore::testing::{ANN, uids};

use super::Script;
use super::builders::{INBOX, ensure, store};
use super::log::Machine::Mail;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-8/mail-conditions", Mail, conditions)];

fn conditions(log: &mut Recorder) {
    let claim = |mailbox, since, word| StoreUnchanged {
        store: store(mailbox, &[1, 2, 3], StoreMode::Add, SystemFlags::NONE, &[word]),
        since,
    };
    log.expect_ok(ensure(ANN, None));
    log.message(INBOX, "one");
    log.message(INBOX, "two");
    let seen_modseq = log
        .expect_ok(store(INBOX, &[2], StoreMode::Add, SystemFlags::SEEN, &[]))
        .modseq;
    log.describe("a message with a higher modseq stays, and one that is not there is passed over");
    let modified = log.expect_ok(claim(INBOX, ModSeq(seen_modseq.0 - 1), "first"));
    assert!(modified.iter().eq(uids(&[2])));
    log.describe("an equal modseq meets the condition");
    assert!(log.expect_ok(claim(INBOX, seen_modseq, "second")).iter().eq(uids(&[1])));
    log.describe("a store that changes no message makes no keyword");
    assert!(log.expect_ok(claim(INBOX, ModSeq(0), "third")).iter().eq(uids(&[1, 2])));
    log.expect_rejected(Rejection::NoSuchMailbox, claim(MailboxId(99), seen_modseq, "fourth"));
}
