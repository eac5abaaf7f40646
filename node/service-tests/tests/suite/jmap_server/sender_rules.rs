//! The extension `SenderRule`. `sharing/rights.rs` shows that no share reaches it.

use cluster_directory::{Read, RuleEffect};
use jmap_server::LoginCredential;
use node_testing::TestNode;
use screening::lists::PersonalList;
use screening::lists::limits::OWNER_CHANGE_BURST_MAX;
use serde_json::{Value, json};

use crate::jmap_server::client::{Client, start, text};

/// The list as the account page uses it.
fn page_list<'a>(node: &'a TestNode, client: &Client) -> PersonalList<'a> {
    let lists = node.services.screening.lists();
    lists.personal(&node.services.directory, client.user.account)
}

async fn page_rules(node: &TestNode, client: &Client) -> Vec<(String, RuleEffect)> {
    page_list(node, client).rules(Read::Fresh).await.unwrap()
}

async fn creation_error(client: &Client, rule: Value) -> Value {
    client.call("SenderRule/set", json!({"create": {"k": rule}})).await["notCreated"]["k"].clone()
}

#[tokio::test]
async fn rules_are_those_of_the_account_page_and_of_no_other_account() {
    let (node, client) = start().await;
    let empty_state = client.state("SenderRule").await;
    let rule = json!({"pattern": " Ann@A.test", "kind": "address", "effect": "junk"});
    let arguments = json!({"ifInState": empty_state, "create": {"k": rule}});
    let response = client.call("SenderRule/set", arguments.clone()).await;
    let id = text(&response["created"]["k"]["id"]);
    assert_eq!(response["created"]["k"], json!({"id": id, "pattern": "ann@a.test"}));
    assert_eq!(response["newState"], client.state("SenderRule").await);
    assert_eq!(client.error("SenderRule/set", arguments).await, "stateMismatch");

    let again = creation_error(&client, json!({"pattern": "<ann@a.test>", "effect": "deny"})).await;
    assert_eq!(again["type"], "alreadyExists");
    assert_eq!(again["existingId"], id);
    let expected = json!({"id": id, "pattern": "ann@a.test", "kind": "address", "effect": "junk"});
    assert_eq!(client.get("SenderRule", &id).await, expected);
    client.update("SenderRule", &id, json!({"effect": "allow"})).await;

    let other = Client::new(&node.services, 2).await;
    assert_eq!(other.get("SenderRule", &id).await, Value::Null);
    let response = other.call("SenderRule/set", json!({"destroy": [id]})).await;
    assert_eq!(response["notDestroyed"][&id]["type"], "notFound");
    let allowed = ("ann@a.test".to_owned(), RuleEffect::Allow);
    assert_eq!(page_rules(&node, &client).await, [allowed]);

    let response = client.call("SenderRule/set", json!({"destroy": [id]})).await;
    assert_eq!(response["newState"], empty_state);
    assert!(page_rules(&node, &client).await.is_empty());
}

#[tokio::test]
async fn a_rule_that_is_invalid_or_wider_than_the_client_expects_is_refused() {
    let (node, client) = start().await;
    for (rule, property) in [
        (json!({"pattern": "*", "effect": "deny"}), "pattern"),
        (
            json!({"pattern": "*@a.test", "kind": "address", "effect": "junk"}),
            "pattern",
        ),
        (
            json!({"pattern": format!("X-A: {}", "a".repeat(1_000)), "effect": "junk"}),
            "pattern",
        ),
        (json!({"effect": "junk"}), "pattern"),
        (json!({"pattern": "a.test", "effect": "drop"}), "effect"),
        (
            json!({"pattern": "a.test", "effect": "junk", "comment": "a"}),
            "comment",
        ),
    ] {
        assert_eq!(creation_error(&client, rule).await["properties"], json!([property]));
    }
    let id = client
        .create("SenderRule", json!({"pattern": "*@a.test", "effect": "junk"}))
        .await;
    assert_eq!(client.get("SenderRule", &id).await["kind"], "domain");
    let update = json!({"update": {&id: {"pattern": "b.test", "effect": "deny"}}});
    let response = client.call("SenderRule/set", update).await;
    assert_eq!(response["notUpdated"][&id]["properties"], json!(["pattern"]));
    let junk = ("a.test".to_owned(), RuleEffect::Junk);
    assert_eq!(page_rules(&node, &client).await, [junk]);
}

#[tokio::test]
async fn jmap_and_the_account_page_share_one_rate_limit() {
    let (node, client) = start().await;
    for _ in 1..OWNER_CHANGE_BURST_MAX {
        assert!(page_list(&node, &client).admit_change());
    }
    let rule = |pattern: &str| json!({"pattern": pattern, "effect": "junk"});
    client.create("SenderRule", rule("a.test")).await;
    assert_eq!(creation_error(&client, rule("b.test")).await["type"], "rateLimit");
    assert!(!page_list(&node, &client).admit_change());
    Client::new(&node.services, 2)
        .await
        .create("SenderRule", rule("b.test"))
        .await;
}

#[tokio::test]
async fn an_app_password_reads_rules_and_changes_none() {
    let (_node, mut client) = start().await;
    let id = client
        .create("SenderRule", json!({"pattern": "a.test", "effect": "junk"}))
        .await;
    client.user.credential = LoginCredential::AppPassword(1);
    assert_eq!(
        client.error("SenderRule/set", json!({"destroy": [id]})).await,
        "forbidden"
    );
    assert_eq!(client.get("SenderRule", &id).await["effect"], "junk");
}
