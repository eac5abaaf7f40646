//! Case-insensitive substring search over streamed text.
//!
//! Invariants: matches do not depend on how the text is chunked. Besides the key, the state is one number and one flag. Each byte
//! of text costs amortized constant time (Knuth-Morris-Pratt). Characters are compared after [`fold`].

use unicode_normalization::char::decompose_canonical;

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

fn fold_into(text: &str, is_after_space: &mut bool, out: &mut String) {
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
    /// For each prefix of the key, the length of its longest proper prefix that is also its suffix.
    borders: Vec<usize>,
    /// Bytes of the key that the text so far ends with.
    matched: usize,
    is_after_space: bool,
    found: bool,
    folded: String,
}

impl TextMatch {
    /// Creates a search for `key`. An empty key matches immediately.
    #[must_use]
    pub fn new(key: &str) -> Self {
        let key = fold(key).into_bytes();
        let borders = borders(&key);
        let found = key.is_empty();
        Self {
            key,
            borders,
            matched: 0,
            is_after_space: false,
            found,
            folded: String::new(),
        }
    }

    /// Consumes the next piece of text. Returns whether the key has been found.
    pub fn push(&mut self, text: &str) -> bool {
        if self.found {
            return true;
        }
        let mut folded = std::mem::take(&mut self.folded);
        folded.clear();
        fold_into(text, &mut self.is_after_space, &mut folded);
        for byte in folded.bytes() {
            while self.matched > 0 && self.key.get(self.matched) != Some(&byte) {
                self.matched = self.borders.get(self.matched - 1).copied().unwrap_or(0);
            }
            if self.key.get(self.matched) == Some(&byte) {
                self.matched += 1;
            }
            if self.matched == self.key.len() {
                self.found = true;
                break;
            }
        }
        self.folded = folded;
        self.found
    }

    /// Starts a new text. No match spans this point.
    pub fn restart(&mut self) {
        self.matched = 0;
        self.is_after_space = false;
    }

    /// Whether the key was found.
    #[must_use]
    pub fn is_found(&self) -> bool {
        self.found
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

    use super::*;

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
            assert!(TextMatch::new(key).push(&format!("x{text}y")), "{key} in {text}");
        }
        assert!(!TextMatch::new("a").push("b"));
    }

    #[test]
    fn match_does_not_span_a_restart() {
        let mut search = TextMatch::new("ab");
        search.push("a");
        search.restart();
        assert!(!search.push("b"));
        assert!(search.push("ab"));
    }

    proptest! {
        #[test]
        fn key_matches_iff_text_contains_it(key in "[abA ]{1,6}", text in "[abB \n\u{ad}]{0,40}", cut in 1_usize..8) {
            let mut search = TextMatch::new(&key);
            for piece in text.chars().collect::<Vec<_>>().chunks(cut) {
                search.push(&String::from_iter(piece));
            }
            prop_assert_eq!(search.is_found(), fold(&text).contains(&fold(&key)));
        }
    }
}
