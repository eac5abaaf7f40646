//! What every service uses: the clock, the journal of events, supervised workers and the node's settings.
//!
//! Must not know: connections, shelves, mail.

pub mod clock;
pub mod directory_follower;
pub mod events;
pub mod limits;
mod mutex;
pub mod names;
pub mod poll;
pub mod replicator;
pub mod settings;
pub mod share_reporter;
pub mod systemd;
#[cfg(feature = "testing")]
pub mod testing;
pub mod time_zone;
pub mod worker;

pub use self::mutex::lock;
