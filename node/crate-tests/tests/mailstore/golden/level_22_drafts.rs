//! The scripts of level 22 for deleted drafts, and for EMAILIDs in the order of arrival.

use mail_model::{MailboxId, SystemFlags};
use mailstore::IdSeed;
use mailstore::command::{AppendMessages, Deliver, EraseAccount, PurgeDeleted, Retaining, StoreMode};
use mailstore::testing::{ANN, DRAFTS, TRASH, uids};
use replication::PIECE_BYTES;

use super::Script;
use super::builders::{INBOX, append, deliver, ensure, expunge, inline, item, store, stored, to};
use super::log::Machine::Mail;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[
    ("level-22/mail-deleted-drafts", Mail, deleted_drafts),
    ("level-22/mail-ordered-ids", Mail, ordered_ids),
];

fn delete(log: &mut Recorder, mailbox: MailboxId, numbers: &[u32]) {
    log.expect_ok(store(mailbox, numbers, StoreMode::Add, SystemFlags::DELETED, &[]));
    log.expect_ok(Retaining(expunge(mailbox, uids(numbers).into_iter().collect())));
}

fn deleted_drafts(log: &mut Recorder) {
    log.expect_ok(ensure(ANN, None));
    log.describe("messages with the flag are drafts in any folder");
    for text in ["mail", "draft", "more mail"] {
        log.message(TRASH, text);
    }
    log.expect_ok(store(TRASH, &[2], StoreMode::Add, SystemFlags::DRAFT, &[]));
    delete(log, TRASH, &[1, 2, 3]);
    log.message(INBOX, "later mail");
    delete(log, INBOX, &[1]);
    log.describe("all messages of Drafts are drafts, and their limit drops the oldest drafts and no mail");
    let body = log.message(DRAFTS, &"x".repeat(PIECE_BYTES));
    log.expect_ok(append(DRAFTS, body << 32, vec![item(stored(body)); 259]));
    delete(log, DRAFTS, &[1]);
    delete(log, DRAFTS, &Vec::from_iter(2..=260));
    log.describe("when space is short, all drafts go before older mail");
    let (retention_ms, target_bytes) = (0, Some(1));
    let purged = log.expect_ok(PurgeDeleted {
        retention_ms,
        target_bytes,
    });
    assert_eq!((purged.messages, purged.freed_bytes), (255, PIECE_BYTES as u64));
    log.describe("an erased account leaves no row in the age index of drafts");
    log.message(DRAFTS, "last draft");
    delete(log, DRAFTS, &[261]);
    while !log.expect_ok(EraseAccount {
        account: ANN,
        rows: 500,
    }) {}
}

fn ordered_ids(log: &mut Recorder) {
    log.expect_ok(ensure(ANN, None));
    let body = log.message(INBOX, "a seed without the prefix gives a random id");
    let appended = log.expect_ok(AppendMessages {
        seed: IdSeed(*b"ord1-------first"),
        ..append(INBOX, 0, vec![item(stored(body)); 8])
    });
    assert!(appended.emails.is_sorted());
    log.expect_ok_with_blob(Deliver {
        seed: IdSeed(*b"ord1------second"),
        ..deliver(1, inline("delivered"), vec![to(ANN, None)])
    });
}
