//! The directory: cluster bootstrap, and the lifecycles of shelves and replicas.

use cluster_directory::limits::{FOUND_REPLICAS_MAX, FOUND_ROWS_MAX, NAME_BYTES_MAX, SEALED_KEY_BYTES_MAX};
use cluster_directory::testing::{address, bootstrap_command, domain};
use cluster_directory::{
    AddAccount, AddDomain, AdvanceReplica, BootstrapCluster, ChangeReply, DirectoryCommand, DrainShelf, NewNode,
    NewReplica, NewShelf, RecoverFromReplica, RemoveAccount, ReplaceReplica, RetireReplicas,
};
use mail_model::{ClusterId, GroupId, NodeId, ReplicaId, ShelfId};
use placement::Stage;

use crate::tests::golden::recorder::Recorder;

pub(super) fn script(log: &mut Recorder) {
    log.about("there is no cluster yet");
    for command in [
        drain(1, true),
        advance(1, Stage::Member),
        replace(1, 2),
        retire(&[1], true),
        RecoverFromReplica { replica: ReplicaId(1) }.into(),
    ] {
        log.unchanged(command);
    }
    bootstrap(log);
    shelves(log);
    successors(log);
    retired(log);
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
fn larger() -> BootstrapCluster {
    let mut found = bootstrap_command();
    found.shelves.push(NewShelf {
        id: shelf(4),
        node: NodeId([3; 16]),
        name: "shelf2".to_owned(),
    });
    found.replicas.push(NewReplica {
        id: ReplicaId(20),
        group: GroupId::SYSTEM,
        shelf: shelf(4),
        learner: true,
    });
    found
}

fn bootstrap(log: &mut Recorder) {
    log.about("what a cluster cannot be founded with");
    let wrong: [fn(&mut BootstrapCluster); 17] = [
        |found| found.nodes = vec![found.nodes[0].clone(); FOUND_ROWS_MAX + 1],
        |found| found.replicas = vec![found.replicas[0].clone(); FOUND_REPLICAS_MAX + 1],
        |found| found.sealed_authority_key = Some("k".repeat(SEALED_KEY_BYTES_MAX + 1)),
        |found| found.nodes.push(found.nodes[0].clone()),
        |found| found.shelves.push(found.shelves[0].clone()),
        |found| found.groups.push(GroupId(1)),
        |found| found.replicas[1].id = ReplicaId(1),
        |found| found.nodes[1].name = "n1".to_owned(),
        |found| found.replicas[1].shelf = found.replicas[0].shelf,
        |found| found.nodes[1].name = String::new(),
        |found| found.shelves[1].name = "n".repeat(NAME_BYTES_MAX + 1),
        |found| found.shelves[1].node = NodeId([9; 16]),
        |found| found.replicas[1].group = GroupId(9),
        |found| found.groups.push(GroupId(9)),
        |found| {
            found.groups.remove(0);
            found.replicas.retain(|replica| replica.group != GroupId::SYSTEM);
        },
        |found| found.replicas[1].id = ReplicaId(u64::MAX),
        |found| {
            found.nodes[2] = NewNode {
                id: NodeId([9; 16]),
                name: "\u{fc}\"\n".repeat(40),
            }
        },
    ];
    for change in wrong {
        let mut found = larger();
        change(&mut found);
        log.unchanged(found);
    }
    log.about("a cluster is founded once");
    log.changed(larger());
    log.changed(bootstrap_command());
    let cluster = ClusterId([8; 16]);
    log.unchanged(BootstrapCluster {
        cluster,
        ..bootstrap_command()
    });
}

fn shelves(log: &mut Recorder) {
    log.about("a shelf is to be empty, or no longer");
    for drained in [true, true, false, false] {
        log.changed(drain(4, drained));
    }
    log.unchanged(drain(9, true));
}

fn successors(log: &mut Recorder) {
    log.about("a replica gets a successor, one at a time in its group");
    log.unchanged(replace(99, 4));
    log.unchanged(replace(4, 1));
    log.unchanged(replace(4, 9));
    let replica = ReplicaId(21);
    assert_eq!(log.outcome(replace(4, 4)), ChangeReply::ReplicaPlanned { replica });
    log.unchanged(replace(4, 4));
    log.unchanged(replace(5, 4));
    log.about("its stages only grow, and at the end its predecessor is retired");
    log.unchanged(advance(99, Stage::Member));
    for stage in [
        Stage::Planned,
        Stage::Joining,
        Stage::Joining,
        Stage::Planned,
        Stage::Member,
        Stage::Member,
    ] {
        log.changed(advance(21, stage));
    }
    log.unchanged(replace(4, 1));
    log.about("one that is given up on its way comes no further");
    log.outcome(replace(7, 4));
    log.changed(retire(&[22], false));
    log.unchanged(advance(22, Stage::Joining));
    log.changed(advance(22, Stage::Planned));
    log.unchanged(replace(22, 4));
    log.about("a learner is succeeded by a learner");
    log.outcome(replace(20, 4));
    log.changed(retire(&[20], false));
    log.outcome(replace(20, 4));
}

fn retired(log: &mut Recorder) {
    log.about("a group keeps a majority, unless an administrator knows better");
    log.wait(1_000);
    log.unchanged(retire(&[1, 99], false));
    log.unchanged(retire(&[5, 6], false));
    log.unchanged(retire(&[5, 8, 9], false));
    log.changed(retire(&[5], false));
    log.unchanged(retire(&[6], false));
    log.changed(retire(&[5], false));
    log.changed(retire(&[5, 6], true));
    log.changed(retire(&[], false));
}

fn alone(log: &mut Recorder) {
    log.about("the directory goes on from one replica, with higher numbers");
    log.changed(AddDomain {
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
    log.changed(RemoveAccount { account });
    log.wait(1_000);
    for replica in [2, 2, 3] {
        let replica = ReplicaId(replica);
        log.changed(RecoverFromReplica { replica });
    }
    log.outcome(add("ann@a.org"));
    log.outcome(replace(7, 4));
}

/// A cluster without mail groups.
pub(super) fn system_group_alone(log: &mut Recorder) {
    log.about("no group can hold an account");
    let mut found = bootstrap_command();
    found.groups.truncate(1);
    found.replicas.truncate(3);
    found.sealed_authority_key = None;
    log.changed(found);
    log.changed(AddDomain {
        domain: domain("a.org"),
    });
    log.unchanged(AddAccount {
        address: address("ann@a.org"),
        credentials: Vec::new(),
        quota_bytes: None,
    });
}
