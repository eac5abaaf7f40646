//! Limits of finding the rooms of the site.

use std::time::Duration;

/// How long a node remembers whether a shared account is a room.
pub const ROOM_CACHE_TTL: Duration = Duration::from_mins(1);
/// Shared accounts for which one request reads that concurrently.
pub const ROOM_READ_CONCURRENCY: usize = 16;
/// How long a request waits for their groups.
pub const ROOM_READ_TIMEOUT: Duration = Duration::from_secs(1);

mail_model::limits_table!("people-book": ROOM_CACHE_TTL, ROOM_READ_CONCURRENCY, ROOM_READ_TIMEOUT);
