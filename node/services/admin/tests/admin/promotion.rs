//! The candidates for the promotion of a standby site.

use std::collections::BTreeSet;

use admin::internals::promotion::retain_listed;
use mail_model::{GroupId, LogIndex, NodeId, ReplicaId, ShelfId};
use replication::{Candidate, ReplicaPlace};

#[test]
fn replica_whose_row_is_lost_is_no_candidate_after_the_directory_is_promoted() {
    let candidate = |(group, replica): (u32, u64)| Candidate {
        replica: ReplicaId(replica),
        group: GroupId(group),
        place: ReplicaPlace {
            node: NodeId([1; 16]),
            shelf: ShelfId([1; 16]),
        },
        rank: (1, replica, false, true),
        applied: LogIndex(replica),
        written_ms: 0,
        has_remote_voter: true,
    };
    let mut candidates = Vec::from([(0, 1), (1, 2), (1, 3)].map(candidate));
    retain_listed(&mut candidates, &BTreeSet::from([ReplicaId(2)]));
    assert_eq!(candidates, [(0, 1), (1, 2)].map(candidate));
}
