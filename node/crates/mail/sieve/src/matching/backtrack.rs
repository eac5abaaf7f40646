//! Regular expressions with back references. No automaton can match them, so this tries one path after the other, within the budget.

use regex_automata::nfa::thompson::{NFA, State};
use regex_automata::util::primitives::StateID;

use super::{Budget, Captures, OutOfSteps};
use crate::limits::BACKTRACKING_TASKS_MAX;

/// The steps that one state costs.
const STATE_STEPS: usize = 10;

#[derive(Debug)]
pub(crate) struct Backtracker {
    /// Each back reference is a group with one octet in it, which is never compared.
    pub(super) nfa: NFA,
    /// For each group: the group that it refers to, if it stands for a back reference.
    pub(super) references: Vec<Option<usize>>,
}

/// What is left to do when the current path fails.
enum Task {
    Try(StateID, usize),
    Restore(usize, Option<usize>),
}

struct Path<'a> {
    pattern: &'a Backtracker,
    value: &'a [u8],
    /// The start and the end of each group, and then the offset at which the path last passed each state that branches.
    offsets: Vec<Option<usize>>,
    tasks: Vec<Task>,
}

impl Backtracker {
    pub(super) fn captures(&self, value: &[u8], budget: &mut Budget) -> Result<Option<Captures>, OutOfSteps> {
        let offsets = vec![None; 2 * self.references.len() + self.nfa.states().len()];
        budget.spend(offsets.len())?;
        let mut path = Path {
            pattern: self,
            value,
            offsets,
            tasks: vec![Task::Try(self.nfa.start_unanchored(), 0)],
        };
        while let Some(task) = path.tasks.pop() {
            budget.spend(STATE_STEPS)?;
            match task {
                Task::Restore(slot, offset) => path.offsets[slot] = offset,
                Task::Try(state, _) if matches!(self.nfa.state(state), State::Match { .. }) => {
                    let groups = (0..self.references.len()).filter(|group| self.references[*group].is_none());
                    return Ok(Some(
                        groups.map(|group| path.group(group).unwrap_or_default()).collect(),
                    ));
                }
                Task::Try(state, at) => {
                    let next = path.advance(state, at, budget)?;
                    path.tasks.extend(next.map(|(state, at)| Task::Try(state, at)));
                }
            }
            if path.tasks.len() > BACKTRACKING_TASKS_MAX {
                return Err(OutOfSteps);
            }
        }
        Ok(None)
    }
}

impl Path<'_> {
    fn group(&self, group: usize) -> Option<std::ops::Range<usize>> {
        let (start, end) = self.offsets[2 * group].zip(self.offsets[2 * group + 1])?;
        (start <= end).then_some(start..end)
    }

    /// Records an offset until the path is given up. Returns whether it differs from the one before.
    fn record(&mut self, slot: usize, at: usize) -> bool {
        let before = self.offsets[slot].replace(at);
        self.tasks.push(Task::Restore(slot, before));
        before != Some(at)
    }

    /// Returns the next state and offset of the path, unless it ends or branches here.
    fn advance(&mut self, id: StateID, at: usize, budget: &mut Budget) -> Result<Option<(StateID, usize)>, OutOfSteps> {
        let (Backtracker { nfa, references }, value) = (self.pattern, self.value);
        Ok(match nfa.state(id) {
            State::ByteRange { trans } => trans.matches(value, at).then_some((trans.next, at + 1)),
            State::Sparse(ranges) => ranges.matches(value, at).map(|next| (next, at + 1)),
            State::Dense(table) => table.matches(value, at).map(|next| (next, at + 1)),
            State::Look { look, next } => nfa.look_matcher().matches(*look, value, at).then_some((*next, at)),
            State::Union { alternates } => {
                self.branch(id, alternates, at);
                None
            }
            State::BinaryUnion { alt1, alt2 } => {
                self.branch(id, &[*alt1, *alt2], at);
                None
            }
            State::Capture { next, slot, .. } => match (references[slot.as_usize() / 2], nfa.state(*next)) {
                (Some(group), State::ByteRange { trans }) if slot.as_usize().is_multiple_of(2) => {
                    let text = self.group(group).map(|range| &value[range]);
                    budget.spend(text.map_or(0, <[u8]>::len) / 8)?;
                    let repeated = text.filter(|text| value[at..].starts_with(text));
                    repeated.map(|text| (trans.next, at + text.len()))
                }
                _ => {
                    self.record(slot.as_usize(), at);
                    Some((*next, at))
                }
            },
            State::Fail | State::Match { .. } => None,
        })
    }

    /// A loop that comes back without having read anything would never end, so that path is given up.
    fn branch(&mut self, id: StateID, alternatives: &[StateID], at: usize) {
        if self.record(2 * self.pattern.references.len() + id.as_usize(), at) {
            let tasks = alternatives.iter().rev().map(|next| Task::Try(*next, at));
            self.tasks.extend(tasks);
        }
    }
}
