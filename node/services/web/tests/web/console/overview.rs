//! How the overview shows a problem.

use web::console::overview::with_cause_below;

#[test]
fn cause_of_a_problem_is_not_in_its_headline() {
    let (headline, text) = with_cause_below("node n1 is down (refused (os error 111))", "start it");
    assert_eq!(headline, "node n1 is down");
    assert_eq!(text, "Refused (os error 111). Start it.");
    assert_eq!(with_cause_below("node n1 is down", "start it").0, "node n1 is down");
}
