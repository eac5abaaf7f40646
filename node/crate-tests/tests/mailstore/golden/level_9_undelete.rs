//! The scripts of level 9 for undelete.

use cluster_directory::testing::bootstrap_command;
use cluster_directory::{PolicyChange, SetPolicy};
use mail_model::{MailboxId, ModSeq, SystemFlags, Uid, UidValidity};
use mailstore::command::{
    EraseAccount, Pop3Quit, PurgeDeleted, PurgeMessages, Retaining, SetQuota, StoreMode, Sweep, Undelete,
};
use mailstore::limits::{MESSAGES_PER_COMMAND, TOMBSTONE_TTL_MS};
use mailstore::record::DeletedItemId;
use mailstore::testing::{ANN, ARCHIVE, BOB, TRASH, name, uid_range};
use mailstore::{LimitKind, LockId, Rejection, UidSet};
use replication::PIECE_BYTES;

use super::Script;
use super::builders::{INBOX, append, create, delete, ensure, expunge, item, store, stored};
use super::log::Machine::{Directory, Mail};
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[
    ("level-9/mail-undelete", Mail, undelete),
    ("level-9/mail-deleted-bound", Mail, retention_limit),
    ("level-9/directory-undelete-days", Directory, policy),
];

fn uids_between(first: u32, last: u32) -> UidSet {
    uid_range(first, last).into_iter().collect()
}

/// Builds the ids of deleted items. UID 0 stands for the mailbox itself.
fn deleted_item_ids(deletion: ModSeq, uids: &[u32]) -> Vec<DeletedItemId> {
    let uids = uids.iter().map(|uid| Uid::new(*uid));
    uids.map(|uid| DeletedItemId { deletion, uid }).collect()
}

fn undelete_to(names: Vec<DeletedItemId>, to: &str) -> Undelete {
    let (account, to) = (ANN, name(to));
    Undelete {
        account,
        ids: names,
        to,
    }
}

fn purge_older_than(kept_ms: u64, enough_bytes: Option<u64>) -> PurgeDeleted {
    PurgeDeleted {
        retention_ms: kept_ms,
        target_bytes: enough_bytes,
    }
}

pub(super) fn undelete(log: &mut Recorder) {
    let account = ANN;
    let first_validity = u32::try_from(log.now_ms / 1_000).unwrap() + 1;
    log.expect_ok(ensure(ANN, None));
    let folder = log.expect_ok(create("a/b"));
    log.expect_ok(create("a/b/c"));
    for mailbox in [INBOX, folder] {
        for text in ["one", "two", "three", "four", "five"] {
            log.message(mailbox, text);
        }
    }
    log.expect_ok(store(folder, &[3], StoreMode::Add, SystemFlags::SEEN, &["red"]));
    log.expect_ok(store(folder, &[1, 2], StoreMode::Add, SystemFlags::DELETED, &["blue"]));

    log.describe("expunged messages are kept with the keywords that they use, and their tombstones are bare");
    let expunged = log.expect_ok(Retaining(expunge(folder, uids_between(1, 5)))).modseq;
    log.expect_ok(Retaining(expunge(folder, uids_between(1, 5))));
    log.expect_rejected(
        Rejection::NoSuchMailbox,
        Retaining(expunge(MailboxId(99), uids_between(1, 1))),
    );
    log.wait(1_000);
    let quit = |uid_validity| Pop3Quit {
        account,
        mailbox: INBOX,
        uid_validity: UidValidity::new(uid_validity).unwrap(),
        uids: uids_between(1, 4),
        holder: LockId([1; 16]),
    };
    log.expect_rejected(Rejection::UidValidityChanged, Retaining(quit(1)));
    assert_eq!(log.expect_ok(Retaining(quit(first_validity))), 4);
    log.describe("a deleted mailbox keeps its hot and cold rows; an empty one is kept, too");
    log.wait(1_000);
    log.expect_ok(Retaining(delete("a/b")));
    log.expect_ok(Retaining(delete("Archive")));
    log.expect_rejected(Rejection::InboxStays, Retaining(delete("INBOX")));
    let (removed, empty) = (ModSeq(expunged.0 + 2), ModSeq(expunged.0 + 3));

    log.describe("messages come back once, into a mailbox that is made and subscribed");
    let selected_items = [deleted_item_ids(expunged, &[2, 9]), deleted_item_ids(removed, &[0, 3])].concat();
    assert_eq!(log.expect_ok(undelete_to(selected_items.clone(), "a/b")).messages, 2);
    assert_eq!(log.expect_ok(undelete_to(selected_items, "a/b")).messages, 0);
    log.expect_ok(undelete_to(deleted_item_ids(empty, &[0]), "x/y"));
    log.expect_ok(undelete_to(deleted_item_ids(empty, &[0]), "not made"));
    let too_many = deleted_item_ids(removed, &[4; MESSAGES_PER_COMMAND + 1]);
    log.expect_rejected(Rejection::Limit(LimitKind::Messages), undelete_to(too_many, "a"));
    log.describe("a deletion ends with its last message");
    let forget = |account| PurgeMessages {
        account,
        ids: deleted_item_ids(expunged, &[1, 2]),
    };
    assert_eq!(log.expect_ok(forget(ANN)).messages, 1);
    log.expect_rejected(Rejection::NoSuchAccount, forget(BOB));

    log.describe("the oldest go, by age or until enough is freed");
    assert_eq!(log.expect_ok(purge_older_than(u64::MAX, None)).messages, 0);
    assert_eq!(log.expect_ok(purge_older_than(1_001, None)).messages, 0);
    assert_eq!(log.expect_ok(purge_older_than(0, Some(4))).messages, 2);
    assert_eq!(log.expect_ok(purge_older_than(1_000, Some(1))).messages, 1);
    log.describe("an erased account takes the rest along");
    while !log.expect_ok(EraseAccount { account, rows: 7 }) {}
    log.wait(TOMBSTONE_TTL_MS);
    log.expect_ok(Sweep);
    assert!(log.live_blobs(1).is_empty());
}

fn retention_limit(log: &mut Recorder) {
    log.expect_ok(ensure(ANN, None));
    for (mailbox, bytes, count) in [(TRASH, 1, 2_200), (ARCHIVE, PIECE_BYTES, 520), (INBOX, PIECE_BYTES, 2)] {
        let body = log.message(mailbox, &"x".repeat(bytes));
        log.expect_ok(append(mailbox, body << 32, vec![item(stored(body)); count - 1]));
    }
    let (account, quota_bytes) = (ANN, Some(1));
    log.expect_ok(SetQuota { account, quota_bytes });
    log.describe("sweeps leave the messages of a kept mailbox alone");
    log.expect_ok(Retaining(delete("Trash")));
    log.expect_ok(Sweep);
    log.describe("an entry drops a thousand rows beyond the bound, and sweeps drop the rest");
    log.expect_ok(Retaining(delete("Archive")));
    while log.expect_ok(Sweep).has_more {}
    log.expect_ok(store(INBOX, &[1, 2], StoreMode::Add, SystemFlags::DELETED, &[]));
    log.expect_ok(Retaining(expunge(INBOX, uids_between(1, 2))));
    assert_eq!(log.expect_ok(purge_older_than(0, None)).messages, 511);
}

fn policy(log: &mut Recorder) {
    log.expect_changed(bootstrap_command());
    for days in [7, 0] {
        let changes = vec![PolicyChange::UndeleteDays(days)];
        log.expect_changed(SetPolicy { changes });
    }
}
