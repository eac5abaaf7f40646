//! Large messages arrive over each protocol.

use chaos_tests::scenarios::large_message::assert_memory_is_bounded;

/// Short form: `large_message::message_of_50_mb_is_delivered_replicated_and_read_in_bounded_memory`.
#[test]
fn message_of_50_mb_is_streamed_at_every_node_in_bounded_memory() {
    assert_memory_is_bounded(3);
}
