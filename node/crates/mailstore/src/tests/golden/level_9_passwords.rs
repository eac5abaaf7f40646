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
    log.changed(bootstrap_command());
    log.changed(AddDomain {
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
    log.about("only an active account");
    log.unchanged(add(first, "phone"));
    log.changed(ActivateAccount { account });
    log.changed(add(first, "phone"));
    let id = log.last_index();
    log.unchanged(add(first, "phone"));
    log.unchanged(add(first, &"x".repeat(APP_PASSWORD_NAME_BYTES_MAX + 1)));
    log.changed(add(first, &"x".repeat(APP_PASSWORD_NAME_BYTES_MAX)));
    log.about("the same password in other schemes changes nothing else");
    log.changed(renew(first));
    log.wait(1_000);
    log.changed(RecordAppPasswordUse { account, id });
    log.changed(remove(Some(id)));
    log.unchanged(remove(Some(id)));
    log.unchanged(RecordAppPasswordUse { account, id });
    for number in 1..APP_PASSWORDS_MAX {
        log.changed(add(first, &number.to_string()));
    }
    log.unchanged(add(first, "one too many"));
    log.about("a new password removes them, and the old one counts no more");
    log.changed(change(first));
    let second = log.last_index();
    log.unchanged(change(first));
    log.unchanged(renew(first));
    log.unchanged(add(first, "phone"));
    log.changed(add(second, "phone"));
    log.changed(remove(None));
    log.changed(remove(None));
    log.changed(add(second, "phone"));
    let credentials = vec![credential("reset")];
    log.changed(SetCredentials { account, credentials });
}
