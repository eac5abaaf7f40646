//! Searches for an order of all steps in which every claim is true (linearizability).
//!
//! - A step comes after all steps that ended before it began, and after the step in its `after` field.
//! - A step without an end may be omitted: its command took effect completely or not at all, at any later time.
//! - A read that is true is taken at once, since it changes nothing. The search therefore branches only at changes.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, HashSet};
use std::hash::{DefaultHasher, Hash, Hasher};

use super::Rule;
use super::account::{Account, Claim, Line, NEVER, Span};

/// The search gives up after this many states.
const STATES_MAX: usize = 200_000;
/// The search backtracks this many steps before it assumes that one more unanswered command took effect.
const BACKTRACK_STEPS: usize = 60;

/// A claim that is true at some instant of its span.
pub(super) struct Step {
    pub(super) claim: Claim,
    pub(super) span: Span,
    /// An earlier step that it has to follow.
    pub(super) after: Option<usize>,
    /// The rule that is violated if the claim is never true.
    pub(super) rule: Rule,
}

/// The furthest point that any order reached.
pub(super) struct SearchFailure {
    /// The first step that no order explains.
    pub(super) step: usize,
    /// The account at the end of one of these orders.
    pub(super) account: Account,
    /// Whether all orders were tried.
    pub(super) is_exhaustive: bool,
}

/// A prefix of an order.
struct State {
    account: Account,
    is_taken: Vec<bool>,
    /// The first step that has an end and is not taken.
    first_open: usize,
    /// Steps without an end that are taken.
    assumed_count: usize,
}

impl State {
    fn may_take(&self, step: &Step, horizon: Line) -> bool {
        step.span.begin <= horizon && step.after.is_none_or(|before| self.is_taken[before])
    }

    /// Takes all reads that are true. Returns the steps that could change the account next.
    fn advance(&mut self, steps: &[Step]) -> Vec<usize> {
        let (mut horizon, mut next) = (NEVER, Vec::new());
        self.first_open = steps.len();
        for (index, step) in steps.iter().enumerate() {
            if self.is_taken[index] {
                continue;
            }
            if self.may_take(step, horizon) {
                if self.account.satisfies(&step.claim) {
                    self.is_taken[index] = true;
                    continue;
                }
                if step.claim.has_successors() {
                    next.push(index);
                }
            }
            if step.span.end < horizon {
                (horizon, self.first_open) = (step.span.end, index);
            }
        }
        next
    }

    fn digest(&self) -> u64 {
        let mut hasher = DefaultHasher::new();
        self.account.hash(&mut hasher);
        hasher.write(&self.is_taken.iter().map(|is| u8::from(*is)).collect::<Vec<_>>());
        hasher.finish()
    }
}

/// Searches for a valid order. The steps that have an end must be sorted by it.
pub(super) fn find(steps: &[Step]) -> Result<(), SearchFailure> {
    let mut states: Vec<State> = Vec::new();
    let mut visited = HashSet::new();
    // The most promising choice comes first: a state, and the step to take from it.
    let mut choices = BinaryHeap::new();
    let mut reached = vec![State {
        account: Account::new(),
        is_taken: vec![false; steps.len()],
        first_open: 0,
        assumed_count: 0,
    }];
    while states.len() < STATES_MAX {
        for mut state in reached.drain(..) {
            let next = state.advance(steps);
            if state.first_open == steps.len() {
                return Ok(());
            }
            if visited.insert(state.digest()) {
                for step in next {
                    let assumed = state.assumed_count + usize::from(steps[step].span.end == NEVER);
                    let priority = state.first_open + (steps.len() - assumed) * BACKTRACK_STEPS;
                    choices.push((priority, states.len(), Reverse(step), assumed));
                }
                states.push(state);
            }
        }
        let Some((_, from, Reverse(step), assumed)) = choices.pop() else {
            break;
        };
        let from = &states[from];
        for account in from.account.successors(&steps[step].claim, steps[step].span) {
            let mut is_taken = from.is_taken.clone();
            is_taken[step] = true;
            reached.push(State {
                account,
                is_taken,
                first_open: 0,
                assumed_count: assumed,
            });
        }
    }
    let is_certain = states.len() < STATES_MAX;
    let best = states
        .into_iter()
        .max_by_key(|state| (state.first_open, Reverse(state.assumed_count)));
    let best = best.expect("the initial state exists");
    Err(SearchFailure {
        step: best.first_open,
        account: best.account,
        is_exhaustive: is_certain,
    })
}
