//! Derives from a measurement how full shelves and classes are, when they will be full, and what needs attention. No I/O.

use std::collections::{BTreeMap, BTreeSet};

use cluster_config::Inventory;
use cluster_config::admin::{
    CapacityReport, CapacityWarning, ClassCapacityRow, NodeLossRow, ShelfCapacityRow, SpaceRow, group_list,
};
use mail_model::ShelfId;
use placement::{NodeLoss, PlannerInput};

use crate::limits::{ADVISED_GROUP_BYTES_MAX, FULL_SOON_DAYS};
use crate::problem::{Problem, ProblemKind};

/// The report without domains and accounts. A shelf is full at `full_percent`. `recently_full` is as for the planner's forecast.
#[must_use]
pub fn report(
    input: &PlannerInput<'_>,
    inventory: &Inventory,
    full_percent: u32,
    recently_full: &BTreeSet<ShelfId>,
) -> CapacityReport {
    let shelves = shelf_rows(input, inventory, full_percent);
    let losses = input.node_losses();
    let nodes = Vec::from_iter(inventory.nodes.iter().map(|node| NodeLossRow {
        node: node.name.clone(),
        loss: losses.get(&node.id).copied().unwrap_or_default(),
    }));
    let mut warnings = Vec::from_iter(shelves.iter().filter_map(|row| {
        let days = row.space.days_until_full.filter(|days| *days <= FULL_SOON_DAYS)?;
        let shelf = row.shelf.clone();
        Some(CapacityWarning::FullSoon { shelf, days })
    }));
    let needed_nodes = nodes.iter().filter(|row| row.loss == NodeLoss::NoSpace);
    let needed_nodes = Vec::from_iter(needed_nodes.map(|row| row.node.clone()));
    warnings.extend((!needed_nodes.is_empty()).then_some(CapacityWarning::NoSpaceForLoss { nodes: needed_nodes }));
    let (groups, lacking_bytes) = input.groups_without_space(recently_full);
    // Otherwise the groups are not measured yet, or the shelves' own problems say that they are full.
    if lacking_bytes > 0 {
        let groups = groups.iter().map(|group| group.0).collect();
        warnings.push(CapacityWarning::NoSpaceForRebuild { groups, lacking_bytes });
    }
    let mut unmet: BTreeMap<String, Vec<u32>> = BTreeMap::new();
    for group in input.groups_outside_class(recently_full) {
        let class = input.capacity.group_classes[&group].clone();
        unmet.entry(class).or_default().push(group.0);
    }
    warnings.extend(
        unmet
            .into_iter()
            .map(|(class, groups)| CapacityWarning::ClassUnmet { class, groups }),
    );
    let groups = input.capacity.usage.groups.iter();
    let large_groups = groups.filter(|(_, usage)| usage.bytes > ADVISED_GROUP_BYTES_MAX);
    CapacityReport {
        classes: class_rows(&shelves, full_percent),
        large_groups: large_groups.map(|(group, _)| group.0).collect(),
        shelves,
        nodes,
        warnings,
        ..CapacityReport::default()
    }
}

fn shelf_rows(input: &PlannerInput<'_>, inventory: &Inventory, full_percent: u32) -> Vec<ShelfCapacityRow> {
    let capacity = input.capacity;
    let mail_bytes = capacity.mail_bytes_by_shelf(input.sites, input.groups);
    let shelves = (inventory.nodes.iter()).flat_map(|node| node.shelves.iter().map(move |shelf| (node, shelf)));
    let rows = shelves.filter_map(|(node, shelf)| {
        let usage = capacity.usage.shelves.get(&shelf.id)?;
        let space = SpaceRow {
            size_bytes: usage.size_bytes,
            used_bytes: usage.used_bytes,
            mail_bytes: mail_bytes.get(&shelf.id).copied().unwrap_or(0),
            growth_bytes: usage.growth_bytes,
            days_until_full: None,
        };
        Some(ShelfCapacityRow {
            shelf: format!("{}/{}", node.name, shelf.name),
            class: capacity.shelf_classes.get(&shelf.id).cloned(),
            space: with_days_until_full(space, full_percent),
        })
    });
    rows.collect()
}

fn class_rows(shelves: &[ShelfCapacityRow], full_percent: u32) -> Vec<ClassCapacityRow> {
    let mut sums: BTreeMap<Option<String>, SpaceRow> = BTreeMap::new();
    for ShelfCapacityRow { class, space, .. } in shelves {
        let sum = sums.entry(class.clone()).or_default();
        sum.size_bytes = sum.size_bytes.saturating_add(space.size_bytes);
        sum.used_bytes = sum.used_bytes.saturating_add(space.used_bytes);
        sum.mail_bytes += space.mail_bytes;
        sum.growth_bytes = (sum.growth_bytes.into_iter().chain(space.growth_bytes)).reduce(i64::saturating_add);
    }
    let rows = sums.into_iter().map(|(class, sum)| ClassCapacityRow {
        class,
        space: with_days_until_full(sum, full_percent),
    });
    rows.collect()
}

fn with_days_until_full(space: SpaceRow, full_percent: u32) -> SpaceRow {
    let free_bytes = (space.size_bytes / 100 * u64::from(full_percent)).saturating_sub(space.used_bytes);
    let growth_bytes = space.growth_bytes.and_then(|bytes| u64::try_from(bytes).ok());
    SpaceRow {
        days_until_full: growth_bytes.and_then(|bytes| free_bytes.checked_div(bytes)),
        ..space
    }
}

/// The note on the [`CapacityReport::large_groups`], if there are any.
#[must_use]
pub fn large_groups_note(report: &CapacityReport) -> Option<String> {
    (!report.large_groups.is_empty()).then(|| {
        format!(
            "more than {} of mail is in {}. A replica is rebuilt only where a whole group fits, so add groups and move large \
             accounts to them",
            crate::amounts::bytes(ADVISED_GROUP_BYTES_MAX),
            group_list(report.large_groups.iter().copied())
        )
    })
}

/// A warning as `holdfast status` lists it.
#[must_use]
pub fn problem(warning: &CapacityWarning) -> Problem {
    match warning {
        CapacityWarning::FullSoon { shelf, days } => Problem::new(
            ProblemKind::Capacity,
            shelf,
            &format!(
                "shelf {shelf} will be full in {} at its present growth",
                describe_days(*days)
            ),
            "add a shelf, or see what holdfast rebalance --dry-run would move",
        ),
        CapacityWarning::NoSpaceForLoss { nodes } => Problem::new(
            ProblemKind::Capacity,
            "",
            &format!(
                "if {} were lost, the other nodes would lack the space for its replicas",
                nodes.join(" or ")
            ),
            "add shelves; holdfast capacity has the details",
        ),
        CapacityWarning::NoSpaceForRebuild { groups, lacking_bytes } => Problem::new(
            ProblemKind::Capacity,
            "",
            &format!(
                "the missing replicas of {} cannot be rebuilt: the shelves lack space for about {} of mail",
                group_list(groups.iter().copied()),
                crate::amounts::bytes(*lacking_bytes)
            ),
            "bring back or replace the shelf that had them, or add a shelf",
        ),
        CapacityWarning::ClassUnmet { class, groups } => Problem::new(
            ProblemKind::ClassUnmet,
            class,
            &format!(
                "the class {class} cannot be kept for all replicas of {}",
                group_list(groups.iter().copied())
            ),
            "give the class to healthy shelves with free space, on as many nodes and racks as the replicas use",
        ),
        CapacityWarning::Unknown => Problem::new(
            ProblemKind::Capacity,
            "newer release",
            "a node of a newer release warns about space",
            "run holdfast status with that release",
        ),
    }
}

/// Formats a number of whole days.
#[must_use]
pub fn describe_days(days: u64) -> String {
    match days {
        0 => "less than a day".to_owned(),
        1 => "1 day".to_owned(),
        2..=3_650 => format!("{days} days"),
        _ => "over 10 years".to_owned(),
    }
}

/// Formats a daily growth.
#[must_use]
pub fn describe_growth(growth_bytes: Option<i64>) -> String {
    match growth_bytes {
        None => "not known yet".to_owned(),
        Some(bytes @ ..0) => format!("-{}", crate::amounts::bytes(bytes.unsigned_abs())),
        Some(bytes) => crate::amounts::bytes(bytes.unsigned_abs()),
    }
}

/// Says what the loss of a node would mean.
#[must_use]
pub fn describe_loss(loss: NodeLoss) -> &'static str {
    match loss {
        NodeLoss::Absorbed => "the other nodes can rebuild its replicas",
        NodeLoss::NoSpareNode => "there is no spare node for its replicas",
        NodeLoss::NoSpace => "the other nodes lack the space for its replicas",
        NodeLoss::NoOtherCopy => "some mail has no copy on another node",
    }
}

#[cfg(test)]
mod tests {
    use cluster_config::{NodeEntry, ShelfEntry};
    use mail_model::{ClusterId, GroupId, NodeId, ReplicaId};
    use placement::{Capacity, GroupUsage, Labels, ShelfCondition, ShelfUsage, place};

    use super::*;

    /// Four nodes with one shelf of 1,000 bytes each, half used, and four groups of 100 bytes.
    fn report_after(change: impl FnOnce(&mut Capacity)) -> CapacityReport {
        let node = |number: u8| NodeEntry {
            id: NodeId([number; 16]),
            name: format!("n{number}"),
            reach: None,
            shelves: vec![ShelfEntry {
                id: ShelfId([number; 16]),
                name: "a".to_owned(),
                weight: 100,
                labels: Labels::default(),
            }],
            site: None,
        };
        let inventory = Inventory {
            cluster: ClusterId([0; 16]),
            revision: (0, 0),
            is_as_founded: true,
            nodes: (1..=4).map(node).collect(),
            removed: Vec::new(),
            keys: Vec::new(),
            roles: cluster_config::SiteRolesEntry::default(),
        };
        let sites = inventory.shelf_sites();
        let plans = place(&sites, 4, 3, &mut ReplicaId(1));
        let shelf = ShelfUsage {
            size_bytes: 1_000,
            used_bytes: 500,
            mail_bytes_max: 650,
            ..ShelfUsage::default()
        };
        let group = GroupUsage {
            bytes: 100,
            free_tenths: 4,
        };
        let mut capacity = Capacity::default();
        capacity.usage.shelves = sites.iter().map(|site| (site.shelf, shelf)).collect();
        capacity.usage.groups = (1..=4).map(|id| (GroupId(id), group)).collect();
        change(&mut capacity);
        let input = PlannerInput {
            sites: &sites,
            groups: &plans
                .iter()
                .map(|plan| (plan.group, plan.assignments().collect()))
                .collect(),
            shelves: sites
                .iter()
                .map(|site| (site.shelf, ShelfCondition::default()))
                .collect(),
            capacity: &capacity,
        };
        report(&input, &inventory, 95, &BTreeSet::new())
    }

    #[test]
    fn large_group_gets_a_note_and_no_warning() {
        assert_eq!(large_groups_note(&report_after(|_| ())), None);
        let report = report_after(|capacity| {
            (capacity.usage.shelves.values_mut()).for_each(|shelf| shelf.mail_bytes_max = u64::MAX / 8);
            capacity.usage.groups.entry(GroupId(2)).or_default().bytes = ADVISED_GROUP_BYTES_MAX + 1;
        });
        assert!(large_groups_note(&report).unwrap().contains("of mail is in group 2."));
        assert_eq!(report.warnings, []);
    }

    fn descriptions(report: &CapacityReport) -> Vec<String> {
        report
            .warnings
            .iter()
            .map(|warning| problem(warning).description)
            .collect()
    }

    #[test]
    fn only_a_shelf_that_is_full_within_a_month_is_a_problem() {
        let report = report_after(|capacity| {
            for (shelf, growth_bytes) in capacity.usage.shelves.values_mut().zip([15, 14, 0, -4]) {
                shelf.growth_bytes = Some(growth_bytes);
            }
        });
        let days = Vec::from_iter(report.shelves.iter().map(|row| row.space.days_until_full));
        assert_eq!(days, [Some(30), Some(32), None, None]);
        assert_eq!(
            descriptions(&report),
            ["shelf n1/a will be full in 30 days at its present growth"]
        );
        let sum = report.classes[0].space;
        assert_eq!(
            (sum.mail_bytes, sum.used_percent(), sum.days_until_full),
            (1_200, 50, Some(72))
        );
    }

    #[test]
    fn too_little_space_for_the_loss_of_a_node_is_one_problem() {
        let report = report_after(|capacity| {
            (capacity.usage.shelves.values_mut()).for_each(|shelf| shelf.mail_bytes_max = 399);
        });
        let expected = "if n1 or n2 or n3 or n4 were lost, the other nodes would lack the space for its replicas";
        assert_eq!(descriptions(&report), [expected]);
    }

    #[test]
    fn a_class_without_enough_shelves_is_a_problem() {
        let report = report_after(|capacity| {
            capacity.group_classes.insert(GroupId(2), "fast".to_owned());
        });
        assert_eq!(
            descriptions(&report),
            ["the class fast cannot be kept for all replicas of group 2"]
        );
    }
}
