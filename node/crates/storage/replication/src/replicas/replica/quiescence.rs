//! An idle group becomes quiescent: its leader sends no heartbeats, and openraft's timers stop on all its replicas. The leader's
//! node sends one roll call frame for all such groups instead (`heartbeats.rs`).
//!
//! | state of the leader | at each heartbeat tick | left by |
//! |---|---|---|
//! | awake | heartbeats | [`QUIESCE_DELAY_HEARTBEATS`] ticks at which all members had the whole log, if a majority still answers |
//! | quiescent | roll call | a proposal, a leadership transfer, an unshared read, an absent member, or [`QUIESCENT_HEARTBEATS_MAX`] ticks |
//!
//! Invariants
//! - Quiescence affects only timers. It confirms no read and commits nothing.
//! - A follower counts as present only if it holds the leader's vote and has applied the whole log. Heartbeats therefore resume
//!   as soon as any member needs a heartbeat or might campaign.
//! - A follower that misses the roll call waits as long before campaigning as a follower that misses heartbeats.
//! - A failed learner at the standby does not count as a member. Some groups with voters at several sites stay awake.
//! - openraft refuses writes when no majority has answered for two seconds, so every write wakes the group first.

use std::time::Duration;

use mail_model::{Level, ReplicaId};
use openraft::async_runtime::WatchReceiver;
use openraft::type_config::TypeConfigExt;
use openraft::{Instant, ReadPolicy};
use parking_lot::MutexGuard;

use super::Replica;
use crate::limits::{
    ELECTION_TIMEOUT_MS_MAX, ELECTION_TIMEOUT_MS_MIN, LEADER_SILENCE_TIMEOUT_MS, QUIESCE_DELAY_HEARTBEATS,
    QUIESCENT_HEARTBEATS_MAX, ROLL_CALL_TIMEOUT_MS,
};
use crate::types::{GroupTypes, LogId, Vote};

/// The quiescence state of a replica.
#[derive(Default)]
pub(super) struct Quiescence {
    /// On a leader: the end of the log, if all members had the whole log at the last tick.
    fully_replicated: Option<LogId>,
    /// The number of ticks for which `fully_replicated` has been unchanged.
    idle_ticks: u32,
    /// The number of further ticks during which a write must wake the group.
    wake_ticks_left: u8,
    /// On a follower: the leader, if its last message was a roll call.
    pub(super) roll_call_leader: Option<Vote>,
    /// On a follower: the last leader whose lease was ended by a transfer.
    pub(super) transferred_leader: Option<Vote>,
}

impl Quiescence {
    /// Counts a leader's heartbeat tick. Returns the end of the log if the group is quiescent.
    fn tick(&mut self, log_end: Option<LogId>, has_quorum: bool) -> Option<LogId> {
        self.idle_ticks += 1;
        let has_changed = std::mem::replace(&mut self.fully_replicated, log_end) != log_end;
        if has_changed
            || self.idle_ticks > QUIESCENT_HEARTBEATS_MAX
            || (self.idle_ticks == QUIESCE_DELAY_HEARTBEATS && !has_quorum)
        {
            self.idle_ticks = 0;
        }
        let quiescent_at = log_end.filter(|_| self.idle_ticks >= QUIESCE_DELAY_HEARTBEATS);
        // The first heartbeat after quiescence is answered by the time that the second is sent.
        self.wake_ticks_left = quiescent_at.map_or(self.wake_ticks_left.saturating_sub(1), |_| 2);
        quiescent_at
    }
}

impl<C: GroupTypes> Replica<C> {
    pub(super) fn quiescence(&self) -> MutexGuard<'_, Quiescence> {
        self.quiescence.lock()
    }

    /// Counts a heartbeat tick of this leader. Returns its last entry if the group is quiescent, whatever the members `absent` have.
    pub(super) fn quiescent_at(&self, absent: &[ReplicaId]) -> Option<LogId> {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let log_end = metrics.last_applied.filter(|last| {
            let mut members = metrics.replication.iter().flatten();
            self.machine.level() >= Level::SHARED_FRAMES
                && (last.leader_id, Some(last.index)) == (metrics.vote.leader_id, metrics.last_log_index)
                && members.all(|(id, matched)| *matched == Some(*last) || absent.contains(id))
        });
        let last_quorum_ack = metrics.last_quorum_acked.as_ref();
        let has_quorum = last_quorum_ack
            .is_some_and(|acked_at| acked_at.elapsed() < Duration::from_millis(LEADER_SILENCE_TIMEOUT_MS));
        self.quiescence().tick(log_end, has_quorum)
    }

    /// Whether the group became quiescent at the last tick.
    pub(crate) fn is_newly_quiescent(&self) -> bool {
        self.quiescence().idle_ticks == QUIESCE_DELAY_HEARTBEATS
    }

    /// Resumes heartbeats at the next tick.
    pub(crate) fn end_quiescence(&self) {
        self.quiescence().idle_ticks = 0;
    }

    /// Ends quiescence and waits briefly for a majority to answer. Without a majority, openraft refuses the following write.
    pub(super) async fn wake(&self) {
        self.end_quiescence();
        if self.quiescence().wake_ticks_left == 0 {
            return;
        }
        let heartbeats = Box::pin(self.raft.get_read_linearizer(ReadPolicy::ReadIndex));
        if let Ok(Ok(_)) = C::timeout(Duration::from_millis(ROLL_CALL_TIMEOUT_MS), heartbeats).await {
            self.quiescence().wake_ticks_left = 0;
        }
    }

    /// Answers the roll call of the leader whose last entry is `last`.
    pub(crate) fn is_present(&self, last: LogId) -> bool {
        let leader = Vote {
            leader_id: last.leader_id,
            committed: true,
        };
        let is_following = self.follows(leader) || (self.awaits_roll_call() && self.last_vote() == Some(leader));
        let is_present = is_following && self.applied().0 >= last.index && !self.has_stopped();
        if is_present {
            *self.last_leader_contact() = Some(C::now());
            self.quiescence().roll_call_leader = Some(leader);
        }
        is_present
    }

    /// Whether this follower must wait before it campaigns. openraft would not wait, because its timer started at the last
    /// heartbeat.
    pub(super) fn awaits_roll_call(&self) -> bool {
        let Quiescence {
            roll_call_leader: caller_vote,
            transferred_leader: transferred,
            ..
        } = *self.quiescence();
        let lease_ms = if transferred == caller_vote {
            0
        } else {
            ELECTION_TIMEOUT_MS_MAX
        };
        let lease_and_timeout = Duration::from_millis(lease_ms + ELECTION_TIMEOUT_MS_MIN);
        caller_vote.is_some()
            && caller_vote == self.last_vote()
            && self
                .last_leader_contact()
                .is_some_and(|contact_at| contact_at.elapsed() < lease_and_timeout)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn log_id_at(index: u64) -> Option<LogId> {
        Some(LogId::new(Vote::new_committed(1, ReplicaId(1)).leader_id, index))
    }

    #[test]
    fn idle_group_becomes_quiescent_for_a_bounded_time() {
        let mut quiescence = Quiescence::default();
        let beats = 0..=QUIESCENT_HEARTBEATS_MAX + 1;
        let quiescent_ticks = beats.filter(|beat| {
            quiescence
                .tick(log_id_at(7), *beat <= QUIESCE_DELAY_HEARTBEATS)
                .is_some()
        });
        assert!(quiescent_ticks.eq(QUIESCE_DELAY_HEARTBEATS..=QUIESCENT_HEARTBEATS_MAX));
    }

    #[test]
    fn leader_with_writes_or_without_quorum_is_never_quiescent() {
        let mut quiescence = Quiescence::default();
        assert!((0..20).all(|index| quiescence.tick(log_id_at(index), true).is_none()));
        assert!(
            (0..20).all(|_| quiescence.tick(None, true).is_none()),
            "a member lacks entries"
        );
        assert!(
            (0..20).all(|_| quiescence.tick(log_id_at(7), false).is_none()),
            "it is handing over"
        );
    }
}
