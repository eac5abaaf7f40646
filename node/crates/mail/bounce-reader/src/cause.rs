//! Decides whether a failure is the fault of the address, and words its reason. Status codes are those of RFC 3463.

use mail_model::StatusCode;

use crate::Bounce;
use crate::limits::REASON_BYTES_MAX;
use crate::phrases::{self, has_any};

/// Classifies a failure by its `Status` field, which may be empty, and by the text that explains it.
pub(crate) fn failure(status: &str, text: &str) -> Bounce {
    let codes = Vec::from_iter(status_codes(status).chain(status_codes(text)));
    let words = phrases::words(text);
    let is_bad_address = codes.iter().any(blames_address) || has_any(&words, phrases::BAD_ADDRESS);
    // Servers use the codes and words of a bad recipient for a bad sender too, so the sender is checked regardless.
    let is_rejected = codes.iter().any(blames_message)
        || has_any(&words, phrases::BAD_SENDER)
        || has_any(&words, phrases::OWN_FAILURE)
        || !is_bad_address && (has_any(&words, phrases::POLICY) || codes.iter().any(blames_system));
    let reason = reason(status, text);
    if is_rejected {
        Bounce::Rejected { reason }
    } else {
        Bounce::Failed { reason }
    }
}

/// Policy, content, size, and the sender's address.
fn blames_message(StatusCode(_, subject, detail): &StatusCode) -> bool {
    matches!((subject, detail), (6 | 7, _) | (2, 3) | (3, 4) | (1, 7 | 8))
}

/// A passing fault of a mail system, which says nothing about one address.
fn blames_system(StatusCode(class, subject, _): &StatusCode) -> bool {
    (*class, *subject) == (4, 3)
}

fn blames_address(StatusCode(_, subject, detail): &StatusCode) -> bool {
    matches!((subject, detail), (1, 1..=3 | 6 | 10) | (2, 2))
}

/// Takes whole runs of digits and dots, so that a piece of an IP address is no code.
fn status_codes(text: &str) -> impl Iterator<Item = StatusCode> {
    let runs = text.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '.');
    runs.filter_map(|run| {
        let mut numbers = run.trim_end_matches('.').split('.');
        let mut number = || numbers.next()?.parse::<u16>().ok();
        let (class, subject, detail) = (number()?, number()?, number()?);
        (matches!(class, 4 | 5) && subject <= 7 && numbers.next().is_none()).then_some(StatusCode(
            class as u8,
            subject,
            detail,
        ))
    })
}

/// The offset of the first SMTP reply code that reports an error.
pub(crate) fn reply_start(text: &str) -> Option<usize> {
    let is_reply = |bytes: &[u8]| {
        matches!(
            bytes,
            [
                b' ' | b'\t' | b'\n' | b'(' | b'[' | b'\'' | b'"',
                b'4' | b'5',
                b'0'..=b'7',
                b'0'..=b'9',
                b' ' | b'-' | b':'
            ]
        )
    };
    // The added space lets a code at the very start match, and makes the window's offset that of the code.
    format!(" {text}").as_bytes().windows(5).position(is_reply)
}

/// Prefers the reply of the remote server, then a line that names the cause.
fn reason(status: &str, text: &str) -> String {
    let line_with = |table| text.lines().find(|line| has_any(&phrases::words(line), table));
    let reply = reply_start(text).and_then(|start| text.get(start..)?.split("\n\n").next());
    let tables = [phrases::BAD_ADDRESS, phrases::POLICY, phrases::FAILURE];
    let line = match reply {
        Some(reply) => one_line(reply),
        None => one_line(&format!(
            "{status} {}",
            tables.into_iter().find_map(line_with).unwrap_or(text)
        )),
    };
    if line.is_empty() {
        "delivery failed".to_owned()
    } else {
        line
    }
}

fn one_line(text: &str) -> String {
    let words = text.split(|letter: char| letter.is_whitespace() || letter.is_control());
    let line = Vec::from_iter(words.filter(|word| !word.is_empty())).join(" ");
    line[..line.floor_char_boundary(REASON_BYTES_MAX)].trim_end().to_owned()
}
