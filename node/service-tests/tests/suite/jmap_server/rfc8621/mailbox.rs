//! The Mailbox object, `Mailbox/get` and `Mailbox/changes` (2 to 2.2).

use super::*;
use crate::jmap_server::client::start;

#[tokio::test]
async fn s2_1_get_returns_all_mailboxes_with_all_properties_and_distinct_roles() {
    let (_node, client) = start().await;
    let list = client.call("Mailbox/get", json!({"ids": null})).await["list"].clone();
    let roles = Value::from_iter(list.as_array().unwrap().iter().map(|it| it["role"].clone()));
    assert_set(&roles, &["inbox", "drafts", "sent", "junk", "trash", "archive"]);
    let id = client.mailbox("inbox").await;
    let expected = json!({
        "id": id, "name": "Inbox", "parentId": null, "role": "inbox", "sortOrder": 0, "isSubscribed": true,
        "totalEmails": 0, "unreadEmails": 0, "totalThreads": 0, "unreadThreads": 0,
        "myRights": {
            "mayReadItems": true, "mayAddItems": true, "mayRemoveItems": true, "maySetSeen": true, "maySetKeywords": true,
            "mayCreateChild": true, "mayRename": false, "mayDelete": false, "maySubmit": false,
        },
    });
    assert_eq!(client.get("Mailbox", &id).await, expected);
}

#[tokio::test]
async fn s2_unread_emails_are_neither_seen_nor_drafts() {
    let (_node, client) = start().await;
    client.post("a", 1, json!({})).await;
    client.post("a", 2, json!({"keywords": {"$flagged": true}})).await;
    client.post("b", 3, json!({"keywords": {"$seen": true}})).await;
    client.post("c", 4, json!({"keywords": {"$draft": true}})).await;
    assert_eq!(client.counts_of(&client.mailbox("inbox").await).await, [4, 2, 3, 1]);
}

#[tokio::test]
async fn s2_thread_is_unread_in_all_its_mailboxes_except_across_the_trash() {
    let (node, client) = start().await;
    let (inbox, archive) = (client.mailbox("inbox").await, client.mailbox("archive").await);
    let trash = client.mailbox("trash").await;
    let seen = client.post("a", 1, json!({"keywords": {"$seen": true}})).await;
    let unread = client.post("a", 2, json!({"mailboxIds": {&archive: true}})).await;
    assert_eq!(client.counts_of(&inbox).await, [1, 0, 1, 1]);

    client
        .update("Email", &unread, json!({"mailboxIds": {&trash: true}}))
        .await;
    assert_eq!(client.counts_of(&inbox).await, [1, 0, 1, 0]);
    assert_eq!(client.counts_of(&trash).await, [1, 1, 1, 1]);

    client
        .update("Email", &unread, json!({"mailboxIds": {&trash: true, &archive: true}}))
        .await;
    assert_eq!(client.counts_of(&inbox).await, [1, 0, 1, 1]);

    client
        .update("Email", &unread, json!({"mailboxIds": {&archive: true}}))
        .await;
    client
        .update("Email", &seen, json!({"mailboxIds": {&trash: true}}))
        .await;
    for client in [&client, &Client::new(&node.services, 1).await] {
        assert_eq!(client.counts_of(&inbox).await, [0; 4]);
        assert_eq!(client.counts_of(&trash).await, [1, 0, 1, 0]);
        assert_eq!(client.counts_of(&archive).await, [1, 1, 1, 1]);
    }
}

#[tokio::test]
async fn s2_2_updated_properties_is_null_unless_only_counts_have_changed() {
    let (_node, client) = start().await;
    let (inbox, other) = (client.mailbox("inbox").await, client.new_mailbox("Other", None).await);
    client.post("a", 1, json!({"keywords": {"$seen": true}})).await;
    let unread = client.post("a", 2, json!({"mailboxIds": {&other: true}})).await;
    let state = client.state("Mailbox").await;
    client
        .update("Email", &unread, json!({"keywords/$flagged": true}))
        .await;
    assert_eq!(client.state("Mailbox").await, state);

    client.update("Email", &unread, json!({"keywords/$seen": true})).await;
    let changes = client.changes_since("Mailbox", &state).await;
    assert_set(&changes["updated"], &[&inbox, &other]);
    assert_set(
        &changes["updatedProperties"],
        &["totalEmails", "unreadEmails", "totalThreads", "unreadThreads"],
    );

    client.update("Mailbox", &other, json!({"sortOrder": 3})).await;
    assert_has(
        &client.changes_since("Mailbox", &state).await,
        json!({"updatedProperties": null}),
    );
}

#[tokio::test]
async fn s2_2_another_trash_changes_the_counts_of_other_mailboxes() {
    let (_node, client) = start().await;
    let (inbox, trash) = (client.mailbox("inbox").await, client.mailbox("trash").await);
    let bin = client.new_mailbox("Old things", None).await;
    client.post("a", 1, json!({"keywords": {"$seen": true}})).await;
    client.post("a", 2, json!({"mailboxIds": {&bin: true}})).await;
    let state = client.state("Mailbox").await;
    client
        .call(
            "Mailbox/set",
            json!({"update": {&bin: {"role": "trash"}, &trash: {"role": null}}}),
        )
        .await;
    assert_eq!(client.counts_of(&inbox).await, [1, 0, 1, 0]);
    assert!(strings(&client.changes_since("Mailbox", &state).await["updated"]).contains(&inbox));
}
