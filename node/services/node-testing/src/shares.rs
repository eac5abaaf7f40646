//! Shared accounts and shares for tests.

use cluster_directory::testing::{address, set_share};
use cluster_directory::{AddSharedAccount, NewAccount, Read};
use mail_model::{Grantee, Rights, SendRight};
use mailstore::Account;

use crate::TestServices;

/// Creates the shared account `office@demo.test`, and returns its own handle.
pub async fn add_office(services: &TestServices) -> Account {
    let command = AddSharedAccount {
        address: address("office@demo.test"),
        quota_bytes: None,
    };
    let added = services.directory.add_account(command).await;
    let NewAccount { account, group, .. } = added.expect("the account is added");
    let activated = accounts::activate(&services.directory, &services.store, account, group, None).await;
    activated.expect("the account is activated");
    services.store.account(account, group)
}

/// Shares the whole account `owner` with the person who has the login name `user`.
pub async fn share_with(services: &TestServices, owner: &Account, user: &str, rights: Rights, send: SendRight) {
    let record = services.directory.login_record(user, Read::Fresh).await;
    let person = record
        .expect("the directory answers")
        .expect("the account exists")
        .account;
    let command = set_share(owner.id(), Grantee::Account(person), rights, send);
    services.directory.change(command).await.expect("the share is set");
}
