//! Limits what one network or account may use of this node: memory and disk for unfinished messages, the rate of mail, refused
//! recipients, and heavy commands. Connections are counted by the listener.
//!
//! Invariants
//! - Each node keeps its own counts, in memory. The counts are neither stored nor sent to other nodes.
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
    /// Tracks the memory and disk usage of the node's unfinished messages.
    pub uploads: uploads::Uploads,
    /// The rate limits for messages, bytes and refused recipients.
    pub senders: senders::SenderLimits,
    /// Limits how many heavy commands run at once.
    pub heavy_commands: heavy_commands::HeavyCommandLimiter,
    /// Limits how many connections use compression at once.
    pub compression_permits: compressed::CompressionPermits,
}

/// A limit that a client has reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ReachedLimit {
    /// The memory for unfinished messages.
    UploadMemory,
    /// The disk space for unfinished messages.
    UploadDisk,
    /// The time that the upload of a message may take.
    UploadTime,
    /// The rate of messages.
    Messages,
    /// The rate of message bytes.
    MessageBytes,
    /// The rate of recipients that were refused.
    RefusedRecipients,
    /// The number of simultaneous connections of one account.
    AccountConnections,
    /// The number of heavy commands that run at once.
    HeavyCommands,
    /// The number of connections that use compression at once.
    CompressedConnections,
}

impl ReachedLimit {
    /// Every limit, in the order of declaration.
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

    /// Returns the name of the limit in metrics and traces.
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
