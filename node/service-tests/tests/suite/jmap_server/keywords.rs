//! The extension `Keyword/list`. `sharing/rights.rs` shows that it covers only the mailboxes that the user may read.

use jmap_server::LoginCredential;
use serde_json::{Value, json};

use crate::jmap_server::client::{Client, start};

/// Each keyword with its emails and its unread ones.
async fn counts(client: &Client, arguments: Value) -> Value {
    let response = client.call("Keyword/list", arguments).await;
    assert_eq!(response["state"], client.state("Email").await);
    let list = response["list"].as_array().unwrap().iter();
    list.map(|it| json!([it["keyword"], it["totalEmails"], it["unreadEmails"]]))
        .collect()
}

#[tokio::test]
async fn each_keyword_in_use_is_listed_and_counts_an_email_once() {
    let (_node, mut client) = start().await;
    client.user.credential = LoginCredential::AppPassword(1);
    assert_eq!(counts(&client, json!({})).await, json!([]));
    let (inbox, archive) = (client.mailbox("inbox").await, client.mailbox("archive").await);
    let trash = client.mailbox("trash").await;
    let mut ids = Vec::new();
    for (number, (mailboxes, keywords)) in [
        (json!({&inbox: true, &archive: true}), json!({"work": true})),
        (
            json!({&archive: true}),
            json!({"tax": true, "work": true, "$seen": true}),
        ),
        (json!({&trash: true}), json!({"work": true, "old": true})),
    ]
    .into_iter()
    .enumerate()
    {
        let properties = json!({"mailboxIds": mailboxes, "keywords": keywords});
        ids.push(client.import(&format!("Subject: {number}\n\ntext\n"), properties).await);
    }
    let all = json!([["old", 1, 1], ["tax", 1, 0], ["work", 3, 2]]);
    assert_eq!(counts(&client, json!({})).await, all);
    let outside_trash = json!([["old", 0, 0], ["tax", 1, 0], ["work", 2, 1]]);
    assert_eq!(
        counts(&client, json!({"inMailboxOtherThan": [trash]})).await,
        outside_trash
    );

    client.update("Email", &ids[1], json!({"keywords/tax": null})).await;
    client.call("Email/set", json!({"destroy": [ids[2]]})).await;
    assert_eq!(counts(&client, json!({})).await, json!([["work", 2, 1]]));
}
