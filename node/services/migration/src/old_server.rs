//! Logs in at the old server: as a user to check a password, and as the master user for everything else.
//!
//! Invariant: a session is passed to the old server only after a fresh read has shown that the account is still there.

use std::sync::Arc;

use auth::{MailProtocol, Upstream};
use cluster_directory::{Directory, LoginRecord, OldServer, Read, Stage, Transfer, Unavailable};
use futures::future::BoxFuture;
use mail_model::{AccountId, Secret};
use mail_transfer::source::ImapSource;
use mail_transfer::{Error, Login, Server, ServerSettings};
use membership::context::NodeContext;
use tokio::sync::{Mutex, Semaphore};
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use crate::limits::{OLD_SERVER_CHECKS_MAX, OLD_SERVER_LOGIN_TIMEOUT};

/// This node's access to the old server.
pub struct OldServerAccess {
    node: Arc<NodeContext>,
    directory: Directory,
    /// The last settings that were read, ready for use.
    opened: Mutex<Option<Arc<Opened>>>,
    password_checks: Semaphore,
}

struct Opened {
    record: OldServer,
    server: Arc<Server>,
    master_password: Secret,
}

impl Opened {
    fn as_master(&self, user: &str) -> Login {
        Login::Master {
            user: user.to_owned(),
            master: self.record.master.clone(),
            password: self.master_password.clone(),
        }
    }
}

/// The part of the directory's record that says where the server is.
#[must_use]
pub fn server_settings(record: &OldServer) -> ServerSettings {
    ServerSettings {
        host: record.host.clone(),
        imap_port: record.imap_port,
        pop3_port: record.pop3_port,
        sieve_port: Some(record.sieve_port.unwrap_or(ServerSettings::SIEVE_PORT)).filter(|port| *port != 0),
        tls_name: record.tls_name.clone(),
        certificates: record.certificates.clone(),
    }
}

pub(crate) fn temporary(error: impl std::fmt::Display) -> Error {
    Error::Temporary(error.to_string())
}

impl OldServerAccess {
    /// Connects to nothing yet.
    #[must_use]
    pub fn new(node: Arc<NodeContext>, directory: Directory) -> Self {
        Self {
            node,
            directory,
            opened: Mutex::default(),
            password_checks: Semaphore::new(OLD_SERVER_CHECKS_MAX),
        }
    }

    /// Checks that the master user can log in as `user`, by IMAP and by POP3.
    ///
    /// # Errors
    /// Why that failed.
    pub async fn check_login(&self, user: &str) -> Result<(), Error> {
        let opened = self.open(Read::Fresh).await?;
        let login = opened.as_master(user);
        opened.server.imap(&login).await?.logout().await;
        if let Some(pop3) = opened.server.pop3(&login).await? {
            pop3.quit().await;
        }
        Ok(())
    }

    pub(crate) fn directory(&self) -> &Directory {
        &self.directory
    }

    /// The mail of `user`.
    pub(crate) async fn source(&self, user: &str) -> Result<ImapSource, Error> {
        let opened = self.open(Read::Local).await?;
        Ok(ImapSource::new(opened.server.clone(), opened.as_master(user)))
    }

    async fn open(&self, read: Read) -> Result<Arc<Opened>, Error> {
        let record = self.directory.old_server(read).await.map_err(temporary)?;
        let record = record.ok_or_else(|| Error::Permanent(cluster_directory::Rejection::NoOldServer.to_string()))?;
        let mut cached = self.opened.lock().await;
        if let Some(opened) = cached.as_ref().filter(|opened| opened.record == record) {
            return Ok(opened.clone());
        }
        let keys = self
            .node
            .wrapping_keys(&self.directory, read)
            .await
            .map_err(temporary)?;
        let password = keys
            .unwrap_key(&record.wrapped_password)
            .and_then(|bytes| String::from_utf8(bytes).ok());
        let lost = || {
            Error::Permanent("the master password cannot be decrypted: run holdfast migrate server again".to_owned())
        };
        let settings = server_settings(&record);
        let opened = Opened {
            master_password: Secret::new(password.ok_or_else(lost)?),
            server: Arc::new(spawn_blocking(move || Server::new(settings)).await??),
            record,
        };
        Ok(cached.insert(Arc::new(opened)).clone())
    }

    async fn transfer(&self, account: AccountId, read: Read) -> Result<Transfer, Error> {
        let summary = self.directory.transfer(account, read).await.map_err(temporary)?;
        Ok(summary.ok_or_else(|| temporary("the migration has ended"))?.transfer)
    }

    async fn log_in_as_user(&self, record: &LoginRecord, password: &Secret) -> Result<bool, Error> {
        let transfer = self.transfer(record.account, Read::Local).await?;
        // Both are indexes in the log of the directory.
        let password_set_at = record.password_version.unwrap_or(record.credential_version);
        if transfer.stage == Stage::Switched && password_set_at > transfer.id {
            return Ok(false);
        }
        let _permit = self.password_checks.acquire().await.map_err(temporary)?;
        let login = Login::Password {
            user: transfer.login,
            password: password.clone(),
        };
        match self.open(Read::Local).await?.server.imap(&login).await {
            Ok(client) => client.logout().await,
            Err(Error::LoginRefused(_)) => return Ok(false),
            Err(error) => return Err(error),
        }
        Ok(true)
    }

    async fn log_in_for_proxy(&self, account: AccountId, protocol: MailProtocol) -> Result<Upstream, Error> {
        let transfer = self.transfer(account, Read::Fresh).await?;
        if transfer.stage != Stage::OnOldServer {
            return Err(temporary("the account is being switched"));
        }
        let opened = self.open(Read::Local).await?;
        let login = opened.as_master(&transfer.login);
        let (capabilities, (stream, received)) = match protocol {
            MailProtocol::Imap => {
                let client = opened.server.imap(&login).await?;
                (client.capabilities().to_vec(), client.into_parts())
            }
            MailProtocol::Pop3 => {
                let client = opened.server.pop3(&login).await?;
                (
                    Vec::new(),
                    client
                        .ok_or_else(|| temporary("the old server has no POP3"))?
                        .into_parts(),
                )
            }
        };
        Ok(Upstream {
            stream: Box::new(stream),
            received,
            capabilities,
        })
    }
}

/// Applies the timeout, and logs a failure. The mail client only learns that it should try again.
async fn for_client<T>(account: AccountId, login: impl Future<Output = Result<T, Error>>) -> Result<T, Unavailable> {
    let outcome = timeout(OLD_SERVER_LOGIN_TIMEOUT, login).await;
    outcome
        .unwrap_or_else(|_| Err(temporary("the login timed out")))
        .map_err(|error| {
            tracing::info!(%account, %error, "failed to log in at the old server for a mail client");
            metrics::counter!("holdfast_old_server_login_failures_total").increment(1);
            Unavailable {
                reason: error.to_string(),
            }
        })
}

impl auth::OldServer for OldServerAccess {
    fn check_password<'a>(
        &'a self,
        record: &'a LoginRecord,
        password: &'a Secret,
    ) -> BoxFuture<'a, Result<bool, Unavailable>> {
        Box::pin(async move { for_client(record.account, self.log_in_as_user(record, password)).await })
    }

    fn connect(&self, account: AccountId, protocol: MailProtocol) -> BoxFuture<'_, Result<Upstream, Unavailable>> {
        Box::pin(async move { for_client(account, self.log_in_for_proxy(account, protocol)).await })
    }
}
