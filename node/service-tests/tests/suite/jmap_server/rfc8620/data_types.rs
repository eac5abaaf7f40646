//! Chapter 1: the data types, and opting in to capabilities.

use serde_json::json;

use crate::jmap_server::client::{start, text, using};
use crate::jmap_server::raw::{CORE, import_on_day, request};

#[tokio::test]
async fn s1_2_ids_are_short_url_safe_and_begin_with_a_letter() {
    let (_node, client) = start().await;
    client.account.set_quota(Some(1 << 20)).await.unwrap();
    let email = client.get("Email", &import_on_day(&client, 1).await).await;
    let blob = client.upload(b"keep;").await;
    let script = client.create("SieveScript", json!({"blobId": blob})).await;
    let mut ids = vec![client.user.account_id(), blob, text(&email["blobId"])];
    ids.push(text(&email["textBody"][0]["blobId"]));
    ids.push(text(&client.get("SieveScript", &script).await["blobId"]));
    for kind in ["Mailbox", "Thread", "Email", "Identity", "Quota", "SieveScript"] {
        ids.push(text(
            &client.call(&format!("{kind}/get"), json!({})).await["list"][0]["id"],
        ));
    }
    for id in ids {
        assert!(id.len() <= 255 && id.starts_with(char::is_alphabetic), "{id}");
        assert!(
            id.bytes().all(|it| it.is_ascii_alphanumeric() || b"-_".contains(&it)),
            "{id}"
        );
    }
}

#[tokio::test]
async fn s1_3_integers_have_53_bits_in_any_notation() {
    let (_node, client) = start().await;
    let max = (1_i64 << 53) - 1;
    for arguments in [
        json!({"limit": max + 1}),
        json!({"limit": 1.5}),
        json!({"limit": "1"}),
        json!({"position": max + 1}),
        json!({"position": -max - 1}),
        json!({"anchorOffset": i64::MIN}),
    ] {
        assert_eq!(client.error("Mailbox/query", arguments).await, "invalidArguments");
    }
    let far = client
        .call("Mailbox/query", json!({"position": max, "limit": max}))
        .await;
    assert_eq!((&far["position"], &far["ids"]), (&json!(max), &json!([])));
    let two = client
        .call("Mailbox/query", json!({"position": -0.0, "limit": 2.0}))
        .await;
    assert_eq!(two["ids"].as_array().unwrap().len(), 2);
}

#[tokio::test]
async fn s1_4_a_utc_date_is_upper_case_and_has_no_offset_or_zero_fraction() {
    let (_node, client) = start().await;
    let properties = json!({"receivedAt": "2014-10-30T06:12:00.000Z"});
    let id = client.import("Subject: a\n\nb\n", properties).await;
    assert_eq!(client.get("Email", &id).await["receivedAt"], "2014-10-30T06:12:00Z");
    for date in [
        "2014-10-30T14:12:00+08:00",
        "2014-10-30t06:12:00Z",
        "2014-10-30T06:12:00z",
        "2014-10-30T06:12Z",
        "2014-02-30T06:12:00Z",
        "2014-10-30",
    ] {
        let error = client.error("Email/query", json!({"filter": {"before": date}})).await;
        assert_eq!(error, "invalidArguments", "{date}");
    }
    let filter = json!({"after": "0000-01-01T00:00:00Z", "before": "9999-12-31T23:59:59Z"});
    assert_eq!(
        client.call("Email/query", json!({"filter": filter})).await["ids"],
        json!([id])
    );
}

#[tokio::test]
async fn s1_6_3_an_id_stays_with_its_record_and_is_not_reused() {
    let (_node, client) = start().await;
    let blob = client.upload(b"keep;").await;
    for (kind, object) in [
        ("Mailbox", json!({"name": "a"})),
        ("SieveScript", json!({"name": "a", "blobId": blob})),
    ] {
        let first = client.create(kind, object.clone()).await;
        client.update(kind, &first, json!({"name": "b"})).await;
        let second = client.create(kind, object.clone()).await;
        assert_eq!(client.get(kind, &first).await["name"], "b");
        client.call(&format!("{kind}/set"), json!({"destroy": [second]})).await;
        let third = client.create(kind, object).await;
        assert!(first != second && second != third && third != first);
    }
}

#[tokio::test]
async fn s1_8_a_method_is_unknown_without_its_capability() {
    let (_node, client) = start().await;
    let arguments = json!({"accountId": client.user.account_id()});
    let methods = [
        "Core/echo",
        "Mailbox/get",
        "Identity/get",
        "VacationResponse/get",
        "Quota/get",
        "SieveScript/get",
    ];
    let calls = methods.map(|name| json!([name, arguments, "c"]));
    for (left_out, method) in methods.into_iter().enumerate() {
        let mut capabilities = using();
        capabilities.as_array_mut().unwrap().remove(left_out);
        let response = request(&client, json!({"using": capabilities, "methodCalls": calls}))
            .await
            .unwrap();
        for (name, response) in methods.into_iter().zip(response["methodResponses"].as_array().unwrap()) {
            assert_eq!(response[1]["type"] == "unknownMethod", name == method, "{response}");
        }
    }
    let empty = request(&client, json!({"using": [CORE], "methodCalls": []}))
        .await
        .unwrap();
    assert_eq!(empty["methodResponses"], json!([]));
}
