//! Limits of filter training.

use std::time::Duration;

/// Delay between a move and the training. A mail client that moves by COPY has marked the originals as deleted by then.
pub const LEARN_AFTER: Duration = Duration::from_secs(30);

/// Maximum pending moves and copies on one node, between any mailboxes.
pub const MOVES_WAITING_MAX: usize = 20_000;

/// Maximum pending moves and copies of one account.
pub const ACCOUNT_MOVES_WAITING_MAX: usize = 200;

/// Maximum messages of one move that are used for training. The newest messages are used.
pub const LESSONS_PER_MOVE_MAX: usize = 50;

/// Maximum messages that one account may train with through one node in [`TRAINING_QUOTA_PERIOD`], so that no single user
/// dominates the shared filters.
pub const ACCOUNT_LESSONS_MAX: usize = 200;

/// The period over which [`ACCOUNT_TRAINING_MESSAGES_MAX`] is counted.
pub const LESSONS_COUNTED_FOR: Duration = Duration::from_hours(24);

/// Largest message that is used for training, in bytes. A node holds one such message in memory at a time.
pub const LESSON_BYTES_MAX: usize = 4 << 20;

// The original of a copy, and a message that was deleted from Junk at once, are still retained when training starts.
const _: () = assert!(LEARN_AFTER.as_millis() < mailstore::limits::KEPT_BODY_MS as u128);
const _: () = assert!(ACCOUNT_MOVES_WAITING_MAX < MOVES_WAITING_MAX && LESSONS_PER_MOVE_MAX < ACCOUNT_LESSONS_MAX);

mail_model::limits_table!("node: learning":
    LEARN_AFTER, MOVES_WAITING_MAX, ACCOUNT_MOVES_WAITING_MAX, LESSONS_PER_MOVE_MAX, ACCOUNT_LESSONS_MAX, LESSONS_COUNTED_FOR,
    LESSON_BYTES_MAX,
);
