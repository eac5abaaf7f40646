//! Tests of the client handle against a replica in memory.

use mail_model::ReplicaId;
use replication::testing::Fault;

use super::super::command::{ActivateAccount, AddAccount, AddAlias, BootstrapCluster, DisableAccount, RemoveAccount};
use super::super::key;
use super::super::record::Target;
use super::super::testing::{Replica, SystemGroup, address, bootstrap_command, mark, version_report};
use super::*;

fn with_ann() -> (SystemGroup, Directory, AccountId) {
    let mut replica = Replica::with_domain("a.org");
    let ann = replica.add_active_account("ann@a.org");
    let client = replica.into_group();
    let directory = Directory::new(client.clone());
    (client, directory, ann)
}

#[tokio::test]
async fn positive_local_answer_is_served_without_a_leader() {
    let (client, directory, ann) = with_ann();
    client.set(GroupId::SYSTEM, Fault::NoLeader);
    let route = directory.resolve(&address("ann@a.org")).await.unwrap();
    assert_eq!(route.accounts[0].account, ann);
    assert!(directory.may_send_as(ann, &address("ann@a.org")).await.unwrap());
    let record = directory.login_record("ann", Read::Local).await.unwrap().unwrap();
    assert_eq!(record.account, ann);
    assert_eq!(directory.resolve_postmaster().await.unwrap().accounts[0].account, ann);
}

#[tokio::test]
async fn negative_answer_is_temporary_without_a_leader() {
    let (client, directory, ann) = with_ann();
    client.set(GroupId::SYSTEM, Fault::NoLeader);
    for name in ["bob@a.org", "ann@elsewhere.org"] {
        let error = directory.resolve(&address(name)).await.unwrap_err();
        assert!(
            matches!(error, ResolveError::Unavailable(_)) && !error.is_permanent(),
            "{name}"
        );
    }
    assert!(directory.may_send_as(ann, &address("bob@a.org")).await.is_err());
    assert!(directory.login_record("bob", Read::Fresh).await.is_err());
    client.clear_faults();
    let error = directory.resolve(&address("bob@a.org")).await.unwrap_err();
    assert_eq!(error, ResolveError::NoSuchUser);
    let error = directory.resolve(&address("ann@elsewhere.org")).await.unwrap_err();
    assert_eq!(error, ResolveError::NoSuchDomain);
    assert!(error.is_permanent());
    assert!(!directory.may_send_as(ann, &address("bob@a.org")).await.unwrap());
}

#[tokio::test]
async fn monotonic_handle_gives_no_answer_older_than_its_last() {
    let (client, directory, account) = with_ann();
    client.inner().freeze_local_replica(GroupId::SYSTEM);
    let monotonic = directory.monotonic();
    directory.change(DisableAccount { account }).await.unwrap();
    let old = monotonic.account(account, Read::Local).await.unwrap().unwrap().state;
    let new = monotonic.account(account, Read::Fresh).await.unwrap().unwrap().state;
    assert_ne!(old, new);
    for (handle, expected) in [(&monotonic, new), (&directory, old)] {
        let record = handle.account(account, Read::Local).await.unwrap().unwrap();
        assert_eq!(record.state, expected);
    }
}

#[tokio::test]
async fn stale_local_miss_is_resolved_by_read_index() {
    let (client, directory, ann) = with_ann();
    client.inner().freeze_local_replica(GroupId::SYSTEM);
    let command = AddAlias {
        address: address("info@a.org"),
        targets: vec![Target::Account(ann)],
    };
    assert_eq!(directory.change(command).await, Ok(ChangeReply::Done));
    let route = directory.resolve(&address("info@a.org")).await.unwrap();
    assert_eq!(route.accounts[0].account, ann);
    client.set(GroupId::SYSTEM, Fault::NoLeader);
    assert!(
        !directory
            .resolve(&address("info@a.org"))
            .await
            .unwrap_err()
            .is_permanent()
    );
}

#[tokio::test]
async fn disabled_account_is_a_permanent_failure_once_confirmed() {
    let (client, directory, account) = with_ann();
    directory.change(DisableAccount { account }).await.unwrap();
    let error = directory.resolve(&address("ann@a.org")).await.unwrap_err();
    assert_eq!(error, ResolveError::Disabled);
    assert!(error.is_permanent());
    client.set(GroupId::SYSTEM, Fault::NoLeader);
    assert!(
        !directory
            .resolve(&address("ann@a.org"))
            .await
            .unwrap_err()
            .is_permanent()
    );
}

#[tokio::test]
async fn account_is_not_ready_between_add_and_activate() {
    let (_, directory, _) = with_ann();
    let command = AddAccount {
        address: address("bob@a.org"),
        credentials: Vec::new(),
        quota_bytes: None,
    };
    let new = directory.add_account(command.clone()).await.unwrap();
    assert!(!new.resumed);
    let error = directory.resolve(&address("bob@a.org")).await.unwrap_err();
    assert!(error == ResolveError::NotReady && !error.is_permanent());
    let retried = directory.add_account(command).await.unwrap();
    assert_eq!((retried.account, retried.resumed), (new.account, true));
    let account = new.account;
    directory.change(ActivateAccount { account }).await.unwrap();
    assert_eq!(
        directory.resolve(&address("bob@a.org")).await.unwrap().accounts[0].group,
        new.group
    );
    assert_eq!(
        directory.account_of(&address("bob@a.org"), Read::Fresh).await,
        Ok(Some(account))
    );
}

#[tokio::test]
async fn rejected_change_has_a_reason_and_lost_quorum_is_uncertain() {
    let (client, directory, _) = with_ann();
    let account = AccountId(77);
    let rejection = directory.change(RemoveAccount { account }).await.unwrap_err();
    assert_eq!(rejection, ChangeError::Rejected(Rejection::NoSuchAccount { account }));
    client.set(GroupId::SYSTEM, Fault::NoLeader);
    let uncertain_error = directory.change(RemoveAccount { account }).await.unwrap_err();
    assert!(matches!(
        uncertain_error,
        ChangeError::Proposal(ProposeError::Uncertain { .. })
    ));
}

#[tokio::test]
async fn level_upgrade_proceeds_group_by_group() {
    let (_, directory, _) = with_ann();
    for node in 1..=3 {
        let level_mark = directory.report_version(version_report(node, 1)).await.unwrap();
        assert_eq!(level_mark, LevelMark::default());
    }
    directory.raise_level(mark(1)).await.unwrap();
    let repeat_error = directory.raise_level(mark(1)).await.unwrap_err();
    let level = Level(1);
    assert_eq!(
        repeat_error,
        ChangeError::Rejected(Rejection::NotTheNextLevel { level })
    );
    assert_eq!(directory.report_version(version_report(3, 1)).await, Ok(mark(1)));
    directory.record_group_level(GroupId(1), level).await.unwrap();
    let topology = directory.topology(Read::Fresh).await.unwrap().unwrap();
    assert_eq!(topology.groups_below_level(), [0, 2].map(GroupId));
}

/// A directory whose topology cannot be read, so that a query for it panics.
fn with_unreadable_topology(level: Level) -> Directory {
    let mut replica = Replica::new().at_level(level);
    replica.apply_ok(BootstrapCluster {
        level: mark(level.0),
        ..bootstrap_command()
    });
    replica.memory.damage(key::replica(ReplicaId(1)), Some(Vec::new()));
    Directory::new(replica.into_group())
}

#[tokio::test]
async fn level_of_a_large_cluster_is_read_without_the_topology() {
    let directory = with_unreadable_topology(Level::LARGE_CLUSTERS);
    for read in [Read::Local, Read::Fresh] {
        assert_eq!(directory.level(read).await, Ok(Level::LARGE_CLUSTERS));
    }
}

#[tokio::test]
#[should_panic(expected = "readable")]
async fn level_is_read_with_the_topology_while_older_releases_may_answer() {
    let _ = with_unreadable_topology(Level::CAPACITY).level(Read::Local).await;
}

#[tokio::test]
async fn listings_and_records_support_local_and_fresh_reads() {
    let (client, directory, ann) = with_ann();
    for read in [Read::Local, Read::Fresh] {
        assert_eq!(directory.accounts(None, read).await.unwrap().rows[0].account, ann);
        assert_eq!(directory.domains(None, read).await.unwrap().rows.len(), 1);
        assert!(directory.aliases(None, read).await.unwrap().rows.is_empty());
        assert!(directory.removed_accounts(None, read).await.unwrap().rows.is_empty());
        assert_eq!(directory.topology(read).await.unwrap().unwrap().nodes.len(), 3);
        assert!(directory.policy(read).await.unwrap().default_domain.is_some());
        assert_eq!(directory.identities(ann, read).await.unwrap(), [address("ann@a.org")]);
        let account = directory.account(ann, read).await.unwrap().unwrap();
        assert_eq!(account.primary(), Some(&address("ann@a.org")));
    }
    client.set(GroupId::SYSTEM, Fault::NoLeader);
    assert!(directory.accounts(None, Read::Fresh).await.is_err());
}
