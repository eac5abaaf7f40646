//! Sections 5.5 and 5.6: `/query` and `/queryChanges`.

use serde_json::{Value, json};

use crate::jmap_server::client::{Client, start, text};
use crate::jmap_server::raw::import_on_day;

/// Creates mailboxes below a new one. Returns the filter for them, and their ids.
async fn mailboxes(client: &Client, names: &[&str]) -> (Value, Vec<String>) {
    let (parent, mut ids) = (client.create("Mailbox", json!({"name": "parent"})).await, Vec::new());
    for name in names {
        ids.push(
            client
                .create("Mailbox", json!({"name": name, "parentId": parent}))
                .await,
        );
    }
    (json!({"parentId": parent}), ids)
}

/// For two types: the name, a query, and its four results.
async fn queries(client: &Client) -> [(&'static str, Value, Vec<String>); 2] {
    let ((filter, mailboxes), mut emails) = (mailboxes(client, &["b", "d", "f", "h"]).await, Vec::new());
    for day in [2, 4, 6, 8] {
        emails.push(import_on_day(client, day).await);
    }
    [
        (
            "Mailbox",
            json!({"filter": filter, "sort": [{"property": "name"}]}),
            mailboxes,
        ),
        ("Email", json!({"sort": [{"property": "receivedAt"}]}), emails),
    ]
}

fn merged(one: &Value, other: Value) -> Value {
    let members = [one, &other].map(|object| object.as_object().unwrap().clone());
    members.into_iter().flatten().collect()
}

#[tokio::test]
async fn s5_5_position_anchor_and_limit_choose_the_window() {
    let (_node, client) = start().await;
    for (kind, query, ids) in queries(&client).await {
        let method = format!("{kind}/query");
        for (window, position, count) in [
            (json!({}), 0, 4),
            (json!({"position": 1, "limit": 2}), 1, 2),
            (json!({"limit": 0}), 0, 0),
            (json!({"position": 4}), 4, 0),
            (json!({"position": 9}), 9, 0),
            (json!({"position": -1}), 3, 1),
            (json!({"position": -3, "limit": 1}), 1, 1),
            (json!({"position": -9, "limit": 2}), 0, 2),
            (json!({"anchorOffset": 2}), 0, 4),
            (json!({"anchor": ids[2], "position": 1}), 2, 2),
            (json!({"anchor": ids[3], "anchorOffset": -2, "limit": 1}), 1, 1),
            (json!({"anchor": ids[1], "anchorOffset": -5, "limit": 2}), 0, 2),
            (json!({"anchor": ids[1], "anchorOffset": 5}), 6, 0),
        ] {
            for wants_total in [false, true] {
                let arguments = merged(&merged(&query, window.clone()), json!({"calculateTotal": wants_total}));
                let response = client.call(&method, arguments).await;
                assert_eq!(
                    response["ids"],
                    Value::from_iter(ids.iter().skip(position).take(count).cloned()),
                    "{window}"
                );
                assert_eq!(response["position"], position, "{window}");
                assert_eq!(response.get("total"), wants_total.then_some(&json!(4)), "{window}");
                assert_eq!(
                    response.get("limit").is_some(),
                    window.get("limit").is_none(),
                    "{window}"
                );
            }
        }
        let clamped = client.call(&method, json!({"limit": 1_000_000})).await;
        assert!(clamped["limit"].as_u64().unwrap() < 1_000_000);
        assert_eq!(client.error(&method, json!({"limit": -1})).await, "invalidArguments");
        for anchor in ["x".to_owned(), client.mailbox("inbox").await] {
            assert_eq!(
                client.error(&method, merged(&query, json!({"anchor": anchor}))).await,
                "anchorNotFound"
            );
        }
    }
}

#[tokio::test]
async fn s5_5_operators_nest_and_not_means_none() {
    let (_node, client) = start().await;
    let (below_parent, ids) = mailboxes(&client, &["a", "ab", "b", "c"]).await;
    let operator = |name: &str, conditions: Value| json!({"operator": name, "conditions": conditions});
    let both = json!([{"name": "a"}, {"name": "b"}]);
    for (filter, expected) in [
        (operator("AND", both.clone()), 1..2),
        (operator("OR", both.clone()), 0..3),
        (operator("NOT", both.clone()), 3..4),
        (operator("NOT", json!([operator("NOT", both)])), 0..3),
        (operator("AND", json!([])), 0..4),
        (operator("OR", json!([])), 0..0),
        (operator("NOT", json!([])), 0..4),
        (operator("NOT", json!([{}])), 0..0),
        (operator("NOT", json!([{"name": "a", "hasAnyRole": false}])), 2..4),
    ] {
        let arguments =
            json!({"filter": operator("AND", json!([below_parent, filter])), "sort": [{"property": "name"}]});
        assert_eq!(
            client.call("Mailbox/query", arguments).await["ids"],
            json!(ids[expected]),
            "{filter}"
        );
    }
}

#[tokio::test]
async fn s5_5_every_type_tells_unsupported_from_invalid() {
    let (_node, client) = start().await;
    for (kind, string_key) in [
        ("Mailbox", "name"),
        ("Email", "subject"),
        ("EmailSubmission", "emailId"),
        ("Quota", "name"),
        ("SieveScript", "name"),
    ] {
        for (arguments, error) in [
            (json!({"filter": {"colour": "red"}}), "unsupportedFilter"),
            (
                json!({"filter": {"operator": "OR", "conditions": [{}, {"colour": "red"}]}}),
                "unsupportedFilter",
            ),
            (json!({"filter": []}), "invalidArguments"),
            (
                json!({"filter": {"operator": "and", "conditions": []}}),
                "invalidArguments",
            ),
            (json!({"filter": {"operator": "AND"}}), "invalidArguments"),
            (
                json!({"filter": {"operator": "AND", "conditions": [null]}}),
                "invalidArguments",
            ),
            (
                json!({"filter": {"operator": "AND", "conditions": [], "name": "a"}}),
                "invalidArguments",
            ),
            (json!({"sort": [{"property": "colour"}]}), "unsupportedSort"),
            (
                json!({"sort": [{"property": string_key, "collation": "i;none"}]}),
                "unsupportedSort",
            ),
            (
                json!({"sort": [{"property": string_key, "isAscending": 0}]}),
                "invalidArguments",
            ),
            (json!({"sort": [{}]}), "invalidArguments"),
            (json!({"sort": [string_key]}), "invalidArguments"),
        ] {
            assert_eq!(
                client.error(&format!("{kind}/query"), arguments.clone()).await,
                error,
                "{kind} {arguments}"
            );
        }
    }
}

#[tokio::test]
async fn s5_5_a_sort_knows_unicode_and_is_stable_at_every_node() {
    let (node, client) = start().await;
    let (filter, ids) = mailboxes(&client, &["a", "B", "éa", "Éb", "z"]).await;
    for (index, order) in [(0, 10), (3, 10), (4, 9)] {
        client.update("Mailbox", &ids[index], json!({"sortOrder": order})).await;
    }
    let numbers = json!({"property": "sortOrder", "collation": "i;ignored"});
    for (sort, expected) in [
        (json!([{"property": "name"}]), [0, 1, 2, 3, 4]),
        (
            json!([{"property": "name", "isAscending": false, "collation": "i;unicode-casemap"}]),
            [4, 3, 2, 1, 0],
        ),
        (
            json!([numbers, {"property": "name", "isAscending": false}]),
            [2, 1, 4, 3, 0],
        ),
    ] {
        let response = client
            .call("Mailbox/query", json!({"filter": filter, "sort": sort}))
            .await;
        assert_eq!(response["ids"], json!(expected.map(|index| &ids[index])), "{sort}");
    }
    for number in 0..4 {
        client
            .import(
                &format!("Subject: {number}\n\n"),
                json!({"receivedAt": "2020-01-01T00:00:00Z"}),
            )
            .await;
        client.call("Email/query", json!({})).await;
    }
    let without_cache = Client::new(&node.services, 1).await;
    for method in ["Mailbox/query", "Email/query"] {
        assert_eq!(
            client.call(method, json!({})).await,
            without_cache.call(method, json!({"sort": []})).await
        );
    }
}

#[tokio::test]
async fn s5_6_splicing_the_changes_gives_the_new_results() {
    let (_node, client) = start().await;
    for (kind, query, mut ids) in queries(&client).await {
        let [query_method, method, set] = ["query", "queryChanges", "set"].map(|name| format!("{kind}/{name}"));
        let old = client.call(&query_method, query.clone()).await;
        assert_eq!(old["canCalculateChanges"], true);
        client.call(&set, json!({"destroy": [ids[1]]})).await;
        if kind == "Mailbox" {
            client
                .create(kind, merged(&query["filter"], json!({"name": "c"})))
                .await;
            client.update(kind, &ids[3], json!({"name": "a"})).await;
        } else {
            import_on_day(&client, 7).await;
            import_on_day(&client, 1).await;
        }
        let new = client.call(&query_method, query.clone()).await;
        assert_ne!(old["queryState"], new["queryState"]);
        let since = merged(&query, json!({"sinceQueryState": old["queryState"]}));
        let response = client.call(&method, since.clone()).await;
        assert_eq!(
            [&response["oldQueryState"], &response["newQueryState"]],
            [&old["queryState"], &new["queryState"]]
        );
        assert_eq!(response.get("total"), None);
        let [removed, added] = ["removed", "added"].map(|name| response[name].as_array().unwrap());
        assert!(added.is_sorted_by_key(|item| item["index"].as_u64()));
        ids.retain(|id| !removed.contains(&json!(id)));
        for item in added {
            ids.insert(item["index"].as_u64().unwrap().try_into().unwrap(), text(&item["id"]));
        }
        assert_eq!(json!(ids), new["ids"]);
        let count = removed.len() + added.len();
        let exact = client
            .call(
                &method,
                merged(&since, json!({"maxChanges": count, "calculateTotal": true})),
            )
            .await;
        assert_eq!(exact["total"], ids.len());
        assert_eq!(
            client
                .error(&method, merged(&since, json!({"maxChanges": count - 1})))
                .await,
            "tooManyChanges"
        );
        assert_eq!(
            client.error(&method, json!({"sinceQueryState": "x"})).await,
            "cannotCalculateChanges"
        );
    }
}

#[tokio::test]
async fn s5_6_up_to_id_cuts_off_only_an_immutable_query() {
    let (_node, client) = start().await;
    let cached = import_on_day(&client, 2).await;
    let state = client.call("Email/query", json!({})).await["queryState"].clone();
    let [before, after] = [import_on_day(&client, 1).await, import_on_day(&client, 3).await];
    let arguments = json!({"sort": [{"property": "receivedAt"}], "sinceQueryState": state, "upToId": cached});
    let immutable = client.call("Email/queryChanges", arguments.clone()).await;
    assert_eq!(immutable["added"], json!([{"id": before, "index": 0}]));
    for change in [json!({"filter": {"notKeyword": "a"}}), json!({"upToId": "x"})] {
        let response = client.call("Email/queryChanges", merged(&arguments, change)).await;
        assert_eq!(
            response["added"],
            json!([{"id": before, "index": 0}, {"id": after, "index": 2}])
        );
    }
}
