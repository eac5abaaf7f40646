//! Parses a subscribed list in the formats that people and programs write: one address, domain or network per line, possibly with
//! comments and further columns.
//!
//! Invariant: an ambiguous line is skipped and counted, never guessed.

use std::io;

use cluster_config::text::{self, trimmed};
use cluster_directory::RuleEffect;

use super::Pattern;
use super::breadth::{TooBroad, check_combined_networks, check_pattern};
use super::limits::LIST_QUOTE_CHARS_MAX;
use super::pattern::InvalidPattern;
use super::table::{Entry, Table};

/// The parsed content of a list file.
#[derive(Debug, Default)]
pub(super) struct Entries {
    pub(super) table: Table,
    /// A text that says how many lines were skipped, and why the first of them was skipped.
    pub(super) skipped: Option<String>,
}

/// Why no entry of a file is used.
#[derive(Debug, thiserror::Error)]
pub(super) enum ListParseError {
    #[error(transparent)]
    NotText(#[from] io::Error),
    #[error("it is no list: {0}")]
    NotAList(String),
    #[error(transparent)]
    TooBroad(#[from] TooBroad),
}

/// Parses a list file. Blocks for a moment, because a list may have several hundred thousand lines.
pub(super) fn read(bytes: &[u8], effect: RuleEffect) -> Result<Entries, ListParseError> {
    // Only UTF-16 text has zero bytes. For other text, lossy decoding makes a comment in a legacy charset harmless, because no
    // pattern contains the replacement character.
    let text = if bytes.contains(&0) {
        text::read(bytes)?
    } else {
        text::read(String::from_utf8_lossy(bytes).as_bytes())?
    };
    let (mut patterns, mut invalid_count, mut first_invalid) = (Vec::new(), 0, None);
    for (line, number) in text.lines().zip(1..) {
        match parse_line(line, effect) {
            Ok(pattern) => patterns.extend(pattern),
            // Ignore a title line or a line of column names.
            Err(_) if patterns.is_empty() && !line.contains(['.', '@', ':', '<', '*']) => {}
            Err(reason) => {
                invalid_count += 1;
                first_invalid
                    .get_or_insert_with(|| (number, String::from_iter(reason.chars().take(LIST_QUOTE_CHARS_MAX))));
            }
        }
    }
    let skipped = first_invalid.map(|(number, reason)| match invalid_count {
        1 => format!("line {number} is left out: {reason}"),
        _ => format!("{invalid_count} lines are left out, first line {number}: {reason}"),
    });
    if invalid_count > patterns.len() {
        return Err(ListParseError::NotAList(skipped.unwrap_or_default()));
    }
    check_combined_networks(patterns.iter())?;
    let (mut table, expires_ms) = (Table::default(), None);
    for pattern in patterns {
        check_pattern(&pattern, effect, &[])?;
        table.insert(pattern, Entry { effect, expires_ms });
    }
    Ok(Entries { table, skipped })
}

/// Parses one line. Returns `None` if the line is empty or only a comment.
fn parse_line(line: &str, effect: RuleEffect) -> Result<Option<Pattern>, String> {
    // A JSON key ends with these characters.
    let line = without_comment(trimmed(line)).replace("\":", ",");
    // Each word is paired with whether it may be an entry, that is, whether it is first in its column or in angle brackets.
    let mut words = Vec::new();
    for column in line.split([',', ';', '\t', '|']) {
        let column_words = column
            .split_whitespace()
            .map(|word| trimmed(word).trim_matches(is_quote));
        let column_words = column_words.filter(|word| !matches!(*word, "" | "-" | "•"));
        words.extend(
            column_words
                .enumerate()
                .map(|(position, word)| (position == 0 || word.starts_with('<'), word)),
        );
    }
    // A hosts file maps each name to one of these addresses.
    if let [(_, "0.0.0.0" | "127.0.0.1"), (_, name), ..] = words[..]
        && !line.contains([',', ';', '|'])
        && matches!(Pattern::parse_word(name), Ok(Pattern::Domain(_)))
    {
        words.remove(0);
        words[0].0 = true;
    }
    // A word such as "allow" may also occur in free text, where it is not a verdict.
    let is_verdict = |is_first: bool, word: &str| is_first || words.len() == 2 || !word.contains(char::is_lowercase);
    let mut verdicts = words.iter().filter(|(is_first, word)| is_verdict(*is_first, word));
    if let Some((_, word)) = verdicts.find(|(_, word)| contradicts(word, effect)) {
        return Err(format!("it says {word}, which is not what this list does"));
    }
    let parse_word = |(is_first, word): &(bool, &str)| Some((*is_first, Pattern::parse_word(word).ok()?));
    let mut patterns = words.iter().filter_map(parse_word);
    match (patterns.next(), patterns.next(), words.first()) {
        (_, _, None) => Ok(None),
        (Some((true, pattern)), None, _) => Ok(Some(pattern)),
        (Some(_), Some(_), _) => Err("it names more than one sender: give each a line".to_owned()),
        (_, _, Some((_, first))) => {
            let error = Pattern::parse_word(first).err();
            Err(error.unwrap_or_else(|| InvalidPattern::Other(line.clone())).to_string())
        }
    }
}

/// Strips a comment. A comment starts at the beginning of a line or after whitespace.
fn without_comment(line: &str) -> &str {
    let begins_comment = |offset: &usize| {
        let (before, rest) = line.split_at(*offset);
        // A row of a spreadsheet may begin with an empty cell.
        let is_row = before.is_empty() && rest.starts_with(';') && rest[1..].contains(';') && !rest.starts_with("; ");
        let is_word_start = before.is_empty() || before.ends_with(char::is_whitespace);
        is_word_start && !is_row && (rest.starts_with(['#', ';', '!']) || rest.starts_with("//"))
    };
    let start = line.char_indices().map(|(offset, _)| offset).find(begins_comment);
    &line[..start.unwrap_or(line.len())]
}

fn is_quote(character: char) -> bool {
    matches!(
        character,
        '"' | '\'' | '`' | '\u{2018}'..='\u{201f}' | '{' | '}' | '[' | ']'
    )
}

/// Whether a word means the opposite of `effect`, as in a Postfix access table that has both allow and deny entries.
fn contradicts(word: &str, effect: RuleEffect) -> bool {
    let opposites: &[&str] = match effect {
        RuleEffect::Allow => &["reject", "deny", "block", "discard", "defer", "dunno"],
        RuleEffect::Junk | RuleEffect::Deny => &["ok", "permit", "allow", "accept", "dunno"],
    };
    opposites.iter().any(|opposite| word.eq_ignore_ascii_case(opposite))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn denied(line: &str) -> Result<String, String> {
        parse_line(line, RuleEffect::Deny).map(|found| found.map(|pattern| pattern.to_string()).unwrap_or_default())
    }

    #[test]
    fn an_entry_is_found_among_comments_and_columns() {
        for line in [
            "\u{a0} Spam.Example. ",
            "spam.example # as other.example",
            "spam.example ; SBL1",
            "spam.example;01.02.2026;\"no, thanks\"",
            "7,\"spam.example\",1.5",
            ";spam.example;",
            "- “spam.example”",
            "0.0.0.0\tspam.example",
            "spam.example REJECT we accept no spam",
            r#"{"name":"spam.example","id":"SBL1"}"#,
        ] {
            assert_eq!(denied(line).as_deref(), Ok("spam.example"), "{line}");
        }
        assert_eq!(denied("Eve Doe <eve@spam.example>").as_deref(), Ok("eve@spam.example"));
        for line in [
            "",
            ";;",
            "# a.example",
            "; (c) a.example; all rights",
            "// a.example",
            "! a.example",
        ] {
            assert_eq!(denied(line).as_deref(), Ok(""), "{line}");
        }
    }

    #[test]
    fn ambiguous_line_is_skipped() {
        for line in [
            "good.example OK",
            "a.example, b.example",
            "192.0.2.1 - 192.0.2.9",
            "List of example.org",
            "*",
        ] {
            assert!(denied(line).is_err(), "{line}");
        }
    }

    #[test]
    fn a_file_is_read_in_any_encoding_or_not_at_all() {
        let text = "\u{feff}Sender;Note\r\na.example;x\r\n192.0.2.7/24\r\nA.example\r\nb.example";
        let utf16 = Vec::from_iter(text.encode_utf16().flat_map(u16::to_le_bytes));
        for bytes in [
            text.as_bytes(),
            &utf16,
            b"# f\xfcr uns\ra.example\rb\xfc.example\rb.example\r\x1a",
        ] {
            let Entries { table, skipped } = read(bytes, RuleEffect::Deny).unwrap();
            assert!(table.len() == 2 && skipped.unwrap().starts_with("line 3 is left out"));
        }
        for (text, expected_error) in [
            ("<html>\n<title>Moved</title>\nexample.org\n</html>", "no list"),
            ("a.example\n0.0.0.0/1\n128.0.0.0/1", "too much of IPv4"),
            ("a.example\n.com", "nearly everybody"),
        ] {
            assert!(
                read(text.as_bytes(), RuleEffect::Allow)
                    .unwrap_err()
                    .to_string()
                    .contains(expected_error),
                "{text}"
            );
        }
    }
}
