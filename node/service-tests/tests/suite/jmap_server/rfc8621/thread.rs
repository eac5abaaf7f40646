//! Threads (3).

use super::*;
use crate::jmap_server::client::start;

#[tokio::test]
async fn s3_every_email_has_a_thread_that_is_sorted_by_arrival_and_stable() {
    let (node, client) = start().await;
    let late = client.post("a", 9, json!({})).await;
    let early = client
        .post("a", 1, json!({"mailboxIds": {client.mailbox("sent").await: true}}))
        .await;
    let mut twins = [
        client.post("a", 5, json!({})).await,
        client.post("a", 5, json!({})).await,
    ];
    twins.sort();
    let alone = client.import("Subject: a\n\ntext\n", json!({})).await;
    for client in [&client, &Client::new(&node.services, 1).await] {
        for (email, members) in [
            (&late, json!([early, twins[0], twins[1], late])),
            (&alone, json!([alone])),
        ] {
            let id = text(&client.get("Email", email).await["threadId"]);
            assert_eq!(client.get("Thread", &id).await, json!({"id": id, "emailIds": members}));
        }
    }
}

#[tokio::test]
async fn s3_2_thread_changes_with_its_members_and_not_with_their_keywords() {
    let (_node, client) = start().await;
    let empty = client.state("Thread").await;
    let first = client.post("a", 1, json!({})).await;
    let id = text(&client.get("Email", &first).await["threadId"]);
    assert_has(
        &client.changes_since("Thread", &empty).await,
        json!({"created": [id], "updated": []}),
    );
    let state = client.state("Thread").await;
    client.update("Email", &first, json!({"keywords/$seen": true})).await;
    assert_eq!(client.state("Thread").await, state);
    let second = client.post("a", 2, json!({})).await;
    assert_has(
        &client.changes_since("Thread", &state).await,
        json!({"created": [], "updated": [id]}),
    );
    client.call("Email/set", json!({"destroy": [first, second]})).await;
    assert_has(
        &client.changes_since("Thread", &state).await,
        json!({"updated": [], "destroyed": [id]}),
    );
    assert_eq!(
        client.call("Thread/get", json!({"ids": [id]})).await["notFound"],
        json!([id])
    );
}

#[tokio::test]
async fn s3_emails_of_one_second_keep_the_order_of_their_arrival_when_they_move() {
    let node = node_testing::node_at_latest_level(1).await;
    let client = Client::new(&node.services, 1).await;
    let mut emails = Vec::new();
    for _ in 0..12 {
        emails.push(client.post("a", 5, json!({})).await);
    }
    let archived = json!({"mailboxIds": {client.mailbox("archive").await: true}});
    for email in emails.iter().rev().step_by(2) {
        client.update("Email", email, archived.clone()).await;
    }
    let thread = text(&client.get("Email", &emails[0]).await["threadId"]);
    assert_eq!(client.get("Thread", &thread).await["emailIds"], json!(emails));
    emails.reverse();
    let newest = json!({"property": "receivedAt", "isAscending": false});
    for sort in [json!([newest]), json!([{"property": "from"}, newest])] {
        assert_eq!(
            client.call("Email/query", json!({"sort": sort})).await["ids"],
            json!(emails)
        );
    }
}
