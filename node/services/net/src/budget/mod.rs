//! What one network or account may use of this node: memory and disk for unfinished messages, mail over time, refused
//! recipients, heavy commands. The listener counts connections.
//!
//! Invariants
//! - Each node counts for itself, in memory. Nothing here is stored or sent.
//! - Every refusal is temporary.
//!
//! Must not know: protocols, and their reply texts for a refusal.

mod compressed;
mod heavy_commands;
mod limit_key;
pub mod limits;
mod rate;
mod senders;
mod uploads;

pub use self::heavy_commands::HeavyCommandPermit;
pub use self::limit_key::{Client, LimitKey};
pub use self::rate::RateLimiter;
pub use self::uploads::{Upload, Uploads};

/// The budgets of a node.
#[derive(Default)]
pub struct Budgets {
    pub uploads: uploads::Uploads,
    pub senders: senders::SenderLimits,
    pub heavy_commands: heavy_commands::HeavyCommandLimiter,
    pub compressed: compressed::CompressionPermits,
}

/// A limit that a client has reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ReachedLimit {
    UploadMemory,
    UploadDisk,
    UploadTime,
    Messages,
    MessageBytes,
    RefusedRecipients,
    AccountConnections,
    HeavyCommands,
    CompressedConnections,
}

impl ReachedLimit {
    pub const ALL: [Self; 9] = [
        Self::UploadMemory,
        Self::UploadDisk,
        Self::UploadTime,
        Self::Messages,
        Self::MessageBytes,
        Self::RefusedRecipients,
        Self::AccountConnections,
        Self::HeavyCommands,
        Self::CompressedConnections,
    ];

    /// Its name in metrics and traces.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::UploadMemory => "upload-memory",
            Self::UploadDisk => "upload-disk",
            Self::UploadTime => "upload-time",
            Self::Messages => "messages",
            Self::MessageBytes => "message-bytes",
            Self::RefusedRecipients => "refused-recipients",
            Self::AccountConnections => "account-connections",
            Self::HeavyCommands => "heavy-commands",
            Self::CompressedConnections => "compressed-connections",
        }
    }
}
