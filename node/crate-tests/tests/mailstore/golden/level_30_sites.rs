//! The script of level 30 for sites.

use cluster_directory::limits::RECOVERY_ID_GAP;
use cluster_directory::testing::{bootstrap_command, node_site};
use cluster_directory::{Fork, MergeStep, RecordSiteMerge, RecoverFromReplica};
use mail_model::{GroupId, LogIndex, ReplicaId};

use super::Script;
use super::level_29_sites::{locate, set_standby};
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-30/directory-second-fork", Directory, second_fork)];

fn second_fork(log: &mut Recorder) {
    log.expect_changed(bootstrap_command());
    for (node, site) in [(1, "a"), (2, "a"), (3, "b")] {
        log.expect_changed(locate(node, Some(node_site(site))));
    }
    log.expect_changed(set_standby(0, Some("b")));
    log.expect_changed(RecoverFromReplica {
        replica: ReplicaId(3),
        promotes: true,
    });
    log.describe("a group that is recovered again has to be merged again, from the lower fork");
    let fork = |time_ms| {
        MergeStep::Promoted(Fork {
            index: LogIndex(time_ms),
            time_ms,
        })
    };
    for step in [
        fork(5),
        MergeStep::Merged(1 + u64::from(RECOVERY_ID_GAP)),
        fork(9),
        fork(3),
    ] {
        log.expect_changed(RecordSiteMerge {
            group: GroupId(1),
            step,
        });
    }
}
