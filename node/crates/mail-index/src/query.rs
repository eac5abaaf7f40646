//! Turns a search string into the terms that are looked for inside the words of a dictionary.

use mail_message::fold;

use crate::bitset::Bitset;
use crate::dictionary::SEPARATOR;
use crate::limits::QUERY_TERMS_MAX;
use crate::words::Script;

/// A search string, prepared for lookups.
#[derive(Clone, Debug)]
pub struct Query {
    /// Each matching text has a word for each term. A [`SEPARATOR`] in a term marks where the word must begin or end.
    pub(crate) terms: Vec<String>,
    /// Whether a text with such words matches for certain.
    pub(crate) is_exact: bool,
}

impl Query {
    /// Returns `None` if the string has no word, so that the index knows nothing about it.
    #[must_use]
    pub fn new(text: &str) -> Option<Self> {
        let letters = Vec::from_iter(fold(text).chars());
        let runs = Vec::from_iter(letters.chunk_by(|one, next| Script::of(*one) == Script::of(*next)));
        let mut terms = Vec::new();
        for (run_index, run) in runs.iter().enumerate() {
            let Some(script) = Script::of(run[0]) else { continue };
            let windows = run.windows(script.exact_len().min(run.len()));
            let last_window = windows.len() - 1;
            terms.extend(windows.enumerate().map(|(index, window)| {
                let start = (index == 0 && run_index > 0).then_some(&SEPARATOR);
                let end = (index == last_window && run_index + 1 < runs.len()).then_some(&SEPARATOR);
                String::from_iter(start.into_iter().chain(window).chain(end))
            }));
        }
        let is_exact = runs.len() == 1 && terms.len() == 1;
        terms.sort_unstable_by(|one, other| (other.len(), one).cmp(&(one.len(), other)));
        terms.dedup();
        terms.truncate(QUERY_TERMS_MAX);
        (!terms.is_empty()).then_some(Self { terms, is_exact })
    }
}

/// What a segment knows about a search string. Messages are named by their index in [`crate::Segment::uids`].
#[derive(Debug)]
pub struct Matches {
    pub(crate) certain: Bitset,
    /// Includes `certain`.
    pub(crate) possible: Bitset,
}

impl Matches {
    /// Whether a message has the string. `None` if only reading the message can tell.
    #[inline]
    #[must_use]
    pub fn get(&self, message: usize) -> Option<bool> {
        let is_certain = self.certain.contains(message);
        (is_certain || !self.possible.contains(message)).then_some(is_certain)
    }
}
