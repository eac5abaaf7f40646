//! What refusals say.

use admin::testing::{AdminNode, certificate};
use serde_json::json;

#[tokio::test]
async fn taken_address_names_its_account() {
    let admin = AdminNode::new().await;
    admin.account("ann@demo.test").await;
    let request = json!({"address": "ann@demo.test"});
    let failure = admin.send(&certificate(), "shared/add", &request).await.unwrap_err();
    assert_eq!(
        failure.error,
        "the address ann@demo.test is taken by the account ann@demo.test"
    );
}

#[tokio::test]
async fn grant_to_a_bare_name_suggests_a_team() {
    let admin = AdminNode::new().await;
    admin.account("ann@demo.test").await;
    let request = json!({"address": "ann@demo.test", "grantee": {"account": "lab"}});
    let failure = admin.send(&certificate(), "shared/grant", &request).await.unwrap_err();
    assert!(failure.error.ends_with("a team needs --team"), "{failure:?}");
}
