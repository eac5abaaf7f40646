//! Tests of what the client reports about its smarthosts.

use super::*;
use crate::smtp_client::limits::{BACKOFF_MIN, LOGIN_PROBE_INTERVAL};
use crate::smtp_client::route_watch::probe_smarthosts;

fn errors(client: &SmtpClient) -> Vec<String> {
    client
        .0
        .health
        .failures()
        .into_iter()
        .map(|failure| failure.error)
        .collect()
}

#[tokio::test]
async fn refused_login_is_reported_until_a_probe_succeeds() {
    let site = Site::new();
    site.write("password", "wrong");
    let server = Server::with_certificate(&site.authority, "127.0.0.1");
    let client = site.smtp_client(&server.start_as_smarthost(LOGIN).await, vec![]).await;
    assert!(errors(&client).is_empty());
    send_one(&client).await;
    let refused = ["the server refuses the log-in: 535 5.7.8 wrong password"];
    assert_eq!(errors(&client), refused);

    site.write("password", "secret");
    tokio::time::pause();
    tokio::time::advance(BACKOFF_MIN).await;
    tokio::time::resume();
    probe_smarthosts(&client.0, Instant::now()).await;
    assert_eq!(errors(&client), refused, "the probe is not due yet");
    probe_smarthosts(&client.0, Instant::now() + LOGIN_PROBE_INTERVAL).await;
    assert!(errors(&client).is_empty());
    assert_eq!(server.count_received("+ MAIL"), 0, "a probe sends no mail");
}

#[tokio::test]
async fn smarthost_that_demands_a_login_for_all_recipients_is_reported() {
    let (site, server) = (Site::new(), Server::default());
    let client = site
        .smtp_client(&server.start_as_smarthost(OPTIONAL).await, vec![])
        .await;
    send_results(&client, claimed_message("far.test", &["private"])).await;
    probe_smarthosts(&client.0, Instant::now() + LOGIN_PROBE_INTERVAL).await;
    assert_eq!(errors(&client), ["530 5.7.0 log in first"]);
    send_results(&client, claimed_message("far.test", &["private", "nobody"])).await;
    assert!(errors(&client).is_empty());
}
