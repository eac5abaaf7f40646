//! Tests of a node in a cluster with thousands of groups.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use mail_model::{GroupId, Level, NodeId, ReplicaId, ShelfId};
use parking_lot::Mutex;
use replication::limits::{GROUPS_PER_FRAME_MAX, LONG_POLLS_MAX};
use replication::{
    BoxFuture, Class, GROUP_TOPIC, GroupClient, GroupPlan, Incarnation, ReplicaPlace, ReplicaSpec, Replicator,
    ReplicatorConfig, ShelfLabel, SystemClock, TokioTypes, Transport, TransportError,
};
use shelf::{MemDisk, Shelf};

use super::rig::{BlobStateMachine, GROUP};

/// Counts the calls to another node, and answers none.
#[derive(Default)]
struct SilentPeer(Mutex<Vec<Class>>);

impl SilentPeer {
    fn calls(&self, class: Class) -> usize {
        let calls = self.0.lock();
        calls.iter().filter(|other| **other == class).count()
    }
}

impl Transport for SilentPeer {
    fn call(
        &self,
        to: NodeId,
        class: Class,
        _: Bytes,
        within: Duration,
    ) -> BoxFuture<'_, Result<Bytes, TransportError>> {
        self.0.lock().push(class);
        Box::pin(async move {
            tokio::time::sleep(within).await;
            Err(TransportError::Unreachable(to))
        })
    }
}

fn place(number: u8) -> ReplicaPlace {
    ReplicaPlace {
        node: NodeId([number; 16]),
        shelf: ShelfId([number; 16]),
    }
}

/// Node 1, which knows of a group on node 2.
fn node_with_silent_peer() -> (Replicator<TokioTypes>, Arc<SilentPeer>) {
    let replicator = Replicator::new(ReplicatorConfig {
        node: place(1).node,
        incarnation: Incarnation {
            started_ms: 1,
            random: 1,
        },
        groups: vec![GroupPlan {
            group: GROUP,
            voters: vec![(ReplicaId(1), place(2))],
            learners: Vec::new(),
            level: Level::FIRST,
        }],
        shelves: BTreeSet::new(),
        clock: Arc::new(SystemClock),
        max_level: Level::MAX_SUPPORTED,
    });
    let peer = Arc::new(SilentPeer::default());
    replicator.connect(peer.clone());
    (replicator, peer)
}

#[tokio::test(start_paused = true)]
async fn polls_for_background_work_do_not_delay_those_of_sessions() {
    let (node, peer) = node_with_silent_peer();
    let _background = Vec::from_iter((0..2 * LONG_POLLS_MAX).map(|_| node.subscribe(GROUP, GROUP_TOPIC)));
    tokio::time::sleep(Duration::from_millis(1)).await;
    assert_eq!(peer.calls(Class::Log), LONG_POLLS_MAX);

    let _session = node.subscribe(GROUP, 1);
    tokio::time::sleep(Duration::from_millis(1)).await;
    assert_eq!(peer.calls(Class::Log), LONG_POLLS_MAX + 1);
}

/// A reply over the limit of a frame would be dropped, and the replicas would start unchecked.
#[tokio::test]
async fn the_check_for_lost_writes_asks_about_many_replicas_in_batches() {
    let (node, peer) = node_with_silent_peer();
    let shelf = Shelf::start(ShelfLabel::new("s", 1), Arc::new(MemDisk::new("1").open())).expect("starts");
    let spec = |number: u32| ReplicaSpec {
        store: (shelf.create_replica(ReplicaId(number.into()), GroupId(number))).expect("created"),
        place: place(1),
        app: Arc::new(BlobStateMachine),
    };
    let specs = (100..).map(spec).take(GROUPS_PER_FRAME_MAX + 1).collect();
    assert!(node.start_replicas(specs).await.iter().all(Result::is_ok));
    assert_eq!(peer.calls(Class::Vote), 2);
    node.stop().await;
}
