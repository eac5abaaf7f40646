//! What logins need from the server that accounts migrate from. The service `migration` implements it.

use cluster_directory::{LoginRecord, Stage, Unavailable};
use futures::future::BoxFuture;
use mail_model::{AccountId, Secret};
use tokio::io::{AsyncRead, AsyncWrite};

/// The old server of a migration.
pub trait OldServer: Send + Sync {
    /// Whether the old server accepts this password for the account. It no longer counts once a password was set after the switch.
    fn check_password<'a>(
        &'a self,
        account: &'a LoginRecord,
        password: &'a Secret,
    ) -> BoxFuture<'a, Result<bool, Unavailable>>;

    /// Logs in to the account there, for a client that has authenticated here.
    fn connect(&self, account: AccountId, protocol: MailProtocol) -> BoxFuture<'_, Result<Upstream, Unavailable>>;
}

/// A protocol whose sessions can be passed to the old server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MailProtocol {
    /// IMAP.
    Imap,
    /// POP3.
    Pop3,
}

/// A connection in both directions.
pub trait Duplex: AsyncRead + AsyncWrite + Send + Sync + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Sync + Unpin> Duplex for T {}

/// A session at the old server that has just logged in.
pub struct Upstream {
    /// The connection.
    pub stream: Box<dyn Duplex>,
    /// What the server has sent after its reply to the login.
    pub received: Vec<u8>,
    /// Its IMAP capabilities.
    pub capabilities: Vec<String>,
}

/// Whether the old server has the last word on the account's password. After the switch it only adds the password of an owner who has
/// not logged in yet.
pub(super) fn decides_password(record: &LoginRecord) -> bool {
    record.stage.is_some_and(Stage::is_before_switch)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use cluster_directory::testing::old_server;
    use cluster_directory::{ChangeTransfer, Read, SetCredentials, SetOldServer, TransferStep};
    use mail_model::Level;
    use parking_lot::Mutex;

    use super::*;
    use crate::testing::Cluster;
    use crate::{LoginError, legacy_credential};

    /// Accepts one password, or is down.
    struct FakeServer(Mutex<Option<&'static str>>);

    impl OldServer for FakeServer {
        fn check_password<'a>(
            &'a self,
            _: &'a LoginRecord,
            password: &'a Secret,
        ) -> BoxFuture<'a, Result<bool, Unavailable>> {
            Box::pin(async move {
                let reason = "down".to_owned();
                Ok(self.0.lock().ok_or(Unavailable { reason })? == password.expose())
            })
        }

        fn connect(&self, _: AccountId, _: MailProtocol) -> BoxFuture<'_, Result<Upstream, Unavailable>> {
            Box::pin(async move { unreachable!("no session is opened") })
        }
    }

    async fn schemes_after_login(cluster: &Cluster, password: &str) -> Vec<String> {
        cluster.log_in("ann", password).await.unwrap();
        let mut writes = cluster.authenticator.post_login_writes.running.subscribe();
        writes.wait_for(|running| running.is_empty()).await.unwrap();
        let account = cluster
            .directory
            .account(cluster.ann, Read::Fresh)
            .await
            .unwrap()
            .unwrap();
        account
            .credentials
            .into_iter()
            .map(|credential| credential.scheme)
            .collect()
    }

    #[tokio::test(start_paused = true)]
    async fn old_server_decides_on_the_password_which_is_then_kept() {
        let cluster = Cluster::with_ann_at(Level::IMPORT, "generated").await;
        let (account, fake) = (cluster.ann, Arc::new(FakeServer(Mutex::new(Some("pencil")))));
        cluster.authenticator.set_old_server(fake.clone());
        let (server, step) = (Some(old_server()), TransferStep::Start("ann".to_owned()));
        cluster.change(SetOldServer { server }).await;
        cluster.change(ChangeTransfer { account, step }).await;
        assert_eq!(cluster.log_in("ann", "generated").await, Err(LoginError::Denied));
        assert_eq!(schemes_after_login(&cluster, "pencil").await.len(), 2);

        *fake.0.lock() = None;
        assert_eq!(cluster.log_in("ann", "pen").await, Err(LoginError::Denied));
        assert!(cluster.log_in("ann", "pencil").await.is_ok());
    }

    #[tokio::test(start_paused = true)]
    async fn old_server_is_asked_again_about_a_password_that_it_has_refused() {
        let cluster = Cluster::with_ann_at(Level::IMPORT, "generated").await;
        let (account, fake) = (cluster.ann, Arc::new(FakeServer(Mutex::new(Some("old")))));
        cluster.authenticator.set_old_server(fake.clone());
        let (server, step) = (Some(old_server()), TransferStep::Start("ann".to_owned()));
        cluster.change(SetOldServer { server }).await;
        cluster.change(ChangeTransfer { account, step }).await;
        assert_eq!(cluster.log_in("ann", "new").await, Err(LoginError::Denied));
        *fake.0.lock() = Some("new");
        tokio::time::advance(crate::limits::OLD_SERVER_DENIAL_TTL).await;
        assert!(cluster.log_in("ann", "new").await.is_ok());
    }

    #[tokio::test(start_paused = true)]
    async fn old_hash_is_checked_against_the_bytes_as_sent_and_replaced() {
        let cluster = Cluster::with_ann_at(Level::IMPORT, "unused").await;
        let decomposed = "pe\u{301}ncil";
        let digest = aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, decomposed.as_bytes());
        let hash = format!(
            "{{SHA256}}{}",
            base64::Engine::encode(&base64::engine::general_purpose::STANDARD, digest)
        );
        let (account, credentials) = (cluster.ann, vec![legacy_credential(&hash).unwrap().0]);
        cluster.change(SetCredentials { account, credentials }).await;
        assert_eq!(cluster.log_in("ann", &hash).await, Err(LoginError::Denied));
        let schemes = schemes_after_login(&cluster, decomposed).await;
        assert!(
            schemes.len() >= 2 && !schemes.contains(&"LEGACY".to_owned()),
            "{schemes:?}"
        );
        assert!(cluster.log_in("ann", "p\u{e9}ncil").await.is_ok());
    }

    #[tokio::test(start_paused = true)]
    async fn sasl_hash_of_dovecot_needs_its_level_and_is_replaced_at_the_first_login() {
        // From `doveadm pw -p pencil`.
        for hash in [
            "{CRAM-MD5}7f47ace0e2af8f6cdeb72c03243a8c87834e19104164d6a42de72d243adb4080",
            "{SCRAM-SHA-256}4096,c6QPLBtb8kpZek+42dJg7A==,Sy4i57wQ7tkCNfl59u2ow+WdL6vsOxwZEr1eK/Pxm1A=,LssufRxHn4l76hJr4YKzTa7kz1h5C7HP3/1k9ANL150=",
        ] {
            let (credential, level) = legacy_credential(hash).unwrap();
            assert_eq!(level, Level::SASL_HASHES);
            let cluster = Cluster::with_ann_at(level, "unused").await;
            let (account, credentials) = (cluster.ann, vec![credential]);
            cluster.change(SetCredentials { account, credentials }).await;
            assert_eq!(cluster.log_in("ann", "Pencil").await, Err(LoginError::Denied));
            assert!(
                !schemes_after_login(&cluster, "pencil")
                    .await
                    .contains(&"LEGACY".to_owned())
            );
        }
    }
}
