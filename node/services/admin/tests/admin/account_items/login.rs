//! Whether securing an account ends its old password.

use admin::internals::account_items::login::old_password_survives_secure;
use cluster_directory::testing::source_entry;
use cluster_directory::{PreviousPassword, RemovedAccount, SourceLink};
use mail_model::GroupId;

#[test]
fn password_at_the_source_survives_until_a_reset_or_a_lock() {
    let tombstone = RemovedAccount {
        group: GroupId(1),
        address: None,
        removed_ms: 0,
        other_addresses: Vec::new(),
        quota_bytes: None,
        created_ms: None,
        is_erased: false,
        kind: cluster_directory::AccountKind::Person,
    };
    let mut account = tombstone.to_account();
    assert!(!old_password_survives_secure(&account, 1));
    let mut link = SourceLink::new(source_entry(&["ann@a.org"]));
    account.source = Some(Box::new(link.clone()));
    assert!(old_password_survives_secure(&account, 1));

    let mut locked = account.clone();
    locked.login_rules.is_locked = true;
    assert!(!old_password_survives_secure(&locked, 1));

    link.previous = Some(PreviousPassword {
        credentials: Vec::new(),
        replaced_ms: 0,
    });
    account.source = Some(Box::new(link));
    assert!(!old_password_survives_secure(&account, 1));
}
