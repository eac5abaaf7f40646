//! Holdfast's own capability: `sanitizeHtml` and `holdfast.invalid:senderCheck`.

use mailstore::front::{GeneratedMessage, GeneratedRecipient};
use net::budget::limits::{HOST_PERCENT, UPLOAD_MEMORY_BYTES};
use serde_json::{Value, json};

use crate::jmap_server::client::{Client, start, text};
use crate::jmap_server::raw::request;

const SENDER_CHECK: &str = "holdfast.invalid:senderCheck";
const HTML: &str = "Content-Type: text/html\n\n<p onclick=a()>b<script>c()</script><img src=http://a.test/d></p>";
const SAFE_HTML: &str = r#"<p>b<img src="remote:https://a.test/d"></p>"#;

async fn sanitized(client: &Client, id: &str) -> Value {
    let properties = ["bodyValues", "attachments", SENDER_CHECK];
    let arguments = json!({"ids": [id], "properties": properties, "fetchAllBodyValues": true, "sanitizeHtml": true});
    client.call("Email/get", arguments).await["list"][0].clone()
}

/// `value` and `isHtml` of each body value.
fn values(email: &Value) -> Value {
    let values = email["bodyValues"].as_object().unwrap().values();
    values
        .map(|it| json!([text(&it["value"]).trim(), it["isHtml"]]))
        .collect()
}

#[tokio::test]
async fn a_delivered_message_is_sanitised_and_a_login_confirms_no_author() {
    let (node, client) = start().await;
    let message = format!("From: user1@demo.test\nTo: user2@demo.test\nSubject: a\n{HTML}\n");
    let email = client.import(&message, json!({})).await;
    let identity = client.call("Identity/get", json!({})).await["list"][0]["id"].clone();
    let submission = json!({"identityId": identity, "emailId": email});
    client.create("EmailSubmission", submission).await;
    let recipient = Client::new(&node.services, 2).await;
    let id = text(&recipient.call("Email/query", json!({})).await["ids"][0]);
    let email = sanitized(&recipient, &id).await;
    assert_eq!(values(&email), json!([[SAFE_HTML, true]]));
    let arguments = json!({"ids": [id], "properties": [SENDER_CHECK]});
    let response = recipient.call("Email/get", arguments).await;
    assert_eq!(response["list"], json!([{"id": id, SENDER_CHECK: null}]));
    assert_eq!(recipient.get("Email", &id).await.get(SENDER_CHECK), None);
}

#[tokio::test]
async fn plain_text_stays_and_an_attached_message_is_sanitised() {
    let (_node, client) = start().await;
    let message = format!(
        "Content-Type: multipart/mixed; boundary=o\n\n--o\n\n<script>\n\
         --o\nContent-Type: message/rfc822\n\nSubject: inner\n{HTML}\n--o--\n"
    );
    let email = sanitized(&client, &client.import(&message, json!({})).await).await;
    assert_eq!(values(&email), json!([["<script>", false]]));
    let blob = text(&email["attachments"][0]["blobId"]);
    let properties = ["bodyValues", SENDER_CHECK];
    let arguments =
        json!({"blobIds": [blob], "properties": properties, "fetchHTMLBodyValues": true, "sanitizeHtml": true});
    let inner = client.call("Email/parse", arguments).await["parsed"][&blob].clone();
    assert_eq!(values(&inner), json!([[SAFE_HTML, true]]));
    assert_eq!(inner.get(SENDER_CHECK), Some(&Value::Null));
}

#[tokio::test]
async fn enriched_text_is_a_body_and_an_attached_message_has_its_subject_only_for_display() {
    let (_node, client) = start().await;
    let message = "Content-Type: multipart/mixed; boundary=o\n\n\
        --o\nContent-Type: text/enriched\n\n<bold>a</bold>\n<<b>\n\
        --o\nContent-Type: multipart/digest; boundary=i\n\n\
        --i\n\nSubject: =?utf-8?q?=C3=A4?=\n\nc\n--i\n\nTo: d@a.test\n\ne\n--i--\n--o--\n";
    let id = client.import(message, json!({})).await;
    let subjects = |email: &Value| {
        let parts = email["attachments"].as_array().unwrap().iter();
        Value::from_iter(parts.map(|part| json!([part["name"], part["holdfast.invalid:subject"]])))
    };
    let email = sanitized(&client, &id).await;
    assert_eq!(values(&email), json!([["a <b>", false]]));
    assert_eq!(subjects(&email), json!([[null, "\u{e4}"], [null, null]]));

    let standard = client
        .call("Email/get", json!({"ids": [id], "fetchAllBodyValues": true}))
        .await;
    let standard = &standard["list"][0];
    assert_eq!(values(standard), json!([["<bold>a</bold>\n<<b>", null]]));
    assert_eq!(subjects(standard), json!([[null, null], [null, null], [null, null]]));
    assert_eq!(standard["preview"], "a <b>");
}

#[tokio::test]
async fn html_that_is_too_complex_comes_back_as_text() {
    let (_node, client) = start().await;
    let message = format!("Content-Type: text/html\n\n{}deep\n", "<div>\n".repeat(2_000));
    let email = sanitized(&client, &client.import(&message, json!({})).await).await;
    assert_eq!(values(&email), json!([["deep", false]]));
}

#[tokio::test]
async fn memory_of_the_sanitiser_counts_against_the_share_of_the_account() {
    let (node, client) = start().await;
    let import = async |html: &str| {
        client
            .import(&format!("Content-Type: text/html\n\n{html}"), json!({}))
            .await
    };
    let (text, elements) = (
        import(&"some\n".repeat(10_000)).await,
        import(&"<p>a\n".repeat(10_000)).await,
    );
    // Other requests use up the account's share, so only a request below one unit gets through.
    let owner = net::budget::Client::Account(client.user.account);
    let others = node
        .services
        .budgets
        .uploads
        .occupy(owner, UPLOAD_MEMORY_BYTES * HOST_PERCENT / 100, 0);
    assert_eq!(values(&sanitized(&client, &text).await)[0][1], true);
    let arguments = json!({"ids": [elements], "fetchAllBodyValues": true, "sanitizeHtml": true});
    assert_eq!(client.error("Email/get", arguments).await, "serverUnavailable");
    drop(others);
    assert_eq!(values(&sanitized(&client, &elements).await)[0][1], true);
}

#[tokio::test]
async fn header_fields_of_the_message_confirm_nothing() {
    let (_node, client) = start().await;
    let message = "Return-Path: <a@bank.test>\nAuthentication-Results: demo.test; dmarc=pass header.from=bank.test\n\
        Received: from a (a) by demo.test (Holdfast) with ESMTPSA id 1\nFrom: a@bank.test\n\ntext\n";
    let email = sanitized(&client, &client.import(message, json!({})).await).await;
    assert_eq!(email.get(SENDER_CHECK), Some(&Value::Null));
}

#[tokio::test]
async fn only_the_trace_fields_vouch_for_a_one_click_unsubscription() {
    let (node, client) = start().await;
    let results = "Authentication-Results: demo.test;\r\n\tdkim=pass header.d=b.org header.s=s (covers-one-click)\r\n";
    let message = GeneratedMessage {
        bytes: b"Subject: news\r\n\r\ntext\r\n",
        date: node.services.delivery.zone.now(),
        key: mailstore::DeliveryKey([1; 16]),
    };
    let recipient = GeneratedRecipient {
        account: client.user.account,
        group: client.user.group,
        prefix: results.into(),
        filtering: None,
    };
    node.services
        .store
        .deliver_generated(&message, [recipient])
        .await
        .unwrap();
    let delivered = text(&client.call("Email/query", json!({})).await["ids"][0]);
    let forged = client
        .import(&format!("{}\ntext\n", results.replace('\r', "")), json!({}))
        .await;
    for (id, expected) in [(delivered, json!(true)), (forged, Value::Null)] {
        assert_eq!(
            sanitized(&client, &id).await["holdfast.invalid:isOneClickSigned"],
            expected
        );
    }
}

#[tokio::test]
async fn the_extensions_are_unknown_without_their_capability() {
    let (_node, client) = start().await;
    for mut arguments in [json!({"sanitizeHtml": true}), json!({"properties": [SENDER_CHECK]})] {
        arguments["accountId"] = client.user.account_id().into();
        let using = ["urn:ietf:params:jmap:core", "urn:ietf:params:jmap:mail"];
        let body = json!({"using": using, "methodCalls": [["Email/get", arguments, "c"]]});
        let response = request(&client, body).await.unwrap();
        assert_eq!(response["methodResponses"][0][1]["type"], "invalidArguments");
    }
}

#[tokio::test]
async fn a_search_says_how_many_damaged_emails_it_could_not_read() {
    let faulty = node_testing::faults::with_faults(node_testing::node_at_jmap_level(1).await);
    let client = Client::new(&faulty.services, 1).await;
    client.import("Subject: a\n\nneedle\n", json!({})).await;
    let intact = client.import("Subject: b\n\nneedle\n", json!({})).await;
    let search = || client.call("Email/query", json!({"filter": {"body": "needle"}}));
    assert!(search().await.get("holdfast.invalid:unreadable").is_none());
    faulty
        .damage(&client.account, mail_model::Uid::new(1).unwrap(), 0)
        .await;
    let found = search().await;
    assert_eq!(
        (&found["ids"], &found["holdfast.invalid:unreadable"]),
        (&json!([intact]), &json!(1))
    );
}
