//! UIDLs (DESIGN M9). The default UIDL is built from UIDVALIDITY and UID, which never change and which no other account of the
//! same name has had. An import may set other UIDLs.

use mail_model::{AccountId, MailboxId, Uid, UidValidity};

use crate::key;
use crate::limits::UIDL_BYTES_MAX;
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows};

/// The UIDL of a message that has no imported UIDL.
#[must_use]
pub fn default_uidl(uid_validity: UidValidity, uid: Uid) -> String {
    format!("{:x}.{:08x}", uid_validity.get(), uid.get())
}

/// Checks that `uidl` may be given to a new message of the mailbox.
pub(crate) fn check_imported_uidl(
    rows: &impl Rows,
    account: AccountId,
    (mailbox, uid_validity): (MailboxId, UidValidity),
    uidl: &str,
) -> Result<(), Failure> {
    let is_valid = (1..=UIDL_BYTES_MAX).contains(&uidl.len()) && uidl.bytes().all(|byte| byte.is_ascii_graphic());
    // A UIDL of this form could be the default UIDL of another message, now or later.
    let has_default_form = uidl.starts_with(&format!("{:x}.", uid_validity.get()));
    if !is_valid || has_default_form || rows.bytes(&key::uidl(account, mailbox, uidl))?.is_some() {
        return Err(Rejection::BadUidl.into());
    }
    Ok(())
}
