//! The part of an update that [snoozes](crate::state) an email, or ends that. From level 26 on.
//!
//! Invariant: afterwards at most one of the email's copies has a snooze.

use mail_model::{MailboxId, SpecialUse};
use minicbor::{Decode, Encode};

use crate::record::Snooze;
use crate::rejection::Rejection;
use crate::rows::Failure;
use crate::state::{AccountTxn, INBOX, MessagePlace};

/// What becomes of the snooze of an email.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub enum SnoozeChange {
    /// Its copy in the mailbox with the use `\Snoozed` wakes.
    #[n(700)]
    Set {
        /// When, in seconds since 1970. After a time in the past it wakes with the next sweep.
        #[n(0)]
        until: i64,
        /// Where it goes; `None` for INBOX.
        #[n(1)]
        target: Option<MailboxId>,
    },
    /// It stays where it is, and no longer counts as woken either.
    #[n(701)]
    Clear,
}

impl SnoozeChange {
    /// `copies` are those that the rest of the update has left. Returns whether one has changed.
    pub(super) fn apply(self, txn: &mut AccountTxn<'_, '_, '_>, copies: &[MessagePlace]) -> Result<bool, Failure> {
        let waiting = match self {
            Self::Set { until, target } => Some(waiting_copy(txn, copies, until, target.unwrap_or(INBOX))?),
            Self::Clear => None,
        };
        let mut is_changed = false;
        for place in copies {
            let snooze = waiting.filter(|(copy, _)| copy == place).map(|(_, snooze)| snooze);
            is_changed |= txn.set_snooze(*place, snooze)?;
        }
        Ok(is_changed)
    }
}

/// The copy that is to wait, and its snooze.
fn waiting_copy(
    txn: &mut AccountTxn<'_, '_, '_>,
    copies: &[MessagePlace],
    until: i64,
    target: MailboxId,
) -> Result<(MessagePlace, Snooze), Failure> {
    let [snoozed, trash] = [SpecialUse::Snoozed, SpecialUse::Trash].map(|special| txn.logged_holder(special));
    let copy = copies.iter().find(|(mailbox, _)| Some(*mailbox) == snoozed);
    let copy = *copy.ok_or(Rejection::NotInSnoozed)?;
    if target == copy.0 || Some(target) == trash || (target != INBOX && !txn.takes_woken_mail(target)?) {
        return Err(Rejection::BadSnoozeTarget.into());
    }
    let snooze = Snooze {
        until,
        target,
        has_woken: false,
    };
    Ok((copy, snooze))
}
