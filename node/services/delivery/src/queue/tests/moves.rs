//! Queued mail follows an account that moves to another group.

use cluster_config::admin::{QueueAction, QueueFilter};
use mailstore::command::MoveStep;
use mailstore::front::AccountCopy;
use mailstore::record::MoveCursor;

use super::*;

impl World {
    async fn move_step(&self, account: AccountId, group: GroupId, step: MoveStep) {
        let store = self.cluster.mailstore();
        let seen = store.holding(account, group).await.unwrap().version();
        store.change_move(account, (group, seen), step).await.unwrap();
    }

    /// Moves an account from group `TWO` to `ONE`, up to the step at which each names the other. Returns the missing step.
    async fn leave(&self, account: AccountId) -> MoveStep {
        let store = self.cluster.mailstore();
        self.move_step(account, TWO, MoveStep::Send(1, ONE)).await;
        self.move_step(account, ONE, MoveStep::Receive(1, TWO)).await;
        let mut copy = AccountCopy {
            store,
            account,
            source: (TWO, store.holding(account, TWO).await.unwrap().version()),
            target: (ONE, store.holding(account, ONE).await.unwrap().version()),
            cursor: MoveCursor::default(),
        };
        while !copy.copy_page().await.unwrap() {}
        assert!(copy.leave().await.unwrap());
        MoveStep::Arrive(copy.cursor)
    }
}

/// A delivery for an account in group `TWO` is due.
async fn world_with_due_mail() -> (World, AccountId) {
    let (world, bob) = world_with_addresses().await;
    enqueue(&world, CARL, bob);
    world.advance_clock(Duration::from_millis(QUEUE_RETRY_MS_MIN));
    (world, bob)
}

#[tokio::test(start_paused = true)]
async fn one_attempt_delivers_after_a_move_by_the_worker_or_by_a_retry() {
    for is_manual in [false, true] {
        let (world, bob) = world_with_due_mail().await;
        world.move_step(bob, ONE, world.leave(bob).await).await;
        if is_manual {
            let everything = QueueFilter::default();
            let changed = world.worker.change(THREE, QueueAction::Retry, &everything).await;
            assert_eq!(changed.unwrap().delivered, 1);
        } else {
            world.run_worker_round().await;
        }
        assert_eq!(world.message_count(1).await, 1);
    }
}

#[tokio::test(start_paused = true)]
async fn an_attempt_waits_for_a_switch() {
    let (world, bob) = world_with_due_mail().await;
    let arrive = world.leave(bob).await;
    let finish_move = async {
        tokio::time::sleep(crate::limits::QUEUE_MOVE_TIMEOUT / 2).await;
        world.move_step(bob, ONE, arrive).await;
    };
    tokio::join!(world.run_worker_round(), finish_move);
    assert_eq!(world.message_count(1).await, 1);
}

#[tokio::test(start_paused = true)]
async fn a_switch_that_does_not_end_defers_the_delivery() {
    let (world, bob) = world_with_due_mail().await;
    let arrive = world.leave(bob).await;
    world.run_worker_round().await;
    world.move_step(bob, ONE, arrive).await;
    assert_eq!(world.message_count(1).await, 0);
    world.drain_queues().await;
    assert_eq!(world.message_count(1).await, 1);
}
