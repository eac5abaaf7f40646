//! The script of level 4 for seats and new groups.

use cluster_directory::testing::{address, bootstrap_command, domain};
use cluster_directory::{
    AddAccount, AddDomain, AdvanceReplica, ChangeSeats, RecoverFromReplica, ReplaceReplica, RetireReplicas, SetSeats,
};
use mail_model::{GroupId, NodeId, ReplicaId, ShelfId};
use placement::{ReplicaPlace, SeatGoal, SeatStep, Stage};

use crate::golden::Script;
use crate::golden::log::Machine::Directory;
use crate::golden::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[
    ("level-4/directory-seats", Directory, |log| seats(log, 1_024)),
    ("level-4/directory-forming", Directory, forming),
    ("level-25/directory-forming", Directory, forming),
];

fn set(replicas: Option<usize>, groups: Option<usize>, accept_risk: bool) -> SetSeats {
    SetSeats {
        goal: SeatGoal {
            replicas,
            directory: replicas,
            groups,
        },
        accept_risk,
    }
}

fn step(step: SeatStep) -> ChangeSeats {
    ChangeSeats {
        group: GroupId(4),
        step,
    }
}

fn place_on_node(n: u8) -> ReplicaPlace {
    ReplicaPlace {
        node: NodeId([n; 16]),
        shelf: ShelfId([0x10 + n; 16]),
    }
}

fn mark_joined(replica: u64) -> AdvanceReplica {
    AdvanceReplica {
        replica: ReplicaId(replica),
        stage: Stage::Member,
    }
}

fn lose(replica: u64) -> RetireReplicas {
    RetireReplicas {
        replicas: vec![ReplicaId(replica)],
        accept_data_loss: false,
    }
}

fn end(number: u64, voters: &[u64]) -> ChangeSeats {
    step(SeatStep::End(number, voters.iter().copied().map(ReplicaId).collect()))
}

fn mark(log: &mut Recorder, pair: [u64; 2]) -> u64 {
    log.expect_changed(step(SeatStep::Mark(pair.map(ReplicaId))));
    log.index
}

fn add_account(log: &mut Recorder, name: &str) {
    log.outcome(AddAccount {
        address: address(name),
        credentials: Vec::new(),
        quota_bytes: None,
    });
}

pub(in crate::golden) fn seats(log: &mut Recorder, too_many_groups: usize) {
    log.expect_changed(bootstrap_command());
    log.expect_changed(AddDomain {
        domain: domain("a.org"),
    });
    log.describe("goals");
    for (replicas, groups) in [(1, 2), (2, 2), (5, 2), (3, 1), (3, too_many_groups)] {
        log.expect_unchanged(set(Some(replicas), Some(groups), false));
    }
    log.expect_changed(set(None, Some(3), false));
    log.describe("one group is discarded, and the next takes no account while it forms");
    log.expect_unchanged(step(SeatStep::Found(place_on_node(1))));
    for step in [SeatStep::Found(place_on_node(1)), SeatStep::Discard] {
        log.expect_changed(ChangeSeats {
            group: GroupId(3),
            step,
        });
    }
    log.expect_changed(step(SeatStep::Found(place_on_node(1))));
    log.expect_changed(mark_joined(11));
    log.expect_unchanged(step(SeatStep::Open));
    for name in ["a@a.org", "b@a.org", "c@a.org"] {
        add_account(log, name);
    }
    log.describe("from one voter to three, with a loss on the way");
    for (shelf, replica) in [(2, 12), (3, 13)] {
        log.expect_changed(step(SeatStep::Add(place_on_node(shelf))));
        log.expect_unchanged(step(SeatStep::Add(place_on_node(shelf))));
        log.expect_changed(mark_joined(replica));
    }
    let number = mark(log, [12, 13]);
    let replace = ReplaceReplica {
        replica: ReplicaId(13),
        shelf: place_on_node(3).shelf,
    };
    log.expect_changed(lose(13));
    log.expect_unchanged(lose(12));
    log.expect_unchanged(replace.clone());
    log.expect_unchanged(end(number, &[11]));
    log.expect_changed(step(SeatStep::CallOff(number)));
    log.expect_changed(end(number, &[11, 12, 13]));
    log.outcome(replace);
    log.expect_unchanged(step(SeatStep::Forget));
    log.expect_changed(mark_joined(14));
    log.expect_changed(step(SeatStep::Forget));
    log.expect_changed(step(SeatStep::Open));
    log.expect_unchanged(step(SeatStep::Discard));
    add_account(log, "d@a.org");
    log.describe("back to one; the runs of gone ids merge");
    log.expect_changed(set(Some(1), None, true));
    let number = mark(log, [11, 12]);
    log.expect_changed(end(number, &[14]));
    log.expect_unchanged(end(number, &[14]));
    log.expect_changed(step(SeatStep::Drop(ReplicaId(12))));
    log.expect_changed(step(SeatStep::Drop(ReplicaId(11))));
    log.expect_unchanged(step(SeatStep::Drop(ReplicaId(14))));
}

fn forming(log: &mut Recorder) {
    log.expect_changed(bootstrap_command());
    log.expect_changed(set(None, Some(3), false));
    let first = ChangeSeats {
        group: GroupId(3),
        step: SeatStep::Found(place_on_node(1)),
    };
    log.expect_changed(first.clone());
    log.describe("a recovered directory forgets a forming group, and gives its number to no other");
    log.expect_changed(RecoverFromReplica::of(ReplicaId(1)));
    log.expect_unchanged(first);
}
