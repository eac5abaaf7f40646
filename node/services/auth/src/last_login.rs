//! Collects the accounts that have logged in, and records their last login in the directory in batches.
//!
//! Invariants
//! - No login waits for the write. Logins that are still unrecorded when the node stops are lost.
//! - A node records an account at most once per [`LAST_LOGIN_PRECISION`], however often its mail clients poll.

use std::collections::{BTreeSet, HashMap};

use cluster_directory::limits::LOGINS_BATCH_MAX;
use cluster_directory::{Directory, Read, RecordLogins};
use mail_model::{AccountId, Level};
use parking_lot::{Mutex, MutexGuard};
use tokio::time::Instant;

use super::limits::LAST_LOGIN_PRECISION;

pub(super) struct LastLogins {
    directory: Directory,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    unrecorded: BTreeSet<AccountId>,
    recorded_at: HashMap<AccountId, Instant>,
}

impl LastLogins {
    pub(super) fn new(directory: Directory) -> Self {
        let state = Mutex::default();
        Self { directory, state }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        // The two collections are independent, so a panic cannot leave them inconsistent.
        self.state.lock()
    }

    /// Notes a successful login.
    pub(super) fn note(&self, account: AccountId) {
        let mut state = self.state();
        let recorded_at = state.recorded_at.get(&account);
        if recorded_at.is_none_or(|at| at.elapsed() >= LAST_LOGIN_PRECISION) {
            state.unrecorded.insert(account);
        }
    }

    /// Writes the noted logins to the directory. Those that fail stay for the next call.
    pub(super) async fn flush(&self) -> anyhow::Result<()> {
        let unrecorded = Vec::from_iter(self.state().unrecorded.iter().copied());
        if unrecorded.is_empty() {
            return Ok(());
        }
        if self.directory.level(Read::Local).await? < Level::PERSONS {
            self.state().unrecorded.clear();
            return Ok(());
        }
        for batch in unrecorded.chunks(LOGINS_BATCH_MAX) {
            let accounts = batch.to_vec();
            self.directory.change(RecordLogins { accounts }).await?;
            let mut state = self.state();
            for account in batch {
                state.unrecorded.remove(account);
                state.recorded_at.insert(*account, Instant::now());
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::Cluster;
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn only_successful_logins_are_recorded_and_at_most_once_an_hour() {
        let cluster = Cluster::with_ann_at(Level::PERSONS, "pencil").await;
        let last_login_after = async |password| {
            let _ = cluster.log_in("ann", password).await;
            cluster.authenticator.last_logins.flush().await.unwrap();
            let account = cluster.directory.account(cluster.ann, Read::Fresh).await.unwrap();
            account.unwrap().last_login_ms
        };
        assert_eq!(last_login_after("pen").await, None);
        let first = last_login_after("pencil").await;
        assert!(first.is_some());
        assert_eq!(last_login_after("pencil").await, first);
        tokio::time::sleep(LAST_LOGIN_PRECISION).await;
        assert!(last_login_after("pencil").await > first);
    }
}
