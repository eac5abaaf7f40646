//! Tests of app passwords in mail clients.

use cluster_directory::{AddAppPassword, Read, RemoveAppPasswords};
use node_testing::{PASSWORD, TestServices, node_with_scram};

use super::{PROTOCOLS, Protocol, SaslClient, WRONG_CREDENTIALS, change, login_record_of};

/// Creates an app password for `user1`.
async fn create_app_password(services: &TestServices, name: &str) -> String {
    let account = login_record_of(services, "user1").await.account;
    let account_record = services.directory.account(account, Read::Fresh).await.unwrap().unwrap();
    let (password, credentials) = services.auth.make_app_password(&account_record).await.unwrap();
    let command = AddAppPassword {
        account,
        version: account_record.credential_version,
        name: name.to_owned(),
        credentials,
        scopes: None,
        expires_ms: None,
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
        let mut session = SaslClient::open(protocol, services).await;
        assert_eq!(session.plain("user2", &phone).await, session.denial(WRONG_CREDENTIALS));
        assert_eq!(session.plain("user1", &phone).await, "OK");
        session.quit().await;
        let mut session = SaslClient::open(protocol, services).await;
        assert_eq!(session.begin("LOGIN", Some("user1")).await, "+Password:");
        assert_eq!(session.respond(&phone).await, "OK");
        session.quit().await;
        assert_eq!(
            SaslClient::open(protocol, services).await.scram("user1", &phone).await,
            "OK"
        );
    }
    services.auth.wait_for_post_login_writes().await;
    let app_passwords = login_record_of(services, "user1").await.app_passwords;
    assert!(
        app_passwords
            .iter()
            .map(|app| app.last_used_ms.is_some())
            .eq([false, true])
    );
    assert!(
        app_passwords[1]
            .credentials
            .iter()
            .all(|credential| !credential.value.contains(&phone))
    );
}

#[tokio::test]
async fn revoking_an_app_password_ends_only_its_sessions() {
    let node = node_with_scram(1).await;
    let services = &node.services;
    let (phone, laptop) = (
        create_app_password(services, "phone").await,
        create_app_password(services, "laptop").await,
    );
    let mut sessions = Vec::new();
    for (password, is_by_scram) in [(&*phone, false), (&phone, true), (&laptop, true), (PASSWORD, false)] {
        let mut session = SaslClient::open(Protocol::Imap, services).await;
        let reply = if is_by_scram {
            session.scram("user1", password).await
        } else {
            session.plain("user1", password).await
        };
        assert_eq!(reply, "OK");
        sessions.push(session);
    }
    let login_record = login_record_of(services, "user1").await;
    let (account, id) = (login_record.account, Some(login_record.app_passwords[0].id));
    change(services, RemoveAppPasswords { account, id }).await;
    for session in &mut sessions[..2] {
        session.client.run("S: * BYE …\nS!").await;
    }
    for session in &mut sessions[2..] {
        assert_eq!(session.line("a NOOP").await, "OK");
    }
    let mut session = SaslClient::open(Protocol::Imap, services).await;
    assert_eq!(session.plain("user1", &phone).await, session.denial(WRONG_CREDENTIALS));
    assert_eq!(session.scram("user1", &phone).await, session.denial(WRONG_CREDENTIALS));
}
