//! Scripts of level 24: POSIX numbers, SSH keys, and the times at which persons and teams change.

use cluster_directory::limits::{PERSON_TEXT_BYTES_MAX, SSH_KEY_BYTES_MAX, SSH_KEYS_MAX};
use cluster_directory::testing::{
    address, bootstrap_command, domain, rebootstrap_command, source_entry, update_account,
};
use cluster_directory::{
    ActivateAccount, AddAlias, AddDomain, BeginErasure, ChangeTeam, DisableAccount, EndErasure, LoginChange, Members,
    NumberChange, PersonChange, PosixChange, PosixSettings, RecoverFromReplica, RemoveAccount, RemoveAlias, RemoveTeam,
    RenameAccount, SetPosixSettings, SshKey, SyncAccount, Target, TrackModifications, TrackPeople, UpdateAccount,
};
use mail_model::{AccountId, ReplicaId};

use super::Script;
use super::level_7_forwarding::account;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[
    ("level-24/directory-posix", Directory, posix),
    ("level-25/directory-posix", Directory, posix),
    ("level-24/directory-modifications", Directory, modifications),
    ("level-25/directory-modifications", Directory, modifications),
];

fn bootstrap(log: &mut Recorder) {
    log.expect_changed(bootstrap_command());
    log.expect_changed(AddDomain {
        domain: domain("a.org"),
    });
}

fn person(account: AccountId, posix: Option<PosixChange>) -> PersonChange {
    PersonChange {
        uuid: u128::from(account.0).to_be_bytes(),
        posix: posix.map(Box::new),
        ..PersonChange::default()
    }
}

fn update(account: AccountId, posix: Option<PosixChange>) -> UpdateAccount {
    UpdateAccount {
        person: Some(person(account, posix)),
        ..update_account(account, &[])
    }
}

fn numbers(uid_number: NumberChange, gid_number: Option<u32>) -> Option<PosixChange> {
    Some(PosixChange {
        uid_number: Some(uid_number),
        gid_number,
        ..PosixChange::default()
    })
}

fn team(name: &str, gid_number: Option<NumberChange>) -> ChangeTeam {
    ChangeTeam {
        name: name.to_owned(),
        new_uuid: Some([1; 16]),
        gid_number,
        ..ChangeTeam::default()
    }
}

fn range(first: u32, last: u32) -> SetPosixSettings {
    let settings = PosixSettings {
        range: Some((first, last)),
        ..PosixSettings::default()
    };
    SetPosixSettings { settings }
}

fn erase(log: &mut Recorder, account: AccountId) {
    let retention_ms = 0;
    log.expect_changed(RemoveAccount { account });
    log.expect_changed(BeginErasure { account, retention_ms });
    log.expect_changed(EndErasure { account });
}

fn posix(log: &mut Recorder) {
    use NumberChange::{Assign, Remove, Reuse, Set};
    bootstrap(log);
    let [ann, bob, cy, root] = ["ann", "bob", "cy", "root"].map(|name| account(log, &format!("{name}@a.org")));
    log.describe("numbers and names that are refused");
    for (change, gid_number) in [(Assign, None), (Set(0), None), (Set(999), None), (Remove, Some(2_000))] {
        log.expect_unchanged(update(ann, numbers(change, gid_number)));
    }
    log.expect_unchanged(update(root, numbers(Set(2_000), None)));
    log.expect_unchanged(team("a:b", Some(Set(2_000))));
    log.expect_unchanged(range(60_000, 70_000));
    log.describe("automatic numbers");
    log.expect_changed(range(2_000, 2_002));
    for id in [root, ann, bob] {
        log.expect_changed(update(id, None));
    }
    log.expect_unchanged(UpdateAccount {
        person: Some(PersonChange {
            uid: Some("backup".to_owned()),
            ..person(ann, None)
        }),
        ..update_account(ann, &[])
    });
    log.expect_changed(team("sudo", None));
    log.expect_unchanged(team("sudo", Some(Assign)));
    log.expect_changed(team("lab", None));
    log.expect_changed(update(cy, None));
    log.expect_unchanged(update(cy, numbers(Assign, None)));
    log.describe("given numbers");
    log.expect_unchanged(update(cy, numbers(Set(2_000), None)));
    log.expect_unchanged(team("lab", Some(Reuse(2_000))));
    log.expect_changed(SyncAccount {
        account: cy,
        entry: Some(source_entry(&["cy@a.org"])),
        person: Some(person(cy, numbers(NumberChange::Copy(5_000), Some(100)))),
    });
    log.expect_changed(team("lab", Some(NumberChange::Copy(100))));
    log.expect_changed(team("lab", Some(Remove)));
    log.expect_changed(update(bob, numbers(Remove, None)));
    texts_and_keys(log, ann);
    erase(log, ann);
    log.expect_unchanged(update(bob, numbers(Set(2_000), None)));
    log.expect_changed(update(bob, numbers(Reuse(2_000), None)));
    log.describe("a restore and a recovery skip numbers");
    log.expect_changed(range(4_000, 9_000));
    log.expect_changed(rebootstrap_command());
    log.expect_changed(RecoverFromReplica::of(ReplicaId(100)));
    log.expect_changed(team("lab", Some(Assign)));
}

fn texts_and_keys(log: &mut Recorder, ann: AccountId) {
    let key = |line: String| SshKey { line, is_copied: false };
    let change = |gecos: &str, add_keys: Vec<SshKey>| {
        let change = PosixChange {
            home: Some("/srv/ann".to_owned()),
            shell: Some("/bin/sh".to_owned()),
            gecos: Some(gecos.to_owned()),
            remove_keys: vec!["0".to_owned()],
            add_keys,
            ..PosixChange::default()
        };
        update(ann, Some(change))
    };
    let keys = |count: usize| Vec::from_iter((0..count).map(|number| key(number.to_string())));
    log.expect_unchanged(change(&"x".repeat(PERSON_TEXT_BYTES_MAX + 1), Vec::new()));
    log.expect_unchanged(change("", vec![key("x".repeat(SSH_KEY_BYTES_MAX + 1))]));
    log.expect_unchanged(change("", keys(SSH_KEYS_MAX + 1)));
    log.expect_changed(change("Ann,,,", keys(2)));
    log.expect_changed(change("Ann,,,", Vec::new()));
}

fn modifications(log: &mut Recorder) {
    log.expect_unchanged(TrackModifications {});
    bootstrap(log);
    log.expect_changed(TrackPeople {});
    log.expect_changed(TrackModifications {});
    let ann = account(log, "ann@a.org");
    log.expect_changed(ActivateAccount { account: ann });
    log.expect_changed(update(ann, numbers(NumberChange::Set(2_000), None)));
    log.describe("neither changes an entry");
    log.expect_changed(update(ann, None));
    log.expect_changed(TrackModifications {});
    log.describe("changes of a person");
    log.expect_changed(update_account(ann, &[LoginChange::Locked(true)]));
    log.expect_changed(RenameAccount {
        account: ann,
        address: address("anna@a.org"),
    });
    log.describe("changes of teams");
    let add = |name: &str, accounts: &[AccountId], teams: &[&str]| ChangeTeam {
        add: Members {
            accounts: accounts.iter().copied().collect(),
            teams: teams.iter().map(|name| (*name).to_owned()).collect(),
        },
        ..team(name, None)
    };
    log.expect_changed(add("Lab", &[ann], &[]));
    log.expect_changed(add("All", &[], &["lab"]));
    let (address, targets) = (address("all@a.org"), vec![Target::Team("all".to_owned())]);
    log.expect_changed(AddAlias {
        address: address.clone(),
        targets: targets.clone(),
    });
    log.expect_changed(RemoveAlias { address, targets });
    log.expect_changed(DisableAccount { account: ann });
    erase(log, ann);
    for name in ["all", "lab"] {
        log.expect_changed(RemoveTeam { name: name.to_owned() });
    }
    log.expect_changed(RecoverFromReplica::of(ReplicaId(1)));
}
