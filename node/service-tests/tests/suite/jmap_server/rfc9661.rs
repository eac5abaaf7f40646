//! Sieve scripts. The vacation response is not a script here, so the rules of section 4 for such a script have no test.

use mail_model::ScriptName;
use mailstore::command::ScriptChange;
use mailstore::front::Freshness;
use mailstore::limits::SCRIPT_BYTES_PER_ACCOUNT;
use mailstore::record::ObjectValue;
use serde_json::{Value, json};

use crate::jmap_server::client::{Client, start, text};
use crate::jmap_server::raw::{listen, next_states, session, sorted};

const SIEVE: &str = "urn:ietf:params:jmap:sieve";

async fn capability(client: &Client) -> Value {
    session(client).await["accounts"][client.user.account_id()]["accountCapabilities"][SIEVE].clone()
}

async fn limit(client: &Client, name: &str) -> usize {
    capability(client).await[name].as_u64().unwrap().try_into().unwrap()
}

async fn set(client: &Client, arguments: Value) -> Value {
    client.call("SieveScript/set", arguments).await
}

async fn create(client: &Client, name: &str) -> String {
    let script = json!({"name": name, "blobId": client.upload(b"keep;").await});
    client.create("SieveScript", script).await
}

/// The SetError for a new script; `null` if it is created.
async fn create_error(client: &Client, name: &str, source: &[u8]) -> Value {
    let script = json!({"name": name, "blobId": client.upload(source).await});
    set(client, json!({"create": {"k": script}})).await["notCreated"]["k"].clone()
}

/// The name of the script that delivery runs.
async fn active(client: &Client) -> Option<String> {
    client.account.scripts(Freshness::Latest).await.unwrap().active
}

#[tokio::test]
async fn s1_2_1_the_capability_has_every_property_and_each_extension_works() {
    let (_node, client) = start().await;
    let implementation = text(&session(&client).await["capabilities"][SIEVE]["implementation"]);
    assert_eq!(implementation, concat!("Holdfast ", env!("CARGO_PKG_VERSION")));
    assert!(limit(&client, "maxSizeScriptName").await >= 512 && limit(&client, "maxNumberRedirects").await > 0);
    let capability = capability(&client).await;
    let extensions = sorted(&capability["sieveExtensions"]);
    for (property, extension) in [("notificationMethods", "enotify"), ("externalLists", "extlists")] {
        assert_eq!(
            capability.get(property).unwrap().is_array(),
            extensions.iter().any(|it| it == extension)
        );
    }
    let source = format!("require {};", json!(extensions));
    assert_eq!(create_error(&client, "all", source.as_bytes()).await, json!(null));
}

#[tokio::test]
async fn s2_1_a_name_is_optional_unique_and_valid_for_managesieve() {
    let (_node, client) = start().await;
    let longest = "😀".repeat(limit(&client, "maxSizeScriptName").await / 4);
    let (id, other) = (create(&client, &longest).await, create(&client, "a/b").await);
    for name in [
        "",
        "a\0",
        "a\u{1f}",
        "a\u{7f}",
        "a\u{9f}",
        "a\u{2028}",
        "a\u{2029}",
        &format!("{longest}a"),
    ] {
        assert_eq!(
            create_error(&client, name, b"keep;").await["properties"],
            json!(["name"]),
            "{name:?}"
        );
    }
    let renamed = set(&client, json!({"update": {&other: {"name": longest}}})).await;
    for error in [
        &create_error(&client, &longest, b"keep;").await,
        &renamed["notUpdated"][&other],
    ] {
        assert_eq!([&error["type"], &error["existingId"]], ["alreadyExists", id.as_str()]);
    }
    let blob = client.upload(b"keep;").await;
    let response = set(
        &client,
        json!({"create": {"a": {"blobId": blob}, "b": {"name": null, "blobId": blob}}}),
    )
    .await;
    for created in ["a", "b"].map(|id| &response["created"][id]) {
        assert_eq!(*created, client.get("SieveScript", &text(&created["id"])).await);
    }
}

#[tokio::test]
async fn s2_2_content_is_valid_sieve_for_create_update_and_validate() {
    let (_node, client) = start().await;
    let id = create(&client, "old").await;
    let deep = "if true {".repeat(20_000);
    let sources: [&[u8]; 5] = [
        b"",
        b"require \"fileinto\"; fileinto \"caf\xe9\";",
        b"keep;\n\nfly;",
        b"require \"wings\";",
        deep.as_bytes(),
    ];
    for source in sources {
        let blob = client.upload(source).await;
        let updated = set(&client, json!({"update": {&id: {"name": "new", "blobId": blob}}})).await;
        let validated = client.call("SieveScript/validate", json!({"blobId": blob})).await;
        for error in [
            &create_error(&client, "a", source).await,
            &updated["notUpdated"][&id],
            &validated["error"],
        ] {
            assert_eq!(error["type"], "invalidSieve", "{error}");
        }
    }
    assert!(text(&create_error(&client, "a", sources[2]).await["description"]).contains("line 3"));
    assert_eq!(create_error(&client, "a", b"keep;").await, json!(null));
    assert_eq!(client.get("SieveScript", &id).await["name"], "old");
}

#[tokio::test]
async fn a_script_in_latin_1_is_stored_as_it_is() {
    let node = node_testing::node_at_latest_level(1).await;
    let client = Client::new(&node.services, 1).await;
    let source = b"require \"vacation\"; # caf\xe9\nvacation \"Gr\xfc\xdfe\";";
    assert_eq!(create_error(&client, "a", source).await, json!(null));
    assert_eq!(client.account.script("a").await.unwrap(), source);
}

#[tokio::test]
async fn s2_3_scripts_are_those_of_managesieve_and_their_changes_are_pushed() {
    let (_node, client) = start().await;
    let mut source = listen(&client, ["SieveScript", "no", "0"], None).await;
    let put = ScriptChange::PutActive(ScriptName::new("main").unwrap(), ObjectValue(b"keep;\r\n".to_vec()));
    client.account.change_scripts(put, None).await.unwrap();
    let response = client.call("SieveScript/get", json!({})).await;
    assert_eq!(
        next_states(&client, &mut source).await,
        json!({"SieveScript": response["state"]})
    );
    let [id, blob] = ["id", "blobId"].map(|name| text(&response["list"][0][name]));
    assert_eq!(
        response["list"],
        json!([{"id": id, "name": "main", "blobId": blob, "isActive": true}])
    );
    assert_eq!(client.download(&blob).await.unwrap(), b"keep;\r\n");
    let patch = json!({"name": "new", "blobId": client.upload(b"stop;").await});
    let updated = set(&client, json!({"update": {&id: patch}})).await;
    let script = client.get("SieveScript", &id).await;
    assert_eq!(updated["updated"], json!({id: {"blobId": script["blobId"]}}));
    assert_eq!(client.account.script("new").await.unwrap(), b"stop;");
    assert_eq!(active(&client).await.unwrap(), "new");
}

#[tokio::test]
async fn s2_4_activation_and_deactivation_are_reported() {
    let (_node, client) = start().await;
    let (old, script) = (
        create(&client, "old").await,
        json!({"name": "new", "blobId": client.upload(b"stop;").await}),
    );
    for deactivates in [false, false, true] {
        let response = set(
            &client,
            json!({"onSuccessActivateScript": old, "onSuccessDeactivateScript": deactivates}),
        )
        .await;
        assert_eq!(response["updated"], json!({&old: {"isActive": true}}));
        assert_eq!(active(&client).await.unwrap(), "old");
    }
    let response = set(
        &client,
        json!({"create": {"k": script}, "onSuccessActivateScript": "#k"}),
    )
    .await;
    assert_eq!(response["created"]["k"]["isActive"], true);
    assert_eq!(response["updated"], json!({&old: {"isActive": false}}));
    assert_eq!(response["newState"], client.state("SieveScript").await);
    let new = text(&response["created"]["k"]["id"]);
    let response = set(
        &client,
        json!({"onSuccessActivateScript": "x", "onSuccessDeactivateScript": true}),
    )
    .await;
    assert_eq!(response["updated"], json!({new: {"isActive": false}}));
    assert_eq!(active(&client).await, None);
}

#[tokio::test]
async fn s2_4_the_active_script_stays_unless_a_call_that_succeeds_says_otherwise() {
    let (_node, client) = start().await;
    let (id, other) = (create(&client, "active").await, create(&client, "other").await);
    set(&client, json!({"onSuccessActivateScript": id})).await;
    for arguments in [
        json!({"onSuccessActivateScript": "x"}),
        json!({"onSuccessActivateScript": "#x"}),
        json!({"onSuccessActivateScript": null, "onSuccessDeactivateScript": false}),
        json!({"onSuccessActivateScript": other, "create": {"k": {}}}),
        json!({"onSuccessActivateScript": other, "update": {"x": {}}}),
        json!({"onSuccessDeactivateScript": true, "destroy": ["x"]}),
        json!({"update": {&other: {"isActive": true}}}),
    ] {
        assert_eq!(
            set(&client, arguments.clone()).await["updated"],
            json!(null),
            "{arguments}"
        );
    }
    let response = set(&client, json!({"destroy": [id], "onSuccessDeactivateScript": true})).await;
    assert_eq!(response["notDestroyed"][&id]["type"], "sieveIsActive");
    assert_eq!(active(&client).await.unwrap(), "active");
    set(&client, json!({"onSuccessDeactivateScript": true})).await;
    assert_eq!(set(&client, json!({"destroy": [id]})).await["destroyed"], json!([id]));
}

#[tokio::test]
async fn s2_4_one_large_script_is_too_large_and_too_many_are_over_quota() {
    let (node, client) = start().await;
    let max = limit(&client, "maxSizeScript").await;
    let comment = vec![b'#'; max + 1];
    assert_eq!(create_error(&client, "a", &comment).await["type"], "tooLarge");
    for number in 0..SCRIPT_BYTES_PER_ACCOUNT / max as u64 {
        assert_eq!(
            create_error(&client, &number.to_string(), &comment[..max]).await,
            json!(null)
        );
    }
    assert_eq!(create_error(&client, "a", b"keep;").await["type"], "overQuota");

    let client = Client::new(&node.services, 2).await;
    let script = json!({"blobId": client.upload(b"keep;").await});
    let scripts =
        Value::from_iter((0..limit(&client, "maxNumberScripts").await).map(|it| (format!("k{it}"), script.clone())));
    assert_eq!(
        set(&client, json!({"create": scripts})).await["notCreated"],
        json!(null)
    );
    assert_eq!(create_error(&client, "a", b"keep;").await["type"], "overQuota");
}

#[tokio::test]
async fn s2_5_a_query_filters_and_sorts_by_name_and_activity() {
    let (_node, client) = start().await;
    let [b, a, c] = [
        create(&client, "Bx").await,
        create(&client, "ax").await,
        create(&client, "c").await,
    ];
    set(&client, json!({"onSuccessActivateScript": b})).await;
    let by_name = json!({"property": "name"});
    for (arguments, expected) in [
        (json!({"sort": [by_name]}), json!([a, b, c])),
        (json!({"sort": [{"property": "isActive"}, by_name]}), json!([a, c, b])),
        (json!({"filter": {"isActive": true}}), json!([b])),
        (json!({"filter": {"name": "x", "isActive": false}}), json!([a])),
    ] {
        let response = client.call("SieveScript/query", arguments).await;
        assert_eq!(
            [&response["ids"], &response["canCalculateChanges"]],
            [&expected, &json!(false)]
        );
    }
}

#[tokio::test]
async fn s2_6_validate_stores_nothing_and_neither_does_the_vacation_response() {
    let (_node, client) = start().await;
    let response = client
        .call("SieveScript/validate", json!({"blobId": client.upload(b"keep;").await}))
        .await;
    assert_eq!(response, json!({"accountId": client.user.account_id(), "error": null}));
    client
        .update(
            "VacationResponse",
            "singleton",
            json!({"isEnabled": true, "textBody": "away"}),
        )
        .await;
    assert_eq!(client.call("SieveScript/get", json!({})).await["list"], json!([]));
}
