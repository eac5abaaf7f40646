//! Reading the status of a cluster.

use chaos_tests::process::tool::is_fully_replicated;
use serde_json::json;

#[test]
fn only_the_directory_of_a_larger_cluster_has_more_replicas() {
    let group = |number: u32, others: &[&str]| {
        let states = ["leader", "follower", "follower"].iter().chain(others);
        let replicas = Vec::from_iter(states.map(|state| json!({ "state": state })));
        json!({ "group": number, "leader": "n1/shelf1", "is_changing": false, "replicas": replicas })
    };
    assert!(is_fully_replicated(&group(1, &[]), 6));
    assert!(is_fully_replicated(&group(0, &["follower", "follower", "learner"]), 6));
    assert!(!is_fully_replicated(&group(0, &["follower", "follower", "down"]), 6));
    assert!(!is_fully_replicated(&group(1, &["learner"]), 6));
    assert!(!is_fully_replicated(&group(0, &["learner"]), 3));
}
