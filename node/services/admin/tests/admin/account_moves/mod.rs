//! Tests of starting, stopping and showing moves, against an in-memory node. Its two mail groups share one shelf.

mod progress;

use std::collections::{BTreeMap, BTreeSet};
use std::future::ready;
use std::sync::Arc;

use account_move::Mover;
use admin::internals::account_moves::progress::ProgressReader;
use admin::internals::account_moves::start::request_moves;
use admin::internals::account_moves::targets::{Shortage, Targets};
use admin::internals::account_moves::{change, stop_moves};
use admin::internals::failure::ApiError;
use admin_api::{AccountMoveState, FailureKind, MoveStart, MoveTarget, StartAccountMoves};
use cluster_directory::testing::address;
use cluster_directory::{AccountMoveStep, Directory, Growth, Read, Topology};
use mail_model::{AccountId, GroupId, ShelfId};
use membership::capacity::Measurement;
use node_testing::{TestNode, node_at_account_move_level};
use placement::{AccountSize, ShelfUsage, Usage};

/// The measured size of every account.
const SIZE: u64 = 100;

/// Accounts with odd numbers are in group 1, and the others in group 2.
struct Cluster {
    node: TestNode,
    topology: Topology,
    spare_bytes: u64,
    accepts_risk: bool,
}

fn addresses(users: &[u32]) -> Vec<String> {
    users.iter().map(|user| format!("user{user}@demo.test")).collect()
}

fn accepted(from_group: u32, to_group: u32) -> MoveStart {
    MoveStart::Accepted { from_group, to_group }
}

fn usage(shelves: &[(ShelfId, u64)]) -> Usage {
    let shelf = |&(id, mail_bytes_max): &(ShelfId, u64)| {
        let usage = ShelfUsage {
            mail_bytes_max,
            ..ShelfUsage::default()
        };
        (id, usage)
    };
    Usage {
        shelves: shelves.iter().map(shelf).collect(),
        ..Usage::default()
    }
}

#[track_caller]
fn assert_refused(reply: &MoveStart, text: &str) {
    assert!(
        matches!(reply, MoveStart::Refused(reason) if reason.contains(text)),
        "{reply:?}"
    );
}

impl Cluster {
    async fn new(accounts: usize) -> Self {
        let node = node_at_account_move_level(accounts).await;
        let topology = node.services.directory.topology(Read::Fresh).await.unwrap().unwrap();
        Self {
            node,
            topology,
            spare_bytes: u64::MAX,
            accepts_risk: false,
        }
    }

    fn directory(&self) -> &Directory {
        &self.node.services.directory
    }

    fn bind_groups(&mut self, class: &str, groups: &[u32]) {
        let bound = groups.iter().map(|group| (GroupId(*group), class.to_owned()));
        self.topology.capacity.group_classes.extend(bound);
    }

    async fn account(&self, user: u32) -> AccountId {
        let address = address(&format!("user{user}@demo.test"));
        self.directory()
            .account_of(&address, Read::Fresh)
            .await
            .unwrap()
            .unwrap()
    }

    async fn start(&self, users: &[u32], target: MoveTarget) -> Result<Vec<MoveStart>, ApiError> {
        let summaries = self.directory().accounts(None, Read::Fresh).await.unwrap().rows;
        let sizes = summaries.into_iter().map(|summary| {
            let (account, group, bytes) = (summary.account, summary.group, SIZE);
            (AccountSize { account, group, bytes }, summary.addresses[0].clone())
        });
        let measurement = Measurement {
            usage: usage(&[(self.topology.shelves[0].id, self.spare_bytes)]),
            growth: Growth::default(),
            accounts: sizes.collect(),
            unmeasured: Vec::new(),
        };
        let addresses = addresses(users);
        let call = StartAccountMoves {
            addresses,
            target,
            discards_superseded: self.accepts_risk,
        };
        let measured = ready(Ok(measurement));
        request_moves(
            (self.directory(), &self.node.services.store),
            &call,
            &self.topology,
            measured,
            |_| "n1/a".to_owned(),
        )
        .await
    }

    async fn start_to_group(&self, users: &[u32], group: u32) -> Vec<MoveStart> {
        self.start(users, MoveTarget::Group(group)).await.unwrap()
    }

    async fn reader(&self) -> ProgressReader<'_> {
        ProgressReader::new(self.directory(), &self.node.services.store)
            .await
            .unwrap()
    }

    async fn state(&self, user: u32) -> (AccountMoveState, u32) {
        let row = self
            .reader()
            .await
            .get(&addresses(&[user]))
            .await
            .unwrap()
            .remove(0)
            .unwrap();
        (row.state, row.to_group)
    }

    /// Does what the worker would do.
    async fn finish(&self, user: u32) {
        let mover = Mover::new(Arc::new(self.node.replicator.clone()), Arc::new(|_, _, _| {}));
        let account = self.account(user).await;
        Box::pin(mover.advance(account, BTreeSet::new())).await.unwrap();
    }
}

#[tokio::test]
async fn a_request_can_be_repeated_and_ends_with_the_account_in_its_target() {
    let cluster = Cluster::new(2).await;
    for _ in 0..2 {
        let replies = cluster.start_to_group(&[1, 2, 9], 2).await;
        assert_eq!(replies[..2], [accepted(1, 2), accepted(2, 2)]);
        assert_refused(&replies[2], "no account");
    }
    assert_refused(&cluster.start_to_group(&[1], 1).await[0], "is moving to group 2");
    assert_eq!(cluster.state(1).await, (AccountMoveState::Waiting, 2));
    let page = cluster.reader().await.list(None).await.unwrap();
    assert_eq!(page.rows.len(), 1);
    assert_eq!(page.rows[0].address.as_deref(), Some("user1@demo.test"));
    assert_eq!(cluster.reader().await.get(&addresses(&[9])).await.unwrap(), [None]);

    cluster.finish(1).await;
    assert_eq!(cluster.state(1).await, (AccountMoveState::Settled, 2));
    assert!(cluster.reader().await.list(None).await.unwrap().rows.is_empty());
    // A caller that still names the old group gets the usage, too.
    let accounts = vec![cluster.account(1).await];
    let usage = admin::internals::usage::read(&cluster.node.services.store, GroupId(1), accounts).await;
    assert_eq!(usage.unwrap().len(), 1);
}

#[tokio::test]
async fn a_stopped_move_delays_the_next_one_until_it_is_cleaned_up() {
    let cluster = Cluster::new(1).await;
    cluster.start_to_group(&[1], 2).await;
    stop_moves(cluster.directory(), &addresses(&[1, 9])).await.unwrap();
    assert_eq!(cluster.state(1).await, (AccountMoveState::Stopped, 2));
    assert_eq!(cluster.start_to_group(&[1], 2).await, [MoveStart::Busy]);
    cluster.finish(1).await;
    assert_eq!(cluster.state(1).await, (AccountMoveState::Settled, 1));
    assert_eq!(cluster.start_to_group(&[1], 2).await, [accepted(1, 2)]);
}

#[tokio::test]
async fn a_failed_move_is_listed_with_its_reason_until_it_is_dismissed() {
    let cluster = Cluster::new(1).await;
    cluster.start_to_group(&[1], 2).await;
    let (account, row) = cluster.directory().account_moves(Read::Fresh).await.unwrap().remove(0);
    let failure = AccountMoveStep::Fail(row.number, "no space".to_owned());
    assert!(change(cluster.directory(), account, failure).await.unwrap().is_none());
    cluster.finish(1).await;
    let row = cluster.reader().await.list(None).await.unwrap().rows.remove(0);
    assert_eq!(
        (row.state, row.error.as_deref()),
        (AccountMoveState::Failed, Some("no space"))
    );
    stop_moves(cluster.directory(), &addresses(&[1])).await.unwrap();
    assert_eq!(cluster.state(1).await, (AccountMoveState::Settled, 1));
}

#[tokio::test]
async fn a_target_without_an_open_mail_group_is_refused() {
    let cluster = Cluster::new(1).await;
    for (target, text) in [
        (MoveTarget::Group(0), "holds no mail"),
        (MoveTarget::Group(3), "group 3"),
        (MoveTarget::Class("fast".to_owned()), "holdfast class list"),
    ] {
        let error = cluster.start(&[1], target).await.unwrap_err();
        assert!(
            error.kind() == FailureKind::Refused && error.to_string().contains(text),
            "{error}"
        );
    }
}

#[tokio::test]
async fn requested_moves_count_against_the_space_of_the_target() {
    let mut cluster = Cluster::new(5).await;
    cluster.spare_bytes = 2 * SIZE + 30;
    assert_eq!(cluster.start_to_group(&[1], 2).await, [accepted(1, 2)]);
    let replies = cluster.start_to_group(&[3, 5], 2).await;
    assert_eq!(replies[0], accepted(1, 2));
    assert_refused(
        &replies[1],
        "needs 100 B in group 2, whose shelf n1/a has space for 30 B",
    );
    assert_eq!(cluster.state(5).await, (AccountMoveState::Settled, 1));
}

#[tokio::test]
async fn an_account_in_a_group_of_the_class_stays() {
    let mut cluster = Cluster::new(2).await;
    cluster.bind_groups("fast", &[2]);
    let replies = cluster.start(&[1, 2], MoveTarget::Class("fast".to_owned())).await;
    assert_eq!(replies.unwrap(), [accepted(1, 2), accepted(2, 2)]);
}

#[tokio::test]
async fn accounts_spread_over_the_groups_of_a_class_that_have_space() {
    let mut cluster = Cluster::new(0).await;
    cluster.bind_groups("bulk", &[1, 2]);
    // Group 2 gets a shelf of its own.
    let (mut topology, small) = (cluster.topology.clone(), ShelfId([9; 16]));
    let mut shelf = topology.shelves[0].clone();
    let large = std::mem::replace(&mut shelf.id, small);
    topology.shelves.push(shelf);
    let mut replicas = topology.replicas.iter_mut().map(|info| &mut info.record);
    replicas.find(|record| record.group == GroupId(2)).unwrap().shelf = small;

    let mut targets = Targets::new(topology, usage(&[(large, 6 * SIZE), (small, 3 * SIZE)]));
    let (class, mut counts) = (MoveTarget::Class("bulk".to_owned()), BTreeMap::new());
    targets.reserve(GroupId(1), SIZE);
    for (accounts, expected) in [(3, [1, 2]), (5, [5, 3])] {
        for _ in 0..accounts {
            *counts.entry(targets.assign(&class, SIZE).unwrap()).or_insert(0) += 1;
        }
        assert_eq!(Vec::from_iter(counts.values().copied()), expected);
    }
    let shortage = Shortage {
        group: GroupId(2),
        shelf: small,
        spare_bytes: 0,
    };
    assert_eq!(targets.assign(&class, 1), Err(shortage));
}

#[tokio::test]
async fn a_superseded_copy_is_listed_and_a_move_deletes_it_only_on_request() {
    let mut cluster = Cluster::new(1).await;
    let (store, account) = (cluster.node.services.store.clone(), cluster.account(1).await);
    store.account(account, GroupId(2)).ensure(None).await.unwrap();
    let supersede = mailstore::command::MoveStep::Supersede(GroupId(1));
    let seen = (GroupId(2), mail_model::LogIndex(0));
    store.change_move(account, seen, supersede).await.unwrap();
    let directory = cluster.directory().clone();
    let listed = async || {
        admin::internals::account_moves::superseded::copies_in(&directory, &store, GroupId(2))
            .await
            .unwrap()
    };
    assert_eq!(listed().await[0].address.as_deref(), Some("user1@demo.test"));

    assert_refused(&cluster.start_to_group(&[1], 2).await[0], "--accept-risk");
    cluster.finish(1).await;
    assert_eq!(listed().await.len(), 1);
    cluster.accepts_risk = true;
    assert_eq!(cluster.start_to_group(&[1], 2).await, [accepted(1, 2)]);
}
