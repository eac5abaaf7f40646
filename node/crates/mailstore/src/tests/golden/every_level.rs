//! The scripts for the commands that change levels. They have the same effect at every level, so their logs are in a separate
//! folder.

use cluster_directory::limits::PROGRAM_BYTES_MAX;
use cluster_directory::testing::{address, bootstrap_command, domain, mark, version_report};
use cluster_directory::{
    AddAccount, AddDomain, BootstrapCluster, ChangeReply, DirectoryCommand, GroupAtLevel, RaiseLevel,
    RecoverFromReplica, RemoveAccount, ReportVersion, RestoreAccount,
};
use mail_model::{GroupId, Level, LevelMark, NodeId, ReplicaId};

use super::Script;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[
    ("every-level/directory-levels", Directory, levels),
    (
        "every-level/directory-founded-at-a-level",
        Directory,
        bootstrap_at_a_level,
    ),
];

fn raise(to: u32) -> RaiseLevel {
    RaiseLevel { to: mark(to) }
}

fn at_level(group: u32, level: u32) -> GroupAtLevel {
    GroupAtLevel {
        group: GroupId(group),
        level: Level(level),
    }
}

/// A level mark whose release name is `octets` long.
fn long_mark(level: u32, octets: usize) -> LevelMark {
    LevelMark {
        level: Level(level),
        program: "1".repeat(octets),
    }
}

#[track_caller]
fn assert_announce_reply(log: &mut Recorder, at: u32, command: ReportVersion) {
    assert_eq!(log.outcome(command), ChangeReply::AtLevel(mark(at)));
}

fn levels(log: &mut Recorder) {
    log.about("there is no cluster yet");
    let commands: [DirectoryCommand; 3] = [version_report(1, 1).into(), raise(1).into(), at_level(0, 1).into()];
    for command in commands {
        log.unchanged(command);
    }
    log.changed(bootstrap_command());
    announced(log);
    raised(log);
    kept(log);
    recovered(log);
}

fn announced(log: &mut Recorder) {
    log.about("a node says what its program knows, and hears at which level the cluster is");
    for knows in [0, 0, 2, 1] {
        assert_announce_reply(log, 0, version_report(1, knows));
    }
    log.about("what no node says");
    log.unchanged(version_report(9, 1));
    let (program, seen) = ("1".repeat(PROGRAM_BYTES_MAX + 1), long_mark(1, PROGRAM_BYTES_MAX + 1));
    log.unchanged(ReportVersion {
        program,
        ..version_report(1, 1)
    });
    log.unchanged(ReportVersion {
        shelf_level: seen,
        ..version_report(1, 1)
    });
    let seen = mark(2);
    log.unchanged(ReportVersion {
        shelf_level: seen,
        ..version_report(1, 1)
    });
}

fn raised(log: &mut Recorder) {
    log.about("levels come one after the other, and every node knows the next one");
    log.unchanged(raise(0));
    log.unchanged(raise(2));
    log.unchanged(raise(1));
    assert_announce_reply(log, 0, version_report(2, 0));
    assert_announce_reply(log, 0, version_report(3, 1));
    log.unchanged(raise(1));
    assert_announce_reply(log, 0, version_report(2, 2));
    let to = long_mark(1, PROGRAM_BYTES_MAX + 1);
    log.unchanged(RaiseLevel { to });
    log.changed(raise(1));
    log.unchanged(raise(1));
    assert_announce_reply(log, 1, version_report(3, 2));
    log.about("groups take it up, and every group has before the next one");
    log.unchanged(at_level(9, 1));
    log.changed(at_level(0, 1));
    log.unchanged(raise(2));
    assert_announce_reply(log, 1, version_report(1, 2));
    log.unchanged(raise(2));
    for group in [2, 1, 1] {
        log.changed(at_level(group, 1));
    }
    log.changed(at_level(1, 0));
    let to = long_mark(2, PROGRAM_BYTES_MAX);
    log.changed(RaiseLevel { to });
}

fn kept(log: &mut Recorder) {
    log.about("levels stay as they are while accounts come and go");
    log.changed(AddDomain {
        domain: domain("a.org"),
    });
    let outcome = log.outcome(AddAccount {
        address: address("ann@a.org"),
        credentials: Vec::new(),
        quota_bytes: None,
    });
    let ChangeReply::AccountAdded { account, .. } = outcome else {
        panic!("no account")
    };
    log.changed(RemoveAccount { account });
    let credentials = Vec::new();
    log.changed(RestoreAccount { account, credentials });
}

fn recovered(log: &mut Recorder) {
    log.about(
        "the directory goes on from one replica, and learns a level that it has forgotten from the shelves of a node",
    );
    log.changed(RecoverFromReplica { replica: ReplicaId(1) });
    log.changed(at_level(1, 4));
    for (seen, at) in [(4, 4), (3, 4), (4, 4)] {
        let seen = mark(seen);
        assert_announce_reply(
            log,
            at,
            ReportVersion {
                shelf_level: seen,
                ..version_report(2, 5)
            },
        );
    }
    log.about("a node with a program that is too old hears so, too");
    assert_announce_reply(log, 4, version_report(3, 0));
}

fn bootstrap_at_a_level(log: &mut Recorder) {
    log.about("a cluster begins at the level that its founder knows");
    let level = long_mark(3, PROGRAM_BYTES_MAX + 1);
    log.unchanged(BootstrapCluster {
        level,
        ..bootstrap_command()
    });
    let level = mark(3);
    log.changed(BootstrapCluster {
        level,
        ..bootstrap_command()
    });
    log.about("who comes later has no say in it");
    let level = mark(4);
    log.changed(BootstrapCluster {
        level,
        ..bootstrap_command()
    });
    log.changed(bootstrap_command());
    assert_announce_reply(log, 3, version_report(1, 4));
    let node = NodeId([2; 16]);
    assert_announce_reply(
        log,
        3,
        ReportVersion {
            node,
            ..version_report(1, 3)
        },
    );
}
