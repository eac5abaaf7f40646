//! Chapters 3 and 4: requests, responses and errors. `references.rs` has 3.7.

use serde_json::{Value, json};

use crate::jmap_server::client::{start, using};
use crate::jmap_server::raw::{CORE, core_limit, problem_type, refusal, request};

#[tokio::test]
async fn s3_3_calls_run_in_order_and_go_on_after_an_error() {
    let (_node, client) = start().await;
    let query = json!({"filter": {"name": "zebra"}});
    let calls = json!([
        ["Mailbox/query", query, "same"],
        ["Mailbox/zap", {}, ""],
        ["Mailbox/set", {"create": {"k": {"name": "zebra"}}}, "ü #"],
        ["Mailbox/query", query, "same"],
    ]);
    let responses = client.batch(calls).await;
    let heads = Value::from_iter(responses.iter().map(|response| json!([response[0], response[2]])));
    let expected = json!([
        ["Mailbox/query", "same"],
        ["error", ""],
        ["Mailbox/set", "ü #"],
        ["Mailbox/query", "same"]
    ]);
    assert_eq!(heads, expected);
    assert_eq!(responses[0][1]["ids"], json!([]));
    assert_eq!(responses[1][1]["type"], "unknownMethod");
    assert_eq!(responses[3][1]["ids"], json!([responses[2][1]["created"]["k"]["id"]]));
}

#[tokio::test]
async fn s3_4_created_ids_come_back_only_if_given_and_other_properties_are_ignored() {
    let (_node, client) = start().await;
    let parent = client.create("Mailbox", json!({"name": "parent"})).await;
    let create = json!({"new": {"name": "child", "parentId": "#old"}, "bad": {}, "reused": {}});
    let calls = json!([["Mailbox/set", {"accountId": client.user.account_id(), "create": create}, "c"]]);
    let body =
        json!({"using": using(), "methodCalls": calls, "createdIds": {"old": parent, "reused": "x"}, "future": [1]});
    let response = request(&client, body).await.unwrap();
    let child = &response["methodResponses"][0][1]["created"]["new"]["id"];
    assert_eq!(
        response["createdIds"],
        json!({"old": parent, "reused": "x", "new": child})
    );
    assert_eq!(client.get("Mailbox", child.as_str().unwrap()).await["parentId"], parent);
    let without = request(&client, json!({"using": [], "methodCalls": []})).await.unwrap();
    assert_eq!(without.get("createdIds"), None);
    let empty = request(&client, json!({"using": [], "methodCalls": [], "createdIds": {}}))
        .await
        .unwrap();
    assert_eq!(empty["createdIds"], json!({}));
}

#[tokio::test]
async fn s3_5_an_omitted_argument_has_its_default() {
    let (_node, client) = start().await;
    let query = json!({
        "filter": null, "sort": null, "position": 0, "anchor": null, "anchorOffset": 0, "limit": null, "calculateTotal": false,
    });
    for (method, defaults) in [
        ("Mailbox/get", json!({"ids": null, "properties": null})),
        (
            "Mailbox/set",
            json!({"ifInState": null, "create": null, "update": null, "destroy": null}),
        ),
        ("Mailbox/query", query),
    ] {
        assert_eq!(
            client.call(method, defaults).await,
            client.call(method, json!({})).await
        );
    }
}

#[tokio::test]
async fn s3_6_1_a_request_of_another_shape_is_not_a_request() {
    let (_node, client) = start().await;
    let with_call = |call: Value| json!({"using": [CORE], "methodCalls": [call]});
    for body in [
        json!([[CORE], []]),
        json!(null),
        json!({"using": [CORE]}),
        json!({"methodCalls": []}),
        json!({"using": CORE, "methodCalls": []}),
        json!({"using": [1], "methodCalls": []}),
        json!({"using": [CORE], "methodCalls": {}}),
        json!({"using": [CORE], "methodCalls": [], "createdIds": []}),
        json!({"using": [CORE], "methodCalls": [], "createdIds": {"a": 1}}),
        with_call(json!(["Core/echo", {}])),
        with_call(json!(["Core/echo", {}, "c", "d"])),
        with_call(json!(["Core/echo", null, "c"])),
        with_call(json!(["Core/echo", [], "c"])),
        with_call(json!(["Core/echo", {}, 1])),
    ] {
        let problem = refusal(&client, body.to_string()).await;
        assert_eq!(problem["type"], problem_type("notRequest"), "{body}");
        assert_eq!(problem["status"], 400);
    }
    let unknown = json!({"using": [CORE, "urn:ietf:params:jmap:calendars"], "methodCalls": []});
    assert_eq!(
        refusal(&client, unknown.to_string()).await["type"],
        problem_type("unknownCapability")
    );
}

#[tokio::test]
async fn s3_6_1_a_limit_is_exact_and_is_named() {
    let (_node, client) = start().await;
    let echoes = |count| json!({"using": [CORE], "methodCalls": vec![json!(["Core/echo", {}, "c"]); count]});
    let calls_max = core_limit(&client, "maxCallsInRequest").await;
    assert!(request(&client, echoes(calls_max)).await.is_ok());
    let mut body = echoes(0).to_string();
    body += &" ".repeat(core_limit(&client, "maxSizeRequest").await - body.len());
    assert!(client.jmap.process(&client.user, body.as_bytes()).await.is_ok());
    for (body, limit) in [
        (echoes(calls_max + 1).to_string(), "maxCallsInRequest"),
        (body + " ", "maxSizeRequest"),
    ] {
        let problem = refusal(&client, body).await;
        assert_eq!([&problem["type"], &problem["limit"]], [&problem_type("limit"), limit]);
    }
}

#[tokio::test]
async fn s3_9_bad_arguments_end_the_method_before_any_change() {
    let (_node, client) = start().await;
    let state = client.state("Mailbox").await;
    for (name, value, error) in [
        ("unknown", json!(1), "invalidArguments"),
        ("destroy", json!("a"), "invalidArguments"),
        ("destroy", json!([1]), "invalidArguments"),
        ("update", json!({"a": 1}), "invalidArguments"),
        ("ifInState", json!(1), "invalidArguments"),
        ("onDestroyRemoveEmails", json!("true"), "invalidArguments"),
        ("accountId", json!(null), "invalidArguments"),
        ("unknown", json!(null), "invalidArguments"),
        ("accountId", json!("nobody"), "accountNotFound"),
    ] {
        let arguments = json!({"create": {"k": {"name": "a"}}, name: value});
        assert_eq!(client.error("Mailbox/set", arguments).await, error, "{name}");
    }
    assert_eq!(client.error("Mailbox/changes", json!({})).await, "invalidArguments");
    assert_eq!(client.state("Mailbox").await, state);
}

#[tokio::test]
async fn s4_echo_returns_exactly_its_arguments() {
    let (_node, client) = start().await;
    for arguments in [
        json!({}),
        json!({"": null, "a": [1, -2, 0.5, true, {"#b": "\u{0}é😀"}], "accountId": 7}),
    ] {
        assert_eq!(client.call("Core/echo", arguments.clone()).await, arguments);
    }
}
