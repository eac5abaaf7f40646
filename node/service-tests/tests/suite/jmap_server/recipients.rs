//! The extension `Recipient/suggest`. `sharing/rights.rs` shows that no share reaches it.

use jmap_server::LoginCredential;
use jmap_server::limits::{JMAP_SUGGESTION_TEXT_BYTES_MAX, JMAP_SUGGESTIONS_MAX};
use mail_model::{MailboxName, SystemFlags, Uid};
use mailstore::command::StoreMode;
use mailstore::front::Freshness;
use mailstore::limits::DETAILS_PER_QUERY;
use node_testing::OtherNode;
use serde_json::{Value, json};

use crate::jmap_server::client::{Client, start, text};

/// Stores a message with these header fields, and returns its id.
async fn store(client: &Client, mailbox: &str, fields: &str) -> String {
    let message = format!("From: user1@demo.test\n{fields}\n\ntext\n");
    client.import(&message, json!({"mailboxIds": {mailbox: true}})).await
}

async fn suggestions(client: &Client, typed: &str) -> Value {
    client.call("Recipient/suggest", json!({"text": typed})).await["list"].clone()
}

async fn addresses(client: &Client, typed: &str) -> Vec<String> {
    let list = suggestions(client, typed).await;
    list.as_array().unwrap().iter().map(|it| text(&it["email"])).collect()
}

#[tokio::test]
async fn names_and_addresses_of_to_cc_and_bcc_are_found_without_case_and_accents() {
    let (_node, mut client) = start().await;
    (client.user.credential, client.user.may_use_contacts) = (LoginCredential::AppPassword(1), false);
    let fields = "To: =?utf-8?q?Hans_M=C3=BCller?= <hm@a.test>, Board: olga.petrova@b.test;, nobody\n\
        Cc: \"'lee@c.test'\" <lee@c.test>, \u{5c71}\u{7530}\u{592a}\u{90ce} <ty@d.test>, HM@a.test\n\
        Bcc: \"Schmuller, Eva\" <eva@a.test>\nReply-To: reply@a.test\nDate: Thu, 2 Jan 2020 03:04:05 +0000";
    store(&client, &client.mailbox("sent").await, fields).await;
    store(&client, &client.mailbox("inbox").await, "To: stranger@a.test").await;
    let hans =
        json!({"name": "Hans M\u{fc}ller", "email": "hm@a.test", "count": 1, "lastSentAt": "2020-01-02T03:04:05Z"});
    assert_eq!(suggestions(&client, "hans").await, json!([hans]));
    assert_eq!(suggestions(&client, "lee").await[0]["name"], Value::Null);
    assert_eq!(addresses(&client, "").await.len(), 5);
    for (typed, expected) in [
        ("muller", &["hm@a.test", "eva@a.test"][..]),
        ("M\u{dc}LL han", &["hm@a.test"]),
        ("\"Schmuller, Eva\" <eva@", &["eva@a.test"]),
        ("petr", &["olga.petrova@b.test"]),
        ("@b.te", &["olga.petrova@b.test"]),
        ("\u{592a}\u{90ce}", &["ty@d.test"]),
        ("board", &[]),
        ("nobody", &[]),
        ("reply", &[]),
        ("stranger", &[]),
    ] {
        assert_eq!(addresses(&client, typed).await, expected, "{typed}");
    }
}

#[tokio::test]
async fn frequent_and_recent_recipients_come_first_under_their_newest_name() {
    let (_node, client) = start().await;
    let sent = client.mailbox("sent").await;
    for (day, year, to) in [
        (1, 2010, "a@old.test"),
        (2, 2010, "a@old.test"),
        (3, 2010, "a@old.test"),
        (1, 2020, "Ann Roe <a@often.test>"),
        (2, 2020, "Ann Lee <a@often.test>"),
        (3, 2020, "a@often.test"),
        (9, 2020, "a@once.test"),
    ] {
        store(
            &client,
            &sent,
            &format!("To: {to}\nDate: {day} Jan {year} 00:00:00 +0000"),
        )
        .await;
    }
    assert_eq!(
        addresses(&client, "a").await,
        ["a@often.test", "a@once.test", "a@old.test"]
    );
    for (typed, name) in [("a", "Ann Lee"), ("roe", "Ann Roe")] {
        let best = suggestions(&client, typed).await[0].clone();
        assert_eq!(json!([best["name"], best["count"]]), json!([name, 3]));
    }
}

#[tokio::test]
async fn suggestions_follow_all_sent_folders_at_once_and_at_every_node() {
    let (node, client) = start().await;
    let other_node = OtherNode::sharing_groups_with(&node);
    let (writer, sent) = (Client::new(&other_node.services, 1).await, client.mailbox("sent").await);
    let sorted = async || {
        let mut all = addresses(&client, "").await;
        all.sort_unstable();
        all.join(" ")
    };
    assert_eq!(sorted().await, "");
    store(&writer, &sent, "To: a@a.test").await;
    assert_eq!(sorted().await, "a@a.test");
    let mistyped = store(&writer, &sent, "To: b@a.test").await;
    let imported = writer.create("Mailbox", json!({"name": "Sent Items"})).await;
    let year = writer
        .create("Mailbox", json!({"name": "2020", "parentId": sent}))
        .await;
    store(&writer, &imported, "To: c@a.test").await;
    store(&writer, &year, "To: d@a.test").await;
    assert_eq!(sorted().await, "a@a.test b@a.test c@a.test d@a.test");

    let mut neighbour = Client::new(&node.services, 2).await;
    neighbour.jmap = client.jmap.clone();
    assert_eq!(suggestions(&neighbour, "").await, json!([]));

    writer.call("Email/set", json!({"destroy": [mistyped]})).await;
    writer.update("Mailbox", &imported, json!({"name": "Other"})).await;
    assert_eq!(sorted().await, "a@a.test d@a.test");
    let (account, deleted) = (&writer.account, SystemFlags::DELETED.into());
    let folder = account.mailbox(MailboxName::new("Sent").unwrap(), Freshness::Latest);
    let folder = folder.await.unwrap().info.id;
    account
        .store_flags(folder, &[Uid::MIN], StoreMode::Add, &deleted)
        .await
        .unwrap();
    assert_eq!(sorted().await, "d@a.test");
}

#[tokio::test]
async fn a_hidden_address_is_not_suggested() {
    let (_node, client) = start().await;
    store(&client, &client.mailbox("sent").await, "To: Ann@a.tset, ann@a.test").await;
    client
        .update("Preference", "hidden-recipients", json!({"value/ANN@a.tset": true}))
        .await;
    assert_eq!(addresses(&client, "ann").await, ["ann@a.test"]);
    client
        .update("Preference", "hidden-recipients", json!({"value/ANN@a.tset": null}))
        .await;
    assert_eq!(addresses(&client, "ann").await, ["ann@a.test", "Ann@a.tset"]);
}

#[tokio::test]
async fn every_message_of_a_large_folder_counts_and_the_response_is_bounded() {
    let (_node, client) = start().await;
    let to = Vec::from_iter((0..=JMAP_SUGGESTIONS_MAX).map(|number| format!("{number}@a.test")));
    store(
        &client,
        &client.mailbox("sent").await,
        &format!("To: {}", to.join(",\n ")),
    )
    .await;
    let sent = client
        .account
        .mailbox(MailboxName::new("Sent").unwrap(), Freshness::Latest);
    let (sent, mut count) = (sent.await.unwrap().info.id, 1_u32);
    while count as usize <= 4 * DETAILS_PER_QUERY {
        let all = Vec::from_iter((1..=count).filter_map(Uid::new));
        client.account.copy(sent, &all, sent).await.unwrap();
        count *= 2;
    }
    assert_eq!(suggestions(&client, "").await[0]["count"], count);
    for (limit, expected) in [(3, 3), (1_000, JMAP_SUGGESTIONS_MAX)] {
        let response = client.call("Recipient/suggest", json!({"limit": limit})).await;
        assert_eq!(response["list"].as_array().unwrap().len(), expected);
    }
    let long = json!({"text": "a".repeat(JMAP_SUGGESTION_TEXT_BYTES_MAX + 1)});
    assert_eq!(client.error("Recipient/suggest", long).await, "invalidArguments");
}
