//! A client that wraps another one, injects faults into its calls, and counts them.

use std::collections::{BTreeMap, VecDeque};
use std::future::{pending, ready};
use std::time::Duration;

use bytes::Bytes;
use mail_model::{BlobId, GroupId, Level, LogIndex};
use parking_lot::Mutex;
use tokio::sync::Semaphore;

use super::lock;
use crate::api::{
    Applied, BoxFuture, CheckedPiece, Command, Feed, GroupClient, ProposeError, QueryReply, ReadError, Token,
};

const REASON: &str = "a test injects a fault";

/// How a group fails. Calls that a fault's description does not mention succeed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// A proposal is refused, and has no effect.
    NotDone,
    /// Like `NotDone`, because the shelves are full.
    NoSpace,
    /// A proposal takes effect, but its answer is lost.
    LostAnswer,
    /// A proposal is delayed, so that other proposals overtake it.
    Slow,
    /// A proposal is applied a second time under another index, as if exactly-once had failed.
    Twice,
    /// A proposal waits for [`FaultyGroups::release_one`].
    Held,
    /// Proposals and queries never return.
    Hangs,
    /// Proposals return an uncertain outcome and have no effect. ReadIndex fails. The local replica still answers queries from
    /// its applied state.
    NoLeader,
    /// ReadIndex and queries fail.
    Unreadable,
    /// Blobs do not exist.
    BlobsGone {
        /// The number of reads that succeed first.
        good_reads: usize,
    },
    /// Blobs are damaged in all replicas.
    BlobsDamaged {
        /// The number of reads that succeed first.
        good_reads: usize,
    },
    /// This one blob is damaged in all replicas.
    BlobDamaged(LogIndex),
}

/// Call counters.
#[derive(Clone, Copy, Debug, Default)]
pub struct Counts {
    /// Proposals, whatever their outcome.
    pub proposals: u64,
    /// Proposals that were blocked by [`Fault::Held`].
    pub held: u64,
    /// Proposals that took effect.
    pub applied: u64,
    /// Applied proposals that had a blob.
    pub blobs: usize,
    /// Queries that were forwarded to the wrapped client.
    pub queries: u64,
    /// Queries and ReadIndex calls that a fault refused.
    pub refused_reads: u64,
    /// The peak number of blob bytes in flight.
    pub in_flight_bytes_max: usize,
    in_flight_bytes: usize,
}

#[derive(Default)]
struct Group {
    persistent: Option<Fault>,
    queued: VecDeque<Option<Fault>>,
    counts: Counts,
}

/// A [`GroupClient`] wrapper that injects faults and counts calls.
pub struct FaultyGroups<G> {
    inner: G,
    groups: Mutex<BTreeMap<GroupId, Group>>,
    total: Mutex<Counts>,
    release_permits: Semaphore,
}

impl<G: GroupClient> FaultyGroups<G> {
    /// Wraps a client, with no faults set.
    pub fn new(inner: G) -> Self {
        Self {
            inner,
            groups: Mutex::default(),
            total: Mutex::default(),
            release_permits: Semaphore::new(0),
        }
    }

    /// The wrapped client.
    pub fn inner(&self) -> &G {
        &self.inner
    }

    /// Injects this fault into all further calls to a group. `None` clears it.
    pub fn set(&self, group: GroupId, fault: impl Into<Option<Fault>>) {
        self.with_group(group, |group| group.persistent = fault.into());
    }

    /// Like `set`, for every mail group.
    pub fn set_all(&self, fault: Fault) {
        for group in self.inner.mail_groups() {
            self.set(group, fault);
        }
    }

    /// Injects these faults into a group's next proposals, one each. `None` lets one succeed. They take precedence over a
    /// persistent fault.
    pub fn queue_faults(&self, group: GroupId, faults: impl IntoIterator<Item = Option<Fault>>) {
        self.with_group(group, |group| group.queued.extend(faults));
    }

    /// Clears all faults, persistent and queued. A call that hangs or is held keeps waiting.
    pub fn clear_faults(&self) {
        for group in lock(&self.groups).values_mut() {
            group.persistent = None;
            group.queued.clear();
        }
    }

    /// Lets one held proposal continue.
    pub fn release_one(&self) {
        self.release_permits.add_permits(1);
    }

    /// The calls to one group.
    pub fn counts(&self, group: GroupId) -> Counts {
        self.with_group(group, |group| group.counts)
    }

    /// The calls to all groups.
    pub fn total(&self) -> Counts {
        *lock(&self.total)
    }

    fn with_group<T>(&self, group: GroupId, visit: impl FnOnce(&mut Group) -> T) -> T {
        visit(lock(&self.groups).entry(group).or_default())
    }

    fn persistent_fault(&self, group: GroupId) -> Option<Fault> {
        self.with_group(group, |group| group.persistent)
    }

    fn count(&self, group: GroupId, count: impl Fn(&mut Counts)) {
        self.with_group(group, |group| count(&mut group.counts));
        count(&mut lock(&self.total));
    }

    fn refuse_read<T: Send + 'static>(&self, group: GroupId) -> BoxFuture<'_, Result<T, ReadError>> {
        self.count(group, |counts| counts.refused_reads += 1);
        let reason = REASON.to_owned();
        Box::pin(ready(Err(ReadError::Unavailable { group, reason })))
    }

    async fn forward_proposal(
        &self,
        group: GroupId,
        command: Command,
        timeout: Duration,
    ) -> Result<Applied, ProposeError> {
        let bytes = command.blob.as_ref().map_or(0, Bytes::len);
        self.count(group, |counts| {
            counts.in_flight_bytes += bytes;
            counts.in_flight_bytes_max = counts.in_flight_bytes_max.max(counts.in_flight_bytes);
        });
        let applied = self.inner.propose(group, command, timeout).await;
        self.count(group, |counts| {
            counts.in_flight_bytes -= bytes;
            counts.applied += u64::from(applied.is_ok());
            counts.blobs += usize::from(applied.is_ok() && bytes > 0);
        });
        applied
    }
}

impl<G: GroupClient> GroupClient for FaultyGroups<G> {
    fn propose(
        &self,
        group: GroupId,
        command: Command,
        timeout: Duration,
    ) -> BoxFuture<'_, Result<Applied, ProposeError>> {
        Box::pin(async move {
            let fault = self.with_group(group, |group| group.queued.pop_front().unwrap_or(group.persistent));
            // As on a network, other tasks run before the proposal arrives.
            for _ in 0..if fault == Some(Fault::Slow) { 9 } else { 1 } {
                tokio::task::yield_now().await;
            }
            self.count(group, |counts| counts.proposals += 1);
            let reason = REASON.to_owned();
            match fault {
                Some(Fault::NotDone) => Err(ProposeError::NotDone { group, reason }),
                Some(Fault::NoSpace) => Err(ProposeError::NoSpace { group }),
                Some(Fault::NoLeader) => Err(ProposeError::Uncertain { group, reason }),
                Some(Fault::Hangs) => pending().await,
                Some(Fault::LostAnswer) => {
                    self.forward_proposal(group, command, timeout).await?;
                    Err(ProposeError::Uncertain { group, reason })
                }
                Some(Fault::Twice) => {
                    let reply = self.forward_proposal(group, command.clone(), timeout).await?.reply;
                    let index = self.forward_proposal(group, command, timeout).await?.index;
                    Ok(Applied { index, reply })
                }
                Some(Fault::Held) => {
                    self.count(group, |counts| counts.held += 1);
                    self.release_permits
                        .acquire()
                        .await
                        .expect("the semaphore is never closed")
                        .forget();
                    self.forward_proposal(group, command, timeout).await
                }
                _ => self.forward_proposal(group, command, timeout).await,
            }
        })
    }

    fn read_index(&self, group: GroupId, timeout: Duration) -> BoxFuture<'_, Result<Token, ReadError>> {
        match self.persistent_fault(group) {
            Some(Fault::NoLeader | Fault::Unreadable) => self.refuse_read(group),
            _ => self.inner.read_index(group, timeout),
        }
    }

    fn query(
        &self,
        group: GroupId,
        at_least: Token,
        request: Bytes,
        timeout: Duration,
    ) -> BoxFuture<'_, Result<QueryReply, ReadError>> {
        match self.persistent_fault(group) {
            Some(Fault::Hangs) => Box::pin(pending()),
            Some(Fault::Unreadable) => self.refuse_read(group),
            Some(Fault::NoLeader) if self.inner.local_applied_index(group) < Some(at_least) => self.refuse_read(group),
            _ => {
                self.count(group, |counts| counts.queries += 1);
                self.inner.query(group, at_least, request, timeout)
            }
        }
    }

    fn read_blob(&self, id: BlobId, timeout: Duration) -> BoxFuture<'_, Result<CheckedPiece, ReadError>> {
        let error = self.with_group(id.group, |group| match group.persistent.as_mut()? {
            Fault::BlobsGone { good_reads: 0 } => Some(ReadError::NoSuchBlob(id)),
            Fault::BlobsDamaged { good_reads: 0 } => Some(ReadError::Damaged(id)),
            Fault::BlobDamaged(index) if *index == id.index => Some(ReadError::Damaged(id)),
            Fault::BlobsGone { good_reads: after } | Fault::BlobsDamaged { good_reads: after } => {
                *after -= 1;
                None
            }
            _ => None,
        });
        match error {
            Some(error) => Box::pin(ready(Err(error))),
            None => self.inner.read_blob(id, timeout),
        }
    }

    fn read_blobs(&self, group: GroupId, indexes: Vec<LogIndex>) -> BoxFuture<'_, Vec<Option<CheckedPiece>>> {
        match self.persistent_fault(group) {
            // The caller then reads each blob individually, and those reads hit the fault.
            Some(Fault::BlobsGone { .. } | Fault::BlobsDamaged { .. } | Fault::BlobDamaged(_)) => {
                Box::pin(ready(vec![None; indexes.len()]))
            }
            _ => self.inner.read_blobs(group, indexes),
        }
    }

    fn subscribe(&self, group: GroupId, topic: u64) -> Feed {
        self.inner.subscribe(group, topic)
    }

    fn mail_groups(&self) -> Vec<GroupId> {
        self.inner.mail_groups()
    }

    fn leads(&self, group: GroupId) -> bool {
        self.persistent_fault(group) != Some(Fault::NoLeader) && self.inner.leads(group)
    }

    fn level(&self, group: GroupId) -> Level {
        self.inner.level(group)
    }

    fn local_applied_index(&self, group: GroupId) -> Option<Token> {
        self.inner.local_applied_index(group)
    }
}
