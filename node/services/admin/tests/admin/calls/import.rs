//! Imports of accounts, in batches and below their level.

use admin::testing::AdminNode;
use admin_api::{AccountSettings, CheckImport, Forwarding, ImportAccounts, ImportRow, ListAccounts, QuotaSetting};
use cluster_directory::SyncAccount;
use cluster_directory::testing::{add_active_account, source_entry};
use mail_model::Level;

fn row(address: &str, uid: &str) -> ImportRow {
    ImportRow {
        address: address.to_owned(),
        settings: AccountSettings {
            uid: Some(uid.to_owned()),
            ..AccountSettings::default()
        },
        aliases: vec![format!("first.{address}"), format!("second.{address}")],
        quota: Some(QuotaSetting { bytes: Some(1 << 30) }),
        ..ImportRow::default()
    }
}

#[tokio::test]
async fn failed_row_stops_no_other_and_a_second_import_completes_it() {
    for level in [Level::SNOOZE, Level::ACCOUNT_BATCHES] {
        let admin = AdminNode::at_level(level).await;
        admin.add_domain("a.org", None).await;
        let disabled = ImportRow {
            is_disabled: Some(true),
            ..row("cem@a.org", "cem")
        };
        let mut rows = vec![
            row("ann@a.org", "ann"),
            row("bob@a.org", "ann"),
            row("eve@unknown.org", "eve"),
            disabled,
        ];
        let results = admin.call(ImportAccounts { rows: rows.clone() }).await;
        let succeeded = Vec::from_iter(results.iter().map(Result::is_ok));
        assert_eq!(succeeded, [true, false, false, true], "{results:?}");
        let listed = admin.call(ListAccounts { after: None }).await.rows;
        let states = Vec::from_iter(listed.iter().map(|account| account.state.as_str()));
        assert_eq!((states[0], states[2]), ("active", "disabled"));
        assert_ne!(states[1], "active");
        assert_eq!(
            listed[0].addresses,
            ["ann@a.org", "first.ann@a.org", "second.ann@a.org"]
        );

        rows[1] = row("bob@a.org", "bob");
        rows.remove(2);
        let results = admin.call(ImportAccounts { rows }).await;
        let plans = Vec::from_iter(results.into_iter().map(Result::unwrap));
        assert!(plans[0].changes.is_empty() && plans[1].is_new && plans[2].changes.is_empty());
        let again = admin.call(ListAccounts { after: None }).await.rows;
        assert_eq!((again.len(), again[1].state.as_str()), (3, "active"));
        assert_eq!(again[1].account, listed[1].account);
    }
}

#[tokio::test]
async fn forwarding_to_a_domain_alias_does_not_differ_after_its_import() {
    let admin = AdminNode::at_level(Level::ACCOUNT_BATCHES).await;
    admin.add_domain("a.org", None).await;
    admin.add_domain("b.org", Some("a.org")).await;
    admin.account("bob@a.org").await;
    admin.account("cem@a.org").await;
    let rows_for = |target: &str| {
        vec![ImportRow {
            forwarding: Some(Forwarding {
                targets: vec![target.to_owned()],
                keeps_copy: None,
            }),
            ..row("Ann@A.org", "Ann")
        }]
    };
    let rows = rows_for("Bob@b.org");
    let results = admin.call(ImportAccounts { rows }).await;
    assert!(results[0].is_ok(), "{results:?}");
    for (target, expected) in [("Bob@b.org", ""), ("cem@b.org", "forwarding")] {
        let rows = rows_for(target);
        let plan = admin.call(CheckImport { rows }).await.remove(0).unwrap();
        assert!(!plan.is_new);
        assert_eq!(plan.changes.join(", "), expected);
    }
}

#[tokio::test]
async fn plan_tells_when_the_details_of_a_copied_person_change() {
    let admin = AdminNode::new().await;
    let account = admin.account("ann@demo.test").await;
    admin.account("bob@demo.test").await;
    let link = SyncAccount {
        account,
        entry: Some(source_entry(&["ann@demo.test"])),
        person: None,
    };
    admin.node.services.directory.change(link).await.unwrap();
    for (address, name, expected) in [
        ("ann@demo.test", Some("Ann B"), true),
        ("ann@demo.test", None, false),
        ("bob@demo.test", Some("Bob B"), false),
    ] {
        let rows = vec![ImportRow {
            address: address.to_owned(),
            settings: AccountSettings {
                name: name.map(str::to_owned),
                is_locked: Some(true),
                ..AccountSettings::default()
            },
            ..ImportRow::default()
        }];
        let plan = admin.call(CheckImport { rows }).await.remove(0).unwrap();
        assert_eq!(plan.changes_copied_person, expected, "{address} {name:?}");
    }
}

#[tokio::test]
async fn check_finds_an_account_that_its_group_lacks() {
    let admin = AdminNode::new().await;
    admin.account("ann@demo.test").await;
    add_active_account(&admin.node.services.directory, "bob@demo.test").await;
    let rows = Vec::from(["ann", "bob", "cem"].map(|uid| row(&format!("{uid}@demo.test"), uid)));
    let results = admin.call(CheckImport { rows }).await;
    let found = Vec::from_iter(results.into_iter().map(|result| result.unwrap().has_mailboxes));
    assert_eq!(found, [Some(true), Some(false), None]);
}
