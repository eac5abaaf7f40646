//! The traffic that a node reports for the console's charts.

use cluster_directory::{Read, RuleEffect, Traffic};
use delivery::TrafficReporter;
use mail_model::NodeId;
use node_testing::node_at_latest_level;

use super::filtering::{accept, set_script, settle};
use super::lists::set_list_rule;

#[tokio::test]
async fn report_counts_mail_and_spam_once_and_has_the_queue() {
    let node = node_at_latest_level(2).await;
    let reporter = TrafficReporter {
        context: node.services.delivery.clone(),
        node: NodeId([1; 16]),
    };
    assert!(!reporter.report(false).await.unwrap(), "an idle node writes nothing");
    let rule = set_list_rule(&node.services, None, RuleEffect::Junk, "spam.example");
    rule.await.unwrap();
    set_script(&node, "user2@demo.test", r#"redirect "ann@far.example";"#).await;
    accept(&node, "a@good.example", "user1@demo.test", "Subject: one").await;
    accept(&node, "a@spam.example", "user1@demo.test", "Subject: two").await;
    accept(&node, "a@good.example", "user2@demo.test", "Subject: three").await;
    settle(&node).await;
    for _ in 0..2 {
        assert!(reporter.report(false).await.unwrap());
    }
    let hours = node.services.directory.statistics(Read::Fresh).await.unwrap();
    let traffic = hours
        .values()
        .fold(Traffic::default(), |sum, hour| sum.plus(hour.traffic));
    assert_eq!((traffic.received, traffic.spam, traffic.sent), (3, 1, 0));
    assert_eq!(hours.values().map(|hour| hour.queued_max).max(), Some(1));
}
