//! A script of level 9: an owner changes the password, and creates and revokes app passwords.

use cluster_directory::limits::{APP_PASSWORD_NAME_BYTES_MAX, APP_PASSWORDS_MAX};
use cluster_directory::testing::{address, bootstrap_command, credential, domain};
use cluster_directory::{
    ActivateAccount, AddAccount, AddAppPassword, AddDomain, ChangePassword, ChangeReply, RecordAppPasswordUse,
    RemoveAppPasswords, RenewCredentials, SetCredentials,
};

use super::Script;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-9/directory-passwords", Directory, passwords)];

fn passwords(log: &mut Recorder) {
    log.expect_changed(bootstrap_command());
    log.expect_changed(AddDomain {
        domain: domain("a.org"),
    });
    let ann = AddAccount {
        address: address("ann@a.org"),
        credentials: vec![credential("first")],
        quota_bytes: None,
    };
    let ChangeReply::AccountAdded { account, .. } = log.outcome(ann) else {
        panic!("no account");
    };
    let first = log.last_index();
    let add = |version, name: &str| AddAppPassword {
        account,
        version,
        name: name.to_owned(),
        credentials: vec![credential("app")],
        scopes: None,
        expires_ms: None,
    };
    let change = |version| ChangePassword {
        account,
        version,
        credentials: vec![credential("changed")],
    };
    let renew = |version| RenewCredentials {
        account,
        version,
        credentials: vec![credential("first"), credential("keys")],
    };
    let remove = |id| RemoveAppPasswords { account, id };
    log.describe("only an active account");
    log.expect_unchanged(add(first, "phone"));
    log.expect_changed(ActivateAccount { account });
    log.expect_changed(add(first, "phone"));
    let id = log.last_index();
    log.expect_unchanged(add(first, "phone"));
    log.expect_unchanged(add(first, &"x".repeat(APP_PASSWORD_NAME_BYTES_MAX + 1)));
    log.expect_changed(add(first, &"x".repeat(APP_PASSWORD_NAME_BYTES_MAX)));
    log.describe("the same password in other schemes changes nothing else");
    log.expect_changed(renew(first));
    log.wait(1_000);
    log.expect_changed(RecordAppPasswordUse { account, id });
    log.expect_changed(remove(Some(id)));
    log.expect_unchanged(remove(Some(id)));
    log.expect_unchanged(RecordAppPasswordUse { account, id });
    for number in 1..APP_PASSWORDS_MAX {
        log.expect_changed(add(first, &number.to_string()));
    }
    log.expect_unchanged(add(first, "one too many"));
    log.describe("a new password removes them, and the old one counts no more");
    log.expect_changed(change(first));
    let second = log.last_index();
    log.expect_unchanged(change(first));
    log.expect_unchanged(renew(first));
    log.expect_unchanged(add(first, "phone"));
    log.expect_changed(add(second, "phone"));
    log.expect_changed(remove(None));
    log.expect_changed(remove(None));
    log.expect_changed(add(second, "phone"));
    let credentials = vec![credential("reset")];
    log.expect_changed(SetCredentials { account, credentials });
}
