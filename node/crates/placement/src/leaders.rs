//! Chooses a group's preferred leader. The group number indexes the sorted voter locations, and an unfit voter is skipped in
//! favour of the next voter. All nodes therefore agree without communicating, and the planner can predict how a move affects
//! leaders.

use mail_model::GroupId;

use crate::assignment::ReplicaPlace;

/// The preferred leader of a group, or `None` if no voter is fit.
#[must_use]
pub fn leader_of<T: Copy + Ord>(
    group: GroupId,
    mut voters: Vec<(ReplicaPlace, T)>,
    is_unfit: impl Fn(ReplicaPlace) -> bool,
) -> Option<T> {
    voters.sort_unstable();
    let first = group.0 as usize % voters.len().max(1);
    let (head, tail) = voters.split_at(first);
    let rotated = tail.iter().chain(head);
    rotated
        .into_iter()
        .find(|(place, _)| !is_unfit(*place))
        .map(|(_, id)| *id)
}

/// Orders a group's members for archiving: the voters after the usual leader, then that leader, then the learners. Members for
/// which `is_unavailable` returns true come last. Each member's flag says whether it votes.
pub fn archivers_of<T: Copy + Ord>(
    group: GroupId,
    mut members: Vec<(ReplicaPlace, T, bool)>,
    is_unavailable: impl Fn(ReplicaPlace) -> bool,
) -> Vec<T> {
    members.sort_unstable_by_key(|(place, id, votes)| (!votes, *place, *id));
    let voters = members.iter().filter(|(_, _, votes)| *votes).count();
    members[..voters].rotate_left((group.0 as usize + 1) % voters.max(1));
    members.sort_by_key(|(place, ..)| is_unavailable(*place));
    members.into_iter().map(|(_, id, _)| id).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use mail_model::{NodeId, ReplicaId, ShelfId};

    use super::*;

    #[test]
    fn archive_order_is_followers_then_leader_then_unavailable_members() {
        let place = |number: u8| ReplicaPlace {
            node: NodeId([number; 16]),
            shelf: ShelfId([number; 16]),
        };
        let members = [3, 0, 1, 2].map(|number| (place(number), number, number > 0));
        let voters = [1, 2, 3].map(|number| (place(number), number));
        assert_eq!(leader_of(GroupId(1), voters.into(), |_| false), Some(2));
        assert_eq!(archivers_of(GroupId(1), members.into(), |_| false), [3, 1, 2, 0]);
        assert_eq!(
            archivers_of(GroupId(1), members.into(), |at| at == place(3)),
            [1, 2, 0, 3]
        );
    }

    #[test]
    fn leaders_are_spread_evenly_and_skip_unfit_voters() {
        let place_on = |number: u8| ReplicaPlace {
            node: NodeId([number; 16]),
            shelf: ShelfId([number; 16]),
        };
        let shares = |unfit: Option<u8>| {
            let mut shares = BTreeMap::new();
            for group in 0..12 {
                // The result does not depend on the replica ids.
                let voters = [2, 0, 1].map(|node| (place_on(node), ReplicaId(u64::from(node) * 7 % 5)));
                let is_unfit = |place| unfit.is_some_and(|node| place == place_on(node));
                *shares
                    .entry(leader_of(GroupId(group), voters.to_vec(), is_unfit))
                    .or_insert(0) += 1;
            }
            shares.into_values().collect::<Vec<_>>()
        };
        assert_eq!((shares(None), shares(Some(1))), (vec![4, 4, 4], vec![4, 8]));
        assert_eq!(leader_of(GroupId(1), vec![(place_on(1), ReplicaId(1))], |_| true), None);
    }
}
