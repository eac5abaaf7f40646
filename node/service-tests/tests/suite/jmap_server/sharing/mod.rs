//! Shared accounts, mailboxes and address books (RFC 9670).

mod accounts;
mod calendars;
mod hidden;
mod managers;
mod principals;
mod rights;
mod sending;
mod share_with;

use std::sync::Arc;
use std::time::Duration;

use cluster_directory::RemoveShare;
use cluster_directory::testing::set_share;
use jmap_server::EventSource;
use mail_model::{Grantee, Rights, SendRight};
use node_testing::{TestNode, TestServices, node_at_latest_level};
use serde_json::{Value, json};

use crate::jmap_server::client::{Client, text};
use crate::jmap_server::raw::{listen, next_event, session};

/// Three people at one node, which has one cache for all of them.
struct Office {
    services: Arc<TestServices>,
    owner: Client,
    /// The reader in the own account.
    person: Client,
    /// The reader in the owner's account.
    reader: Client,
    third: Client,
}

async fn start() -> (TestNode, Office) {
    let node = node_at_latest_level(3).await;
    let office = Office::new(&node.services).await;
    (node, office)
}

impl Office {
    async fn new(services: &Arc<TestServices>) -> Self {
        let owner = Client::new(services, 1).await;
        let (mut person, mut third) = (Client::new(services, 2).await, Client::new(services, 3).await);
        (person.jmap, third.jmap) = (owner.jmap.clone(), owner.jmap.clone());
        Self {
            services: services.clone(),
            reader: person.in_account_of(&owner),
            owner,
            person,
            third,
        }
    }

    /// Shares the owner's whole account with the reader.
    async fn share(&self, rights: Rights, send: SendRight) {
        let command = set_share(
            self.owner.user.account,
            Grantee::Account(self.person.user.account),
            rights,
            send,
        );
        self.services.directory.change(command).await.unwrap();
    }

    async fn end_share(&self) {
        let command = RemoveShare {
            owner: self.owner.user.account,
            grantee: Grantee::Account(self.person.user.account),
            keeps_rights: false,
        };
        self.services.directory.change(command).await.unwrap();
    }

    /// A new folder of the owner that the reader may read.
    async fn readable_folder(&self, name: &str) -> String {
        let folder = new_folder(&self.owner, name).await;
        grant(
            &self.owner,
            "Mailbox",
            &folder,
            &self.person,
            json!({"mayReadItems": true}),
        )
        .await;
        folder
    }
}

pub(super) async fn new_folder(client: &Client, name: &str) -> String {
    client.create("Mailbox", json!({"name": name})).await
}

/// Sets or removes the entry of `grantee` in a `shareWith`.
pub(super) async fn grant(client: &Client, kind: &str, id: &str, grantee: &Client, rights: Value) {
    let path = format!("shareWith/{}", grantee.user.account_id());
    client.update(kind, id, json!({path: rights})).await;
}

/// Imports a message of the owner to the third person. Messages with one topic form a thread.
pub(super) async fn post_to(client: &Client, mailbox: &str, topic: &str) -> String {
    let (reference, unique) = (topic.replace(' ', "-"), mailstore::DeliveryId::random());
    let message = format!(
        "From: user1@demo.test\nTo: user3@demo.test\nMessage-ID: <{unique}@a.test>\nReferences: <{reference}@a.test>\n\
         Subject: {topic}\n\nthe text of {topic}\n"
    );
    client.import(&message, json!({"mailboxIds": {mailbox: true}})).await
}

async fn add_card(client: &Client, book: &str, name: &str) -> String {
    let card = json!({"addressBookIds": {book: true}, "name": {"full": name}});
    client.create("ContactCard", card).await
}

/// The `changed` of the next event. The timeout only ends a test that hangs.
async fn next_change(source: &mut EventSource) -> Value {
    let event = tokio::time::timeout(Duration::from_mins(1), Box::pin(next_event(source))).await;
    event.expect("an event comes").data["changed"].clone()
}

fn keys(object: &Value) -> Vec<&str> {
    let mut keys = Vec::from_iter(object.as_object().into_iter().flatten().map(|(key, _)| key.as_str()));
    keys.sort_unstable();
    keys
}
