//! AddAnnouncement and WithdrawAnnouncement: an administrator changes the announcements on the service page.
//!
//! Invariant: the announcements row exists only from [`Level::ONE_NAME`] on.

use mail_model::Level;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, require_cluster};
use crate::limits::{ANNOUNCEMENT_BYTES_MAX, ANNOUNCEMENTS_KEPT};
use crate::record::{Announcement, Announcements};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Adds an announcement. Drops the oldest one if there are too many.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AddAnnouncement {
    /// The announcement text.
    #[n(0)]
    pub text: String,
}

/// Removes an announcement.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct WithdrawAnnouncement {
    /// The announcement's number.
    #[n(0)]
    pub number: u64,
}

impl AddAnnouncement {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, at: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let mut all = load_announcements(txn, at)?;
        if self.text.len() > ANNOUNCEMENT_BYTES_MAX {
            return Err(Rejection::too_many("octets of an announcement", ANNOUNCEMENT_BYTES_MAX).into());
        }
        all.last += 1;
        all.list.push(Announcement {
            number: all.last,
            time_ms: at.log_time_ms,
            text: self.text.clone(),
        });
        all.list.drain(..all.list.len().saturating_sub(ANNOUNCEMENTS_KEPT));
        rows::write(txn, key::ANNOUNCEMENTS.to_vec(), &all);
        Ok(ChangeReply::AnnouncementAdded { number: all.last })
    }
}

impl WithdrawAnnouncement {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, at: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let (mut all, number) = (load_announcements(txn, at)?, self.number);
        let found = all.list.iter().position(|one| one.number == number);
        all.list.remove(found.ok_or(Rejection::NoSuchAnnouncement { number })?);
        rows::write(txn, key::ANNOUNCEMENTS.to_vec(), &all);
        Ok(ChangeReply::Done)
    }
}

fn load_announcements(txn: &StateTxn<'_>, at: &AppliedAt) -> Result<Announcements, CommandError> {
    if at.level < Level::ONE_NAME {
        let reason = format!("it needs level {}", Level::ONE_NAME);
        return Err(Rejection::Unreadable { reason }.into());
    }
    require_cluster(txn)?;
    Ok(rows::announcements(txn)?)
}
