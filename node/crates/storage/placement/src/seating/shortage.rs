//! Whether the sites can hold what their roles ask of them. This warns an administrator before the roles change; the planner
//! itself waits for shelves and space.

use mail_model::GroupId;

use super::voter_count;
use crate::domains::ShelfLocation;
use crate::free_space::FreeSpaceClass;
use crate::site::SiteRole;
use crate::situation::PlannerInput;

/// What a site lacks for its role.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SiteShortage {
    /// Too few shelves of the active site work, have space and are not drained. Some votes could not move.
    UsableShelves {
        /// The voters of one group.
        needed: usize,
        /// The shelves that could hold them.
        usable: usize,
    },
    /// The active site has fewer shelves than a group has voters, so the group would shrink.
    Voters {
        /// The group's voters now.
        from: usize,
        /// The voters that fit.
        to: usize,
    },
    /// The shelves of the site with this role are too small.
    Space(SiteRole),
}

impl PlannerInput<'_> {
    /// The worst shortage under the roles that the shelves of this input have.
    #[must_use]
    pub fn site_shortage(&self) -> Option<SiteShortage> {
        let active = self.active_site();
        let (mut fewer_voters, mut voter_bytes, mut mail_bytes) = (None, 0_u64, 0_u64);
        let mut must_move = false;
        for (&group, rows) in self.groups {
            let from = voter_count(rows, group);
            let needed = from.min(active.voters_max(group));
            mail_bytes += self.capacity.group_bytes(group);
            voter_bytes += self.capacity.group_bytes(group) * needed as u64;
            let live_rows = || rows.iter().filter(|row| !row.retired);
            if live_rows().all(|row| !row.votes || active.contains(row.place.node)) {
                continue;
            }
            must_move = true;
            let usable = self.shelves_with_role(SiteRole::Active).filter(|location| {
                let has_replica = live_rows().any(|row| row.place.shelf == location.shelf);
                self.shelves.get(&location.shelf).is_some_and(|condition| {
                    !condition.is_unavailable && (has_replica || condition.free_space == FreeSpaceClass::Enough)
                })
            });
            let usable = usable.count();
            if usable < needed {
                return Some(SiteShortage::UsableShelves { needed, usable });
            }
            // A directory of three voters is usual for a site of three nodes.
            if needed < from && (group != GroupId::SYSTEM || needed == 1) {
                fewer_voters = Some(SiteShortage::Voters { from, to: needed });
            }
        }
        let space = [
            (SiteRole::Active, if must_move { voter_bytes } else { 0 }),
            (SiteRole::Standby, mail_bytes),
        ];
        let too_small = space.into_iter().find(|(role, bytes)| self.is_too_small(*role, *bytes));
        too_small.map(|(role, _)| SiteShortage::Space(role)).or(fewer_voters)
    }

    /// The shelves with this role that are not drained.
    fn shelves_with_role(&self, role: SiteRole) -> impl Iterator<Item = &ShelfLocation> {
        self.sites.iter().filter(move |location| {
            let condition = self.shelves.get(&location.shelf);
            location.role() == role && condition.is_some_and(|condition| condition.drain.is_none())
        })
    }

    /// False for a site that has no shelves yet, or one that is not measured.
    fn is_too_small(&self, role: SiteRole, mail_bytes: u64) -> bool {
        let measured = &self.capacity.usage.shelves;
        let sizes = self
            .shelves_with_role(role)
            .map(|location| measured.get(&location.shelf).map(|usage| usage.mail_bytes_max));
        let total: Option<u64> = sizes.sum();
        self.shelves_with_role(role).next().is_some() && total.is_some_and(|total| total < mail_bytes)
    }
}
