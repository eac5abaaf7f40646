//! Marks search terms in the subject and the preview of a SearchSnippet (RFC 8621 5).

use mail_message::{Accents, Folder, find_folded, fold_ignoring_accents};
use unicode_normalization::char::is_combining_mark;

const OPEN: &str = "<mark>";
const CLOSE: &str = "</mark>";

/// Returns `text` as HTML, with each match of `terms` in a `mark` element, or `None` if nothing matches. Text is compared after
/// [`fold_ignoring_accents`]. With `bytes_max`, the result is one line around the first match, of at most that many bytes.
#[must_use]
pub fn highlight(text: &str, terms: &[String], bytes_max: Option<usize>) -> Option<String> {
    let is_matched = matched_bytes(&fold_ignoring_accents(text), terms)?;
    let letters = || marked_letters(text, &is_matched);
    let Some(bytes_max) = bytes_max else {
        return Some(to_html(
            letters().map(|(_, letter, is_marked)| (letter, is_marked)),
            usize::MAX,
        ));
    };
    let (first_match, ..) = letters().find(|(.., is_marked)| *is_marked)?;
    let start = context_start(text.get(..first_match)?, bytes_max / 4);
    let mut is_after_space = true;
    let line = letters()
        .skip_while(|(offset, ..)| *offset < start)
        .filter_map(|(_, letter, is_marked)| {
            let is_space = letter.is_whitespace();
            let is_repeated = std::mem::replace(&mut is_after_space, is_space) && is_space;
            (!is_repeated).then_some((if is_space { ' ' } else { letter }, is_marked))
        });
    let mut html = to_html(line, bytes_max);
    html.truncate(html.trim_end().len());
    Some(html)
}

/// For each byte of `folded`, whether it is part of a match. `None` if none is.
fn matched_bytes(folded: &str, terms: &[String]) -> Option<Vec<bool>> {
    let mut is_matched = Vec::new();
    for term in terms {
        let term = fold_ignoring_accents(term);
        let term = term.trim();
        if term.is_empty() {
            continue;
        }
        let mut end = 0;
        while let Some(offset) = find_folded(&folded.as_bytes()[end..], term) {
            end += offset + term.len();
            is_matched.resize(folded.len(), false);
            is_matched.get_mut(end - term.len()..end)?.fill(true);
        }
    }
    (!is_matched.is_empty()).then_some(is_matched)
}

/// Each character of `text` with its offset, and whether its folded form is part of a match.
fn marked_letters<'a>(text: &'a str, is_matched: &'a [bool]) -> impl Iterator<Item = (usize, char, bool)> + 'a {
    let (mut position, mut folder, mut is_marked) = (0, Folder::new(Accents::Ignored), false);
    text.char_indices().map(move |(offset, letter)| {
        let folded_len = folder.push(letter.encode_utf8(&mut [0; 4])).len();
        // A character that folding removes is marked only within a match. An accent stays with its letter.
        if folded_len == 0 {
            is_marked &= is_combining_mark(letter) || is_matched.get(position) == Some(&true);
        } else {
            let is_in_match = is_matched
                .get(position..position + folded_len)
                .is_some_and(|bytes| bytes.contains(&true));
            is_marked = is_in_match || (is_marked && is_combining_mark(letter));
        }
        position += folded_len;
        (offset, letter, is_marked)
    })
}

/// The offset in `before` from which its rest takes at most `bytes_max` bytes of HTML. It prefers the start of a word.
fn context_start(before: &str, bytes_max: usize) -> usize {
    let (mut bytes, mut start, mut word_start) = (0, before.len(), None);
    for (offset, letter) in before.char_indices().rev() {
        if letter.is_whitespace() {
            word_start = Some(start);
        }
        bytes += entity(letter).map_or(letter.len_utf8(), str::len);
        if bytes > bytes_max {
            return word_start.unwrap_or(start);
        }
        start = offset;
    }
    start
}

/// Writes as many characters as fit into `bytes_max` with their entities and tags.
fn to_html(letters: impl Iterator<Item = (char, bool)>, bytes_max: usize) -> String {
    let mut html = String::new();
    let mut is_open = false;
    for (letter, is_marked) in letters {
        let mut buffer = [0; 4];
        let escaped = entity(letter).unwrap_or_else(|| letter.encode_utf8(&mut buffer));
        let tag = match (is_open, is_marked) {
            (false, true) => OPEN,
            (true, false) => CLOSE,
            _ => "",
        };
        let reserved = if is_marked { CLOSE.len() } else { 0 };
        if html.len() + tag.len() + escaped.len() + reserved > bytes_max {
            break;
        }
        html.push_str(tag);
        html.push_str(escaped);
        is_open = is_marked;
    }
    if is_open {
        html.push_str(CLOSE);
    }
    html
}

fn entity(letter: char) -> Option<&'static str> {
    match letter {
        '&' => Some("&amp;"),
        '<' => Some("&lt;"),
        '>' => Some("&gt;"),
        _ => None,
    }
}
