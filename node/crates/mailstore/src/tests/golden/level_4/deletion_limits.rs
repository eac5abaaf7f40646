//! The scripts of level 4 for mail groups.

use replication::PIECE_BYTES;

use crate::ThreadKey;
use crate::command::{AppendItem, Sweep};
use crate::limits::{KEPT_BODY_MS, REPLY_SLOTS};
use crate::rejection::{LimitKind, Rejection};
use crate::testing::{ANN, ARCHIVE, DRAFTS, SENT, TRASH};
use crate::tests::golden::Script;
use crate::tests::golden::builders::{INBOX, append, copy, delete, ensure, inline, item, move_to, stored};
use crate::tests::golden::level_3::accounts::{between, fill, kept, quota, remove};
use crate::tests::golden::log::Machine::Mail;
use crate::tests::golden::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[
    ("level-4/mail-sent", Mail, sent),
    ("level-4/mail-replies", Mail, replies),
    ("level-4/mail-remains", Mail, remains),
    ("level-4/mail-kept", Mail, kept),
];

fn sent(log: &mut Recorder) {
    log.done(ensure(ANN, Some(1)));
    let body = log.message(INBOX, &"x".repeat(PIECE_BYTES));
    let many = |to, count| append(to, 1, vec![item(stored(body)); count]);
    log.about("Drafts takes half of the allowance, and Sent the rest");
    log.refused(Rejection::OverQuota, many(ARCHIVE, 1));
    for to in [DRAFTS, SENT] {
        log.refused(Rejection::OverQuota, many(to, 129));
        log.done(many(to, 128));
    }
    log.about("deleting pays the overdraft back first");
    log.done(copy(SENT, between(1, 1), TRASH));
    remove(log, SENT, 1, 2);
    log.refused(Rejection::OverQuota, many(SENT, 2));
    log.done(many(SENT, 1));
    log.about("an APPEND within the quota ends the debt");
    log.done(quota(1 << 30));
    log.done(many(ARCHIVE, 1));
}

fn replies(log: &mut Recorder) {
    log.done(ensure(ANN, None));
    log.about("a reply takes the slot of another one");
    for keys in [&[1][..], &[2, 1], &[3, 2], &[2 + REPLY_SLOTS, 9], &[4, 2, 1], &[5, 2]] {
        let message = AppendItem {
            thread_keys: keys
                .iter()
                .map(|key| ThreadKey(u128::from(*key).to_be_bytes()))
                .collect(),
            ..item(inline("x"))
        };
        log.done_with_blob(append(INBOX, log.index, vec![message]));
    }
}

fn remains(log: &mut Recorder) {
    log.done(ensure(ANN, None));
    fill(log, 2, PIECE_BYTES);
    for doubled in 1..10 {
        log.done(copy(INBOX, between(1, 1 << doubled), INBOX));
    }
    log.done(quota(1));
    log.about("the oldest tombstones go, in a command and in a sweep");
    for (from, to) in [(INBOX, ARCHIVE), (ARCHIVE, DRAFTS), (DRAFTS, SENT), (SENT, TRASH)] {
        log.done(move_to(from, between(1, 1_000), to));
    }
    remove(log, TRASH, 1, 400);
    log.wait(KEPT_BODY_MS);
    log.done(Sweep);
    log.about("unswept mailboxes fill the allowance");
    log.done(delete("Trash"));
    log.refused(Rejection::Limit(LimitKind::Unswept), delete("Archive"));
    log.done(delete("Junk"));
    while log.done(Sweep).more {}
    log.done(delete("Archive"));
}
