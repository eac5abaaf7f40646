//! Compares the replicas of a group at one log entry (DESIGN D14).
//!
//! Invariant: a comparison stays at one entry until every member has finished its digest, however long that takes. A new entry
//! would restart all digests.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures::future::join_all;
use mail_model::{GroupId, LogIndex, ReplicaId};
use placement::Members;

use super::Groups;
use crate::limits::{ATTEMPT_TIMEOUT_MS, DIGEST_TIMEOUT_MS};
use crate::raft::digest::Digest;
use crate::replicas::{MemberList, Replica};
use crate::rpc::{self, ReplyRow, RequestRow};
use crate::transport::Class;
use crate::types::{CommandKind, GroupTypes, ReplicaPlace};

/// The state digests that a group's replicas reported at one entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Comparison {
    /// The entry.
    pub index: LogIndex,
    /// The digests of the replicas that answered.
    pub digests: BTreeMap<ReplicaId, Digest>,
    /// Replicas that are still computing their digest. The next comparison resumes with them.
    pub in_progress: BTreeSet<ReplicaId>,
    /// All members, whether or not they answered.
    pub members: Members,
}

impl Comparison {
    /// Whether no digest is still being computed.
    #[must_use]
    pub fn is_finished(&self) -> bool {
        self.in_progress.is_empty()
    }

    /// Whether all digests are of the same level. Digests of different levels cannot show whether the rows are equal.
    #[must_use]
    pub fn is_comparable(&self) -> bool {
        let mut levels = self.digests.values().map(|digest| digest.level);
        let first = levels.next();
        levels.all(|level| Some(level) == first)
    }

    /// Whether all digests are equal.
    #[must_use]
    pub fn is_equal(&self) -> bool {
        let mut digests = self.digests.values();
        let first = digests.next();
        digests.all(|digest| Some(digest) == first)
    }

    /// The replicas that differ from the majority of voters. Returns `None` if no majority agrees or the digests are not
    /// comparable. Learners do not count towards the majority, because they copied their state from another replica.
    #[must_use]
    pub fn divergent_replicas(&self) -> Option<Vec<(ReplicaId, ReplicaPlace)>> {
        if !self.is_comparable() {
            return None;
        }
        let voters = self.members.iter().filter(|(_, (_, votes))| *votes).map(|(id, _)| id);
        let mut counts: BTreeMap<Digest, usize> = BTreeMap::new();
        for digest in voters.clone().filter_map(|id| self.digests.get(id)) {
            *counts.entry(*digest).or_default() += 1;
        }
        let (majority_digest, _) = counts
            .into_iter()
            .find(|(_, count)| count * 2 > voters.clone().count())?;
        let is_divergent = |id: &ReplicaId| self.digests.get(id).is_some_and(|digest| *digest != majority_digest);
        let divergent = self.members.iter().filter(|(id, _)| is_divergent(id));
        Some(divergent.map(|(id, (place, _))| (*id, *place)).collect())
    }
}

fn members_in(member_list: &MemberList) -> Members {
    let members = member_list.iter();
    members
        .map(|(id, place, votes)| (*id, (*place, votes.is_voter())))
        .collect()
}

impl<C: GroupTypes> Groups<C> {
    /// Compares the replicas of a group. Returns `None` if this node does not lead it.
    ///
    /// # Errors
    /// The group did not accept the comparison entry.
    pub(crate) async fn compare(&self, group: GroupId) -> Result<Option<Comparison>, String> {
        match self.replicas.leader_of(group) {
            Some(leader) => self.compare_members(&leader).await.map(Some),
            None => Ok(None),
        }
    }

    /// Resumes the running comparison if the members are unchanged, or starts a new one.
    pub(super) async fn compare_members(&self, leader: &Replica<C>) -> Result<Comparison, String> {
        let member_list = leader.members();
        let members = members_in(&member_list);
        let running_comparison = leader.running_comparison().clone();
        let index = match running_comparison.filter(|(_, compared_roster)| members_in(compared_roster) == members) {
            Some((index, _)) => index,
            None => {
                let check = self.requests.internal_command(leader.group(), CommandKind::Check);
                leader.append_check(check).await?
            }
        };
        let requests = members.iter();
        let requests =
            requests.map(|(id, (place, _))| async move { Some((*id, self.request_digest(*id, *place, index).await?)) });
        let answers: Vec<_> = join_all(requests).await.into_iter().flatten().collect();
        let digests = answers.iter().filter_map(|(id, digest)| Some((*id, (*digest)?)));
        let pending = answers.iter().filter(|(_, digest)| digest.is_none()).map(|(id, _)| *id);
        let comparison = Comparison {
            index,
            digests: digests.collect(),
            in_progress: pending.collect(),
            members,
        };
        *leader.running_comparison() = (!comparison.is_finished()).then_some((index, member_list));
        Ok(comparison)
    }

    /// Returns `None` if the replica does not answer, and `Some(None)` if it is still computing.
    async fn request_digest(&self, replica: ReplicaId, place: ReplicaPlace, index: LogIndex) -> Option<Option<Digest>> {
        if self.peers.health().is_bad(place) {
            return None;
        }
        let frame = rpc::write_request(&RequestRow::Digest { replica, index }, &[]);
        let timeout = Duration::from_millis(DIGEST_TIMEOUT_MS + ATTEMPT_TIMEOUT_MS);
        let reply = self.peers.call_place(place, Class::Log, frame, timeout).await;
        match rpc::read_reply(&reply.ok()?) {
            Ok((ReplyRow::Digest { digest: hash, level }, _)) => Some(Some(Digest { level, hash })),
            Ok((ReplyRow::DigestInProgress, _)) => Some(None),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use mail_model::{Level, NodeId, ShelfId};

    use super::*;

    fn digest(byte: u8) -> Digest {
        Digest {
            level: Level::FIRST,
            hash: [byte; 32],
        }
    }

    /// A group of three voters and a learner, with each replica's digest, or `None` if it does not answer.
    fn comparison(digests: &[Option<u8>]) -> Comparison {
        let digests = (1..).map(ReplicaId).zip(digests);
        let place = ReplicaPlace {
            node: NodeId([1; 16]),
            shelf: ShelfId([1; 16]),
        };
        Comparison {
            index: LogIndex(1),
            digests: digests
                .filter_map(|(replica, byte)| Some((replica, digest((*byte)?))))
                .collect(),
            in_progress: BTreeSet::new(),
            members: (1..=4).map(|id| (ReplicaId(id), (place, id <= 3))).collect(),
        }
    }

    #[test]
    fn digests_of_different_levels_are_not_divergent() {
        let mut compared = comparison(&[Some(7), Some(7), Some(9)]);
        assert!(compared.is_comparable());
        for other in [ReplicaId(3), ReplicaId(2)] {
            compared
                .digests
                .entry(other)
                .and_modify(|digest| digest.level = Level(1));
            assert!(!compared.is_comparable() && !compared.is_equal());
            assert_eq!(compared.divergent_replicas(), None);
        }
    }

    #[test]
    fn replicas_that_differ_from_the_voter_majority_are_divergent() {
        let divergent = |digests: &[Option<u8>]| {
            let divergent = comparison(digests).divergent_replicas()?;
            Some(divergent.into_iter().map(|(id, _)| id.0).collect::<Vec<_>>())
        };
        assert_eq!(divergent(&[Some(7), Some(7), Some(7)]), Some(Vec::new()));
        assert_eq!(divergent(&[Some(7), Some(9), Some(7)]), Some(vec![2]));
        assert_eq!(divergent(&[Some(7), Some(8), Some(9)]), None);
        let without_majority = divergent(&[Some(7), Some(9), None]);
        assert_eq!(without_majority, None, "either of the two may be right");
        let with_learner = divergent(&[Some(7), Some(9), None, Some(7)]);
        assert_eq!(with_learner, None, "the fourth has its state from the first");
        assert!(comparison(&[Some(7), Some(7)]).is_equal() && !comparison(&[Some(7), Some(8)]).is_equal());
    }
}
