//! Starting the replicas of this node: first the others are asked what they saw from them, then those that still have it
//! run (DESIGN D10).
//!
//! Invariants
//! - No replica runs before every other node was asked, or stayed silent for its time.
//! - One that its group has given up never runs again, and that is on its disk before this is told (`retired.rs`).
//! - Who has less than was seen from it is doubtful, and never runs again beside others of its group: that is on its disk before
//!   this is told. A shelf has one write-ahead log, so all its replicas go with the one that was found out.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use futures::future::join_all;
use mail_model::{GroupId, NodeId, ReplicaId, ShelfId};
use openraft::type_config::TypeConfigExt;
use shelf::{ReplicaState, ReplicaStore, Shelf, ShelfError};

use super::replica::Surroundings;
use super::{PeerBlobs, Replica, Replicas};
use crate::api::{GivenUp, StateMachine};
use crate::limits::ASK_SEEN_MS;
use crate::peers::Outgoing;
use crate::raft::seen::{Held, Seen};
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
    /// It has forgotten what it promised, and is doubtful.
    #[error("replica {replica} of group {group} is doubtful: others saw {seen} from it, and it has {held}")]
    Forgot {
        /// The replica.
        replica: ReplicaId,
        /// Its group.
        group: GroupId,
        /// What others saw of its vote and log.
        seen: String,
        /// What it has of them.
        held: String,
    },
    /// Another replica of its shelf has forgotten what it promised, so this one is doubtful too.
    #[error("replica {replica} of group {group} is doubtful: its shelf has lost acknowledged writes")]
    ShelfForgot {
        /// The replica.
        replica: ReplicaId,
        /// Its group.
        group: GroupId,
    },
    /// Its group has given it up, and goes on without it.
    #[error("replica {replica} of group {group} is retired: its group has given it up")]
    GivenUp {
        /// The replica.
        replica: ReplicaId,
        /// Its group.
        group: GroupId,
    },
    /// openraft does not accept what is there.
    #[error("replica {replica} of group {group} cannot run: {cause}")]
    Raft {
        /// The replica.
        replica: ReplicaId,
        /// Its group.
        group: GroupId,
        /// What openraft says.
        cause: String,
    },
}

/// A replica that is to run.
#[derive(Clone)]
pub struct Starting {
    /// On its shelf.
    pub store: ReplicaStore,
    /// Where that is.
    pub place: ReplicaPlace,
    /// What its commands mean.
    pub app: Arc<dyn StateMachine>,
}

impl<C: GroupTypes> Replicas<C> {
    /// Runs replicas of shelves of this node until they are ended, or until their shelf fails. Asks the other nodes first what they
    /// saw from them, all in one, and waits [`ASK_SEEN_MS`] for an answer at most. Outcomes come in the order of `starting`.
    pub(crate) async fn start(self: &Arc<Self>, starting: Vec<Starting>) -> Vec<Result<(), StartError>> {
        if starting.is_empty() {
            return Vec::new();
        }
        // Of an earlier opening of their shelf, perhaps.
        self.left_out()
            .retain(|id, _| starting.iter().all(|one| one.store.id() != *id));
        self.read_retired(&starting).await;
        for one in &starting {
            self.retired.was_read(one.place.shelf);
        }
        let forgot = self.find_forgetful(&starting).await;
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

    /// Those among `starting` that have less than others saw from them, with what was seen and what they have.
    async fn find_forgetful(&self, starting: &[Starting]) -> BTreeMap<ReplicaId, (Seen, Held)> {
        let ids = starting.iter().map(|one| one.store.id()).collect();
        let mut nodes = self.plans.other_nodes(self.peers.node());
        nodes.extend(self.peers.others());
        nodes.insert(self.peers.node());
        let seen = self.ask_what_was_seen(nodes, ids, false).await;
        let mut forgot = BTreeMap::new();
        for one in starting {
            // One that cannot be read is told so when it is started.
            if let (Some(seen), Ok(held)) = (seen.get(&one.store.id()), held(&one.store).await)
                && held.is_less_than(seen)
            {
                forgot.insert(one.store.id(), (*seen, held));
            }
        }
        forgot
    }

    /// Notes of every replica of a shelf, durably, that it is doubtful, and ends those that run.
    async fn doubt_shelf(&self, id: ShelfId, shelf: &Shelf) -> Result<(), ShelfError> {
        // One that runs already may have forgotten something as well.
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

    /// Runs a replica that has forgotten nothing, unless it is retired.
    async fn start_one(self: &Arc<Self>, one: Starting) -> Result<(), StartError> {
        let (replica, group) = (one.store.id(), one.store.group());
        if self.retired.has(replica) {
            let shelf = one.store.shelf().clone();
            one.store.shelf().run_io(move || shelf.retire_replica(replica)).await?;
            return Err(StartError::GivenUp { replica, group });
        }
        let again = one.clone();
        let outcome = self.run(one).await;
        // A shelf that has failed is opened anew, with all that is on it then.
        if outcome.is_err() && again.store.shelf().failure().is_none() {
            self.left_out().insert(replica, again);
        }
        outcome
    }

    /// Starts those replicas of a shelf anew that have stopped by themselves, such as over a body that could be read nowhere at
    /// that moment, and those that could not be started the last time. The others of the shelf go on meanwhile.
    pub(crate) async fn restart_stopped(self: &Arc<Self>, shelf: ShelfId) {
        let left_out: Vec<Starting> = {
            let mut all = self.left_out();
            let of_shelf: Vec<_> = all.extract_if(.., |_, one| one.place.shelf == shelf).collect();
            of_shelf.into_iter().map(|(_, one)| one).collect()
        };
        for one in left_out {
            let (id, group) = (one.store.id(), one.store.group());
            match self.start(vec![one]).await.pop() {
                Some(Err(error)) => tracing::error!(replica = %id, %group, %error, "replica still does not start"),
                _ => tracing::warn!(replica = %id, %group, "replica could not be started before, and runs now"),
            }
        }
        let on_shelf = self.all().into_iter().filter(|replica| replica.place().shelf == shelf);
        for replica in on_shelf.filter(|replica| replica.has_stopped()) {
            let (id, group) = (replica.id(), replica.group());
            let (store, app) = (replica.machine().store().clone(), replica.machine().app().clone());
            self.end(id).await;
            // What the next one finds counts as durable.
            let started = match durably(&store, |done| store.append(Vec::new(), done)).await {
                Ok(()) => {
                    let place = replica.place();
                    let started = self.start(vec![Starting { store, place, app }]).await;
                    started.into_iter().collect()
                }
                Err(error) => Err(error.into()),
            };
            match started {
                Ok(()) => tracing::warn!(replica = %id, %group, "replica had stopped, and runs again"),
                Err(error) => tracing::error!(replica = %id, %group, %error, "replica had stopped, and does not start"),
            }
        }
    }

    /// Takes note of doubtful replicas of a shelf of this node, until they are ended.
    pub(crate) async fn keep_doubtful(&self, doubtful: Vec<Starting>) {
        self.read_retired(&doubtful).await;
        doubtful.into_iter().for_each(|one| self.doubtful.keep(one));
    }

    /// Gives the groups whose first voter runs here their founding members. Does nothing for groups that have members already.
    ///
    /// # Errors
    /// What a group says that cannot take its members; the others go on.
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

    /// Runs a replica without asking anybody.
    ///
    /// # Errors
    /// When the shelf cannot be read, or what is on it makes no replica.
    pub(crate) async fn run(self: &Arc<Self>, one: Starting) -> Result<(), StartError> {
        self.levels.check_replica(&one.store).await?;
        let peers = Arc::downgrade(&self.peers);
        let surroundings = Surroundings {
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

    /// The most that any of `nodes` saw from each of `of`, as far as they answer in time; nothing of those that `are_running`. Takes
    /// note of those that they say are retired.
    pub(super) async fn ask_what_was_seen(
        &self,
        nodes: BTreeSet<NodeId>,
        of: Vec<ReplicaId>,
        are_running: bool,
    ) -> BTreeMap<ReplicaId, Seen> {
        let frame = rpc::write_request(&RequestRow::Seen { of, are_running }, &[]);
        let within = Duration::from_millis(ASK_SEEN_MS);
        let asked = nodes.into_iter().map(|node| {
            let frame = frame.clone();
            // The transport keeps to the time as well; here it is what boot relies on.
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

    /// Answers [`Replicas::ask_what_was_seen`].
    pub(crate) async fn say_what_was_seen(&self, of: &[ReplicaId], are_running: bool) -> Bytes {
        let GivenUp {
            recovered_ms, replicas, ..
        } = self.retired_among(of).await;
        // Each node asks for all that it runs each second.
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

/// What a replica finds on its disk.
async fn held(store: &ReplicaStore) -> Result<Held, ShelfError> {
    let of_call = store.clone();
    store.shelf().run_io(move || state_rows::held(&of_call)).await
}
