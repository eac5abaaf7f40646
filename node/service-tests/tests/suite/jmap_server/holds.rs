//! A hold keeps what JMAP destroys, and the owner does not see that.

use node_testing::holds::{held_account, held_counts};
use node_testing::node_at_latest_level;
use serde_json::json;

use super::client::Client;

#[tokio::test]
async fn destroyed_email_of_a_held_account_is_kept_unseen() {
    let node = node_at_latest_level(1).await;
    let account = held_account(&node.services).await;
    let client = Client::new(&node.services, 1).await;
    let ids = client.call("Email/query", json!({})).await["ids"].clone();
    let reply = client.call("Email/set", json!({"destroy": ids})).await;
    assert_eq!(reply["destroyed"], ids);
    assert_eq!(client.call("Email/query", json!({})).await["ids"], json!([]));
    assert_eq!(held_counts(&node.services, &account).await, (1, 0));
}
