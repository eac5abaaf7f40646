//! A group as one of its replicas sees it: how safe each shelf would be for that replica, and whether the sites allow it there.

use mail_model::ShelfId;

use crate::assignment::{Assignment, Stage};
use crate::domains::{SharedDomains, ShelfLocation};
use crate::required_moves::PlacementView;
use crate::site::SiteRole;
use crate::site_rule::{SeatKind, SiteRule};

/// The failure domains that a replica shares with the rest of its group. Lower is safer, and voters are compared first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Risk {
    /// The domains shared with other voters, if the replica is a voter. They determine which failures the group survives.
    pub(crate) voters: SharedDomains,
    /// The domains shared with all other replicas, including learners. Sites do not count: a learner belongs on any free node.
    all_replicas: SharedDomains,
}

/// The shelves of the other replicas of a group, as one replica sees them.
pub(crate) struct Neighbours<'a> {
    /// The shelves of the running replicas. The flag says that both replicas vote.
    running: Vec<(&'a ShelfLocation, bool)>,
    /// In a stretched cluster, the shelves of the other voters. A lost voter keeps its place at its site.
    voters: Vec<&'a ShelfLocation>,
    voter_count: usize,
    /// The replica's own shelf, unless that was removed.
    own: Option<&'a ShelfLocation>,
    own_role: SiteRole,
    votes: bool,
    rule: SiteRule,
    /// Whether all voters belong at one site, so that sharing it is no risk.
    has_primary: bool,
}

impl<'a> PlacementView<'a> {
    /// The neighbours of `assignment`, in a group that has these `rows`.
    pub(crate) fn neighbours(&self, rows: &[Assignment], assignment: &Assignment) -> Neighbours<'a> {
        let others = || rows.iter().filter(|row| row.replica != assignment.replica);
        let running = others()
            .filter(|row| !row.retired)
            .filter_map(|row| Some((self.location(row.place.shelf)?, row.votes && assignment.votes)));
        let has_seat = |row: &Assignment| !row.retired || row.stage == Stage::Member;
        let is_replaced = |row: &Assignment| {
            let mut successors = rows.iter().filter(|other| other.succeeds == Some(row.replica));
            successors.any(has_seat)
        };
        let voters = others().filter(|row| self.rule.is_stretched() && row.votes && has_seat(row) && !is_replaced(row));
        let voter_shelves = Vec::from_iter(voters.map(|row| row.place.shelf));
        Neighbours {
            running: running.collect(),
            voters: voter_shelves.iter().filter_map(|shelf| self.location(*shelf)).collect(),
            voter_count: voter_shelves.len() + 1,
            own: self.location(assignment.place.shelf),
            own_role: self.roles.of(assignment),
            votes: assignment.votes,
            rule: self.rule,
            has_primary: self.roles.has_primary(),
        }
    }
}

impl Neighbours<'_> {
    /// The risk of the replica if it were on `location`.
    pub(crate) fn risk(&self, location: &ShelfLocation) -> Risk {
        let voters = self.running.iter().filter(|(_, both_vote)| *both_vote);
        let voters = SharedDomains::of(location, voters.map(|(other, _)| *other));
        Risk {
            voters: if self.has_primary {
                voters.without_sites()
            } else {
                voters
            },
            all_replicas: SharedDomains::of(location, self.running.iter().map(|(other, _)| *other)).without_sites(),
        }
    }

    /// Whether the sites allow the replica's successor on `location`. A learner keeps its role. A move within an active site
    /// changes nothing between sites, so a site that still has a majority can repair its voters.
    pub(crate) fn sites_allow(&self, location: &ShelfLocation) -> bool {
        if !self.votes {
            return location.role() == self.own_role && self.rule.allows(location, SeatKind::Learner);
        }
        let seat = SeatKind::Voter {
            others: &self.voters,
            total: self.voter_count,
        };
        location.is_active() && self.is_own_site(location) || self.rule.allows(location, seat)
    }

    /// Whether `location` is at the replica's present site.
    pub(crate) fn is_own_site(&self, location: &ShelfLocation) -> bool {
        self.own.is_some_and(|own| own.shares_site_with(location))
    }

    /// The shelves of the running replicas.
    pub(crate) fn shelves(&self) -> Vec<ShelfId> {
        self.running.iter().map(|(location, _)| location.shelf).collect()
    }

    pub(crate) fn contains_shelf(&self, shelf: ShelfId) -> bool {
        self.running.iter().any(|(location, _)| location.shelf == shelf)
    }
}
