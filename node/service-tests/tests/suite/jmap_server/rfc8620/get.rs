//! Section 5.1: `/get`.

use serde_json::json;

use crate::jmap_server::client::{start, text};
use crate::jmap_server::raw::{core_limit, import_on_day};

const TYPES: [&str; 7] = [
    "Mailbox",
    "Thread",
    "Email",
    "Identity",
    "VacationResponse",
    "Quota",
    "SieveScript",
];

#[tokio::test]
async fn s5_1_every_type_answers_each_id_once_with_the_requested_properties() {
    let (_node, client) = start().await;
    client.account.set_quota(Some(1 << 20)).await.unwrap();
    import_on_day(&client, 1).await;
    client
        .create("SieveScript", json!({"blobId": client.upload(b"keep;").await}))
        .await;
    let too_many =
        Vec::from_iter((0..=core_limit(&client, "maxObjectsInGet").await).map(|number| format!("x{number}")));
    for kind in TYPES {
        let method = format!("{kind}/get");
        let all = client.call(&method, json!({"ids": null})).await;
        assert_eq!(all["notFound"], json!([]));
        let (id, state) = (text(&all["list"][0]["id"]), text(&all["state"]));
        let some = client
            .call(&method, json!({"ids": [id, "x", id, "#k", "x"], "properties": []}))
            .await;
        let expected = json!({
            "accountId": client.user.account_id(), "state": state, "list": [{"id": id}], "notFound": ["x", "#k"],
        });
        assert_eq!(some, expected, "{kind}");
        let none = client.call(&method, json!({"ids": []})).await;
        assert_eq!([&none["list"], &none["notFound"]], [&json!([]); 2]);
        let unknown = json!({"ids": [], "properties": ["id", "colour"]});
        assert_eq!(client.error(&method, unknown).await, "invalidArguments");
        assert_eq!(client.error(&method, json!({"ids": too_many})).await, "requestTooLarge");
    }
    let most = client.call("Mailbox/get", json!({"ids": too_many[1..]})).await;
    assert_eq!(most["notFound"], json!(too_many[1..]));
}

#[tokio::test]
async fn s5_1_a_state_changes_with_the_data_of_its_type() {
    let (_node, client) = start().await;
    let email = import_on_day(&client, 1).await;
    let identity = text(&client.call("Identity/get", json!({})).await["list"][0]["id"]);
    let changes = [
        ("Mailbox", client.mailbox("inbox").await, json!({"sortOrder": 5})),
        ("Email", email, json!({"keywords/$flagged": true})),
        ("Identity", identity, json!({"name": "Ann"})),
        ("VacationResponse", "singleton".to_owned(), json!({"subject": "away"})),
    ];
    let states = async || {
        let mut states = Vec::new();
        for (kind, ..) in &changes {
            states.push((*kind, client.state(kind).await));
        }
        states
    };
    for (kind, id, patch) in &changes {
        let before = states().await;
        client.update(kind, id, patch.clone()).await;
        for (before, after) in before.into_iter().zip(states().await) {
            assert_eq!(
                before != after,
                before.0 == *kind,
                "{before:?} after a change of {kind}"
            );
        }
    }
}
