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
