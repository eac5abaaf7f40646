//! The bounds of the self-test.

use std::time::Duration;

/// A port that takes no connection within this time counts as closed. It allows for one lost packet.
pub const PROBE_ACCEPTED_WITHIN: Duration = Duration::from_millis(2_500);
/// Time for the greeting, TLS and a few commands at an open port.
pub const PROBE_TALK_WITHIN: Duration = Duration::from_secs(4);
/// Largest answer that the self-test reads.
pub const PROBE_ANSWER_BYTES_MAX: u64 = 8 << 10;

mail_model::limits_table!("inspect": PROBE_ACCEPTED_WITHIN, PROBE_TALK_WITHIN, PROBE_ANSWER_BYTES_MAX);
