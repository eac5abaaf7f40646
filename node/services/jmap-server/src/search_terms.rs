//! The words and phrases of a text condition in a query for cards or events.

use jmap_wire::MethodError;
use mail_message::fold_ignoring_accents;
use mail_message::limits::SEARCH_KEY_BYTES_MAX;

use crate::limits::JMAP_CARD_TERMS_MAX;

/// The folded terms of one condition. `count` is the number of terms that the whole filter has so far.
pub(crate) fn parse(text: &str, count: &mut usize) -> Result<Vec<String>, MethodError> {
    let terms = terms(text);
    *count += terms.len();
    if *count > JMAP_CARD_TERMS_MAX {
        let description = format!("a filter has at most {JMAP_CARD_TERMS_MAX} words and phrases");
        return Err(MethodError::new("unsupportedFilter", description));
    }
    if terms.iter().any(|term| term.len() > SEARCH_KEY_BYTES_MAX) {
        let description = format!("a word or phrase has at most {SEARCH_KEY_BYTES_MAX} octets");
        return Err(MethodError::new("unsupportedFilter", description));
    }
    Ok(terms)
}

/// The words and the quoted phrases of a text, folded. It stops once it has exceeded the limit.
fn terms(text: &str) -> Vec<String> {
    let (mut terms, mut rest) = (Vec::new(), text.trim_start());
    while !rest.is_empty() && terms.len() <= JMAP_CARD_TERMS_MAX {
        let (word, after_word) = rest.split_once(char::is_whitespace).unwrap_or((rest, ""));
        let (term, after) = phrase(rest).unwrap_or((word.to_owned(), after_word));
        terms.push(fold_ignoring_accents(&term));
        rest = after.trim_start();
    }
    terms
}

/// The phrase at the start of `text`, and what follows it. An unmatched quotation mark does not begin one.
fn phrase(text: &str) -> Option<(String, &str)> {
    let (mut letters, mut phrase) = (text.chars(), String::new());
    let quote = letters.next().filter(|letter| matches!(letter, '"' | '\''))?;
    loop {
        match letters.next()? {
            '\\' => phrase.push(letters.next()?),
            letter if letter == quote => return Some((phrase, letters.as_str())),
            letter => phrase.push(letter),
        }
    }
}
