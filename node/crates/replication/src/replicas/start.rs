//! Starts this node's replicas. It first asks the other nodes what they saw from each, and then runs those that still have that
//! data (DESIGN D10).
//!
//! Invariants
//! - No replica runs until every other node has answered or timed out.
//! - A retired replica never runs again. That is written to its disk before it is reported (`retired.rs`).
//! - A replica that has less than others saw from it is doubtful, and never runs with the rest of its group again. That is
//!   written to its disk before it is reported. A shelf has one write-ahead log, so all its replicas become doubtful together.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use futures::future::join_all;
use mail_model::{GroupId, NodeId, ReplicaId, ShelfId};
use openraft::type_config::TypeConfigExt;
use shelf::{ReplicaState, ReplicaStore, Shelf, ShelfError};

use super::replica::ReplicaContext;
use super::{PeerBlobs, Replica, Replicas};
use crate::api::{GivenUp, StateMachine};
use crate::limits::ASK_SEEN_MS;
use crate::peers::Outgoing;
use crate::raft::seen::{DurablePosition, Seen};
use crate::raft::{durably, state_rows};
use crate::rpc::{self, ReplyRow, RequestRow};
use crate::transport::Class;
use crate::types::{GroupTypes, ReplicaPlace};

/// Why a replica cannot be started.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    /// The shelf reports an error.
    #[error(transparent)]
    Shelf(#[from] ShelfError),
    /// It has lost acknowledged data and is doubtful.
    #[error("replica {replica} of group {group} is doubtful: others saw {seen} from it, and it has {held}")]
    Forgot {
        /// The replica.
        replica: ReplicaId,
        /// Its group.
        group: GroupId,
        /// The vote and entry that others saw from it.
        seen: String,
        /// The vote and entry that it has.
        held: String,
    },
    /// Another replica on its shelf has lost acknowledged data, so this one is doubtful too.
    #[error("replica {replica} of group {group} is doubtful: its shelf has lost acknowledged writes")]
    ShelfForgot {
        /// The replica.
        replica: ReplicaId,
        /// Its group.
        group: GroupId,
    },
    /// Its group has retired it and continues without it.
    #[error("replica {replica} of group {group} is retired: its group has given it up")]
    GivenUp {
        /// The replica.
        replica: ReplicaId,
        /// Its group.
        group: GroupId,
    },
    /// openraft rejects the stored data.
    #[error("replica {replica} of group {group} cannot run: {cause}")]
    Raft {
        /// The replica.
        replica: ReplicaId,
        /// Its group.
        group: GroupId,
        /// openraft's error.
        cause: String,
    },
}

/// A replica to be started.
#[derive(Clone)]
pub struct Starting {
    /// Its storage.
    pub store: ReplicaStore,
    /// Its location.
    pub place: ReplicaPlace,
    /// Its state machine.
    pub app: Arc<dyn StateMachine>,
}

impl<C: GroupTypes> Replicas<C> {
    /// Runs local replicas until they are stopped or their shelf fails. First asks the other nodes, in one batch, what they saw
    /// from these replicas, and waits at most [`ASK_SEEN_MS`]. The results are in the order of `starting`.
    pub(crate) async fn start(self: &Arc<Self>, starting: Vec<Starting>) -> Vec<Result<(), StartError>> {
        if starting.is_empty() {
            return Vec::new();
        }
        // Drop pending retries, which may refer to an earlier opening of the shelf.
        self.left_out()
            .retain(|id, _| starting.iter().all(|one| one.store.id() != *id));
        self.read_retired(&starting).await;
        for one in &starting {
            self.retired.was_read(one.place.shelf);
        }
        let forgot = self.find_data_loss(&starting).await;
        let forgetful = starting.iter().filter(|one| forgot.contains_key(&one.store.id()));
        let shelves: BTreeMap<_, _> = forgetful
            .map(|one| (one.place.shelf, one.store.shelf().clone()))
            .collect();
        let mut bad = BTreeMap::new();
        for (id, shelf) in shelves {
            bad.insert(id, self.doubt_shelf(id, &shelf).await);
        }
        let mut outcomes = Vec::with_capacity(starting.len());
        for one in starting {
            outcomes.push(match bad.get(&one.place.shelf) {
                None => self.start_one(one).await,
                Some(Err(error)) => Err(error.clone().into()),
                Some(Ok(())) => {
                    let (replica, group) = (one.store.id(), one.store.group());
                    self.doubtful.keep(one);
                    Err(match forgot.get(&replica) {
                        None => StartError::ShelfForgot { replica, group },
                        Some((seen, held)) => StartError::Forgot {
                            replica,
                            group,
                            seen: seen.to_string(),
                            held: held.to_string(),
                        },
                    })
                }
            });
        }
        outcomes
    }

    /// The replicas in `starting` that have less than others saw from them, with both positions.
    async fn find_data_loss(&self, starting: &[Starting]) -> BTreeMap<ReplicaId, (Seen, DurablePosition)> {
        let ids = starting.iter().map(|one| one.store.id()).collect();
        let mut nodes = self.plans.other_nodes(self.peers.node());
        nodes.extend(self.peers.others());
        nodes.insert(self.peers.node());
        let seen = self.request_seen(nodes, ids, false).await;
        let mut forgot = BTreeMap::new();
        for one in starting {
            // A read error is reported later, when the replica starts.
            if let (Some(seen), Ok(held)) = (seen.get(&one.store.id()), held(&one.store).await)
                && held.is_less_than(seen)
            {
                forgot.insert(one.store.id(), (*seen, held));
            }
        }
        forgot
    }

    /// Durably marks every replica of a shelf as doubtful, and stops the running ones.
    async fn doubt_shelf(&self, id: ShelfId, shelf: &Shelf) -> Result<(), ShelfError> {
        // A replica that is already running may have lost data too.
        for running in self.all().iter().filter(|running| running.place().shelf == id) {
            let copy = self.copy(running.id());
            self.end(running.id()).await;
            copy.into_iter().for_each(|copy| self.doubtful.keep(copy));
        }
        let of_call = shelf.clone();
        let doubt = move || {
            let all = of_call.replicas()?;
            let mut active = all.iter().filter(|replica| replica.state == ReplicaState::Active);
            active.try_for_each(|replica| of_call.doubt_replica(replica.id))
        };
        shelf.run_io(doubt).await
    }

    /// Runs a replica that has lost no data, unless it is retired.
    async fn start_one(self: &Arc<Self>, one: Starting) -> Result<(), StartError> {
        let (replica, group) = (one.store.id(), one.store.group());
        if self.retired.has(replica) {
            let shelf = one.store.shelf().clone();
            one.store.shelf().run_io(move || shelf.retire_replica(replica)).await?;
            return Err(StartError::GivenUp { replica, group });
        }
        let again = one.clone();
        let outcome = self.run(one).await;
        // A failed shelf is reopened with all its replicas, so it needs no retry here.
        if outcome.is_err() && again.store.shelf().failure().is_none() {
            self.left_out().insert(replica, again);
        }
        outcome
    }

    /// Restarts a shelf's replicas that stopped by themselves, for example because a body was unreadable on all replicas, or that
    /// failed to start last time. The shelf's other replicas keep running.
    pub(crate) async fn restart_stopped(self: &Arc<Self>, shelf: ShelfId) {
        let left_out: Vec<Starting> = {
            let mut all = self.left_out();
            let of_shelf: Vec<_> = all.extract_if(.., |_, one| one.place.shelf == shelf).collect();
            of_shelf.into_iter().map(|(_, one)| one).collect()
        };
        for one in left_out {
            let (id, group) = (one.store.id(), one.store.group());
            match self.start(vec![one]).await.pop() {
                Some(Err(error)) => tracing::error!(replica = %id, %group, %error, "replica failed to start again"),
                _ => tracing::warn!(replica = %id, %group, "replica started after an earlier failure"),
            }
        }
        let on_shelf = self.all().into_iter().filter(|replica| replica.place().shelf == shelf);
        for replica in on_shelf.filter(|replica| replica.has_stopped()) {
            let (id, group) = (replica.id(), replica.group());
            let (store, app) = (replica.machine().store().clone(), replica.machine().app().clone());
            self.end(id).await;
            // Sync first, because the next instance treats everything that it finds as durable.
            let started = match durably(&store, |done| store.append(Vec::new(), done)).await {
                Ok(()) => {
                    let place = replica.place();
                    let started = self.start(vec![Starting { store, place, app }]).await;
                    started.into_iter().collect()
                }
                Err(error) => Err(error.into()),
            };
            match started {
                Ok(()) => tracing::warn!(replica = %id, %group, "restarted a stopped replica"),
                Err(error) => tracing::error!(replica = %id, %group, %error, "failed to restart a stopped replica"),
            }
        }
    }

    /// Registers doubtful replicas of a local shelf, until they are removed.
    pub(crate) async fn keep_doubtful(&self, doubtful: Vec<Starting>) {
        self.read_retired(&doubtful).await;
        doubtful.into_iter().for_each(|one| self.doubtful.keep(one));
    }

    /// Sets the initial members of the groups whose first voter runs here. Skips groups that already have members.
    ///
    /// # Errors
    /// The error of a group that rejected its members. The other groups are still bootstrapped.
    pub(crate) async fn found(&self) -> Result<(), String> {
        let mut outcome = Ok(());
        for plan in self.plans.all() {
            let first = plan.voters.iter().min().and_then(|(first, _)| self.get(*first));
            let Some(replica) = first else { continue };
            if let Err(error) = replica.initialize(plan.voters).await {
                outcome = Err(format!("group {}: {error}", plan.group));
            }
        }
        outcome
    }

    /// Runs a replica without asking other nodes.
    ///
    /// # Errors
    /// The shelf is unreadable, or its data is not a valid replica.
    pub(crate) async fn run(self: &Arc<Self>, one: Starting) -> Result<(), StartError> {
        self.levels.check_replica(&one.store).await?;
        let peers = Arc::downgrade(&self.peers);
        let surroundings = ReplicaContext {
            blobs: Arc::new(PeerBlobs {
                replicas: Arc::downgrade(self),
                group: one.store.group(),
            }),
            transport: Arc::new(Outgoing(peers)),
            seen: self.seen.clone(),
        };
        let shelf = one.store.shelf().clone();
        let replica = Arc::new(Replica::start(one, surroundings).await?);
        let id = replica.id();
        self.running
            .write()
            .unwrap_or_else(PoisonError::into_inner)
            .insert(id, replica.group(), replica);
        let replicas = Arc::downgrade(self);
        let watching = async move {
            let error = shelf.failed().await;
            if let Some(replicas) = replicas.upgrade() {
                replicas.lose(id, &error).await;
            }
        };
        drop(C::spawn(watching));
        Ok(())
    }

    /// Asks `nodes` what they saw from each replica in `of`, and returns the maximum of the timely answers. The result is empty
    /// if the replicas `are_running`. Records the replicas that are reported as retired.
    pub(super) async fn request_seen(
        &self,
        nodes: BTreeSet<NodeId>,
        of: Vec<ReplicaId>,
        are_running: bool,
    ) -> BTreeMap<ReplicaId, Seen> {
        let frame = rpc::write_request(&RequestRow::Seen { of, are_running }, &[]);
        let within = Duration::from_millis(ASK_SEEN_MS);
        let asked = nodes.into_iter().map(|node| {
            let frame = frame.clone();
            // The transport also enforces the timeout, but start-up relies on this one.
            async move { C::timeout(within, self.peers.call(node, Class::Vote, frame, within)).await }
        });
        let mut most: BTreeMap<ReplicaId, Seen> = BTreeMap::new();
        for answer in join_all(asked).await {
            let Ok(Ok(reply)) = answer else { continue };
            let Ok((
                ReplyRow::Seen {
                    rows,
                    retired,
                    recovered_ms,
                },
                _,
            )) = rpc::read_reply(&reply)
            else {
                continue;
            };
            self.retired.learn(GivenUp {
                recovered_ms,
                replicas: retired.into_iter().collect(),
                ..GivenUp::default()
            });
            for row in rows {
                let seen = Seen::from(row);
                let known = most.entry(row.replica).or_insert(seen);
                *known = seen.max(*known);
            }
        }
        most
    }

    /// Answers [`Replicas::request_seen`].
    pub(crate) async fn answer_seen(&self, of: &[ReplicaId], are_running: bool) -> Bytes {
        let GivenUp {
            recovered_ms, replicas, ..
        } = self.retired_among(of).await;
        // Every node asks about all its running replicas once a second.
        let rows = if are_running { Vec::new() } else { self.seen.of(of) };
        let rows = rows.into_iter().map(|(replica, seen)| seen.to_row(replica));
        let row = ReplyRow::Seen {
            rows: rows.collect(),
            retired: replicas.into_iter().collect(),
            recovered_ms,
        };
        rpc::write_reply(&row, &[])
    }
}

/// Reads the vote and last entry on a replica's disk.
async fn held(store: &ReplicaStore) -> Result<DurablePosition, ShelfError> {
    let of_call = store.clone();
    store.shelf().run_io(move || state_rows::held(&of_call)).await
}
