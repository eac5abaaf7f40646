//! `Email/get` and `Email/changes` (4.2, 4.3).

use super::*;
use crate::jmap_server::client::start;

fn names_of(object: &Value) -> Value {
    object.as_object().unwrap().keys().cloned().collect()
}

#[tokio::test]
async fn s4_2_default_properties_are_those_of_the_rfc() {
    let (_node, client) = start().await;
    let email = client.get("Email", &client.import(NESTED, json!({})).await).await;
    let names = "id blobId threadId mailboxIds keywords size receivedAt messageId inReplyTo references sender from to cc bcc \
        replyTo subject sentAt hasAttachment preview bodyValues textBody htmlBody attachments";
    assert_set(&names_of(&email), &Vec::from_iter(names.split(' ')));
    let names = "partId blobId size name type charset disposition cid language location";
    assert_set(&names_of(&email["textBody"][0]), &Vec::from_iter(names.split(' ')));
    assert_has(
        &email,
        json!({"bodyValues": {}, "hasAttachment": true, "preview": "Gr\u{fc}\u{df}e", "sentAt": null}),
    );
}

#[tokio::test]
async fn s4_1_1_size_is_that_of_the_download_also_for_a_delivered_message_and_its_parts() {
    let (node, client) = start().await;
    let nested = NESTED.replace("From: ann@a.test", "From: user1@demo.test\nTo: user2@demo.test");
    client
        .submit_email(&client.import(&nested, json!({})).await, Value::Null)
        .await;
    let recipient = Client::new(&node.services, 2).await;
    let id = text(&recipient.found("Email", json!({})).await[0]);
    let email = recipient.get("Email", &id).await;
    let mut blobs = Vec::new();
    for object in [
        &email,
        &email["textBody"][0],
        &email["attachments"][0],
        &email["attachments"][1],
    ] {
        let bytes = recipient.download(&text(&object["blobId"])).await.unwrap();
        assert_eq!(object["size"], bytes.len());
        blobs.push(String::from_utf8(bytes).unwrap());
    }
    assert!(blobs[0].starts_with("Return-Path: <user1@demo.test>"), "{}", blobs[0]);
    assert_eq!(blobs[1..3], ["Gr\u{fc}\u{df}e", "outer file"]);
    let response = recipient
        .call("Email/get", json!({"ids": [id], "properties": ["headers"]}))
        .await;
    assert_eq!(response["list"][0]["headers"][0]["name"], "Return-Path");
}

#[tokio::test]
async fn s4_2_body_values_are_selected_and_truncated_between_characters() {
    let (_node, client) = start().await;
    let message = "Content-Type: multipart/alternative; boundary=b\n\n\
        --b\nContent-Type: text/plain; charset=utf-8\n\nabcd\u{20ac}\n\
        --b\nContent-Type: text/html\n\nab<a href=x>c</a>\n--b--\n";
    let id = client.import(message, json!({})).await;
    for (argument, bytes_max, expected) in [
        ("fetchTextBodyValues", 0, vec!["abcd\u{20ac}"]),
        ("fetchHTMLBodyValues", 0, vec!["ab<a href=x>c</a>"]),
        ("fetchAllBodyValues", 6, vec!["abcd", "ab"]),
    ] {
        let arguments =
            json!({"ids": [id], "properties": ["bodyValues"], argument: true, "maxBodyValueBytes": bytes_max});
        let response = client.call("Email/get", arguments).await;
        let values = response["list"][0]["bodyValues"].as_object().unwrap();
        assert!(values.values().all(|it| it["isTruncated"] == (bytes_max > 0)));
        assert_set(&values.values().map(|it| it["value"].clone()).collect(), &expected);
    }
    assert_eq!(
        client
            .error("Email/get", json!({"ids": [id], "maxBodyValueBytes": -1}))
            .await,
        "invalidArguments"
    );
}

#[tokio::test]
async fn s4_2_message_of_several_pieces_is_read_by_ranges() {
    let (_node, client) = start().await;
    let filler = format!("{}\n", "A".repeat(76)).repeat(8_000);
    let message = format!(
        "Subject: large\nContent-Type: multipart/mixed; boundary=b\n\n\
        --b\nContent-Type: application/zip\nContent-Transfer-Encoding: base64\n\n{filler}--b\n\nthe end\n--b--\n"
    );
    let id = client.import(&message, json!({})).await;
    let response = client
        .call("Email/get", json!({"ids": [id], "fetchTextBodyValues": true}))
        .await;
    let email = &response["list"][0];
    assert_eq!(email["attachments"][0]["size"], 57 * 8_000);
    assert_eq!(
        email["bodyValues"][text(&email["textBody"][0]["partId"])]["value"],
        "the end"
    );
}

#[tokio::test]
async fn s4_2_header_property_keeps_its_capitalisation_and_a_forbidden_form_fails_the_call() {
    let (_node, client) = start().await;
    let id = client.import(NESTED, json!({})).await;
    let arguments = json!({"ids": [id, "unknown"], "properties": ["header:sUBJECT:asText", "header:X-None:all"]});
    let expected = json!([{"id": id, "header:sUBJECT:asText": "outer", "header:X-None:all": []}]);
    assert_has(
        &client.call("Email/get", arguments).await,
        json!({"list": expected, "notFound": ["unknown"]}),
    );
    for argument in ["properties", "bodyProperties"] {
        for property in ["header:From:asDate", "header:To:all:asAddresses", "unknown"] {
            assert_eq!(
                client
                    .error("Email/get", json!({"ids": [], argument: [property]}))
                    .await,
                "invalidArguments"
            );
        }
    }
}

#[tokio::test]
async fn s4_3_moved_email_is_updated_and_keeps_its_id() {
    let (_node, client) = start().await;
    let (moved, destroyed) = (
        client.post("a", 1, json!({})).await,
        client.post("b", 2, json!({})).await,
    );
    let (state, archive) = (client.state("Email").await, client.mailbox("archive").await);
    let created = client.post("c", 3, json!({})).await;
    client
        .call(
            "Email/set",
            json!({"update": {&moved: {"mailboxIds": {archive: true}}}, "destroy": [destroyed]}),
        )
        .await;
    let expected = json!({"created": [created], "updated": [moved], "destroyed": [destroyed]});
    assert_has(&client.changes_since("Email", &state).await, expected);
}
