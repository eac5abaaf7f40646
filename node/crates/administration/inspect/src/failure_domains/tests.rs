//! Tests of the effects of losing a failure domain.

use super::*;

/// Each replica is written as the name of its node, whose first letter is its rack. Prefixes: `!` is down, `x` is abandoned, `+` and
/// `-` vote only in the new or the old membership, and `~` is a learner. The first group is the directory.
fn assess(groups: &[&str]) -> FailureDomains {
    let (mut layout, mut placed) = (Layout::default(), Vec::new());
    for (number, group) in (0..).zip(groups) {
        let mut replicas = Vec::new();
        for text in group.split(' ') {
            let node = text.trim_start_matches(['!', 'x', '+', '-', '~']);
            layout.add(node, "s", None, &rack(&node[..1]));
            replicas.push(Replica {
                node,
                shelf: "s",
                votes: Votes {
                    old: !text.starts_with(['+', '~']),
                    new: !text.starts_with(['-', '~']),
                },
                is_live: !text.starts_with(['!', 'x']),
                has_data: !text.starts_with('x'),
            });
        }
        placed.push((number, replicas));
    }
    FailureDomains::of(&layout, &placed)
}

fn rack(name: &str) -> Labels {
    Labels {
        rack: Some(name.to_owned()),
        ..Labels::default()
    }
}

/// For the first rack: the groups that stop, that may lose mail, and that lose everything.
fn effects(groups: &[&str]) -> [Vec<u32>; 3] {
    let loss = assess(groups).losses.remove(0);
    assert_eq!(loss.may_be_lost, loss.stops.is_empty() && loss.loses_mail.is_empty());
    [loss.stops, loss.loses_mail, loss.loses_all]
}

#[test]
fn any_of_three_racks_may_be_lost() {
    assert_eq!(
        assess(&["a1 b1 c1", "a2 b2 c2"]).sentences(),
        ["any one rack may be lost"]
    );
}

#[test]
fn either_of_two_rooms_can_hold_a_majority() {
    assert_eq!(
        assess(&["a1 a2 b1", "a1 a2 b1", "a1 b1 b2", "a2 b1 b2"]).sentences(),
        [
            "losing one rack of \"a\", \"b\" stops the accounts of up to 2 of 3 groups and possibly the directory, \
             and may lose acknowledged mail, because a majority of the replicas would be gone"
        ]
    );
}

#[test]
fn rack_with_all_replicas_destroys_the_group_unless_a_learner_is_elsewhere() {
    assert_eq!(
        assess(&["a1 a2 a3 ~b1", "a1 a2 a3"]).sentences(),
        [
            "rack \"b\" may be lost",
            "losing rack \"a\" stops all accounts and the directory, and destroys all accounts, because all replicas are there"
        ]
    );
}

#[test]
fn replica_that_is_down_keeps_its_data_unless_it_is_abandoned() {
    assert_eq!(effects(&["a1 b1 !c1"]), [vec![0], vec![], vec![]]);
    assert_eq!(effects(&["a1 b1 xc1"]), [vec![0], vec![0], vec![]]);
    assert!(effects(&["!a1 b1 c1"]).iter().all(Vec::is_empty));
}

#[test]
fn both_memberships_count_during_a_change() {
    assert_eq!(effects(&["a1 b1 -c1 +a2"]), [vec![0], vec![0], vec![]]);
    assert_eq!(effects(&["a1 b1 +c1 -a2"]), [vec![0], vec![0], vec![]]);
    assert!(effects(&["b1 c1 -a1 +a2"]).iter().all(Vec::is_empty));
}

#[test]
fn half_of_the_voters_stop_a_group_and_lose_no_mail() {
    assert_eq!(effects(&["a1 a2 b1 b2"]), [vec![0], vec![], vec![]]);
}

#[test]
fn nothing_may_be_lost_during_an_outage() {
    let domains = assess(&["a1 b1 c1", "a1 !b1 !c1"]);
    assert!(domains.losses.iter().all(|loss| !loss.may_be_lost) && domains.sentences().is_empty());
}

#[test]
fn equal_labels_at_two_sites_are_two_racks() {
    let mut layout = Layout::default();
    layout.add("n1", "s", Some("east"), &rack("r1"));
    layout.add("n2", "s", Some("west"), &rack("r1"));
    let names = layout.domains().filter(|domain| domain.kind == DomainKind::Rack);
    assert_eq!(BTreeSet::from_iter(names).len(), 2);
}

#[test]
fn only_site_that_serves_clients_may_not_be_lost() {
    let (mut layout, mut replicas) = (Layout::default(), Vec::new());
    for node in ["a", "b", "c"] {
        layout.add(node, "s", Some(node), &Labels::default());
        replicas.push(Replica {
            node,
            shelf: "s",
            votes: Votes::BOTH,
            is_live: true,
            has_data: true,
        });
    }
    let groups = [(0, replicas)];
    layout.serving_sites.insert("a".to_owned());
    let domains = FailureDomains::of(&layout, &groups);
    assert!(!domains.losses[0].may_be_lost);
    let expected = [
        "one site of \"b\", \"c\" may be lost",
        "losing site \"a\" stops the service, because all other nodes are storage-only",
    ];
    assert_eq!(domains.sentences(), expected);
    layout.serving_sites.insert("b".to_owned());
    let domains = FailureDomains::of(&layout, &groups);
    assert_eq!(domains.sentences(), ["any one site may be lost"]);
}

#[test]
fn a_hundred_racks_with_odd_labels_take_one_short_line() {
    let (mut layout, nodes) = (Layout::default(), Vec::from_iter((0..100).map(|it| format!("n{it}"))));
    let mut groups = Vec::new();
    for (number, node) in (0..).zip(&nodes) {
        layout.add(node, "s", None, &rack(&format!("{node}\n{}", "ü".repeat(500))));
        let replica = Replica {
            node,
            shelf: "s",
            votes: Votes::BOTH,
            is_live: true,
            has_data: true,
        };
        groups.push((number, vec![replica]));
    }
    let sentences = FailureDomains::of(&layout, &groups).sentences();
    assert_eq!(sentences.len(), 1);
    let line = &sentences[0];
    assert!(line.contains("…\" and 95 more stops") && !line.contains('\n'), "{line}");
    assert!(line.chars().count() < 500, "{line}");
}
