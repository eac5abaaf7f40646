//! The example of RFC 7677. The tests of whole log-ins are in the `node` crate, which has all protocols.

mod bearer;
mod gs2;

use cluster_directory::{Credential, SetCredentials};
use line_wire::{Response, SaslStep};
use mail_session::login::LoginClient;
use mail_session::sasl::{Exchange, Outcome};
use net::peer::Peer;
use node_testing::transcript::pair;
use node_testing::{PASSWORD, node_with_scram};

/// The keys of the password "pencil" with the salt of RFC 7677 section 3.
const RFC_KEYS: &str = "4096:W22ZaJ0SNY7soEsUEjb6gQ==$WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=:\
                               wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=";

#[tokio::test]
async fn rfc_7677_3_the_example_logs_in() {
    let node = node_with_scram(1).await;
    let services = &node.services;
    let password = mail_model::Secret::new(PASSWORD.to_owned());
    let user = services
        .auth
        .log_in("user1@demo.test", &password, [127, 0, 0, 1].into())
        .await;
    let account = user.unwrap().account;
    let address = cluster_directory::testing::address("user@demo.test");
    services
        .directory
        .change(cluster_directory::AddAddress { account, address })
        .await
        .unwrap();
    let credentials = vec![Credential {
        scheme: "SCRAM-SHA-256".to_owned(),
        value: RFC_KEYS.to_owned(),
    }];
    services
        .directory
        .change(SetCredentials { account, credentials })
        .await
        .unwrap();
    let first = b"n,,n=user,r=rOprNGfwEbeRWgbNEkqO";
    let salt = services.auth.salt("user").await.unwrap();
    let (server_first, exchange) = Exchange::scram_with_nonce(first, "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0", salt);
    let nonce = "r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
    assert_eq!(server_first, format!("{nonce},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096"));
    let (_client, connection) = pair(Peer::Local, None);
    let login_client = LoginClient {
        context: &services.session,
        protocol: "imap",
        connection: &connection,
    };
    let respond = |exchange, text: String| login_client.step(Some(exchange), SaslStep::Response(Response(text.into())));
    let client_final = format!("c=biws,{nonce},p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=");
    let Outcome::Challenge(signature, exchange) = respond(exchange, client_final).await else {
        panic!("the proof is right");
    };
    assert_eq!(signature, b"v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=");
    assert!(matches!(respond(exchange, String::new()).await, Outcome::Ended(Ok(_))));
}
