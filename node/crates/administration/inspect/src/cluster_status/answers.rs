//! Answers the first questions in a failure: does mail work, and what happens next. [`crate::survival`] answers the third one,
//! which further loss is survived.

use std::collections::{BTreeMap, BTreeSet};

use cluster_config::admin::{NodeReport, PendingRepair, QueueRow, RepairStart};

use super::{ClusterStatus, GroupStatus, NodeState, site_problems};
use crate::amounts::{abridged, duration};
use crate::limits::LISTED_NAMES_MAX;
use crate::problem::{Problem, ProblemKind as Kind};

/// What the nodes report about the effects and the repair of failures.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FailureFacts {
    accounts: BTreeMap<u32, u64>,
    full_groups: BTreeSet<u32>,
    pending_repairs: Vec<PendingRepair>,
}

impl FailureFacts {
    pub(super) fn from_reports(reports: &[&NodeReport]) -> Self {
        // After a change of leader, two nodes may report repairs for a moment.
        let planner = reports.iter().find(|report| !report.pending_repairs.is_empty());
        Self {
            accounts: reports.iter().flat_map(|it| it.accounts_at_risk.clone()).collect(),
            full_groups: reports.iter().flat_map(|it| it.full_groups.clone()).collect(),
            pending_repairs: planner.map(|it| it.pending_repairs.clone()).unwrap_or_default(),
        }
    }

    /// Returns text such as "12 accounts in groups 1, 3".
    fn describe_accounts(&self, groups: &[u32]) -> String {
        let count: Option<u64> = groups.iter().map(|group| self.accounts.get(group)).sum();
        let groups = describe_groups(groups);
        match count {
            None | Some(0) => format!("the accounts in {groups}"),
            Some(1) => format!("1 account in {groups}"),
            Some(count) => format!("{count} accounts in {groups}"),
        }
    }
}

/// Why the accounts of a group get no new mail.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum GroupFailure {
    /// It has no leader.
    Down,
    /// It has a leader, but its majority includes a voter that still receives a copy of the group.
    CatchingUp,
    /// Too many of its voters are on full shelves.
    Full,
}

impl GroupFailure {
    /// The end of a sentence that begins with the accounts.
    #[must_use]
    pub fn effect(self) -> &'static str {
        match self {
            Self::Down => "cannot read or receive mail",
            Self::CatchingUp => "cannot receive mail until a replica has caught up",
            Self::Full => "cannot receive mail, because the shelves are full",
        }
    }
}

impl ClusterStatus {
    /// `None` if the group accepts changes.
    #[must_use]
    pub fn failure_of(&self, group: &GroupStatus) -> Option<GroupFailure> {
        if group.leader.is_none() {
            Some(GroupFailure::Down)
        } else if self.survival.service.without_majority.contains(&group.group) {
            Some(GroupFailure::CatchingUp)
        } else {
            let is_full = self.failure_facts.full_groups.contains(&group.group);
            is_full.then_some(GroupFailure::Full)
        }
    }

    /// One sentence for each way in which mail fails. Empty if it works for everybody.
    #[must_use]
    pub fn mail_failures(&self) -> Vec<String> {
        let mut groups = BTreeMap::<GroupFailure, Vec<u32>>::new();
        for group in self.groups.iter().filter(|group| group.group != 0) {
            if let Some(failure) = self.failure_of(group) {
                groups.entry(failure).or_default().push(group.group);
            }
        }
        let mut failures =
            Vec::from_iter(groups.iter().map(|(failure, groups)| {
                format!("{} {}", self.failure_facts.describe_accounts(groups), failure.effect())
            }));
        if (self.groups.iter()).any(|group| group.group == 0 && group.leader.is_none()) {
            failures.push("webmail and the account page do not work, because group 0 has no leader".to_owned());
        }
        failures.extend(self.site_outage().map(|problem| problem.description));
        let others = self.problems.iter().filter(|problem| self.stops_mail(problem));
        failures.extend(others.map(|problem| problem.description.clone()));
        failures
    }

    /// The state of a site that keeps the cluster from serving, if there is one.
    fn site_outage(&self) -> Option<Problem> {
        site_problems::from_status(self).into_iter().find(Problem::is_critical)
    }

    /// Whether a problem keeps some mail from being read, received or sent while every group works.
    fn stops_mail(&self, problem: &Problem) -> bool {
        match problem.kind {
            Kind::AccountsMissing | Kind::MailDamaged | Kind::RouteFailing => true,
            Kind::MailHeld => problem.subject != QueueRow::JOURNAL,
            Kind::Migration => problem.subject == "import",
            Kind::FilterFailing => self.filters.iter().any(|row| {
                let is_subject = problem.subject == format!("{} {}", row.filter, row.host);
                is_subject && row.defers && row.all_hosts_down(&self.filters)
            }),
            _ => false,
        }
    }

    /// The sentence for a cluster without [`Self::mail_failures`].
    #[must_use]
    pub fn describe_working_mail(&self) -> String {
        let waiting = Vec::from_iter(self.sites.iter().flat_map(|site| &site.waiting));
        let closed = self
            .nodes
            .iter()
            .filter(|node| node.state != NodeState::Up || waiting.contains(&&node.name));
        match &Vec::from_iter(closed.map(|node| node.name.clone()))[..] {
            [] => "all accounts can read and receive mail".to_owned(),
            nodes => format!(
                "all accounts can read and receive mail, but not through {}",
                abridged(nodes)
            ),
        }
    }

    /// What the cluster does next about missing replicas, and when. At least one sentence.
    #[must_use]
    pub fn next_steps(&self) -> Vec<String> {
        let stopped = &self.survival.service.without_majority;
        let mut steps = self.ends_of_outages();
        let copies = self.running_copies();
        steps.extend(
            copies
                .iter()
                .take(LISTED_NAMES_MAX)
                .map(|copy| format!("copying {copy}")),
        );
        if copies.len() > LISTED_NAMES_MAX {
            steps.push(format!("{} shelves in all receive copies", copies.len()));
        }
        let replicas = self.groups.iter().flat_map(|group| &group.replicas);
        let lacking = replicas.filter(|replica| replica.lacking_bytes > 0);
        let lacking = BTreeSet::from_iter(lacking.map(|replica| format!("{}/{}", replica.node, replica.shelf)));
        if !lacking.is_empty() {
            steps.push(format!(
                "copies wait for space on {}",
                abridged(&Vec::from_iter(lacking))
            ));
        }
        let mut shelves = BTreeMap::<RepairStart, Vec<String>>::new();
        for repair in &self.failure_facts.pending_repairs {
            // A replica is copied from its group's leader.
            if repair.groups.iter().any(|group| !stopped.contains(group)) {
                let start = match repair.start {
                    RepairStart::After { seconds } if seconds >= 60 => RepairStart::After {
                        seconds: seconds - seconds % 60,
                    },
                    start => start,
                };
                shelves.entry(start).or_default().push(repair.shelf.clone());
            }
        }
        steps.extend(shelves.iter().map(|(start, names)| describe_repair(*start, names)));
        if steps.is_empty() {
            let is_short = |group: &GroupStatus| group.has_replica_down() || group.is_under_replicated();
            steps.push(if self.groups.iter().any(is_short) {
                "replicas are missing, and no copy is running yet".to_owned()
            } else {
                "no replica needs a repair".to_owned()
            });
        }
        steps
    }

    /// Says what ends the outage of the groups without a majority.
    fn ends_of_outages(&self) -> Vec<String> {
        if let Some(outage) = self.site_outage() {
            return vec![outage.advice];
        }
        let is_given_up = |group: &u32| self.survival.mail.without_majority.contains(group);
        // Nothing is known about a group whose nodes are all down.
        let is_known = |group: &u32| (self.groups.iter()).any(|it| it.group == *group && !it.replicas.is_empty());
        let stopped = self.survival.service.without_majority.iter().copied();
        let (lost, waiting): (Vec<u32>, Vec<u32>) = stopped.partition(|group| is_given_up(group) && is_known(group));
        let ends = [
            (waiting, "when a majority of the replicas is back and complete"),
            (
                lost,
                "only with holdfast group recover, because too many replicas were given up",
            ),
        ];
        let ends = ends.into_iter().filter(|(groups, _)| !groups.is_empty());
        ends.map(|(groups, end)| format!("the outage of {} ends {end}", describe_groups(&groups)))
            .collect()
    }
}

/// Returns text such as "group 1" or "groups 1, 2, 3, 4, 5 and 11 more".
fn describe_groups(groups: &[u32]) -> String {
    let noun = if groups.len() == 1 { "group" } else { "groups" };
    format!(
        "{noun} {}",
        abridged(&Vec::from_iter(groups.iter().map(u32::to_string)))
    )
}

fn describe_repair(start: RepairStart, shelves: &[String]) -> String {
    let outcome = match start {
        RepairStart::After { seconds: 0 } => "will be rebuilt when it is their turn".to_owned(),
        RepairStart::After { seconds } => {
            format!("will be rebuilt in about {}, unless they return", duration(seconds))
        }
        RepairStart::TooManyLosses => {
            "are not rebuilt yet, because many shelves were lost within the last ten minutes".to_owned()
        }
        RepairStart::NoShelf => {
            "fit on no other shelf, so they stay missing until their shelf is back or replaced".to_owned()
        }
        RepairStart::Unknown => "are waiting".to_owned(),
    };
    format!("the missing replicas of {} {outcome}", abridged(shelves))
}
