//! The two ways in which programs group cards: a card that names its members, as Apple does, and keywords, as Google does.

use serde_json::json;

use super::{in_default_book, put, put_of, start, stored};
use crate::jmap_server::client::Client;
use crate::jmap_server::raw::{CORE, request};

/// The lines of a stored card that make it a named group, sorted and without empty components.
async fn group_lines(client: &Client, id: &str) -> Vec<String> {
    let vcard = stored(client, id).await;
    let names = ["FN:", "N:", "KIND", "MEMBER", "X-ADDRESSBOOKSERVER-", "JSPROP"];
    let lines = vcard
        .lines()
        .filter(|line| names.iter().any(|name| line.starts_with(name)));
    let mut lines = Vec::from_iter(lines.map(|line| line.trim_end_matches(';').to_owned()));
    lines.sort_unstable();
    lines
}

#[tokio::test]
async fn a_group_is_created_and_changed_in_the_form_that_apple_writes() {
    let (_node, client) = start().await;
    let group = json!({"kind": "group", "name": {"full": "Board"}, "members": {"a1": true}});
    let created = client.create("ContactCard", in_default_book(group)).await;
    let (kind, member) = (
        "X-ADDRESSBOOKSERVER-KIND:group",
        "X-ADDRESSBOOKSERVER-MEMBER:urn:uuid:a1",
    );
    assert_eq!(
        group_lines(&client, &created).await,
        ["FN:Board", "N:Board", kind, member]
    );

    let by_apple = put(&client, put_of("g", &format!("N:Board\nFN:Board\n{kind}\n{member}"))).await;
    for id in [created, by_apple] {
        let patch = json!({"name/full": "Council", "members/a1": null, "members/b2": true});
        client.update("ContactCard", &id, patch).await;
        let expected = [
            "FN:Council",
            "N:Council",
            kind,
            "X-ADDRESSBOOKSERVER-MEMBER:urn:uuid:b2",
        ];
        assert_eq!(group_lines(&client, &id).await, expected);
    }
}

#[tokio::test]
async fn a_new_full_name_leaves_the_components_of_a_person_and_other_components_of_a_group() {
    let (_node, client) = start().await;
    for (uid, lines) in [
        ("1", "FN:Lee\nN:Lee;;;;"),
        ("2", "FN:The Lees\nN:Lee;;;;\nX-ADDRESSBOOKSERVER-KIND:group"),
    ] {
        let id = put(&client, put_of(uid, lines)).await;
        client.update("ContactCard", &id, json!({"name/full": "Roe"})).await;
        assert_eq!(group_lines(&client, &id).await[..2], ["FN:Roe", "N:Lee"]);
    }
}

#[tokio::test]
async fn cards_are_found_by_a_part_of_a_keyword_or_by_a_whole_one() {
    let (_node, client) = start().await;
    let first = put(&client, put_of("1", "FN:Ann\nCATEGORIES:myContacts,B\u{fc}ro Bonn")).await;
    let second = put(
        &client,
        put_of("2", "FN:Bonn\nCATEGORIES:B\u{fc}ro\nCATEGORIES:Choir\\, old"),
    )
    .await;
    for (filter, expected) in [
        (json!({"holdfast.invalid:keyword": "bonn buro"}), json!([first])),
        (json!({"holdfast.invalid:keyword": "ann"}), json!([])),
        (json!({"holdfast.invalid:hasKeyword": "B\u{dc}RO"}), json!([second])),
        (json!({"holdfast.invalid:hasKeyword": "Choir, old"}), json!([second])),
        (json!({"holdfast.invalid:hasKeyword": "Choir"}), json!([])),
    ] {
        let response = client.call("ContactCard/query", json!({"filter": filter})).await;
        assert_eq!(response["ids"], expected, "{filter}");
    }
    let arguments = json!({"accountId": client.account_id(), "filter": {"holdfast.invalid:keyword": "a"}});
    let body = json!({"using": [CORE, super::CONTACTS], "methodCalls": [["ContactCard/query", arguments, "c"]]});
    let response = request(&client, body).await.unwrap();
    assert_eq!(response["methodResponses"][0][1]["type"], "unsupportedFilter");
}
