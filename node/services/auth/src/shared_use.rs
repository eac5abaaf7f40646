//! What a login as another account is used for, and the right that each use needs.

use cluster_directory::Standing;
use mail_model::{Rights, SendRight};

/// What a session does in the other account.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SharedUse {
    /// IMAP: needs the right to read the whole account.
    Mail,
    /// Submission. A reader may log in too, because mail clients test it during their setup. Each sender is checked later.
    Sending,
    /// ManageSieve: needs all rights.
    Filters,
}

impl SharedUse {
    pub(crate) fn is_allowed(self, standing: &Standing) -> bool {
        let may_read = standing.rights.contains(Rights::PRESET_READ);
        match self {
            Self::Mail => may_read,
            Self::Sending => may_read || standing.send != SendRight::None,
            Self::Filters => standing.rights.contains(Rights::PRESET_MANAGE),
        }
    }
}

/// The other account of a login.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SharedLogin {
    /// The account, and the person's rights at the time of the login. They may change, so a session must not rely on them.
    pub standing: Standing,
    /// The session's pass is revoked once the person may no longer do this.
    pub purpose: SharedUse,
}
