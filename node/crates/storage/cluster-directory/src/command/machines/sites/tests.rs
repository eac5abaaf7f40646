//! Tests of the sites of nodes, and of the roles of sites.

use mail_model::Level;

use super::*;
use crate::record::golden;
use crate::testing::{Replica, add_node_command, bootstrap_command, mark, node_site, rebootstrap_command};
use crate::{AddNode, RecoverFromReplica, RemoveNode};

fn node(number: u8) -> NodeId {
    NodeId([number; 16])
}

fn locate(number: u8, site: Option<NodeSite>) -> SetNodeSite {
    let node = node(number);
    SetNodeSite { node, site }
}

fn storage_only(name: &str) -> NodeSite {
    NodeSite {
        storage_only: true,
        ..node_site(name)
    }
}

/// A cluster whose first nodes have these sites. It has three nodes.
fn cluster(sites: &[&str]) -> Replica {
    let mut directory = Replica::bootstrapped().at_level(Level::SITES);
    for (number, site) in (1..).zip(sites) {
        directory.apply_ok(locate(number, Some(node_site(site))));
    }
    directory
}

fn standby(epoch: u64, site: Option<&str>) -> SetSiteRoles {
    SetSiteRoles {
        epoch,
        standby: site.map(str::to_owned),
        releases_former: false,
    }
}

/// n1 and n2 are at the primary site `a`, and n3 at the standby `b`. The epoch is 1.
fn with_standby() -> Replica {
    let mut directory = cluster(&["a", "a", "b"]);
    directory.apply_ok(standby(0, Some("b")));
    directory
}

/// Promotes the site of n3.
fn promotion() -> RecoverFromReplica {
    RecoverFromReplica {
        replica: ReplicaId(3),
        promotes: true,
    }
}

/// The message with which the command is rejected.
fn refusal(directory: &mut Replica, command: impl Into<crate::DirectoryCommand>) -> String {
    let before = directory.rows();
    let rejection = directory.apply_rejected(command);
    assert_eq!(directory.rows(), before);
    rejection.to_string()
}

fn event_texts(directory: &Replica) -> Vec<String> {
    let events = rows::events_after(&directory.view(), 0).unwrap();
    events.into_iter().map(|event| event.text).collect()
}

#[test]
fn sites_count_once_every_node_has_one() {
    let mut directory = cluster(&["a", "b"]);
    let partial = directory.topology();
    assert!(partial.sites().is_empty() && partial.site_of(node(1)).is_none());
    assert!(refusal(&mut directory, standby(0, Some("b"))).contains("node n3 has no site"));
    directory.apply_ok(locate(3, Some(storage_only("c"))));
    let complete = directory.topology();
    assert_eq!(complete.sites().get(&node(3)), complete.site_of(node(3)).as_ref());
    assert!(complete.is_serving(node(1)) && !complete.is_serving(node(3)));
    assert_eq!(complete.machine_changes, Some(3));
}

#[test]
fn sites_need_their_level() {
    let mut directory = Replica::bootstrapped().at_level(Level(28));
    let site = Some(node_site("a"));
    let added = AddNode {
        site: site.clone(),
        ..add_node_command(4)
    };
    assert!(refusal(&mut directory, locate(1, site.clone())).contains("needs level 29"));
    assert!(refusal(&mut directory, added).contains("needs level 29"));
    for (level, expected) in [(28, 0), (29, 3)] {
        let mut command = bootstrap_command();
        command.level = mark(level);
        for new in &mut command.nodes {
            new.site.clone_from(&site);
        }
        let mut directory = Replica::new();
        directory.apply_ok(command);
        assert_eq!(directory.topology().sites().len(), expected);
    }
}

#[test]
fn standby_needs_exactly_one_other_site_that_serves() {
    let text = refusal(&mut cluster(&["a", "b", "c"]), standby(0, Some("c")));
    assert!(text.ends_with("there would be 2: a, b"), "{text}");
    let mut directory = cluster(&["a", "a", "a"]);
    assert!(refusal(&mut directory, standby(0, Some("a"))).ends_with("there would be none"));
    assert!(refusal(&mut directory, standby(0, Some("B"))).contains("a-z"));
    directory.apply_ok(standby(0, Some("b")));
    assert_eq!(directory.topology().primary_site(), Some("a"));
    directory.apply_ok(locate(3, Some(storage_only("b"))));
    assert!(refusal(&mut directory, standby(1, Some("a"))).contains("no node would serve"));
}

#[test]
fn roles_change_only_from_the_epoch_that_the_sender_has_read() {
    let mut directory = with_standby();
    assert!(refusal(&mut directory, standby(0, Some("a"))).contains("changed meanwhile"));
    for repetition in [standby(0, Some("b")), standby(1, Some("b"))] {
        directory.apply_ok(repetition);
        assert!(!directory.has_written);
    }
    directory.apply_ok(standby(1, Some("a")));
    assert_eq!(directory.topology().primary_site(), Some("b"));
    directory.apply_ok(standby(2, None));
    let (epoch, inactive) = (3, None);
    assert_eq!(directory.topology().site_roles, SiteRoles { epoch, inactive });
    assert_eq!(
        event_texts(&directory),
        [
            "site a is the primary, and site b is the standby",
            "site b is the primary, and site a is the standby",
            "all sites are active, and there is no standby",
        ]
    );
}

#[test]
fn nodes_cannot_break_the_roles() {
    let mut directory = with_standby();
    let add = |site: Option<NodeSite>| AddNode {
        site,
        ..add_node_command(4)
    };
    assert!(refusal(&mut directory, locate(1, Some(node_site("c")))).contains("2: a, c"));
    assert!(refusal(&mut directory, locate(1, None)).contains("node n1 has no site"));
    assert!(refusal(&mut directory, add(Some(node_site("c")))).contains("2: a, c"));
    directory.apply_ok(standby(1, Some("a")));
    let remove = RemoveNode {
        node: node(3),
        give_up: true,
        is_refused: false,
    };
    assert!(refusal(&mut directory, remove).contains("there would be none"));
    directory.apply_ok(add(Some(node_site("a"))));
    assert_eq!(directory.topology().site_of(node(4)).unwrap().role, SiteRole::Standby);
}

#[test]
fn new_node_of_a_cluster_with_sites_needs_one() {
    let text = refusal(&mut cluster(&["a", "b", "c"]), add_node_command(4));
    assert!(text.contains("node n4 has no site"), "{text}");
}

#[test]
fn promotion_makes_the_other_site_the_former_primary() {
    let mut plain = with_standby();
    plain.apply_ok(RecoverFromReplica::of(ReplicaId(3)));
    assert_eq!(plain.topology().site_roles, with_standby().topology().site_roles);

    // A switch that only the lost site has seen, or whose votes have not moved yet.
    let mut switched = with_standby();
    switched.apply_ok(standby(1, Some("a")));
    let lost_epoch = switched.topology().site_roles.epoch;
    for mut directory in [with_standby(), switched] {
        directory.apply_ok(promotion());
        let roles = directory.topology().site_roles;
        assert_eq!(roles.site_with(SiteRole::Former), Some("a"));
        assert!(roles.epoch > lost_epoch);
        directory.apply_ok(promotion());
        assert_eq!(directory.topology().site_roles, roles);
        let last = event_texts(&directory).pop().unwrap();
        assert_eq!(last, "site b was promoted, and site a is the former primary");
    }
}

#[test]
fn former_primary_keeps_its_role_until_its_data_is_released() {
    let mut directory = with_standby();
    directory.apply_ok(promotion());
    let epoch = directory.topology().site_roles.epoch;
    let releasing = |site: &str| SetSiteRoles {
        releases_former: true,
        ..standby(epoch, Some(site))
    };
    for site in [None, Some("a")] {
        assert!(refusal(&mut directory, standby(epoch, site)).contains("site merge"));
    }
    assert!(refusal(&mut directory, locate(1, Some(node_site("b")))).contains("site merge"));
    assert!(refusal(&mut directory, releasing("b")).contains("cannot become the primary"));
    directory.apply_ok(releasing("a"));
    assert_eq!(directory.topology().site_roles.site_with(SiteRole::Standby), Some("a"));
}

#[test]
fn restored_cluster_has_its_own_sites_and_no_standby() {
    let mut directory = with_standby();
    let mut command = rebootstrap_command();
    for new in &mut command.bootstrap.nodes {
        new.site = Some(node_site("b"));
    }
    directory.apply_ok(command);
    let topology = directory.topology();
    assert!(topology.site_roles.is_initial() && !topology.sites().is_empty());
}

#[test]
fn roles_of_version_1_stay_readable() {
    golden::check(&with_standby().topology().site_roles, "01820182616201");
    golden::check(&RecoverFromReplica::of(ReplicaId(3)), "018103");
    golden::check(&promotion(), "018203f5");
}

#[test]
fn a_merge_is_complete_when_the_groups_of_its_promotion_are_merged() {
    use crate::{Fork, MergeStep, RecordSiteMerge};

    let mut directory = with_standby();
    let record = |group, step| RecordSiteMerge {
        group: GroupId(group),
        step,
    };
    let promoted = |time_ms| {
        let index = mail_model::LogIndex(5);
        MergeStep::Promoted(Fork { index, time_ms })
    };
    let state = |directory: &Replica| crate::query::site_merge(&directory.view()).unwrap();
    refusal(&mut directory, record(1, promoted(1)));
    directory.apply_ok(promotion());
    let epoch = state(&directory).epoch;
    for (group, time_ms) in [(0, 7), (1, 8), (1, 9)] {
        directory.apply_ok(record(group, promoted(time_ms)));
    }
    assert_eq!(state(&directory).groups[&GroupId(1)].fork.time_ms, 8);
    refusal(&mut directory, record(1, MergeStep::Merged(epoch - 1)));
    for group in [0, 1] {
        assert!(!state(&directory).is_complete());
        directory.apply_ok(record(group, MergeStep::Merged(epoch)));
    }
    assert!(state(&directory).is_complete());
    directory.apply_ok(SetSiteRoles {
        releases_former: true,
        ..standby(epoch, None)
    });
    assert!(state(&directory).groups.is_empty());
}

#[test]
fn a_group_that_is_recovered_again_is_merged_again_from_the_lower_fork() {
    use crate::{Fork, MergeStep, RecordSiteMerge};

    let fork = |time_ms| Fork {
        index: mail_model::LogIndex(time_ms),
        time_ms,
    };
    for (level, expected) in [(Level::SITES, (5, true)), (Level::ONE_ZERO, (3, false))] {
        let (mut directory, group) = (with_standby().at_level(level), GroupId(1));
        directory.apply_ok(promotion());
        let epoch = crate::query::site_merge(&directory.view()).unwrap().epoch;
        let [first, older, newer] = [5, 3, 9].map(|at| MergeStep::Promoted(fork(at)));
        for step in [first, MergeStep::Merged(epoch), older, newer] {
            directory.apply_ok(RecordSiteMerge { group, step });
        }
        let row = crate::query::site_merge(&directory.view()).unwrap().groups[&group];
        assert_eq!((row.fork, row.is_merged), (fork(expected.0), expected.1));
    }
}
