//! The scripts of level 4 for mail groups.

use mailstore::command::{AppendItem, Sweep};
use mailstore::limits::{EXPUNGED_BODY_RETENTION_MS, REPLY_SLOTS};
use mailstore::testing::{ANN, ARCHIVE, DRAFTS, SENT, TRASH};
use mailstore::{LimitKind, Rejection, ThreadKey};
use replication::PIECE_BYTES;

use crate::golden::Script;
use crate::golden::builders::{INBOX, append, copy, delete, ensure, inline, item, move_to, stored};
use crate::golden::level_3::accounts::{between, fill, kept, quota, remove};
use crate::golden::log::Machine::Mail;
use crate::golden::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[
    ("level-4/mail-sent", Mail, sent_over_quota),
    ("level-4/mail-replies", Mail, replies),
    ("level-4/mail-remains", Mail, leftover_rows),
    ("level-4/mail-kept", Mail, kept),
];

fn sent_over_quota(log: &mut Recorder) {
    log.expect_ok(ensure(ANN, Some(1)));
    let body = log.message(INBOX, &"x".repeat(PIECE_BYTES));
    let append_many = |to, count| append(to, 1, vec![item(stored(body)); count]);
    log.describe("Drafts takes half of the allowance, and Sent the rest");
    log.expect_rejected(Rejection::OverQuota, append_many(ARCHIVE, 1));
    for to in [DRAFTS, SENT] {
        log.expect_rejected(Rejection::OverQuota, append_many(to, 129));
        log.expect_ok(append_many(to, 128));
    }
    log.describe("deleting pays the overdraft back first");
    log.expect_ok(copy(SENT, between(1, 1), TRASH));
    remove(log, SENT, 1, 2);
    log.expect_rejected(Rejection::OverQuota, append_many(SENT, 2));
    log.expect_ok(append_many(SENT, 1));
    log.describe("an APPEND within the quota ends the debt");
    log.expect_ok(quota(1 << 30));
    log.expect_ok(append_many(ARCHIVE, 1));
}

fn replies(log: &mut Recorder) {
    log.expect_ok(ensure(ANN, None));
    log.describe("a reply takes the slot of another one");
    for keys in [&[1][..], &[2, 1], &[3, 2], &[2 + REPLY_SLOTS, 9], &[4, 2, 1], &[5, 2]] {
        let message = AppendItem {
            thread_keys: keys
                .iter()
                .map(|key| ThreadKey(u128::from(*key).to_be_bytes()))
                .collect(),
            ..item(inline("x"))
        };
        log.expect_ok_with_blob(append(INBOX, log.index, vec![message]));
    }
}

fn leftover_rows(log: &mut Recorder) {
    log.expect_ok(ensure(ANN, None));
    fill(log, 2, PIECE_BYTES);
    for doubled in 1..10 {
        log.expect_ok(copy(INBOX, between(1, 1 << doubled), INBOX));
    }
    log.expect_ok(quota(1));
    log.describe("the oldest tombstones go, in a command and in a sweep");
    for (from, to) in [(INBOX, ARCHIVE), (ARCHIVE, DRAFTS), (DRAFTS, SENT), (SENT, TRASH)] {
        log.expect_ok(move_to(from, between(1, 1_000), to));
    }
    remove(log, TRASH, 1, 400);
    log.wait(EXPUNGED_BODY_RETENTION_MS);
    log.expect_ok(Sweep);
    log.describe("unswept mailboxes fill the allowance");
    log.expect_ok(delete("Trash"));
    log.expect_rejected(Rejection::Limit(LimitKind::Unswept), delete("Archive"));
    log.expect_ok(delete("Junk"));
    while log.expect_ok(Sweep).has_more {}
    log.expect_ok(delete("Archive"));
}
