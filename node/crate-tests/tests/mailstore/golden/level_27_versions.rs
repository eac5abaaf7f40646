//! Scripts of level 27: the counts of changes to the parts of the directory.

use cluster_directory::limits::TOPOLOGY_CHANGES_MAX;
use cluster_directory::testing::{add_node_command, address, bootstrap_command, domain};
use cluster_directory::{AddAccount, AddDomain, GroupAtLevel, RecoverFromReplica, TrackVersions};
use mail_model::{GroupId, Level, ReplicaId};

use super::Script;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-27/directory-versions", Directory, versions)];

fn versions(log: &mut Recorder) {
    log.expect_unchanged(TrackVersions {});
    log.expect_changed(bootstrap_command());
    log.expect_changed(TrackVersions {});
    log.expect_changed(AddDomain {
        domain: domain("a.org"),
    });
    log.describe("an account changes no part");
    log.outcome(AddAccount {
        address: address("ann@a.org"),
        credentials: Vec::new(),
        quota_bytes: None,
    });
    log.describe("the counts continue after a repeated command");
    log.expect_changed(TrackVersions {});
    log.expect_changed(add_node_command(4));
    log.describe("the oldest changes to the topology are dropped");
    for level in (1..=u32::try_from(TOPOLOGY_CHANGES_MAX).unwrap()).map(Level) {
        let group = GroupId(1);
        log.expect_changed(GroupAtLevel { group, level });
    }
    log.expect_changed(RecoverFromReplica::of(ReplicaId(1)));
}
