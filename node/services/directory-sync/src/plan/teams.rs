//! Plans the teams. A team keeps its name when its group is renamed, because websites know it by that name.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::hash::Hash;

use cluster_directory::limits::{EXPANSION_RECIPIENTS_MAX, TEAM_ACCOUNTS_MAX, TEAM_ADDRESSES_MAX};
use cluster_directory::{ChangeTeam, Members, TeamSource, TeamSummary};
use mail_model::{AccountId, Address};

use super::addresses::Claim;
use super::people::PersonPair;
use super::posix::changed_number;
use super::{Planner, TeamStep, change, signed, without};
use crate::limits::SYNC_LOSSES_FREE;
use crate::schema::{SourceGroup, SourceId};

/// A group at the source and its team. At least one of the two exists.
pub(super) struct TeamPair<'a> {
    pub(super) group: Option<&'a SourceGroup>,
    stored: Option<&'a TeamSummary>,
    name: &'a str,
    pub(super) claim: Claim<'a>,
}

/// How the members of one team change.
#[derive(Default)]
struct Difference {
    add: Members,
    new_people: BTreeSet<SourceId>,
    /// The members who have left the group, and are still at the source.
    left: Members,
    remove: Members,
}

/// The teams that each team contains.
type Nesting = HashMap<String, BTreeSet<String>>;

fn count(members: &Members) -> usize {
    members.accounts.len() + members.teams.len()
}

fn addresses_of(summary: &TeamSummary) -> &[Address] {
    let link = summary.team.source.as_ref();
    link.map(|link| link.addresses.as_slice()).unwrap_or_default()
}

impl<'a> Planner<'a> {
    /// Finds each group's team: by its link, or else by its name, unless that team belongs to another group.
    pub(super) fn pair_teams(&mut self) -> Vec<TeamPair<'a>> {
        let (snapshot, state) = (self.snapshot, self.state);
        let Some(groups) = &snapshot.groups else {
            return Vec::new();
        };
        let (mut linked, mut linked_names, mut others) = (HashMap::new(), HashSet::new(), BTreeMap::new());
        for summary in &state.teams {
            let (key, link) = (summary.team.name.to_ascii_lowercase(), summary.team.source.as_ref());
            if let Some(link) = link.filter(|link| snapshot.group_ids.contains(&link.id)) {
                linked.insert(link.id, summary);
                linked_names.insert(key);
            } else {
                others.insert(key, summary);
            }
        }
        let mut pairs = Vec::new();
        for group in groups {
            group.flaws.iter().for_each(|flaw| self.skip(&group.dn, flaw));
            let (stored, name) = match (linked.get(&group.id).copied(), &group.name) {
                (Some(summary), _) => (Some(summary), &summary.team.name),
                (None, Some(name)) if !self.adopts && others.contains_key(&name.to_ascii_lowercase()) => {
                    self.skip(&group.dn, &format!("only holdfast ldap sync adopts the team {name}"));
                    continue;
                }
                (None, Some(name)) if linked_names.insert(name.to_ascii_lowercase()) => {
                    let stored = others.remove(&name.to_ascii_lowercase());
                    (stored, stored.map_or(name, |summary| &summary.team.name))
                }
                (None, Some(name)) => {
                    self.skip(&group.dn, &format!("the team {name} belongs to another group"));
                    continue;
                }
                (None, None) => continue,
            };
            pairs.push(self.pair_team(Some(group), stored, name));
        }
        others.retain(|key, summary| summary.team.source.is_some() && !snapshot.unidentified.contains(key));
        pairs.extend(self.pair_removed_teams(others.into_values().collect(), linked.len()));
        pairs
    }

    /// Returns no pairs if the removals are held.
    fn pair_removed_teams(&mut self, leaving: Vec<&'a TeamSummary>, present: usize) -> Vec<TeamPair<'a>> {
        // An emptied team stays while something refers to it, and must not be held again and again.
        let mut counted = leaving.clone();
        counted.retain(|summary| count(&summary.team.members) + addresses_of(summary).len() > 0);
        if self.holds(counted.len(), present + counted.len()) {
            let held = counted
                .iter()
                .map(|summary| change("remove", "team", &summary.team.name, &[]));
            self.plan.held.extend(held);
            return Vec::new();
        }
        let pair = |summary: &'a TeamSummary| self.pair_team(None, Some(summary), &summary.team.name);
        leaving.into_iter().map(pair).collect()
    }

    fn pair_team(
        &mut self,
        group: Option<&'a SourceGroup>,
        stored: Option<&'a TeamSummary>,
        name: &'a str,
    ) -> TeamPair<'a> {
        let wanted = group
            .map(|group| self.addresses.own(&group.addresses))
            .unwrap_or_default();
        let current = stored.map(|summary| summary.addresses.as_slice()).unwrap_or_default();
        let claim = self
            .addresses
            .claim(wanted, current, stored.map(addresses_of).unwrap_or_default());
        TeamPair {
            group,
            stored,
            name,
            claim,
        }
    }

    pub(super) fn grant_to_teams(&mut self, pairs: &mut [TeamPair<'a>]) {
        for pair in pairs {
            let Some(group) = pair.group else { continue };
            for reason in self.addresses.grant(&mut pair.claim, TEAM_ADDRESSES_MAX) {
                self.skip(&group.dn, &reason);
            }
        }
    }

    pub(super) fn plan_teams(&mut self, pairs: &[TeamPair<'a>], people: &[PersonPair<'a>]) {
        if pairs.is_empty() {
            return;
        }
        let index = MemberIndex::new(pairs, people);
        let mut differences = Vec::from_iter(pairs.iter().map(|pair| index.compare(pair)));
        self.remove_or_hold_members(pairs, &mut differences);
        let nesting = self.break_loops(pairs, &mut differences);
        let nested = HashSet::<&str>::from_iter(nesting.values().flatten().map(String::as_str));
        for (pair, difference) in pairs.iter().zip(differences) {
            let step = match pair.group {
                Some(group) => self.plan_team(pair, group, difference),
                None => self.plan_removal(pair, difference, nested.contains(pair.name)),
            };
            self.plan.teams.extend(step);
        }
    }

    fn remove_or_hold_members(&mut self, pairs: &[TeamPair<'a>], differences: &mut [Difference]) {
        let stored = pairs.iter().filter_map(|pair| pair.stored);
        let total: usize = stored.map(|summary| count(&summary.team.members)).sum();
        let left: usize = differences.iter().map(|difference| count(&difference.left)).sum();
        let is_held = left > SYNC_LOSSES_FREE && self.holds(left, total);
        for (pair, Difference { left, remove, .. }) in pairs.iter().zip(differences) {
            if !is_held {
                remove.accounts.append(&mut left.accounts);
                remove.teams.append(&mut left.teams);
            } else if count(left) > 0 {
                let details = [format!("-{} members", count(left))];
                self.plan.held.push(change("change", "team", pair.name, &details));
            }
        }
    }

    /// Leaves out each new nested team that would close a loop. Returns the nesting after the copy.
    fn break_loops(&mut self, pairs: &[TeamPair<'a>], differences: &mut [Difference]) -> Nesting {
        let stored = self.state.teams.iter().map(|summary| &summary.team);
        let mut nesting = Nesting::from_iter(stored.map(|team| (team.name.clone(), team.members.teams.clone())));
        for (pair, difference) in pairs.iter().zip(differences.iter()) {
            let nested = nesting.entry(pair.name.to_owned()).or_default();
            nested.retain(|name| !difference.remove.teams.contains(name));
        }
        for (pair, difference) in pairs.iter().zip(differences) {
            let Some(group) = pair.group else { continue };
            difference.add.teams.retain(|inner| {
                let is_loop = contains(&nesting, inner, pair.name);
                if is_loop {
                    self.skip(
                        &group.dn,
                        &format!("its member {inner} is left out, because that team contains this one"),
                    );
                } else {
                    nesting.entry(pair.name.to_owned()).or_default().insert(inner.clone());
                }
                !is_loop
            });
        }
        nesting
    }

    /// Returns `None` if the team is up to date.
    fn plan_team(&mut self, pair: &TeamPair<'a>, group: &SourceGroup, mut difference: Difference) -> Option<TeamStep> {
        let (team, claim) = (pair.stored.map(|summary| &summary.team), &pair.claim);
        let mut addresses = self.final_addresses("team", pair.name, claim);
        self.apply_size_limits(pair, group, &mut difference, &mut addresses);
        let (new_addresses, old_addresses) = (without(&addresses, claim.current), without(&claim.copied, &addresses));
        addresses.truncate(TEAM_ADDRESSES_MAX);
        let (source, link) = (
            TeamSource {
                id: group.id,
                addresses,
            },
            team.and_then(|team| team.source.as_ref()),
        );
        let current_description = team.map_or("", |team| team.description.as_str());
        let description = group.description.clone().filter(|text| text != current_description);
        let stored_number = team
            .and_then(|team| team.posix)
            .map(|posix| (posix.gid_number, posix.is_copied));
        let gid_number = changed_number(group.gid_number, stored_number);

        let (added, removed) = (
            count(&difference.add) + difference.new_people.len(),
            count(&difference.remove),
        );
        let mut details = Vec::from_iter(description.as_ref().map(|_| "description".to_owned()));
        details.extend(gid_number.map(|_| "gid number".to_owned()));
        details.extend((added > 0).then(|| format!("+{added} members")));
        details.extend((removed > 0).then(|| format!("-{removed} members")));
        details.extend([signed('+', &new_addresses), signed('-', &old_addresses)].concat());
        let has_rights = self.state.teams_with_rights.contains(pair.name);
        details.extend(has_rights.then(|| "the group gets its shares and roles".to_owned()));
        let action = match link {
            _ if team.is_none() => "add",
            Some(link) if *link == source && details.is_empty() => return None,
            Some(link) if link.id == group.id => "change",
            _ => "adopt",
        };
        let new_teams = std::mem::take(&mut difference.add.teams);
        Some(TeamStep {
            change: change(action, "team", pair.name, &details),
            old_addresses,
            command: ChangeTeam {
                name: pair.name.to_owned(),
                new_uuid: Some(group.id),
                description,
                remove: difference.remove,
                add: difference.add,
                source: Some(source),
                gid_number,
            },
            new_people: difference.new_people,
            new_teams,
            new_addresses,
            is_new: team.is_none(),
            is_removed: false,
        })
    }

    /// Leaves out the new members and addresses that the directory would reject because the team is too large.
    fn apply_size_limits(
        &mut self,
        pair: &TeamPair<'a>,
        group: &SourceGroup,
        difference: &mut Difference,
        addresses: &mut Vec<Address>,
    ) {
        let before = pair.stored.map_or(0, |summary| summary.team.members.accounts.len());
        let size =
            before + difference.add.accounts.len() + difference.new_people.len() - difference.remove.accounts.len();
        if size > TEAM_ACCOUNTS_MAX {
            self.skip(
                &group.dn,
                &format!("nobody is added, because a team has at most {TEAM_ACCOUNTS_MAX} people"),
            );
            difference.add.accounts.clear();
            difference.new_people.clear();
        }
        if size > EXPANSION_RECIPIENTS_MAX && !without(addresses, pair.claim.current).is_empty() {
            self.skip(
                &group.dn,
                &format!("a team of more than {EXPANSION_RECIPIENTS_MAX} people gets no address"),
            );
            addresses.retain(|address| pair.claim.current.contains(address));
        }
    }

    /// Empties the team of a removed group, and removes it unless something local refers to it. A removal would delete its
    /// shares and roles, although the group may be missing only for a moment.
    fn plan_removal(&mut self, pair: &TeamPair<'a>, difference: Difference, is_nested: bool) -> Option<TeamStep> {
        let (link, claim) = (pair.stored?.team.source.as_ref()?, &pair.claim);
        let has_rights = self.state.teams_with_rights.contains(pair.name);
        let is_removed = !is_nested && !has_rights && claim.current.len() == claim.copied.len();
        if !is_removed {
            self.skip(
                pair.name,
                "its group is gone, but the empty team stays, because an alias, a team, a share or a role refers to it",
            );
        }
        let has_work = is_removed || count(&difference.remove) + link.addresses.len() > 0;
        has_work.then(|| TeamStep {
            change: change("remove", "team", pair.name, &[]),
            old_addresses: claim.copied.clone(),
            command: ChangeTeam {
                name: pair.name.to_owned(),
                remove: difference.remove,
                source: Some(TeamSource {
                    id: link.id,
                    addresses: Vec::new(),
                }),
                ..ChangeTeam::default()
            },
            new_people: BTreeSet::new(),
            new_teams: BTreeSet::new(),
            new_addresses: Vec::new(),
            is_new: false,
            is_removed,
        })
    }
}

/// Whether `outer` is `inner`, or contains it however indirectly.
fn contains(nesting: &Nesting, outer: &str, inner: &str) -> bool {
    let (mut seen, mut pending) = (HashSet::new(), vec![outer]);
    while let Some(name) = pending.pop() {
        if name == inner {
            return true;
        }
        if seen.insert(name) {
            pending.extend(nesting.get(name).into_iter().flatten().map(String::as_str));
        }
    }
    false
}

/// The accounts and teams that the copy manages. It leaves all other members where they are.
#[derive(Default)]
struct MemberIndex {
    /// `None` for an account that is yet to be created.
    account_ids: HashMap<SourceId, Option<AccountId>>,
    team_names: HashMap<SourceId, String>,
    is_account_found: HashMap<AccountId, bool>,
    is_team_found: HashMap<String, bool>,
}

impl MemberIndex {
    fn new(teams: &[TeamPair<'_>], people: &[PersonPair<'_>]) -> Self {
        let mut index = Self::default();
        for pair in people {
            let account = pair.account.map(|account| account.account);
            index
                .account_ids
                .extend(pair.person.map(|person| (person.entry.id, account)));
            index
                .is_account_found
                .extend(account.map(|account| (account, pair.person.is_some())));
        }
        for pair in teams {
            index
                .team_names
                .extend(pair.group.map(|group| (group.id, pair.name.to_owned())));
            index.is_team_found.insert(pair.name.to_owned(), pair.group.is_some());
        }
        index
    }

    fn compare(&self, pair: &TeamPair<'_>) -> Difference {
        let (nobody, mut difference) = (Members::default(), Difference::default());
        let current = pair.stored.map_or(&nobody, |summary| &summary.team.members);
        let Some(group) = pair.group else {
            difference.remove = current.clone();
            return difference;
        };
        let mut wanted = Members::default();
        for id in &group.members {
            match self.account_ids.get(id) {
                Some(Some(account)) => wanted.accounts.extend([*account]),
                Some(None) => difference.new_people.extend([*id]),
                None => wanted.teams.extend(self.team_names.get(id).cloned()),
            }
        }
        let leaving = |is_found: bool| Members {
            accounts: unwanted(&current.accounts, &wanted.accounts, &self.is_account_found, is_found),
            teams: unwanted(&current.teams, &wanted.teams, &self.is_team_found, is_found),
        };
        (difference.left, difference.remove) = (leaving(true), leaving(false));
        difference.add.accounts = &wanted.accounts - &current.accounts;
        difference.add.teams = &wanted.teams - &current.teams;
        difference
    }
}

/// The managed members that are no longer wanted, and that the source still has, or no longer has.
fn unwanted<T: Clone + Ord + Hash>(
    current: &BTreeSet<T>,
    wanted: &BTreeSet<T>,
    managed: &HashMap<T, bool>,
    is_found: bool,
) -> BTreeSet<T> {
    let unwanted = current.difference(wanted);
    unwanted
        .filter(|member| managed.get(*member) == Some(&is_found))
        .cloned()
        .collect()
}
