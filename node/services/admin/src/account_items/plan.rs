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

pub(super) struct Plan<'a> {
    /// Each step with its kind, in the order of execution.
    steps: Vec<(&'static str, Step<'a>)>,
    missing_kinds: Vec<MissingKind>,
    required_kind: Option<&'static str>,
}

impl<'a> Plan<'a> {
    /// Fails only if `required_kind` could not be planned.
    pub(super) fn new(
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

    pub(super) fn preview(self) -> EventReport {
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
    pub(super) async fn execute(self, on_change: &mut (dyn FnMut(&str) + Send)) -> Result<EventReport, ApiError> {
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

pub(super) fn missing_kind(kind: &str, error: &dyn ToString) -> MissingKind {
    MissingKind {
        kind: kind.to_owned(),
        error: error.to_string(),
    }
}

#[cfg(test)]
mod tests {

    use admin_api::FailureKind;
    use parking_lot::Mutex;

    use super::*;

    /// The changes that have run.
    #[derive(Default)]
    struct Log(Mutex<Vec<&'static str>>);

    impl Log {
        fn change(&self, text: &'static str) -> Step<'_> {
            Step::change(text.to_owned(), async move {
                self.0.lock().push(text);
                Ok(())
            })
        }

        fn changes(&self) -> Vec<&'static str> {
            self.0.lock().clone()
        }
    }

    fn no_leader() -> ApiError {
        ApiError::unavailable("no leader")
    }

    fn failing<'a>() -> Step<'a> {
        Step::change("fail".to_owned(), async { Err(no_leader()) })
    }

    #[tokio::test]
    async fn blockers_are_all_named_and_nothing_runs() {
        let log = Log::default();
        let plan = || {
            let kinds = vec![
                ("a", Ok(vec![log.change("one"), Step::blocker("first".to_owned())])),
                ("b", Ok(vec![Step::blocker("second\x1b".to_owned())])),
            ];
            Plan::new(kinds, None).unwrap()
        };
        assert_eq!(plan().preview().steps.len(), 3);
        let error = plan().execute(&mut |_| ()).await.unwrap_err();
        assert_eq!(error.kind(), FailureKind::Refused);
        assert!(error.to_string().ends_with("\n  first\n  second "), "{error}");
        assert!(log.changes().is_empty());
    }

    #[tokio::test]
    async fn failures_are_named_and_the_other_steps_run() {
        let (log, mut audited) = (Log::default(), Vec::new());
        let kinds = vec![
            ("a", Err(no_leader())),
            ("b", Ok(vec![failing(), log.change("one")])),
            ("c", Ok(vec![Step::review("look".to_owned()), log.change("two")])),
        ];
        let plan = Plan::new(kinds, None).unwrap();
        let report = plan.execute(&mut |text| audited.push(text.to_owned())).await.unwrap();
        assert_eq!(log.changes(), ["one", "two"]);
        assert_eq!(audited, ["one", "two"]);
        assert_eq!(report.missing_kinds, [missing_kind("a", &no_leader())]);
        let errors = Vec::from_iter(report.steps.iter().map(|step| step.error.as_deref()));
        assert_eq!(errors, [Some("no leader"), None, None, None]);
    }

    #[test]
    fn preview_of_a_partly_read_kind_is_incomplete() {
        let steps = vec![Step::missing(no_leader()), Step::review("look".to_owned())];
        let report = Plan::new(vec![("a", Ok(steps))], None).unwrap().preview();
        assert_eq!((report.steps.len(), report.is_complete()), (1, false));
    }

    #[tokio::test]
    async fn nothing_runs_before_or_without_the_required_kind() {
        let log = Log::default();
        let plan = |required| Plan::new(vec![("a", Ok(vec![log.change("other")])), ("b", required)], Some("b"));
        assert!(plan(Err(no_leader())).is_err());
        let rejected = plan(Ok(vec![failing()])).unwrap();
        assert!(rejected.execute(&mut |_| ()).await.is_err());
        assert!(log.changes().is_empty());
        let accepted = plan(Ok(vec![log.change("required")])).unwrap();
        assert!(accepted.execute(&mut |_| ()).await.unwrap().is_complete());
        assert_eq!(log.changes(), ["required", "other"]);
    }

    #[tokio::test(start_paused = true)]
    async fn hanging_step_ends_the_call_with_a_report() {
        let log = Log::default();
        let hanging = Step::change("hang".to_owned(), std::future::pending());
        let plan = Plan::new(vec![("a", Ok(vec![hanging, log.change("late")]))], None).unwrap();
        let report = plan.execute(&mut |_| ()).await.unwrap();
        assert!(report.steps.iter().all(|step| step.error.is_some()));
        assert!(log.changes().is_empty());
    }
}
