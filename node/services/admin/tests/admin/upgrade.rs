//! Raising the level of the cluster.

use admin::testing::{AdminNode, certificate};
use cluster_directory::{Read, ReportVersion};
use mail_model::{Level, LevelMark};

#[tokio::test]
async fn level_is_not_raised_while_a_node_has_another_draft_of_it() {
    let admin = AdminNode::at_level(Level::SITES).await;
    let directory = &admin.node.services.directory;
    let topology = directory.topology(Read::Fresh).await.unwrap().unwrap();
    for group in &topology.groups {
        directory.record_group_level(group.id, Level::SITES).await.unwrap();
    }
    let raise_with = async |release: &str| {
        for node in &topology.nodes {
            let report = ReportVersion {
                node: node.id,
                supported_level: Level::ONE_ZERO,
                release: release.to_owned(),
                shelf_level: LevelMark::default(),
            };
            directory.report_version(report).await.unwrap();
        }
        let call = admin_api::RaiseLevel { to: Level::ONE_ZERO.0 };
        admin.dispatcher.call(&certificate(), &call).await
    };
    let error = raise_with("1.0.0-alpha.0").await.unwrap_err().error;
    assert!(error.contains("another draft of level 30"), "{error}");
    raise_with(env!("CARGO_PKG_VERSION")).await.unwrap();
}
