//! An updated tree answers like one that is built from the same contents.

use std::collections::BTreeSet;

use ldap_tree::limits::OVERLAY_PERSONS_MAX;
use ldap_tree::{Contents, Person, PosixAccount, Team, Tree, Viewer};
use ldap_wire::{Paging, ResponseControl, Scope, Sort, SortKey};

use crate::ldap_tree::site::{BASE, build, layout, person, request, run, small_site, team};

const ACCOUNTS: u64 = 24;
const FILTERS: [&str; 12] = [
    "(objectClass=*)",
    "(objectClass=posixGroup)",
    "(uid=u7)",
    "(uid=u1*)",
    "(cn=*ame 2*)",
    "(!(cn=name 3))",
    "(gidNumber=2003)",
    "(memberUid=u1*)",
    "(member=*)",
    "(memberOf=cn=u1,ou=teams,dc=lab,dc=test)",
    "(member=uid=u5,ou=people,dc=lab,dc=test)",
    "(uid:dn:=u9)",
];

struct Random(u64);

impl Random {
    fn below(&mut self, bound: u64) -> u64 {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.0 >> 33) % bound
    }

    /// Some names match those of other persons and of teams.
    fn person(&mut self, account: u64) -> Person {
        let number = if self.below(8) == 0 {
            self.below(ACCOUNTS)
        } else {
            account
        };
        let posix = PosixAccount {
            uid_number: 2_000 + account as u32,
            gid_number: if self.below(4) == 0 {
                2_003
            } else {
                2_000 + account as u32
            },
            ..PosixAccount::default()
        };
        Person {
            first_uid: (self.below(6) == 0).then(|| format!("U{}", self.below(3 * ACCOUNTS))),
            is_hidden: self.below(5) == 0,
            posix: (self.below(3) > 0).then_some(posix),
            ..person(account, &format!("u{number}"), &format!("Name {}", self.below(5)))
        }
    }

    fn team(&mut self, number: u64) -> Team {
        let accounts = Vec::from_iter((0..ACCOUNTS).filter(|_| self.below(5) == 0));
        let nested = format!("u{}", number + 1 + self.below(3));
        Team {
            gid_number: (self.below(2) == 0).then(|| 2_000 + self.below(ACCOUNTS) as u32),
            ..team(&format!("u{number}"), &accounts, &[nested.as_str()])
        }
    }
}

fn assert_same(updated: &Tree, built: &Tree, step: u64) {
    assert_eq!((updated.counts(), updated.omitted()), (built.counts(), built.omitted()));
    for account in 0..ACCOUNTS {
        let uid = format!("u{account}");
        assert_eq!(updated.person_dn(account), built.person_dn(account));
        assert_eq!(updated.account_of(&uid), built.account_of(&uid));
    }
    let viewer = [Viewer::Application, Viewer::Anonymous, Viewer::Person(5)][step as usize % 3];
    for filter in FILTERS {
        let mut search = request(BASE, Scope::Subtree, filter, &["*", "+"]);
        let key = SortKey {
            attribute: "cn".to_owned(),
            rule: None,
            is_reversed: false,
        };
        search.controls.sort = step.is_multiple_of(2).then(|| Sort {
            keys: vec![key],
            is_critical: true,
        });
        let mut next = Some(Vec::new());
        while let Some(cookie) = next {
            search.controls.paging = Some(Paging { size: 13, cookie });
            let answer = run(updated, &search, viewer);
            assert_eq!(answer, run(built, &search, viewer), "step {step}, {filter}");
            next = answer.1.into_iter().find_map(|control| match control {
                ResponseControl::Paging(cookie) if !cookie.is_empty() => Some(cookie),
                _ => None,
            });
        }
    }
}

#[test]
fn updated_tree_answers_like_a_built_one() {
    let (mut random, mut contents, mut updates) = (Random(83), small_site(), 0);
    contents.persons = (0..ACCOUNTS).map(|account| random.person(account)).collect();
    let mut tree = build(&contents);
    for step in 0..120 {
        let count = random.below(3);
        let accounts = BTreeSet::from_iter((0..count).map(|_| random.below(ACCOUNTS)));
        contents.persons.retain(|person| !accounts.contains(&person.account));
        for account in &accounts {
            if random.below(4) > 0 {
                contents.persons.push(random.person(*account));
            }
        }
        let number = random.below(6);
        contents.teams.retain(|team| team.name != format!("u{number}"));
        if random.below(3) > 0 {
            contents.teams.push(random.team(number));
        }
        let mut changed = contents.clone();
        changed.persons.retain(|person| accounts.contains(&person.account));
        let built = build(&contents);
        let updated = tree.updated(&layout(), &accounts, &changed);
        if let Some(updated) = &updated {
            assert_same(updated, &built, step);
            updates += 1;
        }
        tree = updated.filter(|_| step % 20 > 0).unwrap_or(built);
    }
    assert!(updates > 60, "{updates}");
}

#[test]
fn update_is_refused_for_a_taken_name_and_for_too_many_persons() {
    let tree = build(&small_site());
    let is_updated = |persons: Vec<Person>| {
        let accounts = BTreeSet::from_iter(persons.iter().map(|person| person.account));
        let contents = Contents {
            persons,
            ..Contents::default()
        };
        tree.updated(&layout(), &accounts, &contents).is_some()
    };
    assert!(is_updated(vec![person(1, "amiller", "")]));
    assert!(!is_updated(vec![person(9, "AMiller", "")]));
    let many = (0..=OVERLAY_PERSONS_MAX as u64).map(|account| person(account, &format!("u{account}"), ""));
    assert!(!is_updated(many.collect()));
}
