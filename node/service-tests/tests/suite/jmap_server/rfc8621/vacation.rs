//! The vacation response (8).

use delivery::filtering::ReplyWorker;
use delivery::filtering::settings::{self, Change};
use mailstore::front::Freshness;
use mailstore::record::ReplyContent;
use sieve::AutoReply;

use super::*;
use crate::jmap_server::client::start;

const KIND: &str = "VacationResponse";

/// Lets user 2 write to user 1. Returns the reply that this causes, as an Email object.
async fn reply_to_a_message(node: &TestNode, owner: &Client, more_fields: &str) -> Option<Value> {
    let (store, sender) = (&node.services.store, Client::new(&node.services, 2).await);
    let message = format!("From: user2@demo.test\nTo: user1@demo.test\nSubject: Lunch\n{more_fields}\ntext\n");
    sender
        .submit_email(&sender.import(&message, json!({})).await, Value::Null)
        .await;
    let reply = store.pending_replies(owner.user.group, None).await.unwrap().pop()?;
    store.complete_replies(owner.user.group, vec![reply.id]).await.unwrap();
    let ReplyContent::Message(message) = reply.content else {
        panic!("the script has failed: {:?}", reply.content)
    };
    let blob = sender.upload(&message.bytes).await;
    let properties = [
        "subject",
        "to",
        "header:Auto-Submitted:asText",
        "textBody",
        "htmlBody",
        "bodyValues",
    ];
    let arguments = json!({"blobIds": [blob], "properties": properties, "fetchAllBodyValues": true});
    Some(sender.call("Email/parse", arguments).await["parsed"][&blob].clone())
}

/// The type and the text of the only part in `textBody` or `htmlBody`.
fn body(email: &Value, list: &str) -> [String; 2] {
    let value = &email["bodyValues"][text(&email[list][0]["partId"])]["value"];
    [text(&email[list][0]["type"]), text(value).trim_end().to_owned()]
}

async fn on_account_page(client: &Client) -> AutoReply {
    settings::decode(&client.account.scripts(Freshness::Latest).await.unwrap())
        .unwrap()
        .auto_reply
}

#[tokio::test]
async fn s8_1_there_is_exactly_one_object() {
    let (_node, client) = start().await;
    let expected = json!({
        "id": "singleton", "isEnabled": false, "fromDate": null, "toDate": null, "subject": null, "textBody": null, "htmlBody": null,
    });
    assert_eq!(
        client.call("VacationResponse/get", json!({"ids": null})).await["list"],
        json!([expected])
    );
    assert!(client.get(KIND, "other").await.is_null());
    assert_eq!(
        client.creation_error(KIND, json!({"isEnabled": true})).await["type"],
        "singleton"
    );
    assert_eq!(client.try_destroy(KIND, "singleton").await, "singleton");
    assert_eq!(client.update_error(KIND, "other", json!({})).await["type"], "notFound");
}

#[tokio::test]
async fn s8_2_properties_read_back_as_they_were_set_or_are_reported() {
    let (_node, client) = start().await;
    let whole = json!({
        "id": "singleton", "isEnabled": true, "fromDate": "2020-03-01T10:20:30Z", "toDate": "2020-03-05T00:00:00Z",
        "subject": "Away", "textBody": "a\r\nb", "htmlBody": "<p>a</p>",
    });
    let state = client.state(KIND).await;
    client.update(KIND, "singleton", whole.clone()).await;
    for (property, value) in [
        ("subject", json!("a\nBcc: b")),
        ("toDate", json!("2020-03-05")),
        ("isEnabled", json!(1)),
    ] {
        assert_invalid(
            &client.update_error(KIND, "singleton", json!({property: value})).await,
            &[property],
        );
    }
    assert_eq!(client.get(KIND, "singleton").await, whole);
    assert_eq!(
        client.error("VacationResponse/set", json!({"ifInState": state})).await,
        "stateMismatch"
    );
    let response = client
        .call(
            "VacationResponse/set",
            json!({"update": {"singleton": {"subject": ""}}}),
        )
        .await;
    assert_eq!(response["updated"], json!({"singleton": {"subject": null}}));
}

#[tokio::test]
async fn s8_reply_is_sent_from_the_first_second_and_no_longer_at_the_last() {
    let (node, client) = start().await;
    let (now, soon) = (utc(now_seconds()), utc(now_seconds() + 600));
    for (is_enabled, from, to, is_sent) in [
        (false, None, None, false),
        (true, Some(&soon), None, false),
        (true, None, Some(&now), false),
        (true, Some(&now), Some(&soon), true),
    ] {
        let patch = json!({"isEnabled": is_enabled, "fromDate": from, "toDate": to});
        client.update(KIND, "singleton", patch.clone()).await;
        assert_eq!(
            reply_to_a_message(&node, &client, "").await.is_some(),
            is_sent,
            "{patch}"
        );
    }
    assert_eq!(client.inbox_sources().await.len(), 4);
}

#[tokio::test]
async fn s8_reply_follows_rfc_3834_and_has_a_default_subject_and_text() {
    let (node, client) = start().await;
    client.update(KIND, "singleton", json!({"isEnabled": true})).await;
    for field in [
        "Auto-Submitted: auto-generated\n",
        "List-Id: <a.test>\n",
        "Precedence: bulk\n",
    ] {
        assert!(reply_to_a_message(&node, &client, field).await.is_none(), "{field}");
    }
    let reply = reply_to_a_message(&node, &client, "").await.unwrap();
    let to = json!([{"name": null, "email": "user2@demo.test"}]);
    assert_has(
        &reply,
        json!({"subject": "Auto: Lunch", "to": to, "header:Auto-Submitted:asText": "auto-replied"}),
    );
    assert!(body(&reply, "textBody")[1].starts_with("I am away"));
    assert!(reply_to_a_message(&node, &client, "").await.is_none());
}

#[tokio::test]
async fn s8_html_is_sent_as_an_alternative_to_the_given_or_a_generated_text() {
    let (node, client) = start().await;
    let (tricky, long) = ("\"a\" \\ ${b}\n--=_reply0.\n.\n\u{20ac}", "\u{20ac}".repeat(4_000));
    for (plain, html, expected_text, expected_html) in [
        (Some(tricky), tricky, tricky, ["text/html", tricky]),
        (
            None,
            "<p>Zur\u{fc}ck &amp; da</p>",
            "Zur\u{fc}ck & da",
            ["text/html", "<p>Zur\u{fc}ck &amp; da</p>"],
        ),
        (None, &long, &long[..4_095], ["text/html", &long]),
        (Some("plain"), "", "plain", ["text/plain", "plain"]),
    ] {
        client
            .update(
                KIND,
                "singleton",
                json!({"isEnabled": true, "subject": "Away", "textBody": plain, "htmlBody": html}),
            )
            .await;
        let reply = reply_to_a_message(&node, &client, "").await.unwrap();
        assert_eq!(reply["subject"], "Away");
        assert_eq!(body(&reply, "textBody"), ["text/plain", expected_text]);
        assert_eq!(body(&reply, "htmlBody"), expected_html);
    }
}

#[tokio::test]
async fn s8_reply_reaches_the_sender() {
    let (node, client) = start().await;
    client
        .update(
            KIND,
            "singleton",
            json!({"isEnabled": true, "htmlBody": "<p>Gone fishing</p>"}),
        )
        .await;
    let sender = Client::new(&node.services, 2).await;
    sender
        .submit_email(&sender.new_draft(&["user1@demo.test"]).await, Value::Null)
        .await;
    let source = first_arrival(&sender, ReplyWorker::new(node.services.delivery.clone())).await;
    assert!(
        source.contains("multipart/alternative") && source.contains("<p>Gone fishing</p>"),
        "{source}"
    );
}

#[tokio::test]
async fn s8_times_agree_with_the_days_of_the_account_page() {
    let (node, client) = start().await;
    let patch = json!({
        "isEnabled": true, "fromDate": "2090-03-01T10:00:00Z", "toDate": "2090-03-05T00:00:00Z", "textBody": "a\r\nb", "htmlBody": "<p>",
    });
    client.update(KIND, "singleton", patch).await;
    assert_eq!(
        on_account_page(&client).await.state("2090-01-01").to_string(),
        "on from 2090-03-01 until 2090-03-04"
    );
    for (typed_text, html) in [("a\nb", Some("<p>")), ("other", None)] {
        let typed = AutoReply {
            text: typed_text.to_owned(),
            first_day: "2090-03-01".to_owned(),
            last_day: "2090-03-06".to_owned(),
            ..AutoReply::default()
        };
        let state = client.state(KIND).await;
        settings::change(&node.services.delivery, &client.account, Change::AutoReply(typed))
            .await
            .unwrap();
        let expected = json!({
            "isEnabled": false, "fromDate": "2090-03-01T00:00:00Z", "toDate": "2090-03-07T00:00:00Z", "htmlBody": html,
        });
        assert_has(&client.get(KIND, "singleton").await, expected);
        assert_ne!(client.state(KIND).await, state);
    }
    client.update(KIND, "singleton", json!({"toDate": null})).await;
    assert_eq!(on_account_page(&client).await.last_day, "");
}
