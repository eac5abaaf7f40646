//! Coalesced ReadIndex: one request per group is in flight, however many sessions ask (DESIGN D6). Usually `shared_reads.rs`
//! answers first.
//!
//! Invariant: a caller's answer comes from a round that began after the call, so it covers everything acknowledged before.

use std::sync::Arc;
use std::time::Duration;

use mail_model::GroupId;
use openraft::type_config::TypeConfigExt;
use tokio::sync::oneshot;

use super::Requests;
use super::rounds::Rounds;
use super::routing::Attempt;
use crate::api::{ReadError, Token};
use crate::limits::ATTEMPT_TIMEOUT_MS;
use crate::peers::{Backoff, Deadline};
use crate::rpc::{self, ReplyRow, RequestRow};
use crate::transport::Class;
use crate::types::GroupTypes;

type Waiter = oneshot::Sender<Result<Token, ReadError>>;

/// The waiting readers, by group.
pub(super) type ReadIndexes = Rounds<GroupId, Waiter>;

impl<C: GroupTypes> Requests<C> {
    /// See [`crate::GroupClient::read_index`].
    pub(crate) async fn read_index(self: &Arc<Self>, group: GroupId, timeout: Duration) -> Result<Token, ReadError> {
        let local_replicas = self.replicas.of_group(group);
        if let Some(token) = local_replicas
            .iter()
            .find_map(|replica| replica.sole_voter_read_index())
        {
            return Ok(token);
        }
        let deadline = Deadline::<C>::after(timeout);
        if let Some(token) = self.shared_read(group, &local_replicas, timeout).await {
            return Ok(token);
        }
        let (waiter, answer) = oneshot::channel();
        if self.read_indexes.join(group, waiter) {
            drop(C::spawn(run_rounds(self.clone(), group)));
        }
        match C::timeout(deadline.remaining(), answer).await {
            Ok(Ok(answer)) => answer,
            Ok(Err(_)) => Err(unavailable(group, "the node is stopping")),
            Err(_) => Err(unavailable(group, "timed out waiting for a leader to confirm the read")),
        }
    }

    async fn request_read_index(&self, group: GroupId, deadline: Deadline<C>) -> Result<Token, ReadError> {
        let mut backoff = Backoff::new(u64::from(group.0));
        for attempt_number in 0.. {
            let votes = self.vote_rows(group);
            let frame = rpc::write_request(&RequestRow::ReadIndex { group, votes }, &[]);
            let reason = match self
                .attempt(group, Class::Vote, frame, attempt_number, deadline.attempt_timeout())
                .await
            {
                Attempt::Answer(ReplyRow::At { index, committed }, _) => {
                    self.replicas.record_committed(group, committed);
                    return Ok(Token(index));
                }
                Attempt::Answer(..) | Attempt::NoSpace => "the reply does not match the request".to_owned(),
                Attempt::NotAccepted(reason) | Attempt::Unknown(reason) => reason,
            };
            if deadline.is_expired() {
                return Err(ReadError::Unavailable { group, reason });
            }
            C::sleep(backoff.next().min(deadline.remaining())).await;
        }
        unreachable!("the retry loop ends only by returning")
    }
}

fn unavailable(group: GroupId, reason: &str) -> ReadError {
    let reason = reason.to_owned();
    ReadError::Unavailable { group, reason }
}

async fn run_rounds<C: GroupTypes>(requests: Arc<Requests<C>>, group: GroupId) {
    loop {
        let waiters = requests.read_indexes.begin(group, usize::MAX);
        if waiters.is_empty() {
            return;
        }
        let answer = requests
            .request_read_index(group, Deadline::after(Duration::from_millis(ATTEMPT_TIMEOUT_MS)))
            .await;
        for waiter in waiters {
            // The caller may have stopped waiting.
            let _ = waiter.send(answer.clone());
        }
    }
}
