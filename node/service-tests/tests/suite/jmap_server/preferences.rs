//! The extension `Preference`. `sharing/rights.rs` shows that no share reaches it.

use futures::future::join_all;
use jmap_server::LoginCredential;
use mail_model::EntryName;
use mail_model::limits::{ENTRIES_PER_MAILBOX, ENTRY_VALUE_BYTES_MAX};
use mailstore::Rejection;
use mailstore::front::Freshness;
use mailstore::record::EntryValue;
use node_testing::{OtherNode, TestNode, node_at_latest_level};
use serde_json::{Value, json};

use crate::jmap_server::client::{self, Client, text};

async fn start() -> (TestNode, Client) {
    let node = node_at_latest_level(2).await;
    let client = Client::new(&node.services, 1).await;
    (node, client)
}

/// All values by name.
async fn values(client: &Client) -> Value {
    let response = client.call("Preference/get", json!({})).await;
    let list = response["list"].as_array().unwrap().iter();
    list.map(|it| (text(&it["id"]), it["value"].clone())).collect()
}

/// Sets server entries as an IMAP client does.
async fn set_entries(client: &Client, entries: Vec<(String, Vec<u8>)>) {
    let entry = |(name, value): (String, Vec<u8>)| (EntryName::new(name.as_bytes()).unwrap(), Some(EntryValue(value)));
    let entries = entries.into_iter().map(entry).collect();
    client.account.set_metadata(None, entries, None).await.unwrap();
}

#[tokio::test]
async fn an_update_creates_changes_and_removes_a_value_of_one_account() {
    let (node, client) = start().await;
    let empty_state = client.state("Preference").await;
    let update = json!({"density": {"value": "compact"}, "labels": {"value/a": {"name": "B\u{fc}ro"}}});
    let response = client.call("Preference/set", json!({"update": update})).await;
    assert_eq!(response["updated"], json!({"density": null, "labels": null}));
    assert_eq!(response["oldState"], empty_state);
    assert_eq!(response["newState"], client.state("Preference").await);
    assert_ne!(response["newState"], empty_state);

    let patch = json!({"value/a/colour": "red", "value/b": 1});
    client.update("Preference", "labels", patch).await;
    let labels = json!({"a": {"name": "B\u{fc}ro", "colour": "red"}, "b": 1});
    assert_eq!(values(&client).await, json!({"density": "compact", "labels": labels}));
    assert_eq!(values(&Client::new(&node.services, 2).await).await, json!({}));
    let response = client.call("Preference/get", json!({"ids": ["density", "x"]})).await;
    assert_eq!(response["list"], json!([{"id": "density", "value": "compact"}]));
    assert_eq!(response["notFound"], json!(["x"]));

    let removal = json!({"update": {"density": {"value": null}}, "destroy": ["labels", "x"]});
    let response = client.call("Preference/set", removal).await;
    assert_eq!(response["destroyed"], json!(["labels"]));
    assert_eq!(response["notDestroyed"]["x"]["type"], "notFound");
    assert_eq!(client.state("Preference").await, empty_state);
}

#[tokio::test]
async fn pages_and_mail_get_the_languages_that_webmail_sets() {
    let (_node, client) = start().await;
    let update = json!({"language": {"value": "de"}, "browser-language": {"value": "pt-BR"}});
    client.call("Preference/set", json!({"update": update})).await;
    let languages = client.account.languages().await.unwrap();
    assert_eq!(languages.chosen.as_deref(), Some("de"));
    assert_eq!(languages.browser.as_deref(), Some("pt-BR"));
    client.account.set_language(Some("ar")).await.unwrap();
    assert_eq!(values(&client).await["language"], "ar");
    for other in [json!("de\r\nBcc: a@a.test"), json!(["de"]), json!("")] {
        client.update("Preference", "language", json!({"value": other})).await;
        assert_eq!(client.account.languages().await.unwrap().chosen, None);
    }
}

#[tokio::test]
async fn of_two_devices_with_one_state_exactly_one_wins_and_patches_of_members_merge() {
    let (node, client) = start().await;
    let other_node = OtherNode::sharing_groups_with(&node);
    let clients = [client.clone(), Client::new(&other_node.services, 1).await];
    let race = |arguments: [Value; 2]| {
        let calls = clients.iter().zip(arguments);
        join_all(calls.map(|(client, arguments)| client.batch(json!([["Preference/set", arguments, "c"]]))))
    };
    let state = client.state("Preference").await;
    let lists = [0, 1].map(|device| json!({"ifInState": state, "update": {"searches": {"value": [device]}}}));
    let responses = race(lists).await.concat();
    let winner = responses.iter().position(|response| response[0] != "error").unwrap();
    assert_eq!(responses[1 - winner][1]["type"], "stateMismatch");
    assert_eq!(values(&client).await["searches"], json!([winner]));

    race(["value/a", "value/b"].map(|path| json!({"update": {"senders": {path: true}}}))).await;
    assert_eq!(values(&client).await["senders"], json!({"a": true, "b": true}));
}

#[tokio::test]
async fn the_group_refuses_a_change_of_preferences_that_were_read_before_another() {
    let (_node, client) = start().await;
    let change = |value: &str| [("a".to_owned(), Some(value.as_bytes().to_vec()))].into();
    for (first, second) in [("1", "2"), ("3", "4")] {
        let known = client.account.preferences(Freshness::Latest).await.unwrap();
        client.account.change_preferences(&known, change(first)).await.unwrap();
        let late = client.account.change_preferences(&known, change(second)).await;
        assert_eq!(late.unwrap_err().rejection(), Some(Rejection::StateMismatch));
        assert_eq!(values(&client).await["a"].to_string(), first);
    }
}

#[tokio::test]
async fn preferences_work_at_an_older_level_and_with_an_app_password() {
    let (_node, mut client) = client::start().await;
    client.user.credential = LoginCredential::AppPassword(1);
    let state = client.state("Preference").await;
    let arguments = json!({"ifInState": state, "update": {"a": {"value": 1}}});
    client.call("Preference/set", arguments.clone()).await;
    assert_eq!(values(&client).await, json!({"a": 1}));
    assert_eq!(client.error("Preference/set", arguments).await, "stateMismatch");
}

#[tokio::test]
async fn what_an_imap_client_writes_counts_only_if_it_is_json_under_a_valid_name() {
    let (_node, client) = start().await;
    let entries = [
        ("good", b" [1] ".to_vec()),
        ("language", vec![0xff, 0]),
        ("hidden-recipients", b"{".to_vec()),
        ("empty", Vec::new()),
        ("deep", b"[".repeat(100_000)),
        ("raw", br#"{"$serde_json::private::RawValue":"[1]"}"#.to_vec()),
        ("a b", b"1".to_vec()),
        ("carddav/me-card", b"1".to_vec()),
    ];
    let entries = entries.map(|(name, value)| (format!("/private/vendor/holdfast/{name}"), value));
    set_entries(&client, entries.into()).await;
    assert_eq!(values(&client).await, json!({"good": [1]}));
    assert_eq!(client.account.languages().await.unwrap().chosen, None);
    assert_eq!(client.call("Recipient/suggest", json!({})).await["list"], json!([]));
    client.update("Preference", "deep", json!({"value/a": 1})).await;
    assert_eq!(values(&client).await["deep"], json!({"a": 1}));
}

#[tokio::test]
async fn a_bad_change_is_refused_and_loses_nothing() {
    let (_node, client) = start().await;
    let largest = "x".repeat(ENTRY_VALUE_BYTES_MAX - 2);
    client.update("Preference", "a", json!({"value": largest})).await;
    for (name, patch, error) in [
        ("a", json!({"value": format!("{largest}x")}), "tooLarge"),
        ("a", json!({"value": 1, "other": 1}), "invalidProperties"),
        ("a", json!({"id": "b"}), "invalidProperties"),
        ("a", json!({"value/member": 1}), "invalidPatch"),
        ("A", json!({"value": 1}), "invalidProperties"),
        ("carddav/me-card", json!({"value": 1}), "invalidProperties"),
    ] {
        let response = client.call("Preference/set", json!({"update": {name: patch}})).await;
        assert_eq!(response["notUpdated"][name]["type"], error, "{name}");
    }
    let creation = json!({"create": {"k": {"value": 1}}});
    let response = client.call("Preference/set", creation).await;
    assert_eq!(response["notCreated"]["k"]["type"], "forbidden");

    let others = (1..ENTRIES_PER_MAILBOX).map(|number| (format!("/private/{number}"), vec![1]));
    set_entries(&client, others.collect()).await;
    let update = json!({"a": {"value": 1}, "b": {"value": 1}});
    let response = client.call("Preference/set", json!({"update": update})).await;
    for name in ["a", "b"] {
        assert_eq!(response["notUpdated"][name]["type"], "overQuota");
    }
    assert_eq!(response["newState"], response["oldState"]);
    assert_eq!(values(&client).await, json!({"a": largest}));
}
