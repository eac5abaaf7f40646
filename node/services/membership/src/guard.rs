//! The check before any command or planner step gives up a copy of a group's data (DESIGN D50). It finds the groups that a
//! change affects, surveys their replicas, and lets [`may_give_up`] decide.
//!
//! Must not know: the runtime, because the simulator runs this file too.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use cluster_config::admin::{NodeReport, group_list};
use cluster_directory::Topology;
use futures::future::join_all;
use mail_model::{GroupId, ReplicaId, ShelfId};
use placement::{Assignment, Shortfall, SiteRole, Stage, by_group, may_give_up, voter_count};
use replication::CopySurvey;

use crate::limits::{REFUSAL_NAMES_MAX, SURVEY_CONCURRENCY};

/// A change that gives up copies.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// These replicas never run again.
    Retire(BTreeSet<ReplicaId>),
    /// All data on these shelves is given up, including that of retired replicas.
    Abandon(Vec<ShelfId>),
    /// The replicas on these shelves are given up once they have successors.
    Drain(Vec<ShelfId>),
    /// Retired replicas of these groups are deleted. That waits for a second copy, if there is a shelf for one.
    Delete(BTreeSet<GroupId>),
    /// These groups will lose copies, by later steps that are checked again.
    Reduce(BTreeSet<GroupId>),
    /// The former primary site deletes its replicas. A group that should have several copies must have two without them.
    ReleaseFormer,
}

impl Change {
    fn retires(&self, row: &Assignment) -> bool {
        match self {
            Self::Retire(replicas) => replicas.contains(&row.replica),
            Self::Abandon(shelves) => shelves.contains(&row.place.shelf),
            Self::Drain(_) | Self::Delete(_) | Self::Reduce(_) | Self::ReleaseFormer => false,
        }
    }

    /// The rows of each group that has data at stake.
    fn affected_groups(&self, topology: &Topology) -> Vec<(GroupId, Vec<Assignment>)> {
        let active = topology.active_site();
        let mut former = topology
            .shelves
            .iter()
            .filter(|info| active.role_of(info.record.node) == SiteRole::Former);
        // The replicas that a former primary keeps have no rows, so they may belong to any group.
        let abandons_kept = former.any(|info| matches!(self, Self::Abandon(shelves) if shelves.contains(&info.id)));
        let is_affected = |row: &Assignment| match self {
            Self::Retire(_) | Self::Abandon(_) => abandons_kept || self.retires(row) && row.stage != Stage::Planned,
            Self::Drain(shelves) => !row.retired && shelves.contains(&row.place.shelf),
            Self::Delete(groups) | Self::Reduce(groups) => groups.contains(&row.group),
            Self::ReleaseFormer => true,
        };
        let mut groups = Vec::from_iter(by_group(&topology.assignments()));
        groups.retain(|(group, rows)| !topology.seats.forming.contains(group) && rows.iter().any(is_affected));
        groups
    }

    /// The complete copies that must remain of a group, unless it is meant to have fewer.
    fn copies_min(&self, topology: &Topology) -> usize {
        let active = topology.active_site();
        let shelves = topology
            .shelves
            .iter()
            .filter(|info| !info.record.drained && active.contains(info.record.node));
        match self {
            Self::ReleaseFormer => 2,
            Self::Delete(_) => shelves.count().min(2),
            Self::Retire(_) | Self::Abandon(_) | Self::Drain(_) | Self::Reduce(_) => 1,
        }
    }
}

/// Why a change would put acknowledged data at risk. Its text also says how to proceed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refusal {
    /// The groups at risk.
    pub groups: BTreeMap<GroupId, Shortfall>,
    /// The number of their accounts. All accounts depend on the directory.
    pub accounts: u64,
    /// The shelves whose replicas do not answer or are behind, as `node/shelf`.
    pub missing: Vec<String>,
}

/// Checks that every group keeps enough complete copies after `change`. Changes nothing.
pub async fn check(survey: &dyn CopySurvey, topology: &Topology, change: Change) -> Result<(), Refusal> {
    let (mut groups, mut missing) = (BTreeMap::new(), BTreeSet::new());
    let affected = change.affected_groups(topology);
    let copies_min = change.copies_min(topology);
    for batch in affected.chunks(SURVEY_CONCURRENCY) {
        let surveys = Vec::from_iter(batch.iter().map(|(group, rows)| survey.survey(*group, rows)));
        let results = join_all(surveys).await;
        for ((group, rows), evidence) in batch.iter().zip(results) {
            let leaving = rows.iter().filter(|row| change.retires(row)).map(|row| row.replica);
            let goal = topology
                .seats
                .goal
                .voters(*group)
                .unwrap_or_else(|| voter_count(rows, *group));
            let Err(shortfall) = may_give_up(rows, &leaving.collect(), &evidence, copies_min.min(goal)) else {
                continue;
            };
            groups.insert(*group, shortfall);
            let good = if evidence.has_quorum {
                evidence.complete
            } else {
                evidence.answering
            };
            let bad = rows.iter().filter(|row| !row.retired && !good.contains(&row.replica));
            missing.extend(bad.filter_map(|row| shelf_name(topology, row.place.shelf)));
        }
    }
    refuse_for(topology, groups, Vec::from_iter(missing))
}

/// Checks that no node knows a piece that awaits repair, before a disk leaves the cluster. Every group counts, because the
/// directory forgets where retired replicas are. The other changes keep the pieces until `upkeep/last_repair.rs` has read them all.
pub fn check_pieces(topology: &Topology, reports: &[NodeReport]) -> Result<(), Refusal> {
    let groups = reports.iter().flat_map(|report| &report.groups_awaiting_repair);
    let groups = groups.map(|group| (GroupId(*group), Shortfall::DamagedPiece));
    refuse_for(topology, groups.collect(), Vec::new())
}

/// Whether a recovery may give up replicas of a group: only while [`check`] finds no quorum, and so advises a recovery.
pub async fn may_recover(survey: &dyn CopySurvey, group: GroupId) -> bool {
    // The rows may be stale while the directory is down, so only the actual members are asked.
    !survey.survey(group, &[]).await.has_quorum
}

/// The groups that are down, and that a repeated promotion would recover. It can be repeated only while a site is former.
pub async fn awaiting_promotion(survey: &dyn CopySurvey, topology: &Topology) -> Vec<u32> {
    let (active, mut waiting) = (topology.active_site(), Vec::new());
    let mut groups = Change::ReleaseFormer.affected_groups(topology);
    groups.retain(|(_, rows)| rows.iter().any(|row| row.votes && !active.contains(row.place.node)));
    for batch in groups.chunks(SURVEY_CONCURRENCY) {
        let surveys = Vec::from_iter(batch.iter().map(|(group, rows)| survey.survey(*group, rows)));
        let results = join_all(surveys).await;
        for ((group, rows), evidence) in batch.iter().zip(results) {
            let is_candidate = |row: &Assignment| {
                row.stage == Stage::Member
                    && active.contains(row.place.node)
                    && evidence.answering.contains(&row.replica)
            };
            if !evidence.has_quorum && rows.iter().any(is_candidate) {
                waiting.push(group.0);
            }
        }
    }
    waiting
}

fn refuse_for(topology: &Topology, groups: BTreeMap<GroupId, Shortfall>, missing: Vec<String>) -> Result<(), Refusal> {
    if groups.is_empty() {
        return Ok(());
    }
    let is_at_risk = |group: GroupId| groups.contains_key(&group) || groups.contains_key(&GroupId::SYSTEM);
    let at_risk = topology.groups.iter().filter(|info| is_at_risk(info.id));
    let accounts = at_risk.map(|info| info.record.accounts).sum();
    Err(Refusal {
        groups,
        accounts,
        missing,
    })
}

fn shelf_name(topology: &Topology, id: ShelfId) -> Option<String> {
    let shelf = &topology.shelves.iter().find(|info| info.id == id)?.record;
    let node = &topology.nodes.iter().find(|info| info.id == shelf.node)?.record;
    Some(format!("{}/{}", node.name, shelf.name))
}

/// The end of a list of `count` names, of which only the first are shown.
fn and_more(count: usize) -> String {
    match count.saturating_sub(REFUSAL_NAMES_MAX) {
        0 => String::new(),
        more => format!(" and {more} more"),
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let noun = if self.accounts == 1 { "account" } else { "accounts" };
        write!(f, "the mail of {} {noun} would be at risk", self.accounts)?;
        let mut separator = ":";
        for (shortfall, text) in [
            (Shortfall::NoQuorum, "there is no majority that runs in"),
            (
                Shortfall::NoMajority,
                "no majority that runs and is up to date would remain in",
            ),
            (Shortfall::TooFewCopies, "only one complete copy would remain of"),
            (Shortfall::DamagedPiece, "a damaged message awaits repair in"),
        ] {
            let groups = self.groups.iter().filter(|(_, own)| **own == shortfall);
            let groups = Vec::from_iter(groups.map(|(group, _)| group.0));
            if !groups.is_empty() {
                let shown = group_list(groups.iter().copied().take(REFUSAL_NAMES_MAX));
                write!(f, "{separator} {text} {shown}{}", and_more(groups.len()))?;
                separator = ";";
            }
        }
        if !self.missing.is_empty() {
            let shown = self.missing[..self.missing.len().min(REFUSAL_NAMES_MAX)].join(", ");
            write!(
                f,
                ". Replicas are down or behind on {shown}{}",
                and_more(self.missing.len())
            )?;
        }
        f.write_str(match self.groups.values().min() {
            Some(Shortfall::NoQuorum) | None => {
                ". Keep all disks, and bring back what is down. If it cannot return, run holdfast group recover"
            }
            Some(Shortfall::NoMajority) => {
                ". Bring back what is down, and wait until holdfast status shows all replicas. A shelf or node that \
                 works can also be drained first"
            }
            Some(Shortfall::TooFewCopies) => {
                ". Wait until holdfast status shows a second replica, which needs a second shelf at this site. To \
                 continue with one copy, add --accept-risk"
            }
            Some(Shortfall::DamagedPiece) => {
                ". A disk that is down or drained may have its last intact copy, so keep all disks, and bring back what is \
                 down. To give up that copy, add --accept-risk"
            }
        })
    }
}

impl std::error::Error for Refusal {}

#[cfg(test)]
mod tests;
