//! The refusal of a risky drain, and its advice.

use admin::internals::drain::{drain_alternative, ensure_no_risk};
use mail_model::GroupId;

#[test]
fn refusal_of_a_risky_drain_names_sites_and_the_way_to_consent() {
    let refusal = |waiting: &[GroupId], weakened: &[GroupId]| {
        let outcome = ensure_no_risk("n3", "oslo", waiting, weakened, " n2/a is down.");
        outcome.err().map(|error| error.to_string())
    };
    let less_safe = "draining n3 would lower what the cluster survives: two replicas of groups 1, 2 would share a site, a \
        node or a label, and one failure would take both. n2/a is down. Nothing was changed. To drain it anyway, add \
        --accept-risk";
    let groups = [GroupId(2), GroupId(1), GroupId(2)];
    assert_eq!(refusal(&[], &groups).as_deref(), Some(less_safe));
    let site_bound = refusal(&[GroupId(3)], &groups).unwrap();
    assert!(site_bound.contains("no other shelf at the site oslo can take a replica of group 3,"));
    assert!(site_bound.ends_with("To give up the whole site, drain each of its nodes with --accept-risk"));
    assert_eq!(refusal(&[], &[]), None);
}

#[test]
fn drain_advice_never_suggests_abandoning_the_only_replica() {
    assert!(drain_alternative(&[3, 3]).contains("as if it were lost"));
    assert!(!drain_alternative(&[3, 1]).contains("as if it were lost"));
    assert!(drain_alternative(&[5]).contains("--directory 3"));
}
