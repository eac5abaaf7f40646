//! An administrator retries and removes queued deliveries.

use cluster_config::admin::{QueueAction, QueueChanged, QueueFilter};
use mailstore::limits::QUEUE_PAGE;

use super::*;

impl World {
    /// Changes the whole queue of group `THREE`.
    async fn change(&self, action: QueueAction) -> Result<QueueChanged, StoreError> {
        self.worker.change(THREE, action, &QueueFilter::default()).await
    }

    fn refuse_once(&self, group: GroupId) {
        self.cluster.groups.queue_faults(group, [Some(Fault::NotDone)]);
    }
}

/// Returns the numbers of delivered, removed and waiting deliveries.
fn counts(changed: Result<QueueChanged, StoreError>) -> [usize; 3] {
    let changed = changed.unwrap();
    [changed.delivered, changed.removed, changed.waiting]
}

#[tokio::test]
async fn manual_retry_delivers_early_and_changes_nothing_on_failure() {
    let (world, bob) = world_with_addresses().await;
    enqueue(&world, CARL, bob);
    let queued = || world.cluster.mailstore().queued(THREE, u64::MAX, None);
    let before = queued().await.unwrap();
    world.refuse_once(TWO);
    assert_eq!(counts(world.change(QueueAction::Retry).await), [0, 0, 1]);
    assert_eq!(queued().await.unwrap(), before);
    assert_eq!(counts(world.change(QueueAction::Retry).await), [1, 0, 0]);
    assert_eq!((world.message_count(0).await, world.message_count(1).await), (0, 1));
    world.check();
}

#[tokio::test]
async fn manual_retry_concurrent_with_the_worker_delivers_once() {
    let (world, bob) = world_with_addresses().await;
    enqueue(&world, CARL, bob);
    world.advance_clock(Duration::from_millis(QUEUE_RETRY_MS_MIN));
    let (changed, ()) = tokio::join!(world.change(QueueAction::Retry), world.run_worker_round());
    assert_eq!((changed.unwrap().waiting, world.message_count(1).await), (0, 1));
    world.check();
}

#[tokio::test]
async fn m13_removing_a_delivery_sends_a_dsn_and_is_logged() {
    for (sender, notified_index) in [("bob@a.org", 1), ("carl@elsewhere.org", 0), ("", 0)] {
        let (world, bob) = world_with_addresses().await;
        enqueue(&world, sender, bob);
        assert_eq!(counts(world.change(QueueAction::Remove).await), [0, 1, 0]);
        world.drain_queues().await;
        assert_eq!(
            (
                world.message_count(notified_index).await,
                world.message_count(1 - notified_index).await
            ),
            (1, 0),
            "<{sender}>"
        );
        let notice = String::from_utf8(bytes_of(&world.accounts[notified_index], 1).await).unwrap();
        for text in [notice, format!("{:?}", world.logged("gone@a.org").await)] {
            assert!(text.contains("an administrator removed it from the queue"), "{text}");
        }
        world.check();
    }
}

#[tokio::test]
async fn m13_delivery_stays_queued_until_its_dsn_is_stored_once() {
    let (world, bob) = world_with_addresses().await;
    enqueue(&world, CARL, bob);
    world.refuse_once(world.accounts[0].group());
    let dsn_failed = world.change(QueueAction::Remove).await.unwrap();
    assert_eq!(
        (dsn_failed.removed, dsn_failed.waiting, dsn_failed.troubles.len()),
        (0, 1, 1)
    );
    assert!(world.logged("gone@a.org").await.is_empty());
    world.refuse_once(THREE);
    let half_done = world.change(QueueAction::Remove).await.unwrap_err();
    assert_eq!(half_done.class(), ErrorClass::Uncertain);
    assert_eq!(counts(world.change(QueueAction::Remove).await), [0, 1, 0]);
    assert_eq!((world.message_count(0).await, world.message_count(1).await), (1, 0));
}

#[tokio::test]
async fn only_selected_deliveries_are_removed_on_all_pages() {
    let (world, bob) = world_with_addresses().await;
    for _ in 0..=QUEUE_PAGE {
        enqueue(&world, CARL, bob);
    }
    let queue = world.cluster.mailstore().queue(THREE);
    let first = queue.page(None).await.unwrap();
    let id = queue.page(first.last()).await.unwrap()[0].id_text();
    for (recipient, removed) in [("other@a.org", 0), ("Gone@a.org", 1)] {
        let filter = QueueFilter {
            ids: vec![id.to_uppercase()],
            recipient: Some(recipient.to_owned()),
            ..QueueFilter::default()
        };
        let changed = world.worker.change(THREE, QueueAction::Remove, &filter).await;
        assert_eq!(counts(changed), [0, removed, 0]);
    }
    assert_eq!(queue.page(None).await.unwrap(), first);
}
