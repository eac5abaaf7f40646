//! Decides what is a hit: filters of the mail layer for messages, and a comparison of text for cards and events.

use cluster_directory::CaseCriteria;
use mail_message::{SearchScope, fold};
use mailbox::{AddressField, Filter};
use mailstore::record::SentEnvelope;

/// The criteria of one case, ready for use.
pub struct Criteria {
    /// What a message must match.
    pub(super) filter: Filter,
    without_addresses: Filter,
    stored: CaseCriteria,
}

impl Criteria {
    /// Turns the stored criteria of a case into filters.
    pub fn new(stored: &CaseCriteria) -> Self {
        let word = |word: &String| Filter::Text(SearchScope::Text, word.clone());
        let before = |time_ms: u64| Filter::ReceivedUntil((time_ms / 1_000).cast_signed() - 1);
        let mut filters = Vec::from_iter(stored.since_ms.map(|time_ms| !before(time_ms)));
        filters.extend(stored.before_ms.map(before));
        filters.extend(stored.words.iter().map(word));
        filters.extend(any_of(stored.any_words.iter().map(word).collect()));
        let without_addresses = Filter::And(filters.clone());
        let mut addresses = Vec::new();
        for term in &stored.addresses {
            for field in [
                AddressField::From,
                AddressField::To,
                AddressField::Cc,
                AddressField::Bcc,
            ] {
                addresses.push(Filter::Address(field, bracketed(term)));
            }
        }
        filters.extend(any_of(addresses));
        Self {
            filter: Filter::And(filters),
            without_addresses,
            stored: stored.clone(),
        }
    }

    /// What a sent copy must match. Only its envelope has the recipients of a Bcc.
    pub(super) fn for_sent(&self, envelope: &SentEnvelope) -> &Filter {
        let terms = Vec::from_iter(self.stored.addresses.iter().map(|term| fold(&bracketed(term))));
        let mut paths = envelope.recipients.iter().chain([&envelope.sender]);
        let is_wanted = |path: &String| {
            let path = fold(&format!("<{path}>"));
            terms.iter().any(|term| path.contains(term.as_str()))
        };
        if paths.any(is_wanted) {
            &self.without_addresses
        } else {
            &self.filter
        }
    }

    pub(super) fn has_items(&self) -> bool {
        self.stored.has_items
    }

    /// Whether a vCard or an iCalendar object is a hit.
    pub fn matches_item(&self, text: &str) -> bool {
        let unfolded = text.replace("\r\n", "\n").replace("\n ", "").replace("\n\t", "");
        let text = fold(&unfolded.replace("\\,", ",").replace("\\;", ";"));
        let has = |word: &String| text.contains(fold(word).as_str());
        let has_any = |words: &[String]| words.is_empty() || words.iter().any(has);
        self.stored.words.iter().all(has) && has_any(&self.stored.any_words) && has_any(&self.stored.addresses)
    }
}

/// The search sees `Name <address>`, so the brackets keep ann@example.org from matching joann@example.org.uk.
fn bracketed(term: &str) -> String {
    if term.starts_with('@') {
        format!("{term}>")
    } else {
        format!("<{term}>")
    }
}

/// A balanced tree, because filters are evaluated recursively. `None` for no filter.
fn any_of(mut filters: Vec<Filter>) -> Option<Filter> {
    if filters.len() < 2 {
        return filters.pop();
    }
    let second_half = filters.split_off(filters.len() / 2);
    Some(Filter::Or(Box::new(any_of(filters)?), Box::new(any_of(second_half)?)))
}
