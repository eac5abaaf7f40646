//! The rules by which a search ignores accents. They apply to text that has passed [`crate::fold`].
//!
//! Only Latin, Greek, Cyrillic, Hebrew and Arabic letters have accents. The marks of other scripts, such as Indic vowel signs and
//! the Japanese dakuten, are significant. `webmail/src/text/fold.ts` has the same rules.
//!
//! Invariant: a mark is removed only after a letter, and a letter is replaced only by letters or an apostrophe. So no two words
//! are joined, and the search index can apply these rules to each word of its dictionaries.

use std::ops::RangeInclusive;

/// Incremented whenever these rules change. The search index then reads the files that it has without their filters.
pub const ACCENT_RULES_VERSION: u32 = 1;

/// Whether a search distinguishes letters by their accents.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Accents {
    /// `o` differs from `ö`, as IMAP requires (RFC 9051 6.4.4, RFC 5051).
    Significant,
    /// `o`, `ö` and `ø` are equal.
    Ignored,
}

/// Removes the accents of a folded text that arrives in chunks.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct AccentRemover {
    /// The last character that was not an accent.
    base: char,
}

impl AccentRemover {
    pub(crate) fn push(&mut self, folded: &str, out: &mut String) {
        let mut copied = 0;
        for (offset, letter) in folded.char_indices() {
            if let Some(replacement) = self.replacement(letter) {
                out.push_str(&folded[copied..offset]);
                out.push_str(replacement);
                copied = offset + letter.len_utf8();
            }
        }
        out.push_str(&folded[copied..]);
    }

    /// `None` if the next character stays as it is.
    #[inline]
    fn replacement(&mut self, letter: char) -> Option<&'static str> {
        if letter.is_ascii() {
            self.base = letter;
            None
        } else if is_accent(letter) {
            (takes_accents(self.base) && !forms_letter(self.base, letter)).then_some("")
        } else {
            self.base = letter;
            plain_letters(letter)
        }
    }
}

/// Removes the accents of a text that has passed [`crate::fold`].
#[must_use]
pub fn remove_accents(folded: &str) -> String {
    let mut out = String::with_capacity(folded.len());
    AccentRemover::default().push(folded, &mut out);
    out
}

/// Whether a character is removed after a letter that takes accents.
#[must_use]
pub fn is_accent(letter: char) -> bool {
    matches!(
        letter,
        // The combining marks of Latin, Greek and Cyrillic.
        '\u{300}'..='\u{36f}' | '\u{1ab0}'..='\u{1aff}' | '\u{1dc0}'..='\u{1dff}'
        // Hebrew points and cantillation marks.
        | '\u{591}'..='\u{5bd}' | '\u{5bf}' | '\u{5c1}' | '\u{5c2}' | '\u{5c4}' | '\u{5c5}' | '\u{5c7}'
        // The tatweel, which stretches an Arabic word, and the vowel marks and hamzas.
        | '\u{640}' | '\u{64b}'..='\u{65f}' | '\u{670}'
    )
}

fn takes_accents(letter: char) -> bool {
    matches!(letter, 'a'..='z' | '\u{df}'..='\u{77f}' | '\u{1d00}'..='\u{1fff}')
}

/// What people type for a letter that Unicode does not decompose.
fn plain_letters(letter: char) -> Option<&'static str> {
    Some(match letter {
        'æ' => "ae",
        'ɓ' => "b",
        'đ' | 'ð' | 'ɗ' | 'ɖ' => "d",
        'ħ' => "h",
        'ɨ' => "i",
        'ĳ' => "ij",
        'ƙ' => "k",
        'ł' | 'ŀ' => "l",
        'ŋ' => "n",
        'ø' => "o",
        'œ' => "oe",
        'ß' => "ss",
        'ŧ' => "t",
        'þ' => "th",
        'ʉ' => "u",
        // The apostrophes that count as letters, as in Ukrainian, Hawaiian and transliterated Arabic.
        '\u{2bb}' | '\u{2bc}' | '\u{2be}' | '\u{2bf}' => "'",
        // Alef with wasla, and the kaf and yeh of Persian keyboards.
        '\u{671}' => "\u{627}",
        '\u{6a9}' => "\u{643}",
        '\u{6cc}' => "\u{64a}",
        _ => return None,
    })
}

/// The characters that make another letter of `base` when they follow it.
fn letter_parts(base: char) -> Option<RangeInclusive<char>> {
    match base {
        // й and ў, ї, ѓ and ќ.
        'и' | 'у' => Some('\u{306}'..='\u{306}'),
        'і' => Some('\u{308}'..='\u{308}'),
        'г' | 'к' => Some('\u{301}'..='\u{301}'),
        // Dakuten and handakuten.
        'う' | 'か'..='と' | 'は'..='ほ' | 'ウ' | 'カ'..='ト' | 'ハ'..='ホ' => Some('\u{3099}'..='\u{309a}'),
        // The final consonant of a Hangul syllable follows its vowel.
        '\u{1161}'..='\u{1175}' => Some('\u{11a8}'..='\u{11c2}'),
        _ => None,
    }
}

/// Whether the two characters are one letter that differs from `base`, as й does from и. No match ends between them.
pub(crate) fn forms_letter(base: char, next: char) -> bool {
    letter_parts(base).is_some_and(|parts| parts.contains(&next))
}

/// Whether the next character could make another letter of the last one of a folded text.
#[must_use]
pub fn ends_in_partial_letter(folded: &str) -> bool {
    folded.chars().next_back().and_then(letter_parts).is_some()
}

/// The offset of the first match of `key` in `text`. Both are folded and without accents.
#[must_use]
pub fn find_folded(text: &[u8], key: &str) -> Option<usize> {
    let (last, mut from) = (key.chars().next_back().unwrap_or_default(), 0);
    loop {
        let start = from + memchr::memmem::find(&text[from..], key.as_bytes())?;
        let after = &text[start + key.len()..];
        let next = after[..after.len().min(size_of::<char>())].utf8_chunks().next();
        let next = next.and_then(|chunk| chunk.valid().chars().next());
        if !next.is_some_and(|next| forms_letter(last, next)) {
            return Some(start);
        }
        from = start + 1;
    }
}
