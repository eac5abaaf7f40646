//! Compiles and runs the regular expressions of `:regex` (draft-ietf-sieve-regex). Without back references they take linear time.

use regex_automata::meta::Regex;
use regex_automata::nfa::thompson::pikevm::PikeVM;
use regex_automata::nfa::thompson::{self, NFA};
use regex_automata::util::syntax;
use regex_automata::{Anchored, Input, MatchKind};

use super::backtrack::Backtracker;
use super::posix::Translation;
use super::{Budget, Captures, Comparator, Method, OutOfSteps, Pattern};
use crate::error::quoted;
use crate::limits::{PATTERN_BYTES_MAX, SEARCH_CACHE_BYTES};
use crate::octets;

/// An expression without back references.
#[derive(Debug)]
pub(crate) struct Expression {
    regex: Regex,
    /// POSIX takes the longest match, and `regex` the first alternative. Present if match variables can show the difference.
    longest: Option<PikeVM>,
}

pub(super) fn syntax(comparator: Comparator) -> syntax::Config {
    let config = syntax::Config::new().utf8(false).dot_matches_new_line(true);
    config
        .unicode(comparator == Comparator::UnicodeCasemap)
        .case_insensitive(comparator == Comparator::AsciiCasemap)
}

pub(super) fn nfa_config() -> thompson::Config {
    thompson::Config::new()
        .utf8(false)
        .nfa_size_limit(Some(PATTERN_BYTES_MAX))
}

pub(super) fn translate(pattern: &[u8], method: Method) -> Result<Translation, String> {
    Translation::of(pattern, method).map_err(|cause| invalid(pattern, cause))
}

pub(super) fn compile(pattern: &[u8], method: Method) -> Result<Pattern, String> {
    let translation = translate(pattern, method)?;
    let (text, comparator) = (&translation.expression, method.comparator);
    let mut expression = Expression::new(text, comparator).map_err(|cause| invalid(pattern, &cause))?;
    let nfa = || {
        let mut compiler = NFA::compiler();
        compiler.syntax(syntax(comparator)).configure(nfa_config());
        compiler.build(text).map_err(|_| invalid(pattern, "it is too large"))
    };
    if translation.has_back_references() {
        return Ok(Pattern::Backtracking(Box::new(Backtracker {
            nfa: nfa()?,
            references: translation.references.clone(),
        })));
    }
    if method.sets_variables && !method.is_legacy && pattern.contains(&b'|') {
        let mut builder = PikeVM::builder();
        builder.configure(PikeVM::config().match_kind(MatchKind::All));
        expression.longest = builder.build_from_nfa(nfa()?).ok();
    }
    Ok(Pattern::Regex(Box::new(expression)))
}

fn invalid(pattern: &[u8], cause: &str) -> String {
    format!("invalid regular expression {}: {cause}", quoted(&octets::text(pattern)))
}

impl Expression {
    /// `text` has the syntax of the engine.
    pub(super) fn new(text: &str, comparator: Comparator) -> Result<Self, String> {
        let config = Regex::config()
            .utf8_empty(false)
            .nfa_size_limit(Some(PATTERN_BYTES_MAX))
            .hybrid_cache_capacity(SEARCH_CACHE_BYTES);
        let mut builder = Regex::builder();
        // These two engines take long to build.
        builder.configure(config.dfa(false).onepass(false));
        match builder.syntax(syntax(comparator)).build(text) {
            Ok(regex) => Ok(Self { regex, longest: None }),
            Err(error) => Err(match error.syntax_error().map(ToString::to_string) {
                Some(text) => text.rsplit("error: ").next().unwrap_or_default().to_owned(),
                None => "it is too large".to_owned(),
            }),
        }
    }

    pub(super) fn bytes(&self) -> usize {
        self.regex.memory_usage() + self.longest.as_ref().map_or(0, |vm| vm.get_nfa().memory_usage())
    }

    pub(super) fn captures(&self, value: &[u8], budget: &mut Budget) -> Result<Option<Captures>, OutOfSteps> {
        // At worst each byte visits each state.
        budget.spend((value.len() + 1) * self.bytes() / 16)?;
        if !self.regex.is_match(value) {
            return Ok(None);
        }
        let mut captures = self.regex.create_captures();
        self.regex.captures(value, &mut captures);
        if let Some((vm, first)) = self.longest.as_ref().zip(captures.get_match()) {
            let input = Input::new(value).range(first.start()..).anchored(Anchored::Yes);
            captures = vm.create_captures();
            vm.search(&mut vm.create_cache(), &input, &mut captures);
        }
        let ranges = captures.iter().map(|span| span.map_or(0..0, |span| span.range()));
        Ok(Some(ranges.collect()))
    }
}
