//! Folds text, and splits it into the words of a dictionary.
//!
//! A *run* is a longest sequence of characters of one [`Script`]. A long run is cut into overlapping pieces.
//!
//! Invariant: each sequence of up to [`Script::exact_len`] characters of a run lies inside one word. The first word of a run has
//! its first such sequence, and the last word has its last.

use mail_message::fold;

use crate::limits::{EXACT_CHARACTERS_MAX, WORD_CHARACTERS_MAX};

/// How the characters of a run are grouped into words.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Script {
    /// It has spaces between words. Includes digits and symbols.
    Spaced,
    /// It has none, so each pair of characters is a word.
    Unspaced,
}

impl Script {
    /// `None` for a character that separates words.
    #[inline]
    pub(crate) fn of(letter: char) -> Option<Self> {
        match letter {
            '\0'..='\x7f' => letter.is_ascii_alphanumeric().then_some(Self::Spaced),
            // Guillemets, dashes, bullets and the ellipsis.
            '\u{ab}' | '\u{bb}' | '\u{2000}'..='\u{206f}' => None,
            // Thai, Lao, Tibetan and Myanmar; Khmer; kana and the ideographs of Chinese and Japanese.
            '\u{e00}'..='\u{109f}'
            | '\u{1780}'..='\u{17ff}'
            | '\u{2e80}'..='\u{9fff}'
            | '\u{f900}'..='\u{faff}'
            | '\u{ff00}'..='\u{ffef}'
            | '\u{20000}'..='\u{3ffff}' => Some(Self::Unspaced),
            _ => Some(Self::Spaced),
        }
    }

    fn word_len_max(self) -> usize {
        match self {
            Self::Spaced => WORD_CHARACTERS_MAX,
            Self::Unspaced => 2,
        }
    }

    /// The longest sequence of characters that no cut divides in all words.
    pub(crate) fn exact_len(self) -> usize {
        match self {
            Self::Spaced => EXACT_CHARACTERS_MAX,
            Self::Unspaced => 2,
        }
    }
}

/// Splits a text that arrives in chunks.
#[derive(Default)]
pub(crate) struct WordSplitter {
    word: String,
    characters: usize,
    script: Option<Script>,
}

impl WordSplitter {
    /// Folds `text`, and calls `on_word` with each word that ends in it.
    pub(crate) fn push(&mut self, mut text: &str, mut on_word: impl FnMut(&str)) {
        while !text.is_empty() {
            let (ascii, rest) = split_where(text, |byte| !byte.is_ascii());
            self.push_ascii(ascii, &mut on_word);
            // Spaces are included, so that text in another script is folded by the line and not by the word.
            let other;
            (other, text) = split_where(rest, |byte| byte.is_ascii_alphanumeric());
            self.push_folded(&fold(other), &mut on_word);
        }
    }

    /// The fast path: most words are ASCII and lie inside one chunk, so they need no work for each letter.
    fn push_ascii(&mut self, text: &str, mut on_word: impl FnMut(&str)) {
        let folded = text.to_ascii_lowercase();
        let (run, mut rest) = split_where(&folded, |byte| !byte.is_ascii_alphanumeric());
        self.push_folded(run, &mut on_word);
        while !rest.is_empty() {
            self.finish(&mut on_word);
            let (_, from_run) = split_where(rest, |byte| byte.is_ascii_alphanumeric());
            let run;
            (run, rest) = split_where(from_run, |byte| !byte.is_ascii_alphanumeric());
            if rest.is_empty() || run.len() > WORD_CHARACTERS_MAX {
                self.push_folded(run, &mut on_word);
            } else {
                on_word(run);
            }
        }
    }

    fn push_folded(&mut self, folded: &str, mut on_word: impl FnMut(&str)) {
        for letter in folded.chars() {
            let script = Script::of(letter);
            if script != self.script {
                self.finish(&mut on_word);
                self.script = script;
            }
            let Some(script) = script else { continue };
            if self.characters == script.word_len_max() {
                on_word(&self.word);
                self.characters = script.exact_len() - 1;
                let overlap = self.word.char_indices().nth_back(self.characters - 1);
                self.word.drain(..overlap.map_or(0, |(start, _)| start));
            }
            self.word.push(letter);
            self.characters += 1;
        }
    }

    /// Ends the current run.
    pub(crate) fn finish(&mut self, mut on_word: impl FnMut(&str)) {
        if !self.word.is_empty() {
            on_word(&self.word);
        }
        self.word.clear();
        self.characters = 0;
    }
}

/// Splits before the first byte that satisfies `is_end`. That byte must begin a character.
#[inline]
fn split_where(text: &str, is_end: impl Fn(u8) -> bool) -> (&str, &str) {
    text.split_at(text.bytes().position(is_end).unwrap_or(text.len()))
}
