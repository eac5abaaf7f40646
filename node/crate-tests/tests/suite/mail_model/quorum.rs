//! Tests of the module `mail_model::quorum`.

use mail_model::{Votes, is_majority};

#[test]
fn quorum_is_a_majority_of_voters_and_ignores_learners() {
    let has_quorum = |yes_votes: usize, voters: usize| {
        let voters = (0..voters).map(move |voter| (Votes::BOTH, voter < yes_votes));
        is_majority(voters.chain([(Votes::NONE, true), (Votes::NONE, false)]))
    };
    assert!(has_quorum(2, 3) && has_quorum(1, 1) && has_quorum(3, 4) && has_quorum(3, 5));
    assert!(!has_quorum(1, 3) && !has_quorum(0, 1) && !has_quorum(2, 4) && !has_quorum(2, 5) && !has_quorum(0, 0));
}

#[test]
fn joint_consensus_needs_both_majorities() {
    let new = Votes { old: false, new: true };
    // Growing from two voters to three: both old voters are needed.
    let members = |first, second, third| [(Votes::BOTH, first), (Votes::BOTH, second), (new, third)];
    assert!(is_majority(members(true, true, false)));
    assert!(!is_majority(members(true, false, true)));
}
