//! Tests of nodes that leave and rejoin the cluster.

use std::collections::BTreeSet;
use std::sync::Arc;

use bytes::Bytes;
use mail_model::{GroupId, Level, NodeId, ReplicaId, ShelfId};
use replication::{
    GroupClient, GroupPlan, Incarnation, ProposeError, ReplicaPlace, Replicator, ReplicatorConfig, ShelfLabel,
    SystemClock, Token, TokioTypes,
};
use shelf::{MemDisk, Shelf};

use super::rig::{BlobStateMachine, GROUP, Rig, TestNetwork, TestTransport, WAIT_TIMEOUT, eventually, piece_command};

fn place(number: u8) -> ReplicaPlace {
    ReplicaPlace {
        node: NodeId([number; 16]),
        shelf: ShelfId([number; 16]),
    }
}

/// A node that believes the directory to be on node `holder`.
fn node(number: u8, holder: u8, wires: &Arc<TestNetwork>) -> Replicator<TokioTypes> {
    let node = place(number).node;
    let replicator = Replicator::new(ReplicatorConfig {
        node,
        incarnation: Incarnation {
            started_ms: 1,
            random: number.into(),
        },
        groups: vec![GroupPlan {
            group: GroupId::SYSTEM,
            voters: vec![(ReplicaId(holder.into()), place(holder))],
            learners: Vec::new(),
            level: Level::FIRST,
        }],
        shelves: BTreeSet::new(),
        clock: Arc::new(SystemClock),
        max_level: Level::MAX_SUPPORTED,
    });
    replicator.connect(Arc::new(TestTransport(node, wires.clone())));
    replicator.watch_peers();
    replicator
}

#[tokio::test]
async fn returning_node_finds_the_directory_on_an_unknown_node() {
    let wires = Arc::new(TestNetwork::default());
    let (returning_node, newcomer) = (node(1, 2, &wires), node(3, 3, &wires));
    let nodes = [
        (place(1).node, returning_node.clone()),
        (place(3).node, newcomer.clone()),
    ];
    assert!(wires.nodes.set(nodes.into()).is_ok());
    let shelf = Shelf::start(ShelfLabel::new("s", 1), Arc::new(MemDisk::new("3").open())).expect("starts");
    let store = shelf.create_replica(ReplicaId(3), GroupId::SYSTEM).expect("created");
    newcomer
        .start_replica(store, place(3), Arc::new(BlobStateMachine))
        .await
        .expect("it runs");
    newcomer.bootstrap().await.expect("founded");

    newcomer.set_nodes([1, 2].map(|number| place(number).node).into());
    assert_eq!(
        newcomer.health().dead.len(),
        2,
        "no replica is planned for a node that has never answered"
    );
    returning_node
        .query(GroupId::SYSTEM, Token(0), Bytes::new(), WAIT_TIMEOUT)
        .await
        .expect("it is found");

    newcomer.set_nodes([place(1).node].into());
    eventually(|| newcomer.health().dead.is_empty()).await;
    newcomer.stop().await;
}

#[tokio::test]
async fn a_node_proposes_again_after_another_process_has_run_under_its_name() {
    let rig = Rig::new(3).await;
    rig.propose(0).await;
    // The second process has no replica, and cannot reach the real node whose name it uses.
    let home = rig.homes.iter().find(|home| !home.replicator.leads(GROUP));
    let (node, real_node) = home
        .map(|home| (home.place.node, &home.replicator))
        .expect("two follow");
    let duplicate_node: Replicator<TokioTypes> = Replicator::new(ReplicatorConfig {
        node,
        incarnation: Incarnation {
            started_ms: 2,
            random: 0,
        },
        groups: vec![GroupPlan {
            group: GROUP,
            voters: (1..=3)
                .map(|number| (ReplicaId(number.into()), place(number)))
                .collect(),
            learners: Vec::new(),
            level: Level::FIRST,
        }],
        shelves: BTreeSet::new(),
        clock: Arc::new(SystemClock),
        max_level: Level::MAX_SUPPORTED,
    });
    duplicate_node.connect(Arc::new(TestTransport(node, rig.wires.clone())));
    real_node
        .propose(GROUP, piece_command(1), WAIT_TIMEOUT)
        .await
        .expect("taken");
    duplicate_node
        .propose(GROUP, piece_command(2), WAIT_TIMEOUT)
        .await
        .expect("taken");

    let stale = real_node.propose(GROUP, piece_command(3), WAIT_TIMEOUT).await;
    assert!(matches!(stale, Err(ProposeError::Uncertain { .. })), "{stale:?}");
    real_node
        .propose(GROUP, piece_command(4), WAIT_TIMEOUT)
        .await
        .expect("taken");
}
