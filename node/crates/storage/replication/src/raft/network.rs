//! openraft's network over a [`ReplicaTransport`]: one peer is one replica on another node (or on another shelf of this one).

use std::future::Future;
use std::marker::PhantomData;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use futures::Stream;
use mail_model::ReplicaId;
use openraft::OptionalSend;
use openraft::base::{BoxFuture, BoxStream};
use openraft::errors::{NetworkError, RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{RPCOption, RaftNetworkFactory, RaftNetworkV2, stream_append_sequential};
use openraft::raft::{
    AppendEntriesRequest, AppendResult, SnapshotResponse, TransferLeaderRequest, VoteRequest, VoteResponse,
};
use openraft::type_config::TypeConfigExt;

use super::commit_index;
use super::commit_index::Followers;
use super::log_store::{LogStore, SyncedLogId};
use super::machine::{GroupSnapshot, RaftSnapshot};
use super::pace::{Pace, PaceSource};
use super::seen::SeenTable;
use super::snapshot;
use crate::limits::{RETRY_MS_MIN, SITE_TRANSFER_TIMEOUT_MS};
use crate::record::VoteRow;
use crate::rpc::{self, ReplyRow, RequestRow};
use crate::transport::{Class, ReplicaTransport, TransportError};
use crate::types::{GroupTypes, LogId, ReplicaPlace, StoredMembership, Vote};

/// Creates the [`Peer`] clients of one group.
pub(crate) struct PeerFactory<C> {
    transport: Arc<dyn ReplicaTransport>,
    seen_table: Arc<SeenTable>,
    log: LogStore,
    pace: PaceSource,
    followers: Followers,
    _types: PhantomData<C>,
}

impl<C> PeerFactory<C> {
    /// `log` is this replica's log. Peers' acknowledgements are recorded in `seen`.
    pub(crate) fn new(
        transport: Arc<dyn ReplicaTransport>,
        seen: Arc<SeenTable>,
        log: LogStore,
        pace: PaceSource,
    ) -> Self {
        Self {
            transport,
            seen_table: seen,
            log,
            pace,
            followers: Followers::default(),
            _types: PhantomData,
        }
    }

    fn peer(&self, target: ReplicaId, place: ReplicaPlace, acked_index: Arc<AtomicU64>) -> Peer<C> {
        Peer {
            target,
            place,
            transport: self.transport.clone(),
            seen_table: self.seen_table.clone(),
            log: self.log.clone(),
            pace: self.pace.clone(),
            followers: self.followers.clone(),
            acked_index,
            synced: self.log.synced(),
            _types: PhantomData,
        }
    }
}

impl<C: GroupTypes> RaftNetworkFactory<C> for PeerFactory<C> {
    type Network = Peer<C>;

    async fn new_client(&mut self, target: ReplicaId, place: &ReplicaPlace) -> Peer<C> {
        self.peer(target, *place, self.followers.register())
    }

    async fn new_heartbeat_client(&mut self, target: ReplicaId, place: &ReplicaPlace) -> Peer<C> {
        self.peer(target, *place, Arc::default())
    }
}

/// The client for one other replica.
pub(crate) struct Peer<C> {
    target: ReplicaId,
    place: ReplicaPlace,
    transport: Arc<dyn ReplicaTransport>,
    seen_table: Arc<SeenTable>,
    /// The local replica's log.
    log: LogStore,
    pace: PaceSource,
    /// All followers of the local replica.
    followers: Followers,
    /// The last index that this peer has acknowledged.
    acked_index: Arc<AtomicU64>,
    synced: SyncedLogId,
    _types: PhantomData<C>,
}

impl<C: GroupTypes> Peer<C> {
    /// The log of the replica that sends.
    pub(crate) fn log(&self) -> &LogStore {
        &self.log
    }

    pub(crate) fn target(&self) -> ReplicaId {
        self.target
    }

    /// The pace of a snapshot for this peer.
    pub(crate) fn pace(&self) -> Pace {
        (self.pace)(self.target)
    }

    /// If this peer is at another site than the sender: the other members at that site, voters first.
    pub(crate) fn neighbours(&self, membership: &StoredMembership) -> Vec<(ReplicaId, ReplicaPlace)> {
        if !self.transport.is_remote(self.place.node) {
            return Vec::new();
        }
        let membership = membership.membership();
        let mut members: Vec<_> = membership.nodes().map(|(id, place)| (*id, *place)).collect();
        members.retain(|(id, place)| *id != self.target && self.transport.are_together(place.node, self.place.node));
        members.sort_by_key(|(id, _)| !membership.voter_ids().any(|voter| voter == *id));
        members
    }

    /// Waits until this many bytes of a snapshot may be sent.
    pub(crate) async fn wait_for_copy_rate(&self, bytes: usize) {
        let pause = self.transport.reserve_copy(self.place.node, bytes);
        if !pause.is_zero() {
            C::sleep(pause).await;
        }
    }

    /// Waits briefly until this peer has acknowledged `last`.
    async fn wait_acknowledged(&self, last: Option<LogId>) {
        for _ in 0..SITE_TRANSFER_TIMEOUT_MS / RETRY_MS_MIN {
            let seen = self.seen_table.records_for(&[self.target]);
            if seen.first().is_some_and(|(_, position)| position.last >= last) {
                return;
            }
            C::sleep(Duration::from_millis(RETRY_MS_MIN)).await;
        }
    }

    pub(crate) async fn call(
        &self,
        class: Class,
        frame: Bytes,
        option: &RPCOption,
    ) -> Result<(ReplyRow, Bytes), RPCError<C>> {
        let reply = self
            .transport
            .call(self.place.node, class, frame, option.soft_ttl())
            .await;
        Self::decode_reply(reply)
    }

    /// Like [`Self::call`], for a frame that is the concatenation of `parts`.
    pub(crate) async fn call_parts(
        &self,
        class: Class,
        parts: Vec<Bytes>,
        option: &RPCOption,
    ) -> Result<(ReplyRow, Bytes), RPCError<C>> {
        let call = self
            .transport
            .call_parts(self.place.node, class, parts, option.soft_ttl());
        Self::decode_reply(call.await)
    }

    fn decode_reply(reply: Result<Bytes, TransportError>) -> Result<(ReplyRow, Bytes), RPCError<C>> {
        let reply = reply.map_err(|error| match error {
            TransportError::Unreachable(_) => RPCError::Unreachable(Unreachable::new(&error)),
            TransportError::NoReply(..) => RPCError::Network(NetworkError::new(&error)),
        })?;
        match rpc::read_reply(&reply) {
            // The replica is missing or stopped. `Unreachable` makes openraft back off.
            Ok((ReplyRow::Refused { reason }, _)) => Err(RPCError::Unreachable(Unreachable::from_string(reason))),
            Ok((ReplyRow::Newer { max_level: upto }, _)) => {
                let reason = format!("the peer's release supports levels only up to {upto}");
                Err(RPCError::Unreachable(Unreachable::from_string(reason)))
            }
            Ok(decoded) => Ok(decoded),
            Err(error) => Err(RPCError::Network(NetworkError::new(&error))),
        }
    }

    async fn call_vote(
        &self,
        rpc: &VoteRequest<C>,
        pre_vote: bool,
        option: &RPCOption,
    ) -> Result<VoteResponse<C>, RPCError<C>> {
        let frame = rpc::vote_request(self.target, rpc, pre_vote);
        match self.call(Class::Vote, frame, option).await? {
            (ReplyRow::Vote { vote, granted, last }, _) => {
                if granted && !pre_vote {
                    self.seen_table.record(self.target, rpc.vote.leader_id, None);
                }
                Ok(VoteResponse::new(Vote::from(vote), last.map(Into::into), granted))
            }
            _ => Err(unexpected_reply()),
        }
    }
}

/// Records a peer's acknowledgements, which are durable on its disk (DESIGN D10).
impl<C: GroupTypes> Peer<C> {
    fn record_acknowledged(&self, vote: &Vote, upto: Option<LogId>) {
        self.seen_table.record(self.target, vote.leader_id, upto);
        self.acked_index
            .fetch_max(upto.map_or(0, |upto| upto.index), Ordering::Relaxed);
    }

    pub(crate) fn record_installed(&self, vote: &Vote, last: LogId) {
        self.seen_table.record(self.target, vote.leader_id, Some(last));
    }
}

/// The error for a peer that speaks a different protocol.
fn unexpected_reply<C: GroupTypes>() -> RPCError<C> {
    RPCError::Network(NetworkError::from_string("the reply does not match the request"))
}

impl<C: GroupTypes> RaftNetworkV2<C> for Peer<C> {
    type SnapshotData = GroupSnapshot;

    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<C>,
        option: RPCOption,
    ) -> Result<AppendResult<C>, RPCError<C>> {
        // A request without entries is a heartbeat, which must not wait behind bodies.
        let class = if rpc.entries.is_empty() {
            Class::Vote
        } else {
            Class::Log
        };
        let parts = rpc::append_request(self.target, &rpc, self.synced.get());
        let bytes: usize = parts.iter().map(Bytes::len).sum();
        let timeout = self.transport.append_timeout(self.place.node, bytes, option.soft_ttl());
        let call = match <[Bytes; 1]>::try_from(parts) {
            Ok([frame]) => self.transport.append(self.place, class, frame, timeout),
            Err(parts) => self.transport.call_parts(self.place.node, class, parts, timeout),
        };
        match Self::decode_reply(call.await)? {
            (ReplyRow::Append { outcome }, _) => {
                let reply = rpc::append_result(&rpc, outcome).ok_or_else(unexpected_reply::<C>)?;
                if let Ok(upto) = reply {
                    self.record_acknowledged(&rpc.vote, upto);
                }
                Ok(reply)
            }
            _ => Err(unexpected_reply()),
        }
    }

    fn stream_append<'s, S>(
        &'s mut self,
        input: S,
        option: RPCOption,
    ) -> BoxFuture<'s, Result<BoxStream<'s, Result<AppendResult<C>, RPCError<C>>>, RPCError<C>>>
    where
        S: Stream<Item = AppendEntriesRequest<C>> + OptionalSend + Unpin + 'static,
    {
        let coalesced = commit_index::coalesce_commits::<C>(self.log.group(), self.followers.clone(), Box::pin(input));
        stream_append_sequential(self, coalesced, option)
    }

    async fn vote(&mut self, rpc: VoteRequest<C>, option: RPCOption) -> Result<VoteResponse<C>, RPCError<C>> {
        self.call_vote(&rpc, false, &option).await
    }

    async fn pre_vote(&mut self, rpc: VoteRequest<C>, option: RPCOption) -> Result<VoteResponse<C>, RPCError<C>> {
        self.call_vote(&rpc, true, &option).await
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: RaftSnapshot,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        option: RPCOption,
    ) -> Result<SnapshotResponse<C>, StreamingError<C>> {
        futures::pin_mut!(cancel);
        let send = snapshot::send(self, vote, snapshot, option);
        futures::pin_mut!(send);
        match futures::future::select(cancel, send).await {
            futures::future::Either::Left((closed, _)) => Err(StreamingError::Closed(closed)),
            futures::future::Either::Right((send_result, _)) => send_result,
        }
    }

    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<C>,
        option: RPCOption,
    ) -> Result<openraft::raft::TransferLeaderResponse<C>, RPCError<C>> {
        // Under load, entries are always on their way to another site. Without them the successor would lose its election.
        if *request.to_node_id() == self.target && self.transport.is_remote(self.place.node) {
            self.wait_acknowledged(request.last_log_id().copied()).await;
        }
        let row = RequestRow::Transfer {
            to: self.target,
            from: VoteRow::from(request.from_leader()),
            leader: *request.to_node_id(),
        };
        match self.call(Class::Vote, rpc::write_request(&row, &[]), &option).await? {
            (ReplyRow::Done, _) => Ok(Ok(())),
            _ => Err(unexpected_reply()),
        }
    }
}
