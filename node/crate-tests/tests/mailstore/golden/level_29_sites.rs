//! The scripts of level 29 for sites.

use cluster_directory::limits::{RECOVERY_ID_GAP, SITE_NAME_BYTES_MAX};
use cluster_directory::testing::{add_node_command, bootstrap_command, mark, node_site, rebootstrap_command};
use cluster_directory::{
    AddNode, AdvanceReplica, BootstrapCluster, ChangeSeats, Fork, MergeStep, RecordSiteMerge, RecoverFromReplica,
    RemoveNode, RetireReplicas, SetNodeSite, SetSeats, SetSiteRoles,
};
use mail_model::{GroupId, Level, LogIndex, NodeId, ReplicaId, ShelfId};
use placement::{NodeSite, ReplicaPlace, SeatGoal, SeatStep, Stage};

use super::Script;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[
    ("level-29/directory-standby", Directory, standby),
    ("level-29/directory-three-sites", Directory, three_sites),
];

/// Its replicas are 4, 5 and 6, on the nodes 1, 2 and 3.
const GROUP: GroupId = GroupId(1);

pub(super) fn locate(node: u8, site: Option<NodeSite>) -> SetNodeSite {
    let node = NodeId([node; 16]);
    SetNodeSite { node, site }
}

fn add_node(node: u8, site: &str) -> AddNode {
    AddNode {
        site: Some(node_site(site)),
        ..add_node_command(node)
    }
}

pub(super) fn set_standby(epoch: u64, site: Option<&str>) -> SetSiteRoles {
    SetSiteRoles {
        epoch,
        standby: site.map(str::to_owned),
        releases_former: false,
    }
}

fn set_replicas(replicas: usize) -> SetSeats {
    SetSeats {
        goal: SeatGoal {
            replicas: Some(replicas),
            ..SeatGoal::default()
        },
        accept_risk: false,
    }
}

fn seat_step(step: SeatStep) -> ChangeSeats {
    ChangeSeats { group: GROUP, step }
}

fn add_learner(node: u8) -> ChangeSeats {
    seat_step(SeatStep::Add(ReplicaPlace {
        node: NodeId([node; 16]),
        shelf: ShelfId([0x10 + node; 16]),
    }))
}

fn standby(log: &mut Recorder) {
    log.expect_changed(bootstrap_command());
    log.describe("a standby needs a site for each node, and one other site");
    log.expect_unchanged(locate(9, Some(node_site("a"))));
    log.expect_unchanged(locate(1, Some(node_site(&"a".repeat(SITE_NAME_BYTES_MAX + 1)))));
    for node in [1, 1, 2] {
        log.expect_changed(locate(node, Some(node_site("a"))));
    }
    log.expect_unchanged(set_standby(0, Some("b")));
    let storage_only = NodeSite {
        storage_only: true,
        ..node_site("b")
    };
    log.expect_changed(locate(3, Some(storage_only)));
    for site in ["a", "c", "B"] {
        log.expect_unchanged(set_standby(0, Some(site)));
    }
    log.expect_changed(locate(3, Some(node_site("b"))));
    for epoch in [0, 0, 1] {
        log.expect_changed(set_standby(epoch, Some("b")));
    }
    log.expect_unchanged(set_standby(0, Some("a")));

    log.describe("nodes cannot break the roles");
    log.expect_unchanged(locate(1, None));
    log.expect_unchanged(add_node_command(4));
    log.expect_unchanged(add_node(4, "c"));
    log.expect_unchanged(set_replicas(3));
    log.expect_changed(add_node(4, "a"));
    log.expect_changed(set_standby(1, Some("a")));
    log.expect_unchanged(RemoveNode {
        node: NodeId([3; 16]),
        give_up: true,
        is_refused: false,
    });
    log.expect_changed(set_standby(2, None));
    log.expect_changed(set_standby(3, Some("b")));
    swap(log);
    promote(log, 4 + u64::from(RECOVERY_ID_GAP));
}

fn swap(log: &mut Recorder) {
    log.describe("a vote moves from the standby to the primary");
    let learner = ReplicaId(10);
    let swap_with = |voter| seat_step(SeatStep::Swap(learner, ReplicaId(voter)));
    log.expect_changed(add_learner(4));
    log.expect_unchanged(swap_with(6));
    log.expect_changed(AdvanceReplica {
        replica: learner,
        stage: Stage::Member,
    });
    log.expect_unchanged(swap_with(5));
    log.expect_changed(swap_with(6));
    let voters = [4, 5, 10].map(ReplicaId).into();
    log.expect_changed(seat_step(SeatStep::End(log.last_index(), voters)));
}

/// `epoch` is that of the roles after the promotion.
fn promote(log: &mut Recorder, epoch: u64) {
    log.describe("after a promotion, a group restarts from its learner");
    let record = |step| RecordSiteMerge { group: GROUP, step };
    let fork = |time_ms| {
        let index = LogIndex(5);
        record(MergeStep::Promoted(Fork { index, time_ms }))
    };
    log.expect_unchanged(fork(6));
    for time_ms in [7, 8] {
        log.expect_changed(RecoverFromReplica {
            replica: ReplicaId(3),
            promotes: true,
        });
        log.expect_changed(fork(time_ms));
    }
    let restart = seat_step(SeatStep::Restart(ReplicaId(6)));
    log.expect_unchanged(restart.clone());
    log.expect_changed(RetireReplicas {
        replicas: [4, 5, 10].map(ReplicaId).to_vec(),
        accept_data_loss: true,
    });
    log.expect_changed(restart);
    log.expect_unchanged(add_learner(1));

    log.describe("the former primary keeps its role until its data is released");
    log.expect_unchanged(locate(1, Some(node_site("b"))));
    log.expect_unchanged(set_standby(epoch, Some("a")));
    log.expect_unchanged(record(MergeStep::Merged(epoch - 1)));
    log.expect_changed(record(MergeStep::Merged(epoch)));
    let release = |site| SetSiteRoles {
        releases_former: true,
        ..set_standby(epoch, Some(site))
    };
    log.expect_unchanged(release("b"));
    log.expect_changed(release("a"));
    log.expect_changed(add_learner(1));

    log.describe("a restored cluster has its own sites, and no standby");
    let mut restore = rebootstrap_command();
    restore.bootstrap.nodes[0].site = Some(node_site("c"));
    for replica in &mut restore.bootstrap.replicas {
        replica.id.0 += 4 * u64::from(RECOVERY_ID_GAP);
    }
    log.expect_changed(restore);
}

fn three_sites(log: &mut Recorder) {
    let bootstrap = |sites: [&str; 3]| {
        let mut command = BootstrapCluster {
            level: mark(Level::SITES.0),
            ..bootstrap_command()
        };
        for (node, site) in command.nodes.iter_mut().zip(sites) {
            node.site = Some(node_site(site));
        }
        command
    };
    log.expect_unchanged(bootstrap(["a", "b", "-"]));
    log.expect_changed(bootstrap(["a", "b", "c"]));
    log.describe("no site may get the majority of the voters");
    log.expect_changed(add_node(4, "a"));
    log.expect_changed(add_node(5, "a"));
    log.expect_unchanged(set_replicas(5));
    log.expect_changed(add_node(6, "b"));
    log.expect_changed(set_replicas(5));
}
