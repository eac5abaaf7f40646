//! Section 3.7: references to the results of earlier calls.

use serde_json::{Value, json};

use crate::jmap_server::client::{Client, start};
use crate::jmap_server::raw::{import_on_day, reference};

/// The response to an echo of `arguments`, after two echoes with the call id `a`, and an error with `e`.
async fn echo_after_others(client: &Client, arguments: Value) -> Value {
    let first = json!({
        "list": [{"id": 1, "ids": [2, 3]}, {"id": 4, "ids": []}, {"id": null, "ids": [[5]]}],
        "a/b": {"~": 6, "~1": 7, "*": 8, "": 9},
        "empty": [],
    });
    let calls = json!([
        ["Core/echo", first, "a"],
        ["Core/echo", {"second": true}, "a"],
        ["Core/none", {}, "e"],
        ["Core/echo", arguments, "self"],
        ["Core/echo", {}, "later"],
    ]);
    client.batch(calls).await.remove(3)
}

#[tokio::test]
async fn s3_7_a_path_is_a_pointer_with_a_wildcard_that_flattens() {
    let (_node, client) = start().await;
    for (path, expected) in [
        ("/list/0/id", json!(1)),
        ("/list/2/id", json!(null)),
        ("/list/2/ids", json!([[5]])),
        ("/list/*/id", json!([1, 4, null])),
        ("/list/*/ids", json!([2, 3, [5]])),
        ("/list/*/ids/*", json!([2, 3, 5])),
        ("/empty/*/anything", json!([])),
        ("/a~1b/~0", json!(6)),
        ("/a~1b/~01", json!(7)),
        ("/a~1b/*", json!(8)),
        ("/a~1b/", json!(9)),
    ] {
        let response = echo_after_others(&client, json!({"#x": reference("a", "Core/echo", path)})).await;
        assert_eq!(response[1], json!({"x": expected}), "{path}");
    }
    let whole = echo_after_others(&client, json!({"#x": reference("a", "Core/echo", "")})).await;
    assert_eq!(whole[1]["x"]["empty"], json!([]));
}

#[tokio::test]
async fn s3_7_a_reference_that_does_not_resolve_rejects_the_method() {
    let (_node, client) = start().await;
    let paths = [
        "list",
        "/second",
        "/list/3",
        "/list/-",
        "/list/01",
        "/list/+1",
        "/list/*/none",
        "/list/0/id/*",
        "/a~2b",
    ];
    let others = [
        reference("none", "Core/echo", ""),
        reference("self", "Core/echo", ""),
        reference("later", "Core/echo", ""),
        reference("a", "Mailbox/get", ""),
        reference("e", "Core/none", ""),
        json!({"resultOf": "a", "name": "Core/echo"}),
        json!(["a", "Core/echo", ""]),
        json!(null),
    ];
    for bad in paths
        .map(|path| reference("a", "Core/echo", path))
        .into_iter()
        .chain(others)
    {
        let response = echo_after_others(&client, json!({"#x": bad})).await;
        assert_eq!(
            [&response[0], &response[1]["type"]],
            ["error", "invalidResultReference"],
            "{bad}"
        );
    }
    let both = echo_after_others(&client, json!({"x": null, "#x": reference("a", "Core/echo", "")})).await;
    assert_eq!(both[1]["type"], "invalidArguments");
}

#[tokio::test]
async fn s3_7_references_lead_from_a_query_to_the_emails_of_its_threads() {
    let (_node, client) = start().await;
    let id = import_on_day(&client, 1).await;
    let calls = json!([
        ["Email/query", {}, "0"],
        ["Email/get", {"#ids": reference("0", "Email/query", "/ids"), "properties": ["threadId"]}, "1"],
        ["Thread/get", {"#ids": reference("1", "Email/get", "/list/*/threadId")}, "2"],
        ["Email/get", {"#ids": reference("2", "Thread/get", "/list/*/emailIds"), "properties": ["subject"]}, "3"],
        ["Email/get", {"#ids": reference("0", "Email/query", "/position")}, "4"],
    ]);
    let responses = client.batch(calls).await;
    assert_eq!(responses[3][1]["list"], json!([{"id": id, "subject": "day 1"}]));
    assert_eq!(responses[4][1]["type"], "invalidArguments");
}
