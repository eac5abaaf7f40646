//! The subject and body of an alert.

use alerts::alert::AlertText;
use alerts::tracker::Transitions;
use inspect::problem::{Problem, ProblemKind};

#[test]
fn mail_names_the_worst_change_and_lists_all_current_problems() {
    let down = Problem::new(ProblemKind::NodeDown, "n2", "n2 is down (timed out)", "start it");
    let filling = Problem::new(ProblemKind::ShelfFilling, "n1/a", "n1/a is full", "free space");
    let current = [down.clone(), filling];
    let text = |began: &[Problem], ended: &[Problem], current: &[Problem]| {
        let (began, ended) = (began.to_vec(), ended.to_vec());
        AlertText::new("lab", &Transitions { began, ended }, current, "Sent by n1.")
    };
    let began = text(&[down], &[], &current).unwrap();
    assert_eq!(began.subject, "[lab] Problem: n2 is down");
    assert_eq!(
        began.body,
        "New:\n* n2 is down (timed out)\n  What to do: start it\n\n\
         Other current problems:\n* n1/a is full\n  What to do: free space\n\nSent by n1.\n"
    );
    let ended = text(&[], &current, &[]).unwrap();
    assert_eq!(ended.subject, "[lab] Resolved: n2 is down (and 1 more)");
    assert!(ended.body.contains("no problems now"), "{}", ended.body);
    assert!(text(&[], &[], &current).is_none());
}
