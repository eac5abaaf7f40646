//! Contacts. The default book is fixed, and `sharing` tests shared books.
//! The crate `jscontact` tests the conversion.

mod books;
mod cards;
mod export;
mod groups;
mod import;
mod media;
mod people;
mod query;

use mail_model::{CollectionId, ItemId};
use mailstore::command::{CollectionOperation, CollectionOutcome, ItemCondition, PutItem};
use mailstore::query::ItemRef;
use mailstore::record::ItemPlace;
use node_testing::{TestNode, node_at_contacts_level};
use serde_json::{Value, json};

use crate::jmap_server::client::Client;

const CONTACTS: &str = "urn:ietf:params:jmap:contacts";

/// A node with two accounts, and a client of the first.
async fn start() -> (TestNode, Client) {
    let node = node_at_contacts_level(2).await;
    let client = Client::new(&node.services, 1).await;
    (node, client)
}

fn default_book() -> String {
    CollectionId::default().to_string()
}

/// `card` in the default book.
fn in_default_book(mut card: Value) -> Value {
    card["addressBookIds"] = json!({default_book(): true});
    card
}

fn vcard(uid: &str, lines: &str) -> String {
    format!("BEGIN:VCARD\nVERSION:3.0\nUID:{uid}\n{lines}\nEND:VCARD\n").replace('\n', "\r\n")
}

/// What CardDAV makes of a PUT into the default book.
fn put_of(uid: &str, lines: &str) -> PutItem {
    let (book, name) = (CollectionId::default(), format!("{uid}.vcf"));
    PutItem::new(
        ItemPlace { collection: book, name },
        ItemCondition::default(),
        uid.to_owned(),
        vcard(uid, lines),
    )
}

/// Returns the id of the card.
async fn put(client: &Client, put: PutItem) -> String {
    match client
        .account
        .books()
        .run(CollectionOperation::PutItem(put.into()))
        .await
    {
        Ok(CollectionOutcome::Item(id, ..)) => id.to_string(),
        other => panic!("{other:?}"),
    }
}

/// The vCard that CardDAV serves.
async fn stored(client: &Client, id: &str) -> String {
    let card = [ItemRef::Id(ItemId::parse(id).unwrap())];
    let mut cards = client.account.books().get_items(&card, true).await.unwrap();
    cards.remove(0).unwrap().data.unwrap().text
}

/// The SetError for a new object.
async fn not_created(client: &Client, kind: &str, object: Value) -> Value {
    let response = client
        .call(&format!("{kind}/set"), json!({"create": {"k": object}}))
        .await;
    response["notCreated"]["k"].clone()
}
