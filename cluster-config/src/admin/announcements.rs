//! Announcements from administrators to users, shown on the service page.

use serde::{Deserialize, Serialize};

use super::{Call, Done};

/// Adds an announcement. The reply is the announcement's number.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AddAnnouncement {
    /// Plain text, which may have several lines.
    pub text: String,
}
call!(change AddAnnouncement, "announcement/add", u64);

/// Removes an announcement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WithdrawAnnouncement {
    /// The announcement's number.
    pub number: u64,
}
call!(change WithdrawAnnouncement, "announcement/withdraw", Done);

/// Lists all announcements, oldest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListAnnouncements {}
call!(ListAnnouncements, "announcement/list", Vec<AnnouncementRow>);

/// One announcement.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AnnouncementRow {
    /// The announcement's number.
    pub number: u64,
    /// Creation time, in milliseconds since 1970.
    pub time_ms: u64,
    /// The announcement's text.
    pub text: String,
}
