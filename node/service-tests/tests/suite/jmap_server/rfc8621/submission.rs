//! The `EmailSubmission` object, and what is sent (7).

use cluster_directory::{SendAs, SetSendAs};
use mail_model::Domain;

use super::*;
use crate::jmap_server::client::start;

fn recipients_of(submission: &Value) -> Value {
    let recipients = submission["envelope"]["rcptTo"].as_array().unwrap();
    recipients.iter().map(|to| to["email"].clone()).collect()
}

#[tokio::test]
async fn s7_submission_has_all_properties_and_was_sent_when_it_was_created() {
    let (node, client) = start().await;
    let (email, before) = (client.new_draft(&["user2@demo.test"]).await, utc(now_seconds()));
    let state = client.state("EmailSubmission").await;
    let id = client.submit_email(&email, Value::Null).await;
    let submission = client.get("EmailSubmission", &id).await;
    assert!((before..=utc(now_seconds())).contains(&text(&submission["sendAt"])));
    let expected = json!({
        "id": id, "identityId": client.own_identity().await, "emailId": email,
        "threadId": client.get("Email", &email).await["threadId"],
        "envelope": {
            "mailFrom": {"email": "user1@demo.test", "parameters": null},
            "rcptTo": [{"email": "user2@demo.test", "parameters": null}],
        },
        "sendAt": submission["sendAt"], "undoStatus": "final",
        "deliveryStatus": {"user2@demo.test": {"smtpReply": "250 2.0.0 delivered", "delivered": "yes", "displayed": "unknown"}},
        "dsnBlobIds": [], "mdnBlobIds": [],
    });
    assert_eq!(submission, expected);
    assert_eq!(
        client.changes_since("EmailSubmission", &state).await["created"],
        json!([id])
    );
    assert_eq!(Client::new(&node.services, 2).await.inbox_sources().await.len(), 1);
    let error = client
        .update_error("EmailSubmission", &id, json!({"undoStatus": "canceled"}))
        .await;
    assert_eq!(error["type"], "cannotUnsend");
    assert_invalid(
        &client
            .update_error("EmailSubmission", &id, json!({"sendAt": utc(1)}))
            .await,
        &["sendAt"],
    );
}

#[tokio::test]
async fn s7_5_bcc_gets_the_message_and_no_copy_but_the_senders_has_the_field() {
    let (node, client) = start().await;
    let mut draft = client.draft_object(&["user2@demo.test"]).await;
    draft["bcc"] = json!([{"email": "user3@demo.test"}, {"email": "secret@far.example"}]);
    let email = client.create("Email", draft).await;
    client.submit_email(&email, Value::Null).await;
    let entry = queued(&node.services).await.remove(0);
    assert_eq!(entry.row.recipients[0].mailbox.to_string(), "secret@far.example");
    let queue = node.services.store.outbound(client.user.group);
    let remote = queue
        .read(entry.message.envelope.prefix.into(), entry.message.body)
        .await
        .unwrap();
    let mut copies = vec![String::from_utf8(remote.read_head(usize::MAX).await.unwrap()).unwrap()];
    for number in [2, 3] {
        copies.extend(Client::new(&node.services, number).await.inbox_sources().await);
    }
    assert_eq!(copies.len(), 3);
    assert!(
        copies
            .iter()
            .all(|it| it.contains("o'clock") && !it.to_lowercase().contains("bcc:")),
        "{copies:?}"
    );
    assert!(
        !copies[1].contains("secret") && !copies[1].contains("user3"),
        "{}",
        copies[1]
    );
    assert_eq!(
        client.get("Email", &email).await["bcc"][1]["email"],
        "secret@far.example"
    );
}

#[tokio::test]
async fn s7_generated_envelope_has_each_address_of_all_recipient_fields_once() {
    let (_node, client) = start().await;
    let message = "From: user1@demo.test\nTo: a@far.example\nTo: Team: b@far.example, user2@demo.test;\n\
        Cc: a@far.example, c@far.example\nBcc: d@far.example\nReply-To: e@far.example\n\ntext\n";
    let id = client
        .submit_email(&client.import(message, json!({})).await, Value::Null)
        .await;
    let expected = [
        "a@far.example",
        "b@far.example",
        "c@far.example",
        "d@far.example",
        "user2@demo.test",
    ];
    assert_set(&recipients_of(&client.get("EmailSubmission", &id).await), &expected);
}

#[tokio::test]
async fn s7_generated_sender_is_the_first_of_the_last_sender_or_from_field_if_the_identity_allows_it() {
    let (node, client) = start().await;
    let right = SendAs::Domain(Domain::new("demo.test").unwrap());
    let grant = SetSendAs {
        account: client.user.account,
        right,
        allowed: true,
    };
    node.services.directory.change(grant).await.unwrap();
    let (own, any) = (
        client.own_identity().await,
        client.create("Identity", json!({"email": "*@demo.test"})).await,
    );
    for (fields, identity, expected) in [
        ("From: a@demo.test\nSender: b@demo.test", &any, "b@demo.test"),
        ("From: a@demo.test\nFrom: b@demo.test, c@demo.test", &any, "b@demo.test"),
        ("From: a@demo.test", &own, "user1@demo.test"),
    ] {
        let email = client
            .import(&format!("{fields}\nTo: user2@demo.test\n\ntext\n"), json!({}))
            .await;
        let id = client
            .create("EmailSubmission", json!({"identityId": identity, "emailId": email}))
            .await;
        assert_eq!(
            client.get("EmailSubmission", &id).await["envelope"]["mailFrom"]["email"],
            expected,
            "{fields}"
        );
    }
}

#[tokio::test]
async fn s7_5_given_envelope_decides_who_gets_the_message() {
    let (node, client) = start().await;
    let email = client.new_draft(&["user2@demo.test"]).await;
    client
        .submit_email(&email, envelope(&["user3@demo.test"], json!({"SMTPUTF8": null})))
        .await;
    for (number, expected) in [(2, 0), (3, 1)] {
        assert_eq!(
            Client::new(&node.services, number).await.inbox_sources().await.len(),
            expected
        );
    }
}

#[tokio::test]
async fn s7_5_remote_recipients_are_queued_and_held_beyond_the_rate_limit() {
    let (node, client) = start().await;
    let recipients = ["a@far.example", "b@far.example", "c@far.example"];
    for expected_held in [0, 1] {
        let id = client
            .submit_email(&client.new_draft(&recipients).await, Value::Null)
            .await;
        assert_eq!(
            client.get("EmailSubmission", &id).await["deliveryStatus"]["a@far.example"]["delivered"],
            "unknown"
        );
        let entries = queued(&node.services).await;
        assert_eq!(entries.len(), expected_held + 1);
        assert_eq!(
            entries.iter().filter(|entry| entry.row.hold.is_some()).count(),
            expected_held
        );
    }
}

#[tokio::test]
async fn s7_5_one_implicit_email_set_follows_and_covers_only_what_has_succeeded() {
    let (_node, client) = start().await;
    let (drafts, sent) = (client.mailbox("drafts").await, client.mailbox("sent").await);
    let (moved, destroyed) = (
        client.new_draft(&["user2@demo.test"]).await,
        client.new_draft(&["user2@demo.test"]).await,
    );
    let refused = client.new_draft(&[]).await;
    let mut create = json!({});
    for (id, email) in [("a", &moved), ("b", &moved), ("c", &destroyed), ("d", &refused)] {
        create[id] = client.submission_of(email, Value::Null).await;
    }
    let filed = json!({format!("mailboxIds/{drafts}"): null, format!("mailboxIds/{sent}"): true});
    let patches = json!({"#a": filed, "#b": {"keywords/$draft": null}, "#d": filed});
    let arguments = json!({"create": create, "onSuccessUpdateEmail": patches, "onSuccessDestroyEmail": ["#c", "#d"]});
    let responses = client
        .batch(json!([["EmailSubmission/set", arguments, "x"], ["Core/echo", {}, "y"]]))
        .await;
    let calls = Value::from_iter(responses.iter().map(|response| json!([response[0], response[2]])));
    assert_eq!(
        calls,
        json!([["EmailSubmission/set", "x"], ["Email/set", "x"], ["Core/echo", "y"]])
    );
    let expected = json!({"accountId": client.user.account_id(), "updated": {&moved: null}, "destroyed": [destroyed]});
    assert_has(&responses[1][1], expected);
    assert_has(
        &client.get("Email", &moved).await,
        json!({"mailboxIds": {sent: true}, "keywords": {}}),
    );
    assert_has(
        &client.get("Email", &refused).await,
        json!({"mailboxIds": {drafts: true}}),
    );
}

#[tokio::test]
async fn s7_3_each_condition_selects_and_each_key_sorts() {
    let (_node, client) = start().await;
    let (later_email, later) = client.schedule_draft(&["user2@demo.test"]).await;
    let sent_email = client.new_draft(&["user2@demo.test"]).await;
    let sent = client.submit_email(&sent_email, Value::Null).await;
    let [of_later, of_sent] = [
        client.get("EmailSubmission", &later).await,
        client.get("EmailSubmission", &sent).await,
    ];
    for (filter, expected) in [
        (json!({}), vec![&*later, &sent]),
        (
            json!({"identityIds": [client.own_identity().await]}),
            vec![&later, &sent],
        ),
        (json!({"identityIds": []}), vec![]),
        (json!({"emailIds": [later_email]}), vec![&later]),
        (json!({"threadIds": [of_sent["threadId"]]}), vec![&sent]),
        (json!({"undoStatus": "pending"}), vec![&later]),
        (json!({"before": of_later["sendAt"]}), vec![&sent]),
        (json!({"after": of_later["sendAt"]}), vec![&later]),
    ] {
        assert_set(
            &client.found("EmailSubmission", json!({"filter": filter})).await,
            &expected,
        );
    }
    for (key, property) in [("emailId", "emailId"), ("threadId", "threadId"), ("sentAt", "sendAt")] {
        let mut expected = [&of_later, &of_sent];
        expected.sort_by_key(|object| text(&object[property]));
        let found = client
            .found("EmailSubmission", json!({"sort": [{"property": key}]}))
            .await;
        assert_eq!(found, json!(expected.map(|object| &object["id"])), "{key}");
    }
}

#[tokio::test]
async fn s7_4_cancelled_submission_leaves_the_pending_ones() {
    let (_node, client) = start().await;
    let (_, first) = client.schedule_draft(&["user2@demo.test"]).await;
    let mut query = json!({"filter": {"undoStatus": "pending"}});
    query["sinceQueryState"] = client.call("EmailSubmission/query", query.clone()).await["queryState"].clone();
    client
        .update("EmailSubmission", &first, json!({"undoStatus": "canceled"}))
        .await;
    let (_, second) = client.schedule_draft(&["user3@demo.test"]).await;
    let expected = json!({"removed": [first], "added": [{"id": second, "index": 0}]});
    assert_has(&client.call("EmailSubmission/queryChanges", query).await, expected);
}
