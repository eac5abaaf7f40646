//! A mail group without Raft, for many fast runs. It has one log, and each node has a replica that applies the log with the real
//! state machine after a delay. It exercises everything that the contract of [`GroupClient`] allows: calls are delayed, replicas
//! lag, and any replica may answer a proposal. With faults, calls fail and answers are lost.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use bytes::Bytes;
use futures::FutureExt;
use mail_model::{BlobId, GroupId, Level};
use mailstore::MailMachine;
use parking_lot::Mutex;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use replication::testing::{MemoryGroups, MemoryReplica};
use replication::{
    Applied, BoxFuture, CheckedPiece, Command, Feed, GroupClient, ProposeError, QueryReply, ReadError, Token,
    simulation,
};
use tokio::sync::oneshot;

use super::InjectedBug;
use super::client::NODES;
use crate::sim::world::lock;

/// With faults, one call in this many fails.
const FAILS_ONE_IN: u32 = 30;
const FAULT_REASON: &str = "the simulator injects a fault";

/// A group whose replicas lag behind one shared log.
pub(super) struct LaggingGroup {
    id: GroupId,
    log: Mutex<Vec<Command>>,
    replicas: [MemoryGroups<MailMachine>; NODES],
    rng: Mutex<StdRng>,
    pub(super) has_faults: AtomicBool,
    injected_bug: Option<InjectedBug>,
}

impl LaggingGroup {
    pub(super) fn new(id: GroupId, seed: u64, injected_bug: Option<InjectedBug>) -> Self {
        let replica = |_| {
            let mut replica = MemoryReplica::new(id);
            replica.level = Level::MAX_SUPPORTED;
            MemoryGroups::new([replica])
        };
        Self {
            id,
            log: Mutex::default(),
            replicas: std::array::from_fn(replica),
            rng: Mutex::new(StdRng::seed_from_u64(seed ^ 0x5A5A)),
            has_faults: AtomicBool::new(false),
            injected_bug,
        }
    }

    /// Returns one node's client for the group.
    pub(super) fn client(self: &Arc<Self>, node: usize) -> Arc<dyn GroupClient> {
        let group = self.clone();
        Arc::new(NodeClient { group, node })
    }

    fn random_below(&self, bound: u32) -> u32 {
        lock(&self.rng).random_range(0..bound)
    }

    fn should_fail(&self) -> bool {
        self.has_faults.load(Ordering::Relaxed) && self.random_below(FAILS_ONE_IN) == 0
    }

    /// Sleeps, usually briefly and sometimes for up to `long_ms`.
    async fn delay(&self, long_ms: u32) {
        let bound_ms = if self.random_below(12) == 0 { long_ms } else { 2 };
        simulation::sleep(Duration::from_micros(self.random_below(bound_ms * 1_000).into())).await;
    }

    fn applied_index(&self, node: usize) -> Token {
        self.replicas[node].local_applied_index(self.id).unwrap_or_default()
    }

    /// Applies the log to a replica up to `through`. Returns the last entry's result if the replica had not applied it yet.
    fn catch_up(&self, node: usize, through: Token) -> Option<Applied> {
        let log = lock(&self.log);
        let missing = (1..=through.0)
            .zip(log.iter())
            .filter(|(index, _)| *index > self.applied_index(node).0);
        missing.fold(None, |_, (_, command)| {
            let applied = self.replicas[node].propose(self.id, command.clone(), Duration::ZERO);
            applied.now_or_never().and_then(Result::ok)
        })
    }

    fn last_index(&self) -> Token {
        Token(lock(&self.log).len() as u64)
    }

    fn commit(self: &Arc<Self>, command: Command) -> Applied {
        lock(&self.log).push(command);
        let latest = self.last_index();
        for node in 0..NODES {
            let group = self.clone();
            simulation::spawn(async move {
                group.delay(150).await;
                group.catch_up(node, latest);
            });
        }
        let leader = lock(&self.rng).random_range(0..NODES);
        self.catch_up(leader, latest).expect("the entry is new")
    }

    async fn propose(self: Arc<Self>, command: Command) -> Result<Applied, ProposeError> {
        let (group, reason) = (self.id, FAULT_REASON.to_owned());
        self.delay(30).await;
        if self.injected_bug == Some(InjectedBug::RefusedButDone)
            && self.has_faults.load(Ordering::Relaxed)
            && self.random_below(4) == 0
        {
            self.commit(command);
            return Err(ProposeError::NotDone { group, reason });
        }
        if self.should_fail() {
            let is_refused = self.random_below(2) == 0;
            if !is_refused && self.random_below(3) > 0 {
                simulation::spawn(async move {
                    self.delay(100).await;
                    self.commit(command);
                });
            }
            return Err(if is_refused {
                ProposeError::NotDone { group, reason }
            } else {
                ProposeError::Uncertain { group, reason }
            });
        }
        let duplicate =
            (self.injected_bug == Some(InjectedBug::Twice) && self.random_below(10) == 0).then(|| command.clone());
        let applied = self.commit(command);
        if let Some(command) = duplicate {
            self.commit(command);
        }
        self.delay(30).await;
        Ok(applied)
    }

    async fn begin_read(&self) -> Result<(), ReadError> {
        self.delay(30).await;
        let (group, reason) = (self.id, FAULT_REASON);
        if self.should_fail() {
            Err(ReadError::Unavailable {
                group,
                reason: reason.to_owned(),
            })
        } else {
            Ok(())
        }
    }
}

struct NodeClient {
    group: Arc<LaggingGroup>,
    node: usize,
}

impl NodeClient {
    fn replica(&self) -> &MemoryGroups<MailMachine> {
        &self.group.replicas[self.node]
    }
}

impl GroupClient for NodeClient {
    fn propose(&self, _: GroupId, command: Command, _: Duration) -> BoxFuture<'_, Result<Applied, ProposeError>> {
        let (group, (sender, receiver)) = (self.group.clone(), oneshot::channel());
        // The proposal continues even if its node crashes.
        simulation::spawn(async move { drop(sender.send(group.propose(command).await)) });
        Box::pin(async move { receiver.await.expect("the group outlives its nodes") })
    }

    fn read_index(&self, _: GroupId, _: Duration) -> BoxFuture<'_, Result<Token, ReadError>> {
        Box::pin(async move {
            self.group.begin_read().await?;
            let token = match self.group.injected_bug {
                Some(InjectedBug::StaleReads) => self.group.applied_index(self.node),
                _ => self.group.last_index(),
            };
            self.group.delay(30).await;
            Ok(token)
        })
    }

    fn query(
        &self,
        group: GroupId,
        at_least: Token,
        request: Bytes,
        timeout: Duration,
    ) -> BoxFuture<'_, Result<QueryReply, ReadError>> {
        Box::pin(async move {
            self.group.begin_read().await?;
            self.group.catch_up(self.node, at_least);
            let reply = self.replica().query(group, at_least, request, timeout).await;
            self.group.delay(10).await;
            reply
        })
    }

    fn read_blob(&self, id: BlobId, timeout: Duration) -> BoxFuture<'_, Result<CheckedPiece, ReadError>> {
        Box::pin(async move {
            self.group.begin_read().await?;
            self.replica().read_blob(id, timeout).await
        })
    }

    fn subscribe(&self, group: GroupId, topic: u64) -> Feed {
        let topic = if self.group.injected_bug == Some(InjectedBug::NoPush) {
            u64::MAX
        } else {
            topic
        };
        self.replica().subscribe(group, topic)
    }

    fn mail_groups(&self) -> Vec<GroupId> {
        vec![self.group.id]
    }

    fn leads(&self, _: GroupId) -> bool {
        false
    }

    fn level(&self, _: GroupId) -> Level {
        Level::MAX_SUPPORTED
    }

    fn local_applied_index(&self, _: GroupId) -> Option<Token> {
        Some(self.group.applied_index(self.node))
    }
}
