//! The queue of audit records that the directory has not stored yet.

use admin::internals::audit_log::queue::Queue;
use admin::limits::AUDIT_QUEUE_BYTES_MAX;
use cluster_directory::testing::audit_record;

#[test]
fn full_queue_keeps_the_oldest_items_and_reports_the_loss_once_it_is_empty() {
    let (mut queue, large) = (Queue::default(), "x".repeat(AUDIT_QUEUE_BYTES_MAX / 3));
    let accepted = [1, 2, 3, 4].map(|id| queue.push(audit_record(id, &[], &large)));
    assert_eq!(accepted, [true, true, false, false]);
    let (batch, end) = queue.next_batch();
    assert!(batch == [audit_record(1, &[], &large)]);
    // Two tasks have sent the same batch.
    assert_eq!([queue.remove_before(end), queue.remove_before(end)], [0, 0]);
    let (batch, end) = queue.next_batch();
    assert_eq!((batch.len(), queue.remove_before(end)), (1, 2));
}
