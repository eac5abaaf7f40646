//! Emails whose messages IMAP has copied, flagged or marked as deleted (1.6, 4.1.1).

use mail_model::{FlagSet, Keyword, MailboxId, MailboxObjectId, SystemFlags, Uid};
use mailstore::command::StoreMode;

use super::*;
use crate::jmap_server::client::start;

/// An email in the inbox, which IMAP has copied to the archive. Both copies have UID 1.
struct Copies {
    client: Client,
    email: String,
    inbox: String,
    archive: String,
}

impl Copies {
    async fn new(client: Client) -> Self {
        let (inbox, archive) = (client.mailbox("inbox").await, client.mailbox("archive").await);
        let email = client.post("a", 1, json!({})).await;
        let copies = Self {
            client,
            email,
            inbox,
            archive,
        };
        let (from, to) = (copies.id_of(&copies.inbox), copies.id_of(&copies.archive));
        copies.client.account.copy(from, &[Uid::MIN], to).await.unwrap();
        copies
    }

    fn id_of(&self, mailbox: &str) -> MailboxId {
        MailboxObjectId::parse(self.client.user.account, mailbox).unwrap()
    }

    async fn store(&self, mailbox: &str, system: SystemFlags, keywords: &[&str]) {
        let mut flags = FlagSet::from(system);
        for keyword in keywords {
            flags.add_keyword(Keyword::new(keyword).unwrap());
        }
        let stored = self
            .client
            .account
            .store_flags(self.id_of(mailbox), &[Uid::MIN], StoreMode::Replace, &flags)
            .await;
        stored.unwrap();
    }

    /// The system flags of the message with UID 1; `None` if it is expunged.
    async fn flags_in(&self, mailbox: &str) -> Option<SystemFlags> {
        let (mut details, _) = self
            .client
            .account
            .details(self.id_of(mailbox), &[Uid::MIN], false)
            .await
            .unwrap();
        Some(details.pop().filter(|it| !it.summary.expunged)?.summary.hot.flags)
    }

    async fn object(&self) -> Value {
        self.client.get("Email", &self.email).await
    }
}

#[tokio::test]
async fn s1_6_copies_are_one_email_with_the_ids_of_objectid() {
    let (_node, client) = start().await;
    let copies = Copies::new(client).await;
    let (details, _) = copies
        .client
        .account
        .details(copies.id_of(&copies.archive), &[Uid::MIN], false)
        .await
        .unwrap();
    let expected = json!({
        "id": details[0].cold.email.to_string(),
        "threadId": details[0].cold.thread.to_string(),
        "mailboxIds": {&copies.inbox: true, &copies.archive: true},
    });
    assert_has(&copies.object().await, expected);
    assert_eq!(copies.client.found("Email", json!({})).await, json!([copies.email]));
}

#[tokio::test]
async fn s4_1_1_keywords_of_copies_are_merged_in_lower_case_and_a_change_writes_all() {
    let (_node, client) = start().await;
    let copies = Copies::new(client).await;
    copies
        .store(&copies.inbox, SystemFlags::SEEN | SystemFlags::FLAGGED, &["Work"])
        .await;
    copies
        .store(&copies.archive, SystemFlags::ANSWERED, &["$Forwarded", "WORK"])
        .await;
    let keywords = json!({"$flagged": true, "$answered": true, "work": true, "$forwarded": true});
    assert_eq!(copies.object().await["keywords"], keywords);
    assert_eq!(copies.client.counts_of(&copies.inbox).await, [1; 4]);

    let patch = json!({"keywords/$seen": true, "keywords/work": null, "keywords/$answered": null});
    copies.client.update("Email", &copies.email, patch).await;
    assert_eq!(copies.flags_in(&copies.archive).await, Some(SystemFlags::SEEN));
    let keywords = json!({"$seen": true, "$flagged": true, "$forwarded": true});
    assert_eq!(copies.object().await["keywords"], keywords);

    copies
        .client
        .update(
            "Email",
            &copies.email,
            json!({format!("mailboxIds/{}", copies.inbox): null}),
        )
        .await;
    assert_eq!(copies.flags_in(&copies.inbox).await, None);
    assert_eq!(copies.object().await["keywords"], keywords);
}

#[tokio::test]
async fn s4_1_1_message_with_deleted_is_neither_visible_nor_counted_nor_changed() {
    let (_node, client) = start().await;
    let copies = Copies::new(client).await;
    let (client, email) = (&copies.client, &copies.email);
    copies
        .store(&copies.inbox, SystemFlags::DELETED | SystemFlags::FLAGGED, &[])
        .await;
    assert_has(
        &copies.object().await,
        json!({"mailboxIds": {&copies.archive: true}, "keywords": {}}),
    );
    assert_eq!(client.counts_of(&copies.inbox).await, [0; 4]);

    let state = client.state("Email").await;
    assert!(client.try_destroy("Email", email).await.is_null());
    assert!(copies.object().await.is_null());
    assert_eq!(client.found("Email", json!({"filter": {"text": "a"}})).await, json!([]));
    assert_eq!(
        client
            .update_error("Email", email, json!({"keywords/$seen": true}))
            .await["type"],
        "notFound"
    );
    assert_eq!(client.changes_since("Email", &state).await["destroyed"], json!([email]));
    assert_eq!(
        copies.flags_in(&copies.inbox).await,
        Some(SystemFlags::DELETED | SystemFlags::FLAGGED)
    );

    let state = client.state("Email").await;
    copies.store(&copies.inbox, SystemFlags::NONE, &[]).await;
    assert_eq!(client.changes_since("Email", &state).await["created"], json!([email]));
}

#[tokio::test]
async fn s4_1_1_two_copies_in_one_mailbox_count_once_and_leave_together() {
    let (_node, client) = start().await;
    let copies = Copies::new(client).await;
    let (client, inbox) = (&copies.client, copies.id_of(&copies.inbox));
    client.account.copy(inbox, &[Uid::MIN], inbox).await.unwrap();
    assert_eq!(client.counts_of(&copies.inbox).await, [1; 4]);
    client
        .update("Email", &copies.email, json!({"mailboxIds": {&copies.archive: true}}))
        .await;
    assert_eq!(client.counts_of(&copies.inbox).await, [0; 4]);
    assert_eq!(client.counts_of(&copies.archive).await, [1; 4]);
}
