//! AddAnnouncement and WithdrawAnnouncement: an administrator changes the announcements on the service page.
//!
//! Invariant: the announcements row exists only from [`Level::SERVICE_ADDRESSES`] on.

use mail_model::Level;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, require_cluster};
use crate::limits::{ANNOUNCEMENT_BYTES_MAX, ANNOUNCEMENTS_MAX};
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
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let mut announcements = load_announcements(txn, applied)?;
        if self.text.len() > ANNOUNCEMENT_BYTES_MAX {
            return Err(Rejection::too_many("octets of an announcement", ANNOUNCEMENT_BYTES_MAX).into());
        }
        announcements.last_number += 1;
        announcements.list.push(Announcement {
            number: announcements.last_number,
            time_ms: applied.log_time_ms,
            text: self.text.clone(),
        });
        announcements
            .list
            .drain(..announcements.list.len().saturating_sub(ANNOUNCEMENTS_MAX));
        rows::write(txn, key::ANNOUNCEMENTS.to_vec(), &announcements);
        Ok(ChangeReply::AnnouncementAdded {
            number: announcements.last_number,
        })
    }
}

impl WithdrawAnnouncement {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let (mut announcements, number) = (load_announcements(txn, applied)?, self.number);
        let position = announcements
            .list
            .iter()
            .position(|announcement| announcement.number == number);
        announcements
            .list
            .remove(position.ok_or(Rejection::NoSuchAnnouncement { number })?);
        rows::write(txn, key::ANNOUNCEMENTS.to_vec(), &announcements);
        Ok(ChangeReply::Done)
    }
}

fn load_announcements(txn: &StateTxn<'_>, applied: &AppliedAt) -> Result<Announcements, CommandError> {
    if applied.level < Level::SERVICE_ADDRESSES {
        let reason = format!("it needs level {}", Level::SERVICE_ADDRESSES);
        return Err(Rejection::Unreadable { reason }.into());
    }
    require_cluster(txn)?;
    Ok(rows::announcements(txn)?)
}
