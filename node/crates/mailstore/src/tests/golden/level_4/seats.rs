//! The script of level 4 for seats and new groups.

use cluster_directory::testing::{address, bootstrap_command, domain};
use cluster_directory::{
    AddAccount, AddDomain, AdvanceReplica, ChangeSeats, RecoverFromReplica, ReplaceReplica, RetireReplicas, SetSeats,
};
use mail_model::{GroupId, NodeId, ReplicaId, ShelfId};
use placement::{ReplicaPlace, SeatGoal, SeatStep, Stage};

use crate::tests::golden::Script;
use crate::tests::golden::log::Machine::Directory;
use crate::tests::golden::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[
    ("level-4/directory-seats", Directory, seats),
    ("level-4/directory-forming", Directory, forming),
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

fn on(n: u8) -> ReplicaPlace {
    ReplicaPlace {
        node: NodeId([n; 16]),
        shelf: ShelfId([0x10 + n; 16]),
    }
}

fn joined(replica: u64) -> AdvanceReplica {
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
    log.changed(step(SeatStep::Mark(pair.map(ReplicaId))));
    log.index
}

fn add_account(log: &mut Recorder, name: &str) {
    log.outcome(AddAccount {
        address: address(name),
        credentials: Vec::new(),
        quota_bytes: None,
    });
}

fn seats(log: &mut Recorder) {
    log.changed(bootstrap_command());
    log.changed(AddDomain {
        domain: domain("a.org"),
    });
    log.about("goals");
    for (replicas, groups) in [(1, 2), (2, 2), (5, 2), (3, 1), (3, 1_024)] {
        log.unchanged(set(Some(replicas), Some(groups), false));
    }
    log.changed(set(None, Some(3), false));
    log.about("one group is discarded, and the next takes no account while it forms");
    log.unchanged(step(SeatStep::Found(on(1))));
    for step in [SeatStep::Found(on(1)), SeatStep::Discard] {
        log.changed(ChangeSeats {
            group: GroupId(3),
            step,
        });
    }
    log.changed(step(SeatStep::Found(on(1))));
    log.changed(joined(11));
    log.unchanged(step(SeatStep::Open));
    for name in ["a@a.org", "b@a.org", "c@a.org"] {
        add_account(log, name);
    }
    log.about("from one voter to three, with a loss on the way");
    for (shelf, replica) in [(2, 12), (3, 13)] {
        log.changed(step(SeatStep::Add(on(shelf))));
        log.unchanged(step(SeatStep::Add(on(shelf))));
        log.changed(joined(replica));
    }
    let number = mark(log, [12, 13]);
    let replace = ReplaceReplica {
        replica: ReplicaId(13),
        shelf: on(3).shelf,
    };
    log.changed(lose(13));
    log.unchanged(lose(12));
    log.unchanged(replace.clone());
    log.unchanged(end(number, &[11]));
    log.changed(step(SeatStep::CallOff(number)));
    log.changed(end(number, &[11, 12, 13]));
    log.outcome(replace);
    log.unchanged(step(SeatStep::Forget));
    log.changed(joined(14));
    log.changed(step(SeatStep::Forget));
    log.changed(step(SeatStep::Open));
    log.unchanged(step(SeatStep::Discard));
    add_account(log, "d@a.org");
    log.about("back to one; the runs of gone ids merge");
    log.changed(set(Some(1), None, true));
    let number = mark(log, [11, 12]);
    log.changed(end(number, &[14]));
    log.unchanged(end(number, &[14]));
    log.changed(step(SeatStep::Drop(ReplicaId(12))));
    log.changed(step(SeatStep::Drop(ReplicaId(11))));
    log.unchanged(step(SeatStep::Drop(ReplicaId(14))));
}

fn forming(log: &mut Recorder) {
    log.changed(bootstrap_command());
    log.changed(set(None, Some(3), false));
    let first = ChangeSeats {
        group: GroupId(3),
        step: SeatStep::Found(on(1)),
    };
    log.changed(first.clone());
    log.about("a recovered directory forgets a forming group, and gives its number to no other");
    log.changed(RecoverFromReplica { replica: ReplicaId(1) });
    log.unchanged(first);
}
