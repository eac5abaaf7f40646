//! The scripts of level 9 for undelete.

use cluster_directory::testing::bootstrap_command;
use cluster_directory::{PolicyChange, SetPolicy};
use mail_model::{MailboxId, ModSeq, SystemFlags, Uid, UidValidity};
use replication::PIECE_BYTES;

use super::Script;
use super::builders::{INBOX, append, create, delete, ensure, expunge, item, store, stored};
use super::log::Machine::{Directory, Mail};
use super::recorder::Recorder;
use crate::command::{
    EraseAccount, ForgetDeleted, Pop3Quit, PurgeDeleted, Retaining, SetQuota, StoreMode, Sweep, Undelete,
};
use crate::limits::{MESSAGES_PER_COMMAND, TOMBSTONE_MS};
use crate::record::DeletedItemId;
use crate::rejection::{LimitKind, Rejection};
use crate::testing::{ANN, ARCHIVE, BOB, TRASH, name, span};
use crate::{LockId, UidSet};

pub(super) const SCRIPTS: &[Script] = &[
    ("level-9/mail-undelete", Mail, undelete),
    ("level-9/mail-deleted-bound", Mail, bound),
    ("level-9/directory-undelete-days", Directory, policy),
];

fn between(first: u32, last: u32) -> UidSet {
    span(first, last).into_iter().collect()
}

/// Builds the ids of deleted items. UID 0 stands for the mailbox itself.
fn names(deletion: ModSeq, uids: &[u32]) -> Vec<DeletedItemId> {
    let uids = uids.iter().map(|uid| Uid::new(*uid));
    uids.map(|uid| DeletedItemId { deletion, uid }).collect()
}

fn undelete_to(names: Vec<DeletedItemId>, to: &str) -> Undelete {
    let (account, to) = (ANN, name(to));
    Undelete { account, names, to }
}

fn purge_older_than(kept_ms: u64, enough_bytes: Option<u64>) -> PurgeDeleted {
    PurgeDeleted {
        retention_ms: kept_ms,
        target_bytes: enough_bytes,
    }
}

fn undelete(log: &mut Recorder) {
    let account = ANN;
    let first_validity = u32::try_from(log.now_ms / 1_000).unwrap() + 1;
    log.done(ensure(ANN, None));
    let folder = log.done(create("a/b"));
    log.done(create("a/b/c"));
    for mailbox in [INBOX, folder] {
        for text in ["one", "two", "three", "four", "five"] {
            log.message(mailbox, text);
        }
    }
    log.done(store(folder, &[3], StoreMode::Add, SystemFlags::SEEN, &["red"]));
    log.done(store(folder, &[1, 2], StoreMode::Add, SystemFlags::DELETED, &["blue"]));

    log.about("expunged messages are kept with the keywords that they use, and their tombstones are bare");
    let expunged = log.done(Retaining(expunge(folder, between(1, 5)))).modseq;
    log.done(Retaining(expunge(folder, between(1, 5))));
    log.refused(
        Rejection::NoSuchMailbox,
        Retaining(expunge(MailboxId(99), between(1, 1))),
    );
    log.wait(1_000);
    let quit = |uid_validity| Pop3Quit {
        account,
        mailbox: INBOX,
        uid_validity: UidValidity::new(uid_validity).unwrap(),
        uids: between(1, 4),
        holder: LockId([1; 16]),
    };
    log.refused(Rejection::UidValidityChanged, Retaining(quit(1)));
    assert_eq!(log.done(Retaining(quit(first_validity))), 4);
    log.about("a deleted mailbox keeps its hot and cold rows; an empty one is kept, too");
    log.wait(1_000);
    log.done(Retaining(delete("a/b")));
    log.done(Retaining(delete("Archive")));
    log.refused(Rejection::InboxStays, Retaining(delete("INBOX")));
    let (removed, empty) = (ModSeq(expunged.0 + 2), ModSeq(expunged.0 + 3));

    log.about("messages come back once, into a mailbox that is made and subscribed");
    let some = [names(expunged, &[2, 9]), names(removed, &[0, 3])].concat();
    assert_eq!(log.done(undelete_to(some.clone(), "a/b")).messages, 2);
    assert_eq!(log.done(undelete_to(some, "a/b")).messages, 0);
    log.done(undelete_to(names(empty, &[0]), "x/y"));
    log.done(undelete_to(names(empty, &[0]), "not made"));
    let too_many = names(removed, &[4; MESSAGES_PER_COMMAND + 1]);
    log.refused(Rejection::Limit(LimitKind::Messages), undelete_to(too_many, "a"));
    log.about("a deletion ends with its last message");
    let forget = |account| ForgetDeleted {
        account,
        names: names(expunged, &[1, 2]),
    };
    assert_eq!(log.done(forget(ANN)).messages, 1);
    log.refused(Rejection::NoSuchAccount, forget(BOB));

    log.about("the oldest go, by age or until enough is freed");
    assert_eq!(log.done(purge_older_than(u64::MAX, None)).messages, 0);
    assert_eq!(log.done(purge_older_than(1_001, None)).messages, 0);
    assert_eq!(log.done(purge_older_than(0, Some(4))).messages, 2);
    assert_eq!(log.done(purge_older_than(1_000, Some(1))).messages, 1);
    log.about("an erased account takes the rest along");
    while !log.done(EraseAccount { account, rows: 7 }) {}
    log.wait(TOMBSTONE_MS);
    log.done(Sweep);
    assert_eq!(log.live_blobs(1), []);
}

fn bound(log: &mut Recorder) {
    log.done(ensure(ANN, None));
    for (mailbox, bytes, count) in [(TRASH, 1, 2_200), (ARCHIVE, PIECE_BYTES, 520), (INBOX, PIECE_BYTES, 2)] {
        let body = log.message(mailbox, &"x".repeat(bytes));
        log.done(append(mailbox, body << 32, vec![item(stored(body)); count - 1]));
    }
    let (account, quota_bytes) = (ANN, Some(1));
    log.done(SetQuota { account, quota_bytes });
    log.about("sweeps leave the messages of a kept mailbox alone");
    log.done(Retaining(delete("Trash")));
    log.done(Sweep);
    log.about("an entry drops a thousand rows beyond the bound, and sweeps drop the rest");
    log.done(Retaining(delete("Archive")));
    while log.done(Sweep).more {}
    log.done(store(INBOX, &[1, 2], StoreMode::Add, SystemFlags::DELETED, &[]));
    log.done(Retaining(expunge(INBOX, between(1, 2))));
    assert_eq!(log.done(purge_older_than(0, None)).messages, 511);
}

fn policy(log: &mut Recorder) {
    log.changed(bootstrap_command());
    for days in [7, 0] {
        let changes = vec![PolicyChange::UndeleteDays(days)];
        log.changed(SetPolicy { changes });
    }
}
