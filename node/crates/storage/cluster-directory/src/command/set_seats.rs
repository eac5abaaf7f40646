//! SetSeats: an administrator sets the target number of mail groups, and of voters in each group.

use std::collections::BTreeMap;

use mail_model::{GroupId, Level};
use minicbor::{Decode, Encode};
use placement::limits::{STRETCHED_SITES_MIN, VOTERS_MAX};
use placement::{SeatGoal, Seats, SiteRole, by_group, mail_group_count, voter_count};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, ensure_growth_level};
use crate::limits::{BOOTSTRAP_ROWS_MAX, MAIL_GROUPS_MAX};
use crate::query::{self, Topology};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Changes the given fields of the seat goal. [`super::ChangeSeats`] then moves the groups towards that goal.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetSeats {
    /// The new target numbers.
    #[n(0)]
    pub goal: SeatGoal,
    /// The administrator accepts that groups lose voters.
    #[n(1)]
    pub accept_risk: bool,
}

fn unreachable_goal(reason: String) -> CommandError {
    Rejection::BadSeatGoal { reason }.into()
}

impl SetSeats {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        ensure_growth_level(applied)?;
        let topology = query::topology(txn)?.ok_or(Rejection::NotBootstrapped)?;
        let (groups, old_goal) = (by_group(&topology.assignments()), topology.seats.goal);
        for voters in self.goal.replicas.into_iter().chain(self.goal.directory) {
            ensure_voters(&topology, voters)?;
        }
        let counts = || groups.iter().map(|(group, rows)| (*group, voter_count(rows, *group)));
        // Repeating the current goal does not require `accept_risk` again.
        let loses_voters = |(group, current): (GroupId, usize)| {
            let target = self.goal.voters(group);
            target != old_goal.voters(group) && target.is_some_and(|target| target < current)
        };
        if !self.accept_risk && counts().any(loses_voters) {
            return Err(Rejection::FewerVoters.into());
        }
        let mut goal = self.goal.or(old_goal);
        if let Some(target) = self.goal.groups {
            ensure_groups(mail_group_count(&groups), target, applied.level)?;
            let mail_group_counts = counts().filter(|(group, _)| *group != GroupId::SYSTEM);
            goal.replicas
                .get_or_insert(mail_group_counts.map(|(_, current)| current).max().unwrap_or(1));
        }
        rows::write(txn, key::SEATS.to_vec(), &Seats { goal, ..topology.seats });
        Ok(ChangeReply::Done)
    }
}

fn ensure_voters(topology: &Topology, voters: usize) -> Result<(), CommandError> {
    if voters.is_multiple_of(2) || voters > VOTERS_MAX {
        return Err(unreachable_goal(format!("a group has 1, 3 or 5 voters, not {voters}")));
    }
    let shelves = topology.shelves.iter().filter(|info| !info.record.drained).count();
    if shelves < voters {
        return Err(unreachable_goal(format!(
            "{voters} replicas need {voters} shelves that are not drained, and the cluster has {shelves}"
        )));
    }
    ensure_sites_can_hold(topology, voters)
}

/// Voters need shelves at active sites, and no site of a stretched cluster may get their majority.
fn ensure_sites_can_hold(topology: &Topology, voters: usize) -> Result<(), CommandError> {
    let sites = topology.sites();
    if sites.is_empty() {
        return Ok(());
    }
    let mut shelves: BTreeMap<&str, usize> = BTreeMap::new();
    for info in topology.shelves.iter().filter(|info| !info.record.drained) {
        if let Some(site) = sites
            .get(&info.record.node)
            .filter(|site| site.role == SiteRole::Active)
        {
            *shelves.entry(site.name.as_str()).or_default() += 1;
        }
    }
    let active: usize = shelves.values().sum();
    if active < voters {
        return Err(unreachable_goal(format!(
            "{voters} replicas need {voters} shelves at the primary site that are not drained, and it has {active}"
        )));
    }
    let per_site = (voters / 2).max(1);
    let usable: usize = shelves.values().map(|count| per_site.min(*count)).sum();
    if shelves.len() >= STRETCHED_SITES_MIN && usable < voters {
        return Err(unreachable_goal(format!(
            "no site may have more than {per_site} of {voters} replicas, so the sites can hold only {usable}"
        )));
    }
    Ok(())
}

fn ensure_groups(current: usize, target: usize, level: Level) -> Result<(), CommandError> {
    if target < current {
        return Err(unreachable_goal(format!(
            "the cluster has {current} mail groups, and none can be removed"
        )));
    }
    // A restore must be able to bootstrap all groups.
    let groups_max = if level >= Level::LARGE_CLUSTERS {
        MAIL_GROUPS_MAX
    } else {
        BOOTSTRAP_ROWS_MAX - 1
    };
    if target > groups_max {
        return Err(Rejection::too_many("mail groups", groups_max).into());
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::Replica;

    fn set(replicas: Option<usize>, directory: Option<usize>, groups: Option<usize>) -> SetSeats {
        SetSeats {
            goal: SeatGoal {
                replicas,
                directory,
                groups,
            },
            accept_risk: false,
        }
    }

    #[test]
    fn reducing_voters_requires_accept_risk_only_once() {
        let mut directory = Replica::bootstrapped().at_level(Level::GROWTH);
        for fewer in [set(Some(1), None, None), set(None, Some(1), None)] {
            assert_eq!(directory.apply_rejected(fewer.clone()), Rejection::FewerVoters);
            directory.apply_ok(SetSeats {
                accept_risk: true,
                ..fewer.clone()
            });
            directory.apply_ok(fewer);
        }
        assert_eq!(directory.topology().seats.goal, set(Some(1), Some(1), None).goal);
    }

    #[test]
    fn a_goal_that_cannot_be_reached_is_refused() {
        for (goal, reason) in [
            (set(Some(0), None, None), "not 0"),
            (set(Some(2), None, None), "not 2"),
            (set(None, Some(7), None), "not 7"),
            (set(None, Some(5), None), "the cluster has 3"),
            (set(None, None, Some(1)), "none can be removed"),
            (set(None, None, Some(1_024)), "1023"),
        ] {
            let rejection = Replica::bootstrapped()
                .at_level(Level::GROWTH)
                .apply_rejected(goal)
                .to_string();
            assert!(rejection.contains(reason), "{rejection}");
        }
    }

    #[test]
    fn new_groups_get_as_many_replicas_as_the_others_have() {
        let mut directory = Replica::bootstrapped().at_level(Level::GROWTH);
        directory.apply_ok(set(None, None, Some(4)));
        assert_eq!(directory.topology().seats.goal, set(Some(3), None, Some(4)).goal);
    }
}
