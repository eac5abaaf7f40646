//! Binds, the end of an identity, and Password Modify.

use cluster_directory::{AddAppPassword, DisableAccount, LoginChange, Read};
use node_base::testing::wait_until;
use node_testing::PASSWORD;

use super::site::{ANN, BASE, LOOPBACK, Site, WIKI};

const STRONG: &str = "walnut harbour ninety lantern";

#[tokio::test]
async fn person_binds_by_dn_uid_or_address() {
    let site = Site::new().await;
    let mut client = site.connect(LOOPBACK);
    for name in [
        ANN,
        "UID=Ann, ou=People, dc=demo, dc=test",
        "ann",
        "user1",
        "user1@demo.test",
    ] {
        assert_eq!(client.bind(name, PASSWORD).await, 0, "{name}");
        assert_eq!(client.who_am_i().await, format!("dn:{ANN}"));
    }
    assert_eq!(client.persons().await, (0, "ann cat".to_owned()));
    // `user1` is the bare name of an address, and not a uid.
    for (name, password) in [
        (ANN, "wrong"),
        ("uid=user1,ou=people,dc=demo,dc=test", PASSWORD),
        (BASE, PASSWORD),
        ("", PASSWORD),
    ] {
        assert_eq!(client.bind(name, password).await, 49, "{name}");
        assert_eq!(client.persons().await, (50, String::new()));
    }
    assert_eq!((client.bind(ANN, "").await, client.bind("", "").await), (53, 0));
    assert_eq!(site.bound_as("eve", PASSWORD).await.persons().await.1, "ann cat eve");
}

#[tokio::test]
async fn new_uid_binds_before_the_tree_has_it_and_wins_over_a_bare_name() {
    let site = Site::new().await;
    site.follower.abort();
    site.set_uid(1, "user3").await;
    for name in ["user3", "uid=user3,ou=people,dc=demo,dc=test", ANN] {
        assert_eq!(
            site.bound_as(name, PASSWORD).await.who_am_i().await,
            format!("dn:{ANN}")
        );
    }
}

#[tokio::test]
async fn app_password_does_not_bind() {
    let site = Site::new().await;
    let (account, auth) = (site.account(1).await, &site.node.services.auth);
    let record = site
        .node
        .services
        .directory
        .account(account, Read::Fresh)
        .await
        .unwrap()
        .unwrap();
    let (password, credentials) = auth.make_app_password(&record).await.unwrap();
    site.change(AddAppPassword {
        account,
        version: record.credential_version,
        name: "phone".to_owned(),
        credentials,
        scopes: None,
        expires_ms: None,
    })
    .await;
    assert!(auth.log_in("user1", &password, LOOPBACK.into()).await.is_ok());
    assert_eq!(site.connect(LOOPBACK).bind(ANN, password.expose()).await, 49);
}

#[tokio::test]
async fn application_sees_hidden_persons_until_it_gets_a_new_password() {
    let site = Site::new().await;
    assert_eq!(site.connect(LOOPBACK).bind(WIKI, "wrong").await, 49);
    assert!(!site.context.is_website(LOOPBACK.into()));
    let mut client = site.bound_as(WIKI, "secret").await;
    assert!(site.context.is_website(LOOPBACK.into()));
    assert_eq!(client.who_am_i().await, format!("dn:{WIKI}"));
    assert_eq!(client.persons().await.1, "ann cat eve");
    site.set_wiki_password(None, "other").await;
    wait_until(async || client.persons().await.0 == 50).await;
    assert_eq!(client.bind(WIKI, "other").await, 0);
}

#[tokio::test]
async fn locked_person_loses_her_rights_and_disabled_one_her_entry() {
    let site = Site::new().await;
    let mut client = site.bound_as(ANN, PASSWORD).await;
    site.update(1, None, vec![LoginChange::Locked(true)]).await;
    wait_until(async || client.persons().await.0 == 50).await;
    assert_eq!(
        (client.bind(ANN, PASSWORD).await, client.bind("cat", PASSWORD).await),
        (49, 0)
    );
    site.change(DisableAccount {
        account: site.account(1).await,
    })
    .await;
    wait_until(async || client.persons().await.1 == "cat").await;
}

#[tokio::test]
async fn password_modify_needs_the_owner_and_the_old_password() {
    let site = Site::new().await;
    assert_eq!(site.connect(LOOPBACK).modify_password(ANN, PASSWORD, STRONG).await, 50);
    let mut client = site.bound_as(ANN, PASSWORD).await;
    for (user, old, new, code) in [
        ("cat", PASSWORD, STRONG, 50),
        ("", "", STRONG, 53),
        ("", PASSWORD, "", 53),
        ("", "wrong", STRONG, 49),
    ] {
        assert_eq!(client.modify_password(user, old, new).await, code, "{user} {old} {new}");
    }
    assert_eq!(client.modify_password(&format!("dn:{ANN}"), PASSWORD, STRONG).await, 0);
    assert_eq!(client.who_am_i().await, "");
    assert_eq!(
        (client.bind(ANN, PASSWORD).await, client.bind(ANN, STRONG).await),
        (49, 0)
    );
}

#[tokio::test]
async fn password_that_must_be_changed_does_not_bind() {
    let site = Site::new().await;
    let mut client = site.bound_as(ANN, PASSWORD).await;
    site.update(1, None, vec![LoginChange::MustChangePassword(true)]).await;
    assert_eq!(client.bind(ANN, PASSWORD).await, 49);
}
