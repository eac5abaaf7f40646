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

use mail_model::{BookId, CardId};
use mailstore::command::{CardCondition, ContactOperation, ContactOutcome, PutCard};
use mailstore::query::CardRef;
use mailstore::record::CardPlace;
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
    BookId::default().to_string()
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
fn put_of(uid: &str, lines: &str) -> PutCard {
    let (book, name) = (BookId::default(), format!("{uid}.vcf"));
    PutCard::new(
        CardPlace { book, name },
        CardCondition::default(),
        uid.to_owned(),
        vcard(uid, lines),
    )
}

/// Returns the id of the card.
async fn put(client: &Client, put: PutCard) -> String {
    match client
        .account
        .run_contact_operation(ContactOperation::PutCard(put.into()))
        .await
    {
        Ok(ContactOutcome::Card(id, ..)) => id.to_string(),
        other => panic!("{other:?}"),
    }
}

/// The vCard that CardDAV serves.
async fn stored(client: &Client, id: &str) -> String {
    let card = [CardRef::Id(CardId::parse(id).unwrap())];
    let mut cards = client.account.get_cards(&card, true).await.unwrap();
    cards.remove(0).unwrap().data.unwrap().vcard
}

/// The SetError for a new object.
async fn not_created(client: &Client, kind: &str, object: Value) -> Value {
    let response = client
        .call(&format!("{kind}/set"), json!({"create": {"k": object}}))
        .await;
    response["notCreated"]["k"].clone()
}
