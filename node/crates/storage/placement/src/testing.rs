//! A test cluster in which every move completes immediately.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{GroupId, NodeId, ReplicaId, ShelfId};

use crate::balance::Balance;
use crate::forecast::groups_after_moves;
use crate::required_moves::{PlacementView, Plan, ShelfUse};
use crate::{
    Assignment, Capacity, Groups, Labels, Move, PlannerInput, ShelfCondition, ShelfLocation, Site, SiteRole, Stage,
    place,
};

pub(crate) struct World {
    pub(crate) sites: Vec<ShelfLocation>,
    pub(crate) groups: Groups,
    pub(crate) uses: BTreeMap<ShelfId, ShelfUse>,
    pub(crate) capacity: Capacity,
}

impl World {
    /// A newly bootstrapped cluster with the given number of shelves per node.
    pub(crate) fn with_shelves(shelves: &[u8]) -> Self {
        Self::bootstrap(shelves.iter().map(|count| (None, *count)).collect(), 3)
    }

    /// Like `with_shelves`, with the nodes of each site. Nodes are numbered through all sites.
    pub(crate) fn with_sites(sites: &[(&str, &[u8])]) -> Self {
        Self::with_sites_and_voters(sites, 3)
    }

    pub(crate) fn with_sites_and_voters(sites: &[(&str, &[u8])], voters: usize) -> Self {
        let mut nodes = Vec::new();
        for (name, shelves) in sites {
            nodes.extend(shelves.iter().map(|count| (Some(active_site(name)), *count)));
        }
        Self::bootstrap(nodes, voters)
    }

    /// Changes the role of a site, and moves nothing.
    pub(crate) fn set_role(&mut self, name: &str, role: SiteRole) {
        let sites = self.sites.iter_mut().filter_map(|location| location.site.as_mut());
        sites.filter(|site| site.name == name).for_each(|site| site.role = role);
    }

    fn bootstrap(nodes: Vec<(Option<Site>, u8)>, voters: usize) -> Self {
        let on_node = |(node, (site, shelves)): (u8, (Option<Site>, u8))| {
            let make_location = move |shelf| ShelfLocation {
                node: NodeId([node; 16]),
                shelf: shelf_id(node, shelf),
                labels: Labels::default(),
                weight: 1,
                site: site.clone(),
            };
            (0..shelves).map(make_location)
        };
        let all_sites: Vec<ShelfLocation> = (0..).zip(nodes).flat_map(on_node).collect();
        let plans = place(&all_sites, 16, voters, &mut ReplicaId(1));
        Self {
            groups: plans
                .iter()
                .map(|plan| (plan.group, plan.assignments().collect()))
                .collect(),
            uses: all_sites
                .iter()
                .map(|location| (location.shelf, ShelfUse::Open))
                .collect(),
            sites: all_sites,
            capacity: Capacity::default(),
        }
    }

    pub(crate) fn view(&self) -> PlacementView<'_> {
        PlacementView::new(&self.sites, &self.groups, &self.uses, &self.capacity)
    }

    /// The cluster with all shelves healthy except those in `overrides`.
    pub(crate) fn planner_input(&self, overrides: &[(ShelfId, ShelfCondition)]) -> PlannerInput<'_> {
        let healthy = self.sites.iter().map(|site| (site.shelf, ShelfCondition::default()));
        PlannerInput {
            sites: &self.sites,
            groups: &self.groups,
            capacity: &self.capacity,
            shelves: healthy.chain(overrides.iter().copied()).collect(),
        }
    }

    /// Applies planned moves until there are none. Returns their number.
    pub(crate) fn settle(&mut self) -> usize {
        let mut move_count = 0;
        for _ in 0..1_000 {
            let required = self.required_moves().moves;
            let moves: Vec<Move> = if required.is_empty() {
                Balance::new(&self.view(), groups_after_moves(&self.groups))
                    .take(1)
                    .collect()
            } else {
                required
            };
            if moves.is_empty() {
                return move_count;
            }
            move_count += moves.len();
            moves.into_iter().for_each(|next_move| self.apply_move(next_move));
        }
        panic!("replica moves do not terminate");
    }

    pub(crate) fn apply_move(&mut self, Move { from, to, .. }: Move) {
        assert!(
            !self.groups_on(to).contains(&from.group),
            "a group has two replicas on one shelf"
        );
        let site = self
            .sites
            .iter()
            .find(|site| site.shelf == to)
            .expect("a shelf of the cluster");
        let place = site.place();
        let highest_id = self.rows().map(|row| row.replica.0).max().unwrap_or(0);
        let rows = self.groups.get_mut(&from.group).expect("a group of the cluster");
        let predecessor = rows.iter_mut().find(|row| row.replica == from.replica);
        predecessor.expect("the moved replica exists").retired = true;
        rows.push(Assignment {
            replica: ReplicaId(highest_id + 1),
            place,
            retired: false,
            succeeds: Some(from.replica),
            ..from
        });
    }

    /// Gives one replica on `from` a successor on `to` and leaves that move incomplete.
    pub(crate) fn begin_move(&mut self, from: ShelfId, to: ShelfId) -> Assignment {
        let can_move = |row: &&Assignment| row.place.shelf == from && !self.groups_on(to).contains(&row.group);
        let predecessor = *self.rows().find(can_move).expect("some replica can move");
        let site = self.sites.iter().find(|site| site.shelf == to);
        let successor = Assignment {
            replica: ReplicaId(999),
            place: site.expect("a shelf of the cluster").place(),
            succeeds: Some(predecessor.replica),
            stage: Stage::Joining,
            ..predecessor
        };
        self.groups.entry(predecessor.group).or_default().push(successor);
        successor
    }

    pub(crate) fn rows(&self) -> impl Iterator<Item = &Assignment> {
        self.groups.values().flatten()
    }

    pub(crate) fn required_moves(&self) -> Plan {
        self.view().required_moves(&BTreeSet::new())
    }

    pub(crate) fn groups_on(&self, shelf: ShelfId) -> BTreeSet<GroupId> {
        let rows_on_shelf = self.rows().filter(|row| !row.retired && row.place.shelf == shelf);
        rows_on_shelf.map(|row| row.group).collect()
    }

    /// The number of replicas that share a node with another replica of their group, not counting the first on each node.
    pub(crate) fn shared_nodes(&self) -> usize {
        let count_in_group = |rows: &Vec<Assignment>| {
            let rows = rows.iter().filter(|row| !row.retired);
            let nodes: Vec<NodeId> = rows.map(|row| row.place.node).collect();
            nodes.len() - nodes.iter().collect::<BTreeSet<_>>().len()
        };
        self.groups.values().map(count_in_group).sum()
    }
}

pub(crate) fn active_site(name: &str) -> Site {
    Site {
        name: name.to_owned(),
        role: SiteRole::Active,
        storage_only: false,
    }
}

pub(crate) fn shelf_id(node: u8, shelf: u8) -> ShelfId {
    ShelfId([16 * (node + 1) + shelf; 16])
}

pub(crate) fn unavailable() -> ShelfCondition {
    ShelfCondition {
        is_unavailable: true,
        ..ShelfCondition::default()
    }
}
