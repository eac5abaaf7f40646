//! The wildcards of `:matches` (RFC 5228 2.7.1). `?` is one octet, or with `i;unicode-casemap` one character. `*` matches as
//! little as possible (RFC 5229 3.2).

use std::ops::Range;

use super::folding::Folding;
use super::posix::push_literal;
use super::{Budget, OutOfSteps};

/// What a decomposition puts behind a letter: accents, the vowels and final consonants of Hangul, and the voicing marks of kana.
const MARKS: &str = r"\x{300}-\x{36f}\x{653}-\x{655}\x{93c}\x{1160}-\x{11ff}\x{3099}\x{309a}";

/// The runs between the stars of a pattern. `None` is a `?`.
#[derive(Debug)]
pub(crate) struct Glob(Vec<Vec<Option<u8>>>);

impl Glob {
    pub(super) fn new(pattern: &[u8]) -> Self {
        let (mut runs, mut run, mut bytes) = (Vec::new(), Vec::new(), pattern.iter().copied());
        while let Some(byte) = bytes.next() {
            match byte {
                b'*' => runs.push(std::mem::take(&mut run)),
                b'?' => run.push(None),
                b'\\' => run.push(bytes.next().or(Some(b'\\'))),
                _ => run.push(Some(byte)),
            }
        }
        runs.push(run);
        Self(runs)
    }

    /// The same pattern in the syntax of the regular expression engine, with or without a group for each wildcard.
    pub(super) fn expression(&self, folding: Folding, captures: bool) -> String {
        let open = if captures { "(" } else { "(?:" };
        let any = format!("{open}(?-u:.)*?)");
        let one = if folding.is_unicode() {
            format!("{open}[^{MARKS}][{MARKS}]*)")
        } else {
            format!("{open}.)")
        };
        let mut expression = "^".to_owned();
        for (index, run) in self.0.iter().enumerate() {
            expression.extend((index > 0).then_some(any.as_str()));
            for (index, text) in run.split(Option::is_none).enumerate() {
                expression.extend((index > 0).then_some(one.as_str()));
                // Only now, because a character can decompose into a wildcard.
                push_text(
                    &mut expression,
                    &Vec::from_iter(text.iter().flatten().copied()),
                    folding,
                );
            }
        }
        expression + "$"
    }

    /// If `value` matches, returns the whole value and then what each wildcard has matched.
    pub(super) fn captures(&self, value: &[u8], budget: &mut Budget) -> Result<Option<Vec<Range<usize>>>, OutOfSteps> {
        let (mut wildcards, mut end) = (Vec::new(), 0);
        for (index, run) in self.0.iter().enumerate() {
            let Some(last_start) = value.len().checked_sub(run.len()).filter(|last| *last >= end) else {
                return Ok(None);
            };
            // The first run is anchored at the start, and the last one at the end.
            let from = if index + 1 == self.0.len() { last_start } else { end };
            let to = if index == 0 { 0 } else { last_start };
            let Some(start) = find(run, value, from..to + 1, budget)? else {
                return Ok(None);
            };
            wildcards.extend((index > 0).then_some(end..start));
            let singles = (start..).zip(run).filter(|(_, byte)| byte.is_none());
            wildcards.extend(singles.map(|(at, _)| at..at + 1));
            end = start + run.len();
        }
        wildcards.insert(0, 0..value.len());
        Ok(Some(wildcards))
    }
}

/// Appends a regular expression that matches `text` in a folded value.
pub(super) fn push_text(out: &mut String, text: &[u8], folding: Folding) {
    if !folding.is_unicode() {
        text.iter().for_each(|byte| push_literal(out, char::from(*byte)));
        return;
    }
    for chunk in folding.apply(text).utf8_chunks() {
        chunk.valid().chars().for_each(|letter| push_literal(out, letter));
        for byte in chunk.invalid() {
            out.push_str("(?-u:");
            push_literal(out, char::from(*byte));
            out.push(')');
        }
    }
}

fn find(
    run: &[Option<u8>],
    value: &[u8],
    starts: Range<usize>,
    budget: &mut Budget,
) -> Result<Option<usize>, OutOfSteps> {
    for start in starts {
        let pairs = run.iter().zip(&value[start..]);
        let equal = pairs.take_while(|(wanted, byte)| wanted.is_none_or(|wanted| wanted == **byte));
        let equal = equal.count();
        budget.spend(equal + 2)?;
        if equal == run.len() {
            return Ok(Some(start));
        }
    }
    Ok(None)
}
