//! Moves that are requested, stopped, delayed by the backup, or overtaken by an erasure.

use std::sync::Arc;
use std::time::Duration;

use account_move::limits::FIRST_PAUSE_MS;
use account_move::{MoveWorker, Outcome};
use cluster_directory::AccountMoveStep::{Start, Stop};
use cluster_directory::{
    BackupBase, BackupDestination, BackupProgress, BeginErasure, ChangeAccountMove, ChangeError, MoveStage, Read,
    Rejection, RemoveAccount, ReportBackup, SetBackupDestination,
};
use mail_model::{EntryId, GroupId, Level, LogIndex, LogPosition, NodeId, ReplicaId};
use mailstore::record::MoveState;
use mailstore::testing::{Fault, ONE, TWO, message};
use node_base::events::EventKind;
use node_base::lock;
use node_base::worker::Worker;
use placement::{Assignment, Evidence};
use replication::{BoxFuture, CopySurvey};
use tokio::time::{Instant, sleep};

use super::world::{World, append, mail};

#[tokio::test(start_paused = true)]
async fn account_moves_there_and_back_and_leaves_nothing_behind() {
    let world = World::new().await;
    let (session, blobs) = (world.handle().await, world.blobs(ONE));
    let before = mail(&session).await;
    for (from, to) in [(ONE, TWO), (TWO, ONE)] {
        world.move_to(to).await;
        assert_eq!((world.home().await, world.current_move().await), (to, None));
        assert_eq!((world.blobs(from), world.blobs(to)), (0, blobs));
        assert_eq!(mail(&session).await, before);
        assert_eq!(session.group(), to);
        let topology = world.directory.topology(Read::Fresh).await.unwrap().unwrap();
        let accounts = |id| {
            topology
                .groups
                .iter()
                .find(|group| group.id == id)
                .unwrap()
                .record
                .accounts
        };
        assert_eq!((accounts(from), accounts(to)), (0, 1));
        world.check().await;
    }
    assert_eq!(*lock(&world.events), []);
}

#[tokio::test(start_paused = true)]
async fn busy_account_moves_and_its_writes_wait_for_less_than_a_pause() {
    let world = World::new().await;
    let session = world.handle().await;
    let write = async {
        for number in 0..200 {
            let started = Instant::now();
            append(&session, &message(number)).await;
            assert!(started.elapsed() < Duration::from_millis(FIRST_PAUSE_MS));
        }
        assert_eq!(session.group(), TWO, "the writes did not hold the move up");
    };
    tokio::join!(world.move_to(TWO), write);
    let messages = mail(&session).await.into_iter().skip(3).map(|(_, bytes)| bytes);
    assert_eq!(Vec::from_iter(messages), Vec::from_iter((0..200).map(message)));
    world.check().await;
}

#[tokio::test(start_paused = true)]
async fn move_can_be_stopped_until_the_source_has_given_the_account_up() {
    let (mut stopped, mut completed) = (0, 0);
    for entries in 0.. {
        let world = World::new().await;
        let before = mail(&world.handle().await).await;
        world.request(Start(TWO)).await.unwrap();
        if world.advance_by(entries).await {
            break;
        }
        let is_decided = !world.live_groups().await.contains(&ONE);
        let is_switched = world.home().await == TWO;
        assert_eq!(world.request(Stop).await.is_err(), is_switched);
        world.advance().await.unwrap();
        let (home, other) = if is_decided { (TWO, ONE) } else { (ONE, TWO) };
        assert_eq!((world.home().await, world.current_move().await), (home, None));
        assert_eq!(mail(&world.handle().await).await, before);
        world.check().await;
        let report = world.store.check_bodies(other).await.unwrap();
        assert_eq!(report.bodies, 0, "after {entries} entries");
        *if is_decided { &mut completed } else { &mut stopped } += 1;
    }
    assert!(stopped > 3 && completed > 3);
}

#[tokio::test(start_paused = true)]
async fn source_ends_a_stopped_move_while_the_target_is_down() {
    let world = World::new().await;
    world.request(Start(TWO)).await.unwrap();
    world.advance_by(3).await;
    world.groups.mail.set(TWO, Fault::Unreadable);
    world.request(Stop).await.unwrap();
    assert!(world.advance().await.is_err());
    assert_eq!(world.state(ONE).await, Some(MoveState::Resident));
}

/// Reports that the backup of a group has the entries up to `index`.
async fn archive(world: &World, group: GroupId, index: usize) {
    let entry = EntryId {
        term: 1,
        leader: ReplicaId(1),
        index: LogIndex(index as u64),
    };
    let position = LogPosition { entry, time_ms: 1 };
    let base = BackupBase {
        position,
        level: Level::MAX_SUPPORTED,
        run_ms: 0,
        began_ms: 0,
        added_bytes: 0,
    };
    let progress = BackupProgress {
        archived: Some(position),
        base: Some(base),
        ..BackupProgress::default()
    };
    let report = ReportBackup {
        epoch_ms: world.directory.backup(Read::Fresh).await.unwrap().backup.epoch_ms,
        node: NodeId([1; 16]),
        groups: vec![(group, progress)],
    };
    world.directory.change(report).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn source_is_cleared_only_when_the_standby_has_the_target_and_the_directory() {
    let world = World::new().await;
    world.request(Start(TWO)).await.unwrap();
    for lagging in [GroupId::SYSTEM, TWO] {
        *node_base::lock(&world.groups.lagging_at_standby) = vec![lagging];
        assert_eq!(world.advance().await.unwrap(), Outcome::WaitsForBackup);
        assert!(world.blobs(ONE) > 0);
        world.check().await;
    }
    *node_base::lock(&world.groups.lagging_at_standby) = vec![ONE];
    assert_eq!(world.advance().await.unwrap(), Outcome::Done);
    assert_eq!(world.blobs(ONE), 0);
}

/// An account that has moved to group 2, in a cluster whose backup ends before the move.
async fn moved_without_backup() -> World {
    let world = World::new().await;
    let destination = BackupDestination {
        address: "/backup".to_owned(),
        wrapped_secrets: vec![1],
    };
    let command = SetBackupDestination {
        previous: None,
        destination,
        begins_run: false,
    };
    world.directory.change(command).await.unwrap();
    archive(&world, GroupId::SYSTEM, 1).await;
    archive(&world, TWO, 1).await;
    world.request(Start(TWO)).await.unwrap();
    assert_eq!(world.advance().await.unwrap(), Outcome::WaitsForBackup);
    world
}

#[tokio::test(start_paused = true)]
async fn source_is_cleared_only_when_the_backup_has_the_target_and_the_directory() {
    for order in [[0, 2], [2, 0]] {
        let world = moved_without_backup().await;
        for (number, expected) in order.into_iter().zip([Outcome::WaitsForBackup, Outcome::Done]) {
            assert!(world.blobs(ONE) > 0);
            let refusal = world.request(Start(ONE)).await;
            assert_eq!(refusal, Err(Rejection::AccountHasMoved { to: TWO }.into()));
            archive(&world, super::world::GROUPS[number], world.logs()[number].len()).await;
            assert_eq!(world.advance().await.unwrap(), expected);
        }
        assert_eq!(world.blobs(ONE), 0);
    }
}

#[tokio::test(start_paused = true)]
async fn erasure_deletes_the_old_copy_without_waiting_for_the_backup() {
    let world = moved_without_backup().await;
    let (account, retention_ms) = (world.account, 0);
    world.directory.change(RemoveAccount { account }).await.unwrap();
    let erasure = BeginErasure { account, retention_ms };
    world.directory.change(erasure).await.unwrap();
    while !world.store.erase_batch(account, TWO).await.unwrap() {}
    assert_eq!(world.advance().await.unwrap(), Outcome::Done);
    let rows = |group| world.groups.mail.inner().replica(group, |replica| replica.rows().len());
    assert_eq!((rows(ONE), rows(TWO)), (0, 1), "only the mark of the erasure is left");
    assert_eq!(world.current_move().await, None);
}

#[tokio::test(start_paused = true)]
async fn purge_deletes_the_old_copy_of_an_erased_account_only() {
    let world = moved_without_backup().await;
    let (account, retention_ms) = (world.account, 0);
    world.directory.change(RemoveAccount { account }).await.unwrap();
    world.mover.delete_erased_copies().await.unwrap();
    assert!(world.blobs(ONE) > 0);
    let erasure = BeginErasure { account, retention_ms };
    world.directory.change(erasure).await.unwrap();
    while !world.store.erase_batch(account, TWO).await.unwrap() {}
    world.mover.delete_erased_copies().await.unwrap();
    assert_eq!((world.blobs(ONE), world.blobs(TWO)), (0, 0));
}

#[tokio::test(start_paused = true)]
async fn account_cannot_be_removed_while_it_is_copied() {
    let world = World::new().await;
    world.request(Start(TWO)).await.unwrap();
    let account = world.account;
    let refusal = ChangeError::Rejected(Rejection::AccountIsMoving { to: TWO });
    assert_eq!(world.directory.change(RemoveAccount { account }).await, Err(refusal));
}

/// Runs the worker for a minute.
async fn run_worker(world: &World) {
    let worker = MoveWorker(world.mover.clone());
    tokio::select! {
        () = worker.work() => {}
        () = sleep(Duration::from_secs(60)) => {}
    }
}

#[tokio::test(start_paused = true)]
async fn worker_moves_many_accounts() {
    let world = World::new().await;
    let mut accounts = vec![world.account];
    for number in 0..20 {
        accounts.push(world.add_account(&format!("user{number}@a.org")).await);
    }
    for &account in &accounts {
        let step = Start(TWO);
        world
            .directory
            .change(ChangeAccountMove { account, step })
            .await
            .unwrap();
    }
    run_worker(&world).await;
    assert_eq!(world.directory.account_moves(Read::Fresh).await.unwrap(), []);
    assert_eq!(world.store.usage(ONE, accounts.clone()).await.unwrap().len(), 0);
    assert_eq!(world.store.usage(TWO, accounts).await.unwrap().len(), 21);
}

#[tokio::test(start_paused = true)]
async fn full_target_or_damaged_message_fails_the_move_and_loses_nothing() {
    let damage = Fault::BlobsDamaged { good_reads: 1 };
    for (group, fault, cause) in [(TWO, Fault::NoSpace, "has no space"), (ONE, damage, "check --mail")] {
        let world = World::new().await;
        let before = mail(&world.handle().await).await;
        world.request(Start(TWO)).await.unwrap();
        world.groups.mail.set(group, fault);
        run_worker(&world).await;
        world.groups.mail.clear_faults();
        let row = world.current_move().await.unwrap();
        assert_eq!(row.stage, MoveStage::Failed);
        assert!(row.error.unwrap().contains(cause));
        assert_eq!(*lock(&world.events), [EventKind::AccountMoveFailed]);
        assert_eq!(mail(&world.handle().await).await, before);
        world.check().await;
        world.move_to(TWO).await;
        assert_eq!((world.home().await, world.current_move().await), (TWO, None));
    }
}

/// Finds this many complete replicas of the target.
struct TargetCopies(usize);

impl CopySurvey for TargetCopies {
    fn survey<'a>(&'a self, group: GroupId, rows: &'a [Assignment]) -> BoxFuture<'a, Evidence> {
        assert_eq!(group, TWO);
        Box::pin(std::future::ready(Evidence::assumed(&rows[..self.0])))
    }
}

#[tokio::test(start_paused = true)]
async fn source_is_cleared_only_when_the_target_has_two_complete_copies() {
    let mut world = World::new().await;
    world.request(Start(TWO)).await.unwrap();
    for (copies, outcome) in [(1, Outcome::WaitsForBackup), (2, Outcome::Done)] {
        world.mover = world.mover.clone().with_survey(Arc::new(TargetCopies(copies)));
        assert_eq!(world.advance().await.unwrap(), outcome);
        assert_eq!(world.blobs(ONE) == 0, outcome == Outcome::Done);
    }
}
