//! Chooses a group's preferred leader. The group number indexes the sorted voter locations, and an unfit voter is skipped in
//! favour of the next voter. All nodes therefore agree without communicating, and the planner can predict how a move affects
//! leaders. Voters on nodes that do not serve, at a standby or storage-only, come after all others.

use mail_model::GroupId;

use crate::assignment::ReplicaPlace;

/// Sorts a group's voters in the order in which they should lead.
fn sort_for_leading<T: Ord>(
    group: GroupId,
    voters: &mut [(ReplicaPlace, T)],
    is_serving: impl Fn(ReplicaPlace) -> bool,
) {
    voters.sort_unstable();
    voters.sort_by_key(|(place, _)| !is_serving(*place));
    let serving_count = voters.partition_point(|(place, _)| is_serving(*place));
    let (serving, others) = voters.split_at_mut(serving_count);
    for part in [serving, others] {
        let first = group.0 as usize % part.len().max(1);
        part.rotate_left(first);
    }
}

/// The preferred leader of a group, or `None` if no voter is fit.
#[must_use]
pub fn leader_of<T: Copy + Ord>(
    group: GroupId,
    mut voters: Vec<(ReplicaPlace, T)>,
    is_unfit: impl Fn(ReplicaPlace) -> bool,
    is_serving: impl Fn(ReplicaPlace) -> bool,
) -> Option<T> {
    sort_for_leading(group, &mut voters, is_serving);
    voters.iter().find(|(place, _)| !is_unfit(*place)).map(|(_, id)| *id)
}

/// Orders a group's members for archiving: the voters after the usual leader, then that leader, then the learners. Members that do
/// not serve come after those that do, and unavailable members come last. Each member's flag says whether it votes.
pub fn archivers_of<T: Copy + Ord>(
    group: GroupId,
    mut members: Vec<(ReplicaPlace, T, bool)>,
    is_unavailable: impl Fn(ReplicaPlace) -> bool,
    is_serving: impl Fn(ReplicaPlace) -> bool,
) -> Vec<T> {
    members.sort_unstable_by_key(|(place, id, votes)| (!votes, *place, *id));
    let voters = members.iter().filter(|(_, _, votes)| *votes).count();
    let mut order: Vec<(ReplicaPlace, T)> = members.into_iter().map(|(place, id, _)| (place, id)).collect();
    sort_for_leading(group, &mut order[..voters], &is_serving);
    order[..voters].rotate_left(voters.min(1));
    order.sort_by_key(|(place, _)| (is_unavailable(*place), !is_serving(*place)));
    order.into_iter().map(|(_, id)| id).collect()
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
        assert_eq!(leader_of(GroupId(1), voters.into(), |_| false, |_| true), Some(2));
        assert_eq!(
            archivers_of(GroupId(1), members.into(), |_| false, |_| true),
            [3, 1, 2, 0]
        );
        assert_eq!(
            archivers_of(GroupId(1), members.into(), |at| at == place(3), |_| true),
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
                    .entry(leader_of(GroupId(group), voters.to_vec(), is_unfit, |_| true))
                    .or_insert(0) += 1;
            }
            shares.into_values().collect::<Vec<_>>()
        };
        assert_eq!((shares(None), shares(Some(1))), (vec![4, 4, 4], vec![4, 8]));
        assert_eq!(
            leader_of(GroupId(1), vec![(place_on(1), ReplicaId(1))], |_| true, |_| true),
            None
        );
    }

    #[test]
    fn storage_only_voter_leads_and_archives_only_if_no_other_can() {
        let place = |number: u8| ReplicaPlace {
            node: NodeId([number; 16]),
            shelf: ShelfId([number; 16]),
        };
        let is_serving = |at: ReplicaPlace| at != place(2);
        let voters = [1, 2, 3].map(|number| (place(number), number));
        let leaders = [0, 1, 2, 3].map(|group| leader_of(GroupId(group), voters.to_vec(), |_| false, is_serving));
        assert_eq!(leaders, [1, 3, 1, 3].map(Some));
        assert_eq!(
            leader_of(GroupId(0), voters.to_vec(), |at| at == place(1), is_serving),
            Some(3)
        );
        assert_eq!(leader_of(GroupId(0), voters.to_vec(), is_serving, is_serving), Some(2));
        let members = voters.map(|(at, number)| (at, number, true));
        assert_eq!(
            archivers_of(GroupId(0), members.to_vec(), |_| false, is_serving),
            [3, 1, 2]
        );
    }
}
