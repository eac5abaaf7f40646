//! Pieces that a running group has lost, and that a retired replica still has.

use std::collections::BTreeMap;
use std::time::Duration;

use admin::testing::{AdminNode, certificate};
use admin_api::{GetRestore, RestoredAccount, StartMerge};
use backup::{KeptReplica, Merge};
use bytes::Bytes;
use cluster_directory::{
    AddNode, AddedShelf, Fork, GroupAtLevel, GroupMerge, NodeAddress, Read, ShelfAttributes, SiteMerge,
};
use mail_model::{BlobId, FlagSet, GroupId, Level, LogIndex, MailboxName, NodeId, ReplicaId, ShelfId};
use mailstore::MailMachine;
use mailstore::front::{Freshness, NewMessage};
use mailstore::testing::{DATE, message};
use membership::upkeep::ensure_pieces_are_elsewhere;
use replication::piece::{self, PiecePosition};
use replication::{GroupClient, PIECE_BYTES, ReadError, ReplicaStore, StateMachine};
use serde_json::json;

use super::merge::{handle, merge_from, retire};

const TIMEOUT: Duration = Duration::from_secs(60);

type Pieces = Vec<(LogIndex, Bytes)>;

/// Stores a message of two pieces. Returns its replica, and the pieces.
async fn store_message(admin: &AdminNode) -> (ReplicaStore, Pieces) {
    let (id, node) = (admin.account("ann@demo.test").await, &admin.node);
    let record = node.services.directory.account(id, Read::Fresh).await.unwrap();
    let account = node.services.store.account(id, record.unwrap().group);
    let inbox = account.mailbox(MailboxName::inbox(), Freshness::Latest).await.unwrap();
    let mut writer = account.body_writer();
    writer.push(&message(1)).await.unwrap();
    writer.push(&b"a line\r\n".repeat(PIECE_BYTES / 8)).await.unwrap();
    let new_message = NewMessage {
        body: writer.finish().await.unwrap(),
        flags: FlagSet::default(),
        date: DATE,
        pop3: None,
    };
    account.append(inbox.info.id, new_message).await.unwrap();
    // The newest log entries have a copy of their pieces in memory.
    let purged = node.replicator.purge_logs(node_testing::SHELF, TIMEOUT).await;
    assert!(purged.values().all(Result::is_ok));
    let mut replicas = node.shelf.replicas().unwrap().into_iter();
    let replica = replicas.find(|stored| stored.group == account.group()).unwrap();
    let store = node.shelf.replica(replica.id).unwrap();
    let view = store.state_view().unwrap();
    let indexes = MailMachine.live_blobs(&view, LogIndex(0), 9).unwrap().into_iter();
    let pieces = Vec::from_iter(indexes.map(|index| (index, view.blob(index).unwrap().unwrap())));
    assert_eq!(pieces.len(), 2);
    (store, pieces)
}

fn lose(store: &ReplicaStore, pieces: &Pieces) {
    for (index, _) in pieces {
        store.restore_blob(*index, piece::lost()).unwrap();
    }
}

fn add_retired(admin: &AdminNode, id: u64, group: GroupId, pieces: &Pieces) {
    let store = admin.node.shelf.create_replica(ReplicaId(id), group).unwrap();
    for (index, record) in pieces {
        store.restore_blob(*index, record.clone()).unwrap();
    }
    admin.node.shelf.retire_replica(store.id()).unwrap();
}

/// The replica of a former primary site that has stored the same message, and nothing since the fork.
async fn kept_replica(level: Level) -> KeptReplica {
    let former = AdminNode::at_level(level).await;
    let (store, _) = store_message(&former).await;
    former.node.replicator.stop().await;
    store.shelf().retire_replica(store.id()).unwrap();
    KeptReplica::on(store.shelf(), store.group(), store.id())
        .await
        .unwrap()
        .unwrap()
}

/// Returns the row of the group.
async fn merge(live: &AdminNode, kept: &KeptReplica) -> RestoredAccount {
    let node = live.dispatcher.context();
    let row = GroupMerge {
        fork: Fork {
            index: kept.last.index,
            ..Fork::default()
        },
        ..GroupMerge::default()
    };
    let merge = Merge {
        directory: node.directory.clone(),
        store: node.store.clone(),
        scheduling: node.scheduling(),
        replicator: node.local.replicator.clone(),
        state: SiteMerge {
            groups: [(kept.group, row)].into(),
            ..SiteMerge::default()
        },
        replicas: vec![kept.clone()],
        spec: StartMerge::default(),
    };
    let job = node.restores.start_merge(merge, Box::pin(std::future::pending()));
    let call = GetRestore {
        job: job.unwrap(),
        known: 0,
        known_members: 0,
    };
    loop {
        let mut report = live.call(call).await;
        if report.is_over {
            return report.accounts.pop().unwrap();
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

#[tokio::test]
async fn retired_replica_supplies_only_pieces_whose_checksums_the_group_has() {
    let admin = AdminNode::new().await;
    let (store, pieces) = store_message(&admin).await;
    let group = store.group();
    let read = async |index| admin.node.replicator.read_blob(BlobId { group, index }, TIMEOUT).await;
    lose(&store, &pieces);
    let other = piece::encode(b"of another history", PiecePosition::Whole)
        .unwrap()
        .record;
    let (first, unreferenced) = (pieces[0].0, LogIndex(1));
    add_retired(&admin, 91, group, &vec![(first, other.clone()), (unreferenced, other)]);
    assert!(matches!(read(first).await, Err(ReadError::Damaged(_))));
    assert!(matches!(read(unreferenced).await, Err(ReadError::NoSuchBlob(_))));

    add_retired(&admin, 90, group, &pieces);
    for (index, record) in pieces {
        assert_eq!(read(index).await.unwrap().record, record);
    }
}

#[tokio::test]
async fn merge_repairs_the_older_pieces_of_the_promoted_group_or_reports_them() {
    let (live, kept) = (AdminNode::new().await, kept_replica(Level::MAX_SUPPORTED).await);
    let (store, pieces) = store_message(&live).await;
    lose(&store, &pieces);
    let trouble = merge(&live, &kept).await.trouble.unwrap();
    assert!(trouble.contains("damaged pieces of messages remain (2)"), "{trouble}");

    add_retired(&live, 90, store.group(), &pieces);
    let row = merge(&live, &kept).await;
    assert_eq!((row.trouble, row.merged_group.unwrap().repaired_pieces), (None, 2));
    for (index, record) in pieces {
        assert_eq!(store.blob(index).unwrap(), Some(record));
    }
}

#[tokio::test]
async fn merge_takes_a_damaged_piece_from_another_retired_replica() {
    let (old, live) = (AdminNode::new().await, AdminNode::new().await);
    let account = handle(&live, live.account("ann@demo.test").await).await;
    let (store, pieces) = store_message(&old).await;
    lose(&store, &pieces);
    let kept = retire(&old).await;
    for messages in [0, 1] {
        merge_from(&live, &kept, &BTreeMap::new(), false).await;
        assert_eq!(account.quota(Freshness::Latest).await.unwrap().messages, messages);
        add_retired(&live, 90 + messages, store.group(), &pieces);
    }
}

#[tokio::test]
async fn merge_below_level_30_finds_the_damage_and_asks_for_the_upgrade() {
    let (live, kept) = (AdminNode::at_level(Level(29)).await, kept_replica(Level(29)).await);
    let (store, pieces) = store_message(&live).await;
    assert_eq!(merge(&live, &kept).await.trouble, None);
    lose(&store, &pieces);
    add_retired(&live, 90, store.group(), &pieces);
    let trouble = merge(&live, &kept).await.trouble.unwrap();
    assert!(trouble.contains("holdfast upgrade finish"), "{trouble}");
}

#[tokio::test]
async fn damaged_piece_awaits_repair_until_it_is_repaired_or_no_shelf_has_it() {
    let admin = AdminNode::new().await;
    let (store, pieces) = store_message(&admin).await;
    let (replicator, group, absent) = (&admin.node.replicator, store.group(), ShelfId([0xAB; 16]));
    let read = async |index| replicator.read_blob(BlobId { group, index }, TIMEOUT).await;
    lose(&store, &pieces);
    replicator.mark_shelf_unavailable(absent);
    assert!(read(pieces[0].0).await.is_err() && read(pieces[1].0).await.is_err());
    replicator.repair_known_damage().await;
    assert_eq!(Vec::from_iter(replicator.groups_awaiting_repair()), [group]);
    assert!(replicator.groups_with_lost_pieces().is_empty());

    add_retired(&admin, 90, group, &pieces[..1].to_vec());
    replicator.mark_shelf_available(absent);
    replicator.repair_known_damage().await;
    assert_eq!(store.blob(pieces[0].0).unwrap(), Some(pieces[0].1.clone()));
    assert!(read(pieces[1].0).await.is_err());
    assert!(replicator.groups_awaiting_repair().is_empty());
    assert_eq!(Vec::from_iter(replicator.groups_with_lost_pieces()), [group]);
}

#[tokio::test]
async fn piece_counts_as_lost_until_it_is_read_or_repaired() {
    let admin = AdminNode::new().await;
    let (store, pieces) = store_message(&admin).await;
    let (replicator, group) = (&admin.node.replicator, store.group());
    let read = async |index| replicator.read_blob(BlobId { group, index }, TIMEOUT).await;
    let is_lost = async || {
        replicator.repair_known_damage().await;
        replicator.forget_deleted_damage().await;
        replicator.groups_with_lost_pieces().contains(&group)
    };
    lose(&store, &pieces);
    assert!(read(pieces[0].0).await.is_err() && read(pieces[1].0).await.is_err());
    assert!(is_lost().await);

    add_retired(&admin, 90, group, &pieces);
    read(pieces[0].0).await.unwrap();
    assert!(is_lost().await);
    replicator.repair_piece(store.id(), pieces[1].0, TIMEOUT).await.unwrap();
    assert!(!is_lost().await);
}

/// Registers a node that has no replicas and does not run.
async fn add_empty_node(admin: &AdminNode, name: &str) {
    let directory = &admin.node.services.directory;
    let (group, level) = (GroupId::SYSTEM, Level::MAX_SUPPORTED);
    directory.change(GroupAtLevel { group, level }).await.unwrap();
    let node = AddNode {
        node: NodeId([0xAA; 16]),
        name: name.to_owned(),
        address: NodeAddress {
            host: "127.0.0.1".to_owned(),
            node_port: None,
            admin_port: None,
        },
        shelves: vec![AddedShelf {
            id: ShelfId([0xAB; 16]),
            name: "shelf1".to_owned(),
            attributes: ShelfAttributes {
                labels: Default::default(),
                weight: 100,
            },
        }],
        replaces: None,
        site: None,
    };
    directory.change(node).await.unwrap();
}

#[tokio::test]
async fn node_is_not_removed_while_a_piece_awaits_repair() {
    let admin = AdminNode::new().await;
    let (store, pieces) = store_message(&admin).await;
    add_empty_node(&admin, "n3").await;
    let (group, index) = (store.group(), pieces[0].0);
    lose(&store, &pieces);
    assert!(
        admin
            .node
            .replicator
            .read_blob(BlobId { group, index }, TIMEOUT)
            .await
            .is_err()
    );
    for accept_risk in [false, true] {
        let removal = json!({"node": "n3", "refuse": false, "accept_risk": accept_risk});
        let outcome = admin.send(&certificate(), "node/remove", &removal).await;
        let text = format!("{outcome:?}");
        assert_eq!(text.contains("a damaged message awaits repair"), !accept_risk, "{text}");
    }
}

#[tokio::test]
async fn retired_replica_gives_its_pieces_to_the_group_before_its_deletion() {
    let admin = AdminNode::new().await;
    let (store, pieces) = store_message(&admin).await;
    lose(&store, &pieces);
    add_retired(&admin, 90, store.group(), &pieces[..1].to_vec());
    let check = ensure_pieces_are_elsewhere(&admin.node.replicator, store.shelf(), ReplicaId(90), store.group());
    check.await.unwrap();
    assert_eq!(store.blob(pieces[0].0).unwrap(), Some(pieces[0].1.clone()));
}

#[tokio::test]
async fn retired_replica_below_level_30_stays_while_it_has_the_last_intact_piece() {
    let (live, former) = (
        AdminNode::at_level(Level(29)).await,
        AdminNode::at_level(Level(29)).await,
    );
    let ((store, pieces), (old, old_pieces)) = (store_message(&live).await, store_message(&former).await);
    former.node.replicator.stop().await;
    old.shelf().retire_replica(old.id()).unwrap();
    let check = || ensure_pieces_are_elsewhere(&live.node.replicator, old.shelf(), old.id(), store.group());
    check().await.unwrap();
    lose(&store, &pieces);
    let error = check().await.unwrap_err().to_string();
    assert!(error.contains("the only intact copy"), "{error}");
    lose(&old, &old_pieces);
    check().await.unwrap();
}
