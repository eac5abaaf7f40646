//! Search conditions, as a protocol passes them to the mail layer.

use std::sync::Arc;

use mail_index::Scope;
use mail_message::{SearchScope, Structure};
use mail_model::{CalendarDate, Keyword, ModSeq, NumberRanges, SystemFlags};

/// A condition on a message. Strings match as case-insensitive substrings.
///
/// Evaluation is recursive, so the protocol must limit the depth.
#[derive(Clone, Debug)]
pub enum Filter {
    /// Every message.
    All,
    /// All of these match.
    And(Vec<Filter>),
    /// At least one of the two matches.
    Or(Box<Filter>, Box<Filter>),
    /// The filter does not match.
    Not(Box<Filter>),
    /// The message has this system flag.
    Flag(SystemFlags),
    /// The message has this keyword.
    Keyword(Keyword),
    /// This view is the first to see the message.
    Recent,
    /// The message's UID is in the set.
    Uid(Arc<NumberRanges>),
    /// The day of the message's internal date, in that date's time zone, is in the range.
    Received(DayRange),
    /// The message's internal date is at or before this Unix time.
    ReceivedUntil(i64),
    /// The day of the Date field as written, whatever the time zone, is in the range. Never matches a message without a valid
    /// Date field.
    Sent(DayRange),
    /// The day on which the message was saved to this mailbox, in the cluster's time zone, is in the range.
    Saved(DayRange),
    /// The message's modseq is at least this value.
    ModSeq(ModSeq),
    /// The message has this email id.
    EmailId(String),
    /// The message has this thread id.
    ThreadId(String),
    /// The message has exactly this Message-ID, as [`mail_message::message_id`] normalizes it.
    MessageId(String),
    /// The message is larger than this many bytes.
    Larger(u64),
    /// The message is smaller than this many bytes.
    Smaller(u64),
    /// The subject contains the string.
    Subject(String),
    /// A name or address in this field contains the string.
    Address(AddressField, String),
    /// A header field of this name contains the string.
    Header(String, String),
    /// The message's decoded text contains the string.
    Text(SearchScope, String),
    /// The file name of some part contains the string.
    FileName(String),
    /// The filter matches if its strings are compared without accents. Raw bytes in the subject and in names are then also read in
    /// the charset of the body. IMAP does neither.
    IgnoringAccents(Box<Filter>),
    /// The function accepts the message's MIME structure.
    Structure(fn(&Structure) -> bool),
}

impl Filter {
    /// The same condition, with its strings compared without accents.
    #[must_use]
    pub fn ignoring_accents(self) -> Self {
        Self::IgnoringAccents(Box::new(self))
    }
}

impl std::ops::Not for Filter {
    type Output = Self;

    fn not(self) -> Self {
        Self::Not(Box::new(self))
    }
}

/// The days before, on or since a date.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DayRange {
    /// All earlier days.
    Before(CalendarDate),
    /// This day.
    On(CalendarDate),
    /// This day and all later days.
    Since(CalendarDate),
}

impl DayRange {
    /// The range in days since 1970.
    pub(crate) fn epoch_days(self) -> std::ops::Range<i64> {
        match self {
            Self::Before(date) => i64::MIN..date.epoch_days(),
            Self::On(date) => date.epoch_days()..date.epoch_days() + 1,
            Self::Since(date) => date.epoch_days()..i64::MAX,
        }
    }
}

/// A header field with addresses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AddressField {
    /// The From field.
    From,
    /// The To field.
    To,
    /// The Cc field.
    Cc,
    /// The Bcc field.
    Bcc,
}

impl AddressField {
    pub(crate) const ALL: [Self; 4] = [Self::From, Self::To, Self::Cc, Self::Bcc];

    pub(crate) fn scope(self) -> Scope {
        match self {
            Self::From => Scope::From,
            Self::To => Scope::To,
            Self::Cc => Scope::Cc,
            Self::Bcc => Scope::Bcc,
        }
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::From => "From",
            Self::To => "To",
            Self::Cc => "Cc",
            Self::Bcc => "Bcc",
        }
    }
}
