//! Sessions that are passed to the old server.

use auth::Upstream;
use auth::limits::PROXY_LEASE;
use bytes::Bytes;
use cluster_directory::testing::old_server;
use cluster_directory::{ChangeTransfer, SetOldServer, TransferStep};
use mail_model::Secret;
use mail_session::channel::Channel;
use mail_session::proxy::{ProxiedSession, relay};
use mail_session::pump::CHANNEL_LIMITS;
use net::peer::Peer;
use node_testing::transcript::{Client, pair};
use node_testing::{PASSWORD, node_at_import_level};
use tokio::time::sleep;

/// The session has no pass here, like that of a node that has not heard of the change.
#[tokio::test]
async fn input_stops_when_the_lease_ends_and_the_account_has_left_the_old_server() {
    let node = node_at_import_level(1).await;
    let (auth, directory) = (node.services.auth.clone(), &node.services.directory);
    let password = Secret::new(PASSWORD.to_owned());
    let user = auth.log_in("user1", &password, [192, 0, 2, 1].into()).await.unwrap();
    let account = user.account;
    let change = async |step| directory.change(ChangeTransfer { account, step }).await.unwrap();
    let server = Some(old_server());
    directory.change(SetOldServer { server }).await.unwrap();
    change(TransferStep::Start("user1".to_owned())).await;

    let (mut client, connection) = pair(Peer::Local, None);
    let (near, far) = tokio::io::duplex(1_024);
    let upstream = Upstream {
        stream: Box::new(near),
        received: Vec::new(),
        capabilities: Vec::new(),
    };
    let session = ProxiedSession::with_expired_lease(upstream, auth, user);
    let mut channel = Channel::new(connection, &CHANNEL_LIMITS, node.stop.subscribe());
    let relaying = relay(&mut channel, session, Bytes::new());
    let talking = async move {
        let mut server = Client::over(far);
        client.send(b"a NOOP\r\n").await;
        assert_eq!(server.line().await.as_deref().map(str::trim_end), Some("a NOOP"));
        change(TransferStep::Stop).await;
        sleep(PROXY_LEASE).await;
        client.send(b"b EXPUNGE\r\n").await;
        assert_eq!(server.line().await, None);
    };
    tokio::join!(relaying, talking);
}
