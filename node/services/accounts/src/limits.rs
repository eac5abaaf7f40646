//! Limits for keeping and dropping deleted mail.

use std::time::Duration;

/// Time between two rounds that drop deleted mail for room. Logs are purged and garbage is collected meanwhile.
pub const DROPPED_EVERY: Duration = Duration::from_secs(30);
/// What all groups of a shelf free in such a round, in thousandths of it. The collector leaves less garbage than that alone.
pub const DROPPED_PERMILLE: u64 = 5;
/// The most bytes of that: the collector gains no more in one round, since it also copies the bodies that stay.
pub const DROPPED_BYTES_MAX: u64 = 128 << 20;
/// How often a node reads from the policy whether deleted mail is kept.
pub const UNDELETE_POLICY_EVERY: Duration = Duration::from_secs(1);

const _: () = assert!(DROPPED_BYTES_MAX <= DROPPED_EVERY.as_secs() * membership::limits::GARBAGE_BYTES_PER_SECOND / 4);

mail_model::limits_table!("node":
    DROPPED_EVERY, DROPPED_PERMILLE, DROPPED_BYTES_MAX, UNDELETE_POLICY_EVERY,
);
