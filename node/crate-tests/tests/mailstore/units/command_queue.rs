//! Tests of the module `mailstore::command::queue`.

use mailstore::command::queue::retry_delay_ms;
use mailstore::limits::QUEUE_RETRY_MS_MAX;

#[test]
fn retry_delay_doubles_up_to_the_maximum() {
    assert_eq!([0, 1, 2, 3].map(retry_delay_ms), [5_000, 10_000, 20_000, 40_000]);
    assert_eq!([6, 63, 64, u32::MAX].map(retry_delay_ms), [QUEUE_RETRY_MS_MAX; 4]);
}
