//! The extension `ContactCard/export`. `sharing/rights.rs` tests it in shared books.

use jmap_wire::limits::JMAP_GET_OBJECTS_MAX;
use serde_json::{Value, json};

use super::{default_book, put, put_of, start, stored, vcard};
use crate::jmap_server::client::{Client, text};

async fn exported(client: &Client, arguments: Value) -> (Value, String) {
    let response = client.call("ContactCard/export", arguments).await;
    let bytes = client.download(&text(&response["blobId"])).await.unwrap();
    assert_eq!(response["size"], bytes.len());
    (response, String::from_utf8(bytes).unwrap())
}

#[tokio::test]
async fn a_file_has_the_stored_bytes_of_a_book_of_chosen_cards_or_of_all() {
    let (_node, client) = start().await;
    assert_eq!(exported(&client, json!({})).await.1, "");
    let (ann, bo) = ("fn;x-a=1:A\n nn\nX-UNKNOWN:kept", "FN:Bo");
    let ids = [
        put(&client, put_of("1", ann)).await,
        put(&client, put_of("2", bo)).await,
    ];
    let (ann, bo) = (vcard("1", ann), vcard("2", bo));
    let book = client.create("AddressBook", json!({"name": "Work"})).await;
    let card = json!({"addressBookIds": {&book: true}, "name": {"full": "Cy"}});
    let cy = stored(&client, &client.create("ContactCard", card).await).await;

    let (response, file) = exported(&client, json!({"addressBookId": default_book()})).await;
    assert_eq!(file, format!("{ann}{bo}"));
    assert_eq!(json!([response["count"], response["type"]]), json!([2, "text/vcard"]));
    assert_eq!(exported(&client, json!({"addressBookId": book})).await.1, cy);
    assert_eq!(exported(&client, json!({})).await.1, format!("{ann}{bo}{cy}"));
    let (response, file) = exported(&client, json!({"ids": [ids[1], "x", ids[0], ids[1]]})).await;
    assert_eq!(file, format!("{bo}{ann}"));
    assert_eq!(response["notFound"], json!(["x"]));
}

#[tokio::test]
async fn nobody_else_gets_the_cards_or_the_file() {
    let (node, mut client) = start().await;
    let id = put(&client, put_of("1", "FN:Ann")).await;
    let (response, _) = exported(&client, json!({"ids": [id]})).await;
    let other = Client::new(&node.services, 2).await;
    assert_eq!(other.download(&text(&response["blobId"])).await, Err(404));
    assert_eq!(exported(&other, json!({"ids": [id]})).await.0["notFound"], json!([id]));
    // As with an app password that does not open the address books.
    client.user.may_use_contacts = false;
    assert_eq!(client.error("ContactCard/export", json!({})).await, "unknownMethod");
}

#[tokio::test]
async fn an_unknown_book_and_too_many_ids_are_refused() {
    let (_node, client) = start().await;
    let gone = client.create("AddressBook", json!({"name": "Work"})).await;
    client.call("AddressBook/set", json!({"destroy": [gone]})).await;
    for (arguments, error) in [
        (json!({"addressBookId": gone}), "invalidArguments"),
        (json!({"addressBookId": default_book(), "ids": []}), "invalidArguments"),
        (json!({"ids": vec!["x"; JMAP_GET_OBJECTS_MAX + 1]}), "requestTooLarge"),
    ] {
        assert_eq!(client.error("ContactCard/export", arguments).await, error);
    }
}
