//! No node buffers a large message whole.

use chaos_tests::scenarios::large_message::assert_memory_is_bounded;

#[test]
fn message_of_50_mb_is_delivered_replicated_and_read_in_bounded_memory() {
    assert_memory_is_bounded(1);
}
