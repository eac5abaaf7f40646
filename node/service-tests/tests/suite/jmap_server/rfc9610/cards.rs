//! Chapter 3: cards, as JMAP and CardDAV both see them.

use futures::future::join_all;
use mail_model::{ImportUndo, ItemOrigin};
use node_testing::OtherNode;
use serde_json::{Value, json};

use super::{default_book, in_default_book, not_created, put, put_of, start, stored, vcard};
use crate::jmap_server::client::{Client, text};

const LINES: &str = "FN:Ann\nX-Mine;a=b:fol\n ded\nitem1.EMAIL;type=INTERNET;PROP-ID=e:a@a.test\nitem1.X-ABLabel:club";

#[tokio::test]
async fn s3_1_a_vcard_is_shown_with_its_origins_and_s3_5_a_patch_changes_only_its_line() {
    let (_node, client) = start().await;
    let mut card = put_of("u", LINES);
    card.origins = Some(vec![ItemOrigin {
        import_ms: 1_000,
        source: "IMP".to_owned(),
        file: "a.csv".to_owned(),
        entries: Vec::new(),
        result: 0,
        undo: ImportUndo::Delete,
        identities: None,
    }]);
    let id = put(&client, card).await;
    let mut expected = in_default_book(json!({
        "id": id, "@type": "Card", "version": "1.0", "uid": "u", "name": {"full": "Ann"},
        "emails": {"e": {"address": "a@a.test", "label": "club"}},
        "holdfast.invalid:origins": [{"source": "IMP", "file": "a.csv", "importedAt": "1970-01-01T00:00:01Z"}],
    }));
    assert_eq!(client.get("ContactCard", &id).await, expected);
    let state = client.state("ContactCard").await;
    client.update("ContactCard", &id, expected.clone()).await;
    assert_eq!(client.state("ContactCard").await, state);
    let response = client
        .call("ContactCard/set", json!({"update": {&id: {"name/full": "Bo"}}}))
        .await;
    assert_eq!(response["updated"], json!({&id: null}));
    assert_eq!(stored(&client, &id).await, vcard("u", &LINES.replace("Ann", "Bo")));
    expected["name"]["full"] = "Bo".into();
    assert_eq!(client.get("ContactCard", &id).await, expected);
    let response = client
        .call(
            "ContactCard/get",
            json!({"ids": [id, "x"], "properties": ["uid", "notes"]}),
        )
        .await;
    assert_eq!(
        (&response["list"], &response["notFound"]),
        (&json!([{"id": id, "uid": "u"}]), &json!(["x"]))
    );
    assert_eq!(
        client.error("ContactCard/get", json!({"properties": ["mail"]})).await,
        "invalidArguments"
    );
}

#[tokio::test]
async fn s3_5_the_response_has_all_that_the_server_has_set_or_changed() {
    let (_node, client) = start().await;
    let mut card = in_default_book(
        json!({"name": {"full": "A\0"}, "a.test:x": [1], "keywords": {}, "updated": "2001-01-01T00:00:00Z"}),
    );
    let created = client.call("ContactCard/set", json!({"create": {"k": card}})).await["created"]["k"].clone();
    let names = Vec::from_iter(created.as_object().unwrap().keys());
    assert_eq!(names, ["@type", "created", "id", "keywords", "name", "uid", "version"]);
    let (id, known) = (text(&created["id"]), card.as_object_mut().unwrap());
    known.extend(created.as_object().unwrap().clone());
    known.retain(|_, value| !value.is_null());
    assert_eq!(client.get("ContactCard", &id).await, card);
    assert!(stored(&client, &id).await.contains("\r\nFN:A \r\n"));
    let response = client
        .call("ContactCard/set", json!({"update": {&id: {"kind": "org"}}}))
        .await;
    let updated = client.get("ContactCard", &id).await["updated"].clone();
    assert_eq!(response["updated"][&id], json!({"updated": updated}));
    assert_ne!(updated, card["updated"]);
}

#[tokio::test]
async fn s3_a_card_is_in_one_book_and_its_uid_is_unique_in_the_account() {
    let (_node, client) = start().await;
    let responses = client
        .batch(json!([
            ["AddressBook/set", {"create": {"b": {"name": "b"}}}, "0"],
            ["ContactCard/set", {"create": {"c": {"uid": "u", "addressBookIds": {"#b": true}}}}, "1"],
        ]))
        .await;
    let (book, id) = (
        text(&responses[0][1]["created"]["b"]["id"]),
        text(&responses[1][1]["created"]["c"]["id"]),
    );
    let error = not_created(&client, "ContactCard", in_default_book(json!({"uid": "u"}))).await;
    assert_eq!([&error["type"], &error["existingId"]], ["alreadyExists", &id]);
    for (patch, property) in [
        (json!({"addressBookIds": {}}), "addressBookIds"),
        (json!({"addressBookIds": {&book: false}}), "addressBookIds"),
        (
            json!({format!("addressBookIds/{}", default_book()): true}),
            "addressBookIds",
        ),
        (json!({"id": "a"}), "id"),
        (json!({"uid": "v"}), "uid"),
        (json!({"emails": {"e": {"address": 1}}}), "emails/e"),
    ] {
        let response = client.call("ContactCard/set", json!({"update": {&id: patch}})).await;
        assert_eq!(response["notUpdated"][&id]["properties"], json!([property]));
    }
    let before = stored(&client, &id).await;
    client.update("ContactCard", &id, in_default_book(json!({}))).await;
    assert_eq!(
        client.get("ContactCard", &id).await["addressBookIds"],
        json!({default_book(): true})
    );
    assert_eq!(stored(&client, &id).await, before);
}

#[tokio::test]
async fn s3_5_a_very_long_uid_fails_only_its_own_card() {
    let (_node, client) = start().await;
    let [long, short] = [800_000, 1].map(|bytes| in_default_book(json!({"uid": "u".repeat(bytes)})));
    let arguments = json!({"create": {"long": long, "short": short}});
    let response = client.call("ContactCard/set", arguments).await;
    assert_eq!(response["notCreated"]["long"]["properties"], json!(["uid"]));
    assert!(response["created"]["short"].is_object());
}

#[tokio::test]
async fn s3_2_changes_come_in_pages() {
    let (_node, client) = start().await;
    let (kept, gone) = (
        put(&client, put_of("a", "FN:a")).await,
        put(&client, put_of("b", "FN:b")).await,
    );
    let since = client.state("ContactCard").await;
    put(&client, put_of("a", "FN:c")).await;
    client.create("AddressBook", json!({"name": "a"})).await;
    let (new, brief) = (
        put(&client, put_of("c", "FN:c")).await,
        put(&client, put_of("d", "FN:d")).await,
    );
    let response = client.call("ContactCard/set", json!({"destroy": [gone, brief]})).await;
    assert_eq!(response["destroyed"], json!([gone, brief]));
    let lists = |changes: &Value| {
        json!([
            changes["created"],
            changes["updated"],
            changes["destroyed"],
            changes["hasMoreChanges"]
        ])
    };
    let all = client.call("ContactCard/changes", json!({"sinceState": since})).await;
    assert_eq!(lists(&all), json!([[new], [kept], [gone], false]));
    let first = client
        .call("ContactCard/changes", json!({"sinceState": since, "maxChanges": 2}))
        .await;
    assert_eq!(lists(&first), json!([[new], [kept], [], true]));
    let second = client
        .call(
            "ContactCard/changes",
            json!({"sinceState": first["newState"], "maxChanges": 2}),
        )
        .await;
    assert_eq!(lists(&second), json!([[], [], [gone], false]));
    assert_eq!([&all["newState"], &second["newState"]], [&response["newState"]; 2]);
    for unknown in ["1-1", "a"] {
        assert_eq!(
            client
                .error("ContactCard/changes", json!({"sinceState": unknown}))
                .await,
            "cannotCalculateChanges"
        );
    }
}

#[tokio::test]
async fn s3_5_patches_at_two_nodes_both_take_effect_unless_they_name_a_state() {
    let (node, client) = start().await;
    let other_node = OtherNode::sharing_groups_with(&node);
    let clients = [client.clone(), Client::new(&other_node.services, 1).await];
    let id = put(&client, put_of("u", "CATEGORIES:a")).await;
    for (state, successes, keywords) in [(false, 2, 3), (true, 1, 4)] {
        let state = if state {
            Some(client.state("ContactCard").await)
        } else {
            None
        };
        let calls = [0, 1].map(|number| {
            let patch = json!({format!("keywords/{successes}{number}"): true});
            clients[number].batch(json!([["ContactCard/set", {"ifInState": state, "update": {&id: patch}}, "c"]]))
        });
        let responses = join_all(calls).await.concat();
        assert_eq!(
            responses.iter().filter(|it| it[1]["updated"].is_object()).count(),
            successes
        );
        assert_eq!(
            responses.iter().filter(|it| it[1]["type"] == "stateMismatch").count(),
            2 - successes
        );
        assert_eq!(
            client.get("ContactCard", &id).await["keywords"]
                .as_object()
                .unwrap()
                .len(),
            keywords
        );
    }
}

#[tokio::test]
async fn s6_no_id_leads_to_the_contacts_of_another_account() {
    let (node, owner) = start().await;
    let other = Client::new(&node.services, 2).await;
    let book = owner.create("AddressBook", json!({"name": "a"})).await;
    let card = put(&owner, put_of("u", "PHOTO;ENCODING=b;PROP-ID=p:/9j/4AAQ")).await;
    for (kind, id) in [("AddressBook", &book), ("ContactCard", &card)] {
        let account = json!({"accountId": owner.user.account_id()});
        assert_eq!(other.error(&format!("{kind}/get"), account).await, "accountNotFound");
        assert_eq!(other.get(kind, id).await, json!(null));
        let response = other
            .call(&format!("{kind}/set"), json!({"update": {id: {}}, "destroy": [id]}))
            .await;
        assert_eq!(
            [
                &response["notUpdated"][id]["type"],
                &response["notDestroyed"][id]["type"]
            ],
            ["notFound"; 2]
        );
    }
    assert_eq!(other.call("ContactCard/query", json!({})).await["ids"], json!([]));
    let copy = json!({"fromAccountId": owner.user.account_id(), "create": {"k": in_default_book(json!({"id": card}))}});
    assert_eq!(other.error("ContactCard/copy", copy).await, "fromAccountNotFound");
    let media = owner.get("ContactCard", &card).await["media"].clone();
    let blob = text(&media["p"]["blobId"]);
    assert!(owner.download(&blob).await.is_ok());
    assert_eq!(other.download(&blob).await, Err(404));
    for card in [
        json!({"addressBookIds": {&book: true}}),
        in_default_book(json!({"media": media})),
    ] {
        assert_eq!(
            not_created(&other, "ContactCard", card).await["type"],
            "invalidProperties"
        );
    }
}

#[tokio::test]
async fn s3_5_no_change_writes_a_faulty_vcard() {
    let (_node, client) = start().await;
    let faulty = put(&client, put_of("u", "NOTE:a\u{b}b\nsecond line")).await;
    let update = json!({"update": {&faulty: {"phones": {"p": {"number": "1\u{1}\r2"}}}}});
    client.call("ContactCard/set", update).await;
    let nameless = in_default_book(json!({"notes": {"n": {"note": "a\u{b}\nb"}}}));
    let created = client.create("ContactCard", nameless).await;
    for (id, part) in [(faulty, "NOTE:a b\\nsecond line\r\nTEL"), (created, ":a \\nb")] {
        let text = stored(&client, &id).await;
        assert!(text.contains(part), "{text}");
        assert_eq!(::vcard::VCard::parse(&text).unwrap().faults(), []);
    }
}
