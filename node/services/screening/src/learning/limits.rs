//! Limits of filter training.

use std::time::Duration;

/// Delay between a move and the training. A mail client that moves by COPY has marked the originals as deleted by then.
pub const LEARN_AFTER: Duration = Duration::from_secs(30);

/// Moves and copies that wait at one node, between any mailboxes.
pub const MOVES_WAITING_MAX: usize = 20_000;

/// Those of one account among them.
pub const ACCOUNT_MOVES_WAITING_MAX: usize = 200;

/// Messages of one move that are used for training: the newest ones.
pub const LESSONS_PER_MOVE_MAX: usize = 50;

/// Messages that one account may train with through one node in [`LESSONS_COUNTED_FOR`], so that no single user shapes the shared
/// filters.
pub const ACCOUNT_LESSONS_MAX: usize = 200;

/// See [`ACCOUNT_LESSONS_MAX`].
pub const LESSONS_COUNTED_FOR: Duration = Duration::from_hours(24);

/// Largest message that is used for training, in bytes. A node holds one at a time.
pub const LESSON_BYTES_MAX: usize = 4 << 20;

// The original of a copy, and a message that was deleted from Junk at once, are still kept when the node looks.
const _: () = assert!(LEARN_AFTER.as_millis() < mailstore::limits::KEPT_BODY_MS as u128);
const _: () = assert!(ACCOUNT_MOVES_WAITING_MAX < MOVES_WAITING_MAX && LESSONS_PER_MOVE_MAX < ACCOUNT_LESSONS_MAX);

mail_model::limits_table!("node: learning":
    LEARN_AFTER, MOVES_WAITING_MAX, ACCOUNT_MOVES_WAITING_MAX, LESSONS_PER_MOVE_MAX, ACCOUNT_LESSONS_MAX, LESSONS_COUNTED_FOR,
    LESSON_BYTES_MAX,
);
