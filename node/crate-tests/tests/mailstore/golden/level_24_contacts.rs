//! Scripts of level 24: the entries of deleted cards, and the dead properties of books.

use mailstore::command::CollectionOperation::{CreateCollection, DeleteCollection, UndoImport, UpdateCollection};
use mailstore::command::{CollectionOutcome, CollectionRejection, CollectionUpdate, ItemCondition};
use mailstore::limits::{COLLECTION_PROPERTIES_BYTES_MAX, DELETED_ENTRIES_PER_ROW};
use mailstore::record::CollectionSettings;
use mailstore::testing::ANN;

use super::Script;
use super::builders::ensure;
use super::log::Machine::Mail;
use super::recorder::Recorder;
use crate::contacts::builders::{DEFAULT, change, delete, imported, place, put, with_identities};

pub(super) const SCRIPTS: &[Script] = &[("level-24/mail-contacts", Mail, contacts)];

fn contacts(log: &mut Recorder) {
    log.expect_ok(ensure(ANN, None));
    let mut settings = CollectionSettings::new("work".to_owned(), "Work".to_owned());
    settings.properties = Some([("{x}a".to_owned(), "<a/>".to_owned())].into());
    let CollectionOutcome::Collection(work) = log.expect_ok(change([CreateCollection(settings)])).outcomes.remove(0)
    else {
        panic!("no book");
    };
    for (name, bytes, expected) in [
        ("{x}b", Some(1), CollectionOutcome::Done),
        (
            "{x}c",
            Some(COLLECTION_PROPERTIES_BYTES_MAX),
            CollectionOutcome::Rejected(CollectionRejection::TooLarge),
        ),
        ("{x}a", None, CollectionOutcome::Done),
        ("{x}b", None, CollectionOutcome::Done),
    ] {
        let update = CollectionUpdate {
            properties: Some([(name.to_owned(), bytes.map(|bytes| "x".repeat(bytes)))].into()),
            ..CollectionUpdate::default()
        };
        assert_eq!(
            log.expect_ok(change([UpdateCollection(work, update)])).outcomes,
            [expected]
        );
    }

    log.describe("deletions are remembered, in a row that overflows; an undo is not");
    let full_row = (0..DELETED_ENTRIES_PER_ROW as u64).map(|number| number << 8);
    log.expect_ok(change([
        with_identities([1], put(DEFAULT, "a", "one")),
        imported("old.csv", put(DEFAULT, "b", "two")),
        with_identities(full_row, put(DEFAULT, "c", "three")),
        with_identities([0, 1 << 40], put(work, "d", "four")),
    ]));
    log.expect_ok(change([UndoImport(place(DEFAULT, "a"), ItemCondition::default())]));
    log.expect_ok(change([delete(DEFAULT, "b"), delete(DEFAULT, "c")]));
    log.expect_ok(change([DeleteCollection(work, true)]));
}
