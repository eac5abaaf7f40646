//! How the steps of an event run, fail and are reported.

use admin::internals::account_items::kind::Step;
use admin::internals::account_items::plan::{Plan, missing_kind};
use admin::internals::failure::ApiError;
use admin_api::FailureKind;
use parking_lot::Mutex;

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
