//! Untagged data about a mailbox (RFC 3501 7.2.4 to 7.3.2, 7.4.1).

use std::ops::RangeInclusive;

use bytes::{BufMut as _, BytesMut};
use mail_model::{FlagSet, SeqNum};

use super::string::write_mailbox;
use super::{MailboxObjectId, put, put_flag_list, put_ranges};
use crate::command::StatusItem;
use crate::limits::VANISHED_RANGES_MAX;
use crate::path::MailboxPath;
use crate::syntax::Encoding;

/// Appends FLAGS: the flags that messages of the mailbox can have.
pub fn write_flags(out: &mut BytesMut, flags: &FlagSet) {
    out.put_slice(b"* FLAGS ");
    put_flag_list(out, flags, None);
    out.put_slice(b"\r\n");
}

/// Appends EXISTS.
pub fn write_exists(out: &mut BytesMut, messages: u32) {
    put(out, format_args!("* {messages} EXISTS\r\n"));
}

/// Appends RECENT.
pub fn write_recent(out: &mut BytesMut, messages: u32) {
    put(out, format_args!("* {messages} RECENT\r\n"));
}

/// Appends EXPUNGE, which decrements all higher sequence numbers.
pub fn write_expunge(out: &mut BytesMut, number: SeqNum) {
    put(out, format_args!("* {number} EXPUNGE\r\n"));
}

/// Appends one VANISHED (RFC 7162 3.2.10) with the next ranges from `uids`. Returns false if none were left. `earlier` means that
/// the messages are not part of the client's message count in this session.
pub fn write_vanished(out: &mut BytesMut, earlier: bool, uids: &mut impl Iterator<Item = RangeInclusive<u32>>) -> bool {
    let Some(first) = uids.next() else { return false };
    out.put_slice(if earlier {
        b"* VANISHED (EARLIER) "
    } else {
        b"* VANISHED "
    });
    put_ranges(out, std::iter::once(first).chain(uids).take(VANISHED_RANGES_MAX));
    out.put_slice(b"\r\n");
    true
}

/// The value of a STATUS item.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StatusValue {
    /// For every item except MAILBOXID.
    Number(u64),
    /// For MAILBOXID.
    Id(MailboxObjectId),
}

/// Appends STATUS with its items and their values.
pub fn write_status(out: &mut BytesMut, name: &MailboxPath, items: &[(StatusItem, StatusValue)], encoding: Encoding) {
    out.put_slice(b"* STATUS ");
    write_mailbox(out, name, encoding);
    out.put_slice(b" (");
    for (index, (item, value)) in items.iter().enumerate() {
        if index > 0 {
            out.put_u8(b' ');
        }
        match value {
            StatusValue::Number(number) => put(out, format_args!("{} {number}", item.name())),
            StatusValue::Id(id) => put(out, format_args!("{} ({id})", item.name())),
        }
    }
    out.put_slice(b")\r\n");
}

#[cfg(test)]
mod tests {
    use super::super::output_of;
    use super::*;
    use mail_model::SystemFlags;

    #[test]
    fn mailbox_responses_have_the_expected_syntax() {
        let name = MailboxPath::new("a b").unwrap();
        let items = [(StatusItem::Messages, 231), (StatusItem::UidNext, 44_292)]
            .map(|(item, number)| (item, StatusValue::Number(number)));
        let cases = [
            (
                output_of(|out| write_flags(out, &SystemFlags::SEEN.into())),
                "* FLAGS (\\Seen)\r\n",
            ),
            (output_of(|out| write_exists(out, 23)), "* 23 EXISTS\r\n"),
            (output_of(|out| write_recent(out, 0)), "* 0 RECENT\r\n"),
            (output_of(|out| write_expunge(out, SeqNum::MIN)), "* 1 EXPUNGE\r\n"),
            (
                output_of(|out| write_status(out, &name, &items, Encoding::Ascii)),
                "* STATUS \"a b\" (MESSAGES 231 UIDNEXT 44292)\r\n",
            ),
        ];
        for (reply, expected) in cases {
            assert_eq!(reply, expected);
        }
    }
}
