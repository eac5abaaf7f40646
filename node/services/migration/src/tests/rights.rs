//! The rights on folders, in repeated imports and in a migration.

use cluster_directory::{AddAddress, ChangeTeam, ChangeTransfer, Members, RemoveShare, TransferRequest, TransferStep};
use mail_model::{AclGrantee, AclIdentifier, AclScope, FolderGrants, Grantee, ImportedRights, NamedGrant, Rights};
use mail_transfer::{CopyOptions, MISSING_RIGHTS, Progress};
use mailstore::record::Collection;
use node_testing::node_at_latest_level;

use super::switch::Migration;
use super::*;
use crate::rights::{import_rights, migrate_rights};

impl FakeServer {
    /// Each entry is a name and letters. `$` begins the name of a group.
    fn share(&mut self, folder: &str, entries: &[(&str, &str)]) {
        let entry = |(name, letters): &(&str, &str)| AclEntry {
            scope: AclScope::Folder,
            identifier: match name.strip_prefix('$') {
                Some(group) => AclIdentifier::Group(group.to_owned()),
                None if *name == "anyone" => AclIdentifier::Anyone,
                None => AclIdentifier::User((*name).to_owned()),
            },
            is_negative: false,
            rights: Rights::from_letters(letters).unwrap(),
            unsupported: Vec::new(),
        };
        self.acls.insert(folder.to_owned(), entries.iter().map(entry).collect());
    }
}

/// Copies the mail and the rights to `user1`.
async fn import(node: &TestNode, server: &mut FakeServer) -> ImportedRights {
    let (target, options, progress) = (endpoint(node, 1).await, CopyOptions::default(), Progress::default());
    Box::pin(mail_transfer::copy(server, &target, &options, &progress))
        .await
        .unwrap();
    let importing = migrate_rights(&node.services.directory, &target.account, server, false);
    Box::pin(importing).await.unwrap()
}

/// The grants of `user1` that count, as `FOLDER GRANTEE RIGHTS`.
async fn grants(node: &TestNode) -> Vec<String> {
    let account = endpoint(node, 1).await.account;
    let shares = node
        .services
        .directory
        .given_shares(account.id(), Read::Fresh)
        .await
        .unwrap();
    let stored = account.all_stored_grants(Freshness::Latest).await.unwrap();
    let mut lines = Vec::new();
    for info in account.list(Freshness::Latest).await.unwrap().mailboxes {
        for share in &shares {
            let rights = stored
                .get(&Collection::from(info.id))
                .and_then(|grants| grants.get(&share.grantee));
            lines.extend(rights.map(|rights| format!("{} {} {rights}", info.name, share.grantee_name)));
        }
    }
    lines.sort();
    lines
}

async fn grantee(node: &TestNode, user: usize) -> Grantee {
    Grantee::Account(endpoint(node, user).await.account.id())
}

async fn add_team(node: &TestNode, name: &str) {
    let team = ChangeTeam {
        name: name.to_owned(),
        new_uuid: Some([7; 16]),
        ..ChangeTeam::default()
    };
    node.services.directory.change(team).await.unwrap();
}

#[tokio::test]
async fn a_repeated_import_follows_the_source_but_brings_back_no_revoked_right() {
    let (node, mut server) = (node_at_latest_level(4).await, FakeServer::sample());
    server.share(
        "Work",
        &[
            ("user1", "lr"),
            ("user2", "lr"),
            ("User3@demo.test", "lri"),
            ("user4", "lr"),
        ],
    );
    let first = import(&node, &mut server).await;
    assert_eq!((first.changed, first.missing), (3, Vec::new()));
    assert_eq!(import(&node, &mut server).await, ImportedRights::default());

    let revoke = RemoveShare {
        owner: endpoint(&node, 1).await.account.id(),
        grantee: grantee(&node, 2).await,
        keeps_rights: false,
    };
    node.services.directory.change(revoke).await.unwrap();
    server.add("Work/private", "d");
    server.share("Work", &[("user2", "lrw"), ("User3@demo.test", "lrw")]);
    for changed in [2, 0] {
        let again = import(&node, &mut server).await;
        assert_eq!(grants(&node).await, ["Work user3@demo.test lrw"]);
        assert_eq!((again.changed, again.notes.len(), again.missing.len()), (changed, 1, 0));
    }
}

#[tokio::test]
async fn a_name_that_is_nobody_or_an_alias_is_reported_until_it_has_a_grantee() {
    let (node, mut server) = (node_at_latest_level(2).await, FakeServer::sample());
    let alias = AddAddress {
        account: endpoint(&node, 2).await.account.id(),
        address: Address::new("former@demo.test").unwrap(),
    };
    node.services.directory.change(alias).await.unwrap();
    server.share("Work", &[("former", "lr"), ("$Office", "lr")]);
    assert_eq!(import(&node, &mut server).await.missing.len(), 2);
    assert_eq!(grants(&node).await, [""; 0]);

    add_team(&node, "office").await;
    let missing = import(&node, &mut server).await.missing;
    assert!(
        matches!(&missing[..], [only] if only.contains("only an alias")),
        "{missing:?}"
    );
    assert_eq!(grants(&node).await, ["Work office lr"]);
}

#[tokio::test]
async fn the_switch_and_the_finish_give_rights_by_the_user_names_of_the_old_server() {
    let mut migration = Box::pin(Migration::start_on(node_at_latest_level(2).await)).await;
    let as_robert = ChangeTransfer {
        account: endpoint(&migration.node, 2).await.account.id(),
        step: TransferStep::Start("robert".to_owned()),
    };
    migration.node.services.directory.change(as_robert).await.unwrap();
    migration.server.share("Work", &[("robert", "lr"), ("$office", "l")]);
    migration
        .server
        .share("Archive", &[("user2", "lr"), ("user2@demo.test", "lr")]);
    migration.request(TransferRequest::Switch).await.unwrap();
    let copy = migration.transfer().await.unwrap().copy.unwrap().0;
    let left = copy.notes.iter().filter(|note| note.starts_with(MISSING_RIGHTS));
    assert_eq!((left.count(), copy.missing), (3, 0), "{:?}", copy.notes);
    assert_eq!(grants(&migration.node).await, ["Work user2@demo.test lr"]);

    add_team(&migration.node, "office").await;
    migration.request(TransferRequest::Finish).await.unwrap();
    assert_eq!(
        grants(&migration.node).await,
        ["Work office l", "Work user2@demo.test lr"]
    );
}

#[tokio::test]
async fn below_the_level_of_sharing_rights_are_only_named() {
    let (node, mut server) = (node_at_import_level(2).await, FakeServer::sample());
    server.share("Work", &[("user2", "lr"), ("nobody", "lr")]);
    let outcome = import(&node, &mut server).await;
    assert_eq!((outcome.changed, outcome.notes.len(), outcome.missing.len()), (0, 1, 0));
}

#[tokio::test]
async fn a_folder_with_other_mail_gets_no_new_grantee() {
    let node = node_at_latest_level(2).await;
    let grant = NamedGrant {
        grantee: AclGrantee::User("user2".to_owned()),
        rights: Rights::PRESET_READ,
    };
    let folders = [FolderGrants {
        folder: "INBOX".to_owned(),
        grants: vec![grant],
        has_other_mail: true,
    }];
    let account = endpoint(&node, 1).await.account;
    for _ in 0..2 {
        let outcome = Box::pin(import_rights(&node.services.directory, &account, &folders, false)).await;
        assert_eq!(outcome.unwrap().unwrap().missing.len(), 1);
    }
    assert_eq!(grants(&node).await, [""; 0]);
}

#[tokio::test]
async fn a_migration_gives_and_records_only_the_rights_that_the_old_server_confirms() {
    let (node, mut server) = (node_at_latest_level(4).await, FakeServer::sample());
    let members = Members {
        accounts: [endpoint(&node, 3).await.account.id()].into(),
        ..Members::default()
    };
    let team = ChangeTeam {
        name: "office".to_owned(),
        new_uuid: Some([7; 16]),
        add: members,
        ..ChangeTeam::default()
    };
    node.services.directory.change(team).await.unwrap();
    server.share("Work", &[("user2", "lrw"), ("user4", "lr")]);
    server.share("Work/x", &[("$office", "lr")]);
    server.share("Empty", &[("anyone", "lr")]);
    server.effective_rights = [("user2", Rights::PRESET_READ), ("user3@demo.test", Rights::LOOKUP)].into();
    for changed in [2, 0] {
        let outcome = import(&node, &mut server).await;
        assert_eq!((outcome.changed, outcome.missing.len()), (changed, 4), "{outcome:?}");
        assert_eq!(grants(&node).await, ["Work user2@demo.test lr", "Work/x office l"]);
    }

    server.effective_rights = ["user2", "user3@demo.test", "user4"]
        .map(|user| (user, Rights::ALL))
        .into();
    let missing = import(&node, &mut server).await.missing;
    assert!(
        matches!(&missing[..], [only] if only.contains("of everyone")),
        "{missing:?}"
    );
    assert_eq!(
        grants(&node).await,
        [
            "Work user2@demo.test lrw",
            "Work user4@demo.test lr",
            "Work/x office lr"
        ]
    );
}
