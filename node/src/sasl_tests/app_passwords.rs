//! Tests of app passwords in mail clients.

use cluster_directory::{AddAppPassword, Read, RemoveAppPasswords};
use node_testing::{PASSWORD, TestServices, node_with_scram};

use super::{PROTOCOLS, Protocol, SaslClient, WRONG, change, record};

/// Creates an app password for `user1`.
async fn create_app_password(services: &TestServices, name: &str) -> String {
    let account = record(services, "user1").await.account;
    let known = services.directory.account(account, Read::Fresh).await.unwrap().unwrap();
    let (password, credentials) = services.auth.make_app_password(&known).await.unwrap();
    let command = AddAppPassword {
        account,
        version: known.credential_version,
        name: name.to_owned(),
        credentials,
    };
    change(services, command).await;
    password.expose().to_owned()
}

#[tokio::test]
async fn app_password_works_with_every_mechanism_for_its_account_only() {
    let node = node_with_scram(2).await;
    let services = &node.services;
    create_app_password(services, "unused").await;
    let phone = create_app_password(services, "phone").await;
    for protocol in PROTOCOLS {
        let mut talk = SaslClient::open(protocol, services).await;
        assert_eq!(talk.plain("user2", &phone).await, talk.denial(WRONG));
        assert_eq!(talk.plain("user1", &phone).await, "OK");
        talk.quit().await;
        let mut talk = SaslClient::open(protocol, services).await;
        assert_eq!(talk.begin("LOGIN", Some("user1")).await, "+Password:");
        assert_eq!(talk.respond(&phone).await, "OK");
        talk.quit().await;
        assert_eq!(
            SaslClient::open(protocol, services).await.scram("user1", &phone).await,
            "OK"
        );
    }
    services.auth.wait_for_post_login_writes().await;
    let all = record(services, "user1").await.app_passwords;
    assert!(all.iter().map(|app| app.used_ms.is_some()).eq([false, true]));
    assert!(all[1].credentials.iter().all(|kept| !kept.value.contains(&phone)));
}

#[tokio::test]
async fn revoking_an_app_password_ends_only_its_sessions() {
    let node = node_with_scram(1).await;
    let services = &node.services;
    let (phone, laptop) = (
        create_app_password(services, "phone").await,
        create_app_password(services, "laptop").await,
    );
    let mut talks = Vec::new();
    for (password, is_by_scram) in [(&*phone, false), (&phone, true), (&laptop, true), (PASSWORD, false)] {
        let mut talk = SaslClient::open(Protocol::Imap, services).await;
        let said = match is_by_scram {
            true => talk.scram("user1", password).await,
            false => talk.plain("user1", password).await,
        };
        assert_eq!(said, "OK");
        talks.push(talk);
    }
    let known = record(services, "user1").await;
    let (account, id) = (known.account, Some(known.app_passwords[0].id));
    change(services, RemoveAppPasswords { account, id }).await;
    for talk in &mut talks[..2] {
        talk.client.run("S: * BYE …\nS!").await;
    }
    for talk in &mut talks[2..] {
        assert_eq!(talk.line("a NOOP").await, "OK");
    }
    let mut talk = SaslClient::open(Protocol::Imap, services).await;
    assert_eq!(talk.plain("user1", &phone).await, talk.denial(WRONG));
    assert_eq!(talk.scram("user1", &phone).await, talk.denial(WRONG));
}
