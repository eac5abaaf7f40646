//! What one user cannot do to others: reach their data, exhaust a node (RFC 8620 8.4, 8.5), or undo a concurrent change.

use futures::future::join_all;
use jmap_server::limits::{JMAP_CONCURRENT_DOWNLOADS_MAX, JMAP_CONCURRENT_PUSHES_MAX};
use jmap_server::{Activity, PushOptions};
use jmap_wire::limits::{JMAP_FILTER_NODES_MAX, JMAP_REQUEST_VALUES_MAX, JMAP_SORT_KEYS_MAX};
use mail_model::Footprint;
use node_testing::{OtherNode, TestNode};
use serde_json::{Value, json};

use crate::jmap_server::client::{Client, start, text};
use crate::jmap_server::raw::{
    CORE, core_limit, import_on_day, listen, next_event, problem_type, reference, refusal, request,
};

/// Two users whose accounts are in one group.
async fn neighbours() -> (TestNode, Client, Client) {
    let (node, first) = start().await;
    let [second, third] = [
        Client::new(&node.services, 2).await,
        Client::new(&node.services, 3).await,
    ];
    let pairs = [(&first, &second), (&first, &third), (&second, &third)];
    let (one, other) = pairs
        .into_iter()
        .find(|(one, other)| one.user.group == other.user.group)
        .unwrap();
    (node, one.clone(), other.clone())
}

async fn first_id(client: &Client, kind: &str) -> String {
    text(&client.call(&format!("{kind}/get"), json!({})).await["list"][0]["id"])
}

/// The type of the SetError for a new object.
async fn create_error(client: &Client, kind: &str, object: Value) -> Value {
    client
        .call(&format!("{kind}/set"), json!({"create": {"k": object}}))
        .await["notCreated"]["k"]["type"]
        .clone()
}

#[tokio::test]
async fn no_method_upload_or_download_takes_the_account_id_of_another_user() {
    let (_node, owner, other) = neighbours().await;
    let (id, blob) = (owner.user.account_id(), owner.upload(b"secret").await);
    for (kind, methods) in [
        ("Blob", "copy"),
        ("Mailbox", "get changes query queryChanges set"),
        ("Thread", "get changes"),
        ("Email", "get changes query queryChanges set copy import parse"),
        ("SearchSnippet", "get"),
        ("Identity", "get changes set"),
        ("EmailSubmission", "get changes query queryChanges set"),
        ("VacationResponse", "get set"),
        ("Quota", "get changes query queryChanges"),
        ("SieveScript", "get query set validate test"),
        ("MDN", "send parse"),
        ("Keyword", "list"),
        ("Preference", "get set"),
        ("Recipient", "suggest"),
        ("SenderRule", "get set"),
    ] {
        for method in methods.split(' ') {
            assert_eq!(
                other.error(&format!("{kind}/{method}"), json!({"accountId": id})).await,
                "accountNotFound"
            );
        }
    }
    assert_eq!(
        other
            .error("Blob/copy", json!({"fromAccountId": id, "blobIds": [blob]}))
            .await,
        "fromAccountNotFound"
    );
    assert_eq!(
        other
            .error("Email/copy", json!({"fromAccountId": id, "create": {}}))
            .await,
        "fromAccountNotFound"
    );
    assert_eq!(
        other
            .jmap
            .begin_upload(&other.user, &id, None)
            .await
            .err()
            .unwrap()
            .status,
        404
    );
    assert_eq!(
        other.jmap.download(&other.user, &id, &blob).await.err().unwrap().status,
        404
    );
}

#[tokio::test]
async fn no_id_of_another_account_is_found() {
    let (_node, owner, mut other) = neighbours().await;
    other.jmap = owner.jmap.clone();
    let (email, own_email) = (import_on_day(&owner, 1).await, import_on_day(&other, 1).await);
    let (mailbox, identity) = (owner.mailbox("inbox").await, first_id(&owner, "Identity").await);
    let envelope = json!({
        "mailFrom": {"email": owner.user.address.to_string(), "parameters": {"HOLDFOR": "3600"}},
        "rcptTo": [{"email": owner.user.address.to_string()}],
    });
    let draft = json!({"mailboxIds": {&mailbox: true}, "from": [{"email": owner.user.address.to_string()}]});
    let submission =
        json!({"emailId": owner.create("Email", draft).await, "identityId": identity, "envelope": envelope});
    let script = owner
        .create("SieveScript", json!({"blobId": owner.upload(b"keep;").await}))
        .await;
    for (kind, id) in [
        ("Mailbox", owner.mailbox("trash").await),
        ("Email", email.clone()),
        ("Identity", identity.clone()),
        ("EmailSubmission", owner.create("EmailSubmission", submission).await),
        ("SieveScript", script),
    ] {
        assert_eq!(other.get(kind, &id).await, json!(null));
        let response = other
            .call(&format!("{kind}/set"), json!({"update": {&id: {}}, "destroy": [id]}))
            .await;
        assert_eq!(
            [
                &response["notUpdated"][&id]["type"],
                &response["notDestroyed"][&id]["type"]
            ],
            ["notFound"; 2]
        );
        assert_eq!(owner.get(kind, &id).await["id"], id);
    }
    assert_eq!(
        other
            .get("Thread", &text(&owner.get("Email", &email).await["threadId"]))
            .await,
        json!(null)
    );
    assert_eq!(
        other
            .call("Email/query", json!({"filter": {"inMailbox": mailbox}}))
            .await["ids"],
        json!([])
    );
    assert_eq!(
        other.error("Email/query", json!({"anchor": email})).await,
        "anchorNotFound"
    );
    let snippets = other
        .call(
            "SearchSnippet/get",
            json!({"filter": {"text": "day"}, "emailIds": [email]}),
        )
        .await;
    assert_eq!(snippets["notFound"], json!([email]));
    for (kind, object) in [
        ("Mailbox", json!({"name": "a", "parentId": mailbox})),
        ("Email", json!({"mailboxIds": {&mailbox: true}})),
        (
            "EmailSubmission",
            json!({"emailId": email, "identityId": first_id(&other, "Identity").await}),
        ),
        ("EmailSubmission", json!({"emailId": own_email, "identityId": identity})),
    ] {
        assert_eq!(
            create_error(&other, kind, object.clone()).await,
            "invalidProperties",
            "{object}"
        );
    }
}

#[tokio::test]
async fn no_blob_id_of_another_account_is_found() {
    let (_node, owner, mut other) = neighbours().await;
    other.jmap = owner.jmap.clone();
    let email = owner.get("Email", &import_on_day(&owner, 1).await).await;
    let script = owner
        .create("SieveScript", json!({"blobId": owner.upload(b"keep;").await}))
        .await;
    let (upload, inbox) = (
        owner.upload(b"Subject: a\r\n\r\nb").await,
        json!({other.mailbox("inbox").await: true}),
    );
    let parsed = owner.call("Email/parse", json!({"blobIds": [upload]})).await;
    for blob in [
        text(&email["blobId"]),
        text(&email["textBody"][0]["blobId"]),
        text(&owner.get("SieveScript", &script).await["blobId"]),
        text(&parsed["parsed"][&upload]["textBody"][0]["blobId"]),
        upload.clone(),
    ] {
        assert!(owner.download(&blob).await.is_ok());
        assert_eq!(other.download(&blob).await, Err(404));
        assert_eq!(
            other.call("Email/parse", json!({"blobIds": [blob]})).await["notFound"],
            json!([blob])
        );
        let imported = other
            .call(
                "Email/import",
                json!({"emails": {"k": {"blobId": blob, "mailboxIds": inbox}}}),
            )
            .await;
        assert_eq!(imported["notCreated"]["k"]["properties"], json!(["blobId"]));
        let draft = json!({"mailboxIds": inbox, "attachments": [{"blobId": blob}]});
        assert_eq!(create_error(&other, "Email", draft).await, "blobNotFound");
        assert_eq!(
            create_error(&other, "SieveScript", json!({"blobId": blob})).await,
            "blobNotFound"
        );
        assert_eq!(
            other.call("SieveScript/validate", json!({"blobId": blob})).await["error"]["type"],
            "blobNotFound"
        );
    }
    assert_ne!(other.upload(b"Subject: a\r\n\r\nb").await, upload);
}

#[tokio::test]
async fn no_state_or_push_tells_of_another_account() {
    let (_node, owner, other) = neighbours().await;
    let mut source = listen(&other, ["*", "no", "0"], None).await;
    let (old_state, own_state) = (owner.state("Email").await, other.state("Email").await);
    let email = import_on_day(&owner, 1).await;
    assert_eq!(other.state("Email").await, own_state);
    for state in [old_state, owner.state("Email").await] {
        let calls = json!([
            ["Email/changes", {"sinceState": state}, "0"],
            ["Email/queryChanges", {"sinceQueryState": state}, "1"],
        ]);
        assert!(!json!(other.batch(calls).await).to_string().contains(&email));
    }
    other.create("Mailbox", json!({"name": "a"})).await;
    let expected = json!({other.user.account_id(): {"Mailbox": other.state("Mailbox").await}});
    assert_eq!(next_event(&mut source).await.data["changed"], expected);
}

/// A request that echoes one value, which is given as text.
fn echo_of(value: &str) -> String {
    format!(r#"{{"using":["{CORE}"],"methodCalls":[["Core/echo",{{"a":{value}}},"c"]]}}"#)
}

#[tokio::test]
async fn malformed_deep_and_ambiguous_json_is_refused() {
    let (_node, client) = start().await;
    let values = [
        "[1,]",
        "01",
        "NaN",
        "1e999",
        r#""\ud800""#,
        "\"\n\"",
        r#"{"b":1,"b":1}"#,
        r#"{"b":1,"\u0062":2}"#,
        r#"{"$serde_json::private::RawValue":"[1]"}"#,
        r#"{"b/$serde_json::private::RawValue":"[1]"}"#,
        &"[".repeat(1_000_000),
        &r#"{"a":"#.repeat(1_000_000),
        &("[".repeat(200) + &"]".repeat(200)),
    ];
    let (valid, mut bodies) = (
        echo_of("\"a\""),
        Vec::from_iter(values.map(|value| echo_of(value).into_bytes())),
    );
    bodies.extend((0..valid.len()).map(|end| valid.as_bytes()[..end].to_vec()));
    bodies.push(format!("{valid}{valid}").into_bytes());
    bodies.push(
        valid
            .bytes()
            .map(|byte| if byte == b'a' { 0xff } else { byte })
            .collect(),
    );
    for body in bodies {
        let start = String::from_utf8_lossy(&body[..body.len().min(120)]).into_owned();
        assert_eq!(refusal(&client, body).await["type"], problem_type("notJSON"), "{start}");
    }
}

#[tokio::test]
async fn a_small_request_cannot_take_much_memory_or_work() {
    let (_node, client) = start().await;
    for (item, count) in [
        ("0,", JMAP_REQUEST_VALUES_MAX),
        (r#"{"":0},"#, JMAP_REQUEST_VALUES_MAX / 5),
    ] {
        let body = echo_of(&format!("[{}0]", item.repeat(count)));
        assert_eq!(refusal(&client, body).await["limit"], "maxSizeRequest");
    }
    let long_id = json!({"using": [], "methodCalls": [], "createdIds": {"k": "a".repeat(256)}});
    assert_eq!(
        refusal(&client, long_id.to_string()).await["type"],
        problem_type("notRequest")
    );
    let wide = json!({"filter": {"operator": "OR", "conditions": vec![json!({}); JMAP_FILTER_NODES_MAX]}});
    assert_eq!(client.error("Email/query", wide).await, "unsupportedFilter");
    let keys = json!({"sort": vec![json!({"property": "size"}); JMAP_SORT_KEYS_MAX + 1]});
    assert_eq!(client.error("Email/query", keys).await, "unsupportedSort");
    let (inbox, slashes) = (client.mailbox("inbox").await, "/".repeat(100_000));
    let response = client
        .call("Mailbox/set", json!({"update": {&inbox: {slashes: 1}}}))
        .await;
    assert_eq!(response["notUpdated"][&inbox]["type"], "invalidPatch");
}

/// Calls that each echo two copies of the previous response.
fn doubling(seed: Value, count: usize) -> Value {
    let call = |number: usize| {
        let previous = reference(&(number - 1).to_string(), "Core/echo", "");
        json!(["Core/echo", {"#a": previous, "#b": previous}, number.to_string()])
    };
    std::iter::once(json!(["Core/echo", seed, "0"]))
        .chain((1..count).map(call))
        .collect()
}

#[tokio::test]
async fn references_can_neither_double_a_response_nor_walk_it_for_ever() {
    let (_node, client) = start().await;
    let responses = client.batch(doubling(json!({"a": "a".repeat(1 << 20)}), 64)).await;
    let first_error = responses.iter().position(|response| response[0] == "error").unwrap();
    assert!(first_error < 8);
    assert_eq!(responses[first_error][1]["type"], "requestTooLarge");
    let walks = Value::from_iter((0..1_000).map(|it| (format!("#{it}"), reference("0", "Core/echo", "/a/*/*"))));
    let calls = json!([["Core/echo", {"a": vec![json!([]); 50_000]}, "0"], ["Core/echo", walks, "1"]]);
    assert_eq!(client.batch(calls).await[1][1]["type"], "requestTooLarge");
}

#[tokio::test]
async fn large_requests_count_against_the_memory_of_their_account_only() {
    let (node, client, other) = neighbours().await;
    let uploads = &node.services.budgets.uploads;
    let account = net::budget::Client::Account(client.user.account);
    let mut running = uploads.begin(account, std::time::Duration::ZERO).unwrap();
    let footprint = Footprint {
        memory_bytes: 200 << 20,
        disk_bytes: 0,
    };
    running.charge(footprint).unwrap();
    let calls = doubling(json!({"a": "a".repeat(400_000)}), 2);
    assert_eq!(client.batch(calls.clone()).await[1][1]["type"], "serverUnavailable");
    let large = json!({"using": [], "methodCalls": [], "a": "a".repeat(1 << 20)});
    assert_eq!(request(&client, large).await.unwrap_err().status, 503);
    assert_eq!(client.call("Mailbox/get", json!({})).await["notFound"], json!([]));
    assert_eq!(other.batch(calls.clone()).await[1][0], "Core/echo");
    drop(running);
    assert_eq!(client.batch(calls).await[1][0], "Core/echo");
    assert_eq!(uploads.total_charge(), Footprint::default());
}

#[tokio::test]
async fn concurrency_is_limited_for_each_account_and_kind() {
    let (_node, client, other) = neighbours().await;
    let (jmap, user, id) = (&client.jmap, &client.user, client.user.account_id());
    let (blob, mut permits) = (client.upload(b"a").await, Vec::new());
    for (activity, max) in [
        (Activity::Request, core_limit(&client, "maxConcurrentRequests").await),
        (Activity::Upload, core_limit(&client, "maxConcurrentUpload").await),
        (Activity::Download, JMAP_CONCURRENT_DOWNLOADS_MAX),
        (Activity::Push, JMAP_CONCURRENT_PUSHES_MAX),
    ] {
        permits.extend((0..max).map(|_| jmap.admit(user, activity).unwrap()));
        assert!(jmap.admit(&other.user, activity).is_ok());
        permits.pop();
        permits.push(jmap.admit(user, activity).unwrap());
    }
    assert_eq!(
        jmap.admit(user, Activity::Request).err().unwrap().limit,
        Some("maxConcurrentRequests")
    );
    assert_eq!(
        jmap.begin_upload(user, &id, None).await.err().unwrap().limit,
        Some("maxConcurrentUpload")
    );
    assert_eq!(client.download(&blob).await, Err(429));
    let source = jmap.event_source(user.clone(), PushOptions::default(), None).await;
    assert_eq!(source.err().unwrap().status, 429);
    drop(permits);
    assert_eq!(client.download(&blob).await.unwrap(), b"a");
}

/// Sends one `/set` to each node at once, and returns the responses.
async fn race(clients: &[Client; 2], kind: &str, arguments: impl Fn(usize) -> Value) -> Vec<Value> {
    let calls = [0, 1].map(|node| clients[node].batch(json!([[format!("{kind}/set"), arguments(node), "c"]])));
    join_all(calls).await.concat()
}

#[tokio::test]
async fn of_two_sets_with_one_state_at_two_nodes_exactly_one_wins() {
    let (node, client) = start().await;
    let other_node = OtherNode::sharing_groups_with(&node);
    let clients = [client.clone(), Client::new(&other_node.services, 1).await];
    let script = json!({"blobId": client.upload(b"keep;").await});
    for (kind, id, property) in [
        ("Mailbox", client.create("Mailbox", json!({"name": "a"})).await, "name"),
        ("Email", import_on_day(&client, 1).await, "keywords"),
        ("Identity", first_id(&client, "Identity").await, "name"),
        ("VacationResponse", "singleton".to_owned(), "subject"),
        ("SieveScript", client.create("SieveScript", script).await, "name"),
    ] {
        let value = |node: usize| match kind {
            "Email" => json!({format!("n{node}"): true}),
            _ => json!(format!("n{node}")),
        };
        let state = client.state(kind).await;
        let responses = race(
            &clients,
            kind,
            |node| json!({"ifInState": state, "update": {&id: {property: value(node)}}}),
        )
        .await;
        let winner = responses.iter().position(|response| response[0] != "error").unwrap();
        assert_eq!(
            responses[1 - winner][1]["type"],
            "stateMismatch",
            "{kind} {responses:?}"
        );
        assert_eq!(clients[1 - winner].get(kind, &id).await[property], value(winner));
        assert_eq!(responses[winner][1]["newState"], clients[1 - winner].state(kind).await);
    }
}

#[tokio::test]
async fn two_sets_without_a_state_at_two_nodes_both_take_effect() {
    let (node, client) = start().await;
    let other_node = OtherNode::sharing_groups_with(&node);
    let clients = [client.clone(), Client::new(&other_node.services, 1).await];
    let blob = client.upload(b"keep;").await;
    let create = |node: usize| json!({"create": {"k": {"name": node.to_string(), "blobId": blob}}});
    for (node, response) in race(&clients, "SieveScript", create).await.into_iter().enumerate() {
        let script = client
            .get("SieveScript", &text(&response[1]["created"]["k"]["id"]))
            .await;
        assert_eq!(script["name"], node.to_string());
    }
}
