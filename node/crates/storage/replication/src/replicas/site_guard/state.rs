//! The decisions of the guard against two primary sites, without I/O or clock.
//!
//! | fence | the node clears others | next |
//! |---|---|---|
//! | open | yes | closed, by `site promote` |
//! | closed | no | recovering, after the last check; open, once the other site answers and no node of its own site is recovering |
//! | recovering | no | none |
//!
//! During the last check, a node answers as if it were recovering.
//! A recovery of the directory opens every fence, because the layout then says what became of the promotion.
//!
//! Invariants
//! - Half of a site's nodes clear, and a majority fences. So one of the clearing nodes is fenced before any promotion.
//! - Only answers with this node's revision count, and a clearance is never stored.
//! - A node that ran without knowing of the standby is cleared only by the directory, or like a starting node.
//! - A node announces that it lifts its fence, or that it recovers, before it asks whether another node does the opposite.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{NodeId, ReplicaId};
use minicbor::{Decode, Encode};
use placement::SiteRole;

use crate::site_layout::{Fence, GuardAnswer, SiteLayout};

/// The answers of one round of questions.
pub(super) type Answers = BTreeMap<NodeId, GuardAnswer>;

/// What a node keeps on its disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub(super) struct GuardRecord {
    #[n(0)]
    pub(super) layout: SiteLayout,
    #[n(1)]
    pub(super) fence: Fence,
    /// Local replicas with a lower id are from before a promotion of the other site. Their shelf may open much later.
    #[n(2)]
    retired_below: u64,
}

/// Where a layout comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LayoutSource {
    /// The directory, as this running node follows it.
    Directory,
    /// A file or another node.
    Copy,
}

/// The guard of one node.
#[derive(Debug)]
pub(super) struct GuardState {
    node: NodeId,
    pub(super) record: GuardRecord,
    pub(super) is_cleared: bool,
    pub(super) is_lifting: bool,
    /// The number of promotions whose last check runs on this node.
    pub(super) promotion_checks: usize,
}

impl GuardState {
    pub(super) fn new(node: NodeId, record: GuardRecord) -> Self {
        Self {
            node,
            record,
            is_cleared: false,
            is_lifting: false,
            promotion_checks: 0,
        }
    }

    /// Whether this node needs a clearance that it does not have.
    pub(super) fn is_pending(&self) -> bool {
        self.record.layout.is_guarded(self.node) && !self.is_cleared
    }

    /// Whether a local replica is from before a promotion of the other site.
    pub(super) fn is_former(&self, replica: ReplicaId) -> bool {
        self.record.layout.role_of(self.node) == Some(SiteRole::Former) || replica.0 < self.record.retired_below
    }

    /// Takes over a layout, unless it is older than the current one.
    pub(super) fn adopt(&mut self, layout: SiteLayout, source: LayoutSource) {
        let record = &mut self.record;
        if layout.revision < record.layout.revision || (layout.sites.is_empty() && record.layout.sites.is_empty()) {
            return;
        }
        if layout.role_of(self.node) == Some(SiteRole::Former) {
            record.retired_below = record.retired_below.max(layout.next_replica);
        }
        if layout.revision == record.layout.revision && !record.layout.sites.is_empty() {
            return;
        }
        if layout.revision.0 > record.layout.revision.0 {
            record.fence = Fence::Open;
        }
        if !record.layout.is_guarded(self.node) {
            self.is_cleared = source == LayoutSource::Directory;
        }
        self.is_cleared &= layout.is_guarded(self.node);
        record.layout = layout;
    }

    /// The answer to a node whose layout has the revision `known`.
    pub(super) fn answer(&self, known: (u64, u64)) -> GuardAnswer {
        let layout = &self.record.layout;
        GuardAnswer {
            revision: layout.revision,
            is_cleared: self.is_cleared,
            fence: match self.record.fence {
                Fence::Closed if self.promotion_checks > 0 => Fence::Recovering,
                fence => fence,
            },
            is_lifting: self.is_lifting,
            layout: (known < layout.revision).then(|| layout.clone()),
        }
    }

    /// How many of `nodes` have this node's layout, and gave an answer that `is_wanted`.
    fn count(&self, answers: &Answers, nodes: &BTreeSet<NodeId>, is_wanted: impl Fn(&GuardAnswer) -> bool) -> usize {
        let given = nodes.iter().filter_map(|node| answers.get(node));
        let current = given.filter(|answer| answer.revision == self.record.layout.revision);
        current.filter(|answer| is_wanted(answer)).count()
    }

    /// Learns newer layouts from the answers, and the clearance if they give one.
    pub(super) fn learn(&mut self, answers: &Answers) {
        for layout in answers.values().filter_map(|answer| answer.layout.clone()) {
            self.adopt(layout, LayoutSource::Copy);
        }
        if !self.is_pending() {
            return;
        }
        let own_site = self.record.layout.own_site_nodes(self.node);
        let other_site = self.record.layout.other_site_nodes(self.node);
        let is_open = |answer: &GuardAnswer| answer.fence == Fence::Open;
        let by_own_site = self.count(answers, &own_site, |answer| is_open(answer) && answer.is_cleared) > 0;
        let by_other_site = self.count(answers, &other_site, is_open) >= other_site.len().div_ceil(2);
        self.is_cleared = by_own_site || by_other_site;
    }

    /// Whether the answers show a lasting fence on a majority of this node's site.
    pub(super) fn is_site_fenced(&self, answers: &Answers) -> bool {
        let own_site = self.record.layout.own_site_nodes(self.node);
        let is_fenced = |answer: &GuardAnswer| answer.fence != Fence::Open && !answer.is_lifting;
        self.count(answers, &own_site, is_fenced) > own_site.len() / 2
    }

    /// Announces that the fence is about to be lifted, if the other site has answered. Returns whether it is.
    pub(super) fn begin_lifting(&mut self, answers: &Answers) -> bool {
        let other_site = self.record.layout.other_site_nodes(self.node);
        let may_lift = self.record.fence == Fence::Closed && self.promotion_checks == 0;
        self.is_lifting = may_lift && self.count(answers, &other_site, |_| true) > 0;
        self.is_lifting
    }

    /// Lifts the fence if no node of this site can have recovered the directory. The answers must be later than the announcement.
    pub(super) fn end_lifting(&mut self, answers: &Answers) {
        let own_site = self.record.layout.own_site_nodes(self.node);
        let idle_nodes = self.count(answers, &own_site, |answer| answer.fence != Fence::Recovering);
        if self.is_lifting && self.record.fence == Fence::Closed && idle_nodes == own_site.len() {
            self.record.fence = Fence::Open;
        }
        self.is_lifting = false;
    }
}

#[cfg(test)]
mod tests {
    use placement::SiteRoles;

    use super::*;

    fn node(number: u8) -> NodeId {
        NodeId([number; 16])
    }

    /// Nodes 1 and 2 are at site a, and `b_nodes` nodes from 11 on at site b.
    fn layout(revision: (u64, u64), inactive: Option<(&str, SiteRole)>, b_nodes: u8) -> SiteLayout {
        let site_a = [1, 2].map(|number| (node(number), "a".to_owned()));
        let site_b = (11..11 + b_nodes).map(|number| (node(number), "b".to_owned()));
        SiteLayout {
            revision,
            roles: SiteRoles {
                epoch: revision.1,
                inactive: inactive.map(|(site, role)| (site.to_owned(), role)),
            },
            sites: site_a.into_iter().chain(site_b).collect(),
            next_replica: 100,
        }
    }

    fn with_standby(b_nodes: u8) -> SiteLayout {
        layout((0, 5), Some(("b", SiteRole::Standby)), b_nodes)
    }

    fn started(number: u8, layout: SiteLayout, fence: Fence) -> GuardState {
        let mut state = GuardState::new(node(number), GuardRecord::default());
        state.adopt(layout, LayoutSource::Copy);
        state.record.fence = fence;
        state
    }

    fn answers_of(states: &[&GuardState]) -> Answers {
        states.iter().map(|state| (state.node, state.answer((0, 5)))).collect()
    }

    #[test]
    fn no_set_of_fences_both_clears_a_primary_and_allows_a_promotion() {
        for size in 0..=6 {
            for fenced in 0..=size {
                let fence = |index: u8| if index < fenced { Fence::Closed } else { Fence::Open };
                let standby = (0..size).map(|index| started(11 + index, with_standby(size), fence(index)));
                let standby = Vec::from_iter(standby);
                let answers = answers_of(&Vec::from_iter(&standby));
                let mut primary = started(1, with_standby(size), Fence::Open);
                primary.learn(&answers);
                let may_promote = standby.first().is_some_and(|first| first.is_site_fenced(&answers));
                assert_eq!(may_promote, fenced > size / 2, "{fenced} of {size}");
                assert_eq!(primary.is_pending(), may_promote, "{fenced} of {size}");
            }
        }
    }

    #[test]
    fn answer_for_other_roles_clears_nobody() {
        let mut primary = started(1, with_standby(1), Fence::Open);
        primary.learn(&answers_of(&[&started(11, layout((0, 4), None, 1), Fence::Open)]));
        assert!(primary.is_pending());
    }

    #[test]
    fn node_that_missed_the_standby_clears_its_site_only_after_the_directory_told_it() {
        for (source, clears) in [(LayoutSource::Copy, false), (LayoutSource::Directory, true)] {
            let mut running = started(2, layout((0, 4), None, 1), Fence::Open);
            running.adopt(with_standby(1), source);
            let mut starting = started(1, with_standby(1), Fence::Open);
            starting.learn(&answers_of(&[&running]));
            assert_eq!(starting.is_cleared, clears);
        }
    }

    #[test]
    fn running_node_stays_cleared_during_a_switch() {
        let mut state = started(1, with_standby(1), Fence::Open);
        state.is_cleared = true;
        state.adopt(layout((0, 6), Some(("a", SiteRole::Standby)), 1), LayoutSource::Copy);
        assert!(!state.is_pending());
    }

    #[test]
    fn fence_is_lifted_only_if_every_node_of_the_site_denies_a_recovery() {
        let primary = started(1, with_standby(2), Fence::Open);
        for (sibling, expected) in [
            (None, Fence::Closed),
            (Some(Fence::Recovering), Fence::Closed),
            (Some(Fence::Closed), Fence::Open),
        ] {
            let mut state = started(11, with_standby(2), Fence::Closed);
            assert!(!state.begin_lifting(&Answers::new()));
            assert!(state.begin_lifting(&answers_of(&[&primary])));
            let mut answers = answers_of(&[&state]);
            answers.extend(sibling.map(|fence| (node(12), started(12, with_standby(2), fence).answer((0, 5)))));
            assert!(!state.is_site_fenced(&answers));
            state.end_lifting(&answers);
            assert_eq!(state.record.fence, expected);
        }
    }

    #[test]
    fn no_fence_is_lifted_during_the_last_check_of_a_promotion() {
        let primary = started(1, with_standby(2), Fence::Open);
        let mut promoting = started(11, with_standby(2), Fence::Closed);
        promoting.promotion_checks = 1;
        assert!(!promoting.begin_lifting(&answers_of(&[&primary])));
        let mut sibling = started(12, with_standby(2), Fence::Closed);
        assert!(sibling.begin_lifting(&answers_of(&[&primary])));
        let answers = answers_of(&[&promoting, &sibling]);
        sibling.end_lifting(&answers);
        assert_eq!(sibling.record.fence, Fence::Closed);
    }

    #[test]
    fn old_replicas_stay_retired_after_their_site_becomes_the_standby() {
        let mut state = started(1, with_standby(1), Fence::Open);
        assert!(!state.is_former(ReplicaId(99)));
        state.adopt(layout((9, 5), Some(("a", SiteRole::Former)), 1), LayoutSource::Copy);
        state.adopt(
            layout((0, 8), Some(("b", SiteRole::Standby)), 1),
            LayoutSource::Directory,
        );
        assert!(state.is_former(ReplicaId(100)));
        state.adopt(
            layout((9, 6), Some(("a", SiteRole::Standby)), 1),
            LayoutSource::Directory,
        );
        assert!(state.is_former(ReplicaId(99)) && !state.is_former(ReplicaId(100)));
    }
}
