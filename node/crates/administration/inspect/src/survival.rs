//! Computes which failures a cluster would survive now, as a pure function of where its voters are and which of them are running.
//!
//! Invariants
//! - Service: a survivable failure leaves every group a running majority of its voters, so every account is still served.
//! - Mail: a survivable failure destroys only a minority of the voters of each group, and acknowledged mail is on a majority
//!   (DESIGN P1, P2). A voter that is down counts as present, because its disks exist. With no voter down, both results are the
//!   same. A voter that is down and abandoned counts as destroyed.
//! - Losing a node loses all its shelves.

use std::collections::BTreeMap;
use std::fmt;

use cluster_config::admin::group_list;
use serde::Serialize;

/// One voter of a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Voter {
    /// Name of its node.
    pub node: String,
    /// The name of the voter's shelf on that node.
    pub shelf: String,
    /// Whether it runs.
    pub is_live: bool,
    /// Whether the cluster has abandoned the voter, for example because its node was removed.
    pub is_abandoned: bool,
}

/// A shelf, as node name and shelf name.
type ShelfName<'a> = (&'a str, &'a str);

/// The survivable failures, either for service or for mail.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct SurvivableFailures {
    /// Groups that already lack a majority, and so survive no failure.
    pub without_majority: Vec<u32>,
    /// How many arbitrary nodes can be lost at once.
    pub nodes_any: usize,
    /// Nodes with running voters that can each be lost on their own.
    pub nodes: Vec<String>,
    /// Nodes with running voters that must not be lost.
    pub nodes_not: Vec<String>,
    /// How many arbitrary shelves can be lost at once.
    pub shelves_any: usize,
    /// Shelves with running voters that can each be lost on their own, as `node/shelf`.
    pub shelves: Vec<String>,
    /// Shelves with running voters that must not be lost.
    pub shelves_not: Vec<String>,
}

/// The failures that the cluster would survive now.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Survival {
    /// Without interrupting service: every group keeps a running majority.
    pub service: SurvivableFailures,
    /// Without losing acknowledged mail, provided that whatever is down returns with its data.
    pub mail: SurvivableFailures,
}

impl Survival {
    /// Computes the survivable failures from each group's number and voters. A group in a membership change appears twice, with
    /// its old and its new voters, because it needs a majority of both.
    #[must_use]
    pub fn of(groups: &[(u32, Vec<Voter>)]) -> Self {
        let mut after_recovery = groups.to_vec();
        let voters = after_recovery.iter_mut().flat_map(|(_, voters)| voters);
        voters.for_each(|voter| voter.is_live |= !voter.is_abandoned);
        Self {
            service: SurvivableFailures::of(groups),
            mail: SurvivableFailures::of(&after_recovery),
        }
    }
}

impl SurvivableFailures {
    fn of(groups: &[(u32, Vec<Voter>)]) -> Self {
        let mut without_majority: Vec<u32> = groups
            .iter()
            .filter(|(_, voters)| !keeps_majority(voters, &|_| false))
            .map(|(group, _)| *group)
            .collect();
        without_majority.dedup();
        if !without_majority.is_empty() {
            return Self {
                without_majority,
                ..Self::default()
            };
        }
        let voters = || groups.iter().map(|(_, voters)| voters);
        // Whether all groups survive the loss of each node and shelf that has a running voter.
        let (mut nodes, mut shelves) = (BTreeMap::<&str, bool>::new(), BTreeMap::<ShelfName, bool>::new());
        for voters in voters() {
            for voter in voters.iter().filter(|voter| voter.is_live) {
                let lost = (voter.node.as_str(), voter.shelf.as_str());
                *nodes.entry(lost.0).or_insert(true) &= keeps_majority(voters, &|(node, _)| node == lost.0);
                *shelves.entry(lost).or_insert(true) &= keeps_majority(voters, &|shelf| shelf == lost);
            }
        }
        let (good_nodes, bad_nodes): (Vec<&str>, Vec<&str>) = nodes.keys().partition(|node| nodes[*node]);
        let (good_shelves, bad_shelves): (Vec<ShelfName>, Vec<ShelfName>) =
            shelves.keys().partition(|shelf| shelves[*shelf]);
        let shelf_labels =
            |places: Vec<ShelfName>| places.iter().map(|(node, shelf)| format!("{node}/{shelf}")).collect();
        let owned = |names: Vec<&str>| names.into_iter().map(str::to_owned).collect();
        let tolerated_losses =
            |part_of: fn(&Voter) -> ShelfName| voters().map(|voters| max_tolerated_losses(voters, part_of)).min();
        Self {
            without_majority,
            nodes_any: tolerated_losses(|voter| (&voter.node, "")).unwrap_or(0),
            nodes: owned(good_nodes),
            nodes_not: owned(bad_nodes),
            shelves_any: tolerated_losses(|voter| (&voter.node, &voter.shelf)).unwrap_or(0),
            shelves: shelf_labels(good_shelves),
            shelves_not: shelf_labels(bad_shelves),
        }
    }
}

/// The sentence after "survives now:".
impl fmt::Display for SurvivableFailures {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.without_majority.is_empty() {
            let lost = group_list(self.without_majority.iter().copied());
            return write!(f, "nothing; without a majority already: {lost}");
        }
        let parts = [self.node_part(), self.shelf_part()];
        let parts: Vec<String> = parts.into_iter().flatten().collect();
        if parts.is_empty() {
            return f.write_str("no loss of a node or shelf");
        }
        write!(f, "the loss of {}", parts.join(", or of "))
    }
}

impl SurvivableFailures {
    fn node_part(&self) -> Option<String> {
        match (self.nodes.as_slice(), self.nodes_not.as_slice()) {
            _ if self.nodes_any > 1 => Some(format!(
                "any {} nodes with all their shelves",
                spell_number(self.nodes_any)
            )),
            ([], _) => None,
            (_, []) => Some("any one node with all its shelves".to_owned()),
            (good, bad) => Some(format!("one node of {} (not {})", good.join(", "), bad.join(", "))),
        }
    }

    fn shelf_part(&self) -> Option<String> {
        match (self.shelves.as_slice(), self.shelves_not.as_slice()) {
            // Implied by the node part: a shelf is part of a node.
            _ if self.shelves_any <= self.nodes_any && self.nodes_any > 0 => None,
            _ if self.shelves_any > 1 => Some(format!("any {} shelves", spell_number(self.shelves_any))),
            ([], _) => None,
            (_, []) => Some("any one shelf".to_owned()),
            (good, bad) => Some(format!("one shelf of {} (not {})", good.join(", "), bad.join(", "))),
        }
    }
}

fn spell_number(number: usize) -> String {
    let words = ["no", "one", "two", "three", "four", "five"];
    words
        .get(number)
        .map_or_else(|| number.to_string(), |word| (*word).to_owned())
}

/// How many arbitrary nodes or shelves this group can lose and keep its majority. The worst case loses those with the most voters
/// first.
fn max_tolerated_losses(voters: &[Voter], place_of: fn(&Voter) -> ShelfName) -> usize {
    let mut voters_per_location: BTreeMap<ShelfName, usize> = BTreeMap::new();
    for voter in voters.iter().filter(|voter| voter.is_live) {
        *voters_per_location.entry(place_of(voter)).or_default() += 1;
    }
    let mut counts: Vec<usize> = voters_per_location.into_values().collect();
    counts.sort_unstable_by(|one, other| other.cmp(one));
    let mut remaining_voters: usize = counts.iter().sum();
    let mut lost = 0;
    for count in counts {
        remaining_voters -= count;
        if remaining_voters * 2 <= voters.len() {
            break;
        }
        lost += 1;
    }
    lost
}

fn keeps_majority(voters: &[Voter], is_lost: &dyn Fn(ShelfName) -> bool) -> bool {
    let remaining_voters = voters
        .iter()
        .filter(|voter| voter.is_live && !is_lost((&voter.node, &voter.shelf)));
    remaining_voters.count() * 2 > voters.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Groups are written as `n1/a n2/a !n3/b`; an exclamation mark prefixes a voter that is down.
    fn survival(groups: &[&str]) -> Survival {
        let voter = |text: &str| {
            let (is_live, place) = match text.strip_prefix('!') {
                Some(place) => (false, place),
                None => (true, text),
            };
            let (node, shelf) = place.split_once('/').unwrap();
            Voter {
                node: node.to_owned(),
                shelf: shelf.to_owned(),
                is_live,
                is_abandoned: node == "removed",
            }
        };
        let voters = groups.iter().map(|group| group.split(' ').map(voter).collect());
        Survival::of(&(1..).zip(voters).collect::<Vec<_>>())
    }

    fn sentence(groups: &[&str]) -> String {
        survival(groups).service.to_string()
    }

    #[test]
    fn service_and_mail_tolerance_are_equal_with_nothing_down() {
        let all_up = survival(&["n1/a n2/a n3/a", "n1/b n2/a n3/b"]);
        assert_eq!(all_up.service, all_up.mail);
        assert_eq!((all_up.mail.nodes_any, all_up.mail.shelves_any), (1, 1));
        assert_eq!(all_up.mail.nodes, ["n1", "n2", "n3"]);
    }

    #[test]
    fn with_a_node_down_a_further_loss_stops_accounts_and_loses_no_mail() {
        let down = survival(&["n1/a n2/a !n3/a"]);
        assert_eq!((down.service.nodes_any, down.service.shelves_any), (0, 0));
        assert_eq!(down.service.nodes_not, ["n1", "n2"]);
        assert_eq!(down.mail.to_string(), "the loss of any one node with all its shelves");
    }

    #[test]
    fn abandoned_voter_counts_as_destroyed() {
        let short = survival(&["n1/a n2/a !removed/a"]);
        assert_eq!(short.mail.to_string(), "no loss of a node or shelf");
    }

    #[test]
    fn mail_survives_while_a_majority_is_down() {
        let down = survival(&["n1/a !n2/a !n3/a"]);
        assert_eq!(down.service.without_majority, [1]);
        assert_eq!(down.mail.nodes_any, 1);
    }

    #[test]
    fn tolerated_loss_count_matches_exhaustive_search() {
        // Try every set of nodes: the result must be the largest size at which no set does harm.
        let nodes = ["n1", "n2", "n3", "n4", "n5"];
        for groups in [
            &["n1/a n2/a n3/a n4/a n5/a"][..],
            &["n1/a n1/b n2/a n3/a n4/a", "n5/a n2/b n3/b"],
            &["n1/a n2/a n3/a !n4/a n5/a", "n1/b n2/b n3/b n4/b n5/b"],
            &["n1/a"],
        ] {
            let computed_count = survival(groups).service.nodes_any;
            let harmless = |lost: u32| {
                let is_lost = |node: &str| {
                    nodes
                        .iter()
                        .position(|at| *at == node)
                        .is_some_and(|at| lost >> at & 1 == 1)
                };
                groups.iter().all(|group| {
                    let voters: Vec<&str> = group.split(' ').collect();
                    let left = voters
                        .iter()
                        .filter(|voter| !voter.starts_with('!') && !is_lost(&voter[..2]));
                    left.count() * 2 > voters.len()
                })
            };
            let of_size = |size: usize| (0..1_u32 << 5).filter(move |lost| lost.count_ones() as usize == size);
            assert!(of_size(computed_count).all(harmless), "{groups:?}: {computed_count}");
            assert!(
                !of_size(computed_count + 1).all(harmless),
                "{groups:?}: more than {computed_count}"
            );
        }
    }

    #[test]
    fn three_nodes_survive_the_loss_of_any_one() {
        let groups = ["n1/a n2/a n3/a", "n1/b n2/a n3/b"];
        assert_eq!(sentence(&groups), "the loss of any one node with all its shelves");
    }

    #[test]
    fn no_further_loss_is_tolerated_with_a_node_down() {
        assert_eq!(sentence(&["n1/a n2/a !n3/a"]), "no loss of a node or shelf");
    }

    #[test]
    fn one_node_with_three_shelves_survives_the_loss_of_a_shelf() {
        assert_eq!(sentence(&["n1/a n1/b n1/c"]), "the loss of any one shelf");
    }

    #[test]
    fn five_voters_on_five_nodes_survive_the_loss_of_two() {
        let sentence = sentence(&["n1/a n2/a n3/a n4/a n5/a"]);
        assert_eq!(sentence, "the loss of any two nodes with all their shelves");
    }

    #[test]
    fn two_shelves_can_be_lost_if_they_share_no_group() {
        // Four nodes, groups on disjoint shelves of n1: two shelves of n1 share no group, but n1/a and n2/a do.
        assert_eq!(
            sentence(&["n1/a n1/b n1/c n2/a n2/b", "n1/a n1/b n1/c n2/a n2/b"]),
            "the loss of one node of n2 (not n1), or of any two shelves"
        );
    }

    #[test]
    fn critical_nodes_and_shelves_are_listed() {
        assert_eq!(
            sentence(&["n1/a n2/a n3/a", "n1/b !n2/b n3/b"]),
            "the loss of one node of n2 (not n1, n3), or of one shelf of n1/a, n2/a, n3/a (not n1/b, n3/b)"
        );
    }

    #[test]
    fn group_without_a_majority_is_reported_first() {
        assert_eq!(
            sentence(&["n1/a !n2/a !n3/a", "n1/a n2/a n3/a"]),
            "nothing; without a majority already: group 1"
        );
    }

    #[test]
    fn a_single_shelf_survives_nothing() {
        assert_eq!(sentence(&["n1/a"]), "no loss of a node or shelf");
    }
}
