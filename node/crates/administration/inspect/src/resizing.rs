//! A cluster's progress towards the goal that `holdfast group resize` has set. No I/O.

use cluster_config::admin::SeatGoalRow;
use serde::Serialize;

use crate::cluster_status::GroupStatus;

/// A goal that is not reached yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Resizing {
    /// The goal.
    pub goal: SeatGoalRow,
    /// What is still to do, in sentences.
    pub pending: Vec<String>,
}

impl Resizing {
    /// `None` when the groups report that the goal is reached. `switching` groups still have voters at the standby.
    pub(crate) fn of(goal: SeatGoalRow, groups: &[GroupStatus], switching: usize) -> Option<Self> {
        let (system, mail): (Vec<_>, Vec<_>) = groups.iter().partition(|group| group.group == 0);
        // A group that no node reports is down, which the status shows elsewhere.
        let has_voter_count =
            |group: &GroupStatus, wanted| group.replicas.is_empty() || group.voter_counts() == [wanted; 2];
        let (mut pending, mail_group_count) = (Vec::new(), mail.len());
        if let Some(wanted) = goal.replicas {
            // One extra replica is a replacement that is still being built.
            let is_done =
                |group: &GroupStatus| has_voter_count(group, wanted) && group.own_replicas().count() <= wanted + 1;
            let done = mail
                .iter()
                .filter(|group| is_done(group) && !group.replicas.is_empty())
                .count();
            let noun = if wanted == 1 { "replica" } else { "replicas" };
            pending.extend(
                mail.iter()
                    .any(|group| !is_done(group))
                    .then(|| format!("{done} of {mail_group_count} mail groups have {wanted} {noun}")),
            );
        }
        if let Some((wanted, system)) = goal.directory.zip(system.first())
            && !has_voter_count(system, wanted)
        {
            let [current_voters, _] = system.voter_counts();
            pending.push(format!(
                "the voters of the directory go from {current_voters} to {wanted}"
            ));
        }
        // During a switch, a group has replicas at both sites, and their number says nothing.
        if switching > 0 && !pending.is_empty() {
            let all = groups.len();
            pending = vec![format!(
                "{switching} of {all} groups are moving their votes to the primary site"
            )];
        }
        if let Some(wanted) = goal.groups.filter(|wanted| mail_group_count < *wanted) {
            pending.push(format!("{mail_group_count} of {wanted} mail groups take accounts"));
        }
        (!pending.is_empty()).then_some(Self { goal, pending })
    }
}
