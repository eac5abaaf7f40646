//! Compares a text of any size with keys, chunk by chunk. All keys of a test become one automaton, so the text is read once.

use regex_automata::hybrid::LazyStateID;
use regex_automata::hybrid::dfa::{Cache, DFA};
use regex_automata::util::start;

use super::folding::complete_len;
use super::glob::{Glob, push_text};
use super::{Budget, MatchType, Method, OutOfSteps, Pattern, regex};
use crate::limits::{BACKTRACKED_BODY_BYTES, COMPARED_BODY_BYTES, SEARCH_CACHE_BYTES};
use crate::template::Template;

/// The method and the keys of a `body` test.
#[derive(Debug)]
pub(crate) enum BodyMatcher {
    Constant(Box<BodyPattern>),
    /// Has variables, so each run compiles it.
    Variable(Method, Vec<Template>),
}

#[derive(Debug)]
pub(crate) struct BodyPattern {
    pub(crate) method: Method,
    /// For `:contains`, `:matches` and `:regex`.
    automaton: Option<DFA>,
    /// For the other match types, and for expressions with back references.
    pub(crate) keys: Vec<Pattern>,
    /// How much of a text is compared with `keys`.
    compared_bytes: usize,
}

impl BodyPattern {
    pub(crate) fn new(method: Method, keys: &[&[u8]]) -> Result<Self, String> {
        let mut pattern = Self {
            method,
            automaton: None,
            keys: Vec::new(),
            compared_bytes: keys
                .iter()
                .map(|key| key.len() + 1)
                .fold(COMPARED_BODY_BYTES, usize::max),
        };
        let mut expressions = Vec::new();
        for key in keys {
            match method.match_type {
                MatchType::Contains => {
                    let mut expression = String::new();
                    push_text(&mut expression, key, method.folding());
                    expressions.push(expression);
                }
                MatchType::Matches => expressions.push(Glob::new(key).expression(method.folding(), false)),
                // Compiled by itself first, for the error message.
                MatchType::Regex => match method.compile(key)? {
                    backtracking @ Pattern::Backtracking(_) => {
                        pattern.keys.push(backtracking);
                        pattern.compared_bytes = BACKTRACKED_BODY_BYTES;
                    }
                    _ => expressions.push(regex::translate(key, method)?.expression),
                },
                MatchType::Value(_) | MatchType::Count(_) => pattern.keys.push(method.compile(key)?),
            }
        }
        if !expressions.is_empty() {
            let config = DFA::config().cache_capacity(SEARCH_CACHE_BYTES);
            let built = DFA::builder()
                .configure(config.skip_cache_capacity_check(true))
                .syntax(regex::syntax(method.comparator))
                .thompson(regex::nfa_config())
                .build_many(&expressions);
            pattern.automaton = Some(built.map_err(|_| "the keys of this body test are too large")?);
        }
        Ok(pattern)
    }

    pub(crate) fn bytes(&self) -> usize {
        let keys: usize = self.keys.iter().map(Pattern::extra_bytes).sum();
        keys + self.automaton.as_ref().map_or(0, |dfa| dfa.get_nfa().memory_usage())
    }
}

/// The comparison of several texts, one after the other.
pub(crate) struct Search<'p> {
    pattern: &'p BodyPattern,
    cache: Option<Cache>,
    /// `None` at the start of a text.
    state: Option<LazyStateID>,
    beginning: Vec<u8>,
    /// The start of a character that the next chunk completes.
    cut_character: Vec<u8>,
    pub(crate) is_found: bool,
}

impl<'p> Search<'p> {
    pub(crate) fn new(pattern: &'p BodyPattern, budget: &mut Budget) -> Result<Self, OutOfSteps> {
        budget.spend(pattern.bytes())?;
        Ok(Self {
            pattern,
            cache: pattern.automaton.as_ref().map(DFA::create_cache),
            state: None,
            beginning: Vec::new(),
            cut_character: Vec::new(),
            is_found: false,
        })
    }

    /// Takes the next bytes of the current text.
    pub(crate) fn push(&mut self, bytes: &[u8], budget: &mut Budget) -> Result<(), OutOfSteps> {
        if !self.pattern.keys.is_empty() {
            let wanted = self.pattern.compared_bytes - self.beginning.len();
            self.beginning.extend(bytes.iter().take(wanted));
        }
        let folding = self.pattern.method.folding();
        // The automaton itself ignores the case of ASCII letters.
        if !folding.is_unicode() || self.cache.is_none() {
            return self.advance(bytes, budget);
        }
        let mut text = [self.cut_character.as_slice(), bytes].concat();
        self.cut_character = text.split_off(complete_len(&text));
        budget.spend(text.len() + folding.steps(&text))?;
        self.advance(&folding.apply(&text), budget)
    }

    fn advance(&mut self, bytes: &[u8], budget: &mut Budget) -> Result<(), OutOfSteps> {
        let (Some(dfa), Some(cache)) = (&self.pattern.automaton, &mut self.cache) else {
            return Ok(());
        };
        // The automaton is configured never to give up. If it did, the run would count as too expensive.
        let started = || dfa.start_state(cache, &start::Config::new()).ok();
        let mut state = self.state.or_else(started).ok_or(OutOfSteps)?;
        for piece in bytes.chunks(256) {
            let built_before = built_bytes(cache);
            for byte in piece {
                state = dfa.next_state(cache, state, *byte).map_err(|_| OutOfSteps)?;
                self.is_found |= state.is_match();
            }
            budget.spend(2 * piece.len() + 16 * built_bytes(cache).saturating_sub(built_before))?;
        }
        self.state = Some(state);
        Ok(())
    }

    /// Ends the current text.
    pub(crate) fn end_text(&mut self, budget: &mut Budget) -> Result<(), OutOfSteps> {
        let rest = std::mem::take(&mut self.cut_character);
        self.advance(&rest, budget)?;
        let BodyPattern { method, keys, .. } = self.pattern;
        if let (Some(dfa), Some(cache), Some(state)) = (&self.pattern.automaton, &mut self.cache, self.state.take()) {
            self.is_found |= dfa.next_eoi_state(cache, state).map_err(|_| OutOfSteps)?.is_match();
        }
        if !keys.is_empty() && !self.is_found {
            self.is_found = method.find(&self.beginning, keys, budget)?.is_some();
        }
        self.beginning.clear();
        Ok(())
    }
}

/// The size of all states that a search has built so far.
fn built_bytes(cache: &Cache) -> usize {
    (cache.clear_count() + 1) * cache.memory_usage().max(SEARCH_CACHE_BYTES)
        - SEARCH_CACHE_BYTES.saturating_sub(cache.memory_usage())
}
