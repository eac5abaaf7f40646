//! The replica that leads a group moves to another shelf.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use mail_model::{ReplicaId, ShelfId};
use replication::{MemberProgress, ReplicaPlace, ShelfLabel};
use shelf::{MemDisk, Shelf};

use super::rig::{GROUP, ReplicaHost, Rig, WAIT_TIMEOUT};

#[tokio::test(flavor = "multi_thread")]
async fn the_move_of_a_leader_is_done_only_when_another_replica_leads() {
    let rig = Rig::new(1).await;
    rig.write(1).await;
    let (node, disk) = (rig.replicator(), MemDisk::new("new"));
    let leaders = || {
        node.status()
            .into_iter()
            .filter(|status| status.leads)
            .map(|status| status.replica)
    };
    let (old, new) = (leaders().next().expect("it has taken a write"), ReplicaId(9));
    let home = ReplicaHost {
        place: ReplicaPlace {
            shelf: ShelfId([9; 16]),
            ..rig.homes[0].place
        },
        shelf: Shelf::start(ShelfLabel::new("s", 1), Arc::new(disk.open())).expect("starts"),
        disk,
        replicator: node.clone(),
    };
    home.start_replica(new).await;
    let homes = (1..).map(ReplicaId).zip(&rig.homes).chain([(new, &home)]);
    let mut desired_members: BTreeMap<_, _> = homes.map(|(id, home)| (id, (home.place, true))).collect();
    desired_members.remove(&old);
    let moving = async {
        while node.reconcile_members(GROUP, &desired_members, async { true }).await != Ok(MemberProgress::Done) {
            tokio::time::sleep(Duration::from_millis(2)).await;
        }
    };
    tokio::time::timeout(WAIT_TIMEOUT, moving).await.expect("it moves");
    assert!(leaders().any(|leader| leader != old));
    node.stop().await;
}
