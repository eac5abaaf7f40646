//! Says when the planner will replace the voters that are lost or unreachable, for the status of the cluster. Decides nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use mail_model::{GroupId, ShelfId};

use crate::forecast::groups_after_moves;
use crate::planner::{Planner, has_too_many_losses};
use crate::required_moves::{Loads, MoveReason, PlacementView};
use crate::situation::PlannerInput;

/// When a missing replica gets a successor, if the shelves stay as they are.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Outlook {
    /// After this time. With zero, as soon as the planner's limits on concurrent moves allow.
    After(Duration),
    /// Once fewer losses are recent (DESIGN D8).
    TooManyLosses,
    /// Never, because no shelf can take it.
    NoShelf,
}

/// The groups of the missing replicas, by their shelves and outlooks.
pub type Outlooks = BTreeMap<(ShelfId, Outlook), BTreeSet<GroupId>>;

impl Planner {
    /// The outlooks of the missing voters that have no successor yet. The arguments are as for [`Self::plan`].
    #[must_use]
    pub fn outlooks(&self, input: &PlannerInput<'_>, now: Duration, wall_ms: u64) -> Outlooks {
        let mut outlooks = Outlooks::new();
        let missing = Vec::from_iter(input.missing_replicas(input.groups).filter(|(row, _)| row.votes));
        if missing.is_empty() {
            return outlooks;
        }
        let (uses, groups) = (
            input.expected_uses(&self.recently_full()),
            groups_after_moves(input.groups),
        );
        let view = PlacementView::new(input.sites, &groups, &uses, input.capacity);
        let (mut loads, is_stopped) = (Loads::of(&view), has_too_many_losses(input, wall_ms));
        for (row, mut reason) in missing {
            let is_drained = input
                .shelves
                .get(&row.place.shelf)
                .is_some_and(|shelf| shelf.drain.is_some());
            if reason == MoveReason::Away && is_drained {
                reason = MoveReason::Drained;
            }
            let target = view.choose_target(&row, reason, &loads);
            let outlook = match target.filter(|to| view.may_move(&row, *to, reason)) {
                None => Outlook::NoShelf,
                Some(to) => {
                    loads.add(input.capacity, to, row.group, true);
                    match reason {
                        _ if is_stopped => Outlook::TooManyLosses,
                        MoveReason::Away => Outlook::After(self.time_until_replacement(row.place.shelf, now)),
                        _ => Outlook::After(Duration::ZERO),
                    }
                }
            };
            outlooks
                .entry((row.place.shelf, outlook))
                .or_default()
                .insert(row.group);
        }
        outlooks
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{World, shelf_id, unavailable};

    const REPLACE_DELAY: Duration = Duration::from_secs(900);
    const WALL_MS: u64 = 1_800_000_000_000;

    #[test]
    fn outlook_of_an_unreachable_shelf_agrees_with_the_later_plans() {
        let (shelf, elapsed) = (shelf_id(0, 0), Duration::from_secs(100));
        for (shelves, outlook) in [
            ([2, 2, 2], Outlook::After(REPLACE_DELAY - elapsed)),
            ([1, 1, 1], Outlook::NoShelf),
        ] {
            let world = World::with_shelves(&shelves);
            let mut planner = Planner::new(REPLACE_DELAY, Duration::ZERO);
            assert_eq!(
                planner.outlooks(&world.planner_input(&[]), elapsed, WALL_MS),
                Outlooks::new()
            );
            let input = world.planner_input(&[(shelf, unavailable())]);
            assert_eq!(planner.plan(&input, Duration::ZERO, WALL_MS).moves, []);
            let expected = Outlooks::from([((shelf, outlook), world.groups_on(shelf))]);
            assert_eq!(planner.outlooks(&input, elapsed, WALL_MS), expected);
            let moves = planner.plan(&input, REPLACE_DELAY, WALL_MS).moves;
            assert_eq!(moves.is_empty(), outlook == Outlook::NoShelf);
        }
    }

    #[test]
    fn drained_shelf_gets_no_time_to_return() {
        let (world, shelf) = (World::with_shelves(&[2, 2, 2]), shelf_id(0, 0));
        let mut condition = unavailable();
        condition.drain = Some(crate::Drain::Safely);
        let input = world.planner_input(&[(shelf, condition)]);
        let mut planner = Planner::new(REPLACE_DELAY, Duration::ZERO);
        let expected = Outlooks::from([((shelf, Outlook::After(Duration::ZERO)), world.groups_on(shelf))]);
        assert_eq!(planner.outlooks(&input, Duration::ZERO, WALL_MS), expected);
        assert!(!planner.plan(&input, Duration::ZERO, WALL_MS).moves.is_empty());
    }

    #[test]
    fn lost_replicas_wait_while_many_losses_are_recent() {
        for (lost_ms, outlook) in [
            (WALL_MS - 1, Outlook::TooManyLosses),
            (WALL_MS - 3_600_000, Outlook::After(Duration::ZERO)),
        ] {
            let (mut world, mut expected) = (World::with_shelves(&[1, 1, 1]), Outlooks::new());
            for node in [1, 2] {
                let (group, shelf) = (GroupId(node.into()), shelf_id(node, 0));
                let mut rows = world.groups.get_mut(&group).unwrap().iter_mut();
                let lost = rows.find(|row| row.place.shelf == shelf).unwrap();
                (lost.retired, lost.lost_ms) = (true, Some(lost_ms));
                expected.insert((shelf, outlook), [group].into());
            }
            let planner = Planner::new(REPLACE_DELAY, Duration::ZERO);
            assert_eq!(
                planner.outlooks(&world.planner_input(&[]), Duration::ZERO, WALL_MS),
                expected
            );
        }
    }
}
