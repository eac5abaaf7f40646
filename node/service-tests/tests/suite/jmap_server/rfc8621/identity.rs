//! Identities (6).

use cluster_directory::AddAddress;
use mail_model::Address;

use super::*;
use crate::jmap_server::client::start;

#[tokio::test]
async fn s6_own_address_is_an_identity_that_can_be_changed_but_not_destroyed() {
    let (node, client) = start().await;
    let (id, state) = (client.own_identity().await, client.state("Identity").await);
    let mut identity = json!({
        "id": id, "name": "", "email": "user1@demo.test", "replyTo": null, "bcc": null,
        "textSignature": "", "htmlSignature": "", "mayDelete": false,
    });
    assert_eq!(
        client.call("Identity/get", json!({"ids": null})).await["list"],
        json!([identity])
    );
    client.update("Identity", &id, identity.clone()).await;
    assert_eq!(client.state("Identity").await, state);

    identity["name"] = "Ann".into();
    identity["bcc"] = json!([{"name": null, "email": "copy@a.test"}]);
    client.update("Identity", &id, identity.clone()).await;
    assert_eq!(
        Client::new(&node.services, 1).await.get("Identity", &id).await,
        identity
    );
    assert_has(
        &client.changes_since("Identity", &state).await,
        json!({"created": [], "updated": [id]}),
    );
    assert_invalid(
        &client
            .update_error("Identity", &id, json!({"email": "user2@demo.test"}))
            .await,
        &["email"],
    );
    let slip = json!({"replyTo": [{"name": null, "email": "Ann ann@a.test"}]});
    assert_invalid(&client.update_error("Identity", &id, slip).await, &["replyTo"]);
    assert_eq!(client.try_destroy("Identity", &id).await, "forbidden");
}

#[tokio::test]
async fn s6_3_more_identities_can_be_made_only_for_own_addresses() {
    let (_node, client) = start().await;
    for email in ["user2@demo.test", "ann@a.test", "*@demo.test"] {
        assert_eq!(
            client.creation_error("Identity", json!({"email": email})).await["type"],
            "forbiddenFrom"
        );
    }
    assert_invalid(
        &client.creation_error("Identity", json!({"name": "Ann"})).await,
        &["email"],
    );
    let state = client.state("Identity").await;
    let id = client
        .create(
            "Identity",
            json!({"email": "user1@demo.test", "name": "Ann", "mayDelete": true}),
        )
        .await;
    assert_has(
        &client.get("Identity", &id).await,
        json!({"name": "Ann", "mayDelete": true, "textSignature": ""}),
    );
    assert_eq!(client.changes_since("Identity", &state).await["created"], json!([id]));

    let state = client.state("Identity").await;
    let arguments = json!({"ifInState": state, "update": {&id: {"name": "Bo"}}, "destroy": [id]});
    assert_eq!(client.call("Identity/set", arguments).await["destroyed"], json!([id]));
    assert_eq!(client.changes_since("Identity", &state).await["destroyed"], json!([id]));
}

#[tokio::test]
async fn s6_2_new_address_of_the_account_changes_the_state() {
    let (node, client) = start().await;
    let (state, account) = (client.state("Identity").await, client.user.account);
    let address = Address::new("ann@demo.test").unwrap();
    node.services
        .directory
        .change(AddAddress { account, address })
        .await
        .unwrap();
    assert_eq!(
        client.error("Identity/changes", json!({"sinceState": state})).await,
        "cannotCalculateChanges"
    );
    assert_eq!(
        client.call("Identity/get", json!({})).await["list"][1]["email"],
        "ann@demo.test"
    );
}

#[tokio::test]
async fn s6_a_signature_can_embed_a_picture_of_200_kb_from_level_26_on() {
    let signature = |bytes: usize| {
        format!(
            "<img src=\"data:image/png;base64,{}\">",
            "A".repeat(bytes.div_ceil(3) * 4)
        )
    };
    let (with_logo, too_large) = (signature(200_000), signature(300_000));
    let (_node, client) = start().await;
    let id = client.own_identity().await;
    let error = client
        .update_error("Identity", &id, json!({"htmlSignature": with_logo}))
        .await;
    assert_eq!(error["type"], "tooLarge");

    let node = node_testing::node_at_latest_level(1).await;
    let client = Client::new(&node.services, 1).await;
    let id = client.own_identity().await;
    client
        .update("Identity", &id, json!({"htmlSignature": with_logo}))
        .await;
    let error = client
        .update_error("Identity", &id, json!({"htmlSignature": too_large}))
        .await;
    assert_eq!(error["type"], "tooLarge");
    assert_eq!(client.get("Identity", &id).await["htmlSignature"], with_logo);
}
