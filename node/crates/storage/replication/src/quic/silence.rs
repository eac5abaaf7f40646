//! Detects a dead connection of the vote class. That class sends no keep-alives, so QUIC's idle timeout is too long for this.
//!
//! QUIC acknowledges every request, however slow its handler is. So a connection that receives nothing during a whole call is dead.
//!
//! This module is pure: the caller supplies the time and the counts.

use std::time::Duration;

use tokio::time::Instant;

/// The id of a connection, and the number of datagrams that it has received.
pub(super) type Received = (usize, u64);

/// What a link had received when a call timed out, and the time of the first such call.
#[derive(Default)]
pub(super) struct Silence(Option<(Received, Instant)>);

impl Silence {
    /// Records that a call which began at `began_at` has timed out. Returns whether nothing has arrived during that call, nor in
    /// the last `timeout`.
    pub(super) fn record_timeout(
        &mut self,
        received: Received,
        began_at: Instant,
        now: Instant,
        timeout: Duration,
    ) -> bool {
        match self.0 {
            Some((earlier, since)) if earlier == received => since <= began_at && now.duration_since(since) >= timeout,
            _ => {
                self.0 = Some((received, now));
                false
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn connection_is_dead_only_if_a_whole_call_gets_no_datagram() {
        let (mut silence, start) = (Silence::default(), Instant::now());
        let at = |ms| start + Duration::from_millis(ms);
        let mut is_dead = |received, began_ms, now_ms| {
            silence.record_timeout(received, at(began_ms), at(now_ms), Duration::from_secs(1))
        };
        assert!(!is_dead((1, 7), 0, 800));
        assert!(!is_dead((1, 7), 900, 1_700), "too soon");
        assert!(!is_dead((1, 7), 0, 2_000), "its request may have been acknowledged");
        assert!(is_dead((1, 7), 1_800, 2_600));
        assert!(!is_dead((1, 8), 2_700, 5_000), "a datagram has arrived");
        assert!(!is_dead((2, 8), 5_100, 9_000), "another connection");
    }
}
