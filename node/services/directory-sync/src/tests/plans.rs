//! What the planner decides.

use cluster_config::admin::SyncChange;
use cluster_directory::testing::{address, domain, source_entry};
use cluster_directory::{
    AccountState, AccountSummary, LoginRules, Members, Person, SourceEntry, SourceLink, Team, TeamSource, TeamSummary,
};
use mail_model::{AccountId, GroupId};

use super::{id, snapshot};
use crate::plan::{Plan, plan};
use crate::state::State;

/// Account `number` with the addresses `pN` and `pN.2`, as [`person`] gives it.
fn account(number: u64) -> AccountSummary {
    let entry = SourceEntry {
        id: id(number.into()),
        dn: format!("uid=p{number}"),
        ..source_entry(&[&format!("p{number}@demo.test"), &format!("p{number}.2@demo.test")])
    };
    AccountSummary {
        account: AccountId(number),
        group: GroupId(1),
        state: AccountState::Active,
        addresses: entry.addresses.clone(),
        quota_bytes: None,
        created_ms: 0,
        login_rules: LoginRules::default(),
        last_login_ms: None,
        person: Some(Person {
            uuid: entry.id,
            uid: format!("p{number}"),
            ..Person::default()
        }),
        lacks_password: false,
        has_second_factor: false,
        kind: cluster_directory::AccountKind::Person,
        source: Some(Box::new(SourceLink::new(entry))),
    }
}

fn person(number: u64) -> String {
    format!("uid=p{number} | id: {number} | mail: p{number} | mail: p{number}.2")
}

/// A cluster with the copied accounts 1 to `count`, the local account 900 and the alias `info`.
fn state(count: u64) -> State {
    let local = AccountSummary {
        source: None,
        ..account(900)
    };
    State {
        domains: ["demo.test", "alias.test"]
            .map(|name| (domain(name), domain("demo.test")))
            .into(),
        accounts: (1..=count).map(account).chain([local]).collect(),
        aliases: vec![address("info@demo.test")],
        reserved_uuids: [id(66)].into(),
        ..State::default()
    }
}

/// The copied team `lab`, whose group has the id 500.
fn lab(members: impl Iterator<Item = u64>) -> TeamSummary {
    let team = Team {
        uuid: id(500),
        name: "lab".to_owned(),
        description: String::new(),
        members: Members {
            accounts: members.map(AccountId).collect(),
            ..Members::default()
        },
        created_ms: 0,
        source: Some(TeamSource {
            id: id(500),
            addresses: Vec::new(),
        }),
        posix: None,
        is_posix_removed: false,
    };
    TeamSummary {
        team,
        addresses: Vec::new(),
        parent: None,
    }
}

/// The plan as lines, without the domain.
fn lines(plan: &Plan) -> Vec<String> {
    let line = |change: &SyncChange| format!("{} {} {}", change.action, change.name, change.details);
    let mut lines = Vec::from_iter(plan.people.iter().map(|step| line(&step.change)));
    lines.extend(plan.teams.iter().map(|step| line(&step.change)));
    lines.extend(plan.held.iter().map(|change| format!("held: {}", line(change))));
    lines.extend(plan.skipped.iter().cloned());
    lines.iter().map(|line| line.trim().replace("@demo.test", "")).collect()
}

/// Plans for these numbered people, followed by `others`.
fn plan_for(state: &State, people: impl Iterator<Item = u64>, others: &[&str], percent_max: u32) -> Plan {
    let people = Vec::from_iter(people.map(person));
    let entries = Vec::from_iter(people.iter().map(String::as_str).chain(others.iter().copied()));
    plan(&snapshot(&entries), state, percent_max, true)
}

#[test]
fn new_entry_is_added_adopted_ignored_or_skipped() {
    let cases: &[(&str, &[&str])] = &[
        ("uid=n | id: 7 | mail: n@other.test | mail: n@alias.test", &["add n"]),
        ("uid=n | id: 7 | mail: n@other.test", &[]),
        ("uid=n | id: 7 | mail: p900 | sn: N", &["adopt p900 surname"]),
        ("uid=n | id: 900 | mail: n", &["adopt p900 primary address, +n"]),
        ("uid=n | id: 7", &["uid=n: it has no usable address"]),
        (
            "uid=n | id: 66 | mail: n",
            &["uid=n: its account was removed here: restore or erase that"],
        ),
        (
            "uid=n | id: 7 | mail: p1 | mail: n",
            &["uid=n: it gets no account, because p1 belongs to another account, alias or team"],
        ),
        (
            "uid=n | id: 7 | mail: n | mail: info | uid: P1",
            &[
                "add n",
                "uid=n: info belongs to another account, alias or team",
                "uid=n: the uid P1 belongs to another account",
            ],
        ),
    ];
    for (entry, expected) in cases {
        assert_eq!(lines(&plan_for(&state(1), 1..=1, &[entry], 5)), *expected, "{entry}");
    }
}

#[test]
fn entry_that_is_found_is_never_removed() {
    let cases: &[(&str, &[&str])] = &[
        ("uid=p2 | mail: p2", &["uid=p2: bind_dn sees no valid entryUUID"]),
        (
            "uid=p2 | id: 2 | mail: p2@other.test | pwdAccountLockedTime: 000001010000Z",
            &[
                "change p2 blocked",
                "uid=p2: it has no usable address, so the account keeps its old ones",
            ],
        ),
        (
            "uid=q | id: 2 | mail: q | mail: p2",
            &["change p2 DN, primary address, +q, -p2.2"],
        ),
    ];
    for (entry, expected) in cases {
        assert_eq!(lines(&plan_for(&state(2), 1..=1, &[entry], 100)), *expected, "{entry}");
    }
}

#[test]
fn more_than_five_percent_of_removals_are_held_with_their_memberships() {
    let mut state = state(40);
    state.teams.push(lab(38..=40));
    let plan = |found: u64, percent_max: u32| {
        lines(&plan_for(
            &state,
            1..=found,
            &["cn=lab | id: 500 | member: uid=p38"],
            percent_max,
        ))
    };
    assert_eq!(
        plan(38, 5),
        ["remove p39 disabled", "remove p40 disabled", "change lab -2 members"]
    );
    assert_eq!(
        plan(37, 5),
        ["held: remove p38", "held: remove p39", "held: remove p40"]
    );
    assert_eq!(plan(37, 100).last().unwrap(), "change lab -3 members");
}

#[test]
fn mass_loss_of_teams_members_or_addresses_is_held() {
    let mut state = state(30);
    state.teams.push(lab((1..=30).chain([900])));
    assert_eq!(lines(&plan_for(&state, 1..=30, &[], 5)), ["held: remove lab"]);
    let emptied = |percent_max: u32| lines(&plan_for(&state, 1..=30, &["cn=lab | id: 500"], percent_max));
    assert_eq!(emptied(5), ["held: change lab -30 members"]);
    assert_eq!(emptied(100), ["change lab -30 members"], "the local member stays");

    state.teams.clear();
    let without_aliases =
        Vec::from_iter((1..=30).map(|number| format!("uid=p{number} | id: {number} | mail: p{number}")));
    let plan = plan_for(
        &state,
        std::iter::empty(),
        &Vec::from_iter(without_aliases.iter().map(String::as_str)),
        5,
    );
    assert_eq!((plan.people.len(), plan.held_removals), (0, 30));
}

#[test]
fn team_follows_the_id_of_its_group_or_else_its_name() {
    let mut state = state(1);
    state.teams.push(lab(1..=1));
    let cases: &[(&[&str], &[&str])] = &[
        (&["cn=new | id: 500 | cn: new | member: uid=p1"], &[]),
        (&["cn=LAB | id: 501 | cn: LAB | member: uid=p1"], &["adopt lab"]),
        (&["cn=lab | cn: Lab"], &["cn=lab: bind_dn sees no valid entryUUID"]),
        (
            &["cn=lab | id: 501 | cn: lab", "cn=old | id: 500 | member: uid=p1"],
            &["cn=lab: the team lab belongs to another group"],
        ),
    ];
    for (groups, expected) in cases {
        assert_eq!(lines(&plan_for(&state, 1..=1, groups, 100)), *expected, "{groups:?}");
    }
}

#[test]
fn doubtful_claim_to_an_account_or_a_team_waits_for_an_administrator() {
    let mut state = state(1);
    state.removed_addresses.insert(address("gone@demo.test"));
    state.teams.push(lab(1..=1));
    state.teams[0].team.source = None;
    let entries = [
        "uid=a | id: 5 | mail: p900",
        "uid=b | id: 6 | mail: twin",
        "uid=c | id: 7 | mail: twin",
        "uid=d | id: 8 | mail: gone",
        &person(1),
        "cn=lab | id: 500 | member: uid=p1",
    ];
    assert_eq!(
        lines(&plan(&snapshot(&entries), &state, 5, false)),
        [
            "uid=a: only holdfast ldap sync adopts the local account p900",
            "uid=b: another new entry has the primary address twin, too",
            "uid=c: another new entry has the primary address twin, too",
            "uid=d: the account gone was removed here: restore or erase that",
            "cn=lab: only holdfast ldap sync adopts the team lab",
        ]
    );
}

#[test]
fn one_removal_is_never_held() {
    assert_eq!(lines(&plan_for(&state(3), 1..=2, &[], 5)), ["remove p3 disabled"]);
}
