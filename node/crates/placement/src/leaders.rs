//! Which voter should lead a group. The group's number picks one of the sorted places of its voters, or the next one if that is
//! unfit. So all nodes agree without asking each other, and the planner knows what a move does to the leaders.

use mail_model::GroupId;

use crate::assignment::ReplicaPlace;

/// The voter that is to lead a group; `None` when none is fit.
#[must_use]
pub fn leader_of<T: Copy + Ord>(
    group: GroupId,
    mut voters: Vec<(ReplicaPlace, T)>,
    unfit: impl Fn(ReplicaPlace) -> bool,
) -> Option<T> {
    voters.sort_unstable();
    let first = group.0 as usize % voters.len().max(1);
    let (before, after) = voters.split_at(first);
    let around = after.iter().chain(before);
    around.into_iter().find(|(place, _)| !unfit(*place)).map(|(_, id)| *id)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use mail_model::{NodeId, ReplicaId, ShelfId};

    use super::*;

    #[test]
    fn each_place_gets_its_share_and_what_an_unfit_one_had_goes_to_the_others() {
        let at = |number: u8| ReplicaPlace {
            node: NodeId([number; 16]),
            shelf: ShelfId([number; 16]),
        };
        let shares = |unfit: Option<u8>| {
            let mut shares = BTreeMap::new();
            for group in 0..12 {
                // Whatever the ids of the replicas are.
                let voters = [2, 0, 1].map(|node| (at(node), ReplicaId(u64::from(node) * 7 % 5)));
                let is_unfit = |place| unfit.is_some_and(|node| place == at(node));
                *shares
                    .entry(leader_of(GroupId(group), voters.to_vec(), is_unfit))
                    .or_insert(0) += 1;
            }
            shares.into_values().collect::<Vec<_>>()
        };
        assert_eq!((shares(None), shares(Some(1))), (vec![4, 4, 4], vec![4, 8]));
        assert_eq!(leader_of(GroupId(1), vec![(at(1), ReplicaId(1))], |_| true), None);
    }
}
