//! Chapter 6: binary data.

use node_testing::OtherNode;
use serde_json::json;

use crate::jmap_server::client::{Client, start, text};
use crate::jmap_server::raw::{core_limit, import_on_day, problem_type};

const WITH_ATTACHED_MESSAGE: &str = "Content-Type: multipart/mixed; boundary=b\n\n--b\n\ntext\n--b\n\
    Content-Type: message/rfc822\n\nSubject: inner\nContent-Transfer-Encoding: base64\n\naGVsbG8=\n--b--\n";

#[tokio::test]
async fn s6_a_blob_outlasts_the_call_that_removes_its_last_reference() {
    let (_node, client) = start().await;
    let old = import_on_day(&client, 1).await;
    let blob = text(&client.get("Email", &old).await["blobId"]);
    let bytes = client.download(&blob).await;
    let attachments = json!([{"blobId": blob, "type": "application/octet-stream"}]);
    let new = json!({"mailboxIds": {client.mailbox("inbox").await: true}, "attachments": attachments});
    let response = client
        .call("Email/set", json!({"create": {"k": new}, "destroy": [old]}))
        .await;
    let new = client.get("Email", &text(&response["created"]["k"]["id"])).await;
    assert_eq!(client.download(&text(&new["attachments"][0]["blobId"])).await, bytes);
    assert_eq!(client.download(&blob).await, Err(404));

    let mut scripts = Vec::new();
    for source in ["keep;", "stop;"] {
        let id = client
            .create("SieveScript", json!({"blobId": client.upload(source.as_bytes()).await}))
            .await;
        scripts.push((client.get("SieveScript", &id).await["blobId"].clone(), id));
    }
    let swap = json!({&scripts[0].1: {"blobId": scripts[1].0}, &scripts[1].1: {"blobId": scripts[0].0}});
    assert_eq!(
        client.call("SieveScript/set", json!({"update": swap})).await["notUpdated"],
        json!(null)
    );
    assert_eq!(client.get("SieveScript", &scripts[1].1).await["blobId"], scripts[0].0);
}

#[tokio::test]
async fn s6_1_an_upload_of_any_size_is_described_and_reaches_every_node() {
    let (node, client) = start().await;
    let other_node = OtherNode::sharing_groups_with(&node);
    let (reader, account_id) = (Client::new(&other_node.services, 1).await, client.user.account_id());
    for size in [0, 5, 1_300_000] {
        let bytes = Vec::from_iter((0..=250).cycle().take(size));
        let mut upload = client.jmap.begin_upload(&client.user, &account_id, None).await.unwrap();
        for chunk in bytes.chunks(100_000) {
            upload.push(chunk).await.unwrap();
        }
        let response = upload.finish("image/png").await.unwrap();
        let id = text(&response["blobId"]);
        assert_eq!(
            response,
            json!({"accountId": account_id, "blobId": id, "type": "image/png", "size": size})
        );
        assert_eq!(client.upload(&bytes).await, id);
        assert!(reader.download(&id).await.unwrap() == bytes, "{size}");
    }
}

#[tokio::test]
async fn s6_1_an_upload_beyond_the_limit_is_refused_whether_declared_or_not() {
    let (_node, client) = start().await;
    let max = core_limit(&client, "maxSizeUpload").await;
    let account_id = client.user.account_id();
    let begin = |declared: usize| {
        client
            .jmap
            .begin_upload(&client.user, &account_id, Some(declared as u64))
    };
    let mut upload = begin(max).await.unwrap();
    upload.push(b"a").await.unwrap();
    for problem in [
        begin(max + 1).await.err().unwrap(),
        upload.push(&vec![0; max]).await.unwrap_err(),
    ] {
        let problem = problem.to_json();
        assert_eq!(
            [&problem["type"], &problem["limit"]],
            [&problem_type("limit"), "maxSizeUpload"]
        );
    }
}

#[tokio::test]
async fn s6_2_a_part_downloads_decoded_at_any_depth_and_other_ids_are_not_found() {
    let (_node, client) = start().await;
    let id = client.import(WITH_ATTACHED_MESSAGE, json!({})).await;
    let email = client.get("Email", &id).await;
    let (whole, attached) = (text(&email["blobId"]), text(&email["attachments"][0]["blobId"]));
    let parsed = client.call("Email/parse", json!({"blobIds": [attached]})).await;
    let inner = text(&parsed["parsed"][&attached]["textBody"][0]["blobId"]);
    client
        .update(
            "Email",
            &id,
            json!({"mailboxIds": {client.mailbox("trash").await: true}}),
        )
        .await;
    assert_eq!(
        client.download(&whole).await.unwrap(),
        WITH_ATTACHED_MESSAGE.replace('\n', "\r\n").as_bytes()
    );
    assert_eq!(client.download(&inner).await.unwrap(), b"hello");
    let suffixed = ["-", "-99", "-01", "-+1", "0", &"-1".repeat(50)].map(|suffix| format!("{whole}{suffix}"));
    for unknown in suffixed
        .iter()
        .map(String::as_str)
        .chain(["", "-", "B", "U", "V", "é", &id])
    {
        assert_eq!(client.download(unknown).await, Err(404), "{unknown}");
    }
}

#[tokio::test]
async fn s6_3_blob_copy_needs_another_account_of_the_session() {
    let (_node, client) = start().await;
    let ids = [client.upload(b"a").await];
    for (from, error) in [
        (client.user.account_id(), "invalidArguments"),
        ("A0".to_owned(), "fromAccountNotFound"),
    ] {
        assert_eq!(
            client
                .error("Blob/copy", json!({"fromAccountId": from, "blobIds": ids}))
                .await,
            error
        );
    }
}
