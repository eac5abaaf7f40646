//! Proves a replica's recovery point: a time before which it has every write that its group has acknowledged.
//!
//! An acknowledged entry stays in the logs of a majority. The replica asks each voter where its log ends. Once it has applied that
//! much, it has all committed entries that the voter had when the question was sent. The applied index of a voter would prove
//! nothing, because followers apply later than the leader acknowledges.
//!
//! Invariants
//! - The point is a time at which that holds for a majority, in both halves of a joint membership.
//! - The membership is the latest that the replica knows, and is applied. Any later one begins with an entry in that majority.
//!
//! This module is pure: the caller supplies the time.

use std::collections::{BTreeMap, VecDeque};

use mail_model::{ReplicaId, Votes, is_majority};

use crate::limits::PENDING_LOG_ENDS_MAX;

/// What one voter has answered.
#[derive(Default)]
struct Answers {
    /// The time of the latest question whose answer the replica has applied.
    applied_ms: u64,
    /// Log ends that the replica has not applied, each with the time of its question.
    pending: VecDeque<(u64, u64)>,
}

/// The answers of a group's voters, and the point that they have proved.
#[derive(Default)]
pub(super) struct Proofs {
    voters: BTreeMap<ReplicaId, Answers>,
    point_ms: u64,
}

impl Proofs {
    /// Records where a voter's log ended, in answer to a question sent at `asked_ms`.
    pub(super) fn record(&mut self, voter: ReplicaId, log_end: u64, asked_ms: u64) {
        let pending = &mut self.voters.entry(voter).or_default().pending;
        if pending.len() >= PENDING_LOG_ENDS_MAX {
            // The oldest answers stay, so that a replica which is far behind still reaches one.
            pending.pop_back();
        }
        pending.push_back((log_end, asked_ms));
    }

    /// The point of a replica that has applied `applied`, and whose latest membership is `members`, from the entry `members_index`.
    pub(super) fn point_ms(&mut self, applied: u64, members: &[(ReplicaId, Votes)], members_index: u64) -> u64 {
        self.voters.retain(|voter, _| members.iter().any(|(id, _)| id == voter));
        for Answers { applied_ms, pending } in self.voters.values_mut() {
            pending.retain(|&(log_end, asked_ms)| {
                let is_applied = log_end <= applied;
                if is_applied {
                    *applied_ms = asked_ms.max(*applied_ms);
                }
                !is_applied
            });
        }
        if members_index > applied {
            return self.point_ms;
        }
        let voters = &self.voters;
        let is_proved = |time_ms: &u64| {
            let covers = |id: &ReplicaId| voters.get(id).is_some_and(|answers| answers.applied_ms >= *time_ms);
            is_majority(members.iter().map(|(id, votes)| (*votes, covers(id))))
        };
        let times = voters.values().map(|answers| answers.applied_ms);
        let proved_ms = times.filter(is_proved).max().unwrap_or(0);
        self.point_ms = self.point_ms.max(proved_ms);
        self.point_ms
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MEMBERS: [(ReplicaId, Votes); 4] = [
        (ReplicaId(1), Votes::BOTH),
        (ReplicaId(2), Votes::BOTH),
        (ReplicaId(3), Votes::BOTH),
        (ReplicaId(4), Votes::NONE),
    ];

    #[test]
    fn recovery_point_needs_the_applied_log_ends_of_a_majority() {
        let mut proofs = Proofs::default();
        proofs.record(ReplicaId(1), 5, 100);
        proofs.record(ReplicaId(4), 5, 100);
        assert_eq!(proofs.point_ms(5, &MEMBERS, 1), 0, "one voter may lack entries");
        proofs.record(ReplicaId(2), 8, 90);
        assert_eq!(proofs.point_ms(7, &MEMBERS, 1), 0, "entry 8 may be acknowledged");
        assert_eq!(proofs.point_ms(8, &MEMBERS, 1), 90);
        // A deposed leader's log may end at an entry that is never committed.
        proofs.record(ReplicaId(1), 50, 200);
        proofs.record(ReplicaId(2), 8, 200);
        proofs.record(ReplicaId(3), 8, 200);
        assert_eq!(proofs.point_ms(8, &MEMBERS, 1), 200);
    }

    #[test]
    fn recovery_point_waits_until_the_membership_is_applied() {
        let mut proofs = Proofs::default();
        proofs.record(ReplicaId(1), 5, 100);
        proofs.record(ReplicaId(2), 5, 100);
        assert_eq!(proofs.point_ms(5, &MEMBERS, 6), 0);
        assert_eq!(proofs.point_ms(6, &MEMBERS, 6), 100);
    }

    #[test]
    fn replica_that_is_far_behind_keeps_the_oldest_and_the_latest_answers() {
        let mut proofs = Proofs::default();
        for index in 1..=100 {
            proofs.record(ReplicaId(1), index, index * 10);
        }
        assert_eq!(proofs.voters[&ReplicaId(1)].pending.len(), PENDING_LOG_ENDS_MAX);
        let points = [2, 100].map(|applied| proofs.point_ms(applied, &MEMBERS[..1], 1));
        assert_eq!(points, [20, 1_000]);
    }
}
