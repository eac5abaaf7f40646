//! Sections 5.3 and 5.4: `/set` and `/copy`.

use serde_json::{Value, json};

use crate::jmap_server::client::{Client, start, text};
use crate::jmap_server::raw::{core_limit, import_on_day};

/// The SetError of an update that fails.
async fn update_error(client: &Client, kind: &str, id: &str, patch: Value) -> Value {
    let response = client
        .call(&format!("{kind}/set"), json!({"update": {id: patch}}))
        .await;
    assert_eq!(response["oldState"], response["newState"], "{response}");
    response["notUpdated"][id].clone()
}

#[tokio::test]
async fn s5_3_every_type_checks_the_state_the_ids_and_the_size() {
    let (_node, client) = start().await;
    let ids = Vec::from_iter((0..core_limit(&client, "maxObjectsInSet").await).map(|number| format!("x{number}")));
    for kind in [
        "Mailbox",
        "Email",
        "Identity",
        "EmailSubmission",
        "VacationResponse",
        "SieveScript",
    ] {
        let (method, state) = (format!("{kind}/set"), client.state(kind).await);
        let expected = json!({
            "accountId": client.user.account_id(), "oldState": state, "newState": state, "created": null, "updated": null,
            "destroyed": null, "notCreated": null, "notUpdated": null, "notDestroyed": null,
        });
        assert_eq!(client.call(&method, json!({"ifInState": state})).await, expected);
        for other in ["", &format!("{state}0")] {
            assert_eq!(
                client.error(&method, json!({"ifInState": other})).await,
                "stateMismatch"
            );
        }
        let response = client
            .call(&method, json!({"update": {"x": {}}, "destroy": ["y", "#z"]}))
            .await;
        for (list, id) in [("notUpdated", "x"), ("notDestroyed", "y"), ("notDestroyed", "#z")] {
            assert_eq!(response[list][id]["type"], "notFound", "{kind} {response}");
        }
        let too_many = json!({"update": {"x": {}}, "destroy": ids});
        assert_eq!(client.error(&method, too_many).await, "requestTooLarge");
    }
}

#[tokio::test]
async fn s5_3_a_rejected_record_does_not_stop_the_others() {
    let (_node, client) = start().await;
    let [kept, gone] = [
        client.create("Mailbox", json!({"name": "kept"})).await,
        client.create("Mailbox", json!({"name": "gone"})).await,
    ];
    let old_state = client.state("Mailbox").await;
    let arguments = json!({
        "ifInState": old_state,
        "create": {"a": {"name": "a", "id": "F1"}, "b": {"name": "b"}, "c": {"name": "c", "parentId": "#a"}},
        "update": {"A": {}, &kept: {"sortOrder": 3}},
        "destroy": ["A", gone, gone],
    });
    let response = client.call("Mailbox/set", arguments).await;
    for (id, property) in [("a", "id"), ("c", "parentId")] {
        assert_eq!(response["notCreated"][id]["type"], "invalidProperties");
        assert_eq!(response["notCreated"][id]["properties"], json!([property]));
    }
    let mut created = response["created"]["b"].clone();
    assert_eq!(created.get("name"), None);
    created["name"] = "b".into();
    assert_eq!(created, client.get("Mailbox", &text(&created["id"])).await);
    assert_eq!(
        [&response["updated"], &response["destroyed"]],
        [&json!({kept: null}), &json!([gone])]
    );
    assert_eq!(
        [&response["oldState"], &response["newState"]],
        [&old_state, &client.state("Mailbox").await]
    );
    assert_eq!(
        client.error("Mailbox/set", json!({"ifInState": old_state})).await,
        "stateMismatch"
    );
}

#[tokio::test]
async fn s5_3_a_patch_cannot_enter_an_array_skip_a_parent_or_overlap() {
    let (_node, client) = start().await;
    let (email, inbox) = (import_on_day(&client, 1).await, client.mailbox("inbox").await);
    let identity = json!({"email": "user1@demo.test", "bcc": [{"email": "a@a.test"}]});
    let identity = client.create("Identity", identity).await;
    for (kind, id, patch) in [
        ("Identity", &identity, json!({"bcc/0": {"email": "b@a.test"}})),
        ("Identity", &identity, json!({"bcc/0/email": "b@a.test"})),
        ("Identity", &identity, json!({"replyTo/a": 1})),
        ("Mailbox", &inbox, json!({"none/a": 1})),
        ("Mailbox", &inbox, json!({"myRights/none/a": null})),
        ("Mailbox", &inbox, json!({"name/a": "b"})),
        ("Mailbox", &inbox, json!({"na~me": "b"})),
        ("Email", &email, json!({"keywords/a/b": true})),
        (
            "Email",
            &email,
            json!({"keywords": {}, "keywords!": 1, "keywords/a": true}),
        ),
    ] {
        assert_eq!(
            update_error(&client, kind, id, patch.clone()).await["type"],
            "invalidPatch",
            "{patch}"
        );
    }
}

#[tokio::test]
async fn s5_3_null_in_a_patch_resets_removes_or_does_nothing() {
    let (_node, client) = start().await;
    let inbox = client.mailbox("inbox").await;
    let id = client
        .create("Mailbox", json!({"name": "a", "parentId": inbox, "sortOrder": 4}))
        .await;
    let patch = json!({"parentId": null, "sortOrder": null, "none": null, "myRights/none": null});
    client.update("Mailbox", &id, patch).await;
    let mailbox = client.get("Mailbox", &id).await;
    assert_eq!([&mailbox["parentId"], &mailbox["sortOrder"]], [&json!(null), &json!(0)]);
    assert_eq!(
        update_error(&client, "Mailbox", &id, json!({"name": null})).await["type"],
        "invalidProperties"
    );
    let email = import_on_day(&client, 1).await;
    for (patch, keywords) in [
        (
            json!({"keywords/a": true, "keywords/a~1b~0": true}),
            json!({"a": true, "a/b~": true}),
        ),
        (
            json!({"keywords/a": null, "keywords/none": null}),
            json!({"a/b~": true}),
        ),
        (json!({"keywords": null}), json!({})),
    ] {
        client.update("Email", &email, patch).await;
        assert_eq!(client.get("Email", &email).await["keywords"], keywords);
    }
}

#[tokio::test]
async fn s5_3_a_whole_object_is_a_patch_and_an_update_is_atomic() {
    let (_node, client) = start().await;
    let script = json!({"name": "a", "blobId": client.upload(b"keep;").await});
    let identity = json!({"email": "user1@demo.test"});
    for (kind, id, property, value) in [
        ("Mailbox", client.mailbox("inbox").await, "sortOrder", json!(7)),
        ("Email", import_on_day(&client, 1).await, "keywords", json!({"a": true})),
        (
            "Identity",
            client.create("Identity", identity).await,
            "name",
            json!("b"),
        ),
        ("VacationResponse", "singleton".to_owned(), "subject", json!("b")),
        (
            "SieveScript",
            client.create("SieveScript", script).await,
            "name",
            json!("b"),
        ),
    ] {
        let mut object = client.get(kind, &id).await;
        let error = update_error(&client, kind, &id, json!({property: value, "id": "other"})).await;
        assert_eq!(
            [&error["type"], &error["properties"]],
            [&json!("invalidProperties"), &json!(["id"])]
        );
        assert_eq!(client.get(kind, &id).await, object);
        object[property] = value;
        client.update(kind, &id, object.clone()).await;
        assert_eq!(client.get(kind, &id).await, object);
    }
}

#[tokio::test]
async fn s5_3_only_the_final_state_has_to_be_valid() {
    let (_node, client) = start().await;
    let blob = client.upload(b"keep;").await;
    for (kind, base) in [("Mailbox", json!({})), ("SieveScript", json!({"blobId": blob}))] {
        let named = |name: &str| {
            let mut object = base.clone();
            object["name"] = name.into();
            object
        };
        let mut ids = Vec::new();
        for name in ["a", "b", "c", "d"] {
            ids.push(client.create(kind, named(name)).await);
        }
        let arguments = json!({
            "create": {"k": named("d")},
            "update": {&ids[0]: {"name": "b"}, &ids[1]: {"name": "c"}, &ids[2]: {"name": "a"}},
            "destroy": [ids[3]],
        });
        let response = client.call(&format!("{kind}/set"), arguments).await;
        ids[3] = text(&response["created"]["k"]["id"]);
        for (id, name) in ids.iter().zip(["b", "c", "a", "d"]) {
            assert_eq!(client.get(kind, id).await["name"], name, "{response}");
        }
        assert!(
            update_error(&client, kind, &ids[0], json!({"name": "a"}))
                .await
                .is_object()
        );
    }
}

#[tokio::test]
async fn s5_3_creation_ids_work_in_any_order_across_types_and_name_the_newest() {
    let (_node, client) = start().await;
    let calls = json!([
        ["Mailbox/set", {"create": {"z": {"name": "old"}}}, "0"],
        ["Mailbox/set", {
            "create": {"a": {"name": "child", "parentId": "#z"}, "z": {"name": "parent"}, "t": {"name": "transient"}},
            "update": {"#a": {"sortOrder": 2}},
            "destroy": ["#t"],
        }, "1"],
        ["Email/set", {"create": {"e": {"mailboxIds": {"#z": true}}}}, "2"],
        ["Email/set", {"update": {"#e": {"mailboxIds/#a": true}}}, "3"],
        ["Email/get", {"ids": ["#e"], "properties": ["mailboxIds"]}, "4"],
    ]);
    let responses = client.batch(calls).await;
    let [child, parent, transient] = ["a", "z", "t"].map(|id| text(&responses[1][1]["created"][id]["id"]));
    assert_eq!(responses[1][1]["updated"], json!({&child: null}));
    assert_eq!(responses[1][1]["destroyed"], json!([transient]));
    assert_eq!(client.get("Mailbox", &child).await["parentId"], parent);
    assert_eq!(
        responses[4][1]["list"][0]["mailboxIds"],
        json!({child: true, &parent: true})
    );
    let next_request = client.call("Mailbox/get", json!({"ids": ["#z"]})).await;
    assert_eq!(next_request["notFound"], json!(["#z"]));
}

#[tokio::test]
async fn s5_4_copy_needs_another_account_of_the_session() {
    let (_node, client) = start().await;
    let create = json!({"k": {"id": import_on_day(&client, 1).await}});
    for (from, error) in [
        (client.user.account_id(), "invalidArguments"),
        ("A0".to_owned(), "fromAccountNotFound"),
    ] {
        assert_eq!(
            client
                .error("Email/copy", json!({"fromAccountId": from, "create": create}))
                .await,
            error
        );
    }
}
