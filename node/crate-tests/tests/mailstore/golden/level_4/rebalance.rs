//! The script of level 4 for the rebalance row.

use cluster_directory::testing::bootstrap_command;
use cluster_directory::{AdvanceReplica, ChangeReply, ReplaceReplica, RetireReplicas, SteerRebalance};
use placement::RebalanceCommand::{Finish, Pause, Resume, Start, StartAutomatic, Stop};
use placement::{Pace, Stage};

use crate::golden::Script;
use crate::golden::log::Machine::Directory;
use crate::golden::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-4/directory-rebalance", Directory, rebalance)];

fn rebalance(log: &mut Recorder) {
    log.expect_unchanged(SteerRebalance { command: Pause });
    log.expect_changed(bootstrap_command());
    log.describe("each change after each other; a finish counts only if it names the time of the last change");
    let starts = [None, Some(Pace::Slow), Some(Pace::Normal), Some(Pace::Fast)].map(Start);
    let changes = [[Resume, Stop, StartAutomatic, Pause], starts].concat();
    for &first in &changes {
        for &second in &changes {
            for steer in [first, Finish { since_ms: 1 }, second] {
                log.wait(1_000);
                log.expect_changed(SteerRebalance { command: steer });
            }
            let steer = Finish { since_ms: log.now_ms };
            log.expect_changed(SteerRebalance { command: steer });
        }
    }
    log.describe("a new member counts once, and only while a rebalance runs");
    for (steer, lost) in [Start(None), Pause, Stop].into_iter().zip(bootstrap_command().replicas) {
        log.expect_changed(SteerRebalance { command: steer });
        log.expect_changed(RetireReplicas {
            replicas: vec![lost.id],
            accept_data_loss: false,
        });
        let (replica, shelf) = (lost.id, lost.shelf);
        let ChangeReply::ReplicaPlanned { replica } = log.outcome(ReplaceReplica { replica, shelf }) else {
            panic!("no successor is planned");
        };
        for stage in [Stage::Joining, Stage::Member, Stage::Member] {
            log.expect_changed(AdvanceReplica { replica, stage });
        }
    }
}
