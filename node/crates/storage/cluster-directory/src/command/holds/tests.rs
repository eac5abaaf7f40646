//! Holds follow teams and addresses, and only a release ends them.

use mail_model::Level;

use super::*;
use crate::command::{
    BeginErasure, ChangeTeam, EndErasure, RemoveAccount, RemoveAddress, RemoveDomain, RemoveTeam, RestoreAccount,
    SyncAccount,
};
use crate::limits::PAGE_ROWS_MAX;
use crate::record::Members;
use crate::testing::{Replica, address, domain, source_entry};
use crate::{Directory, Read};

fn site() -> Replica {
    let mut replica = Replica::with_domain_at("a.org", Level::HOLDS);
    replica.add_domain("b.org");
    replica
}

fn applied_to(replica: &Replica, account: AccountId) -> AppliedHolds {
    let view = replica.view();
    let addresses = holds::addresses_of(&view, account).unwrap();
    holds::of_account(&view, account, &addresses).unwrap()
}

fn names(replica: &Replica, account: AccountId) -> Vec<String> {
    applied_to(replica, account).holds.into_keys().collect()
}

fn members(accounts: &[AccountId], teams: &[&str]) -> Members {
    Members {
        accounts: accounts.iter().copied().collect(),
        teams: teams.iter().map(|name| (*name).to_owned()).collect(),
    }
}

fn add_to(name: &str, accounts: &[AccountId], teams: &[&str]) -> ChangeTeam {
    ChangeTeam {
        name: name.to_owned(),
        new_uuid: Some([1; 16]),
        add: members(accounts, teams),
        ..ChangeTeam::default()
    }
}

fn on_domain(name: &str, held: &str) -> AddHold {
    AddHold::legal(name, HoldScope::Domain(domain(held)))
}

fn release_of(name: &str, accounts: &[AccountId]) -> ChangeHolds {
    ChangeHolds::Release(name.to_owned(), accounts.to_vec())
}

fn erase(account: AccountId) -> BeginErasure {
    BeginErasure {
        account,
        retention_ms: 0,
    }
}

#[test]
fn hold_on_a_team_covers_nested_later_and_former_members() {
    let mut replica = site();
    let [ann, bob, cy, di] =
        ["ann", "bob", "cy", "di"].map(|name| replica.add_active_account(&format!("{name}@a.org")));
    replica.apply_ok(add_to("Lab", &[ann], &[]));
    replica.apply_ok(add_to("All", &[], &["lab"]));
    replica.apply_ok(add_to("Guests", &[cy], &[]));
    replica.apply_ok(AddHold::legal("Audit", HoldScope::Team("all".to_owned())));
    assert!(names(&replica, bob).is_empty());
    replica.apply_ok(add_to("lab", &[bob], &["guests"]));
    let rejection = replica.apply_rejected(release_of("audit", &[bob]));
    assert!(rejection.to_string().contains("the team All"), "{rejection}");
    replica.apply_ok(ChangeTeam {
        remove: members(&[ann], &[]),
        ..add_to("lab", &[], &[])
    });
    replica.apply_ok(RemoveTeam { name: "all".to_owned() });
    for account in [ann, bob, cy] {
        assert_eq!(names(&replica, account), ["Audit"]);
    }
    replica.apply_ok(add_to("ALL", &[di], &[]));
    assert_eq!(names(&replica, di), ["Audit"], "a new team of that name is held too");
    replica.apply_ok(release_of("audit", &[ann]));
    assert!(names(&replica, ann).is_empty() && !names(&replica, bob).is_empty());
    replica.apply_ok(release_of("audit", &[]));
    replica.apply_ok(add_to("all", &[ann], &[]));
    assert!([ann, bob, cy, di].iter().all(|id| names(&replica, *id).is_empty()));
}

#[test]
fn hold_on_a_domain_stays_on_an_account_that_leaves_it() {
    let mut replica = site();
    let [ann, gone, bob] = ["ann@b.org", "gone@b.org", "bob@a.org"].map(|name| replica.add_active_account(name));
    replica.apply_ok(RemoveAccount { account: gone });
    replica.apply_ok(on_domain("tax", "b.org"));
    let version = applied_to(&replica, ann).version;
    replica.add_address(ann, "ann@a.org");
    replica.add_address(bob, "bob@b.org");
    assert!(applied_to(&replica, bob).version > version);
    for (account, old) in [(ann, "ann@b.org"), (bob, "bob@b.org")] {
        let address = address(old);
        replica.apply_ok(RemoveAddress { account, address });
    }
    let domain = domain("b.org");
    replica.apply_ok(RemoveDomain { domain });
    for account in [ann, gone, bob] {
        assert_eq!(names(&replica, account), ["tax"]);
    }
    assert_eq!(applied_to(&replica, ann).version, version);
}

#[test]
fn hold_on_a_domain_follows_the_addresses_from_an_ldap_source() {
    let mut replica = site();
    let account = replica.add_active_account("ann@a.org");
    replica.apply_ok(on_domain("tax", "b.org"));
    for (text, is_held) in [("ann@a.org", false), ("ann@b.org", true), ("ann@a.org", true)] {
        replica.apply_ok(SyncAccount {
            account,
            entry: Some(source_entry(&[text])),
            person: None,
        });
        assert_eq!(replica.account(account).addresses, [address(text)]);
        assert_eq!(names(&replica, account) == ["tax"], is_held, "{text}");
    }
}

#[test]
fn scheduled_release_waits_for_its_time_and_can_be_cancelled() {
    let mut replica = site();
    let [ann, bob, cy] = ["ann", "bob", "cy"].map(|name| replica.add_active_account(&format!("{name}@a.org")));
    let add = |scopes, days| AddHold {
        scopes,
        days,
        ..on_domain("tax", "b.org")
    };
    let mut scopes = [ann, bob, cy].map(HoldScope::Account).to_vec();
    scopes.push(HoldScope::Domain(domain("b.org")));
    replica.apply_ok(add(scopes, Some(9)));
    let schedule =
        |accounts: &[AccountId], delay_ms| ChangeHolds::ScheduleRelease("tax".to_owned(), accounts.to_vec(), delay_ms);
    let held_after_due = |replica: &mut Replica| {
        replica.apply_ok(ChangeHolds::ReleaseDue("tax".to_owned()));
        [ann, bob, cy].map(|account| !names(replica, account).is_empty())
    };
    replica.apply_ok(schedule(&[], 0));
    replica.apply_ok(schedule(&[ann], 0));
    replica.apply_ok(add(Vec::new(), None));
    assert_eq!(held_after_due(&mut replica), [true; 3], "both are cancelled");

    replica.apply_ok(schedule(&[ann, bob], 0));
    replica.apply_ok(schedule(&[cy], 1 << 40));
    replica.add_address(bob, "bob@b.org");
    assert_eq!(held_after_due(&mut replica), [false, true, true]);
    replica.apply_ok(schedule(&[], 0));
    assert_eq!(held_after_due(&mut replica), [false; 3]);
}

#[test]
fn held_account_is_not_erased() {
    let mut replica = site();
    let account = replica.add_active_account("ann@a.org");
    replica.apply_ok(on_domain("Smith v. Jones", "a.org"));
    replica.apply_ok(AddHold {
        days: Some(1),
        ..AddHold::legal("tax", HoldScope::Account(account))
    });
    replica.apply_ok(RemoveAccount { account });
    let credentials = Vec::new();
    replica.apply_ok(RestoreAccount { account, credentials });
    replica.apply_ok(RemoveAccount { account });
    for name in ["Smith v. Jones", "tax"] {
        let rejection = replica.apply_rejected(erase(account));
        assert!(rejection.to_string().contains(name), "{rejection}");
        replica.apply_ok(release_of(name, &[]));
    }
    replica.apply_ok(erase(account));
    let too_late = replica.apply_rejected(AddHold::legal("late", HoldScope::Account(account)));
    assert_eq!(too_late, Rejection::MailErased { account });
    replica.apply_ok(EndErasure { account });
    assert_eq!(applied_to(&replica, account), AppliedHolds::default());
}

#[test]
fn retention_ends_by_itself() {
    let applied = AppliedHolds {
        holds: BTreeMap::from([("tax".to_owned(), Some(2))]),
        ..AppliedHolds::default()
    };
    let end_ms = 5 + 2 * 86_400_000;
    assert_eq!(applied.covering(5, end_ms - 1), Some("tax"));
    assert_eq!(applied.covering(5, end_ms), None);
}

#[test]
fn only_a_hold_that_no_release_explains_is_recovered() {
    let mut replica = site();
    let [ann, bob] = ["ann@a.org", "bob@a.org"].map(|name| replica.add_active_account(name));
    replica.apply_ok(AddHold::legal("old", HoldScope::Account(ann)));
    let version = applied_to(&replica, ann).version;
    replica.apply_ok(release_of("old", &[]));
    replica.apply_ok(AddHold {
        days: Some(7),
        ..AddHold::legal("tax", HoldScope::Account(bob))
    });
    let found = [ann, bob, AccountId(99)].map(|account| HoldInGroup {
        account,
        terms: HoldTerms::INDEFINITE,
        version,
    });
    replica.apply_ok(ChangeHolds::Recover(found.to_vec()));
    assert!(names(&replica, ann).is_empty() && names(&replica, AccountId(99)).is_empty());
    assert_eq!(names(&replica, bob), ["recovered", "tax"]);
    let rows = replica.rows();
    replica.apply_ok(ChangeHolds::Recover(found.to_vec()));
    assert_eq!(replica.rows(), rows);
}

#[test]
fn bad_hold_changes_nothing() {
    let mut replica = site();
    replica.apply_ok(on_domain("tax", "a.org"));
    let rows = replica.rows();
    let with_days = |name, days| AddHold {
        days: Some(days),
        ..on_domain(name, "a.org")
    };
    let mut partly_wrong = on_domain("new", "b.org");
    partly_wrong.scopes.push(HoldScope::Team("nobody".to_owned()));
    for (command, part) in [
        (with_days("TAX", 5), "another number of days"),
        (with_days("new", 0), "from 1 to"),
        (on_domain("Recovered mail", "a.org"), "reserved"),
        (on_domain("new", "c.org"), "c.org"),
        (partly_wrong, "nobody"),
    ] {
        let rejection = replica.apply_rejected(command);
        assert!(rejection.to_string().contains(part), "{rejection}");
    }
    replica.apply_rejected(release_of("other", &[]));
    assert_eq!(replica.rows(), rows);
}

#[tokio::test]
async fn hold_on_a_large_domain_writes_three_rows_and_lists_all_accounts() {
    let mut replica = site();
    let ids = Vec::from_iter((0..=PAGE_ROWS_MAX).map(|number| replica.add_account(&format!("u{number}@a.org"))));
    let other = replica.add_active_account("bob@b.org");
    replica.apply_ok(RemoveAccount { account: ids[0] });
    let before = replica.rows().len();
    replica.apply_ok(on_domain("tax", "a.org"));
    assert_eq!(replica.rows().len(), before + 3);
    let directory = Directory::new(replica.into_group());
    let all = directory.holds(Read::Fresh).await.unwrap();
    let held = directory.held_accounts(&all, Read::Fresh).await.unwrap();
    assert_eq!(Vec::from_iter(held.iter().map(|found| found.account)), ids);
    assert_eq!(directory.is_held(ids[1], Read::Local).await, Ok(true));
    assert_eq!(directory.is_held(other, Read::Local).await, Ok(false));
}

#[test]
fn expiry_rule_ends_with_its_team_or_domain() {
    let mut replica = site();
    replica.apply_ok(add_to("Lab", &[], &[]));
    let scopes = [
        ExpiryScope::Team("lab".to_owned()),
        ExpiryScope::Domain(domain("b.org")),
    ];
    for scope in &scopes {
        replica.apply_rejected(ChangeHolds::SetExpiry(scope.clone(), Some(EXPIRY_DAYS_MIN - 1)));
        replica.apply_ok(ChangeHolds::SetExpiry(scope.clone(), Some(EXPIRY_DAYS_MIN)));
    }
    replica.apply_ok(RemoveTeam { name: "LAB".to_owned() });
    let domain = domain("b.org");
    replica.apply_ok(RemoveDomain { domain });
    assert!(replica.rows().keys().all(|row| !row.starts_with(key::EXPIRY_RULES)));
}
