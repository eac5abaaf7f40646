//! The quorum of a group, including during membership changes.

/// Whether a replica is a voter in the old and in the new configuration of its group. The two differ only during a membership
/// change, when a quorum needs a majority of both (joint consensus, Raft paper section 6).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Votes {
    /// The replica is a voter in the old configuration.
    pub old: bool,
    /// The replica is a voter in the new configuration.
    pub new: bool,
}

impl Votes {
    /// A learner.
    pub const NONE: Self = Self { old: false, new: false };
    /// A voter in both configurations.
    pub const BOTH: Self = Self { old: true, new: true };

    /// Whether it is a voter in either configuration.
    #[must_use]
    pub fn is_voter(self) -> bool {
        self.old || self.new
    }
}

/// Whether the members whose flag is true form a quorum. `members` lists the whole group.
pub fn is_majority(members: impl IntoIterator<Item = (Votes, bool)>) -> bool {
    // Yes votes minus no votes, in the old and in the new configuration.
    let mut margins = [0_isize; 2];
    for (votes, agrees) in members {
        let weight = if agrees { 1 } else { -1 };
        for (margin, has_vote) in margins.iter_mut().zip([votes.old, votes.new]) {
            *margin += if has_vote { weight } else { 0 };
        }
    }
    margins.iter().all(|margin| *margin > 0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quorum_is_a_majority_of_voters_and_ignores_learners() {
        let has_quorum = |yes_votes: usize, voters: usize| {
            let voters = (0..voters).map(move |voter| (Votes::BOTH, voter < yes_votes));
            is_majority(voters.chain([(Votes::NONE, true), (Votes::NONE, false)]))
        };
        assert!(has_quorum(2, 3) && has_quorum(1, 1) && has_quorum(3, 4) && has_quorum(3, 5));
        assert!(!has_quorum(1, 3) && !has_quorum(0, 1) && !has_quorum(2, 4) && !has_quorum(2, 5) && !has_quorum(0, 0));
    }

    #[test]
    fn joint_consensus_needs_both_majorities() {
        let new = Votes { old: false, new: true };
        // Growing from two voters to three: both old voters are needed.
        let members = |first, second, third| [(Votes::BOTH, first), (Votes::BOTH, second), (new, third)];
        assert!(is_majority(members(true, true, false)));
        assert!(!is_majority(members(true, false, true)));
    }
}
