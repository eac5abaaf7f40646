//! `Email/set` and `Email/copy` (4.6, 4.7), and the constraints of the metadata (4.1.1).

use mailstore::limits::{KEYWORDS_PER_MESSAGE, MAILBOXES_PER_EMAIL};

use super::*;
use crate::jmap_server::client::start;

#[tokio::test]
async fn s4_6_created_email_gets_message_id_and_date_and_reports_four_properties() {
    let (_node, client) = start().await;
    let (draft, before) = (client.draft_object(&["unfinished"]).await, utc(now_seconds()));
    let created = client.call("Email/set", json!({"create": {"new": draft}})).await["created"]["new"].clone();
    let email = client.get("Email", &text(&created["id"])).await;
    let [id, blob, thread, size] = ["id", "blobId", "threadId", "size"].map(|name| &email[name]);
    assert_eq!(
        created,
        json!({"id": id, "blobId": blob, "threadId": thread, "size": size})
    );
    assert!(text(&email["messageId"][0]).ends_with("@demo.test"));
    assert!(text(&email["sentAt"]) >= before && text(&email["receivedAt"]) >= before);
    assert_has(
        &email,
        json!({"keywords": {"$draft": true}, "to": [{"name": null, "email": "unfinished"}]}),
    );
}

#[tokio::test]
async fn s4_6_attachments_come_from_uploads_parts_and_whole_messages() {
    let (_node, client) = start().await;
    let source = client.get("Email", &client.import(NESTED, json!({})).await).await;
    let mut draft = client.draft_object(&[]).await;
    draft["attachments"] = json!([
        {"blobId": client.upload(&[0, 255, 13]).await, "type": "application/zip", "size": 99},
        {"blobId": source["attachments"][0]["blobId"], "type": "application/pdf"},
        {"blobId": source["blobId"], "type": "message/rfc822"},
    ]);
    let id = client.create("Email", draft).await;
    assert!(client.try_destroy("Email", &text(&source["id"])).await.is_null());
    let (email, nested) = (client.get("Email", &id).await, NESTED.replace('\n', "\r\n"));
    for (index, expected) in [&[0, 255, 13][..], b"outer file", nested.as_bytes()]
        .into_iter()
        .enumerate()
    {
        assert_eq!(
            client
                .download(&text(&email["attachments"][index]["blobId"]))
                .await
                .unwrap(),
            expected
        );
    }
}

#[tokio::test]
async fn s4_6_errors_list_every_missing_blob_and_every_invalid_property() {
    let (_node, client) = start().await;
    let mut draft = client.draft_object(&[]).await;
    draft["attachments"] = json!([{"blobId": "one"}, {"blobId": client.upload(b"x").await}, {"blobId": "two"}]);
    let error = client.creation_error("Email", draft).await;
    assert_eq!(error["type"], "blobNotFound");
    assert_set(&error["notFound"], &["one", "two"]);
    let error = client
        .creation_error("Email", json!({"headers": [], "keywords": 1, "size": 1}))
        .await;
    assert_invalid(&error, &["headers", "keywords", "mailboxIds", "size"]);
}

#[tokio::test]
async fn s4_1_1_email_is_always_in_a_mailbox() {
    let (_node, client) = start().await;
    let (inbox, id) = (client.mailbox("inbox").await, client.post("a", 1, json!({})).await);
    let deleted = client.new_mailbox("Deleted", None).await;
    assert!(client.try_destroy("Mailbox", &deleted).await.is_null());
    for mailboxes in [
        json!({}),
        json!(null),
        json!({&inbox: false}),
        json!({"unknown": true}),
        json!({deleted: true}),
    ] {
        let object = json!({"mailboxIds": mailboxes, "keywords": {"$seen": true}});
        assert_invalid(&client.creation_error("Email", object.clone()).await, &["mailboxIds"]);
        assert_invalid(&client.update_error("Email", &id, object).await, &["mailboxIds"]);
    }
    let patch = json!({format!("mailboxIds/{inbox}"): null});
    assert_invalid(&client.update_error("Email", &id, patch).await, &["mailboxIds"]);
    assert_has(
        &client.get("Email", &id).await,
        json!({"mailboxIds": {inbox: true}, "keywords": {}}),
    );
}

#[tokio::test]
async fn s4_1_1_keywords_are_atoms_in_any_case_and_come_back_in_lower_case() {
    let (_node, client) = start().await;
    let id = client
        .post(
            "a",
            1,
            json!({"keywords": {"$SEEN": true, "MiXed": true, "[a}/~": true}}),
        )
        .await;
    assert_eq!(
        client.get("Email", &id).await["keywords"],
        json!({"$seen": true, "mixed": true, "[a}/~": true})
    );
    client
        .update(
            "Email",
            &id,
            json!({"keywords/MIXED": null, "keywords/[a}~1~0": null, "keywords/new": true}),
        )
        .await;
    let forbidden = "(){]%*\"\\ \u{7f}\u{e9}";
    for keyword in forbidden
        .chars()
        .map(|letter| format!("a{letter}"))
        .chain([String::new(), "k".repeat(256)])
    {
        assert_invalid(
            &client
                .update_error("Email", &id, json!({"keywords": {keyword: true}}))
                .await,
            &["keywords"],
        );
    }
    for patch in [
        json!({"keywords": {"a": false}}),
        json!({"keywords/a": false}),
        json!({"keywords/\\Deleted": true}),
    ] {
        assert_invalid(&client.update_error("Email", &id, patch).await, &["keywords"]);
    }
    assert_eq!(
        client.get("Email", &id).await["keywords"],
        json!({"$seen": true, "new": true})
    );
    client.update("Email", &id, json!({"keywords": null})).await;
    assert_eq!(client.get("Email", &id).await["keywords"], json!({}));
}

#[tokio::test]
async fn s4_6_only_keywords_and_mailboxes_change_but_a_patch_may_repeat_the_rest() {
    let (_node, client) = start().await;
    let id = client.import(NESTED, json!({})).await;
    let mut whole = client.get("Email", &id).await;
    whole["keywords"] = json!({"$seen": true});
    client.update("Email", &id, whole.clone()).await;
    let patch = json!({"subject": "other", "receivedAt": utc(1), "keywords": {}});
    assert_invalid(
        &client.update_error("Email", &id, patch).await,
        &["subject", "receivedAt"],
    );
    assert_eq!(client.get("Email", &id).await, whole);
}

#[tokio::test]
async fn s4_6_limits_on_keywords_and_mailboxes_hold_for_patches_too() {
    let (_node, client) = start().await;
    let keywords = Value::from_iter((0..KEYWORDS_PER_MESSAGE).map(|number| (format!("k{number}"), true)));
    let create = Value::from_iter(
        (0..MAILBOXES_PER_EMAIL).map(|number| (number.to_string(), json!({"name": number.to_string()}))),
    );
    let created = client.call("Mailbox/set", json!({"create": create})).await["created"].clone();
    let mailboxes = Value::from_iter(created.as_object().unwrap().values().map(|it| (text(&it["id"]), true)));
    let id = client
        .post("a", 1, json!({"keywords": keywords, "mailboxIds": mailboxes}))
        .await;
    assert_eq!(
        client.update_error("Email", &id, json!({"keywords/more": true})).await["type"],
        "tooManyKeywords"
    );
    let patch = json!({format!("mailboxIds/{}", client.mailbox("inbox").await): true});
    assert_eq!(
        client.update_error("Email", &id, patch).await["type"],
        "tooManyMailboxes"
    );
}

#[tokio::test]
async fn s4_6_destroy_removes_an_email_from_all_its_mailboxes() {
    let (_node, client) = start().await;
    let (inbox, archive) = (client.mailbox("inbox").await, client.mailbox("archive").await);
    let id = client
        .post("a", 1, json!({"mailboxIds": {&inbox: true, &archive: true}}))
        .await;
    assert!(client.try_destroy("Email", &id).await.is_null());
    assert_eq!(
        [client.counts_of(&inbox).await, client.counts_of(&archive).await],
        [[0; 4]; 2]
    );
    assert_eq!(client.try_destroy("Email", &id).await, "notFound");
}

#[tokio::test]
async fn s4_7_copy_needs_another_account_of_the_session() {
    let (node, client) = start().await;
    let other = Client::new(&node.services, 2).await;
    for (from, expected) in [(&client, "invalidArguments"), (&other, "fromAccountNotFound")] {
        let arguments = json!({"fromAccountId": from.user.account_id(), "create": {}});
        assert_eq!(client.error("Email/copy", arguments).await, expected);
    }
}

#[tokio::test]
async fn s4_1_1_a_keyword_has_up_to_255_characters() {
    let (_node, client) = start().await;
    let (id, keyword) = (client.import("Subject: a\n\nb\n", json!({})).await, "k".repeat(255));
    client
        .update("Email", &id, json!({format!("keywords/{keyword}"): true}))
        .await;
    assert_eq!(client.get("Email", &id).await["keywords"], json!({&keyword: true}));
    let found = client
        .call("Email/query", json!({"filter": {"hasKeyword": keyword}}))
        .await;
    assert_eq!(found["ids"], json!([id]));
}
