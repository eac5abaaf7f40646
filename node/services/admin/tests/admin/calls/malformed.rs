//! Requests that serde can read, and that are malformed all the same.

use admin::testing::{AdminNode, certificate};
use admin_api::FailureCode;
use serde_json::json;

const ANN: &str = "ann@demo.test";
const INVALID: Option<FailureCode> = Some(FailureCode::Invalid);

#[tokio::test]
async fn array_does_not_pass_for_an_object_at_any_depth() {
    let admin = AdminNode::new().await;
    let row = json!({"address": ANN, "aliases": [], "settings": {"posix": []}});
    let calls = [
        (INVALID, "policy", json!([])),
        (INVALID, "mailbox/forget", json!({"address": ANN, "filter": []})),
        (INVALID, "account/import/check", json!({"rows": [row]})),
        (None, "alias/list", json!({"unknown": []})),
    ];
    admin.expect(&certificate(), &calls).await;
}

#[tokio::test]
async fn wrong_cursor_is_not_a_temporary_failure() {
    let admin = AdminNode::new().await;
    admin.account(ANN).await;
    let request = json!({"address": ANN, "from": [0, 0], "retained": [1]});
    admin.expect(&certificate(), &[(INVALID, "check/mail", request)]).await;
}
