//! Tests of adding and removing nodes and shelves.

use mail_model::{GroupId, Level, ReplicaId, ShelfId};
use placement::{Stage, is_complete_group, vacancies};

use super::*;
use crate::testing::{Replica, add_node_command, version_report};
use crate::{AdvanceReplica, DirectoryCommand, Envelope, NodeKey, ReplaceReplica, SealedSecret, SecretName, SetSecret};

fn cluster() -> Replica {
    let mut replica = Replica::bootstrapped();
    replica.memory.level = Level::GROWTH;
    replica
}

fn remove(n: u8, give_up: bool) -> RemoveNode {
    RemoveNode {
        node: NodeId([n; 16]),
        give_up,
        is_refused: false,
    }
}

/// A second shelf of n1.
fn add_second_shelf() -> AddShelf {
    let shelf = AddedShelf {
        name: "shelf2".to_owned(),
        ..add_node_command(9).shelves.remove(0)
    };
    AddShelf {
        node: NodeId([1; 16]),
        shelf,
    }
}

fn remove_second_shelf() -> RemoveShelf {
    RemoveShelf {
        shelf: add_second_shelf().shelf.id,
        give_up: false,
    }
}

fn each_command() -> [DirectoryCommand; 6] {
    let (node, address) = (NodeId([1; 16]), add_node_command(1).address);
    let drain = DrainNode {
        node,
        drained: true,
        accept_risk: false,
    };
    [
        add_node_command(4).into(),
        SetAddress { node, address }.into(),
        add_second_shelf().into(),
        drain.into(),
        remove_second_shelf().into(),
        remove(4, false).into(),
    ]
}

fn move_to(cluster: &mut Replica, replica: ReplicaId, shelf: ShelfId) -> ReplicaId {
    let ChangeReply::ReplicaPlanned { replica } = cluster.apply(ReplaceReplica { replica, shelf }) else {
        panic!("no successor")
    };
    cluster.apply_ok(AdvanceReplica {
        replica,
        stage: Stage::Member,
    });
    replica
}

#[test]
fn each_command_requires_its_level_and_is_idempotent() {
    let mut cluster = cluster();
    for command in each_command() {
        assert_eq!(command.level(), Level::GROWTH);
        cluster.memory.level = Level::ACCOUNT_RULES;
        assert!(matches!(
            cluster.apply_rejected(command.clone()),
            Rejection::Unreadable { .. }
        ));
        cluster.memory.level = Level::GROWTH;
        for is_first in [true, false] {
            cluster.apply_ok(command.clone());
            assert_eq!(cluster.has_written, is_first, "{command:?}");
        }
    }
    assert_eq!(cluster.topology().machine_changes, Some(5));
}

#[test]
fn keys_and_secrets_are_refused_below_their_level() {
    let (node, encryption) = (NodeId([1; 16]), [2; 32]);
    let key = NodeKey {
        admission: 1,
        renewals: 0,
        fingerprint: [1; 32],
        encryption,
    };
    let envelope = Envelope {
        node,
        key: encryption,
        sealed: vec![3],
    };
    let secret = SealedSecret {
        version: 1,
        created_ms: 7,
        envelopes: vec![envelope],
        for_recovery: vec![4],
    };
    let (name, replaces) = (SecretName::TicketKeys, None);
    let commands: [DirectoryCommand; 2] = [
        SetNodeKey { node, replaces, key }.into(),
        SetSecret { name, secret }.into(),
    ];
    let mut cluster = cluster();
    for command in commands {
        cluster.memory.level = Level::GROWTH;
        assert!(matches!(
            cluster.apply_rejected(command.clone()),
            Rejection::Unreadable { .. }
        ));
        cluster.memory.level = Level::NODE_KEYS;
        cluster.apply_ok(command);
    }
}

#[test]
fn new_node_must_not_reuse_identifiers_of_another_node() {
    let mut cluster = cluster();
    cluster.apply_ok(add_node_command(4));
    cluster.apply(version_report(4, 4));
    let AddNode {
        node,
        name,
        address,
        shelves,
        ..
    } = add_node_command(4);
    for (command, what, by) in [
        (
            AddNode {
                node,
                ..add_node_command(5)
            },
            "this id",
            "n4",
        ),
        (
            AddNode {
                name,
                ..add_node_command(5)
            },
            "this name",
            "n4",
        ),
        (
            AddNode {
                address,
                ..add_node_command(5)
            },
            "this address",
            "n4",
        ),
        (
            AddNode {
                shelves,
                ..add_node_command(5)
            },
            "this disk",
            "shelf1",
        ),
        (
            AddNode {
                replaces: Some(node),
                ..add_node_command(4)
            },
            "this id",
            "n4",
        ),
    ] {
        assert_eq!(cluster.apply_rejected(command), already_exists(what, by));
    }
}

#[test]
fn removed_id_is_never_reused_but_its_name_may_be() {
    let mut cluster = cluster();
    each_command().into_iter().for_each(|command| cluster.apply_ok(command));
    assert!(matches!(
        cluster.apply_rejected(add_second_shelf()),
        Rejection::MachineRemoved { .. }
    ));
    let AddNode { node, name, .. } = add_node_command(4);
    assert!(matches!(
        cluster.apply_rejected(AddNode {
            node,
            ..add_node_command(5)
        }),
        Rejection::MachineRemoved { .. }
    ));
    let (replica, shelf) = (ReplicaId(4), add_second_shelf().shelf.id);
    assert!(matches!(
        cluster.apply_rejected(ReplaceReplica { replica, shelf }),
        Rejection::NotReplaceable { .. }
    ));
    cluster.apply_ok(AddNode {
        name,
        ..add_node_command(5)
    });
}

#[test]
fn removal_retires_voters_only_on_request_and_never_a_majority() {
    let mut cluster = cluster();
    assert!(matches!(
        cluster.apply_rejected(remove(3, false)),
        Rejection::HoldsReplicas { .. }
    ));
    cluster.apply_ok(remove(3, true));
    assert_eq!(vacancies(&cluster.topology().assignments(), GroupId(1)).len(), 1);
    let no_majority = Rejection::NoMajorityLeft { group: GroupId::SYSTEM };
    assert_eq!(cluster.apply_rejected(remove(2, true)), no_majority);
    let replaces = Some(NodeId([2; 16]));
    assert_eq!(
        cluster.apply_rejected(AddNode {
            replaces,
            ..add_node_command(4)
        }),
        no_majority
    );
}

#[test]
fn replacement_node_inherits_the_name_and_retires_old_replicas() {
    let mut cluster = cluster();
    let AddNode { node, name, .. } = add_node_command(3);
    let command = AddNode {
        name,
        replaces: Some(node),
        ..add_node_command(4)
    };
    cluster.apply_ok(command.clone());
    cluster.apply_ok(command);
    let topology = cluster.topology();
    assert_eq!((topology.nodes.len(), topology.removed_nodes[0].id), (3, node));
    assert_eq!(topology.given_up().replicas, [3, 6, 9].map(ReplicaId).into());
}

#[test]
fn removing_a_replicas_former_shelf_leaves_the_group_intact() {
    let mut cluster = cluster();
    cluster.apply_ok(add_second_shelf());
    let first = ShelfId([0x11; 16]);
    let moved_replica = move_to(&mut cluster, ReplicaId(4), add_second_shelf().shelf.id);
    assert!(matches!(
        cluster.apply_rejected(remove_second_shelf()),
        Rejection::HoldsReplicas { .. }
    ));
    move_to(&mut cluster, moved_replica, first);
    cluster.apply_ok(remove_second_shelf());
    assert!(is_complete_group(&cluster.topology().assignments(), GroupId(1)));
    let last = RemoveShelf {
        shelf: first,
        give_up: true,
    };
    assert!(matches!(cluster.apply_rejected(last), Rejection::NoShelfLeft { .. }));
}

#[test]
fn node_drain_covers_all_shelves_and_survives_a_weight_change() {
    let mut cluster = cluster();
    each_command()
        .into_iter()
        .take(4)
        .for_each(|command| cluster.apply_ok(command));
    let mut heavier = add_second_shelf();
    heavier.shelf.attributes.weight = 200;
    cluster.apply_ok(heavier.clone());
    let shelves = cluster.topology().shelves;
    assert!(
        shelves
            .iter()
            .all(|info| info.record.drained == (info.record.node == heavier.node))
    );
    assert_eq!(shelves[4].record.attributes, Some(heavier.shelf.attributes));
}
