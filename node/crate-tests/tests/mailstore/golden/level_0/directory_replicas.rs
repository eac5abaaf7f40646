//! The directory: cluster bootstrap, and the lifecycles of shelves and replicas.

use cluster_directory::limits::{BOOTSTRAP_REPLICAS_MAX, BOOTSTRAP_ROWS_MAX, NAME_BYTES_MAX, SEALED_KEY_BYTES_MAX};
use cluster_directory::testing::{address, bootstrap_command, domain};
use cluster_directory::{
    AddAccount, AddDomain, AdvanceReplica, BootstrapCluster, ChangeReply, DirectoryCommand, DrainShelf, NewNode,
    NewReplica, NewShelf, RecoverFromReplica, RemoveAccount, ReplaceReplica, RetireReplicas,
};
use mail_model::{ClusterId, GroupId, NodeId, ReplicaId, ShelfId};
use placement::Stage;

use crate::golden::recorder::Recorder;

pub(super) fn script(log: &mut Recorder) {
    log.describe("there is no cluster yet");
    for command in [
        drain(1, true),
        advance(1, Stage::Member),
        replace(1, 2),
        retire(&[1], true),
        RecoverFromReplica::of(ReplicaId(1)).into(),
    ] {
        log.expect_unchanged(command);
    }
    bootstrap(log);
    shelves(log);
    successors(log);
    replica_retirement(log);
    alone(log);
}

fn shelf(number: u8) -> ShelfId {
    ShelfId([0x10 + number; 16])
}

fn drain(number: u8, drained: bool) -> DirectoryCommand {
    let shelf = shelf(number);
    DrainShelf {
        shelf,
        drained,
        accept_risk: false,
    }
    .into()
}

fn advance(replica: u64, stage: Stage) -> DirectoryCommand {
    let replica = ReplicaId(replica);
    AdvanceReplica { replica, stage }.into()
}

fn replace(replica: u64, on: u8) -> DirectoryCommand {
    let (replica, shelf) = (ReplicaId(replica), shelf(on));
    ReplaceReplica { replica, shelf }.into()
}

fn retire(replicas: &[u64], accept_data_loss: bool) -> DirectoryCommand {
    let replicas = replicas.iter().copied().map(ReplicaId).collect();
    RetireReplicas {
        replicas,
        accept_data_loss,
    }
    .into()
}

/// A bootstrap command with four shelves and a non-voting replica.
fn larger_bootstrap() -> BootstrapCluster {
    let mut bootstrap_cmd = bootstrap_command();
    bootstrap_cmd.shelves.push(NewShelf {
        id: shelf(4),
        node: NodeId([3; 16]),
        name: "shelf2".to_owned(),
    });
    bootstrap_cmd.replicas.push(NewReplica {
        id: ReplicaId(20),
        group: GroupId::SYSTEM,
        shelf: shelf(4),
        learner: true,
    });
    bootstrap_cmd
}

fn bootstrap(log: &mut Recorder) {
    log.describe("what a cluster cannot be founded with");
    let invalid_changes: [fn(&mut BootstrapCluster); 17] = [
        |bootstrap_cmd| bootstrap_cmd.nodes = vec![bootstrap_cmd.nodes[0].clone(); BOOTSTRAP_ROWS_MAX + 1],
        |bootstrap_cmd| bootstrap_cmd.replicas = vec![bootstrap_cmd.replicas[0].clone(); BOOTSTRAP_REPLICAS_MAX + 1],
        |bootstrap_cmd| bootstrap_cmd.sealed_authority_key = Some("k".repeat(SEALED_KEY_BYTES_MAX + 1)),
        |bootstrap_cmd| bootstrap_cmd.nodes.push(bootstrap_cmd.nodes[0].clone()),
        |bootstrap_cmd| bootstrap_cmd.shelves.push(bootstrap_cmd.shelves[0].clone()),
        |bootstrap_cmd| bootstrap_cmd.groups.push(GroupId(1)),
        |bootstrap_cmd| bootstrap_cmd.replicas[1].id = ReplicaId(1),
        |bootstrap_cmd| bootstrap_cmd.nodes[1].name = "n1".to_owned(),
        |bootstrap_cmd| bootstrap_cmd.replicas[1].shelf = bootstrap_cmd.replicas[0].shelf,
        |bootstrap_cmd| bootstrap_cmd.nodes[1].name = String::new(),
        |bootstrap_cmd| bootstrap_cmd.shelves[1].name = "n".repeat(NAME_BYTES_MAX + 1),
        |bootstrap_cmd| bootstrap_cmd.shelves[1].node = NodeId([9; 16]),
        |bootstrap_cmd| bootstrap_cmd.replicas[1].group = GroupId(9),
        |bootstrap_cmd| bootstrap_cmd.groups.push(GroupId(9)),
        |bootstrap_cmd| {
            bootstrap_cmd.groups.remove(0);
            bootstrap_cmd
                .replicas
                .retain(|replica| replica.group != GroupId::SYSTEM);
        },
        |bootstrap_cmd| bootstrap_cmd.replicas[1].id = ReplicaId(u64::MAX),
        |bootstrap_cmd| {
            bootstrap_cmd.nodes[2] = NewNode {
                id: NodeId([9; 16]),
                name: "\u{fc}\"\n".repeat(40),
                site: None,
            }
        },
    ];
    for change in invalid_changes {
        let mut bootstrap_cmd = larger_bootstrap();
        change(&mut bootstrap_cmd);
        log.expect_unchanged(bootstrap_cmd);
    }
    log.describe("a cluster is founded once");
    log.expect_changed(larger_bootstrap());
    log.expect_changed(bootstrap_command());
    let cluster = ClusterId([8; 16]);
    log.expect_unchanged(BootstrapCluster {
        cluster,
        ..bootstrap_command()
    });
}

fn shelves(log: &mut Recorder) {
    log.describe("a shelf is to be empty, or no longer");
    for drained in [true, true, false, false] {
        log.expect_changed(drain(4, drained));
    }
    log.expect_unchanged(drain(9, true));
}

fn successors(log: &mut Recorder) {
    log.describe("a replica gets a successor, one at a time in its group");
    log.expect_unchanged(replace(99, 4));
    log.expect_unchanged(replace(4, 1));
    log.expect_unchanged(replace(4, 9));
    let replica = ReplicaId(21);
    assert_eq!(log.outcome(replace(4, 4)), ChangeReply::ReplicaPlanned { replica });
    log.expect_unchanged(replace(4, 4));
    log.expect_unchanged(replace(5, 4));
    log.describe("its stages only grow, and at the end its predecessor is retired");
    log.expect_unchanged(advance(99, Stage::Member));
    for stage in [
        Stage::Planned,
        Stage::Joining,
        Stage::Joining,
        Stage::Planned,
        Stage::Member,
        Stage::Member,
    ] {
        log.expect_changed(advance(21, stage));
    }
    log.expect_unchanged(replace(4, 1));
    log.describe("one that is given up on its way comes no further");
    log.outcome(replace(7, 4));
    log.expect_changed(retire(&[22], false));
    log.expect_unchanged(advance(22, Stage::Joining));
    log.expect_changed(advance(22, Stage::Planned));
    log.expect_unchanged(replace(22, 4));
    log.describe("a learner is succeeded by a learner");
    log.outcome(replace(20, 4));
    log.expect_changed(retire(&[20], false));
    log.outcome(replace(20, 4));
}

fn replica_retirement(log: &mut Recorder) {
    log.describe("a group keeps a majority, unless an administrator knows better");
    log.wait(1_000);
    log.expect_unchanged(retire(&[1, 99], false));
    log.expect_unchanged(retire(&[5, 6], false));
    log.expect_unchanged(retire(&[5, 8, 9], false));
    log.expect_changed(retire(&[5], false));
    log.expect_unchanged(retire(&[6], false));
    log.expect_changed(retire(&[5], false));
    log.expect_changed(retire(&[5, 6], true));
    log.expect_changed(retire(&[], false));
}

fn alone(log: &mut Recorder) {
    log.describe("the directory goes on from one replica, with higher numbers");
    log.expect_changed(AddDomain {
        domain: domain("a.org"),
    });
    let add = |name: &str| AddAccount {
        address: address(name),
        credentials: Vec::new(),
        quota_bytes: None,
    };
    let ChangeReply::AccountAdded { account, .. } = log.outcome(add("ann@a.org")) else {
        panic!("no account")
    };
    log.expect_changed(RemoveAccount { account });
    log.wait(1_000);
    for replica in [2, 2, 3] {
        let replica = ReplicaId(replica);
        log.expect_changed(RecoverFromReplica::of(replica));
    }
    log.outcome(add("ann@a.org"));
    log.outcome(replace(7, 4));
}

/// A cluster without mail groups.
pub(super) fn system_group_alone(log: &mut Recorder) {
    log.describe("no group can hold an account");
    let mut bootstrap_cmd = bootstrap_command();
    bootstrap_cmd.groups.truncate(1);
    bootstrap_cmd.replicas.truncate(3);
    bootstrap_cmd.sealed_authority_key = None;
    log.expect_changed(bootstrap_cmd);
    log.expect_changed(AddDomain {
        domain: domain("a.org"),
    });
    log.expect_unchanged(AddAccount {
        address: address("ann@a.org"),
        credentials: Vec::new(),
        quota_bytes: None,
    });
}
