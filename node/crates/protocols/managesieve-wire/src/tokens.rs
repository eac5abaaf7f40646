//! Splits the lines of a command into atoms and strings (RFC 5804 4).

use crate::limits::WORDS_MAX;

pub(crate) enum Word {
    /// A command name or a number.
    Atom(String),
    String(Vec<u8>),
}

/// A command that is being read. A literal spreads it over several lines.
#[derive(Default)]
pub(crate) struct Words {
    pub(crate) words: Vec<Word>,
    /// Its size so far, including announced literals.
    pub(crate) bytes: usize,
    /// The first syntax error. The command is still read to its end, so that no line of a literal counts as a command.
    pub(crate) error: Option<&'static str>,
}

impl Words {
    /// Adds a line. Returns the size of the literal that it announces, if any.
    pub(crate) fn push_line(&mut self, line: &[u8]) -> Option<usize> {
        let (mut rest, literal) = split_literal(line);
        self.bytes = self
            .bytes
            .saturating_add(line.len())
            .saturating_add(literal.unwrap_or(0));
        while let [first, after @ ..] = rest.trim_ascii_start() {
            let word = match first {
                b'"' => quoted(after),
                _ => atom(rest.trim_ascii_start()),
            };
            match word {
                Ok((word, after)) => {
                    self.push(word);
                    rest = after;
                }
                Err(error) => {
                    self.error.get_or_insert(error);
                    break;
                }
            }
        }
        literal
    }

    /// Further words are dropped. The command is then invalid anyway.
    pub(crate) fn push(&mut self, word: Word) {
        self.words.extend((self.words.len() < WORDS_MAX).then_some(word));
    }
}

/// Splits `{N+}` or `{N}` off the end of a line. A client waits for no reply in either form.
fn split_literal(line: &[u8]) -> (&[u8], Option<usize>) {
    let literal = || {
        let inner = line.strip_suffix(b"}")?;
        let inner = inner.strip_suffix(b"+").unwrap_or(inner);
        let (before, digits) = inner.split_at(inner.iter().rposition(|byte| !byte.is_ascii_digit())? + 1);
        let size = std::str::from_utf8(digits).ok().filter(|digits| !digits.is_empty())?;
        Some((before.strip_suffix(b"{")?, Some(size.parse().unwrap_or(usize::MAX))))
    };
    literal().unwrap_or((line, None))
}

fn atom(text: &[u8]) -> Result<(Word, &[u8]), &'static str> {
    match text.split_at(text.iter().take_while(|byte| byte.is_ascii_alphanumeric()).count()) {
        ([], _) => Err("a string must stand in double quotes"),
        (atom, rest) => Ok((Word::Atom(String::from_utf8_lossy(atom).to_ascii_uppercase()), rest)),
    }
}

fn quoted(mut rest: &[u8]) -> Result<(Word, &[u8]), &'static str> {
    let mut text = Vec::new();
    loop {
        rest = match rest {
            [b'"', after @ ..] => return Ok((Word::String(text), after)),
            [b'\\', byte @ (b'"' | b'\\'), after @ ..] | [byte @ (..=b'[' | b']'..), after @ ..] => {
                text.push(*byte);
                after
            }
            [b'\\', ..] => return Err("a backslash in a string must be doubled"),
            [] => return Err("a string has no closing quote"),
        }
    }
}
