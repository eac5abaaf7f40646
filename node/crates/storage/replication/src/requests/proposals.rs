//! Writes to groups. Each write is retried under one request id until it has an outcome or is cancelled.
//!
//! Invariants
//! - A request keeps its id across retries, so retrying is safe.
//! - `NotDone` is returned only if no leader accepted the request, or a `Cancel` entry stopped it (DESIGN P6).

use std::time::Duration;

use bytes::Bytes;
use mail_model::{GroupId, Level};
use openraft::type_config::TypeConfigExt;

use super::Requests;
use super::routing::Attempt;
use super::sessions::{ClientSession, PendingRequest};
use crate::api::{Applied, Command, ProposeError};
use crate::limits::{BLOB_BYTES_MAX, PAYLOAD_BYTES_MAX, SETTLE_MS_MAX};
use crate::peers::{Backoff, Deadline};
use crate::rpc::{self, ReplyRow};
use crate::transport::Class;
use crate::types::{CommandKind, GroupTypes, LogCommand, RequestId, RequestOutcome};

/// The reason why a group rejects commands that grow it.
const NO_SPACE_REASON: &str = "most of its shelves are full";

/// The result of all attempts at one request.
enum RetryResult {
    RequestOutcome(RequestOutcome),
    NotAccepted(String),
    NoSpace,
    Unknown(String),
}

impl<C: GroupTypes> Requests<C> {
    /// Retries one command until it has an outcome or `deadline` passes. The command needs a group level of at least `level`.
    async fn retry_proposal(
        &self,
        group: GroupId,
        command: &LogCommand,
        level: Level,
        request: impl Fn() -> RequestId,
        deadline: Deadline<C>,
    ) -> RetryResult {
        let mut command = command.clone();
        let mut backoff = Backoff::new(command.request.counter ^ command.request.incarnation.random);
        let mut may_have_applied = false;
        for attempt_number in 0.. {
            command.request = request();
            let frame = rpc::propose_request(group, &command, level);
            let reason = match self
                .attempt(group, Class::Log, frame, attempt_number, deadline.attempt_timeout())
                .await
            {
                Attempt::Answer(ReplyRow::Proposed { outcome, committed }, body) => {
                    self.replicas.record_committed(group, committed);
                    return RetryResult::RequestOutcome(outcome.with_reply(body));
                }
                Attempt::Answer(..) => "the reply does not match the request".to_owned(),
                Attempt::NotAccepted(reason) => reason,
                Attempt::NoSpace if !may_have_applied => return RetryResult::NoSpace,
                Attempt::NoSpace => NO_SPACE_REASON.to_owned(),
                Attempt::Unknown(reason) => {
                    may_have_applied = true;
                    backoff.reset();
                    reason
                }
            };
            tracing::debug!(%group, attempt_number, reason, "the group has not accepted the command yet");
            if deadline.is_expired() {
                return if may_have_applied {
                    RetryResult::Unknown(reason)
                } else {
                    RetryResult::NotAccepted(reason)
                };
            }
            C::sleep(backoff.next().min(deadline.remaining())).await;
        }
        unreachable!("the retry loop ends only by returning")
    }

    /// Opens this incarnation's session in the group. `Err` has the reason for a failure.
    async fn open_session(&self, group: GroupId, session: &ClientSession, deadline: Deadline<C>) -> Result<(), String> {
        let _guard = C::timeout(deadline.remaining(), session.open_lock.lock())
            .await
            .map_err(|_| "timed out waiting for the client session to open".to_owned())?;
        while !session.is_open() {
            let command = LogCommand::without_payload(CommandKind::OpenSession, session.open_request());
            let open_result = self.retry_proposal(group, &command, Level::FIRST, || session.open_request(), deadline);
            match open_result.await {
                RetryResult::RequestOutcome(RequestOutcome::Nothing) => session.set_open(true),
                RetryResult::RequestOutcome(RequestOutcome::NoSession(Some(known_incarnation))) => {
                    session.supersede(known_incarnation)
                }
                RetryResult::RequestOutcome(unexpected) => {
                    return Err(format!(
                        "unexpected outcome when opening a client session: {unexpected}"
                    ));
                }
                RetryResult::NotAccepted(reason) | RetryResult::Unknown(reason) => return Err(reason),
                RetryResult::NoSpace => return Err(NO_SPACE_REASON.to_owned()),
            }
        }
        Ok(())
    }

    /// See [`crate::GroupClient::propose`].
    pub(crate) async fn propose(
        &self,
        group: GroupId,
        command: Command,
        timeout: Duration,
    ) -> Result<Applied, ProposeError> {
        check_size(command.payload.len(), PAYLOAD_BYTES_MAX)?;
        check_size(command.blob.as_ref().map_or(0, Bytes::len), BLOB_BYTES_MAX)?;
        let final_deadline = Deadline::after(timeout);
        let deadline = final_deadline.earlier_by((timeout / 4).min(Duration::from_millis(SETTLE_MS_MAX)));
        let session = self.sessions.for_group(group);
        loop {
            if !session.is_open()
                && let Err(reason) = Box::pin(self.open_session(group, &session, deadline)).await
            {
                return Err(ProposeError::NotDone { group, reason });
            }
            let pending_request = session.begin();
            let entry = LogCommand {
                blob_len: command.blob.as_deref().map(rpc::len_u32),
                payload: command.payload.clone(),
                blob: command.blob.clone(),
                ..LogCommand::without_payload(CommandKind::App, pending_request.request())
            };
            let retry_result =
                self.retry_proposal(group, &entry, command.level, || pending_request.request(), deadline);
            match retry_result.await {
                RetryResult::RequestOutcome(RequestOutcome::Reply { index, reply }) => {
                    return Ok(Applied { index, reply });
                }
                // The group no longer knows this incarnation, so the request had no effect. Reopen the session and retry.
                RetryResult::RequestOutcome(RequestOutcome::NoSession(_)) if !deadline.is_expired() => {
                    session.set_open(false)
                }
                // An earlier attempt may have taken effect before the other process opened its session.
                RetryResult::RequestOutcome(RequestOutcome::Stale) => {
                    tracing::warn!(%group, "another process has run under the name of this node, will reopen the session");
                    pending_request.mark_superseded();
                    return Err(uncertain_outcome(group, &RequestOutcome::Stale));
                }
                RetryResult::RequestOutcome(outcome) => return Err(uncertain_outcome(group, &outcome)),
                RetryResult::NotAccepted(reason) => return Err(ProposeError::NotDone { group, reason }),
                RetryResult::NoSpace => return Err(ProposeError::NoSpace { group }),
                RetryResult::Unknown(reason) => {
                    return Box::pin(self.settle(group, &pending_request, reason, final_deadline)).await;
                }
            }
        }
    }

    /// Commits a no-op entry. Returns whether it succeeded.
    pub(crate) async fn propose_noop(&self, group: GroupId, timeout: Duration) -> bool {
        let command = self.noop_command();
        let retry_result = self.retry_proposal(
            group,
            &command,
            Level::FIRST,
            || command.request,
            Deadline::after(timeout),
        );
        matches!(retry_result.await, RetryResult::RequestOutcome(_))
    }

    /// Finds the outcome of an unanswered request, or cancels it so that it never takes effect.
    async fn settle(
        &self,
        group: GroupId,
        pending_request: &PendingRequest,
        reason: String,
        deadline: Deadline<C>,
    ) -> Result<Applied, ProposeError> {
        let cancel = LogCommand::without_payload(CommandKind::Cancel, pending_request.request());
        let retry_result = self.retry_proposal(group, &cancel, Level::FIRST, || pending_request.request(), deadline);
        match retry_result.await {
            RetryResult::RequestOutcome(RequestOutcome::Reply { index, reply }) => Ok(Applied { index, reply }),
            RetryResult::RequestOutcome(RequestOutcome::Cancelled) => Err(ProposeError::NotDone { group, reason }),
            RetryResult::RequestOutcome(_)
            | RetryResult::NotAccepted(_)
            | RetryResult::NoSpace
            | RetryResult::Unknown(_) => Err(ProposeError::Uncertain { group, reason }),
        }
    }
}

fn check_size(bytes: usize, limit: usize) -> Result<(), ProposeError> {
    if bytes > limit {
        return Err(ProposeError::TooLarge { bytes, limit });
    }
    Ok(())
}

/// A later run of this node closed the session, or the session dropped the request. This process cannot know the outcome.
fn uncertain_outcome(group: GroupId, outcome: &RequestOutcome) -> ProposeError {
    let reason = format!("the group answered {outcome}");
    ProposeError::Uncertain { group, reason }
}
