//! The guard against two primary sites, and the promotion of a standby. Node 1 is at site a, and node 2 at site b.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use mail_model::{GroupId, Level, NodeId, ReplicaId, ShelfId};
use parking_lot::Mutex;
use placement::{SiteRole, SiteRoles};
use replication::{
    BoxFuture, Class, GroupClient, GroupPlan, Handler, Incarnation, MemberProgress, RecoveryError, ReplicaPlace,
    Replicator, ReplicatorConfig, ShelfLabel, SiteGuardError, SiteGuardStore, SiteLayout, SystemClock, TokioTypes,
    Transport, TransportError,
};
use shelf::{MemDisk, ReplicaState, Shelf};
use tokio::time::{sleep, timeout};

use super::rig::{BlobStateMachine, WAIT_TIMEOUT, eventually, piece_command};

const GROUP: GroupId = GroupId::SYSTEM;
const VOTER: ReplicaId = ReplicaId(1);
const LEARNER: ReplicaId = ReplicaId(2);

type Node = Replicator<TokioTypes>;

/// The nodes that can reach each other.
type Network = Arc<Mutex<BTreeMap<NodeId, Node>>>;

struct Link(NodeId, Network);

impl Transport for Link {
    fn call(&self, to: NodeId, _: Class, request: Bytes, _: Duration) -> BoxFuture<'_, Result<Bytes, TransportError>> {
        let nodes = self.1.lock();
        let node = nodes.get(&to).filter(|_| nodes.contains_key(&self.0)).cloned();
        Box::pin(async move {
            let node = node.ok_or(TransportError::Unreachable(to))?;
            let reply = node.handle(self.0, request).await;
            Ok(reply)
        })
    }
}

#[derive(Default)]
struct MemoryStore(Mutex<Option<Vec<u8>>>);

impl SiteGuardStore for MemoryStore {
    fn save(&self, record: Vec<u8>) -> BoxFuture<'_, io::Result<()>> {
        *self.0.lock() = Some(record);
        Box::pin(std::future::ready(Ok(())))
    }
}

fn place(number: u8) -> ReplicaPlace {
    ReplicaPlace {
        node: NodeId([number; 16]),
        shelf: ShelfId([number; 16]),
    }
}

fn layout(revision: (u64, u64), site: &str, role: SiteRole) -> SiteLayout {
    SiteLayout {
        revision,
        roles: SiteRoles {
            epoch: revision.1,
            inactive: Some((site.to_owned(), role)),
        },
        sites: BTreeMap::from([(place(1).node, "a".to_owned()), (place(2).node, "b".to_owned())]),
        next_replica: 3,
    }
}

/// A machine with one replica, which has the machine's number.
struct Machine {
    number: u8,
    shelf: Shelf,
    store: Arc<MemoryStore>,
    network: Network,
    _disk: MemDisk,
}

impl Machine {
    fn new(number: u8, network: &Network) -> Self {
        let disk = MemDisk::new(&number.to_string());
        let shelf = Shelf::start(ShelfLabel::new("s", 1), Arc::new(disk.open())).expect("starts");
        shelf.create_replica(ReplicaId(number.into()), GROUP).expect("created");
        Self {
            number,
            shelf,
            store: Arc::default(),
            network: network.clone(),
            _disk: disk,
        }
    }

    /// Starts the node from what is on its disks.
    async fn boot(&self) -> Node {
        let place = place(self.number);
        let plan = GroupPlan {
            group: GROUP,
            voters: vec![(VOTER, self::place(1))],
            learners: vec![(LEARNER, self::place(2))],
            level: Level::FIRST,
        };
        let node = Node::new(ReplicatorConfig {
            node: place.node,
            incarnation: Incarnation {
                started_ms: 1,
                random: self.number.into(),
            },
            groups: vec![plan],
            shelves: BTreeSet::new(),
            clock: Arc::new(SystemClock),
            max_level: Level::MAX_SUPPORTED,
        });
        let saved = self.store.0.lock().clone();
        let restored = node.restore_site_guard(self.store.clone(), saved, SiteLayout::default());
        restored.expect("readable");
        node.connect(Arc::new(Link(place.node, self.network.clone())));
        self.connect(&node);
        let store = self.shelf.replica(ReplicaId(self.number.into())).expect("opens");
        // The tests check whether it runs.
        let _ = node.start_replica(store, place, Arc::new(BlobStateMachine)).await;
        node.watch_peers();
        node
    }

    fn connect(&self, node: &Node) {
        let mut nodes = self.network.lock();
        nodes.insert(place(self.number).node, node.clone());
    }

    fn disconnect(&self) {
        let mut nodes = self.network.lock();
        nodes.remove(&place(self.number).node);
    }

    async fn shut_down(&self, node: Node) {
        self.disconnect();
        node.stop().await;
    }

    fn is_retired(&self) -> bool {
        let replicas = self.shelf.replicas().expect("readable");
        replicas.iter().all(|replica| replica.state == ReplicaState::Retired)
    }
}

/// A running primary, and a standby that has its last write.
async fn two_sites() -> ((Machine, Node), (Machine, Node)) {
    let network = Network::default();
    let (a, b) = (Machine::new(1, &network), Machine::new(2, &network));
    let (primary, standby) = (a.boot().await, b.boot().await);
    primary.bootstrap().await.expect("founded");
    let members = BTreeMap::from([(VOTER, (place(1), true)), (LEARNER, (place(2), false))]);
    while primary.reconcile_members(GROUP, &members, async { true }).await != Ok(MemberProgress::Done) {
        sleep(Duration::from_millis(10)).await;
    }
    let written = primary.propose(GROUP, piece_command(1), WAIT_TIMEOUT).await;
    let index = written.expect("taken").index;
    eventually(|| standby.applied(GROUP).is_some_and(|applied| applied.0 >= index.0)).await;
    for node in [&primary, &standby] {
        node.set_site_layout(layout((0, 1), "b", SiteRole::Standby));
        node.save_site_guard().await.expect("saved");
    }
    ((a, primary), (b, standby))
}

async fn promote(standby: &Node) -> Result<(), RecoveryError> {
    let candidates = standby.promotion_candidates().await;
    standby.promote_replica(&candidates[0], Bytes::new()).await
}

#[tokio::test]
async fn starting_primary_waits_for_the_standby_or_an_administrator() {
    let ((a, primary), (b, standby)) = two_sites().await;
    b.shut_down(standby).await;
    a.shut_down(primary).await;
    let primary = a.boot().await;
    assert!(primary.site_guard().is_waiting && !primary.is_running(VOTER));
    let standby = b.boot().await;
    eventually(|| primary.is_running(VOTER)).await;

    b.shut_down(standby).await;
    a.shut_down(primary).await;
    let primary = a.boot().await;
    assert!(!primary.is_running(VOTER), "a clearance does not survive a restart");
    primary.clear_site().await.expect("cleared");
    eventually(|| primary.is_running(VOTER)).await;
}

#[tokio::test]
async fn old_primary_that_returns_after_a_promotion_never_runs_its_replica() {
    let ((a, primary), (b, standby)) = two_sites().await;
    a.shut_down(primary).await;
    b.shut_down(standby).await;
    let standby = b.boot().await;
    assert!(standby.is_running(LEARNER), "a learner waits for nobody");
    let bypass = standby.find_survivor(GROUP).await;
    assert!(matches!(bypass, Err(RecoveryError::NeedsPromotion(_))), "{bypass:?}");
    let unfenced = promote(&standby).await;
    assert!(matches!(unfenced, Err(RecoveryError::Guard(SiteGuardError::NotFenced))));
    standby.fence_site().await.expect("fenced");
    promote(&standby).await.expect("promoted");
    eventually(|| standby.leads(GROUP)).await;

    // The fence survives a crash before the directory has published the promotion.
    b.shut_down(standby).await;
    let standby = b.boot().await;
    let primary = a.boot().await;
    assert!(!primary.is_running(VOTER));
    assert!(matches!(
        primary.clear_site().await,
        Err(SiteGuardError::PromotionBegun)
    ));

    standby.set_site_layout(layout((7, 2), "a", SiteRole::Former));
    eventually(|| a.is_retired() || primary.is_running(VOTER)).await;
    assert!(!primary.is_running(VOTER) && !primary.site_guard().is_waiting);
}

#[tokio::test]
async fn promotion_is_refused_while_the_primary_answers_and_its_fence_is_lifted() {
    let ((_a, _primary), (_b, standby)) = two_sites().await;
    standby.fence_site().await.expect("fenced");
    assert!(matches!(promote(&standby).await, Err(RecoveryError::Guard(_))));
    eventually(|| !standby.site_guard().is_fenced).await;
}

#[tokio::test]
async fn promotion_that_is_interrupted_during_its_check_is_withdrawn_when_the_primary_returns() {
    let ((a, primary), (_b, standby)) = two_sites().await;
    a.disconnect();
    standby.fence_site().await.expect("fenced");
    let candidates = standby.promotion_candidates().await;
    let promotion = Box::pin(standby.promote_replica(&candidates[0], Bytes::new()));
    let _ = timeout(Duration::from_millis(200), promotion).await;
    assert!(!standby.site_guard().is_recovering);
    a.connect(&primary);
    eventually(|| !standby.site_guard().is_fenced).await;
}

#[tokio::test]
async fn old_primary_that_was_only_cut_off_stops_when_it_hears_of_the_promotion() {
    let ((a, primary), (_b, standby)) = two_sites().await;
    a.disconnect();
    standby.set_site_layout(layout((7, 2), "a", SiteRole::Former));
    assert!(primary.is_running(VOTER));
    a.connect(&primary);
    eventually(|| a.is_retired()).await;
    assert!(!primary.is_running(VOTER));
}
