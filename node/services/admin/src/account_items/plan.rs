//! The steps of all kinds for one event, and their execution.
//!
//! Invariants
//! - A plan with a blocker executes nothing.
//! - The steps of the required kind run first. If one fails, no other step runs.
//! - Any other failure leaves out only its own step, and the report names it.

use admin_api::{EventReport, MissingKind, StepEffect, StepRow};
use tokio::time::{Instant, timeout_at};

use super::kind::Step;
use crate::failure::ApiError;
use crate::limits::EVENT_STEPS_TIMEOUT;

/// The steps of one event, for all kinds of items.
pub struct Plan<'a> {
    /// Each step with its kind, in the order of execution.
    steps: Vec<(&'static str, Step<'a>)>,
    missing_kinds: Vec<MissingKind>,
    required_kind: Option<&'static str>,
}

impl<'a> Plan<'a> {
    /// Fails only if `required_kind` could not be planned.
    pub fn new(
        kinds: Vec<(&'static str, Result<Vec<Step<'a>>, ApiError>)>,
        required_kind: Option<&'static str>,
    ) -> Result<Self, ApiError> {
        let (mut steps, mut missing_kinds) = (Vec::new(), Vec::new());
        for (kind, planned) in kinds {
            match planned {
                Ok(planned) => {
                    for step in planned {
                        if step.is_missing {
                            missing_kinds.push(missing_kind(kind, &step.text))
                        } else {
                            steps.push((kind, step))
                        }
                    }
                }
                Err(error) if Some(kind) == required_kind => return Err(error),
                Err(error) => missing_kinds.push(missing_kind(kind, &error)),
            }
        }
        steps.sort_by_key(|(kind, _)| Some(*kind) != required_kind);
        Ok(Self {
            steps,
            missing_kinds,
            required_kind,
        })
    }

    /// Reports the steps without running them.
    pub fn preview(self) -> EventReport {
        let row = |(kind, step): (&str, Step<'_>)| StepRow {
            kind: kind.to_owned(),
            effect: step.effect,
            text: step.text,
            error: None,
        };
        EventReport {
            steps: self.steps.into_iter().map(row).collect(),
            missing_kinds: self.missing_kinds,
        }
    }

    /// Calls `on_change` for each change that was made.
    pub async fn execute(self, on_change: &mut (dyn FnMut(&str) + Send)) -> Result<EventReport, ApiError> {
        self.ensure_no_blockers()?;
        let deadline = Instant::now() + EVENT_STEPS_TIMEOUT;
        let mut rows = Vec::new();
        for (
            kind,
            Step {
                effect, text, action, ..
            },
        ) in self.steps
        {
            let outcome = match action {
                None => Ok(()),
                Some(_) if Instant::now() >= deadline => Err(ApiError::unavailable("the call timed out")),
                Some(action) => match timeout_at(deadline, action).await {
                    Ok(outcome) => outcome,
                    Err(_) => Err(ApiError::uncertain("the call timed out")),
                },
            };
            let error = match outcome {
                Ok(()) => None,
                Err(error) if Some(kind) == self.required_kind => return Err(error),
                Err(error) => Some(error.to_string()),
            };
            if effect == StepEffect::Change && error.is_none() {
                on_change(&text);
            }
            let kind = kind.to_owned();
            rows.push(StepRow {
                kind,
                effect,
                text,
                error,
            });
        }
        Ok(EventReport {
            steps: rows,
            missing_kinds: self.missing_kinds,
        })
    }

    fn ensure_no_blockers(&self) -> Result<(), ApiError> {
        let blockers = self.steps.iter().filter(|(_, step)| step.effect == StepEffect::Blocker);
        // Tools print an error as it is, so a user's text must not bring control characters.
        let lines = Vec::from_iter(blockers.map(|(_, step)| step.text.replace(char::is_control, " ")));
        if lines.is_empty() {
            Ok(())
        } else {
            Err(ApiError::refused(format_args!(
                "nothing was changed, because:\n  {}",
                lines.join("\n  ")
            )))
        }
    }
}

/// The row of a report for a kind that could not be read.
pub fn missing_kind(kind: &str, error: &dyn ToString) -> MissingKind {
    MissingKind {
        kind: kind.to_owned(),
        error: error.to_string(),
    }
}
