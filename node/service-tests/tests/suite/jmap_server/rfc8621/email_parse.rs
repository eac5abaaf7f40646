//! `Email/parse` (4.9).

use super::*;
use crate::jmap_server::client::start;

#[tokio::test]
async fn s4_9_blobs_are_parsed_or_not_parsable_or_not_found() {
    let (_node, client) = start().await;
    let (good, binary) = (
        client.upload("Subject: bl\u{e5}\r\n\r\ntext".as_bytes()).await,
        client.upload(&[0, 1]).await,
    );
    let response = client
        .call("Email/parse", json!({"blobIds": [good, binary, "unknown"]}))
        .await;
    assert_has(&response, json!({"notParsable": [binary], "notFound": ["unknown"]}));
    let email = response["parsed"][&good].as_object().unwrap();
    let names = "messageId inReplyTo references sender from to cc bcc replyTo subject sentAt hasAttachment preview bodyValues \
        textBody htmlBody attachments";
    assert_set(&email.keys().cloned().collect(), &Vec::from_iter(names.split(' ')));
    assert_eq!(email["subject"], "bl\u{e5}");
    let nothing = json!({"parsed": null, "notParsable": null, "notFound": null});
    assert_has(&client.call("Email/parse", json!({"blobIds": []})).await, nothing);
}

#[tokio::test]
async fn s4_9_metadata_is_null_and_the_arguments_are_those_of_get() {
    let (_node, client) = start().await;
    let stored = client.get("Email", &client.import(NESTED, json!({})).await).await;
    let blob = text(&stored["blobId"]);
    let expected = json!({
        "id": null, "threadId": null, "mailboxIds": null, "keywords": null, "receivedAt": null,
        "blobId": blob, "size": stored["size"], "header:SUBJECT": " outer",
        "bodyValues": {text(&stored["textBody"][0]["partId"]): {"value": "Gr", "isTruncated": true, "isEncodingProblem": false}},
    });
    let properties = Vec::from_iter(expected.as_object().unwrap().keys());
    let arguments =
        json!({"blobIds": [blob], "properties": properties, "fetchTextBodyValues": true, "maxBodyValueBytes": 3});
    assert_eq!(client.call("Email/parse", arguments).await["parsed"][&blob], expected);
    let arguments = json!({"blobIds": [blob], "properties": ["header:From:asDate"]});
    assert_eq!(client.error("Email/parse", arguments).await, "invalidArguments");
}

#[tokio::test]
async fn s4_9_parts_of_an_attached_message_can_be_downloaded() {
    let (_node, client) = start().await;
    let stored = client.get("Email", &client.import(NESTED, json!({})).await).await;
    for mut blob in [text(&stored["blobId"]), client.upload(NESTED.as_bytes()).await] {
        for (subject, attachment) in [("outer", 1), ("inner", 0)] {
            let email = client.call("Email/parse", json!({"blobIds": [blob]})).await["parsed"][&blob].clone();
            assert_eq!(email["subject"], subject);
            blob = text(&email["attachments"][attachment]["blobId"]);
        }
        assert_eq!(client.download(&blob).await.unwrap(), b"inner file");
    }
}
