//! Three-valued evaluation of a filter on the data read so far: true, false or unknown.

use mail_message::{HeaderCharset, Structure, TextMatch};
use mail_model::CalendarDate;
use mailstore::front::ViewEntry;
use mailstore::record::{ColdRow, HotRow};
use node_base::time_zone::ClusterZone;

use super::criteria::Predicate;
use super::lookup::Lookup;
use crate::AddressField;
use crate::envelope::{address_texts, file_names, subject_text};

/// The data read so far for one message.
#[derive(Clone, Copy)]
pub(super) struct MessageData<'a> {
    position: usize,
    entry: ViewEntry<'a>,
    is_recent: bool,
    hot: Option<&'a HotRow>,
    /// The cold row, and the time zone in which the save date is compared.
    cold: Option<(&'a ColdRow, &'a ClusterZone)>,
    structure: Option<&'a Structure>,
    strings: Option<&'a StringMatches>,
}

/// Which strings were found in a message.
pub(super) struct StringMatches {
    /// One result for each of the criteria's strings.
    pub(super) texts: Vec<bool>,
    /// One result for each of the criteria's header fields.
    pub(super) fields: Vec<bool>,
}

impl<'a> MessageData<'a> {
    pub(super) fn from_view(position: usize, entry: ViewEntry<'a>, recent: bool) -> Self {
        Self {
            position,
            entry,
            is_recent: recent,
            hot: None,
            cold: None,
            structure: None,
            strings: None,
        }
    }

    pub(super) fn with_row(self, hot: &'a HotRow) -> Self {
        let hot = Some(hot);
        Self { hot, ..self }
    }

    pub(super) fn with_cold_row(self, cold: &'a ColdRow, zone: &'a ClusterZone) -> Self {
        let cold = Some((cold, zone));
        Self { cold, ..self }
    }

    pub(super) fn with_structure(self, structure: &'a Structure) -> Self {
        let structure = Some(structure);
        Self { structure, ..self }
    }

    pub(super) fn with_strings(self, strings: &'a StringMatches) -> Self {
        let strings = Some(strings);
        Self { strings, ..self }
    }

    /// Evaluates `predicate`. Returns `None` if the result is not known yet.
    pub(super) fn evaluate(&self, predicate: &Predicate, lookups: &[Lookup]) -> Option<bool> {
        match predicate {
            Predicate::All => Some(true),
            Predicate::Nothing => Some(false),
            Predicate::And(tests) => self.evaluate_all(tests, lookups),
            Predicate::Or(one, other) => match (self.evaluate(one, lookups), self.evaluate(other, lookups)) {
                (Some(true), _) | (_, Some(true)) => Some(true),
                (Some(false), Some(false)) => Some(false),
                _ => None,
            },
            Predicate::Not(predicate) => self.evaluate(predicate, lookups).map(|holds| !holds),
            Predicate::Indexed(number, predicate) => lookups[*number]
                .result(self.position)
                .or_else(|| self.evaluate(predicate, lookups)),
            Predicate::Flag(flag) => Some(self.entry.flags.contains(*flag)),
            Predicate::Recent => Some(self.is_recent),
            Predicate::Keyword(number) => Some(self.entry.keywords.contains(*number)),
            Predicate::Uid(numbers) => Some(numbers.contains(self.entry.uid.get())),
            Predicate::Received(days) => self
                .hot
                .map(|hot| days.contains(&CalendarDate::of(hot.date).epoch_days())),
            Predicate::ReceivedBy(second) => self.hot.map(|hot| hot.date.utc_seconds <= *second),
            Predicate::ModSeq(modseq) => self.hot.map(|hot| hot.modseq >= *modseq),
            Predicate::Saved(days) => self
                .cold
                .map(|(cold, zone)| days.contains(&CalendarDate::of(zone.internal_date(cold.saved_ms)).epoch_days())),
            Predicate::EmailId(id) => self.cold.map(|(cold, _)| cold.email.to_string() == *id),
            Predicate::ThreadId(id) => self.cold.map(|(cold, _)| cold.thread.to_string() == *id),
            Predicate::MessageId(id) => self
                .structure
                .map(|structure| structure.thread.message_id.as_deref() == Some(id.as_bytes())),
            Predicate::Larger(size) => self.hot.map(|hot| u64::from(hot.size) > *size),
            Predicate::Smaller(size) => self.hot.map(|hot| u64::from(hot.size) < *size),
            Predicate::Sent(days) => self.structure.map(|structure| {
                let sent = structure.sent_date();
                sent.is_some_and(|sent| days.contains(&sent.day()))
            }),
            Predicate::Structure(test) => self.structure.map(test),
            Predicate::Subject(text) => self.structure.map(|structure| in_subject(structure, text)),
            Predicate::FileName(text) => self.structure.map(|structure| in_file_names(structure, text)),
            Predicate::Address(field, text, number) => in_addresses(self.structure?, *field, text)
                .or_else(|| self.strings.map(|strings| is_match_at(&strings.fields, *number))),
            Predicate::Field(number) => self.strings.map(|strings| is_match_at(&strings.fields, *number)),
            Predicate::Text(number) => self.strings.map(|strings| is_match_at(&strings.texts, *number)),
        }
    }

    fn evaluate_all(&self, tests: &[Predicate], lookups: &[Lookup]) -> Option<bool> {
        let mut result = Some(true);
        for test in tests {
            match self.evaluate(test, lookups) {
                Some(true) => {}
                Some(false) => return Some(false),
                None => result = None,
            }
        }
        result
    }
}

fn is_match_at(found: &[bool], number: usize) -> bool {
    found.get(number).copied().unwrap_or(false)
}

/// The charsets in which a search reads raw bytes of a header. See [`crate::Filter::IgnoringAccents`].
fn charsets(structure: &Structure, text: &TextMatch) -> impl Iterator<Item = HeaderCharset> {
    let of_imap = HeaderCharset::default();
    let of_body = text.ignores_accents().then(|| HeaderCharset::of(structure, 0));
    std::iter::once(of_imap).chain(of_body.filter(|charset| *charset != of_imap))
}

fn in_subject(structure: &Structure, text: &TextMatch) -> bool {
    // An empty string matches if the field is present.
    charsets(structure, text)
        .filter_map(|charset| subject_text(structure, charset))
        .any(|subject| text.clone().push(&subject))
}

fn in_file_names(structure: &Structure, text: &TextMatch) -> bool {
    file_names(structure, HeaderCharset::of(structure, 0)).any(|name| text.clone().push(&name))
}

/// Whether an address in the field contains the text. `None` if none does and the envelope may omit addresses.
fn in_addresses(structure: &Structure, field: AddressField, text: &TextMatch) -> Option<bool> {
    let Some(envelope) = structure.envelope() else {
        return Some(false);
    };
    let is_found = charsets(structure, text)
        .flat_map(|charset| address_texts(envelope, field, charset))
        .any(|address| text.clone().push(&address));
    (is_found || envelope.has_all_addresses()).then_some(is_found)
}
