//! A large meeting on real processes.

use chaos_tests::process::run_python_scenario;

/// Short form: `features::invitations_arrive_once_although_their_leader_is_killed`.
#[test]
fn five_hundred_people_are_invited_and_answer_while_leaders_are_killed() {
    run_python_scenario("invitations.py", &[]);
}
