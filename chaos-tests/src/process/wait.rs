//! Waits for a state by polling. Each function panics after [`WAIT_TIMEOUT`], and names the condition that it waited for.

use std::fmt::Display;

use super::client::retry_while_temporary;
use super::limits::WAIT_TIMEOUT;

/// Polls until `poll` succeeds. Its error describes the current state, and a timeout shows the last one.
#[track_caller]
pub fn wait_for_ok<T, E: Display>(condition: &str, poll: impl FnMut() -> Result<T, E>) -> T {
    match retry_while_temporary(|_| true, poll) {
        Ok(found) => found,
        Err(state) => panic!("waited for {} s until {condition}: {state}", WAIT_TIMEOUT.as_secs()),
    }
}

/// Polls until `poll` returns a value.
#[track_caller]
pub fn wait_for<T>(condition: &str, mut poll: impl FnMut() -> Option<T>) -> T {
    wait_for_ok(condition, || poll().ok_or("it did not happen"))
}

/// Polls until `is_met` returns true.
#[track_caller]
pub fn wait_until(condition: &str, mut is_met: impl FnMut() -> bool) {
    wait_for(condition, || is_met().then_some(()));
}
