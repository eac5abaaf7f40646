//! Groups of three nodes on the simulator's runtime: Raft, frames and apply, without sockets, threads and disks.

use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use anyhow::{Context, ensure};
use bytes::Bytes;
use futures::future::try_join_all;
use mail_model::{GroupId, Level, LogIndex, NodeId, ReplicaId, ShelfId};
use replication::simulation::{self, SimTypes};
use replication::{
    AppliedAt, BoxFuture, Class, Clock, Command, GroupClient, GroupPlan, Handler, Incarnation, ReplicaPlace,
    Replicator, ReplicatorConfig, ShelfError, StateMachine, StateTxn, StateView, Transport, TransportError,
};
use shelf::{MemDisk, Shelf};

use crate::limits::{GROUPS, HEAD_BYTES, START_TIMEOUT};

type Node = Replicator<SimTypes>;

/// A state machine that stores the last command in one row.
struct OneRow;

impl StateMachine for OneRow {
    fn increases_disk_usage(&self, _: &[u8]) -> bool {
        false
    }

    fn apply(&self, txn: &mut StateTxn<'_>, _: &AppliedAt, command: &[u8]) -> Result<Vec<u8>, ShelfError> {
        txn.put([0], command.to_vec());
        Ok(Vec::new())
    }

    fn query(&self, _: &StateView, _: Level, _: &[u8]) -> Result<Vec<u8>, ShelfError> {
        Ok(Vec::new())
    }

    fn live_blobs(&self, _: &StateView, _: LogIndex, _: usize) -> Result<Vec<LogIndex>, ShelfError> {
        Ok(Vec::new())
    }
}

struct VirtualClock;

impl Clock for VirtualClock {
    fn now_ms(&self) -> u64 {
        u64::try_from(simulation::elapsed().as_millis()).unwrap_or(u64::MAX)
    }
}

/// The transport from one node to all nodes.
struct DirectTransport(NodeId, Arc<OnceLock<Vec<Node>>>);

impl Transport for DirectTransport {
    fn call(&self, to: NodeId, _: Class, frame: Bytes, _: Duration) -> BoxFuture<'_, Result<Bytes, TransportError>> {
        Box::pin(async move {
            let nodes = self.1.get().ok_or(TransportError::Unreachable(to))?;
            Ok(nodes[usize::from(to.0[0])].handle(self.0, frame).await)
        })
    }
}

fn place(node: u8) -> ReplicaPlace {
    ReplicaPlace {
        node: NodeId([node; 16]),
        shelf: ShelfId([node; 16]),
    }
}

fn groups() -> impl Iterator<Item = GroupId> + Clone {
    (1..=GROUPS).map(|group| GroupId(group.into()))
}

fn replica(group: GroupId, node: u8) -> ReplicaId {
    ReplicaId(3 * u64::from(group.0) + u64::from(node))
}

async fn start_node(number: u8, all_nodes: Arc<OnceLock<Vec<Node>>>) -> anyhow::Result<Node> {
    let plan = |group| GroupPlan {
        group,
        voters: (0..3).map(|node| (replica(group, node), place(node))).collect(),
        learners: Vec::new(),
        level: Level::FIRST,
    };
    let node = Node::new(ReplicatorConfig {
        node: place(number).node,
        incarnation: Incarnation {
            started_ms: 1,
            random: 1,
        },
        groups: groups().map(plan).collect(),
        shelves: BTreeSet::new(),
        clock: Arc::new(VirtualClock),
        max_level: Level::MAX_SUPPORTED,
    });
    node.connect(Arc::new(DirectTransport(place(number).node, all_nodes)));
    let shelf = Shelf::simulated(MemDisk::new("micro").open())?;
    for group in groups() {
        let store = shelf.create_replica(replica(group, number), group)?;
        node.start_replica(store, place(number), Arc::new(OneRow)).await?;
    }
    simulation::spawn(async move {
        loop {
            shelf.pump();
            simulation::sleep(Duration::from_millis(20)).await;
        }
    });
    Ok(node)
}

/// Repeats `operation` at one node of a settled cluster.
fn repeat(times: usize, operation: impl AsyncFn(&Node) -> anyhow::Result<()>) -> anyhow::Result<()> {
    simulation::run(1, async {
        let all_nodes = Arc::new(OnceLock::new());
        let nodes = try_join_all((0..3).map(|number| start_node(number, all_nodes.clone()))).await?;
        let nodes = all_nodes.get_or_init(|| nodes);
        try_join_all(nodes.iter().map(Node::bootstrap))
            .await
            .map_err(anyhow::Error::msg)?;
        while let Some(group) = groups().find(|group| nodes[0].level(*group) < Level::MAX_SUPPORTED) {
            ensure!(
                simulation::elapsed() < 10 * START_TIMEOUT,
                "group {group} does not reach the highest level"
            );
            for node in nodes {
                // A leadership transfer may be in progress. The next iteration checks again.
                let _ = node.raise_level(group, Level::MAX_SUPPORTED).await;
            }
            simulation::sleep(Duration::from_millis(20)).await;
        }
        simulation::sleep(Duration::from_secs(20)).await;
        for _ in 0..times {
            operation(&nodes[0]).await?;
        }
        Ok(())
    })
}

/// One small command for each group, all at once.
pub(super) fn write(times: usize) -> anyhow::Result<()> {
    let command = || Command {
        payload: Bytes::from_static(&[7; HEAD_BYTES]),
        blob: None,
        level: Level::FIRST,
    };
    repeat(times, async |node| {
        let writes = groups().map(|group| node.propose(group, command(), START_TIMEOUT));
        try_join_all(writes).await.map(drop).context("write")
    })
}

/// One confirmed read of each group, all at once.
pub(super) fn read(times: usize) -> anyhow::Result<()> {
    repeat(times, async |node| {
        let reads = groups().map(|group| node.read_index(group, START_TIMEOUT));
        try_join_all(reads).await.map(drop).context("read")
    })
}

/// One idle second.
pub(super) fn idle(times: usize) -> anyhow::Result<()> {
    repeat(times, async |_| {
        simulation::sleep(Duration::from_secs(1)).await;
        Ok(())
    })
}
