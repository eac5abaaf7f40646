//! Prepares what a sender has written for a page. It makes no markup: the templates escape everything.

use crate::limits::LIST_QUOTE_LINES_MAX;

/// Consecutive lines that are all quoted, or all not.
pub(super) struct Passage {
    pub(super) is_quote: bool,
    pub(super) is_folded: bool,
    pub(super) line_count: usize,
    pub(super) spans: Vec<Span>,
}

/// A part of a text.
pub struct Span {
    /// Its characters, not escaped.
    pub text: String,
    /// Whether the text is a URL with the scheme `http` or `https`.
    pub is_link: bool,
}

/// Removes control characters, those that override the direction of text, and those that XML forbids.
pub(super) fn clean(text: &str) -> String {
    let is_kept = |letter: &char| match *letter {
        '\n' | '\t' => true,
        '\u{200b}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}' => false,
        other => !other.is_control(),
    };
    text.chars().filter(is_kept).collect()
}

/// Replaces each word that looks like an address, also in a URL, with `placeholder` in brackets.
pub fn hide_addresses(text: &str, placeholder: &str) -> String {
    let is_in_word = |letter: char| letter.is_alphanumeric() || "@＠.%+-_'!#$*~".contains(letter);
    let mut shown = String::with_capacity(text.len());
    for piece in text.split_inclusive(|letter: char| !is_in_word(letter)) {
        let word = piece.trim_end_matches(|letter: char| !letter.is_alphanumeric());
        if is_address(word) {
            shown.extend(["[", placeholder, "]", &piece[word.len()..]]);
        } else {
            shown.push_str(piece);
        }
    }
    shown
}

/// A quoted local part is a word of its own, so a domain is enough. `@ann` is no address.
fn is_address(word: &str) -> bool {
    ["@", "＠", "%40"].into_iter().any(|sign| {
        let parts = word.rsplit_once(sign);
        parts.is_some_and(|(local, domain)| domain.contains('.') || (sign == "@" && !local.is_empty()))
    })
}

pub(super) fn passages(text: &str) -> Vec<Passage> {
    let is_quoted = |line: &str| line.trim_start().starts_with('>');
    let lines = Vec::from_iter(text.lines());
    let mut passages = Vec::new();
    for run in lines.chunk_by(|one, other| is_quoted(one) == is_quoted(other)) {
        let (joined, is_quote) = (run.join("\n"), is_quoted(run[0]));
        if !joined.trim().is_empty() {
            passages.push(Passage {
                is_quote,
                is_folded: is_quote && run.len() > LIST_QUOTE_LINES_MAX,
                line_count: run.len(),
                spans: spans(joined.trim_matches('\n')),
            });
        }
    }
    passages
}

/// Splits `text` into web URLs and the text between them.
pub fn spans(text: &str) -> Vec<Span> {
    let span = |text: &str, is_link| Span {
        text: text.to_owned(),
        is_link,
    };
    let (mut spans, mut done) = (Vec::new(), 0);
    for (start, _) in text.match_indices("http") {
        if start >= done
            && let Some(url) = url_at(&text[start..])
        {
            spans.extend([span(&text[done..start], false), span(url, true)]);
            done = start + url.len();
        }
    }
    spans.push(span(&text[done..], false));
    spans
}

/// The URL with which `text` begins, without the punctuation of the sentence around it.
fn url_at(text: &str) -> Option<&str> {
    let rest = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://"))?;
    if !rest.starts_with(char::is_alphanumeric) {
        return None;
    }
    let is_in_url = |letter: char| letter.is_alphanumeric() || "-._~:/?#@!$&'()*+,;=%".contains(letter);
    let url = &text[..text.find(|letter: char| !is_in_url(letter)).unwrap_or(text.len())];
    let has_bracket = url.contains('(');
    Some(url.trim_end_matches(|letter: char| ".,;:!?'*".contains(letter) || (letter == ')' && !has_bracket)))
}
