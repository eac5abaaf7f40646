//! Commands and operations on Ann's address books.

use mail_model::CollectionKind::Books;
use mail_model::{CollectionId, ImportUndo, ItemOrigin};
use mailstore::command::{ChangeCollections, CollectionOperation, CollectionUpdate, ItemCondition, PutItem};
use mailstore::key::collections::Home;
use mailstore::record::{CollectionSettings, ItemPlace};
use mailstore::testing::ANN;

/// Gives the keys of their rows.
pub(crate) const BOOKS: Home = Home::new(ANN, Books);
/// The book that every account has.
pub(crate) const DEFAULT: CollectionId = CollectionId([0; 16]);
/// A book that does not exist.
pub(crate) const UNKNOWN: CollectionId = CollectionId([9; 16]);

pub(crate) fn change(operations: impl IntoIterator<Item = impl Into<CollectionOperation>>) -> ChangeCollections {
    ChangeCollections {
        account: ANN,
        condition: None,
        retains_deleted: true,
        operations: operations.into_iter().map(Into::into).collect(),
        kind: Books,
        worker: None,
        is_atomic: false,
    }
}

pub(crate) fn place(book: CollectionId, name: &str) -> ItemPlace {
    let name = name.to_owned();
    ItemPlace { collection: book, name }
}

/// Stores a card unconditionally. Its UID is its name.
pub(crate) fn put(book: CollectionId, name: &str, vcard: &str) -> PutItem {
    PutItem::new(
        place(book, name),
        ItemCondition::default(),
        name.to_owned(),
        vcard.to_owned(),
    )
}

/// New cards with numbers as their names.
pub(crate) fn numbered(book: CollectionId, numbers: std::ops::Range<usize>) -> impl Iterator<Item = PutItem> {
    numbers.map(move |number| PutItem {
        condition: ItemCondition::absent(),
        ..put(book, &number.to_string(), "text")
    })
}

pub(crate) fn with_uid(uid: &str, put: PutItem) -> PutItem {
    let uid = uid.to_owned();
    PutItem { uid, ..put }
}

/// Moves a card whose UID is its old name.
pub(crate) fn move_card(from: ItemPlace, to: ItemPlace, vcard: &str) -> PutItem {
    PutItem {
        moved_from: Some(from.clone()),
        ..PutItem::new(to, ItemCondition::default(), from.name, vcard.to_owned())
    }
}

pub(crate) fn imported(file: &str, put: PutItem) -> PutItem {
    let origin = ItemOrigin {
        import_ms: 5,
        source: "IMP".to_owned(),
        file: file.to_owned(),
        entries: vec![6],
        result: 7,
        undo: ImportUndo::Delete,
        identities: None,
    };
    let origins = Some(vec![origin]);
    PutItem { origins, ..put }
}

/// An imported card whose origin has the entry 6, and these identities.
pub(crate) fn with_identities(identities: impl IntoIterator<Item = u64>, put: PutItem) -> PutItem {
    let mut put = imported("old.csv", put);
    put.origins.as_mut().unwrap()[0].identities = Some(identities.into_iter().collect());
    put
}

pub(crate) fn delete(book: CollectionId, name: &str) -> CollectionOperation {
    CollectionOperation::DeleteItem(place(book, name), ItemCondition::default())
}

pub(crate) fn create_book(name: &str) -> CollectionOperation {
    CollectionOperation::CreateCollection(CollectionSettings::new(name.to_owned(), "Title".to_owned()))
}

pub(crate) fn set_title(book: CollectionId, title: &str) -> CollectionOperation {
    let update = CollectionUpdate {
        title: Some(title.to_owned()),
        ..CollectionUpdate::default()
    };
    CollectionOperation::UpdateCollection(book, update)
}
