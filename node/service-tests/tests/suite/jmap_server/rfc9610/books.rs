//! Chapters 1 and 2: the capability, address books, and what both types share.

use jmap_server::Problem;
use mail_model::CollectionId;
use mailstore::command::{CollectionOperation, ItemCondition};
use mailstore::limits::OPERATIONS_PER_COMMAND;
use serde_json::json;

use super::{CONTACTS, default_book, in_default_book, not_created, put, put_of, start, vcard};
use crate::jmap_server::client::text;
use crate::jmap_server::raw::{listen, next_states, request, session};

#[tokio::test]
async fn s1_4_1_the_capability_comes_with_the_level_and_changes_the_session_state() {
    let ((_node, client), (_old_node, mut old)) = (start().await, crate::jmap_server::client::start().await);
    let (new_session, id) = (session(&client).await, client.user.account_id());
    assert_eq!(new_session["capabilities"][CONTACTS], json!({}));
    assert_eq!(new_session["primaryAccounts"][CONTACTS], id);
    assert_eq!(
        new_session["accounts"][&id]["accountCapabilities"][CONTACTS],
        json!({"maxAddressBooksPerCard": 1, "mayCreateAddressBook": true})
    );
    let refused: Problem = request(&old, json!({"using": [CONTACTS], "methodCalls": []}))
        .await
        .unwrap_err();
    assert_eq!(refused.kind, Some("unknownCapability"));
    let names =
        ["blob", "calendars", "contacts", "principals", "websocket"].map(|it| format!("urn:ietf:params:jmap:{it}"));
    let calls = json!([["AddressBook/get", {"accountId": old.user.account_id()}, "c"]]);
    let response = request(&old, json!({"using": names, "methodCalls": calls}))
        .await
        .unwrap();
    assert_eq!(response["methodResponses"][0][1]["type"], "unknownMethod");
    old.user = client.user.clone();
    assert!(!session(&old).await.to_string().contains(CONTACTS));
    assert_ne!(session(&old).await["state"], new_session["state"]);
}

#[tokio::test]
async fn s2_an_account_has_a_fixed_default_book() {
    let (_node, client) = start().await;
    let expected = json!({
        "id": default_book(), "name": "Contacts", "description": null, "sortOrder": 0, "isDefault": true, "isSubscribed": true,
        "shareWith": null, "myRights": {"mayRead": true, "mayWrite": true, "mayShare": false, "mayDelete": false},
    });
    assert_eq!(
        client.call("AddressBook/get", json!({})).await["list"],
        json!([expected])
    );
    let arguments = json!({"create": {"k": {"name": "Club"}}, "onSuccessSetIsDefault": "#k"});
    let created = client.call("AddressBook/set", arguments).await["created"]["k"].clone();
    assert_eq!(
        [&created["isDefault"], &created["myRights"]["mayDelete"]],
        [false, true]
    );
    let response = client
        .call("AddressBook/set", json!({"destroy": [default_book()]}))
        .await;
    assert_eq!(response["notDestroyed"][default_book()]["type"], "forbidden");
    assert_eq!(client.get("AddressBook", &default_book()).await, expected);
}

#[tokio::test]
async fn s2_3_properties_are_checked_and_s2_2_their_changes_are_listed() {
    let (_node, client) = start().await;
    let (state, card_state) = (client.state("AddressBook").await, client.state("ContactCard").await);
    for (book, property) in [
        (json!({}), "name"),
        (json!({"name": ""}), "name"),
        (json!({"name": "é".repeat(128)}), "name"),
        (json!({"name": "a", "sortOrder": 1_u32 << 31}), "sortOrder"),
        (json!({"name": "a", "isDefault": true}), "isDefault"),
    ] {
        assert_eq!(
            not_created(&client, "AddressBook", book).await["properties"],
            json!([property])
        );
    }
    let shared = json!({"name": "a", "shareWith": {"b": {}}});
    assert_eq!(not_created(&client, "AddressBook", shared).await["type"], "forbidden");
    let id = client
        .create("AddressBook", json!({"name": "a", "description": "b"}))
        .await;
    let patch = json!({"name": "c", "description": null, "sortOrder": 7, "isSubscribed": false});
    for book in [&id, &default_book()] {
        client.update("AddressBook", book, patch.clone()).await;
        let book = client.get("AddressBook", book).await;
        assert!(
            patch
                .as_object()
                .unwrap()
                .iter()
                .all(|(name, value)| book[name] == *value)
        );
    }
    let changes = client.call("AddressBook/changes", json!({"sinceState": state})).await;
    assert_eq!(
        (&changes["created"], &changes["updated"]),
        (&json!([id]), &json!([default_book()]))
    );
    assert_eq!(changes["newState"], client.state("AddressBook").await);
    assert_eq!(client.state("ContactCard").await, card_state);
    assert_eq!(
        client.error("AddressBook/set", json!({"ifInState": state})).await,
        "stateMismatch"
    );
}

#[tokio::test]
async fn s2_3_a_book_with_cards_is_destroyed_only_on_request() {
    let (_node, client) = start().await;
    let id = client.create("AddressBook", json!({"name": "a"})).await;
    let cards = (0..=OPERATIONS_PER_COMMAND).map(|number| {
        let mut card = put_of(&number.to_string(), "FN:a");
        (card.place.collection, card.condition) = (CollectionId::parse(&id).unwrap(), ItemCondition::absent());
        CollectionOperation::PutItem(card.into())
    });
    client.account.books().run_all(cards.collect()).await.unwrap();
    let response = client.call("AddressBook/set", json!({"destroy": [id]})).await;
    assert_eq!(response["notDestroyed"][&id]["type"], "addressBookHasContents");
    let total = async || {
        client
            .call("ContactCard/query", json!({"limit": 0, "calculateTotal": true}))
            .await["total"]
            .clone()
    };
    assert_eq!(total().await, OPERATIONS_PER_COMMAND + 1);
    let arguments = json!({"destroy": [id], "onDestroyRemoveContents": true, "ifInState": response["newState"]});
    assert_eq!(
        client.call("AddressBook/set", arguments).await["destroyed"],
        json!([id])
    );
    assert_eq!(total().await, 0);
}

#[tokio::test]
async fn s7_both_types_are_pushed() {
    let (_node, client) = start().await;
    let mut source = listen(&client, ["*", "no", "0"], None).await;
    client.create("AddressBook", json!({"name": "a"})).await;
    let expected = json!({"AddressBook": client.state("AddressBook").await});
    assert_eq!(next_states(&client, &mut source).await, expected);
    put(&client, put_of("a", "FN:a")).await;
    let expected = json!({"ContactCard": client.state("ContactCard").await});
    assert_eq!(next_states(&client, &mut source).await, expected);
}

#[tokio::test]
async fn cards_count_against_the_quota() {
    let (_node, client) = start().await;
    client.account.set_quota(Some(10)).await.unwrap();
    put(&client, put_of("a", "FN:a")).await;
    let quota = client.get("Quota", "storage").await;
    assert_eq!(quota["types"], json!(["Email", "ContactCard"]));
    assert_eq!(quota["used"], vcard("a", "FN:a").len());
    let error = not_created(&client, "ContactCard", in_default_book(json!({}))).await;
    assert_eq!(text(&error["type"]), "overQuota");
}
