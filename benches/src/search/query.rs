//! The commands that `bench search` measures, and their goals.

use clap::ValueEnum;

use crate::reading;

/// A command, in the order of the table. Those that need the bodies come first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum Query {
    /// SEARCH TEXT for a word in fewer than one of 1,000 messages
    Rare,
    /// SEARCH TEXT for a word in most messages
    Common,
    /// SEARCH TEXT for the middle of a word
    Part,
    /// SEARCH TEXT for a word in no message
    Absent,
    /// SEARCH BODY for two words, anywhere in a message
    TwoWords,
    /// SEARCH BODY for two words in a row
    Phrase,
    /// SEARCH FROM for a first name
    From,
    /// SORT by date
    SortDate,
    /// SORT by subject
    SortSubject,
    /// THREAD REFERENCES
    Thread,
    /// FETCH of the header fields for a mail client's message list
    Fields,
}

impl Query {
    pub(super) fn command(self) -> &'static str {
        match self {
            Self::Rare => "SEARCH TEXT harpsichord",
            Self::Common => "SEARCH TEXT which",
            Self::Part => "SEARCH TEXT terrup",
            Self::Absent => "SEARCH TEXT qzxwvkjy",
            Self::TwoWords => "SEARCH BODY memory BODY barrier",
            Self::Phrase => "SEARCH BODY \"memory barrier\"",
            Self::From => "SEARCH FROM ingrid",
            Self::SortDate => reading::SORT_BY_DATE,
            Self::SortSubject => reading::SORT_BY_SUBJECT,
            Self::Thread => reading::THREAD,
            Self::Fields => reading::FETCH_FIELDS,
        }
    }

    pub(super) fn label(self) -> &'static str {
        match self {
            Self::Rare => "SEARCH TEXT, a rare word",
            Self::Common => "SEARCH TEXT, a common word",
            Self::Part => "SEARCH TEXT, part of a word",
            Self::Absent => "SEARCH TEXT, no hits",
            Self::TwoWords => "SEARCH BODY, two words",
            Self::Phrase => "SEARCH BODY, a phrase",
            Self::From => "SEARCH FROM",
            Self::SortDate => "SORT (DATE)",
            Self::SortSubject => "SORT (SUBJECT)",
            Self::Thread => "THREAD REFERENCES",
            Self::Fields => "FETCH 1:* HEADER.FIELDS, 14 names",
        }
    }

    /// The goals for 100,000 messages, cold and warm.
    pub(super) fn goals(self) -> [&'static str; 2] {
        match self {
            Self::Rare | Self::Common | Self::Part | Self::Absent => ["≤ 200 ms", "≤ 50 ms"],
            _ => ["≤ 1", "≤ 1"],
        }
    }

    /// Whether it is a SEARCH. The other commands return all messages.
    pub(super) fn is_search(self) -> bool {
        !matches!(self, Self::SortDate | Self::SortSubject | Self::Thread | Self::Fields)
    }

    /// Whether a server without an index reads all bodies for it.
    pub(super) fn needs_bodies(self) -> bool {
        self.is_search() && self != Self::From
    }
}
