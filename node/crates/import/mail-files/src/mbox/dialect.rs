//! The programs that write mbox files, and the header fields that each keeps for itself.
//!
//! The first message decides the dialect of a file. The fields of other dialects are ordinary content: a sender can write any of
//! them.

use super::header::Header;
use super::separator::{Sender, Separator};
use crate::reader::UidlFormat;
use crate::text::words;

/// A header field that some dialect interprets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Field {
    Status,
    XStatus,
    Keywords,
    Uid,
    Uidl,
    /// The folder's numbers, in a message that is not shown.
    Imap,
    /// The folder's numbers, in an ordinary first message.
    ImapBase,
    ContentLength,
    MozillaStatus,
    MozillaStatus2,
    MozillaKeys,
    GmailLabels,
    GmailThread,
    /// Marks a file that this crate has written.
    Export,
    Date,
}

impl Field {
    const NAMES: [(&str, Self); 15] = [
        ("Status", Self::Status),
        ("X-Status", Self::XStatus),
        ("X-Keywords", Self::Keywords),
        ("X-UID", Self::Uid),
        ("X-UIDL", Self::Uidl),
        ("X-IMAP", Self::Imap),
        ("X-IMAPbase", Self::ImapBase),
        ("Content-Length", Self::ContentLength),
        ("X-Mozilla-Status", Self::MozillaStatus),
        ("X-Mozilla-Status2", Self::MozillaStatus2),
        ("X-Mozilla-Keys", Self::MozillaKeys),
        ("X-Gmail-Labels", Self::GmailLabels),
        ("X-GM-THRID", Self::GmailThread),
        ("X-Holdfast-Export", Self::Export),
        ("Date", Self::Date),
    ];

    pub(crate) fn by_name(name: &[u8]) -> Option<Self> {
        let mut names = Self::NAMES.into_iter();
        names.find_map(|(known, field)| name.eq_ignore_ascii_case(known.as_bytes()).then_some(field))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Dialect {
    /// No stored numbers: written by a delivery agent or a mail reader.
    Plain,
    Uw,
    Dovecot,
    /// As Dovecot's, with the UIDL in an `X-UIDL` field directly behind `X-UID`.
    Export,
    Thunderbird,
    Takeout,
}

impl Dialect {
    /// `is_dovecot_tree` says that Dovecot's own files are in the same directory tree.
    pub(super) fn detect(separator: &Separator, header: &Header, is_dovecot_tree: bool) -> Self {
        let has = |field| header.get(field).is_some();
        // Dovecot pads the last UID to ten digits so that it can update it in place. UW does so only in `X-IMAP`.
        let last_uid = header.get(Field::ImapBase).and_then(|value| words(value).nth(1));
        let is_dovecot = separator.sender == Sender::Dovecot || last_uid.is_some_and(|digits| digits.len() == 10);
        match has(Field::Imap) || has(Field::ImapBase) {
            true if has(Field::Imap) && has(Field::Export) => Self::Export,
            true if is_dovecot || is_dovecot_tree => Self::Dovecot,
            _ if separator.sender == Sender::Thunderbird && has(Field::MozillaStatus) => Self::Thunderbird,
            _ if header.starts_with(Field::GmailThread) || header.starts_with(Field::GmailLabels) => Self::Takeout,
            true => Self::Uw,
            false if is_dovecot_tree => Self::Dovecot,
            false if separator.sender == Sender::Thunderbird => Self::Thunderbird,
            false => Self::Plain,
        }
    }

    /// Whether clients did not see `field`.
    pub(crate) fn hides(self, field: Field) -> bool {
        match field {
            Field::Status | Field::XStatus | Field::Keywords | Field::Uid | Field::Imap | Field::ImapBase => {
                !matches!(self, Self::Thunderbird | Self::Takeout)
            }
            Field::ContentLength => matches!(self, Self::Dovecot | Self::Export),
            Field::MozillaStatus | Field::MozillaStatus2 | Field::MozillaKeys => self == Self::Thunderbird,
            Field::GmailLabels | Field::GmailThread => self == Self::Takeout,
            Field::Uidl | Field::Export | Field::Date => false,
        }
    }

    /// Whether `Content-Length` says where a message ends.
    pub(super) fn uses_content_length(self) -> bool {
        matches!(self, Self::Plain | Self::Dovecot | Self::Export)
    }

    /// Whether the line end before a separator belongs to the separator even if it does not end an empty line.
    pub(super) fn separator_includes_line_end(self) -> bool {
        matches!(self, Self::Dovecot | Self::Export)
    }

    /// `None` if the dialect stores no numbers.
    pub(super) fn uidl_format(self) -> Option<UidlFormat> {
        match self {
            Self::Uw => Some(UidlFormat::Uw),
            Self::Dovecot | Self::Export => Some(UidlFormat::Dovecot),
            Self::Plain | Self::Thunderbird | Self::Takeout => None,
        }
    }
}
