//! Three-valued evaluation of a filter on the data read so far: true, false or unknown.

use mail_message::{EnvelopeAddress, Structure, TextMatch, decode_text};
use mail_model::CalendarDate;
use mailstore::front::ViewEntry;
use mailstore::record::{ColdRow, HotRow};
use node_base::time_zone::ClusterZone;

use super::criteria::Test;
use crate::AddressField;

/// The data read so far for one message.
#[derive(Clone, Copy)]
pub(super) struct Facts<'a> {
    entry: ViewEntry<'a>,
    recent: bool,
    hot: Option<&'a HotRow>,
    /// The cold row, and the time zone in which the save date is compared.
    cold: Option<(&'a ColdRow, &'a ClusterZone)>,
    structure: Option<&'a Structure>,
    strings: Option<&'a Strings>,
}

/// Which strings were found in a message.
pub(super) struct Strings {
    /// One result for each of the criteria's strings.
    pub(super) texts: Vec<bool>,
    /// One result for each of the criteria's header fields.
    pub(super) fields: Vec<bool>,
}

impl<'a> Facts<'a> {
    pub(super) fn of_view(entry: ViewEntry<'a>, recent: bool) -> Self {
        Self {
            entry,
            recent,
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

    pub(super) fn with_strings(self, strings: &'a Strings) -> Self {
        let strings = Some(strings);
        Self { strings, ..self }
    }

    /// Evaluates `test`. Returns `None` if the result is not known yet.
    pub(super) fn hold(&self, test: &Test) -> Option<bool> {
        match test {
            Test::All => Some(true),
            Test::Nothing => Some(false),
            Test::And(tests) => self.all(tests),
            Test::Or(one, other) => match (self.hold(one), self.hold(other)) {
                (Some(true), _) | (_, Some(true)) => Some(true),
                (Some(false), Some(false)) => Some(false),
                _ => None,
            },
            Test::Not(test) => self.hold(test).map(|holds| !holds),
            Test::Has(flag) => Some(self.entry.flags.contains(*flag)),
            Test::Recent => Some(self.recent),
            Test::Keyword(number) => Some(self.entry.keywords.contains(*number)),
            Test::Uid(numbers) => Some(numbers.contains(self.entry.uid.get())),
            Test::Received(days) => self
                .hot
                .map(|hot| days.contains(&CalendarDate::of(hot.date).epoch_days())),
            Test::ReceivedBy(second) => self.hot.map(|hot| hot.date.utc_seconds <= *second),
            Test::ModSeq(modseq) => self.hot.map(|hot| hot.modseq >= *modseq),
            Test::Saved(days) => self
                .cold
                .map(|(cold, zone)| days.contains(&CalendarDate::of(zone.date_of(cold.saved_ms)).epoch_days())),
            Test::EmailId(id) => self.cold.map(|(cold, _)| cold.email.to_string() == *id),
            Test::ThreadId(id) => self.cold.map(|(cold, _)| cold.thread.to_string() == *id),
            Test::Larger(size) => self.hot.map(|hot| u64::from(hot.size) > *size),
            Test::Smaller(size) => self.hot.map(|hot| u64::from(hot.size) < *size),
            Test::Sent(days) => self.structure.map(|structure| {
                let sent = structure.sent_date();
                sent.is_some_and(|sent| days.contains(&sent.day()))
            }),
            Test::Subject(text) => self.structure.map(|structure| in_subject(structure, text)),
            Test::Address(field, text, number) => in_addresses(self.structure?, *field, text)
                .or_else(|| self.strings.map(|strings| found(&strings.fields, *number))),
            Test::Field(number) => self.strings.map(|strings| found(&strings.fields, *number)),
            Test::Text(number) => self.strings.map(|strings| found(&strings.texts, *number)),
        }
    }

    fn all(&self, tests: &[Test]) -> Option<bool> {
        let mut all = Some(true);
        for test in tests {
            match self.hold(test) {
                Some(true) => {}
                Some(false) => return Some(false),
                None => all = None,
            }
        }
        all
    }
}

fn found(found: &[bool], number: usize) -> bool {
    found.get(number).copied().unwrap_or(false)
}

fn in_subject(structure: &Structure, text: &TextMatch) -> bool {
    let subject = structure.envelope().and_then(|envelope| envelope.subject.as_ref());
    // An empty string matches if the field is present.
    subject.is_some_and(|subject| text.clone().push(&decode_text(subject)))
}

/// `None` where addresses may have been left out of the envelope.
fn in_addresses(structure: &Structure, field: AddressField, text: &TextMatch) -> Option<bool> {
    let Some(envelope) = structure.envelope() else {
        return Some(false);
    };
    let list = match field {
        AddressField::From => &envelope.from,
        AddressField::To => &envelope.to,
        AddressField::Cc => &envelope.cc,
        AddressField::Bcc => &envelope.bcc,
    };
    let is_found = list.iter().any(|address| text.clone().push(&shown(address)));
    (is_found || envelope.has_all_addresses()).then_some(is_found)
}

/// An address as people write it: `name <mailbox@host>`.
fn shown(address: &EnvelopeAddress) -> String {
    let text = |part: &Option<mail_message::RawText>| part.as_deref().map(decode_text).unwrap_or_default();
    let (name, mailbox) = (text(&address.name), text(&address.mailbox));
    match &address.host {
        Some(_) => format!("{name} <{mailbox}@{}>", text(&address.host)),
        None => format!("{name} {mailbox}"),
    }
}

#[cfg(test)]
mod tests {
    use mail_model::{SystemFlags, Uid};
    use mailstore::record::KeywordBits;

    use super::*;

    #[test]
    fn what_is_not_known_decides_only_where_nothing_else_does() {
        let entry = ViewEntry {
            uid: Uid::MIN,
            flags: SystemFlags::SEEN,
            keywords: &KeywordBits::NONE,
        };
        let facts = Facts::of_view(entry, false);
        let (yes, no) = (|| Test::Has(SystemFlags::SEEN), || Test::Has(SystemFlags::DELETED));
        let open = || Test::Text(0);
        let or = |one, other| Test::Or(Box::new(one), Box::new(other));
        assert_eq!(facts.hold(&Test::And(vec![open(), no()])), Some(false));
        assert_eq!(facts.hold(&Test::And(vec![open(), yes()])), None);
        assert_eq!(facts.hold(&or(open(), yes())), Some(true));
        assert_eq!(facts.hold(&or(open(), no())), None);
        assert_eq!(facts.hold(&Test::Not(Box::new(open()))), None);
        let strings = Strings {
            texts: vec![true],
            fields: Vec::new(),
        };
        assert_eq!(
            facts.with_strings(&strings).hold(&Test::Not(Box::new(open()))),
            Some(false)
        );
    }
}
