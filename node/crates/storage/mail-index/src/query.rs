//! Turns a search string into the terms that are looked for inside the words of a dictionary.

use mail_message::{Accents, Folder, ends_in_partial_letter};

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
    /// If they are ignored, the terms are looked for in the words without their accents.
    pub(crate) accents: Accents,
}

impl Query {
    /// Returns `None` if the string has no word, so that the index knows nothing about it.
    #[must_use]
    pub fn new(text: &str, accents: Accents) -> Option<Self> {
        let mut folder = Folder::new(accents);
        let folded = folder.push(text);
        let letters = Vec::from_iter(folded.chars());
        let runs = Vec::from_iter(letters.chunk_by(|one, next| Script::of(*one) == Script::of(*next)));
        let mut terms = Vec::new();
        for (run_index, run) in runs.iter().enumerate() {
            let Some(script) = Script::of(run[0]) else { continue };
            // An apostrophe may stand for a letter, and so be inside a word of the dictionary.
            let separates =
                |letter: Option<&char>| letter.is_some_and(|letter| *letter != '\'' || accents == Accents::Significant);
            let begins_word = separates(runs[..run_index].last().and_then(|before| before.last()));
            let ends_word = separates(runs.get(run_index + 1).and_then(|after| after.first()));
            let windows = run.windows(script.exact_len().min(run.len()));
            let last_window = windows.len() - 1;
            terms.extend(windows.enumerate().map(|(index, window)| {
                let start = (index == 0 && begins_word).then_some(&SEPARATOR);
                let end = (index == last_window && ends_word).then_some(&SEPARATOR);
                String::from_iter(start.into_iter().chain(window).chain(end))
            }));
        }
        // A pair of kana does not show whether a dakuten follows it.
        let needs_next_word = accents == Accents::Ignored
            && ends_in_partial_letter(folded)
            && letters.last().copied().and_then(Script::of) == Some(Script::Unspaced);
        let is_exact = runs.len() == 1 && terms.len() == 1 && !needs_next_word;
        terms.sort_unstable_by(|one, other| (other.len(), one).cmp(&(one.len(), other)));
        terms.dedup();
        terms.truncate(QUERY_TERMS_MAX);
        (!terms.is_empty()).then_some(Self {
            terms,
            is_exact,
            accents,
        })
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
