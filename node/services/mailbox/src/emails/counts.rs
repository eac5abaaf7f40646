//! The counts of a mailbox (RFC 8621 2).

use std::collections::BTreeMap;

use mail_model::{MailboxId, SystemFlags};

use super::Email;

/// The emails and threads in one mailbox.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    /// Its emails.
    pub emails: u32,
    /// Those that are neither seen nor drafts.
    pub unread_emails: u32,
    /// Threads with an email in it.
    pub threads: u32,
    /// Those with an unread email in any mailbox. Trash and the other mailboxes ignore each other's emails.
    pub unread_threads: u32,
}

impl Counts {
    pub(super) fn add(&mut self, other: Self, sign: i32) {
        for (count, change) in [
            (&mut self.emails, other.emails),
            (&mut self.unread_emails, other.unread_emails),
            (&mut self.threads, other.threads),
            (&mut self.unread_threads, other.unread_threads),
        ] {
            *count = count.saturating_add_signed(sign * change.cast_signed());
        }
    }
}

/// What the emails of one thread contribute to each mailbox.
pub(super) fn thread_counts<'a>(
    emails: impl Iterator<Item = &'a Email>,
    trash: Option<MailboxId>,
) -> BTreeMap<MailboxId, Counts> {
    let mut counts = BTreeMap::<MailboxId, Counts>::new();
    for email in emails {
        let flags = email.system_flags();
        let is_unread = !flags.contains(SystemFlags::SEEN) && !flags.contains(SystemFlags::DRAFT);
        for mailbox in email.mailboxes() {
            let counts = counts.entry(mailbox).or_default();
            counts.emails += 1;
            counts.unread_emails += u32::from(is_unread);
        }
    }
    let is_unread_outside_trash = counts.iter().any(|(id, it)| Some(*id) != trash && it.unread_emails > 0);
    for (id, counts) in &mut counts {
        let is_unread = if Some(*id) == trash {
            counts.unread_emails > 0
        } else {
            is_unread_outside_trash
        };
        (counts.threads, counts.unread_threads) = (1, u32::from(is_unread));
    }
    counts
}
