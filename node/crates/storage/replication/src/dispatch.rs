//! Dispatches request frames, from other nodes or this one, to the responsible component.

use std::time::Duration;

use bytes::Bytes;
use mail_model::NodeId;
use openraft::raft::VoteRequest;

use crate::api::Token;
use crate::limits::ATTEMPT_TIMEOUT_MS;
use crate::node::Node;
use crate::quic::limits::HANDLER_TIMEOUT;
use crate::record::RecordError;
use crate::rpc::{self, RequestRow, refused};
use crate::types::{GroupTypes, LogCommand};

impl<C: GroupTypes> Node<C> {
    /// Answers one frame from `from`. An invalid request gets a refusal as its reply.
    pub(crate) async fn handle_frame(&self, from: NodeId, frame: Bytes) -> Bytes {
        let (from, request) = match rpc::read_request(&frame) {
            Ok((RequestRow::Relayed { from }, frame)) => (from, rpc::read_request(&frame)),
            request => (from, request),
        };
        match request {
            Ok((row, body)) => self.dispatch(from, row, body).await,
            Err(RecordError::Newer { .. }) => self.replicas.levels.too_new_reply(),
            Err(error) => refused(error),
        }
    }

    /// Rare requests with large futures are boxed, because the largest future sets the size for every frame.
    async fn dispatch(&self, from: NodeId, row: RequestRow, body: Bytes) -> Bytes {
        let Self {
            peers,
            replicas,
            requests,
            ..
        } = self;
        match row {
            RequestRow::Liveness {
                bad_shelves,
                low_space_shelves: low_space,
                unfit_shelves,
            } => peers.handle_liveness(from, bad_shelves, low_space, unfit_shelves),
            RequestRow::Probe { node } => peers.handle_probe_request(from, node),
            RequestRow::Relay { to, class, timeout_ms } => {
                let timeout = Duration::from_millis(timeout_ms).min(HANDLER_TIMEOUT);
                Box::pin(peers.answer_relay(from, to, class, body, timeout)).await
            }
            RequestRow::Relayed { .. } => refused("a request passes at most one relay"),

            RequestRow::Vote {
                to,
                vote,
                last,
                transfer,
                pre_vote,
            } => {
                let mut request = VoteRequest::new(vote.into(), last.map(Into::into));
                if transfer {
                    // The frame does not say which leader handed over, so it ends the lease of the receiver's leader.
                    request.leadership_transfer_from = replicas.get(to).map(|replica| replica.current_vote());
                }
                Box::pin(replicas.vote(to, request, pre_vote)).await
            }
            RequestRow::Append { .. } => replicas.append(row, body).await,
            RequestRow::Shared { lengths } => replicas.append_shared(&lengths, body).await,
            RequestRow::RollCall { followers: of } => replicas.answer_roll_call(of),
            RequestRow::Transfer { to, from, leader } => Box::pin(replicas.transfer(to, from, leader)).await,
            RequestRow::LogEnd { replica: of } => replicas.log_end(of).await,
            RequestRow::Seen {
                replicas: of,
                are_running,
            } => replicas.answer_seen(&of, are_running).await,
            RequestRow::SiteGuard {
                revision,
                pending_layout,
            } => Box::pin(replicas.answer_site_guard(from, revision, pending_layout)).await,
            RequestRow::Digest { replica: of, index } => replicas.digest(of, index).await,
            RequestRow::Admit { replica: of, mark } => replicas.admit(of, &mark).await,
            RequestRow::SnapshotRows { to, .. }
            | RequestRow::SnapshotMissingBlobs { to, .. }
            | RequestRow::SnapshotReuse { to, .. }
            | RequestRow::SnapshotBlob { to, .. }
            | RequestRow::SnapshotBlobs { to, .. }
            | RequestRow::SnapshotInstall { to, .. } => Box::pin(replicas.handle_snapshot_step(to, row, body)).await,
            RequestRow::SnapshotFetch {
                to,
                last,
                source,
                blobs,
            } => Box::pin(replicas.fetch_nearby(to, last, source, blobs)).await,
            RequestRow::Blobs { replica, blobs } => Box::pin(replicas.answer_blobs(replica, blobs)).await,
            RequestRow::LogEnds { replicas: of } => Box::pin(replicas.answer_log_ends(of)).await,
            RequestRow::RetiredCopies { group } => Box::pin(self.groups.answer_retired_copies(group)).await,
            RequestRow::RetiredRows { copy } => Box::pin(self.groups.answer_retired_rows(copy, body)).await,
            RequestRow::RetiredBlobs { copy, blobs } => Box::pin(self.groups.answer_retired_blobs(copy, blobs)).await,
            RequestRow::RecoveryPoints { group } => replicas.answer_recovery_points(group),

            RequestRow::Propose {
                group,
                kind,
                request,
                payload_len,
                blob_len,
                level,
            } => {
                let (payload, blob) = match rpc::proposed_parts(payload_len, blob_len, body) {
                    Ok(parts) => parts,
                    Err(error) => return refused(error),
                };
                let command = LogCommand {
                    kind,
                    request,
                    log_time_ms: peers.timeline().stamp_ms(),
                    payload,
                    blob_len,
                    blob,
                };
                requests.answer_proposal(group, command, level).await
            }
            RequestRow::ReadIndex { group, votes } => {
                let votes = votes.into_iter().map(|(id, vote)| (id, vote.into()));
                requests.answer_read_index(group, votes.collect()).await
            }
            RequestRow::Confirm { groups } => requests.answer_confirm(groups).await,
            RequestRow::Query {
                group,
                min_index: at_least,
                timeout_ms: within_ms,
            } => {
                let timeout = Duration::from_millis(within_ms.min(ATTEMPT_TIMEOUT_MS));
                requests.answer_query(from, group, Token(at_least), body, timeout).await
            }
            RequestRow::Blob { blob } => Box::pin(requests.answer_blob(blob.group, blob.index)).await,
            RequestRow::KeptBlob { blob, checksum } => Box::pin(replicas.answer_kept_blob(blob, checksum)).await,
            RequestRow::VerifyBlobs { replica, from, upto } => {
                Box::pin(requests.answer_verify(replica, from, upto)).await
            }
            RequestRow::Follow {
                group,
                topic,
                timeout_ms: within_ms,
            } => requests.answer_follow(group, topic, within_ms).await,
        }
    }
}
