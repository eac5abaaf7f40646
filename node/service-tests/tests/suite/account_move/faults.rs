//! A crash at every entry of a move, and every combination of groups that have lost entries.

use cluster_directory::AccountMoveStep::Start;
use cluster_directory::MoveStage;
use mailstore::command::{EnsureAccount, Reopen, Reopened};
use mailstore::record::MoveState;
use mailstore::testing::{ONE, TWO, message};
use node_base::events::EventKind;
use node_base::lock;

use super::world::{Logs, World, append, mail};

#[tokio::test(start_paused = true)]
async fn move_survives_a_crash_after_each_entry_with_new_mail_in_between() {
    for entries in 0.. {
        let world = World::new().await;
        let session = world.handle().await;
        let mut expected = Vec::from_iter(mail(&session).await.into_iter().map(|(_, bytes)| bytes));
        world.request(Start(TWO)).await.unwrap();
        let has_ended = world.advance_by(entries).await;
        world.check_bodies().await;
        let live = world.live_groups().await;
        assert!(
            live.is_empty() || live == [world.home().await],
            "after {entries} entries"
        );
        expected.push(message(9));
        // Two nodes continue, and the session writes meanwhile.
        let new_mail = message(9);
        let (first, second, ()) = tokio::join!(world.advance(), world.advance(), append(&session, &new_mail));
        assert_eq!(first.unwrap(), second.unwrap());
        assert_eq!((world.home().await, world.current_move().await), (TWO, None));
        let found = mail(&session).await.into_iter().map(|(_, bytes)| bytes);
        assert_eq!(Vec::from_iter(found), expected, "after {entries} entries");
        world.check().await;
        if has_ended {
            return assert!(entries > 10);
        }
    }
}

/// The length of each log after each entry of a move to `to`, until the source is about to be cleared.
async fn record_move(world: &World, to: mail_model::GroupId) -> Vec<[usize; 3]> {
    let lengths = || world.logs().each_ref().map(Vec::len);
    let (from, mut history) = (world.home().await, vec![lengths()]);
    world.request(Start(to)).await.unwrap();
    // A step that is cut short starts again, so the budget grows until it fits.
    let mut budget = 1;
    while !matches!(world.state(from).await, Some(MoveState::Gone { .. })) {
        history.push(lengths());
        let before = (
            world.state(from).await,
            world.state(to).await,
            world.current_move().await,
        );
        world.advance_by(budget).await;
        let is_stuck = before
            == (
                world.state(from).await,
                world.state(to).await,
                world.current_move().await,
            );
        budget = if is_stuck { budget + 1 } else { 1 };
    }
    history
}

/// Starts the groups with the first entries of their logs, as a restore of the cluster does, and lets the worker repair them.
async fn restored(original: &World, lengths: [usize; 3]) -> World {
    let mut logs: Logs = original.logs();
    logs.iter_mut()
        .zip(lengths)
        .for_each(|(log, length)| log.truncate(length));
    let world = World::with_logs(original.account, logs);
    world.recover(ONE);
    world.recover(TWO);
    repair(&world).await;
    world
}

async fn repair(world: &World) {
    world.mover.audit().await.unwrap();
    if world.current_move().await.is_some() {
        world.advance().await.unwrap();
    }
    let stage = world.current_move().await.map(|row| row.stage);
    assert!(matches!(stage, None | Some(MoveStage::Failed)), "{stage:?}");
}

#[tokio::test(start_paused = true)]
async fn groups_restored_to_any_steps_of_a_move_have_the_account_once_and_whole() {
    let world = World::new().await;
    let before = mail(&world.handle().await).await;
    // On the way back, both groups have markers of the first move.
    for to in [TWO, ONE] {
        let history = record_move(&world, to).await;
        let [system, one, two] = [0, 1, 2].map(|group| {
            let mut lengths = Vec::from_iter(history.iter().map(|lengths| lengths[group]));
            lengths.dedup();
            lengths
        });
        assert!(system.len() == 3 && one.len() >= 3 && two.len() >= 3, "{history:?}");
        for &system in &system {
            for (&one, &two) in one.iter().flat_map(|one| two.iter().map(move |two| (one, two))) {
                let copy = restored(&world, [system, one, two]).await;
                assert_eq!(mail(&copy.handle().await).await, before, "{:?}", [system, one, two]);
                copy.check().await;
                copy.move_to(if copy.home().await == ONE { TWO } else { ONE }).await;
                assert_eq!(copy.current_move().await, None, "{:?}", [system, one, two]);
            }
        }
        world.advance().await.unwrap();
    }
}

/// The account has moved to group 2 and got a message there. The source still has its copy.
async fn moved_with_new_mail() -> (World, Vec<[usize; 3]>) {
    let world = World::new().await;
    let history = record_move(&world, TWO).await;
    append(&world.handle().await, &message(9)).await;
    (world, history)
}

#[tokio::test(start_paused = true)]
async fn recovered_source_or_directory_does_not_take_the_account_back() {
    let (world, history) = moved_with_new_mail().await;
    world.advance().await.unwrap();
    let (latest, now) = (mail(&world.handle().await).await, world.logs().each_ref().map(Vec::len));
    for earlier in history {
        for lengths in [[earlier[0], now[1], now[2]], [now[0], earlier[1], now[2]]] {
            let copy = restored(&world, lengths).await;
            assert_eq!((copy.home().await, copy.blobs(ONE)), (TWO, 0), "{lengths:?}");
            assert_eq!(mail(&copy.handle().await).await, latest);
            copy.check().await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn source_that_takes_over_from_a_lost_target_reuses_no_uid() {
    let (world, history) = moved_with_new_mail().await;
    let (lost_uid, _) = mail(&world.handle().await).await.pop().unwrap();
    let mut logs = world.logs();
    let before_clearing = history.last().unwrap();
    logs[1].truncate(before_clearing[1]);
    logs[2].clear();
    let copy = World::with_logs(world.account, logs);
    copy.recover(TWO);
    repair(&copy).await;
    assert_eq!(copy.home().await, ONE);
    assert_eq!(*lock(&copy.events), [EventKind::AccountMoveFailed]);
    append(&copy.handle().await, &message(10)).await;
    let messages = mail(&copy.handle().await).await;
    assert!(messages.len() == 4 && messages[3].0 > lost_uid);
}

#[tokio::test(start_paused = true)]
async fn newer_copy_is_kept_if_directory_and_source_are_both_older() {
    let (world, history) = moved_with_new_mail().await;
    // The directory does not know the move, or still asks for it.
    for system in [history[0][0], history[1][0]] {
        let copy = restored(&world, [system, history[0][1], world.logs()[2].len()]).await;
        assert_eq!(copy.state(TWO).await, Some(MoveState::Superseded { to: ONE }));
        assert_eq!(copy.blobs(TWO), world.blobs(TWO));
        assert_eq!(lock(&copy.events)[0], EventKind::AccountCopyLost);
        copy.check().await;
    }
}

#[tokio::test(start_paused = true)]
async fn recovered_source_is_kept_if_it_has_taken_mail_before_the_audit() {
    let (world, history) = moved_with_new_mail().await;
    world.advance().await.unwrap();
    let mut logs = world.logs();
    logs[1].truncate(history[0][1]);
    let copy = World::with_logs(world.account, logs);
    copy.recover(ONE);
    append(&copy.store.account(copy.account, ONE), &message(10)).await;
    repair(&copy).await;
    assert_eq!(copy.state(ONE).await, Some(MoveState::Superseded { to: TWO }));
    assert_eq!(*lock(&copy.events), [EventKind::AccountCopyLost]);
    copy.check().await;
}

#[tokio::test(start_paused = true)]
async fn account_that_no_group_has_starts_empty_with_an_event() {
    let (world, _) = moved_with_new_mail().await;
    world.advance().await.unwrap();
    let now = world.logs().each_ref().map(Vec::len);
    let copy = restored(&world, [now[0], now[1], 0]).await;
    assert_eq!(mail(&copy.handle().await).await, []);
    assert_eq!(*lock(&copy.events), [EventKind::AccountCopyLost]);
}

/// Applies what a mail group applies first after a restore of the cluster.
fn reopen(world: &World, group: mail_model::GroupId, accounts: Vec<EnsureAccount>) -> Option<Reopened> {
    let reopen = Reopen {
        skip_count: 10,
        accounts,
    };
    let groups = world.groups.mail.inner();
    let effects = groups.replica(group, |replica| replica.apply_payload(reopen.into_payload(), None));
    Reopened::from_reply(&effects.reply)
}

#[tokio::test(start_paused = true)]
async fn rows_that_a_recovered_source_has_lost_do_not_come_back_from_the_target() {
    check_lost_rows_stay_lost(|world| world.recover(ONE)).await;
}

#[tokio::test(start_paused = true)]
async fn rows_that_a_restored_source_lacks_do_not_come_back_from_the_target() {
    check_lost_rows_stay_lost(|world| {
        for group in [ONE, TWO] {
            reopen(world, group, Vec::new()).unwrap();
        }
    })
    .await;
}

/// Cuts a message that the target already has from the log of the source. `start` applies the first commands after that loss.
async fn check_lost_rows_stay_lost(start: impl FnOnce(&World)) {
    let world = World::new().await;
    let before = mail(&world.handle().await).await;
    world.request(Start(TWO)).await.unwrap();
    world.advance_by(2).await;
    let source_length = world.logs()[1].len();
    append(&world.handle().await, &message(9)).await;
    // Four bodies, the two pieces of the large one, and the rows.
    world.advance_by(7).await;
    assert!(world.store.holding(world.account, TWO).await.unwrap().has_account_row);
    let mut logs = world.logs();
    logs[1].truncate(source_length);
    let copy = World::with_logs(world.account, logs);
    start(&copy);
    repair(&copy).await;
    copy.check().await;
    assert_eq!((copy.home().await, mail(&copy.handle().await).await), (ONE, before));
}

#[tokio::test(start_paused = true)]
async fn restored_source_creates_no_empty_account_although_an_older_directory_names_it() {
    let (world, history) = moved_with_new_mail().await;
    world.advance().await.unwrap();
    let mut logs = world.logs();
    logs[0].truncate(history[0][0]);
    let copy = World::with_logs(world.account, logs);
    let (account, quota_bytes) = (copy.account, None);
    let reopened = reopen(&copy, ONE, vec![EnsureAccount { account, quota_bytes }]);
    assert_eq!(reopened, Some(Reopened::default()));
    repair(&copy).await;
    assert_eq!(mail(&copy.handle().await).await, mail(&world.handle().await).await);
}
