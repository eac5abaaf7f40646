//! Says what the planner would do, before an administrator changes anything.

use mail_model::{GroupId, ShelfId};

use crate::assignment::{Assignment, Groups};
use crate::scene::{Loads, Scene, Use, Why};
use crate::situation::Situation;

/// What a drain would do with the replicas of a shelf.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DrainForecast {
    /// Groups whose replica no other shelf can take.
    pub stuck: Vec<GroupId>,
}

impl Situation<'_> {
    /// What a drain of `shelf` would do, once the replicas that move now have arrived.
    #[must_use]
    pub fn forecast_drain(&self, shelf: ShelfId) -> DrainForecast {
        let uses = self
            .shelves
            .iter()
            .map(|(id, condition)| match condition.present_use() {
                // A probation ends by itself, and the drain waits for that.
                Use::OnProbation => (*id, Use::Open),
                other => (*id, other),
            });
        let groups: Groups = self
            .groups
            .iter()
            .map(|(group, rows)| (*group, arrived(rows)))
            .collect();
        let scene = Scene {
            spots: self.spots,
            groups: &groups,
            uses: &uses.collect(),
        };
        let (mut forecast, loads) = (DrainForecast::default(), Loads::of(&groups));
        for row in groups.values().flatten().filter(|row| row.place.shelf == shelf) {
            if scene.place_for(row, Why::Drained, &loads).is_none() {
                forecast.stuck.push(row.group);
            }
        }
        forecast
    }
}

/// The replicas that a group has once its successors have arrived.
fn arrived(rows: &[Assignment]) -> Vec<Assignment> {
    let live = || rows.iter().filter(|row| !row.retired);
    let stays = |row: &&Assignment| live().all(|other| other.succeeds != Some(row.replica));
    live().filter(stays).copied().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{World, away, shelf_id};

    #[test]
    fn a_shelf_that_is_away_is_no_place_to_drain_to() {
        let world = World::of(&[4]);
        let drained = shelf_id(0, 0);
        assert_eq!(world.situation(&[]).forecast_drain(drained), DrainForecast::default());
        let forecast = world.situation(&[(shelf_id(0, 1), away())]).forecast_drain(drained);
        let need_it = &world.on(drained) - &world.on(shelf_id(0, 1));
        assert!(!need_it.is_empty());
        assert_eq!(forecast.stuck, Vec::from_iter(need_it));
    }
}
