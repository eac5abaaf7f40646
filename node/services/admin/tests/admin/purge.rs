//! The description of what delays a purge.

use admin::internals::purge::describe;
use mail_model::{GroupId, NodeId, ShelfId};
use membership::shelves::PurgeObstacle;
use replication::{LogPurgeError, ReplicaPlace};

#[test]
fn groups_with_the_same_cause_share_a_sentence() {
    let place = ReplicaPlace {
        node: NodeId([1; 16]),
        shelf: ShelfId([2; 16]),
    };
    let lagging = |group| PurgeObstacle::Log(GroupId(group), LogPurgeError::HeldForMember { place, is_down: true });
    let obstacles = [
        lagging(1),
        PurgeObstacle::Log(GroupId(2), LogPurgeError::HeldForBackup),
        lagging(3),
    ];
    let expected = [
        "group 2: the log is held for the backup; see holdfast backup status",
        "groups 1, 3: the log is held for the lagging replica on n3/a",
    ];
    assert_eq!(describe(&obstacles, |_| "n3/a".to_owned()), expected);
}
