//! `Email/import` (4.8).

use super::*;
use crate::jmap_server::client::start;

#[tokio::test]
async fn s4_8_message_with_utf8_in_its_header_is_stored_as_it_is() {
    let (_node, client) = start().await;
    let message = "From: J\u{f8}rn <j\u{f8}rn@d\u{f8}mi.test>\r\nSubject: bl\u{e5}b\u{e6}r\r\n\r\ntext\n";
    let (inbox, state) = (client.mailbox("inbox").await, client.state("Email").await);
    let new = json!({"blobId": client.upload(message.as_bytes()).await, "mailboxIds": {inbox: true}});
    let response = client
        .call("Email/import", json!({"ifInState": state, "emails": {"new": new}}))
        .await;
    assert_has(
        &response,
        json!({"oldState": state, "newState": client.state("Email").await, "notCreated": null}),
    );
    let created = &response["created"]["new"];
    assert_eq!(created["size"], message.len());
    assert_eq!(
        client.download(&text(&created["blobId"])).await.unwrap(),
        message.as_bytes()
    );
    let from = json!([{"name": "J\u{f8}rn", "email": "j\u{f8}rn@d\u{f8}mi.test"}]);
    let expected =
        json!({"from": from, "subject": "bl\u{e5}b\u{e6}r", "keywords": {}, "threadId": created["threadId"]});
    assert_has(&client.get("Email", &text(&created["id"])).await, expected);
    assert_eq!(
        client
            .error("Email/import", json!({"ifInState": state, "emails": {"new": new}}))
            .await,
        "stateMismatch"
    );
}

#[tokio::test]
async fn s4_8_time_of_arrival_is_the_given_one_or_that_of_the_latest_received_field_or_now() {
    let (_node, client) = start().await;
    let relayed = "Received: by b; 2 Jan 2020 01:00:00 +0100\nReceived: by a; 1 Jan 2020 00:00:00 +0000\n\ntext\n";
    for (properties, expected) in [
        (json!({}), "2020-01-02T00:00:00Z"),
        (json!({"receivedAt": utc(-1)}), "1969-12-31T23:59:59Z"),
    ] {
        assert_eq!(
            client.get("Email", &client.import(relayed, properties).await).await["receivedAt"],
            expected
        );
    }
    let before = utc(now_seconds());
    let id = client
        .import("Date: 1 Jan 2020 00:00:00 +0000\n\ntext\n", json!({}))
        .await;
    assert!(text(&client.get("Email", &id).await["receivedAt"]) >= before);
}

#[tokio::test]
async fn s4_8_duplicate_has_its_own_id_and_keywords() {
    let (_node, client) = start().await;
    let (one, two) = (
        client.post("a", 1, json!({})).await,
        client.post("a", 1, json!({})).await,
    );
    assert_ne!(one, two);
    client.update("Email", &one, json!({"keywords/$seen": true})).await;
    assert_eq!(client.get("Email", &two).await["keywords"], json!({}));
}

#[tokio::test]
async fn s4_8_each_email_fails_by_itself() {
    let (_node, client) = start().await;
    let (blob, inbox) = (
        client.upload(b"Subject: a\r\n\r\n").await,
        json!({client.mailbox("inbox").await: true}),
    );
    let emails = json!({
        "good": {"blobId": blob, "mailboxIds": inbox},
        "empty": {},
        "blobId": {"blobId": "unknown", "mailboxIds": inbox},
        "mailboxIds": {"blobId": blob, "mailboxIds": {"unknown": true}},
        "keywords": {"blobId": blob, "mailboxIds": inbox, "keywords": ["a"]},
        "receivedAt": {"blobId": blob, "mailboxIds": inbox, "receivedAt": "today"},
        "binary": {"blobId": client.upload(&[0, 1, 2]).await, "mailboxIds": inbox},
    });
    let response = client.call("Email/import", json!({"emails": emails})).await;
    for property in ["blobId", "mailboxIds", "keywords", "receivedAt"] {
        assert_invalid(&response["notCreated"][property], &[property]);
    }
    assert_invalid(&response["notCreated"]["empty"], &["blobId", "mailboxIds"]);
    assert_eq!(response["notCreated"]["binary"]["type"], "invalidEmail");
    assert_eq!(
        client.found("Email", json!({})).await,
        json!([response["created"]["good"]["id"]])
    );
}

#[tokio::test]
async fn s4_8_import_into_a_full_account_is_refused() {
    let (_node, client) = start().await;
    let new =
        json!({"blobId": client.upload(NESTED.as_bytes()).await, "mailboxIds": {client.mailbox("inbox").await: true}});
    client.post("a", 1, json!({})).await;
    client.account.set_quota(Some(10)).await.unwrap();
    let response = client.call("Email/import", json!({"emails": {"new": new}})).await;
    assert_eq!(response["notCreated"]["new"]["type"], "overQuota");
    assert_has(&response, json!({"created": null, "newState": response["oldState"]}));
}

#[tokio::test]
async fn s4_8_attached_message_can_be_imported() {
    let (_node, client) = start().await;
    let outer = client.get("Email", &client.import(NESTED, json!({})).await).await;
    let new = json!({"blobId": outer["attachments"][1]["blobId"], "mailboxIds": outer["mailboxIds"]});
    let response = client.call("Email/import", json!({"emails": {"new": new}})).await;
    let inner = client.get("Email", &text(&response["created"]["new"]["id"])).await;
    assert_has(
        &inner,
        json!({"subject": "inner", "size": outer["attachments"][1]["size"], "hasAttachment": true}),
    );
}
