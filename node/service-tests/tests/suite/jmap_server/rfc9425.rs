//! Quotas. No quota has a description, a soft limit or a scope beyond the account, so the rules for those have no test.

use mailstore::front::Freshness;
use serde_json::{Value, json};

use crate::jmap_server::client::start;
use crate::jmap_server::raw::{CORE, import_on_day, listen, next_states, reference, request, session};

const QUOTA: &str = "urn:ietf:params:jmap:quota";

#[tokio::test]
async fn s2_1_the_capability_is_an_empty_object() {
    let (_node, client) = start().await;
    let session = session(&client).await;
    assert_eq!(session["capabilities"][QUOTA], json!({}));
    assert_eq!(
        session["accounts"][client.user.account_id()]["accountCapabilities"][QUOTA],
        json!({})
    );
}

#[tokio::test]
async fn s4_1_a_quota_has_every_field_and_its_hard_limit_holds() {
    let (_node, client) = start().await;
    assert_eq!(client.call("Quota/get", json!({})).await["list"], json!([]));
    client.account.set_quota(Some(2_000)).await.unwrap();
    let message = format!("Subject: a\n\n{}", "some text\n".repeat(200));
    let email = client.get("Email", &client.import(&message, json!({})).await).await;
    let expected = json!([{
        "id": "storage", "resourceType": "octets", "used": email["size"], "hardLimit": 2_000, "scope": "account",
        "name": "Mail storage", "types": ["Email"], "warnLimit": null, "softLimit": null, "description": null,
    }]);
    assert_eq!(client.call("Quota/get", json!({"ids": null})).await["list"], expected);
    let draft = json!({"mailboxIds": email["mailboxIds"], "subject": "one more"});
    let response = client.call("Email/set", json!({"create": {"k": draft}})).await;
    assert_eq!(response["notCreated"]["k"]["type"], "overQuota");
}

#[tokio::test]
async fn s4_1_a_client_that_does_not_use_mail_sees_no_quota() {
    let (_node, client) = start().await;
    let (state, id) = (client.state("Quota").await, client.user.account_id());
    client.account.set_quota(Some(100)).await.unwrap();
    let calls = json!([
        ["Quota/get", {"accountId": id}, "list"],
        ["Quota/get", {"accountId": id, "ids": ["storage"]}, "list"],
        ["Quota/query", {"accountId": id}, "ids"],
        ["Quota/changes", {"accountId": id, "sinceState": state}, "created"],
        ["Quota/queryChanges", {"accountId": id, "sinceQueryState": state}, "added"],
    ]);
    let response = request(&client, json!({"using": [CORE, QUOTA], "methodCalls": calls}))
        .await
        .unwrap();
    for response in response["methodResponses"].as_array().unwrap() {
        assert_eq!(response[1][response[2].as_str().unwrap()], json!([]), "{response}");
    }
}

#[tokio::test]
async fn s4_3_updated_properties_names_used_only_if_nothing_else_has_changed() {
    let (_node, client) = start().await;
    for (limit, list) in [
        (Some(500), "created"),
        (Some(900), "updated"),
        (None, "destroyed"),
        (Some(500), "created"),
    ] {
        let state = client.state("Quota").await;
        client.account.set_quota(limit).await.unwrap();
        let response = client.call("Quota/changes", json!({"sinceState": state})).await;
        assert_eq!(
            (&response[list], response.get("updatedProperties")),
            (&json!(["storage"]), Some(&Value::Null))
        );
    }
    let state = client.state("Quota").await;
    import_on_day(&client, 1).await;
    let used = client.account.quota(Freshness::Latest).await.unwrap().used_bytes;
    let get = json!({
        "#ids": reference("0", "Quota/changes", "/updated"),
        "#properties": reference("0", "Quota/changes", "/updatedProperties"),
    });
    let responses = client
        .batch(json!([["Quota/changes", {"sinceState": state}, "0"], ["Quota/get", get, "1"]]))
        .await;
    assert_eq!(responses[1][1]["list"], json!([{"id": "storage", "used": used}]));
}

#[tokio::test]
async fn s4_4_a_query_has_four_conditions_and_two_sort_keys_and_can_be_updated() {
    let (_node, client) = start().await;
    let state = client.call("Quota/query", json!({})).await["queryState"].clone();
    client.account.set_quota(Some(100)).await.unwrap();
    let sort = json!([{"property": "name"}, {"property": "used", "isAscending": false}]);
    let matching = json!({"name": "stor", "scope": "account", "resourceType": "octets", "type": "Email"});
    let response = client
        .call("Quota/query", json!({"filter": matching, "sort": sort}))
        .await;
    assert_eq!(response["ids"], json!(["storage"]));
    for (name, value) in [
        ("name", "x"),
        ("scope", "acc"),
        ("resourceType", "count"),
        ("type", "Mail"),
    ] {
        let mut filter = matching.clone();
        filter[name] = value.into();
        assert_eq!(
            client.call("Quota/query", json!({"filter": filter})).await["ids"],
            json!([]),
            "{name}"
        );
    }
    let changes = client
        .call("Quota/queryChanges", json!({"sinceQueryState": state}))
        .await;
    assert_eq!(
        [&changes["removed"], &changes["added"]],
        [&json!([]), &json!([{"id": "storage", "index": 0}])]
    );
}

#[tokio::test]
async fn s6_a_new_limit_and_new_mail_are_pushed() {
    let (_node, client) = start().await;
    let mut source = listen(&client, ["Quota", "no", "0"], None).await;
    client.account.set_quota(Some(500)).await.unwrap();
    assert_eq!(
        next_states(&client, &mut source).await,
        json!({"Quota": client.state("Quota").await})
    );
    import_on_day(&client, 1).await;
    assert_eq!(
        next_states(&client, &mut source).await,
        json!({"Quota": client.state("Quota").await})
    );
}
