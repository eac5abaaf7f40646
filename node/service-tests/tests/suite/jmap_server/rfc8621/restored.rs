//! Folders that a restore has made: mailboxes that take nothing new (2), and whose emails may have present copies (4.1.1).

use mail_model::{GroupId, MailboxObjectId, SystemFlags, Uid};
use mailstore::command::StoreMode;
use mailstore::front::{DeletedFilter, RestoreFilter, RestoreMode, RestoreSpace};

use super::*;

async fn start() -> (TestNode, Client) {
    let node = node_testing::node_at_latest_level(1).await;
    let client = Client::new(&node.services, 1).await;
    (node, client)
}

struct Unlimited;

impl RestoreSpace for Unlimited {
    async fn reserve(&mut self, _: GroupId, _: u64) -> Result<(), String> {
        Ok(())
    }
}

impl Client {
    /// Restores the present inbox as `Restored/INBOX`. Returns the id of that mailbox, if JMAP shows it.
    async fn restore_inbox(&self, is_visible: bool) -> Option<String> {
        let filter = RestoreFilter {
            folders: vec![mail_model::MailboxName::new("INBOX").unwrap()],
            ..RestoreFilter::default()
        };
        let mode = RestoreMode::Beside {
            top: "Restored".to_owned(),
            lifetime_ms: 1_000_000,
            is_visible,
        };
        let account = &self.account;
        let selection = account.select_to_restore(account, &filter, &mode).await.unwrap();
        account
            .restore(account, &selection, &mut Unlimited, drop)
            .await
            .unwrap();
        let list = self.call("Mailbox/get", json!({"ids": null})).await["list"].clone();
        let found = list
            .as_array()
            .unwrap()
            .iter()
            .find(|mailbox| mailbox["name"] == "INBOX");
        found.map(|mailbox| text(&mailbox["id"]))
    }
}

#[tokio::test]
async fn s2_a_restored_folder_is_shown_as_in_imap_and_takes_nothing_new_until_it_is_renamed() {
    let (_node, client) = start().await;
    let old = client.post("lunch", 1, json!({})).await;
    assert_eq!(client.restore_inbox(false).await, None);
    let restored = client.restore_inbox(true).await.unwrap();
    let search = json!({"filter": {"inMailbox": restored, "subject": "lunch"}});
    assert_eq!(client.found("Email", search).await, json!([old]));
    let rights = client.get("Mailbox", &restored).await["myRights"].clone();
    assert_eq!([&rights["mayAddItems"], &rights["mayCreateChild"]], [false, false]);

    let new = client.post("b", 2, json!({})).await;
    let patch = json!({"mailboxIds": {&restored: true}});
    let refused = client.call("Email/set", json!({"update": {&new: patch}})).await;
    assert_eq!(refused["notUpdated"][&new]["type"], "forbidden");
    client
        .update("Mailbox", &restored, json!({"parentId": null, "name": "Kept"}))
        .await;
    client.update("Email", &new, patch).await;
    assert_eq!(client.get("Mailbox", &restored).await["myRights"]["mayAddItems"], true);
}

#[tokio::test]
async fn s4_1_1_a_restored_copy_changes_neither_the_keywords_nor_the_undelete_of_a_present_email() {
    let (_node, client) = start().await;
    let email = client
        .post("a", 1, json!({"keywords": {"$flagged": true, "old": true}}))
        .await;
    let (inbox, archive) = (client.mailbox("inbox").await, client.mailbox("archive").await);
    let restored = client.restore_inbox(true).await.unwrap();
    let present = MailboxObjectId::parse(client.user.account, &inbox).unwrap();
    let seen = SystemFlags::SEEN.into();
    let stored = client
        .account
        .store_flags(present, &[Uid::MIN], StoreMode::Replace, &seen)
        .await;
    stored.unwrap();
    assert_eq!(client.get("Email", &email).await["keywords"], json!({"$seen": true}));
    assert_eq!(client.counts_of(&inbox).await, [1, 0, 1, 0]);
    client
        .update(
            "Email",
            &email,
            json!({"mailboxIds": {&archive: true, &restored: true}}),
        )
        .await;
    assert_eq!(client.get("Email", &email).await["keywords"], json!({"$seen": true}));

    let state = client.state("Email").await;
    client
        .update("Email", &email, json!({format!("mailboxIds/{archive}"): null}))
        .await;
    assert_eq!(
        client.call("Email/changes", json!({"sinceState": state})).await["updated"],
        json!([email])
    );
    let deleted = client.account.select_deleted(&DeletedFilter::default()).await.unwrap();
    assert_eq!(deleted.amount().messages, 1);
}
