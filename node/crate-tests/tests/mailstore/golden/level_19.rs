//! Scripts of level 19: address books and their cards. The directory has no new command or row.

use mail_model::CollectionId;
use mail_model::limits::CARD_BYTES_MAX;
use mailstore::Rejection;
use mailstore::command::CollectionOperation::{self, DeleteCollection, DeleteItem, PurgeItem, UpdateCollection};
use mailstore::command::CollectionRejection::{
    self, CollectionExists, CollectionNotEmpty, ConditionFailed, DefaultCollection, InvalidName, NoSuchCollection,
    NoSuchItem, OverQuota, TooLarge, TooMany, UidConflict,
};
use mailstore::command::{
    ChangeCollections, CollectionOutcome, CollectionUpdate, EraseAccount, ItemCondition, PurgeDeleted, PutItem, Reopen,
    ResumeAfterRecovery, SetQuota, StartChangeLog,
};
use mailstore::limits::{COLLECTIONS_PER_ACCOUNT, OPERATIONS_PER_COMMAND};
use mailstore::record::DataKind;
use mailstore::state::INBOX;
use mailstore::testing::{ANN, BOB};

use super::Script;
use super::builders::{append, ensure, inline, item};
use super::log::Machine::Mail;
use super::recorder::Recorder;
use crate::contacts::builders::{
    DEFAULT, UNKNOWN, change, create_book, delete, imported, move_card, numbered, place, put, set_title, with_uid,
};

pub(super) const SCRIPTS: &[Script] = &[
    ("level-19/mail-books", Mail, books),
    ("level-19/mail-cards", Mail, cards),
    ("level-19/mail-deleted-cards", Mail, deleted_cards),
];

impl Recorder {
    #[track_caller]
    fn change_contacts(&mut self, operation: impl Into<CollectionOperation>) -> CollectionOutcome {
        let outcome = self.expect_ok(change([operation])).outcomes.remove(0);
        assert!(!matches!(outcome, CollectionOutcome::Rejected(_)), "{outcome:?}");
        outcome
    }

    #[track_caller]
    fn expect_rejected_change(&mut self, rejection: CollectionRejection, operation: impl Into<CollectionOperation>) {
        assert_eq!(
            self.expect_ok(change([operation])).outcomes,
            [CollectionOutcome::Rejected(rejection)]
        );
    }

    /// Creates the account with a second book.
    fn start_with_book(&mut self) -> CollectionId {
        self.expect_ok(ensure(ANN, None));
        match self.change_contacts(create_book("work")) {
            CollectionOutcome::Collection(id) => id,
            other => panic!("{other:?}"),
        }
    }
}

fn books(log: &mut Recorder) {
    log.expect_rejected(Rejection::NoSuchAccount, change([create_book("work")]));
    let work = log.start_with_book();
    log.expect_rejected_change(CollectionExists, create_book("contacts"));
    log.expect_rejected_change(InvalidName, create_book("a/b"));
    log.expect_rejected_change(NoSuchCollection, set_title(UNKNOWN, "New"));
    log.expect_rejected_change(DefaultCollection, DeleteCollection(DEFAULT, true));
    log.expect_rejected(Rejection::Malformed, change(vec![create_book("heavy"); 21]));
    let update = CollectionUpdate {
        description: Some("text".to_owned()),
        sort_order: Some(3),
        is_subscribed: Some(false),
        ..CollectionUpdate::default()
    };
    let head = log.expect_ok(change([UpdateCollection(work, update)])).after;

    log.describe("with a change log, each change is an event");
    log.expect_ok(StartChangeLog { account: ANN });
    let conditional = ChangeCollections {
        condition: Some((DataKind::Book, head.state(DataKind::Book))),
        ..change([set_title(DEFAULT, "Mine"), set_title(DEFAULT, "Mine")])
    };
    log.expect_ok(conditional.clone());
    log.expect_rejected(Rejection::StateMismatch, conditional);

    log.describe("a new epoch");
    log.expect_ok(ensure(BOB, None));
    log.expect_ok(ResumeAfterRecovery);
    log.change_contacts(DeleteCollection(work, false));
    log.wait(5_000);
    log.expect_ok(Reopen {
        skip_count: 10,
        accounts: vec![ensure(ANN, None)],
    });
    for _ in (0..COLLECTIONS_PER_ACCOUNT).step_by(20) {
        log.expect_ok(change(vec![create_book(""); 20]));
    }
    log.expect_rejected_change(TooMany, create_book("more"));
}

fn cards(log: &mut Recorder) {
    let work = log.start_with_book();
    log.change_contacts(imported("old.csv", put(DEFAULT, "a", "one")));
    log.wait(5);
    log.change_contacts(put(DEFAULT, "a", "one"));
    let unchanged = ItemCondition::unchanged(PutItem::tag_of("one"));
    let conditional = PutItem {
        condition: unchanged.clone(),
        ..put(DEFAULT, "a", "two")
    };
    log.change_contacts(conditional.clone());
    log.expect_rejected_change(ConditionFailed, conditional);
    log.expect_rejected_change(ConditionFailed, DeleteItem(place(DEFAULT, "a"), unchanged));
    log.expect_rejected_change(TooLarge, put(DEFAULT, "b", &"x".repeat(CARD_BYTES_MAX + 1)));

    log.describe("UIDs and moves");
    let holder = UidConflict(place(DEFAULT, "a"));
    log.expect_rejected_change(holder.clone(), with_uid("a", put(DEFAULT, "b", "one")));
    log.expect_rejected_change(holder.clone(), with_uid("b", put(DEFAULT, "a", "one")));
    let unique = PutItem {
        needs_unique_uid: true,
        ..put(work, "a", "one")
    };
    log.expect_rejected_change(holder, unique);
    let moved = move_card(place(DEFAULT, "a"), place(work, "b"), "two");
    log.change_contacts(moved.clone());
    log.expect_rejected_change(NoSuchItem, moved);
    log.change_contacts(put(DEFAULT, "a", "one"));

    log.describe("cards use up the quota");
    let (account, quota_bytes) = (ANN, Some(6));
    log.expect_ok(SetQuota { account, quota_bytes });
    log.expect_rejected_with_blob(Rejection::OverQuota, append(INBOX, 1, vec![item(inline("text"))]));
    log.expect_rejected_change(OverQuota, put(DEFAULT, "a", "longer"));
    log.change_contacts(put(DEFAULT, "a", "two"));
    log.change_contacts(PutItem {
        ignores_quota: true,
        ..put(DEFAULT, "c", "one")
    });
    log.expect_ok(ChangeCollections {
        retains_deleted: false,
        ..change([delete(DEFAULT, "c")])
    });
}

fn deleted_cards(log: &mut Recorder) {
    let purge = |retention_ms, target_bytes| PurgeDeleted {
        retention_ms,
        target_bytes,
    };
    let work = log.start_with_book();
    log.expect_ok(change(numbered(work, 0..OPERATIONS_PER_COMMAND)));
    log.change_contacts(put(work, "last", "one"));
    log.expect_rejected_change(CollectionNotEmpty, DeleteCollection(work, false));
    assert_eq!(
        log.change_contacts(DeleteCollection(work, true)),
        CollectionOutcome::Unfinished
    );
    log.change_contacts(DeleteCollection(work, true));
    log.wait(10);
    log.expect_ok(change(numbered(DEFAULT, 0..4)));
    let head = log
        .expect_ok(change(["0", "1", "2"].map(|name| delete(DEFAULT, name))))
        .after;
    log.change_contacts(PurgeItem(head.last.position));

    log.describe("only age purges cards");
    log.expect_ok(purge(0, Some(1 << 30)));
    assert!(log.expect_ok(purge(10, None)).has_more);
    assert!(!log.expect_ok(purge(10, None)).has_more);

    log.describe("a purge during the erasure");
    log.wait(10);
    log.change_contacts(put(DEFAULT, "a", "one"));
    log.change_contacts(delete(DEFAULT, "a"));
    let erase = |rows| EraseAccount { account: ANN, rows };
    log.expect_ok(erase(1));
    log.expect_ok(purge(10, None));
    while !log.expect_ok(erase(1_000)) {}
}
