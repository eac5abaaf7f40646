//! Persists the known clients and last logins, and reports password guessing to the journal.
//!
//! Invariant: the file is only a hint. Without it, owners count as unknown clients until they log in again.

use std::fs::{self, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use cluster_directory::Subject;
use futures::future::BoxFuture;
use mail_model::NodeId;
use node_base::events::{EventKind, Journal};
use node_base::worker::Worker;
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use super::authenticator::Authenticator;
use super::limits::{GUESSES_MAX, GUESSING_REPORT_INTERVAL, LOGIN_RECORD_INTERVAL};

/// The file name within the state directory.
const FILE: &str = "known-clients";

/// The worker that saves known clients and last logins, and reports password guessing.
pub struct LoginRecorder {
    auth: Arc<Authenticator>,
    journal: Journal,
    node: NodeId,
    file: PathBuf,
}

impl LoginRecorder {
    /// Loads the saved clients into the authenticator. Call it before the first log-in. Blocks.
    pub fn open(auth: Arc<Authenticator>, journal: Journal, node: NodeId, state_dir: &Path) -> Self {
        let file = state_dir.join(FILE);
        load(&auth, &file);
        Self {
            auth,
            journal,
            node,
            file,
        }
    }

    async fn save_known_clients(&self) {
        loop {
            sleep(LOGIN_RECORD_INTERVAL).await;
            let (auth, file) = (self.auth.clone(), self.file.clone());
            if let Ok(Err(error)) = spawn_blocking(move || save(&auth, &file)).await {
                tracing::warn!(file = %self.file.display(), %error, "failed to save the known clients");
            }
        }
    }

    async fn record_last_logins(&self) {
        loop {
            sleep(LOGIN_RECORD_INTERVAL).await;
            if let Err(error) = self.auth.last_logins.flush().await {
                tracing::debug!(%error, "failed to record last logins, will retry");
            }
        }
    }

    async fn report_guessing(&self) {
        loop {
            let has_reported = report(&self.auth, &self.journal, self.node);
            sleep(if has_reported {
                GUESSING_REPORT_INTERVAL
            } else {
                LOGIN_RECORD_INTERVAL
            })
            .await;
        }
    }
}

impl Worker for LoginRecorder {
    const NAME: &'static str = "log-ins";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            tokio::join!(
                self.save_known_clients(),
                self.record_last_logins(),
                self.report_guessing()
            );
        })
    }
}

fn load(auth: &Authenticator, file: &Path) {
    auth.restore_known_clients(&fs::read_to_string(file).unwrap_or_default());
}

fn save(auth: &Authenticator, file: &Path) -> io::Result<()> {
    let Some(text) = auth.serialize_known_clients() else {
        return Ok(());
    };
    let mut file = OpenOptions::new()
        .write(true)
        .create(true)
        .truncate(true)
        .mode(0o600)
        .open(file)?;
    file.write_all(text.as_bytes())
}

/// Returns whether there was anything to report.
fn report(auth: &Authenticator, journal: &Journal, node: NodeId) -> bool {
    let attacked_accounts = auth.take_attacked_accounts();
    let text = match attacked_accounts.len() {
        0 => return false,
        1 => format!("somebody tried {GUESSES_MAX} passwords at an account"),
        accounts => format!("somebody tried {GUESSES_MAX} passwords at each of {accounts} accounts"),
    };
    let lines = attacked_accounts
        .iter()
        .map(|(account, peer)| format!("{account}, last from {peer}"));
    journal.record_with_evidence(EventKind::PasswordGuessing, Subject::Node(node), text, lines.collect());
    true
}

#[cfg(test)]
mod tests {
    use super::super::LoginError;
    use super::super::testing::{Cluster, HOME_IP, another_guess};
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn guessing_is_reported_once_and_known_clients_survive_a_restart() {
        let (dir, node) = (tempfile::tempdir().unwrap(), NodeId([1; 16]));
        let (file, journal) = (dir.path().join(FILE), Journal::open(dir.path(), node));
        let mut cluster = Cluster::with_ann("pencil").await;
        cluster.log_in("ann", "pencil").await.unwrap();
        save(&cluster.authenticator, &file).unwrap();
        cluster.authenticator = Authenticator::new(cluster.directory.clone()).unwrap();
        let auth = &cluster.authenticator;
        for _ in 0..GUESSES_MAX {
            assert!(!report(auth, &journal, node));
            assert_eq!(
                auth.log_in("ann", &another_guess(), HOME_IP).await,
                Err(LoginError::Denied)
            );
        }
        assert_eq!(cluster.log_in("ann", "pencil").await, Err(LoginError::Stopped));
        load(auth, &file);
        assert!(cluster.log_in("ann", "pencil").await.is_ok());
        assert!(report(auth, &journal, node) && !report(auth, &journal, node));
        assert_eq!(journal.pending()[0].evidence, ["ann@a.org, last from 192.0.2.1"]);
    }
}
