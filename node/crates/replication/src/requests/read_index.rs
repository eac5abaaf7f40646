//! ReadIndex, coalesced: however many sessions ask, one question per group is under way (DESIGN D6).
//!
//! Invariant: an answer comes from a round that began after it was asked for, so it covers everything acknowledged
//! before.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use mail_model::GroupId;
use openraft::type_config::TypeConfigExt;
use tokio::sync::oneshot;

use super::Requests;
use super::asking::Attempt;
use crate::api::{ReadError, Token};
use crate::limits::ATTEMPT_MS;
use crate::peers::{Deadline, Pauses};
use crate::rpc::{self, ReplyRow, RequestRow};
use crate::transport::Class;
use crate::types::GroupTypes;

type Waiter = oneshot::Sender<Result<Token, ReadError>>;

#[derive(Default)]
struct Round {
    is_running: bool,
    waiting: Vec<Waiter>,
}

/// Who waits for which group.
#[derive(Default)]
pub(super) struct ReadIndexes {
    rounds: Mutex<HashMap<GroupId, Round>>,
}

impl ReadIndexes {
    /// Joins the next round of a group. Returns whether the caller has to start one.
    fn join(&self, group: GroupId, waiter: Waiter) -> bool {
        let mut rounds = self.rounds.lock().unwrap_or_else(PoisonError::into_inner);
        let round = rounds.entry(group).or_default();
        round.waiting.push(waiter);
        !std::mem::replace(&mut round.is_running, true)
    }

    /// Those for whom the round that begins now is; empty, and the end, when there is nobody.
    fn begin(&self, group: GroupId) -> Vec<Waiter> {
        let mut rounds = self.rounds.lock().unwrap_or_else(PoisonError::into_inner);
        let waiting = rounds
            .get_mut(&group)
            .map(|round| std::mem::take(&mut round.waiting))
            .unwrap_or_default();
        if waiting.is_empty() {
            rounds.remove(&group);
        }
        waiting
    }
}

impl<C: GroupTypes> Requests<C> {
    /// See [`crate::GroupClient::read_index`].
    pub(crate) async fn read_index(self: &Arc<Self>, group: GroupId, within: Duration) -> Result<Token, ReadError> {
        let here = self.replicas.of_group(group);
        if let Some(token) = here.iter().find_map(|replica| replica.acknowledged_alone()) {
            return Ok(token);
        }
        let (waiter, answer) = oneshot::channel();
        if self.reads.join(group, waiter) {
            drop(C::spawn(run_rounds(self.clone(), group)));
        }
        match C::timeout(within, answer).await {
            Ok(Ok(answer)) => answer,
            Ok(Err(_)) => Err(unavailable(group, "the node is stopping")),
            Err(_) => Err(unavailable(group, "no leader confirmed itself in time")),
        }
    }

    async fn ask_read_index(&self, group: GroupId, deadline: Deadline<C>) -> Result<Token, ReadError> {
        let mut pauses = Pauses::new(u64::from(group.0));
        for number in 0.. {
            let votes = self.replicas.last_votes(group).into_iter();
            let votes = votes.map(|(id, vote)| (id, (&vote).into())).collect();
            let frame = rpc::write_request(&RequestRow::ReadIndex { group, votes }, &[]);
            let reason = match self
                .attempt(group, Class::Vote, frame, number, deadline.for_attempt())
                .await
            {
                Attempt::Answer(ReplyRow::At { index, committed }, _) => {
                    self.replicas.hear_committed(group, committed);
                    return Ok(Token(index));
                }
                Attempt::Answer(..) | Attempt::NoSpace => "the reply does not fit the request".to_owned(),
                Attempt::NotTaken(reason) | Attempt::Unknown(reason) => reason,
            };
            if deadline.is_over() {
                return Err(ReadError::Unavailable { group, reason });
            }
            C::sleep(pauses.next().min(deadline.left())).await;
        }
        unreachable!("attempts go on until the deadline")
    }
}

fn unavailable(group: GroupId, reason: &str) -> ReadError {
    let reason = reason.to_owned();
    ReadError::Unavailable { group, reason }
}

async fn run_rounds<C: GroupTypes>(requests: Arc<Requests<C>>, group: GroupId) {
    loop {
        let waiting = requests.reads.begin(group);
        if waiting.is_empty() {
            return;
        }
        let answer = requests
            .ask_read_index(group, Deadline::after(Duration::from_millis(ATTEMPT_MS)))
            .await;
        for waiter in waiting {
            // Whoever gave up needs no answer.
            let _ = waiter.send(answer.clone());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_comes_during_a_round_waits_for_the_next_one() {
        let (reads, group) = (ReadIndexes::default(), GroupId(1));
        let waiter = || oneshot::channel().0;
        assert!(reads.join(group, waiter()));
        assert_eq!(reads.begin(group).len(), 1);
        assert!(!reads.join(group, waiter()));
        assert!(!reads.join(group, waiter()));
        assert_eq!(reads.begin(group).len(), 2);
        assert!(reads.begin(group).is_empty());
        assert!(reads.join(group, waiter()));
    }
}
