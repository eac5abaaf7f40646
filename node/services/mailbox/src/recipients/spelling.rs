//! A recipient as one message writes it, and how a typed word matches it.

use foldhash::HashSet;
use mail_message::{Envelope, EnvelopeAddress, find_folded, fold_ignoring_accents};
use mail_model::Mailbox;

use crate::envelope::decoded;
use crate::limits::RECIPIENT_NAME_BYTES_MAX;

/// An address with a name.
#[derive(Debug, PartialEq, Eq, Hash)]
pub struct Spelling {
    /// May be empty.
    pub(super) name: String,
    pub(super) email: String,
    /// The name and the address as it was written, folded and without accents.
    folded: String,
}

/// Where a word was found. The better place comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Match {
    /// At the start of a word of the name or of the local part.
    WordStart,
    /// In the domain, or within a word, as in a script without spaces.
    Elsewhere,
}

impl Spelling {
    /// `None` if `written` is not an address.
    pub fn new(name: &str, written: &str) -> Option<Self> {
        let email = Mailbox::parse(written)?.to_string();
        // Outlook puts names into apostrophes, and repeats the address as the name.
        let name = name.replace(char::is_control, " ");
        let name = name.trim();
        let unquoted = name.strip_prefix('\'').and_then(|rest| rest.strip_suffix('\''));
        let name = unquoted.unwrap_or(name);
        let name = if name.eq_ignore_ascii_case(written) { "" } else { name };
        let kept = name
            .char_indices()
            .take_while(|(at, letter)| at + letter.len_utf8() <= RECIPIENT_NAME_BYTES_MAX);
        let name = String::from_iter(kept.map(|(_, letter)| letter));
        let folded = fold_ignoring_accents(&format!("{name} {written}"));
        Some(Self { name, email, folded })
    }

    /// Each address in To, Cc and Bcc once.
    pub(super) fn of_recipients(envelope: &Envelope) -> Vec<Self> {
        let rows = envelope.to.iter().chain(&envelope.cc).chain(&envelope.bcc);
        let mut seen = HashSet::default();
        let spellings = rows.filter_map(Self::of_row);
        spellings.filter(|spelling| seen.insert(spelling.address())).collect()
    }

    /// `None` also for the start and the end of a group, which have no host.
    fn of_row(row: &EnvelopeAddress) -> Option<Self> {
        let local = std::str::from_utf8(&row.mailbox.as_ref()?.0).ok()?;
        let host = std::str::from_utf8(&row.host.as_ref()?.0).ok()?;
        Self::new(&decoded(row.name.as_ref()), &format!("{local}@{host}"))
    }

    /// What all spellings of one address have in common.
    pub(super) fn address(&self) -> String {
        self.email.to_ascii_lowercase()
    }

    /// An estimate of its memory, with its places in the tables and in a ranking.
    pub(super) fn bytes(&self) -> usize {
        3 * size_of::<Self>() + self.name.len() + 2 * self.email.len() + self.folded.len()
    }

    /// The best match of a word that is folded, without accents, and not empty.
    pub(super) fn find(&self, word: &str) -> Option<Match> {
        let text = self.folded.as_bytes();
        let mut start = find_folded(text, word)?;
        let local_end = self.folded.rfind('@').unwrap_or(text.len());
        while start < local_end {
            if !self.folded[..start].ends_with(char::is_alphanumeric) {
                return Some(Match::WordStart);
            }
            match find_folded(&text[start + 1..], word) {
                Some(offset) => start += 1 + offset,
                None => break,
            }
        }
        Some(Match::Elsewhere)
    }
}
