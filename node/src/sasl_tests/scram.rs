//! Tests of SCRAM-SHA-256 and its variant with channel binding.

use std::sync::Arc;

use auth::limits::{GUESSES_MAX, SCRAM_ITERATIONS};
use auth::{LoginError, ScramProof, without_scram};
use aws_lc_rs::digest::{SHA384, digest};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use cluster_config::Networks;
use cluster_directory::{DisableAccount, EnableAccount, Read, SetCredentials};
use mail_model::Secret;
use node_testing::transcript::TestTls;
use node_testing::{OtherNode, PASSWORD, TestServices, node_with_lists, node_with_scram};

use super::{PROTOCOLS, Protocol, SCRAM, SaslClient, WRONG_CREDENTIALS, change, login_record_of};

const BINDING_MISMATCH: &str = "the channel binding does not fit this connection";

async fn set_password(services: &TestServices, name: &str, password: &str, has_keys: bool) {
    let password = Secret::new(password.to_owned());
    let mut credentials = services.auth.make_credentials(&password).await.unwrap();
    credentials.retain(|credential| has_keys || credential.scheme != SCRAM);
    let account = login_record_of(services, name).await.account;
    change(services, SetCredentials { account, credentials }).await;
}

#[tokio::test]
async fn rfc_5802_5_valid_login_works_and_unknown_name_fails_like_bad_password() {
    let node = node_with_scram(2).await;
    for protocol in PROTOCOLS {
        let mut session = SaslClient::open(protocol, &node.services).await;
        assert_eq!(session.scram("user1", "wrong").await, session.denial(WRONG_CREDENTIALS));
        assert_eq!(
            session.scram("nobody", PASSWORD).await,
            session.denial(WRONG_CREDENTIALS)
        );
        assert_eq!(
            session.scram_with("n,a=user1@demo.test,", &[], "user1", PASSWORD).await,
            "OK"
        );
        session.quit().await;
    }
    let mut session = SaslClient::open(Protocol::Imap, &node.services).await;
    assert_eq!(
        session.scram_with("n,a=user2,", &[], "user1", PASSWORD).await,
        session.denial(WRONG_CREDENTIALS)
    );
    // RFC 4013 maps the Roman numeral to two letters.
    set_password(&node.services, "user2", "gr\u{fc}n \u{2168}", true).await;
    assert_eq!(session.scram("user2", "gr\u{fc}n IX").await, "OK");
}

#[tokio::test]
async fn rfc_5802_7_malformed_or_cancelled_exchange_does_not_authenticate() {
    let node = node_with_scram(1).await;
    for protocol in PROTOCOLS {
        let mut session = SaslClient::open(protocol, &node.services).await;
        let malformed = protocol.pick([
            "a NO [AUTHENTICATIONFAILED] ",
            "-ERR the response does not",
            "501 5.5.2 ",
        ]);
        for first in [
            "n=user1,r=a",
            "x,,n=user1,r=a",
            "n,,m=x,n=user1,r=a",
            "n,,n=,r=a",
            "n,,n=a=b,r=a",
            "n,,n=a,r=",
        ] {
            assert!(
                session.begin(SCRAM, Some(first)).await.starts_with(malformed),
                "{first}"
            );
        }
        assert_eq!(session.begin("scram-sha-256", None).await, "+");
        assert!(session.respond("n,,n=user1,r=a,x=ignored").await.starts_with("+r=a"));
        let other_nonce = format!("c=biws,r=a,p={}", STANDARD.encode([0; 32]));
        assert!(session.respond(&other_nonce).await.starts_with(malformed));
        session.prove("n,,", &[], "user1", PASSWORD).await.unwrap();
        assert!(session.line("*").await.ends_with("cancelled"));
        let refused = session
            .line(protocol.pick(["a SELECT INBOX", "STAT", "MAIL FROM:<>"]))
            .await;
        assert!(
            refused.starts_with(protocol.pick(["a BAD", "-ERR log in first", "530 "])),
            "{refused}"
        );
    }
}

#[tokio::test]
async fn account_disabled_mid_exchange_is_rejected() {
    let node = node_with_scram(1).await;
    let mut session = SaslClient::open(Protocol::Smtp, &node.services).await;
    session.prove("n,,", &[], "user1", PASSWORD).await.unwrap();
    let account = login_record_of(&node.services, "user1").await.account;
    change(&node.services, DisableAccount { account }).await;
    assert!(session.respond("").await.contains("disabled"));
    assert!(session.scram("user1", PASSWORD).await.contains("disabled"));
}

#[tokio::test]
async fn rfc_9266_2_and_rfc_5802_6_channel_binding_must_match_the_session() {
    let (node, tls) = (node_with_scram(1).await, TestTls::self_signed());
    let mut session = SaslClient::open_untrusted(Protocol::Imap, &node.services, &tls).await;
    assert_eq!(session.offered_mechanisms().await, "", "i32: nothing in clear");
    assert!(session.scram("user1", PASSWORD).await.contains("over TLS only"));
    let (mut session, exporter, _) = session.start_tls(&tls).await;
    assert_eq!(
        session.offered_mechanisms().await,
        "PLAIN LOGIN SCRAM-SHA-256 SCRAM-SHA-256-PLUS"
    );
    for (header, binding) in [("p=tls-exporter,,", &[7; 32][..]), ("y,,", &[])] {
        assert_eq!(
            session.scram_with(header, binding, "user1", PASSWORD).await,
            session.denial(BINDING_MISMATCH)
        );
    }
    assert_eq!(
        session
            .scram_with("p=tls-exporter,,", &exporter, "user1", PASSWORD)
            .await,
        "OK"
    );
    session.quit().await;

    let session = SaslClient::open_untrusted(Protocol::Imap, &node.services, &tls).await;
    let (mut session, exporter, certificate) = session.start_tls(&tls).await;
    for (header, binding) in [
        ("p=tls-unique,,", &exporter[..]),
        ("n,,", &exporter),
        ("p=tls-exporter,,", &[]),
    ] {
        assert_eq!(
            session.scram_with(header, binding, "user1", PASSWORD).await,
            session.denial(BINDING_MISMATCH)
        );
    }
    // The certificate is signed with SHA-384.
    let hash = digest(&SHA384, &certificate);
    assert_eq!(
        session
            .scram_with("p=tls-server-end-point,,", hash.as_ref(), "user1", PASSWORD)
            .await,
        "OK"
    );
}

#[tokio::test]
async fn i20_no_binding_is_offered_under_tls_1_2_behind_a_balancer_or_outside_imap() {
    let node = node_with_scram(1).await;
    let mut proxied_node = OtherNode::sharing_groups_with(&node);
    let session = &mut Arc::get_mut(&mut proxied_node.services).unwrap().session;
    Arc::get_mut(session).unwrap().settings.proxy_from = Networks::loopback();
    proxied_node
        .services
        .auth
        .refresh_scram_offer(&proxied_node.services.directory, &mut None)
        .await;
    let tls_1_2 = TestTls::with_client_versions(&[&rustls::version::TLS12]);
    for (protocol, services, tls) in [
        (Protocol::Imap, &node.services, tls_1_2),
        (Protocol::Imap, &proxied_node.services, TestTls::self_signed()),
        (Protocol::Smtp, &node.services, TestTls::self_signed()),
        (Protocol::Pop3, &node.services, TestTls::self_signed()),
    ] {
        let (mut talk, ..) = SaslClient::open_untrusted(protocol, services, &tls)
            .await
            .start_tls(&tls)
            .await;
        assert_eq!(talk.offered_mechanisms().await, "PLAIN LOGIN SCRAM-SHA-256");
        assert_eq!(talk.scram_with("y,,", &[], "user1", PASSWORD).await, "OK");
    }
}

#[tokio::test]
async fn i20_scram_is_offered_once_logins_give_every_active_account_keys() {
    let node = node_with_scram(2).await;
    let services = &node.services;
    set_password(services, "user2", "pencil", false).await;
    let (account, mut without_keys) = (login_record_of(services, "user2").await.account, None);
    let mut is_offered = async || {
        services
            .auth
            .refresh_scram_offer(&services.directory, &mut without_keys)
            .await;
        SaslClient::open(Protocol::Pop3, services)
            .await
            .offered_mechanisms()
            .await
            .contains(SCRAM)
    };
    assert!(!is_offered().await);
    let (accounts, _) = without_scram(&services.directory, None, Read::Fresh).await.unwrap();
    assert!(accounts.iter().map(|summary| summary.account).eq([account]));
    change(services, DisableAccount { account }).await;
    assert!(is_offered().await);
    change(services, EnableAccount { account }).await;
    assert!(!is_offered().await);
    let mut session = SaslClient::open(Protocol::Imap, services).await;
    assert!(session.scram("user1", PASSWORD).await.starts_with("a NO [CANNOT]"));
    let version_before = login_record_of(services, "user2").await.credential_version;
    assert_eq!(session.plain("user2", "pencil").await, "OK");
    services.auth.wait_for_post_login_writes().await;
    assert!(is_offered().await);
    assert_eq!(
        login_record_of(services, "user2").await.credential_version,
        version_before,
        "no session ends"
    );
    assert_eq!(
        SaslClient::open(Protocol::Imap, services)
            .await
            .scram("user2", "pencil")
            .await,
        "OK"
    );

    let older_node = node_with_lists(1).await;
    older_node
        .services
        .auth
        .refresh_scram_offer(&older_node.services.directory, &mut None)
        .await;
    assert_eq!(
        SaslClient::open(Protocol::Smtp, &older_node.services)
            .await
            .offered_mechanisms()
            .await,
        "PLAIN LOGIN"
    );
}

#[tokio::test]
async fn unknown_name_gets_the_same_salt_at_every_node() {
    let node = node_with_scram(1).await;
    // Test accounts begin with cheaper keys than real ones.
    set_password(&node.services, "user1", PASSWORD, true).await;
    let other = OtherNode::sharing_groups_with(&node);
    other
        .services
        .auth
        .refresh_scram_offer(&other.services.directory, &mut None)
        .await;
    let mut salts = Vec::new();
    for name in ["user1", "nobody", "somebody"] {
        let salt = node.services.auth.salt(name).await.unwrap();
        let variant_name = format!("{}@Demo.test ", name.to_uppercase());
        assert_eq!(other.services.auth.salt(&variant_name).await.unwrap(), salt);
        assert_eq!((salt.bytes.len(), salt.iterations.get()), (16, SCRAM_ITERATIONS));
        assert!(!salts.contains(&salt));
        salts.push(salt);
    }
}

#[tokio::test]
async fn wrong_proofs_share_the_throttle_and_stale_salt_fails_temporarily() {
    let cluster = auth::testing::Cluster::with_ann("old").await;
    let (auth, peer) = (&cluster.authenticator, [192, 0, 2, 1].into());
    tokio::time::pause();
    let proof = |salt, number: u32| ScramProof {
        salt,
        auth_message: number.to_string(),
        client_proof: [0; 32],
    };
    let old_salt = auth.salt("ann").await.unwrap();
    cluster.set_password("new").await;
    let stale_result = auth.log_in_by_scram("ann", proof(old_salt, 0), peer).await;
    assert!(matches!(stale_result, Err(LoginError::Unavailable(_))));
    for number in 0..GUESSES_MAX {
        let proof = proof(auth.salt("ann").await.unwrap(), number);
        assert_eq!(auth.log_in_by_scram("ann", proof, peer).await, Err(LoginError::Denied));
    }
    assert_eq!(
        auth.log_in("ann", &Secret::new("new".to_owned()), peer).await,
        Err(LoginError::Stopped)
    );
}

/// The old server cannot check a proof, and the stored keys may be those of a password that was changed there.
#[tokio::test]
async fn stored_keys_do_not_count_while_the_old_server_decides_on_the_password() {
    let node = node_testing::node_at_import_level(1).await;
    let services = &node.services;
    services.auth.refresh_scram_offer(&services.directory, &mut None).await;
    let mut session = SaslClient::open(Protocol::Imap, services).await;
    assert_eq!(session.scram("user1", PASSWORD).await, "OK");

    let server = Some(cluster_directory::testing::old_server());
    change(services, cluster_directory::SetOldServer { server }).await;
    let account = login_record_of(services, "user1").await.account;
    let step = cluster_directory::TransferStep::Start("user1".to_owned());
    change(services, cluster_directory::ChangeTransfer { account, step }).await;
    let mut session = SaslClient::open(Protocol::Imap, services).await;
    assert_eq!(
        session.scram("user1", PASSWORD).await,
        session.denial(WRONG_CREDENTIALS)
    );
}
