//! STATUS (RFC 3501 6.3.10).

use crate::path::MailboxPath;
use crate::refusal::Parse;
use crate::syntax::{Cursor, NameUsage, read_mailbox};

/// The arguments of STATUS.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StatusCommand {
    /// The mailbox to report on.
    pub mailbox: MailboxPath,
    /// The requested items: at least one, without duplicates.
    pub items: Vec<StatusItem>,
}

/// A STATUS data item.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StatusItem {
    /// MESSAGES
    Messages,
    /// RECENT
    Recent,
    /// UIDNEXT
    UidNext,
    /// UIDVALIDITY
    UidValidity,
    /// UNSEEN
    Unseen,
    /// HIGHESTMODSEQ (RFC 7162)
    HighestModSeq,
    /// SIZE (RFC 8438), in octets.
    Size,
    /// DELETED (RFC 9208): messages with `\Deleted`.
    Deleted,
    /// DELETED-STORAGE (RFC 9208): the total octets of messages with `\Deleted`.
    DeletedStorage,
    /// MAILBOXID (RFC 8474)
    MailboxId,
    /// APPENDLIMIT (RFC 7889), in octets.
    AppendLimit,
}

impl StatusItem {
    /// Every item.
    pub const ALL: [Self; 11] = [
        Self::Messages,
        Self::Recent,
        Self::UidNext,
        Self::UidValidity,
        Self::Unseen,
        Self::HighestModSeq,
        Self::Size,
        Self::Deleted,
        Self::DeletedStorage,
        Self::MailboxId,
        Self::AppendLimit,
    ];

    /// The name on the wire.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Messages => "MESSAGES",
            Self::Recent => "RECENT",
            Self::UidNext => "UIDNEXT",
            Self::UidValidity => "UIDVALIDITY",
            Self::Unseen => "UNSEEN",
            Self::HighestModSeq => "HIGHESTMODSEQ",
            Self::Size => "SIZE",
            Self::Deleted => "DELETED",
            Self::DeletedStorage => "DELETED-STORAGE",
            Self::MailboxId => "MAILBOXID",
            Self::AppendLimit => "APPENDLIMIT",
        }
    }
}

pub(super) fn read(cursor: &mut Cursor<'_>) -> Parse<StatusCommand> {
    let mailbox = read_mailbox(cursor, NameUsage::Existing)?;
    cursor.space()?;
    let items = read_items(cursor)?;
    Ok(StatusCommand { mailbox, items })
}

/// Parses the parenthesized list of items.
pub(super) fn read_items(cursor: &mut Cursor<'_>) -> Parse<Vec<StatusItem>> {
    let items_by_name = StatusItem::ALL.map(|item| (item.name(), item));
    let mut items = Vec::new();
    cursor.nonempty_list(|cursor| {
        let item = cursor.one_of(&items_by_name)?;
        if !items.contains(&item) {
            items.push(item);
        }
        Ok(())
    })?;
    Ok(items)
}

#[cfg(test)]
mod tests {
    use super::super::{Command, read_for_test};
    use super::*;

    #[test]
    fn items_are_deduplicated_and_keep_their_order() {
        let Ok(Command::Status(status)) = read_for_test("STATUS inbox (UNSEEN messages UNSEEN)") else {
            panic!()
        };
        assert_eq!(status.mailbox.as_str(), "INBOX");
        assert_eq!(status.items, [StatusItem::Unseen, StatusItem::Messages]);
    }

    #[test]
    fn malformed_items_are_rejected() {
        for text in [
            "STATUS a",
            "STATUS a ()",
            "STATUS a MESSAGES",
            "STATUS a (WEIGHT)",
            "STATUS a (MESSAGES",
        ] {
            assert!(read_for_test(text).is_err(), "{text}");
        }
    }
}
