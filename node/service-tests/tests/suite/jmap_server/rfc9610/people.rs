//! The site's people as a second account, and chapter 3.6: copies from it.

use cluster_directory::{PersonChange, UpdateAccount};
use node_testing::TestNode;
use people_book::PeopleBook;
use serde_json::json;

use super::{CONTACTS, in_default_book, start};
use crate::jmap_server::client::{Client, text};
use crate::jmap_server::raw::session;

const PEOPLE: &str = "People";

async fn describe(node: &TestNode, number: u8, name: &str, is_hidden: bool) {
    let command = UpdateAccount {
        account: Client::new(&node.services, number.into()).await.user.account,
        login_changes: Vec::new(),
        person: Some(PersonChange {
            uuid: [number; 16],
            name: Some(name.to_owned()),
            is_hidden: Some(is_hidden),
            ..PersonChange::default()
        }),
        first_password: None,
    };
    node.services.directory.change(command).await.unwrap();
}

/// The first person is hidden.
async fn start_with_people() -> (TestNode, Client) {
    let (node, mut client) = start().await;
    describe(&node, 1, "Ann Lee", true).await;
    describe(&node, 2, "Bo Lee", false).await;
    client.jmap = client
        .jmap
        .with_people(Some(PeopleBook::new(node.services.directory.clone(), "Staff")));
    (node, client)
}

#[tokio::test]
async fn the_people_are_a_read_only_account_with_only_contacts() {
    let (node, client) = start_with_people().await;
    let capabilities = json!({CONTACTS: {"maxAddressBooksPerCard": 1, "mayCreateAddressBook": false}});
    assert_eq!(
        session(&client).await["accounts"][PEOPLE],
        json!({"name": "Staff", "isPersonal": false, "isReadOnly": true, "accountCapabilities": capabilities})
    );
    let without = Client::new(&node.services, 1).await;
    assert_ne!(session(&without).await["state"], session(&client).await["state"]);
    assert_eq!(
        without.error("ContactCard/get", json!({"accountId": PEOPLE})).await,
        "accountNotFound"
    );
    let book = client.call("AddressBook/get", json!({"accountId": PEOPLE})).await["list"][0].clone();
    assert_eq!(
        (text(&book["name"]), &book["myRights"]["mayWrite"]),
        ("Staff".to_owned(), &json!(false))
    );
    for (method, error) in [
        ("AddressBook/set", "accountReadOnly"),
        ("ContactCard/set", "accountReadOnly"),
        ("ContactCard/copy", "accountReadOnly"),
        ("ContactCard/import", "accountNotSupportedByMethod"),
        ("Email/get", "accountNotSupportedByMethod"),
        ("Quota/get", "accountNotSupportedByMethod"),
    ] {
        assert_eq!(client.error(method, json!({"accountId": PEOPLE})).await, error);
    }
    let copy = json!({"fromAccountId": PEOPLE, "create": {}});
    assert_eq!(
        client.error("Email/copy", copy).await,
        "fromAccountNotSupportedByMethod"
    );
}

#[tokio::test]
async fn a_client_completes_an_address_from_the_visible_people() {
    let (node, client) = start_with_people().await;
    let ids = json!({"resultOf": "0", "name": "ContactCard/query", "path": "/ids"});
    let calls = json!([
        ["ContactCard/query", {"accountId": PEOPLE, "filter": {"text": "lée"}}, "0"],
        ["ContactCard/get", {"accountId": PEOPLE, "#ids": ids}, "1"],
        ["ContactCard/get", {}, "2"],
    ]);
    let responses = client.batch(calls).await;
    let (people, own) = (&responses[1][1], &responses[2][1]);
    assert_eq!(
        [&people["accountId"], &own["accountId"]],
        [PEOPLE, &client.user.account_id()]
    );
    assert_eq!(
        (people["list"].as_array().unwrap().len(), &own["list"]),
        (1, &json!([]))
    );
    let emails = Vec::from_iter(people["list"][0]["emails"].as_object().unwrap().values());
    assert_eq!(
        emails,
        [&json!({"address": "user2@demo.test", "contexts": {"work": true}, "pref": 1})]
    );
    let since = json!({"accountId": PEOPLE, "sinceState": people["state"]});
    assert_eq!(
        client.call("ContactCard/changes", since.clone()).await["newState"],
        people["state"]
    );
    describe(&node, 1, "Ann Lee", false).await;
    assert_eq!(
        client.error("ContactCard/changes", since).await,
        "cannotCalculateChanges"
    );
}

#[tokio::test]
async fn s3_6_a_person_is_copied_once_and_never_destroyed() {
    let (_node, client) = start_with_people().await;
    let person = client.call("ContactCard/get", json!({"accountId": PEOPLE})).await["list"][0].clone();
    let create = json!({"k": in_default_book(json!({"id": person["id"], "kind": "individual"})), "x": {"id": "a"}});
    let mut arguments = json!({"fromAccountId": PEOPLE, "create": create, "onSuccessDestroyOriginal": true});
    let responses = client.batch(json!([["ContactCard/copy", arguments, "c"]])).await;
    assert_eq!(
        [&responses[0][1]["notCreated"]["x"]["type"], &responses[1][1]["type"]],
        ["notFound", "accountReadOnly"]
    );
    let (id, mut expected) = (text(&responses[0][1]["created"]["k"]["id"]), person);
    (expected["id"], expected["kind"]) = (json!(id), json!("individual"));
    assert_eq!(client.get("ContactCard", &id).await, expected);
    assert_eq!(
        client.call("ContactCard/copy", arguments.clone()).await["notCreated"]["k"]["existingId"],
        id
    );
    arguments["ifFromInState"] = "a".into();
    assert_eq!(client.error("ContactCard/copy", arguments).await, "stateMismatch");
}
