//! Compares values with keys: match types and comparators (RFC 5228 2.7).

mod backtrack;
mod comparator;
mod folding;
mod glob;
mod posix;
mod regex;
mod stream;

use std::ops::Range;

use self::backtrack::Backtracker;
pub(crate) use self::comparator::{Comparator, Relation};
use self::folding::Folding;
use self::glob::Glob;
use self::regex::Expression;
pub(crate) use self::stream::{BodyMatcher, BodyPattern, Search};
use crate::template::Template;

/// The steps that a run has left.
#[derive(Debug)]
pub(crate) struct Budget(pub(crate) u64);

#[derive(Debug)]
pub(crate) struct OutOfSteps;

impl Budget {
    pub(crate) fn spend(&mut self, steps: usize) -> Result<(), OutOfSteps> {
        self.0 = self.0.checked_sub(steps as u64).ok_or(OutOfSteps)?;
        Ok(())
    }
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum MatchType {
    Contains,
    Matches,
    Regex,
    /// `:value`, and `:is`.
    Value(Relation),
    Count(Relation),
}

/// How a test compares.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Method {
    pub(crate) match_type: MatchType,
    pub(crate) comparator: Comparator,
    /// Whether the script has the [legacy language](crate::Language::LEGACY), whose regular expressions are not fully POSIX.
    pub(crate) is_legacy: bool,
    /// Whether the script can read what a match has captured.
    pub(crate) sets_variables: bool,
}

/// The method and the keys of a test.
#[derive(Debug)]
pub(crate) struct Matcher {
    pub(crate) method: Method,
    pub(crate) keys: Vec<Key>,
}

#[derive(Debug)]
pub(crate) enum Key {
    Constant(Pattern),
    /// Has variables, so each run compiles it.
    Variable(Template),
}

/// A compiled key.
#[derive(Debug)]
pub(crate) enum Pattern {
    Substring(Vec<u8>),
    Glob(Glob),
    Regex(Box<Expression>),
    Backtracking(Box<Backtracker>),
    Ordered(Vec<u8>, Relation),
}

/// The ranges of a value that become the match variables. Empty if the match type sets none.
pub(crate) type Captures = Vec<Range<usize>>;

impl Method {
    fn folding(self) -> Folding {
        match (self.comparator, self.match_type) {
            (Comparator::Octet | Comparator::AsciiNumeric, _) => Folding::None,
            (Comparator::AsciiCasemap, _) => Folding::Ascii,
            (Comparator::UnicodeCasemap, MatchType::Regex) => Folding::UnicodeCase,
            (Comparator::UnicodeCasemap, _) => Folding::Unicode,
        }
    }

    pub(crate) fn compile(self, key: &[u8]) -> Result<Pattern, String> {
        let folding = self.folding();
        let folded = || folding.apply(key).into_owned();
        Ok(match self.match_type {
            MatchType::Contains => Pattern::Substring(folded()),
            MatchType::Matches if folding.is_unicode() => {
                let expression = Expression::new(&Glob::new(key).expression(folding, true), self.comparator);
                Pattern::Regex(Box::new(expression.map_err(|cause| format!("invalid key: {cause}"))?))
            }
            MatchType::Matches => Pattern::Glob(Glob::new(&folded())),
            MatchType::Regex => regex::compile(key, self)?,
            MatchType::Value(relation) | MatchType::Count(relation) => Pattern::Ordered(folded(), relation),
        })
    }

    /// Returns the captures of the first pattern that matches `value`.
    pub(crate) fn find<'p>(
        self,
        value: &[u8],
        patterns: impl IntoIterator<Item = &'p Pattern>,
        budget: &mut Budget,
    ) -> Result<Option<Captures>, OutOfSteps> {
        let folding = self.folding();
        budget.spend(folding.steps(value))?;
        // Enough for nearly all addresses and subjects.
        let mut buffer = [0_u8; 128];
        let folded = folding.apply_in(value, &mut buffer);
        for pattern in patterns {
            budget.spend(folded.len() + 20)?;
            let captures = match pattern {
                Pattern::Substring(key) => memchr::memmem::find(&folded, key).map(|_| Vec::new()),
                Pattern::Glob(glob) => glob.captures(&folded, budget)?,
                Pattern::Regex(expression) => expression.captures(&folded, budget)?,
                Pattern::Backtracking(backtracker) => backtracker.captures(&folded, budget)?,
                Pattern::Ordered(key, relation) => {
                    budget.spend(key.len())?;
                    relation.0(self.comparator.compare(&folded, key)).then(Vec::new)
                }
            };
            if let Some(captures) = captures {
                return Ok(Some(folding.original_ranges(value, captures)));
            }
        }
        Ok(None)
    }
}

impl Pattern {
    /// The memory that it takes beyond the size of its key.
    pub(crate) fn extra_bytes(&self) -> usize {
        match self {
            Self::Regex(expression) => expression.bytes(),
            Self::Backtracking(backtracker) => backtracker.nfa.memory_usage(),
            Self::Substring(_) | Self::Glob(_) | Self::Ordered(..) => 0,
        }
    }
}
