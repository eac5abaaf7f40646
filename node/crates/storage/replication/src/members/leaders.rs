//! Fast failover for groups whose leader is on a failed node or shelf (DESIGN D13).
//!
//! The node of the healthy voter with the lowest id coordinates. The next node takes over after a delay, in case the first node
//! does not know the leader. The coordinator asks the voters for their last log ids, and sends each voter a leadership transfer
//! to the voter with the longest log. The same happens when the leader's shelf is unfit, but only if a fit voter exists. In that
//! case the nodes of fit voters coordinate.
//!
//! Invariant: a transfer names the vote that its receiver holds, so it can only depose the leader that was found to have failed.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};
use std::sync::Weak;
use std::time::Duration;

use futures::future::join_all;
use mail_model::{GroupId, ReplicaId, Votes, is_majority};
use openraft::type_config::TypeConfigExt;

use super::Groups;
use super::clock_watch::ClockWatch;
use crate::limits::{FAILOVER_RETRY_INTERVAL_MS, FAILOVER_RETRY_INTERVAL_MS_MAX, LIVENESS_INTERVAL_MS};
use crate::record::VoteRow;
use crate::rpc::{self, ReplyRow, RequestRow};
use crate::transport::Class;
use crate::types::{GroupTypes, InstantOf, LeaderId, LogId, ReplicaPlace, Vote};

/// Chooses the next leader among the voters that answered and whose log is long enough to win a majority of `voters`. Prefers the
/// highest fitness, then the longest log, then the lowest id. Returns `None` if there is no candidate.
fn choose_leader<F: Copy + Ord>(
    voters: &[(ReplicaId, Votes)],
    answers: &[(ReplicaId, Option<LogId>, F)],
) -> Option<ReplicaId> {
    let would_win = |candidate_last: &Option<LogId>| {
        let grants_vote = |id| {
            answers
                .iter()
                .any(|(voter, last, _)| voter == id && last <= candidate_last)
        };
        is_majority(voters.iter().map(|(id, votes)| (*votes, grants_vote(id))))
    };
    answers
        .iter()
        .filter(|(_, last, _)| would_win(last))
        .max_by_key(|(id, last, fitness)| (*fitness, *last, Reverse(*id)))
        .map(|(id, ..)| *id)
}

/// The pause after a failover attempt in a large cluster, if `earlier_attempts` have not helped.
fn retry_pause(earlier_attempts: u32) -> Duration {
    let factor = 2_u64.saturating_pow(earlier_attempts.saturating_sub(2));
    let pause_ms = FAILOVER_RETRY_INTERVAL_MS.saturating_mul(factor);
    Duration::from_millis(pause_ms.min(FAILOVER_RETRY_INTERVAL_MS_MAX))
}

/// Starts failover for groups whose leader has failed or is on a node with a wrong clock.
pub(super) async fn run_failover<C: GroupTypes>(groups: Weak<Groups<C>>) {
    let retry_interval = Duration::from_millis(FAILOVER_RETRY_INTERVAL_MS);
    // When this node starts failover for each group, unless the group has a healthy leader by then, and the attempts so far.
    let mut failover_at: HashMap<GroupId, (InstantOf<C>, u32)> = HashMap::new();
    let mut dead_count = 0;
    let mut clock = ClockWatch::default();
    loop {
        let Some(groups) = groups.upgrade() else { return };
        let last_health = groups.peers.health().clone();
        groups.check_clock(&mut clock);
        let leaderless = groups.groups_needing_failover();
        failover_at.retain(|group, _| leaderless.contains_key(group));
        let has_node_returned = last_health.dead.len() < dead_count;
        dead_count = last_health.dead.len();
        if has_node_returned && !groups.peers.is_overloaded() {
            // The node may complete a majority, so long pauses end.
            failover_at.retain(|_, (_, attempts)| retry_pause(attempts.saturating_sub(1)) == retry_interval);
        }
        for (group, rank) in leaderless {
            let (failover_at, attempts) = failover_at
                .entry(group)
                .or_insert_with(|| (C::now() + retry_interval * rank, 0));
            if *failover_at > C::now() {
                continue;
            }
            *failover_at = C::now() + retry_pause(*attempts);
            *attempts = if groups.peers.is_large_cluster() {
                attempts.saturating_add(1)
            } else {
                0
            };
            let groups = groups.clone();
            drop(C::spawn(async move { groups.fail_over(group).await }));
        }
        let pause = if last_health.is_all_healthy() && !clock.is_skewed() {
            groups.peers.until_next_probes()
        } else {
            Duration::from_millis(LIVENESS_INTERVAL_MS)
        };
        let _ = C::timeout(pause, groups.peers.wait_for_change(&last_health)).await;
    }
}

impl<C: GroupTypes> Groups<C> {
    /// The groups that need a new leader according to a local replica: the leader has failed, or is unfit while a fit voter
    /// exists, or the last election had no winner. Each group maps to the number of retry intervals that this node waits, so that
    /// the nodes of eligible voters with lower ids go first.
    fn groups_needing_failover(&self) -> BTreeMap<GroupId, u32> {
        let health = self.peers.health().clone();
        let mut ranks = BTreeMap::new();
        if health.is_all_healthy() {
            return ranks;
        }
        let is_unfit = self.peers.unfit_to_lead();
        for replica in self.replicas.all() {
            let Some((_, leader, is_elected)) = replica.leader_or_candidate() else {
                continue;
            };
            if is_elected && !health.is_unfit(leader) {
                continue;
            }
            let has_leader_failed = health.is_bad(leader);
            let may_lead = |place| {
                if is_elected && !has_leader_failed {
                    !is_unfit(place)
                } else {
                    !health.is_bad(place)
                }
            };
            let members = replica.members().into_iter();
            let mut eligible: Vec<ReplicaId> = members
                .filter(|(_, place, votes)| votes.is_voter() && may_lead(*place))
                .map(|(id, ..)| id)
                .collect();
            eligible.sort_unstable();
            if let Some(rank) = eligible.iter().position(|id| *id == replica.id()) {
                // Allow time for an election that may still succeed.
                let rank = u32::try_from(rank).unwrap_or(u32::MAX) + u32::from(!is_elected && !has_leader_failed);
                ranks.entry(replica.group()).or_insert(rank);
            }
        }
        ranks
    }

    async fn fail_over(&self, group: GroupId) {
        let health = self.peers.health().clone();
        let Some(replica) = self.replicas.of_group(group).into_iter().next() else {
            return;
        };
        let current_vote = replica.current_vote();
        let voters = replica.members().into_iter().filter(|(_, _, votes)| votes.is_voter());
        let voters: Vec<_> = voters.collect();
        let healthy_voters = voters.iter().filter(|(_, place, _)| !health.is_bad(*place));
        let replies = join_all(healthy_voters.map(|(id, place, _)| self.request_log_end(*id, *place))).await;
        let replies: Vec<_> = replies.into_iter().flatten().collect();
        let (is_unfit, sites) = (self.peers.unfit_to_lead(), self.peers.sites());
        let log_ends: Vec<_> = replies
            .iter()
            .map(|(id, place, last, _)| (*id, *last, (!is_unfit(*place), sites.is_serving(place.node))))
            .collect();
        let votes: Vec<_> = voters.iter().map(|(id, _, votes)| (*id, *votes)).collect();
        let Some(leader) = choose_leader(&votes, &log_ends) else {
            tracing::warn!(%group, "failover failed: the leader is unhealthy and too few voters answer");
            return;
        };
        let is_fit = log_ends.iter().any(|(id, _, (is_fit, _))| *id == leader && *is_fit);
        if !is_fit && replica.leader().is_some_and(|(_, place)| !health.is_bad(place)) {
            // An unfit leader stays until a fit voter has caught up.
            return;
        }
        tracing::info!(%group, %leader, "the leader is unhealthy, asking another replica to lead");
        // A voter that missed the last election still follows the previous leader, which may itself have voted since.
        let is_deposed = |leader: LeaderId| {
            let leader_reply = replies.iter().find(|(id, ..)| *id == leader.node_id);
            let is_bad = |place: &ReplicaPlace| health.is_bad(*place);
            leader == current_vote.leader_id
                || leader_reply.is_some_and(|(_, _, _, vote)| vote.leader_id != leader)
                || voters
                    .iter()
                    .any(|(id, place, _)| *id == leader.node_id && is_bad(place))
        };
        let replies = replies
            .iter()
            .filter(|(_, _, _, vote)| is_deposed(vote.leader_id))
            .copied();
        // Contact the new leader last, after the other voters have released the old leader.
        let (new_leader, other_voters): (Vec<_>, Vec<_>) = replies.partition(|(id, ..)| *id == leader);
        for batch in [other_voters, new_leader] {
            let transfers = batch.into_iter();
            join_all(transfers.map(|(to, place, _, vote)| self.send_transfer(to, place, vote, leader))).await;
        }
    }

    async fn request_log_end(
        &self,
        id: ReplicaId,
        place: ReplicaPlace,
    ) -> Option<(ReplicaId, ReplicaPlace, Option<LogId>, Vote)> {
        let (last, vote, is_doubtful) = self.request_any_log_end(id, place).await?;
        (!is_doubtful).then_some((id, place, last, vote))
    }

    /// Like `request_log_end`, but includes doubtful replicas, and also returns whether the replica is doubtful.
    pub(super) async fn request_any_log_end(
        &self,
        id: ReplicaId,
        place: ReplicaPlace,
    ) -> Option<(Option<LogId>, Vote, bool)> {
        let frame = rpc::write_request(&RequestRow::LogEnd { replica: id }, &[]);
        let timeout = Duration::from_millis(FAILOVER_RETRY_INTERVAL_MS);
        let reply = self.peers.call(place.node, Class::Vote, frame, timeout).await.ok()?;
        let (
            ReplyRow::LogEnd {
                last,
                vote,
                is_doubtful,
            },
            _,
        ) = rpc::read_reply(&reply).ok()?
        else {
            return None;
        };
        Some((last.map(Into::into), vote.into(), is_doubtful))
    }

    async fn send_transfer(&self, to: ReplicaId, place: ReplicaPlace, held_vote: Vote, leader: ReplicaId) {
        let row = RequestRow::Transfer {
            to,
            from: VoteRow::from(&held_vote),
            leader,
        };
        let timeout = Duration::from_millis(FAILOVER_RETRY_INTERVAL_MS);
        // A voter that does not answer follows the old leader until its election timeout. The other voters may still form a
        // majority.
        let frame = rpc::write_request(&row, &[]);
        let _ = self.peers.call(place.node, Class::Vote, frame, timeout).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn log_id_at(term: u64, index: u64) -> Option<LogId> {
        let leader_id = LeaderId {
            term,
            node_id: ReplicaId(1),
        };
        Some(LogId { leader_id, index })
    }

    /// `count` voters with ids from 1.
    fn voters(count: u64) -> Vec<(ReplicaId, Votes)> {
        (1..=count).map(|id| (ReplicaId(id), Votes::BOTH)).collect()
    }

    #[test]
    fn failover_backs_off_after_three_attempts() {
        let pauses = [0, 1, 2, 3, 4, 5, u32::MAX].map(|attempts| retry_pause(attempts).as_millis());
        assert_eq!(pauses, [400, 400, 400, 800, 1_600, 3_200, 3_200]);
    }

    #[test]
    fn failover_picks_the_longest_log_and_needs_a_majority() {
        let (one, two, three) = (ReplicaId(1), ReplicaId(2), ReplicaId(3));
        let (fit, three_voters, five_voters) = (true, voters(3), voters(5));
        assert_eq!(choose_leader(&three_voters, &[(one, log_id_at(1, 9), fit)]), None);
        assert_eq!(
            choose_leader(
                &three_voters,
                &[(one, log_id_at(1, 9), fit), (two, log_id_at(2, 3), fit)]
            ),
            Some(two)
        );
        assert_eq!(
            choose_leader(
                &three_voters,
                &[(three, log_id_at(2, 3), fit), (two, log_id_at(2, 3), fit)]
            ),
            Some(two)
        );
        assert_eq!(
            choose_leader(
                &five_voters,
                &[(one, log_id_at(1, 1), fit), (two, log_id_at(1, 2), fit)]
            ),
            None
        );
        // Joint change from voters one and three to all three voters: no leader can win without both of the old voters.
        let mut growing = three_voters;
        growing[1].1 = Votes { old: false, new: true };
        assert_eq!(
            choose_leader(&growing, &[(one, log_id_at(1, 9), fit), (two, log_id_at(1, 9), fit)]),
            None
        );
        assert_eq!(
            choose_leader(&growing, &[(one, log_id_at(1, 9), fit), (three, log_id_at(1, 8), fit)]),
            Some(one)
        );
    }

    #[test]
    fn voter_with_a_wrong_clock_is_chosen_only_as_last_resort() {
        let (one, two, three) = (ReplicaId(1), ReplicaId(2), voters(3));
        assert_eq!(
            choose_leader(&three, &[(one, log_id_at(2, 3), false), (two, log_id_at(2, 3), true)]),
            Some(two)
        );
        assert_eq!(
            choose_leader(&three, &[(one, log_id_at(2, 3), false), (two, log_id_at(2, 2), true)]),
            Some(one)
        );
    }

    #[test]
    fn failover_prefers_a_fit_voter_among_those_that_can_win() {
        let (one, two, three) = (ReplicaId(1), ReplicaId(2), ReplicaId(3));
        // The unfit leader is ahead, as usual for a leader, but the other voters form a majority.
        let answers = [
            (one, log_id_at(2, 9), false),
            (two, log_id_at(2, 7), true),
            (three, log_id_at(2, 8), true),
        ];
        assert_eq!(choose_leader(&voters(3), &answers), Some(three));
        // With two voters the unfit leader's vote is needed, so the other voter must catch up first.
        let two_voters = voters(2);
        assert_eq!(
            choose_leader(
                &two_voters,
                &[(one, log_id_at(2, 9), false), (two, log_id_at(2, 8), true)]
            ),
            Some(one)
        );
        assert_eq!(
            choose_leader(
                &two_voters,
                &[(one, log_id_at(2, 9), false), (two, log_id_at(2, 9), true)]
            ),
            Some(two)
        );
    }
}
