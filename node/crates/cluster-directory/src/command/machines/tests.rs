//! Tests of adding and removing nodes and shelves.

use mail_model::{GroupId, Level, ReplicaId, ShelfId};
use placement::{Stage, is_whole, vacancies};

use super::*;
use crate::testing::{Replica, announce, newcomer};
use crate::{AdvanceReplica, DirectoryCommand, Envelope, NodeKey, ReplaceReplica, SealedSecret, SecretName, SetSecret};

fn cluster() -> Replica {
    let mut replica = Replica::founded();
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
fn second() -> AddShelf {
    let shelf = AddedShelf {
        name: "shelf2".to_owned(),
        ..newcomer(9).shelves.remove(0)
    };
    AddShelf {
        node: NodeId([1; 16]),
        shelf,
    }
}

fn remove_second() -> RemoveShelf {
    RemoveShelf {
        shelf: second().shelf.id,
        give_up: false,
    }
}

fn each_command() -> [DirectoryCommand; 6] {
    let (node, address) = (NodeId([1; 16]), newcomer(1).address);
    let drain = DrainNode {
        node,
        drained: true,
        accept_risk: false,
    };
    [
        newcomer(4).into(),
        SetAddress { node, address }.into(),
        second().into(),
        drain.into(),
        remove_second().into(),
        remove(4, false).into(),
    ]
}

fn move_to(cluster: &mut Replica, replica: ReplicaId, shelf: ShelfId) -> ReplicaId {
    let ChangeReply::ReplicaPlanned { replica } = cluster.apply(ReplaceReplica { replica, shelf }) else {
        panic!("no successor")
    };
    cluster.done(AdvanceReplica {
        replica,
        stage: Stage::Member,
    });
    replica
}

#[test]
fn each_command_needs_its_level_and_writes_nothing_when_it_is_repeated() {
    let mut cluster = cluster();
    for command in each_command() {
        assert_eq!(command.level(), Level::GROWTH);
        cluster.memory.level = Level::ACCOUNT_RULES;
        assert!(matches!(cluster.refusal(command.clone()), Rejection::Unreadable { .. }));
        cluster.memory.level = Level::GROWTH;
        for is_first in [true, false] {
            cluster.done(command.clone());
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
        made_ms: 7,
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
        assert!(matches!(cluster.refusal(command.clone()), Rejection::Unreadable { .. }));
        cluster.memory.level = Level::NODE_KEYS;
        cluster.done(command);
    }
}

#[test]
fn a_newcomer_takes_nothing_that_another_node_has() {
    let mut cluster = cluster();
    cluster.done(newcomer(4));
    cluster.apply(announce(4, 4));
    let AddNode {
        node,
        name,
        address,
        shelves,
        ..
    } = newcomer(4);
    for (command, what, by) in [
        (AddNode { node, ..newcomer(5) }, "this id", "n4"),
        (AddNode { name, ..newcomer(5) }, "this name", "n4"),
        (AddNode { address, ..newcomer(5) }, "this address", "n4"),
        (AddNode { shelves, ..newcomer(5) }, "this disk", "shelf1"),
        (
            AddNode {
                replaces: Some(node),
                ..newcomer(4)
            },
            "this id",
            "n4",
        ),
    ] {
        assert_eq!(cluster.refusal(command), taken(what, by));
    }
}

#[test]
fn a_removed_id_never_comes_back_and_its_name_may() {
    let mut cluster = cluster();
    each_command().into_iter().for_each(|command| cluster.done(command));
    assert!(matches!(cluster.refusal(second()), Rejection::MachineRemoved { .. }));
    let AddNode { node, name, .. } = newcomer(4);
    assert!(matches!(
        cluster.refusal(AddNode { node, ..newcomer(5) }),
        Rejection::MachineRemoved { .. }
    ));
    let (replica, shelf) = (ReplicaId(4), second().shelf.id);
    assert!(matches!(
        cluster.refusal(ReplaceReplica { replica, shelf }),
        Rejection::NotReplaceable { .. }
    ));
    cluster.done(AddNode { name, ..newcomer(5) });
}

#[test]
fn a_removal_gives_up_voters_only_when_asked_and_never_a_majority() {
    let mut cluster = cluster();
    assert!(matches!(
        cluster.refusal(remove(3, false)),
        Rejection::HoldsReplicas { .. }
    ));
    cluster.done(remove(3, true));
    assert_eq!(vacancies(&cluster.topology().assignments(), GroupId(1)).len(), 1);
    let no_majority = Rejection::NoMajorityLeft { group: GroupId::SYSTEM };
    assert_eq!(cluster.refusal(remove(2, true)), no_majority);
    let replaces = Some(NodeId([2; 16]));
    assert_eq!(
        cluster.refusal(AddNode {
            replaces,
            ..newcomer(4)
        }),
        no_majority
    );
}

#[test]
fn a_replacement_takes_the_name_and_the_old_replicas_are_given_up() {
    let mut cluster = cluster();
    let AddNode { node, name, .. } = newcomer(3);
    let command = AddNode {
        name,
        replaces: Some(node),
        ..newcomer(4)
    };
    cluster.done(command.clone());
    cluster.done(command);
    let topology = cluster.topology();
    assert_eq!((topology.nodes.len(), topology.removed_nodes[0].id), (3, node));
    assert_eq!(topology.given_up().replicas, [3, 6, 9].map(ReplicaId).into());
}

#[test]
fn a_group_stays_whole_when_a_shelf_goes_that_its_replica_has_passed_through() {
    let mut cluster = cluster();
    cluster.done(second());
    let first = ShelfId([0x11; 16]);
    let passing = move_to(&mut cluster, ReplicaId(4), second().shelf.id);
    assert!(matches!(
        cluster.refusal(remove_second()),
        Rejection::HoldsReplicas { .. }
    ));
    move_to(&mut cluster, passing, first);
    cluster.done(remove_second());
    assert!(is_whole(&cluster.topology().assignments(), GroupId(1)));
    let last = RemoveShelf {
        shelf: first,
        give_up: true,
    };
    assert!(matches!(cluster.refusal(last), Rejection::NoShelfLeft { .. }));
}

#[test]
fn a_drain_covers_the_shelves_of_its_node_and_outlasts_a_new_weight() {
    let mut cluster = cluster();
    each_command()
        .into_iter()
        .take(4)
        .for_each(|command| cluster.done(command));
    let mut heavier = second();
    heavier.shelf.traits.weight = 200;
    cluster.done(heavier.clone());
    let shelves = cluster.topology().shelves;
    assert!(
        shelves
            .iter()
            .all(|info| info.record.drained == (info.record.node == heavier.node))
    );
    assert_eq!(shelves[4].record.traits, Some(heavier.shelf.traits));
}
