//! The parts of the account page that webmail shows, each in a frame.

use serde::Deserialize;

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Tab {
    Vacation,
    Forwarding,
    Senders,
    Sharing,
    Deleted,
    Security,
}

impl Tab {
    /// Its name in URLs.
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Vacation => "vacation",
            Self::Forwarding => "forwarding",
            Self::Senders => "senders",
            Self::Sharing => "sharing",
            Self::Deleted => "deleted",
            Self::Security => "security",
        }
    }
}
