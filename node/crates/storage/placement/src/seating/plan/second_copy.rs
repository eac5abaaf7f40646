//! Gives a promoted group a second copy while it waits for the shelves of two more voters.

use mail_model::GroupId;

use super::Shelves;
use crate::assignment::{Assignment, Stage};
use crate::domains::SharedDomains;
use crate::free_space::FreeSpaceClass;
use crate::limits::INCOMING_PER_SHELF_MAX;
use crate::seating::SeatStep;
use crate::succession::seat_holders;

impl Shelves<'_> {
    /// Corrects the `steps` of a group that should have several voters. While it has one voter and no copy at a standby, it
    /// keeps its best learner, or gets one on any shelf that is in use.
    pub(super) fn keep_second_copy(&mut self, group: GroupId, rows: &[Assignment], steps: &mut Vec<SeatStep>) {
        let voters = Vec::from_iter(seat_holders(rows, group).filter(|row| row.votes));
        let [voter] = voters[..] else { return };
        let others = || rows.iter().filter(|row| !row.retired && row.replica != voter.replica);
        let has_standby_copy = others().any(|row| !self.is_active(row) && row.stage == Stage::Member);
        if has_standby_copy || !self.is_active(voter) || rows.iter().any(|row| row.vote_change.is_some()) {
            return;
        }
        let is_running = |row: &Assignment| self.shelf_if_running(row).is_some();
        let best = others().filter(|row| self.is_active(row)).max_by_key(|row| {
            let stays = !steps.contains(&SeatStep::Drop(row.replica));
            (is_running(row), row.stage, stays)
        });
        if let Some(best) = best {
            steps.retain(|step| *step != SeatStep::Drop(best.replica));
        }
        if steps.is_empty() && !others().any(is_running) {
            steps.extend(self.add_second_copy(voter, rows));
        }
    }

    fn add_second_copy(&mut self, voter: &Assignment, rows: &[Assignment]) -> Option<SeatStep> {
        let first = self.shelf_if_running(voter)?.site;
        let candidates = self.by_id.values().filter(|shelf| {
            shelf.site.is_active()
                && !shelf.condition.is_unavailable
                && shelf.condition.drain.is_none()
                && shelf.condition.free_space == FreeSpaceClass::Enough
                && rows
                    .iter()
                    .all(|row| row.retired || row.place.shelf != shelf.site.shelf)
        });
        let best = candidates.min_by_key(|shelf| {
            let shared = SharedDomains::of(shelf.site, std::iter::once(first));
            let is_outside_class = !self.capacity.allows(voter.group, shelf.site.shelf);
            (shared, is_outside_class, !shelf.is_healthy(), shelf.price(1))
        })?;
        if best.incoming >= INCOMING_PER_SHELF_MAX {
            return None;
        }
        let place = best.site.place();
        self.add_replica(place.shelf, Stage::Planned);
        Some(SeatStep::Add(place))
    }
}
