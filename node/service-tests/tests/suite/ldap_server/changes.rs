//! `modifyTimestamp`, and what machines see of a person whose access ends.

use std::collections::BTreeMap;

use cluster_directory::testing::{Replica, address, update_account};
use cluster_directory::{
    AddAlias, ChangeTeam, Directory, DirectoryCommand, DisableAccount, LoginChange, Members, NumberChange,
    PersonChange, PosixChange, Read, RemoveTeam, RenameAccount, SshKey, Target, TrackModifications, UpdateAccount,
};
use ldap_server::load::{Loaded, ServedTimes};
use ldap_server::update::{Update, changes_after};
use ldap_wire::{Scope, testing};
use mail_model::AccountId;
use node_base::clock::now_ms;
use node_base::testing::wait_until;
use node_testing::node_at_latest_level;

use super::site::{ANN, BASE, CAMPUS, Client, Site};

fn posix_person(account: AccountId, uid: &str) -> UpdateAccount {
    let posix = PosixChange {
        uid_number: Some(NumberChange::Set(2_000 + account.0 as u32)),
        add_keys: vec![SshKey {
            line: "ssh-ed25519 AAAA".to_owned(),
            is_copied: false,
        }],
        ..PosixChange::default()
    };
    UpdateAccount {
        person: Some(PersonChange {
            uuid: [account.0 as u8; 16],
            uid: Some(uid.to_owned()),
            posix: Some(Box::new(posix)),
            ..PersonChange::default()
        }),
        ..update_account(account, &[])
    }
}

fn members(accounts: &[AccountId], teams: &[&str]) -> Members {
    Members {
        accounts: accounts.iter().copied().collect(),
        teams: teams.iter().map(|name| (*name).to_owned()).collect(),
    }
}

fn add(name: &str, add: Members) -> ChangeTeam {
    ChangeTeam {
        name: name.to_owned(),
        new_uuid: Some([name.as_bytes()[0]; 16]),
        add,
        ..ChangeTeam::default()
    }
}

/// The time of each entry by its first name, as a node that has just started derives it.
async fn times(directory: &Directory, now_ms: u64) -> BTreeMap<String, u64> {
    let loaded = Loaded::read(directory, now_ms).await.unwrap();
    let (contents, _) = loaded.into_contents(&ServedTimes::new());
    let persons = contents.persons.into_iter();
    let persons = persons.map(|person| (person.first_uid.unwrap_or(person.uid), person.modified_ms.unwrap()));
    let teams = contents
        .teams
        .into_iter()
        .map(|team| (team.name, team.modified_ms.unwrap()));
    persons.chain(teams).collect()
}

/// The names of the entries whose time the command advances. The replica's clock advances by a second with each command.
async fn changed_by(directory: &Directory, command: impl Into<DirectoryCommand>) -> String {
    let before = times(directory, 0).await;
    directory.change(command).await.unwrap();
    let after = times(directory, 0).await;
    assert!(after.iter().all(|(name, time_ms)| Some(time_ms) >= before.get(name)));
    let changed = after
        .iter()
        .filter(|(name, time_ms)| Some(*time_ms) != before.get(*name));
    Vec::from_iter(changed.map(|(name, _)| name.as_str())).join(" ")
}

#[tokio::test]
async fn time_advances_exactly_for_the_entries_that_change() {
    let mut replica = Replica::with_domain_at("a.org", mail_model::Level::POSIX_ACCOUNTS);
    let [ann, bob] = ["ann@a.org", "bob@a.org"].map(|name| replica.add_active_account(name));
    let directory = &Directory::new(replica.into_group());
    directory.change(TrackModifications {}).await.unwrap();
    assert_eq!(changed_by(directory, posix_person(ann, "ann")).await, "ann");
    assert_eq!(changed_by(directory, posix_person(bob, "bob")).await, "bob");
    assert_eq!(changed_by(directory, posix_person(bob, "bob")).await, "");
    assert_eq!(changed_by(directory, add("lab", members(&[ann], &[]))).await, "ann lab");
    assert_eq!(
        changed_by(directory, add("mid", members(&[], &["lab"]))).await,
        "ann lab mid"
    );
    let top = ChangeTeam {
        gid_number: Some(NumberChange::Set(3_000)),
        ..add("top", members(&[], &["mid"]))
    };
    assert_eq!(changed_by(directory, top).await, "ann lab mid top");
    // Only the POSIX group lists the members of nested teams.
    assert_eq!(
        changed_by(directory, add("lab", members(&[bob], &[]))).await,
        "bob lab top"
    );
    assert_eq!(changed_by(directory, posix_person(ann, "asmith")).await, "ann lab top");
    let rename = RenameAccount {
        account: ann,
        address: address("asmith@a.org"),
    };
    assert_eq!(changed_by(directory, rename).await, "ann");
    let alias = AddAlias {
        address: address("mid@a.org"),
        targets: vec![Target::Team("MID".to_owned())],
    };
    assert_eq!(changed_by(directory, alias).await, "mid");
    assert_eq!(
        changed_by(directory, update_account(bob, &[LoginChange::Locked(true)])).await,
        "bob"
    );
    assert_eq!(changed_by(directory, DisableAccount { account: bob }).await, "lab top");
    assert_eq!(
        changed_by(directory, RemoveTeam { name: "top".to_owned() }).await,
        "ann lab mid"
    );
    let leave = ChangeTeam {
        remove: members(&[ann], &[]),
        ..add("lab", Members::default())
    };
    assert_eq!(changed_by(directory, leave).await, "ann lab");

    let end_ms = 9_000_000;
    assert_eq!(
        changed_by(directory, update_account(ann, &[LoginChange::Expires(Some(end_ms))])).await,
        "ann"
    );
    assert_eq!(
        Loaded::read(directory, end_ms - 1).await.unwrap().next_expiry_ms,
        Some(end_ms)
    );
    assert_eq!(times(directory, end_ms).await["ann"], end_ms);
}

#[tokio::test]
async fn update_reads_only_the_accounts_that_change() {
    let mut replica = Replica::with_domain_at("a.org", mail_model::Level::ACCOUNT_BATCHES);
    let [ann, bob, cat] = ["ann@a.org", "bob@a.org", "cat@a.org"].map(|name| replica.add_active_account(name));
    let directory = &Directory::new(replica.into_group());
    directory.change(cluster_directory::TrackPeople {}).await.unwrap();
    directory.change(TrackModifications {}).await.unwrap();
    for (account, uid) in [(ann, "ann"), (bob, "bob"), (cat, "cat")] {
        directory.change(posix_person(account, uid)).await.unwrap();
    }
    let loaded = Loaded::read(directory, 0).await.unwrap();
    let (_, mut baseline) = loaded.into_contents(&ServedTimes::new());
    baseline.is_snapshot = true;
    let alias = AddAlias {
        address: address("lab@a.org"),
        targets: vec![Target::Team("lab".to_owned())],
    };
    let lock = |is_locked| update_account(ann, &[LoginChange::Locked(is_locked)]);
    let steps: [(DirectoryCommand, bool, Vec<AccountId>); 7] = [
        (lock(true).into(), true, vec![ann]),
        // Without the list, the times name Ann, and Cat as the latest change before the load.
        (lock(false).into(), false, vec![ann, cat]),
        (add("lab", members(&[bob], &[])).into(), true, vec![bob]),
        (alias.into(), true, vec![]),
        (add("top", members(&[], &["lab"])).into(), true, vec![bob]),
        (posix_person(bob, "bobby").into(), true, vec![bob]),
        (DisableAccount { account: bob }.into(), true, vec![bob]),
    ];
    for (command, is_listed, expected) in steps {
        let seen = directory.people_changes(Read::Local).await.unwrap().last().copied();
        directory.change(command).await.unwrap();
        let changes = directory.people_changes(Read::Local).await.unwrap();
        let listed = changes_after(&changes, seen).filter(|_| is_listed);
        let update = Box::pin(Update::read(directory, &mut baseline, listed, 0)).await;
        let update = update.unwrap().unwrap();
        assert_eq!(Vec::from_iter(update.accounts.iter().copied().map(AccountId)), expected);
        assert_eq!(update.has_scanned, !is_listed);
        let (loaded, _) = Loaded::read(directory, 0)
            .await
            .unwrap()
            .into_contents(&ServedTimes::new());
        for person in &loaded.persons {
            assert_eq!(Some(baseline.times[&person.uuid]), person.modified_ms, "{}", person.uid);
        }
        assert_eq!(format!("{:?}", update.contents.teams), format!("{:?}", loaded.teams));
    }
}

/// The names of the attributes that show Ann's access. The filter waits for the latest tree.
async fn access(client: &mut Client) -> String {
    let filter = "(&(uid=ann)(|(createTimestamp>=19700101000000.0Z)(modifyTimestamp>=19700101000000.0Z)))";
    let search = testing::search(1, BASE, Scope::Subtree, filter, &["sshPublicKey", "shadowExpire"], &[]);
    let entries = client.ask(&search).await.entries;
    String::from_iter(entries.iter().flat_map(|entry| entry.attributes.keys().cloned()))
}

#[tokio::test]
async fn no_key_is_served_after_a_lock_or_an_end_date() {
    let site = Site::on(node_at_latest_level(1).await);
    let (ann, mut client) = (site.account(1).await, site.connect(CAMPUS));
    site.change(posix_person(ann, "ann")).await;
    wait_until(async || access(&mut client).await == "sshPublicKey").await;
    let has_time = testing::search(1, ANN, Scope::Base, "(modifyTimestamp=*)", &[], &[]);
    wait_until(async || client.ask(&has_time).await.entries.len() == 1).await;
    for (change, shown) in [
        (LoginChange::Locked(true), "shadowExpire"),
        (LoginChange::Locked(false), "sshPublicKey"),
        // No command follows when this time passes.
        (LoginChange::Expires(Some(now_ms() + 2_000)), "shadowExpire"),
    ] {
        site.update(1, None, vec![change]).await;
        wait_until(async || access(&mut client).await == shown).await;
    }
}
