//! Scripts of level 15: contact details, the permanent uid of a DN, teams, and LDAP applications.

use cluster_directory::limits::{ENTRY_NAME_BYTES_MAX, PERSON_TEXT_BYTES_MAX, TEAM_ACCOUNTS_MAX};
use cluster_directory::testing::{address, bootstrap_command, domain, update_account};
use cluster_directory::{
    ActivateAccount, AddAlias, AddDomain, ChangeTeam, Members, PersonChange, RemoveAlias, RemoveApplication,
    RemoveTeam, SetApplication, Target, TrackPeople, UpdateAccount,
};
use mail_model::AccountId;

use super::Script;
use super::level_7_forwarding::account;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[
    ("level-15/directory-persons", Directory, super::level_12::directory),
    ("level-15/directory-teams", Directory, directory),
];

fn directory(log: &mut Recorder) {
    log.expect_changed(bootstrap_command());
    log.expect_changed(AddDomain {
        domain: domain("a.org"),
    });
    log.expect_changed(TrackPeople {});
    let ann = account(log, "ann@a.org");
    for (uid, is_hidden) in [("ann", true), ("asmith", false), ("ann", false)] {
        log.expect_changed(UpdateAccount {
            person: Some(PersonChange {
                uid: Some(uid.to_owned()),
                phone: Some("+1 555 0100".to_owned()),
                room: Some("B 12".to_owned()),
                department: Some("Optics".to_owned()),
                is_hidden: Some(is_hidden),
                ..PersonChange::default()
            }),
            ..update_account(ann, &[])
        });
    }
    teams(log, ann);
    applications(log);
    log.expect_changed(ActivateAccount { account: ann });
}

fn teams(log: &mut Recorder, ann: AccountId) {
    let add = |name: &str, accounts: &[AccountId], teams: &[&str]| ChangeTeam {
        name: name.to_owned(),
        new_uuid: Some([1; 16]),
        add: Members {
            accounts: accounts.iter().copied().collect(),
            teams: teams.iter().map(|name| (*name).to_owned()).collect(),
        },
        ..ChangeTeam::default()
    };
    let describe = |description: &str| ChangeTeam {
        name: "lab".to_owned(),
        description: Some(description.to_owned()),
        ..ChangeTeam::default()
    };
    log.expect_unchanged(describe("Optics"));
    log.expect_unchanged(add(&"x".repeat(ENTRY_NAME_BYTES_MAX + 1), &[], &[]));
    log.expect_unchanged(add("Lab", &[AccountId(99)], &[]));
    let too_many = Vec::from_iter((0..=TEAM_ACCOUNTS_MAX as u64).map(AccountId));
    log.expect_unchanged(add("Lab", &too_many, &[]));
    log.expect_changed(add("Lab", &[ann], &[]));
    log.expect_changed(describe("Optics"));
    log.expect_unchanged(describe(&"x".repeat(PERSON_TEXT_BYTES_MAX + 1)));
    log.expect_changed(add("All", &[ann], &["LAB"]));
    log.expect_unchanged(add("lab", &[], &["all"]));
    let (address, targets) = (address("all@a.org"), vec![Target::Team("all".to_owned())]);
    log.expect_changed(AddAlias {
        address: address.clone(),
        targets: targets.clone(),
    });
    let remove = |name: &str| RemoveTeam { name: name.to_owned() };
    for name in ["lab", "all", "none"] {
        log.expect_unchanged(remove(name));
    }
    log.expect_changed(ChangeTeam {
        remove: add("", &[ann], &["lab"]).add,
        ..add("all", &[], &[])
    });
    log.expect_changed(RemoveAlias { address, targets });
    for name in ["lab", "all"] {
        log.expect_changed(remove(name));
    }
}

fn applications(log: &mut Recorder) {
    let set = |name: &str, is_new: bool| SetApplication {
        name: name.to_owned(),
        new_uuid: is_new.then_some([2; 16]),
        password_sha256: [u8::from(is_new); 32],
    };
    log.expect_unchanged(set("Wiki", false));
    log.expect_changed(set("Wiki", true));
    log.expect_unchanged(set("wiki", true));
    log.expect_changed(set("wiki", false));
    let remove = RemoveApplication {
        name: "WIKI".to_owned(),
    };
    log.expect_changed(remove.clone());
    log.expect_unchanged(remove);
}
