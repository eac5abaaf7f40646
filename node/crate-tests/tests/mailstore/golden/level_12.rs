//! Scripts of level 12: persons, login restrictions, last logins, moved addresses, the expiry of Junk and Trash, and the
//! save date of undeleted mail.

use cluster_directory::limits::{LOGINS_BATCH_MAX, PERSON_TEXT_BYTES_MAX};
use cluster_directory::testing::{address, address_targets, bootstrap_command, credential, domain, update_account};
use cluster_directory::{
    AddAddress, AddAlias, AddDomain, BeginErasure, EndErasure, FirstPassword, LoginChange, PersonChange, PolicyChange,
    RecordLogins, RemoveAccount, RestoreAccount, SetCredentials, SetMoved, SetPolicy, UpdateAccount,
};
use mail_model::AccountId;

use super::Script;
use super::level_7_forwarding::account;
use super::log::Machine::{Directory, Mail};
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[
    ("level-12/directory-persons", Directory, directory),
    ("level-12/mail-undelete", Mail, super::level_9_undelete::undelete),
];

pub(super) fn directory(log: &mut Recorder) {
    log.expect_changed(bootstrap_command());
    for name in ["a.org", "b.org"] {
        log.expect_changed(AddDomain { domain: domain(name) });
    }
    let ann = account(log, "ann@a.org");
    logins(log, ann);
    persons(log, ann);
    moved(log, ann);
    let changes = vec![PolicyChange::JunkDays(Some(30)), PolicyChange::TrashDays(Some(7))];
    log.expect_changed(SetPolicy { changes });
    let changes = vec![PolicyChange::JunkDays(None)];
    log.expect_changed(SetPolicy { changes });
}

fn logins(log: &mut Recorder, account: AccountId) {
    let lock = [LoginChange::Locked(true), LoginChange::Expires(Some(7))];
    log.expect_changed(update_account(account, &lock));
    log.outcome(update_account(account, &lock));
    log.expect_unchanged(update_account(AccountId(99), &lock));
    log.expect_changed(update_account(account, &[LoginChange::MustChangePassword(true)]));
    let credentials = Vec::new();
    log.expect_changed(SetCredentials { account, credentials });
    let first_password = |value| UpdateAccount {
        first_password: Some(FirstPassword {
            credentials: vec![credential(value)],
            must_change: true,
        }),
        ..update_account(account, &[])
    };
    log.expect_unchanged(first_password(""));
    log.expect_changed(first_password("one"));
    log.outcome(first_password("two"));
    let accounts = vec![AccountId(99), account];
    log.expect_changed(RecordLogins { accounts });
    let accounts = vec![account; LOGINS_BATCH_MAX + 1];
    log.expect_unchanged(RecordLogins { accounts });
}

fn persons(log: &mut Recorder, ann: AccountId) {
    let set = |account, uuid, requires_uuid, uid: Option<&str>| UpdateAccount {
        person: Some(PersonChange {
            uuid: [uuid; 16],
            requires_uuid,
            uid: uid.map(str::to_owned),
            name: Some("Ann Smith".to_owned()),
            given_name: Some("Ann".to_owned()),
            surname: Some("Smith".to_owned()),
            ..PersonChange::default()
        }),
        ..update_account(account, &[])
    };
    log.expect_changed(set(ann, 1, false, None));
    log.expect_unchanged(set(ann, 2, true, None));
    log.expect_unchanged(set(ann, 1, true, Some(&"x".repeat(PERSON_TEXT_BYTES_MAX + 1))));
    let second = account(log, "ann@b.org");
    log.expect_unchanged(set(second, 1, true, None));
    log.expect_unchanged(set(second, 2, true, Some("ANN")));
    log.expect_changed(set(second, 2, true, None));
    log.describe("a removed account keeps its uid until it is erased");
    log.expect_changed(RemoveAccount { account: second });
    let third = account(log, "ann@b.org");
    log.expect_changed(set(third, 3, false, None));
    let (account, retention_ms) = (second, 0);
    log.expect_changed(BeginErasure { account, retention_ms });
    log.expect_changed(EndErasure { account });
    log.expect_changed(set(third, 4, false, Some("ann@b.org")));
}

fn moved(log: &mut Recorder, ann: AccountId) {
    let set = |old| SetMoved {
        address: address(old),
        moved_to: Some(address("new@far.org")),
    };
    log.expect_unchanged(set("ann@far.org"));
    for old in ["ann@a.org", "bob@a.org", "cat@a.org", "dan@a.org", "eve@a.org"] {
        log.expect_changed(set(old));
    }
    log.expect_changed(SetMoved {
        moved_to: None,
        ..set("eve@a.org")
    });
    log.describe("a new owner of the address deletes the entry");
    log.expect_changed(RemoveAccount { account: ann });
    log.expect_changed(RestoreAccount {
        account: ann,
        credentials: Vec::new(),
    });
    account(log, "bob@a.org");
    log.expect_changed(AddAddress {
        account: ann,
        address: address("cat@a.org"),
    });
    log.expect_changed(AddAlias {
        address: address("dan@a.org"),
        targets: address_targets(&["ann@a.org"]),
    });
}
