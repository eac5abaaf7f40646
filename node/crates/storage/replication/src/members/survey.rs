//! Asks the replicas of a group which of them are complete, before a copy is given up. Any node can ask, at every level.
//!
//! Invariant: a replica counts as complete only if its log has every entry that was acknowledged before the survey began.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures::future::join_all;
use mail_model::{GroupId, ReplicaId};
use openraft::type_config::TypeConfigExt;
use placement::{Assignment, Evidence, Stage, may_give_up};

use super::Groups;
use crate::api::{BoxFuture, Token};
use crate::limits::{SURVEY_ATTEMPTS_MAX, SURVEY_QUORUM_TIMEOUT_MS, SURVEY_RETRY_DELAY_MS};
use crate::types::{GroupTypes, LogId};

/// Collects the evidence for [`placement::may_give_up`].
pub trait CopySurvey: Send + Sync {
    /// Asks the replicas in `rows`, which are all rows of `group`. Takes a few seconds at most, and changes nothing.
    /// Without rows, it only finds out whether the group has a quorum.
    fn survey<'a>(&'a self, group: GroupId, rows: &'a [Assignment]) -> BoxFuture<'a, Evidence>;
}

/// The last entry of each replica that answers.
type LogEnds = BTreeMap<ReplicaId, Option<LogId>>;

impl<C: GroupTypes> Groups<C> {
    /// See [`CopySurvey::survey`].
    pub(crate) async fn survey(&self, group: GroupId, rows: &[Assignment]) -> Evidence {
        let (mut pending, mut ends) = (rows.to_vec(), LogEnds::new());
        pending.retain(|row| !row.retired && row.stage != Stage::Planned);
        pending = self.poll_log_ends(pending, &mut ends).await;
        // Waiting for a leader is pointless if too many replicas are known to be down.
        if !rows.is_empty() && may_give_up(rows, &BTreeSet::new(), &Evidence::assumed(&pending), 1).is_err() {
            return evidence_from(&ends, None);
        }
        let timeout = Duration::from_millis(SURVEY_QUORUM_TIMEOUT_MS);
        let Ok(Token(commit_index)) = self.requests.read_index(group, timeout).await else {
            return evidence_from(&ends, None);
        };
        // Under load, a healthy follower is a moment behind the quorum.
        for _ in 1..SURVEY_ATTEMPTS_MAX {
            let complete = evidence_from(&ends, Some(commit_index)).complete;
            if pending.iter().all(|row| complete.contains(&row.replica)) {
                break;
            }
            C::sleep(Duration::from_millis(SURVEY_RETRY_DELAY_MS)).await;
            pending = self.poll_log_ends(pending, &mut ends).await;
        }
        evidence_from(&ends, Some(commit_index))
    }

    /// Records where the logs of these replicas end. Returns the replicas that are worth asking again.
    async fn poll_log_ends(&self, rows: Vec<Assignment>, ends: &mut LogEnds) -> Vec<Assignment> {
        let requests = Vec::from_iter(rows.iter().map(|row| self.request_any_log_end(row.replica, row.place)));
        let answers = join_all(requests).await;
        let mut pending = Vec::new();
        for (row, answer) in rows.into_iter().zip(answers) {
            match answer {
                Some((last, _, is_doubtful)) if !is_doubtful => {
                    ends.insert(row.replica, last);
                    pending.push(row);
                }
                None if !self.peers.health().is_bad(row.place) => pending.push(row),
                _ => {
                    ends.remove(&row.replica);
                }
            }
        }
        pending
    }
}

fn evidence_from(ends: &LogEnds, commit_index: Option<u64>) -> Evidence {
    // A deposed leader may have a long log of other entries. Logs that end under the same leader agree.
    let leader = ends.values().flatten().max().map(|last| last.leader_id);
    let is_complete =
        |last: LogId| Some(last.leader_id) == leader && commit_index.is_some_and(|index| last.index >= index);
    let complete = ends.iter().filter(|(_, last)| last.is_some_and(is_complete));
    Evidence {
        has_quorum: commit_index.is_some(),
        answering: ends.keys().copied().collect(),
        complete: complete.map(|(replica, _)| *replica).collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::types::LeaderId;

    #[test]
    fn short_empty_and_deposed_logs_are_not_complete() {
        let end = |term, index| {
            let leader_id = LeaderId {
                term,
                node_id: ReplicaId(1),
            };
            Some(LogId { leader_id, index })
        };
        let ends = LogEnds::from_iter((1..).map(ReplicaId).zip([end(2, 7), end(2, 6), end(1, 9), None]));
        assert_eq!(evidence_from(&ends, Some(7)).complete, BTreeSet::from([ReplicaId(1)]));
        assert!(evidence_from(&ends, None).complete.is_empty());
    }
}
