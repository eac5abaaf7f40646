//! Case-insensitive substring search over streamed text.
//!
//! Invariants: matches do not depend on how the text is chunked. Besides the key, the state has a constant size. Each byte of
//! text costs amortized constant time (Knuth-Morris-Pratt). Characters are compared after [`fold`] or [`fold_ignoring_accents`].

use unicode_normalization::char::decompose_canonical;

use crate::accents::{AccentRemover, Accents, ends_in_partial_letter, forms_letter, remove_accents};

/// Case-folds `text`. Each character is mapped to upper case and then to lower case, which also unifies lower-case variants such
/// as final sigma. Accented letters are decomposed, since programs write them in both composed and decomposed form.
///
/// Text that looks the same also becomes equal: a run of whitespace becomes one space, invisible characters are removed, and
/// typographic quotes and hyphens become ASCII.
#[must_use]
pub fn fold(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    fold_into(text, &mut false, &mut out);
    out
}

/// Like [`fold`], and also removes accents. [`crate::find_folded`] searches the result.
#[must_use]
pub fn fold_ignoring_accents(text: &str) -> String {
    let folded = fold(text);
    if folded.is_ascii() {
        folded
    } else {
        remove_accents(&folded)
    }
}

/// Folds a text that arrives in chunks.
#[derive(Clone, Debug)]
pub struct Folder {
    is_after_space: bool,
    /// `None` if accents are significant.
    remover: Option<AccentRemover>,
    with_accents: String,
    without_accents: String,
}

impl Folder {
    /// Begins a text.
    #[must_use]
    pub fn new(accents: Accents) -> Self {
        Self {
            is_after_space: false,
            remover: (accents == Accents::Ignored).then(AccentRemover::default),
            with_accents: String::new(),
            without_accents: String::new(),
        }
    }

    /// Returns the folded form of the next chunk.
    pub fn push(&mut self, text: &str) -> &str {
        self.with_accents.clear();
        fold_into(text, &mut self.is_after_space, &mut self.with_accents);
        let Some(remover) = &mut self.remover else {
            return &self.with_accents;
        };
        self.without_accents.clear();
        remover.push(&self.with_accents, &mut self.without_accents);
        &self.without_accents
    }

    fn restart(&mut self) {
        self.is_after_space = false;
        self.remover = self.remover.map(|_| AccentRemover::default());
    }
}

/// Text is folded in blocks, so that an occasional other letter does not slow down the ASCII around it.
const BLOCK_BYTES: usize = 128;

/// The folded form of each ASCII byte.
const FOLDED_ASCII: [u8; 128] = {
    let (mut table, mut byte) = ([0; 128], 0_u8);
    while byte < 128 {
        table[byte as usize] = match byte {
            b'\t'..=b'\r' => b' ',
            _ => byte.to_ascii_lowercase(),
        };
        byte += 1;
    }
    table
};

fn fold_into(mut text: &str, is_after_space: &mut bool, out: &mut String) {
    while !text.is_empty() {
        let block;
        (block, text) = text.split_at(text.floor_char_boundary(BLOCK_BYTES));
        if block.is_ascii() {
            fold_ascii(block.as_bytes(), is_after_space, out);
        } else {
            fold_letters(block, is_after_space, out);
        }
    }
}

/// Like [`fold_letters`] for at most [`BLOCK_BYTES`] of ASCII, without a branch that depends on the text.
fn fold_ascii(block: &[u8], is_after_space: &mut bool, out: &mut String) {
    let (mut folded, mut len, mut was_space) = ([0_u8; BLOCK_BYTES], 0_usize, *is_after_space);
    for byte in block {
        let byte = FOLDED_ASCII[usize::from(byte & 0x7f)];
        let is_space = byte == b' ';
        folded[len] = byte;
        len += usize::from(!(is_space & was_space));
        was_space = is_space;
    }
    *is_after_space = was_space;
    out.push_str(std::str::from_utf8(&folded[..len]).unwrap_or_default());
}

fn fold_letters(text: &str, is_after_space: &mut bool, out: &mut String) {
    for letter in text.chars() {
        let is_space = letter.is_whitespace();
        match letter {
            _ if is_space && *is_after_space => {}
            _ if is_space => out.push(' '),
            '\0'..='\x7f' => out.push(letter.to_ascii_lowercase()),
            _ if is_invisible(letter) => continue,
            '\u{2010}' | '\u{2011}' => out.push('-'),
            '\u{2018}'..='\u{201b}' => out.push('\''),
            '\u{201c}'..='\u{201f}' => out.push('"'),
            _ => {
                for letter in letter.to_uppercase().flat_map(char::to_lowercase) {
                    decompose_canonical(letter, |part| out.push(part));
                }
            }
        }
        *is_after_space = is_space;
    }
}

/// The soft hyphen, joiners, zero-width spaces, and directional marks.
pub(crate) fn is_invisible(letter: char) -> bool {
    matches!(letter, '\u{ad}' | '\u{34f}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{2069}' | '\u{feff}')
}

/// Looks for one key.
#[derive(Clone, Debug)]
pub struct TextMatch {
    key: Vec<u8>,
    /// The last character of the key, if the text may continue it to another letter.
    partial_letter: Option<char>,
    /// For each prefix of the key, the length of its longest proper prefix that is also its suffix.
    borders: Vec<usize>,
    /// Bytes of the key that the text so far ends with.
    matched: usize,
    /// Whether the key was found, whatever text follows.
    is_settled: bool,
    folder: Folder,
}

impl TextMatch {
    /// Creates a search for `key`. An empty key matches immediately.
    #[must_use]
    pub fn new(key: &str, accents: Accents) -> Self {
        let key = Folder::new(accents).push(key).to_owned();
        let is_partial = accents == Accents::Ignored && ends_in_partial_letter(&key);
        Self {
            partial_letter: key.chars().next_back().filter(|_| is_partial),
            borders: borders(key.as_bytes()),
            matched: 0,
            is_settled: key.is_empty(),
            key: key.into_bytes(),
            folder: Folder::new(accents),
        }
    }

    /// Consumes the next piece of text. Returns [`Self::is_found`].
    pub fn push(&mut self, text: &str) -> bool {
        if self.is_settled {
            return true;
        }
        let folded = self.folder.push(text);
        let mut offset = 0;
        loop {
            if self.matched == 0 {
                offset += skippable_len(&folded.as_bytes()[offset..], &self.key);
            }
            let Some(&byte) = folded.as_bytes().get(offset) else {
                break;
            };
            if self.matched == self.key.len() {
                let pair = self.partial_letter.zip(folded[offset..].chars().next());
                if !pair.is_some_and(|(last, next)| forms_letter(last, next)) {
                    self.is_settled = true;
                    return true;
                }
            }
            while self.matched > 0 && self.key.get(self.matched) != Some(&byte) {
                self.matched = self.borders.get(self.matched - 1).copied().unwrap_or(0);
            }
            if self.key.get(self.matched) == Some(&byte) {
                self.matched += 1;
            }
            offset += 1;
        }
        self.is_settled = self.matched == self.key.len() && self.partial_letter.is_none();
        self.is_found()
    }

    /// Starts a new text. No match spans this point.
    pub fn restart(&mut self) {
        self.is_settled = self.is_found();
        self.matched = 0;
        self.folder.restart();
    }

    /// Whether the key was found, if the text ends here.
    #[must_use]
    pub fn is_found(&self) -> bool {
        self.is_settled || self.matched == self.key.len()
    }

    /// Whether it was created with [`Accents::Ignored`].
    #[must_use]
    pub fn ignores_accents(&self) -> bool {
        self.folder.remover.is_some()
    }

    /// Whether the key was found, whatever text follows.
    pub(crate) fn is_settled(&self) -> bool {
        self.is_settled
    }
}

/// How many bytes at the start of `text` begin no match of `key`, whatever follows the text.
fn skippable_len(text: &[u8], key: &[u8]) -> usize {
    match text.len().checked_sub(key.len()) {
        Some(last_start) => memchr::memmem::find(text, key).unwrap_or(last_start + 1),
        None => 0,
    }
}

fn borders(key: &[u8]) -> Vec<usize> {
    let mut borders = Vec::with_capacity(key.len());
    let mut border = 0;
    for (index, byte) in key.iter().enumerate() {
        if index > 0 {
            while border > 0 && key.get(border) != Some(byte) {
                border = borders.get(border - 1).copied().unwrap_or(0);
            }
            border += usize::from(key.get(border) == Some(byte));
        }
        borders.push(border);
    }
    borders
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use unicode_normalization::UnicodeNormalization;

    use super::*;
    use crate::find_folded;

    #[test]
    fn matching_is_case_insensitive() {
        for (key, text) in [
            ("grün", "GRÜN"),
            ("ΟΔΟΣ", "οδος"),
            ("οδός", "ΟΔΌΣ"),
            ("STRASSE", "straße"),
            ("caf\u{e9}", "CAFE\u{301}"),
            ("cafe\u{301}", "caf\u{e9}"),
            ("vi\u{1ec7}t", "Vie\u{323}\u{302}t"),
            ("", "anything"),
            ("ПРИВЕТ", "привет"),
            ("quarterly report", "quarterly\treport"),
        ] {
            assert!(
                TextMatch::new(key, Accents::Significant).push(&format!("x{text}y")),
                "{key} in {text}"
            );
        }
        assert!(!TextMatch::new("a", Accents::Significant).push("b"));
    }

    /// Asserts the result for both texts as the key, each composed and decomposed.
    fn assert_same(one: &str, other: &str, is_same: bool) {
        let forms = |text: &str| [String::from_iter(text.nfc()), String::from_iter(text.nfd())];
        for (key, text) in [(one, other), (other, one)] {
            for key in forms(key) {
                for text in forms(text) {
                    let is_found = TextMatch::new(&key, Accents::Ignored).push(&text);
                    assert_eq!(is_found, is_same, "{key:?} in {text:?}");
                }
            }
        }
    }

    #[test]
    fn accents_are_ignored_in_both_directions_and_normal_forms() {
        for (plain, accented) in [
            ("jerome", "Jérôme"),
            ("dvorak", "Dvořák"),
            ("ozbay", "Özbay"),
            ("nguyen duc", "Nguyễn Đức"),
            ("istanbul isik", "İstanbul Işık"),
            ("strasse STRASSE", "Straße STRAẞE"),
            ("lodz", "Łódź"),
            ("soren kjaer", "Søren Kjær"),
            ("oeuvre", "Œuvre"),
            ("thordur", "Þórður"),
            ("Bra\u{15f}ov", "Bra\u{219}ov"),
            ("ΟΔΟΣ", "οδός"),
            ("м'ясо", "м\u{2bc}ясо"),
            ("елка", "Ёлка"),
            ("замок", "за\u{301}мок"),
            ("שלום", "שָׁלוֹם"),
            ("محمد", "مُحَمَّـد"),
            ("احمد", "أحمد"),
            ("عل\u{64a}", "عل\u{6cc}"),
        ] {
            assert_same(plain, accented, true);
        }
        assert!(!TextMatch::new("jerome", Accents::Significant).push("Jérôme"));
    }

    #[test]
    fn distinct_letters_of_other_scripts_stay_distinct() {
        for (one, other) in [
            ("かき", "かぎ"),
            ("ハンダ", "パンダ"),
            ("ば", "ぱ"),
            ("мои", "мой"),
            ("иод", "йод"),
            ("киів", "Київ"),
            ("사과", "사관"),
            ("कल", "कुल"),
            ("ปา", "ป่า"),
        ] {
            assert_same(one, other, false);
        }
    }

    #[test]
    fn match_does_not_span_a_restart() {
        let mut search = TextMatch::new("ab", Accents::Significant);
        search.push("a");
        search.restart();
        assert!(!search.push("b"));
        assert!(search.push("ab"));
    }

    proptest! {
        #[test]
        fn folding_in_blocks_equals_folding_each_letter(text in "([\\x00-\\x7f]{0,200}[ \t\u{a0}\u{ad}É]{0,3}){0,4}") {
            let mut expected = String::new();
            fold_letters(&text, &mut false, &mut expected);
            prop_assert_eq!(fold(&text), expected);
        }

        #[test]
        fn key_is_found_across_long_pieces(key in "[ab]{1,12}", text in "[ab]{0,400}", cut in 1_usize..200) {
            let mut search = TextMatch::new(&key, Accents::Significant);
            for piece in text.as_bytes().chunks(cut) {
                search.push(std::str::from_utf8(piece).unwrap());
            }
            prop_assert_eq!(search.is_found(), text.contains(key.as_str()));
        }

        #[test]
        fn key_matches_iff_text_contains_it(key in "[abA ]{1,6}", text in "[abB \n\u{ad}]{0,40}", cut in 1_usize..8) {
            let mut search = TextMatch::new(&key, Accents::Significant);
            for piece in text.chars().collect::<Vec<_>>().chunks(cut) {
                search.push(&String::from_iter(piece));
            }
            prop_assert_eq!(search.is_found(), fold(&text).contains(&fold(&key)));
        }

        #[test]
        fn streamed_search_without_accents_equals_that_of_the_whole_text(
            key in "[eéийかが \u{301}\u{306}]{1,4}",
            text in "[eÉиЙかが \u{ad}\u{301}\u{306}\u{3099}]{0,24}",
            cut in 1_usize..8,
        ) {
            let mut search = TextMatch::new(&key, Accents::Ignored);
            for piece in text.chars().collect::<Vec<_>>().chunks(cut) {
                search.push(&String::from_iter(piece));
            }
            let found = find_folded(fold_ignoring_accents(&text).as_bytes(), &fold_ignoring_accents(&key));
            prop_assert_eq!(search.is_found(), found.is_some());
        }
    }
}
