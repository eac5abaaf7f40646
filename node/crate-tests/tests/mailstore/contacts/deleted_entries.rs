//! An account remembers the checksums of the imported cards that were deleted (level 24).

use mail_model::Level;
use mail_model::limits::CARD_BYTES_MAX;
use mailstore::command::CollectionOperation::{DeleteCollection, UndoImport};
use mailstore::command::{CollectionOutcome, ItemCondition};
use mailstore::limits::{DELETED_COLLECTION_BYTES_PER_COMMAND, DELETED_ENTRIES_PER_ROW};
use mailstore::query::ListDeletedEntries;
use mailstore::tables::AccountTable;
use mailstore::testing::{ANN, Cluster, MailReplica, ONE};

use super::Group;
use super::builders::{DEFAULT, delete, imported, place, put, with_identities};
use super::front::run;

fn rows_after(group: &Group, after: Option<u8>) -> Vec<(u8, Vec<u64>)> {
    group
        .replica
        .run_query(ListDeletedEntries {
            account: ANN,
            after,
            kind: group.kind,
        })
        .unwrap()
}

#[test]
fn a_deletion_is_remembered_and_an_undo_is_not() {
    let mut group = Group::new();
    let work = group.create("work");
    for (book, name, identity) in [(DEFAULT, "a", 1), (DEFAULT, "b", 2), (work, "c", 257)] {
        group.operate(with_identities([identity], put(book, name, "text")));
    }
    group.operate(UndoImport(place(DEFAULT, "b"), ItemCondition::default()));
    assert_eq!(rows_after(&group, None), []);
    group.operate(delete(DEFAULT, "a"));
    group.operate(DeleteCollection(work, true));
    assert_eq!(rows_after(&group, None), [(1, vec![1, 257]), (6, vec![6])]);
    assert_eq!(rows_after(&group, Some(1)), [(6, vec![6])]);
    group.check();
}

#[test]
fn a_full_row_drops_its_oldest_checksums() {
    let (mut group, full) = (Group::new(), DELETED_ENTRIES_PER_ROW as u64);
    for numbers in [0..full, 0..1, full..full + 1] {
        group.operate(with_identities(
            numbers.map(|number| number << 8),
            put(DEFAULT, "a", "text"),
        ));
        group.operate(delete(DEFAULT, "a"));
    }
    let expected = (2..full).chain([0, full]).map(|number| number << 8);
    assert_eq!(rows_after(&group, None)[0].1, Vec::from_iter(expected));
}

#[test]
fn a_book_of_large_cards_is_deleted_in_steps() {
    let (mut group, vcard) = (Group::new(), "v".repeat(CARD_BYTES_MAX));
    let work = group.create("work");
    for number in 0..=DELETED_COLLECTION_BYTES_PER_COMMAND.div_ceil(CARD_BYTES_MAX as u64) {
        group.operate(put(work, &number.to_string(), &vcard));
    }
    assert_eq!(
        group.operate(DeleteCollection(work, true)),
        CollectionOutcome::Unfinished
    );
    assert_eq!(group.head().items, 1);
    assert_eq!(group.operate(DeleteCollection(work, true)), CollectionOutcome::Done);
}

#[tokio::test]
async fn below_the_level_nothing_new_is_stored() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    cluster.set_level(ONE, Level::CONTACTS);
    run(
        &ann,
        ["a", "b"].map(|name| with_identities([1], put(DEFAULT, name, "text"))),
    )
    .await;
    let stored = ann
        .books()
        .list_items(None, None, true)
        .await
        .unwrap()
        .remove(0)
        .data
        .unwrap();
    assert_eq!(
        Some(stored.origins),
        imported("old.csv", put(DEFAULT, "a", "text")).origins
    );
    run(
        &ann,
        [
            delete(DEFAULT, "a"),
            UndoImport(place(DEFAULT, "b"), ItemCondition::default()),
        ],
    )
    .await;
    let prefix = AccountTable::DeletedEntries.prefix();
    assert_eq!(cluster.replica(ONE, |replica| replica.count_rows(prefix)), 0);
}
