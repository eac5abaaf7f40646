//! APPEND (RFC 3501 6.3.11) and MULTIAPPEND (RFC 3502 6.3.11): parses the arguments that precede each message.

use mail_model::{FlagSet, InternalDate};

use crate::path::MailboxPath;
use crate::refusal::Parse;
use crate::syntax::{Cursor, GivenName, LiteralMarker, NameUsage, read_date_time, read_flag_list, read_given_name};
use crate::tag::Tag;

/// The verb, in upper case.
pub(crate) const VERB: &str = "APPEND";

/// An APPEND command, parsed up to its first message, which the client has not sent yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Append {
    /// The tag for the response.
    pub tag: Tag,
    /// The destination mailbox.
    pub mailbox: MailboxPath,
    /// The client's spelling of the name, if it differs from the normalized form.
    pub spelling: Option<Box<str>>,
    /// The first message; others may follow it.
    pub message: AppendMessage,
}

/// The arguments that precede a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AppendMessage {
    /// The flags to set. `None` if the list is absent, which is equivalent to an empty list.
    pub flags: Option<FlagSet>,
    /// The INTERNALDATE. Defaults to the time of arrival.
    pub date: Option<InternalDate>,
    /// Message size in octets, at least one.
    pub size: u64,
    /// The client declares that the header may contain UTF-8 (RFC 6855 4).
    pub is_utf8: bool,
    /// The message is sent as `literal8` (RFC 3516 4.4).
    pub is_binary: bool,
}

/// What an announced literal of APPEND contains.
pub(crate) enum AnnouncedLiteral {
    /// The literal is the name of the mailbox.
    MailboxName,
    /// The literal is the first message.
    Message(GivenName, AppendMessage),
}

/// Parses the arguments of APPEND up to the literal of `marker`, which ends the arguments.
pub(crate) fn read_announced(cursor: &mut Cursor<'_>, marker: LiteralMarker) -> Parse<AnnouncedLiteral> {
    cursor.space()?;
    if cursor.position() == marker.start {
        return Ok(AnnouncedLiteral::MailboxName);
    }
    let mailbox = read_given_name(cursor, NameUsage::New)?;
    read_message(cursor, marker).map(|message| AnnouncedLiteral::Message(mailbox, message))
}

/// Parses `append-message` (RFC 3502 7) up to the literal of `marker`, which ends that production.
pub(crate) fn read_message(cursor: &mut Cursor<'_>, marker: LiteralMarker) -> Parse<AppendMessage> {
    cursor.space()?;
    let flags = match cursor.peek() {
        Some(b'(') => Some(read_flag_list(cursor)?),
        _ => None,
    };
    if flags.is_some() {
        cursor.space()?;
    }
    let date = match cursor.peek() {
        Some(b'"') => Some(read_date_time(cursor)?),
        _ => None,
    };
    if date.is_some() {
        cursor.space()?;
    }
    let is_utf8 = cursor.eat_word("UTF8");
    if is_utf8 {
        cursor.space()?;
        cursor.open()?;
    }
    let is_binary = cursor.eat(b'~');
    if cursor.position() != marker.start {
        return Err(cursor.unexpected("the literal of the message"));
    }
    let size = marker.size;
    Ok(AppendMessage {
        flags,
        date,
        size,
        is_utf8,
        is_binary,
    })
}
