//! The operations on books, and the rules of the command as a whole.

use mail_model::Level;
use mailstore::Rejection;
use mailstore::command::CollectionOperation::{DeleteCollection, UpdateCollection};
use mailstore::command::CollectionRejection::{
    CollectionExists, CollectionNotEmpty, DefaultCollection, InvalidName, NoSuchCollection, TooLarge, TooMany,
};
use mailstore::command::{AnyCommand, ChangeCollections, CollectionOutcome, CollectionUpdate};
use mailstore::limits::{
    COLLECTION_DESCRIPTION_BYTES_MAX, COLLECTION_NAME_BYTES_MAX, COLLECTIONS_PER_ACCOUNT, OPERATIONS_PER_COMMAND,
};
use mailstore::record::{CollectionRow, CollectionSettings, CollectionsHead, DataKind};
use mailstore::testing::{BOB, MailReplica};

use super::Group;
use super::builders::{DEFAULT, UNKNOWN, change, create_book, numbered, put, set_title};

#[test]
fn the_default_book_exists_without_a_row_and_cannot_be_deleted() {
    let mut group = Group::new();
    let settings = CollectionSettings::new("contacts".to_owned(), "Contacts".to_owned());
    assert_eq!(group.list().collections, [CollectionRow::new(DEFAULT, settings)]);
    group.assert_rejected(DefaultCollection, DeleteCollection(DEFAULT, true));
    group.assert_rejected(CollectionExists, create_book("contacts"));
    assert_eq!(group.head(), CollectionsHead::default());

    let work = group.create("work");
    group.operate(set_title(DEFAULT, "Mine"));
    let books = group.list().collections;
    let titles = Vec::from_iter(books.iter().map(|book| (book.id, book.settings.title.as_str())));
    assert_eq!(titles, [(DEFAULT, "Mine"), (work, "Title")]);
    group.check();
}

#[test]
fn a_name_is_one_segment_of_a_url_and_unique() {
    let mut group = Group::new();
    let longest = "x".repeat(COLLECTION_NAME_BYTES_MAX);
    for name in [".", "..", "a/b", "a\n", &format!("{longest}x")] {
        group.assert_rejected(InvalidName, create_book(name));
        group.assert_rejected(InvalidName, put(DEFAULT, name, "text"));
    }
    group.create(&longest);
    group.assert_rejected(CollectionExists, create_book(&longest));
    let unnamed = group.create("");
    assert_eq!(group.list().named(&unnamed.to_string()).unwrap().id, unnamed);
}

#[test]
fn an_update_changes_only_the_settings_that_it_names() {
    let mut group = Group::new();
    let work = group.create("work");
    let update = |description_bytes| CollectionUpdate {
        description: Some("d".repeat(description_bytes)),
        sort_order: Some(3),
        is_subscribed: Some(false),
        ..CollectionUpdate::default()
    };
    group.assert_rejected(
        TooLarge,
        UpdateCollection(work, update(COLLECTION_DESCRIPTION_BYTES_MAX + 1)),
    );
    group.assert_rejected(InvalidName, set_title(work, ""));
    group.assert_rejected(NoSuchCollection, set_title(UNKNOWN, "New"));
    group.operate(UpdateCollection(work, update(1)));
    group.operate(set_title(work, "New"));
    let expected = CollectionSettings {
        name: "work".to_owned(),
        title: "New".to_owned(),
        description: "d".to_owned(),
        sort_order: 3,
        is_subscribed: false,
        properties: None,
        calendar: None,
    };
    assert_eq!(group.list().get(work).unwrap().settings, expected);
    let head = group.head();
    group.operate(set_title(work, "New"));
    assert_eq!(group.head(), head, "an update without effect is not logged");
}

#[test]
fn the_default_book_counts_against_the_limit() {
    let mut group = Group::new();
    let books = Vec::from_iter((1..COLLECTIONS_PER_ACCOUNT).map(|number| group.create(&number.to_string())));
    group.assert_rejected(TooMany, create_book("more"));
    group.operate(DeleteCollection(books[0], false));
    assert_ne!(group.create("1"), books[0], "no id is used again");
}

#[test]
fn a_large_book_is_deleted_in_several_entries() {
    let mut group = Group::new();
    let work = group.create("work");
    group.run(change(numbered(work, 0..OPERATIONS_PER_COMMAND)));
    group.run(change([put(work, "last", "text"), put(DEFAULT, "other", "text")]));
    group.assert_rejected(CollectionNotEmpty, DeleteCollection(work, false));
    assert_eq!(
        group.operate(DeleteCollection(work, true)),
        CollectionOutcome::Unfinished
    );
    assert_eq!(group.list().get(work).unwrap().items, 1);
    assert_eq!(group.operate(DeleteCollection(work, true)), CollectionOutcome::Done);
    group.assert_rejected(NoSuchCollection, DeleteCollection(work, true));
    let head = group.head();
    assert_eq!(
        (head.items, head.deleted.messages),
        (1, OPERATIONS_PER_COMMAND as u64 + 1)
    );
    group.check();
}

#[test]
fn a_command_needs_its_level_its_account_and_a_bounded_weight() {
    let mut group = Group::new();
    let rows = group.replica.rows();
    let of_bob = ChangeCollections {
        account: BOB,
        ..change([create_book("work")])
    };
    assert_eq!(group.replica.apply(of_bob, None), Err(Rejection::NoSuchAccount));
    for heavy in [
        change(numbered(DEFAULT, 0..OPERATIONS_PER_COMMAND + 1)),
        change(vec![put(DEFAULT, "a", "text"); 101]),
        change(vec![create_book("work"); 21]),
        change([DeleteCollection(UNKNOWN, true), set_title(DEFAULT, "New")]),
    ] {
        assert_eq!(group.replica.apply(heavy, None), Err(Rejection::Malformed));
    }
    group.replica.level = Level::JMAP;
    let too_early = group.replica.apply(change([create_book("work")]), None);
    assert_eq!(too_early, Err(Rejection::Malformed));
    assert!(group.replica.rows() == rows);
}

#[test]
fn a_condition_names_the_state_of_the_books_or_of_the_cards() {
    let mut group = Group::new();
    group.operate(put(DEFAULT, "a", "one"));
    let before = group.head();
    let conditional = |kind| ChangeCollections {
        condition: Some((kind, before.state(kind))),
        ..change([put(DEFAULT, "a", "two")])
    };
    group.create("work");
    let rows = group.replica.rows();
    assert_eq!(
        group.replica.apply(conditional(DataKind::Book), None),
        Err(Rejection::StateMismatch)
    );
    assert!(group.replica.rows() == rows);
    let changed = group.run(conditional(DataKind::Card));
    assert_eq!((changed.before.last.position, changed.after), (2, group.head()));
    assert_eq!(
        group.replica.apply(conditional(DataKind::Card), None),
        Err(Rejection::StateMismatch)
    );
}

#[test]
fn a_rejected_operation_does_not_stop_the_others() {
    let mut group = Group::new();
    let puts = [put(DEFAULT, "a", "1"), put(UNKNOWN, "b", "2"), put(DEFAULT, "c", "3")];
    assert_eq!(
        group.run(change(puts)).outcomes[1],
        CollectionOutcome::Rejected(NoSuchCollection)
    );
    assert_eq!(group.items().len(), 2);
    group.check();
}

#[test]
fn full_shelves_refuse_only_commands_that_add() {
    let uses_more_space = |command: ChangeCollections| AnyCommand::from(command).uses_more_space();
    assert!(uses_more_space(change([put(DEFAULT, "a", "text")])));
    assert!(uses_more_space(change([create_book("work")])));
    assert!(!uses_more_space(change([DeleteCollection(UNKNOWN, true)])));
}
