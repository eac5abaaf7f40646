//! Calls that a node passes on.

use admin::internals::forward::ForwardedCall;
use admin::testing::{AdminNode, certificate, in_domain};
use admin_api::{
    AddShelf, Call, CompareGroup, FailureCode, FailureKind, GetNode, GetShelf, ListAccounts, ListAudit, RestartNode,
    Role, Scope, ScrubShelf,
};
use serde_json::json;

use super::log_delivery;

#[tokio::test]
async fn call_to_each_node_names_the_node_that_does_not_answer() {
    let admin = AdminNode::with_other_nodes().await;
    let operator = admin.person("op@demo.test", &[(Role::Operator, Scope::Cluster)]).await;
    let answers = admin.dispatcher.call_each(&operator, &GetNode {}).await.unwrap();
    let replies = Vec::from_iter(answers.replies.iter().map(|one| (&*one.node, &*one.reply.node)));
    assert_eq!(replies, [("n1", "n1"), ("n2", "n2")], "{:?}", answers.unanswered);
    assert_eq!(Vec::from_iter(answers.unanswered.iter().map(|one| &*one.node)), ["n3"]);
    let shelf = GetShelf { shelf: "x".to_owned() };
    let failure = admin.dispatcher.call_on(&operator, "n2", &shelf).await.unwrap_err();
    assert_eq!(failure.error, "node n2 has no shelf x");
    let failure = admin
        .dispatcher
        .call_on(&operator, "n3", &RestartNode {})
        .await
        .unwrap_err();
    assert_eq!(failure.kind, FailureKind::Unavailable, "{}", failure.error);
    let failure = admin.dispatcher.call_on(&operator, "n4", &shelf).await.unwrap_err();
    assert_eq!(failure.code, FailureCode::NotFound);
}

#[tokio::test]
async fn record_names_the_node_to_which_the_call_was_passed_on() {
    let admin = AdminNode::with_other_nodes().await;
    let operator = admin.person("op@demo.test", &[(Role::Operator, Scope::Cluster)]).await;
    let scrub = ScrubShelf { shelf: "x".to_owned() };
    for node in ["n1", "n2"] {
        admin.dispatcher.call_on(&operator, node, &scrub).await.unwrap_err();
    }
    let search = ListAudit {
        call: Some("shelf/scrub".to_owned()),
        ..ListAudit::default()
    };
    let mut arguments = Vec::<serde_json::Value>::new();
    for row in admin.call(search).await.rows {
        arguments.push(serde_json::from_str(&row.arguments.unwrap()).unwrap());
    }
    assert_eq!(
        arguments,
        [json!({"on_node": "n2", "shelf": "x"}), json!({"shelf": "x"})]
    );
}

/// A token reaches only one node, so a call that has to run on a certain node must be declared so.
#[tokio::test]
async fn adding_a_shelf_and_comparing_a_group_go_to_the_named_node() {
    let admin = AdminNode::with_other_nodes().await;
    let add = AddShelf {
        node: "n3".to_owned(),
        shelf: "x".to_owned(),
        accept_risk: false,
    };
    let (dispatcher, root) = (&admin.dispatcher, certificate());
    let failures = [
        dispatcher.call_on(&root, "n3", &add).await.unwrap_err(),
        dispatcher
            .call_on(&root, "n3", &CompareGroup { group: 1 })
            .await
            .unwrap_err(),
    ];
    for failure in failures {
        assert_eq!(failure.error, "node n3 is down, or cannot be reached");
    }
}

#[tokio::test]
async fn other_node_applies_the_domains_of_the_caller() {
    let admin = AdminNode::with_other_nodes().await;
    admin.add_domain("a.org", None).await;
    let desk = admin
        .person("desk@a.org", &[(Role::HelpDesk, in_domain("a.org"))])
        .await;
    let log = &admin.second.as_ref().unwrap().services.delivery.delivery_log;
    for address in ["ann@a.org", "bob@demo.test"] {
        log_delivery(log, ("zoe@example.net", address), admin.account(address).await, "filed").await;
    }
    let trace = admin
        .send(&desk, "trace/cluster", &json!({"text": "zoe", "limit": 10}))
        .await
        .unwrap();
    let recipients = trace["records"].as_array().unwrap().iter().map(|row| &row["recipient"]);
    assert_eq!(Vec::from_iter(recipients), ["ann@a.org"], "{trace}");
    assert_eq!(trace["unanswered"][0]["node"], "n3", "{trace}");
}

#[tokio::test]
async fn node_cannot_pass_on_a_call_that_runs_anywhere() {
    let admin = AdminNode::new().await;
    let node = admin.dispatcher.context().for_caller(certificate());
    let call = ForwardedCall::new(&node, &ListAccounts::INFO, b"{}");
    assert_eq!(call.run(&node).await.unwrap_err().code(), FailureCode::Forbidden);
}
