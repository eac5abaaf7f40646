//! The evidence from which a node decides whether a copy may be given up.

use std::collections::BTreeSet;

use mail_model::{Level, ReplicaId};
use replication::{CopySurvey, GroupPlan};

use super::rig::{GROUP, Rig};

#[tokio::test]
async fn survey_counts_only_the_replicas_that_answer() {
    let rig = Rig::new(3).await;
    rig.write(1).await;
    let plan = GroupPlan {
        group: GROUP,
        voters: (1..)
            .map(ReplicaId)
            .zip(rig.homes.iter().map(|home| home.place))
            .collect(),
        learners: Vec::new(),
        level: Level::FIRST,
    };
    let rows = Vec::from_iter(plan.assignments());
    let (leader, home) = rig.leader();
    let followers = Vec::from_iter(rows.iter().filter(|row| row.replica != leader));

    rig.wires.partitioned.lock().insert(followers[0].place.node);
    let evidence = home.replicator.survey(GROUP, &rows).await;
    assert!(evidence.has_quorum && home.replicator.survey(GROUP, &[]).await.has_quorum);
    assert_eq!(evidence.complete, BTreeSet::from([leader, followers[1].replica]));

    for follower in followers {
        rig.wires.partitioned.lock().insert(follower.place.node);
        home.replicator.mark_shelf_unavailable(follower.place.shelf);
    }
    let evidence = home.replicator.survey(GROUP, &rows).await;
    assert!(!evidence.has_quorum && evidence.complete.is_empty());
    assert_eq!(evidence.answering, BTreeSet::from([leader]));
}
