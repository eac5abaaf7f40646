//! POSIX numbers and SSH keys, as commands change them.

use mail_model::{Level, ReplicaId};

use super::*;
use crate::command::{
    BeginErasure, ChangeTeam, EndErasure, PersonChange, RecoverFromReplica, RemoveAccount, RemoveTeam, RestoreAccount,
    SetPosixSettings, UpdateAccount,
};
use crate::query::{Reply, Request};
use crate::record::PosixSettings;
use crate::rows;
use crate::testing::{Replica, rebootstrap_command, update_account};

fn replica() -> Replica {
    Replica::with_domain("a.org").at_level(Level::POSIX_ACCOUNTS)
}

fn with_range(first: u32, last: u32) -> SetPosixSettings {
    let settings = PosixSettings {
        range: Some((first, last)),
        ..PosixSettings::default()
    };
    SetPosixSettings { settings }
}

fn update(account: AccountId, uid: Option<&str>, posix: Option<PosixChange>) -> UpdateAccount {
    UpdateAccount {
        person: Some(PersonChange {
            uuid: u128::from(account.0).to_be_bytes(),
            uid: uid.map(str::to_owned),
            posix: posix.map(Box::new),
            ..PersonChange::default()
        }),
        ..update_account(account, &[])
    }
}

fn set(account: AccountId, uid_number: NumberChange, gid_number: Option<u32>) -> UpdateAccount {
    let change = PosixChange {
        uid_number: Some(uid_number),
        gid_number,
        ..PosixChange::default()
    };
    update(account, None, Some(change))
}

fn team(name: &str, uuid: u8, gid_number: Option<NumberChange>) -> ChangeTeam {
    ChangeTeam {
        name: name.to_owned(),
        new_uuid: Some([uuid; 16]),
        gid_number,
        ..ChangeTeam::default()
    }
}

fn person(replica: &Replica, account: AccountId) -> Person {
    rows::person(&replica.view(), account).unwrap().unwrap()
}

fn numbers(replica: &Replica, account: AccountId) -> Option<(u32, u32)> {
    person(replica, account)
        .posix
        .map(|posix| (posix.uid_number, posix.gid_number))
}

/// Adds an account with a person, and returns the numbers that it gets.
fn newcomer(replica: &mut Replica, name: &str) -> (AccountId, Option<(u32, u32)>) {
    let account = replica.add_active_account(&format!("{name}@a.org"));
    replica.apply_ok(update(account, None, None));
    (account, numbers(replica, account))
}

fn erase(replica: &mut Replica, account: AccountId) {
    let retention_ms = 0;
    replica.apply_ok(BeginErasure { account, retention_ms });
    replica.apply_ok(EndErasure { account });
}

#[track_caller]
fn assert_rejected(replica: &mut Replica, command: impl Into<crate::DirectoryCommand>, text: &str) {
    let rejection = replica.apply_rejected(command).to_string();
    assert!(rejection.contains(text), "{rejection}");
}

#[test]
fn numbers_are_assigned_only_when_switched_on_and_never_twice() {
    let mut replica = replica();
    let (old, assigned) = newcomer(&mut replica, "old");
    assert_eq!(assigned, None);
    assert_rejected(
        &mut replica,
        set(old, NumberChange::Assign, None),
        "not assigned automatically",
    );
    replica.apply_ok(with_range(2_000, 2_999));
    let (ann, assigned) = newcomer(&mut replica, "ann");
    assert_eq!(assigned, Some((2_000, 2_000)));
    let posix = person(&replica, ann).posix.unwrap();
    assert_eq!(
        (posix.home.rsplit_once('/'), &*posix.shell),
        (Some(("/home", "ann")), "/bin/bash")
    );
    replica.apply_ok(RemoveAccount { account: ann });
    erase(&mut replica, ann);
    replica.apply_ok(team("lab", 1, None));
    assert_eq!(
        rows::team(&replica.view(), "lab")
            .unwrap()
            .unwrap()
            .posix
            .unwrap()
            .gid_number,
        2_001
    );
    replica.apply_ok(RemoveTeam { name: "lab".to_owned() });
    assert_eq!(newcomer(&mut replica, "ann").1, Some((2_002, 2_002)));
    for _ in 0..2 {
        replica.apply_ok(set(old, NumberChange::Assign, None));
        assert_eq!(numbers(&replica, old), Some((2_003, 2_003)));
    }
    // Gaps below an imported user id or primary group stay unused.
    replica.apply_ok(set(old, NumberChange::Set(2_100), Some(2_200)));
    assert_eq!(newcomer(&mut replica, "bob").1, Some((2_201, 2_201)));
    assert_eq!(newcomer(&mut replica, "root").1, None);
}

#[test]
fn name_of_a_system_user_or_group_gets_only_a_given_number() {
    let mut replica = replica();
    replica.apply_ok(with_range(2_000, 2_999));
    let (backup, assigned) = newcomer(&mut replica, "backup");
    assert_eq!(assigned, None);
    assert_rejected(&mut replica, set(backup, NumberChange::Assign, None), "whose rights");
    replica.apply_ok(set(backup, NumberChange::Set(5_000), None));
    let (ann, _) = newcomer(&mut replica, "ann");
    assert_rejected(&mut replica, update(ann, Some("git"), None), "whose rights");
    let same_number = PosixChange {
        uid_number: Some(NumberChange::Set(2_000)),
        ..PosixChange::default()
    };
    replica.apply_ok(update(ann, Some("git"), Some(same_number)));
    replica.apply_ok(update(ann, None, None));
    replica.apply_ok(team("Sudo", 1, None));
    assert_rejected(
        &mut replica,
        team("sudo", 1, Some(NumberChange::Assign)),
        "whose rights",
    );
}

#[test]
fn used_up_range_stops_no_new_account() {
    let mut replica = replica();
    replica.apply_ok(with_range(2_000, 2_000));
    newcomer(&mut replica, "ann");
    let (bob, assigned) = newcomer(&mut replica, "bob");
    assert_eq!(assigned, None);
    assert_rejected(&mut replica, set(bob, NumberChange::Assign, None), "used up");
}

#[test]
fn restore_and_recovery_skip_the_numbers_that_lost_entries_may_have_assigned() {
    let mut replica = replica();
    replica.apply_ok(with_range(2_000, 9_999));
    newcomer(&mut replica, "ann");
    replica.apply_ok(RecoverFromReplica::of(ReplicaId(1)));
    assert_eq!(newcomer(&mut replica, "bob").1, Some((3_001, 3_001)));

    let mut replica = self::replica();
    replica.apply_ok(with_range(2_000, 9_999));
    replica.apply_ok(rebootstrap_command());
    let (ann, assigned) = newcomer(&mut replica, "ann");
    assert_eq!(assigned, Some((3_000, 3_000)));
    replica.apply_ok(set(ann, NumberChange::Set(2_999), None));
}

#[test]
fn conflicts_name_the_holder_and_a_former_number_needs_consent() {
    let mut replica = replica();
    let [ann, bob] = ["ann", "bob"].map(|name| newcomer(&mut replica, name).0);
    replica.apply_ok(set(ann, NumberChange::Set(5_000), None));
    let reuse = || set(bob, NumberChange::Reuse(5_000), None);
    assert_rejected(&mut replica, reuse(), "5000 belongs to ann@a.org");
    let lab = |change| team("lab", 1, Some(change));
    assert_rejected(
        &mut replica,
        lab(NumberChange::Set(5_000)),
        "the private group of ann@a.org",
    );
    replica.apply_ok(set(ann, NumberChange::Remove, None));
    assert!(person(&replica, ann).is_posix_removed);
    replica.apply_ok(set(ann, NumberChange::Set(5_000), None));
    replica.apply_ok(RemoveAccount { account: ann });
    assert_rejected(&mut replica, reuse(), "belongs to the removed account");
    erase(&mut replica, ann);
    assert_rejected(&mut replica, set(bob, NumberChange::Copy(5_000), None), "belonged to");
    replica.apply_ok(reuse());

    // A primary group may become a team later. A private group never falls on a team.
    replica.apply_ok(set(bob, NumberChange::Set(5_000), Some(6_000)));
    replica.apply_ok(lab(NumberChange::Set(6_000)));
    let cy = newcomer(&mut replica, "cy").0;
    assert_rejected(
        &mut replica,
        set(cy, NumberChange::Set(6_000), None),
        "belongs to the team lab",
    );
    replica.apply_ok(RemoveTeam { name: "lab".to_owned() });
    assert_rejected(
        &mut replica,
        team("lab", 2, Some(NumberChange::Set(6_000))),
        "belonged to the team lab",
    );
}

#[test]
fn dangerous_numbers_and_names_are_rejected() {
    let mut replica = replica();
    let ann = newcomer(&mut replica, "ann").0;
    for (uid_number, gid_number, text) in [
        (0, 2_000, "root or nobody"),
        (65_534, 2_000, "root or nobody"),
        (u32::MAX, 2_000, "root or nobody"),
        (2_000, 0, "root or nobody"),
        (100, 2_000, "below 1000"),
        (2_000, 27, "below 1000"),
        (2_000, 999, "below 1000"),
        (513, 513, "below 1000"),
    ] {
        assert_rejected(
            &mut replica,
            set(ann, NumberChange::Set(uid_number), Some(gid_number)),
            text,
        );
    }
    for (first, last) in [(500, 2_000), (3_000, 2_000), (60_000, 70_000)] {
        assert_rejected(&mut replica, with_range(first, last), "a range must");
    }
    replica.apply_ok(set(ann, NumberChange::Set(2_000), Some(513)));
    let settings = PosixSettings {
        lowest_number: 500,
        ..PosixSettings::default()
    };
    replica.apply_ok(SetPosixSettings { settings });
    replica.apply_ok(set(ann, NumberChange::Set(501), Some(100)));
    for uid in ["Root", "a:b", "a,b", "../x", "-x", "1000"] {
        assert_rejected(&mut replica, update(ann, Some(uid), None), "a name on Unix");
    }
    assert_rejected(
        &mut replica,
        team("R, D", 1, Some(NumberChange::Set(3_000))),
        "a name on Unix",
    );
    replica.apply_ok(update(ann, Some("asmith"), None));
    assert!(person(&replica, ann).posix.unwrap().home.ends_with("/ann"));
}

fn add_keys(account: AccountId, count: usize, bytes: usize) -> UpdateAccount {
    let key = |number: usize| SshKey {
        line: format!("{number:0bytes$}"),
        is_copied: false,
    };
    let change = PosixChange {
        add_keys: (0..count).map(key).collect(),
        ..PosixChange::default()
    };
    update(account, None, Some(change))
}

#[test]
fn restored_account_has_its_numbers_but_no_keys() {
    let mut replica = replica();
    let account = newcomer(&mut replica, "ann").0;
    replica.apply_ok(set(account, NumberChange::Set(5_000), None));
    assert_rejected(&mut replica, add_keys(account, SSH_KEYS_MAX + 1, 10), "SSH keys");
    replica.apply_ok(add_keys(account, 2, 10));
    replica.apply_ok(add_keys(account, 3, 10));
    assert_eq!(person(&replica, account).ssh_keys.len(), 3);
    replica.apply_ok(RemoveAccount { account });
    let credentials = Vec::new();
    replica.apply_ok(RestoreAccount { account, credentials });
    assert_eq!(numbers(&replica, account), Some((5_000, 5_000)));
    assert_eq!(person(&replica, account).ssh_keys, []);
}

#[test]
fn keys_count_toward_the_size_of_a_page() {
    let mut replica = replica();
    for name in ["a", "b", "c"] {
        let account = newcomer(&mut replica, name).0;
        replica.apply_ok(add_keys(account, SSH_KEYS_MAX, SSH_KEY_BYTES_MAX));
    }
    let Reply::Accounts(page) = replica.query(&Request::Accounts { after: None, limit: 9 }) else {
        panic!("no page")
    };
    assert_eq!((page.rows.len(), page.has_more), (2, true));
}

#[test]
fn earlier_level_stores_no_posix_attributes() {
    let mut replica = replica().at_level(Level(23));
    let ann = newcomer(&mut replica, "ann").0;
    assert_rejected(&mut replica, set(ann, NumberChange::Set(5_000), None), "needs level 24");
    assert_rejected(
        &mut replica,
        team("lab", 1, Some(NumberChange::Assign)),
        "needs level 24",
    );
}
