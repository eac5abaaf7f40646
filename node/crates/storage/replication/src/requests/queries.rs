//! Reads of a group's state, served by a local replica, by a voter at the same site, or else by the leader.
//!
//! Invariant: a new replica answers no query before it has applied the entry that added it. Until then it is empty, or passes through
//! the group's past, and its node would see accounts vanish and old settings return.

use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use mail_model::GroupId;
use openraft::type_config::TypeConfigExt;
use shelf::ShelfError;

use super::Requests;
use super::routing::Attempt;
use crate::api::{QueryReply, ReadError, Token};
use crate::limits::{LOCAL_READ_TIMEOUT_MS, LOCAL_WAIT_MS};
use crate::peers::{Backoff, Deadline};
use crate::replicas::Replica;
use crate::rpc::{self, ReplyRow, RequestRow};
use crate::transport::Class;
use crate::types::{GroupTypes, ReplicaPlace};

impl<C: GroupTypes> Requests<C> {
    /// See [`crate::GroupClient::query`].
    pub(crate) async fn query(
        &self,
        group: GroupId,
        at_least: Token,
        request: Bytes,
        deadline: Deadline<C>,
    ) -> Result<QueryReply, ReadError> {
        let mut backoff = Backoff::new(at_least.0);
        for attempt_number in 0.. {
            if let Some(reply) = self
                .query_local(group, at_least, request.clone(), deadline.remaining())
                .await
            {
                return Ok(reply);
            }
            if attempt_number == 0
                && let Some(place) = self.most_advanced_replica(group).or_else(|| self.nearby_voter(group))
                && let Some(reply) = Box::pin(self.query_nearby(place, group, at_least, &request, deadline)).await
            {
                return Ok(reply);
            }
            let row = RequestRow::Query {
                group,
                min_index: at_least.0,
                timeout_ms: millis(deadline.remaining()),
            };
            let frame = rpc::write_request(&row, &request);
            // A long deadline implies a slow query, such as the check of a large account.
            let timeout = deadline.attempt_timeout().max(deadline.remaining() / 2);
            let reason = match Box::pin(self.attempt(group, Class::Log, frame, attempt_number, timeout)).await {
                Attempt::Answer(ReplyRow::Answer { index }, reply) => {
                    let token = Token(index);
                    return Ok(QueryReply { token, reply });
                }
                Attempt::Answer(..) | Attempt::NoSpace => "the reply does not match the request".to_owned(),
                Attempt::NotAccepted(reason) | Attempt::Unknown(reason) => {
                    // That node may no longer have a replica, so try another node next.
                    self.set_hint(group, None);
                    reason
                }
            };
            if deadline.is_expired() {
                return Err(ReadError::Unavailable { group, reason });
            }
            C::sleep(backoff.next().min(deadline.remaining())).await;
        }
        unreachable!("the retry loop ends only by returning")
    }

    /// Queries a local replica that is not far behind, if any.
    async fn query_local(
        &self,
        group: GroupId,
        at_least: Token,
        request: Bytes,
        remaining: Duration,
    ) -> Option<QueryReply> {
        for replica in self.replicas.most_applied_first(group) {
            if !self.has_joined(&replica).await {
                continue;
            }
            if !replica
                .wait_applied(at_least, remaining.min(Duration::from_millis(LOCAL_WAIT_MS)))
                .await
            {
                continue;
            }
            let query = query_replica(&replica, request.clone());
            match self.with_local_timeout(replica.place(), query).await {
                Some(Ok((token, reply))) => return Some(QueryReply { token, reply }),
                Some(Err(error)) => tracing::warn!(%group, %error, "local query failed, trying another replica"),
                None => {}
            }
        }
        None
    }

    /// Whether a local replica has applied the entry that added it. A planned voter either has, or is a first member of its group.
    pub(super) async fn has_joined(&self, replica: &Replica<C>) -> bool {
        if replica.has_joined().load(Ordering::Relaxed) {
            return true;
        }
        let (id, planned) = (replica.id(), self.replicas.plans.members(replica.group()));
        let mut has_joined = planned
            .iter()
            .any(|(member, _, votes)| *member == id && votes.is_voter());
        if !has_joined {
            let (machine, shelf) = (replica.machine().clone(), replica.machine().store().shelf());
            let read = self.with_local_timeout(replica.place(), shelf.run_io(move || machine.membership()));
            let applied = Box::pin(read).await.and_then(Result::ok);
            has_joined = applied.is_some_and(|applied| applied.nodes().any(|(member, _)| *member == id));
        }
        replica.has_joined().fetch_or(has_joined, Ordering::Relaxed);
        has_joined
    }

    /// A healthy voter on another node of this site, if this node has no replica and the leader seems to be at another site.
    fn nearby_voter(&self, group: GroupId) -> Option<ReplicaPlace> {
        let (sites, node) = (self.peers.sites(), self.peers.node());
        if sites.get(node).is_none()
            || !self.replicas.of_group(group).is_empty()
            || !sites.is_remote(self.likely_leader(group, 0)?.node)
        {
            return None;
        }
        let voters = self.replicas.members(group).into_iter();
        let mut places = voters
            .filter(|(_, _, votes)| votes.is_voter())
            .map(|(_, place, _)| place);
        places.find(|place| {
            place.node != node && sites.are_together(place.node, node) && !self.peers.health().is_bad(*place)
        })
    }

    /// Queries one replica, which gets as much time as a local one.
    async fn query_nearby(
        &self,
        place: ReplicaPlace,
        group: GroupId,
        at_least: Token,
        request: &Bytes,
        deadline: Deadline<C>,
    ) -> Option<QueryReply> {
        let row = RequestRow::Query {
            group,
            min_index: at_least.0,
            timeout_ms: LOCAL_WAIT_MS,
        };
        let frame = rpc::write_request(&row, request);
        let timeout = Duration::from_millis(LOCAL_WAIT_MS + LOCAL_READ_TIMEOUT_MS).min(deadline.remaining() / 2);
        let reply = self.peers.call_place(place, Class::Log, frame, timeout).await.ok()?;
        let (ReplyRow::Answer { index }, reply) = rpc::read_reply(&reply).ok()? else {
            return None;
        };
        let token = Token(index);
        Some(QueryReply { token, reply })
    }

    /// Awaits a read from a local shelf. Returns `None` if the disk is slow, because other replicas will then answer sooner.
    pub(super) async fn with_local_timeout<T: Send>(
        &self,
        place: ReplicaPlace,
        read_future: impl Future<Output = T> + Send,
    ) -> Option<T> {
        if self.peers.health().is_bad(place) {
            return None;
        }
        C::timeout(Duration::from_millis(LOCAL_READ_TIMEOUT_MS), read_future)
            .await
            .ok()
    }
}

/// Queries a local replica's current state.
pub(super) async fn query_replica<C: GroupTypes>(
    replica: &Replica<C>,
    request: Bytes,
) -> Result<(Token, Bytes), ShelfError> {
    if let Some(answer) = replica.machine().query_in_memory(&request) {
        return Ok(answer);
    }
    let machine = replica.machine().clone();
    let shelf = replica.machine().store().shelf();
    shelf.run_io(move || machine.query(&request)).await
}

fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}
