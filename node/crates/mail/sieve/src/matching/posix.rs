//! Translates a POSIX extended regular expression into the syntax of the engine. The classes `\w`, `\d`, `\s` and word boundaries
//! work too.
//!
//! The unit of an expression is an octet, or with `i;unicode-casemap` a character. Here both are a `char`.

use std::fmt::Write;

use super::folding::upper_case;
use super::{Comparator, Method};
use crate::limits::CASED_RANGE_CHARACTERS_MAX;
use crate::octets;

pub(super) struct Translation {
    pub(super) expression: String,
    /// For each group of `expression`, from 0: the group that it refers to, if it stands for a back reference.
    pub(super) references: Vec<Option<usize>>,
    /// The groups that are not closed yet.
    open_groups: Vec<usize>,
    is_unicode: bool,
    is_legacy: bool,
}

/// Appends a pattern that matches this unit.
pub(super) fn push_literal(out: &mut String, unit: char) {
    // Writing to a string cannot fail.
    match u32::from(unit) {
        _ if unit.is_ascii_alphanumeric() => out.push(unit),
        code @ ..=0xff => write!(out, "\\x{code:02x}").unwrap_or_default(),
        code => write!(out, "\\x{{{code:x}}}").unwrap_or_default(),
    }
}

impl Translation {
    pub(super) fn of(pattern: &[u8], method: Method) -> Result<Self, &'static str> {
        let mut this = Self {
            expression: String::new(),
            references: vec![None],
            open_groups: Vec::new(),
            is_unicode: method.comparator == Comparator::UnicodeCasemap,
            is_legacy: method.is_legacy,
        };
        let units: Vec<char> = if this.is_unicode {
            octets::text(pattern).chars().collect()
        } else {
            pattern.iter().copied().map(char::from).collect()
        };
        let mut rest = &units[..];
        while let Some((first, after)) = rest.split_first() {
            rest = this.token(*first, after)?;
        }
        Ok(this)
    }

    pub(super) fn has_back_references(&self) -> bool {
        self.references.iter().any(Option::is_some)
    }

    /// Translates the token that begins with `first`, and returns what follows it.
    fn token<'p>(&mut self, first: char, after: &'p [char]) -> Result<&'p [char], &'static str> {
        match (first, after) {
            ('\\', []) => return Err("it ends with a backslash"),
            ('\\', [next, after @ ..]) => return self.escape(*next).map(|()| after),
            ('[', _) => return self.bracket(after),
            ('(', ['?', ..]) => return Err("(? is not part of POSIX expressions"),
            ('(', _) => {
                self.open_groups.push(self.references.len());
                self.references.push(None);
                self.expression.push('(');
            }
            (')', _) => {
                if self.open_groups.pop().is_some() || self.is_legacy {
                    self.expression.push(')')
                } else {
                    self.literal(')')
                }
            }
            ('{', [',', ..]) => self.expression.push_str("{0"),
            ('{', ['0'..='9', ..]) => self.expression.push('{'),
            // POSIX has no lazy repetition: in `a+?`, the question mark makes `a+` optional.
            ('*' | '+' | '?' | '}', ['?', after @ ..]) if !self.is_legacy => {
                self.expression.push(first);
                self.expression.push_str("{0,1}");
                return Ok(after);
            }
            ('{' | ']' | '\u{80}'.. | 'a'..='z', _) => self.literal(first),
            _ => self.expression.push(first),
        }
        Ok(after)
    }

    fn literal(&mut self, unit: char) {
        let unit = if self.is_unicode { upper_case(unit) } else { unit };
        push_literal(&mut self.expression, unit);
    }

    fn escape(&mut self, unit: char) -> Result<(), &'static str> {
        match unit {
            '1'..='9' if self.is_legacy => return Err("back references are not supported"),
            '1'..='9' => {
                let mut groups = (0..self.references.len()).filter(|group| self.references[*group].is_none());
                let group = groups.nth(unit as usize - '0' as usize);
                let closed = group.filter(|group| !self.open_groups.contains(group));
                let closed = closed.ok_or("a back reference must follow its group")?;
                self.references.push(Some(closed));
                self.expression.push_str("(0)");
            }
            'w' | 'W' | 'd' | 'D' | 's' | 'S' | 'b' | 'B' | '<' | '>' => {
                if self.is_unicode {
                    self.expression.push_str(&unicode_escape(unit))
                } else {
                    self.expression.extend(['\\', unit])
                }
            }
            _ => self.literal(unit),
        }
        Ok(())
    }

    /// Translates a bracket expression after its `[`, and returns what follows it. A backslash has no meaning here.
    fn bracket<'p>(&mut self, mut rest: &'p [char]) -> Result<&'p [char], &'static str> {
        self.expression.push('[');
        if let ['^', after @ ..] = rest {
            self.expression.push('^');
            rest = after;
        }
        let mut is_first = true;
        loop {
            rest = match rest {
                [']', after @ ..] if !is_first => {
                    self.expression.push(']');
                    return Ok(after);
                }
                ['[', ':', after @ ..] => self.class(after)?,
                _ => match self.element(rest)? {
                    (from, ['-', after @ ..]) if after.first().is_some_and(|next| *next != ']') => {
                        let (to, after) = self.element(after)?;
                        self.range(from, to);
                        after
                    }
                    (unit, after) => {
                        self.literal(unit);
                        after
                    }
                },
            };
            is_first = false;
        }
    }

    /// Takes one unit of a bracket expression. `[.a.]` and `[=a=]` stand for `a`.
    fn element<'p>(&self, rest: &'p [char]) -> Result<(char, &'p [char]), &'static str> {
        match rest {
            [] => Err("a [ is not closed"),
            ['[', open @ ('.' | '='), unit, close, ']', after @ ..] if open == close && !self.is_legacy => {
                Ok((*unit, after))
            }
            ['[', '.' | '=', ..] => Err("collating elements are not supported"),
            [unit, after @ ..] => Ok((*unit, after)),
        }
    }

    /// Translates a class after its `[:`, and returns what follows it.
    fn class<'p>(&mut self, rest: &'p [char]) -> Result<&'p [char], &'static str> {
        let len = rest.windows(2).position(|pair| pair == [':', ']']);
        let len = len.ok_or("a [: is not closed")?;
        let mut classes = "alnum alpha blank cntrl digit graph lower print punct space upper xdigit".split(' ');
        let class = classes.find(|class| class.chars().eq(rest[..len].iter().copied()));
        let class = class.ok_or("unknown character class")?;
        self.expression.extend(["[:", class, ":]"]);
        if self.is_unicode && ["alnum", "alpha", "graph", "lower", "print", "upper"].contains(&class) {
            self.expression.push_str(LETTERS);
        }
        Ok(&rest[len + 2..])
    }

    fn range(&mut self, from: char, to: char) {
        push_literal(&mut self.expression, from);
        self.expression.push('-');
        push_literal(&mut self.expression, to);
        if self.is_unicode {
            let letters = (from..=to).take(CASED_RANGE_CHARACTERS_MAX);
            for letter in letters.filter(|letter| upper_case(*letter) != *letter) {
                self.literal(letter);
            }
        }
    }
}

/// What counts as a letter in a folded text. The engine is built without Unicode's tables, so these are all blocks but those of
/// punctuation and symbols.
const LETTERS: &str = r"A-Z\xc0-\xd6\xd8-\xf6\xf8-\x{1fff}\x{2c00}-\x{2dff}\x{3040}-\x{d7ff}";

/// A class or a word boundary, for an expression whose units are characters. Word boundaries know only ASCII letters.
fn unicode_escape(name: char) -> String {
    let negation = if name.is_ascii_uppercase() { "^" } else { "" };
    match name.to_ascii_lowercase() {
        'w' => format!("[{negation}0-9_{LETTERS}]"),
        'd' => format!("[{negation}0-9]"),
        's' => format!("[{negation}[:space:]]"),
        _ => format!(r"(?-u:\{name})"),
    }
}
