//! The limit on a domain's accounts, when calls reach several nodes.

use admin::testing::{AdminNode, in_domain};
use admin_api::{FailureCode, Role};
use cluster_directory::{AuditBody, AuditItem, AuditKind, AuditOutcome, AuditRecord};
use mail_model::Domain;
use serde_json::json;

#[tokio::test]
async fn last_account_is_left_for_an_unfinished_call_at_another_node() {
    let admin = AdminNode::with_other_nodes().await;
    let roles = [(Role::DomainAdministrator, in_domain("demo.test"))];
    let caller = admin.person("admin@demo.test", &roles).await;
    let limits = json!({"domain": "demo.test", "accounts_max": 3});
    admin.set_up(&[("role/limit/set", limits)]).await;
    let log = &admin.dispatcher.context().audit;
    let append = |body| log.commit_test_items(vec![AuditItem { body, arguments: None }]);
    let record = AuditRecord {
        node: "n2".to_owned(),
        domains: vec![Domain::new("demo.test").unwrap()],
        ..log.new_test_record(AuditKind::Change, "account/add")
    };
    let outcome = AuditOutcome {
        id: record.id,
        code: FailureCode::Invalid.name().to_owned(),
        created: Vec::new(),
    };
    append(AuditBody::Record(Box::new(record))).await.unwrap();
    let add = |expected: Option<FailureCode>, address: &str| (expected, "shared/add", json!({"address": address}));
    let calls = [
        add(None, "second@demo.test"),
        add(Some(FailureCode::Unavailable), "third@demo.test"),
    ];
    admin.expect(&caller, &calls).await;
    append(AuditBody::Outcome(outcome)).await.unwrap();
    let calls = [
        add(None, "third@demo.test"),
        add(Some(FailureCode::Forbidden), "fourth@demo.test"),
    ];
    admin.expect(&caller, &calls).await;
}
