//! Announcements from administrators to users, shown on the service page.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Adds an announcement. The reply is the announcement's number.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AddAnnouncement {
    /// Plain text, which may have several lines.
    pub text: String,
}

/// Removes an announcement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct WithdrawAnnouncement {
    /// The announcement's number.
    pub number: u64,
}

/// Lists all announcements, oldest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListAnnouncements {}

/// One announcement.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AnnouncementRow {
    /// The announcement's number.
    pub number: u64,
    /// Creation time, in milliseconds since 1970.
    pub time_ms: u64,
    /// The announcement's text.
    pub text: String,
}
