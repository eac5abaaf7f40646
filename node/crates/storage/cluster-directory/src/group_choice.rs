//! Chooses the mail group for an account. `apply` calls this, so its results may change only with a new level.
//!
//! Groups take turns in proportion to their free space. The choice does not wait for the next measurement, so a large import spreads
//! although its accounts are still empty.

use std::iter::repeat_n;

use mail_model::GroupId;

/// An open mail group.
pub(crate) struct Candidate<'a> {
    pub(crate) id: GroupId,
    pub(crate) accounts: u64,
    pub(crate) class: Option<&'a str>,
    /// See [`placement::GroupUsage::free_tenths`]. A group that is not measured yet counts like the one with the most space.
    pub(crate) free_tenths: Option<u8>,
}

/// 2^64 divided by the golden ratio. Its multiples spread evenly, even if only every n-th one is used, as when the new accounts of
/// several classes alternate.
const GOLDEN_STEP: u64 = 0x9E37_79B9_7F4A_7C15;

/// The best group for an account of `class`. Space comes before class, and a group without a class before one of another class.
/// `turn` is a counter of accounts. Among groups with equal space, the one with the fewest accounts wins, then the lowest.
pub(crate) fn choose(groups: &[Candidate<'_>], class: Option<&str>, turn: u64) -> Option<GroupId> {
    let most_tenths = groups.iter().filter_map(|group| group.free_tenths).max().unwrap_or(0);
    let tenths = |group: &Candidate<'_>| group.free_tenths.unwrap_or(most_tenths);
    let rank = |group: &Candidate<'_>| (tenths(group) == 0, group.class != class, group.class.is_some());
    let best_rank = groups.iter().map(rank).min()?;
    let best = || groups.iter().filter(|group| rank(group) == best_rank);
    // A group has one slot for each free tenth.
    let slots = Vec::from_iter(best().flat_map(|group| repeat_n(tenths(group), tenths(group).max(1).into())));
    let slot = (u128::from(turn.wrapping_mul(GOLDEN_STEP)) * slots.len() as u128) >> 64;
    let equals = best().filter(|group| tenths(group) == slots[slot as usize]);
    equals
        .min_by_key(|group| (group.accounts, group.id))
        .map(|group| group.id)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// How many of `count` new accounts each group gets, given its accounts and its free tenths. The counter advances by `step`.
    fn spread<const N: usize>(groups: [(u64, Option<u8>); N], count: u64, step: u64) -> [u64; N] {
        let candidates = (0..).zip(groups).map(|(id, (accounts, free_tenths))| Candidate {
            id: GroupId(id),
            accounts,
            class: None,
            free_tenths,
        });
        let (mut candidates, mut added) = (Vec::from_iter(candidates), [0; N]);
        for turn in 0..count {
            let index = choose(&candidates, None, turn * step).unwrap().0 as usize;
            candidates[index].accounts += 1;
            added[index] += 1;
        }
        added
    }

    #[test]
    fn a_little_more_space_attracts_only_a_few_more_accounts() {
        let mut groups = [(1_000, Some(5)); 16];
        groups[0].1 = Some(6);
        let [first, others @ ..] = spread(groups, 405, 1);
        assert!(first.abs_diff(30) <= 1 && others.iter().all(|added| added.abs_diff(25) <= 1));
    }

    #[test]
    fn accounts_follow_the_space_whatever_the_groups_have_and_however_classes_alternate() {
        for step in [1, 2, 3, 7] {
            let groups = [(9_000, Some(8)), (0, Some(5)), (10, Some(1)), (0, Some(0))];
            let added = spread(groups, 1_400, step);
            let is_close = |(added, share): (&u64, u64)| added.abs_diff(share) <= share / 20;
            assert!(added.iter().zip([800, 500, 100, 0]).all(is_close), "{added:?}");
        }
    }

    #[test]
    fn without_a_difference_in_space_the_fewest_accounts_win() {
        for tenths in [None, Some(0), Some(7)] {
            assert_eq!(spread([(5, tenths), (3, None), (4, tenths)], 4, 1), [1, 2, 1]);
        }
    }
}
