//! Holds the lock on a session's maildrop (RFC 1939 8; DESIGN M9), however slow the client is.
//!
//! Invariant: the task that renews the lock is aborted when the `LockedMaildrop` is dropped, so the lock expires after the
//! session ends.

use std::sync::Arc;

use mail_session::limits::LOCK_RELEASE_TIMEOUT;
use mailstore::front::Maildrop;
use mailstore::limits::MAILDROP_RENEW_INTERVAL;
use mailstore::{Account, Rejection, StoreError};
use tokio::task::JoinHandle;
use tokio::time::{MissedTickBehavior, interval, timeout};

/// A maildrop whose lock is renewed in the background.
pub(super) struct LockedMaildrop {
    pub(super) account: Account,
    maildrop: Arc<Maildrop>,
    renewal: Renewal,
}

/// The renewal task, which is aborted on drop.
struct Renewal(JoinHandle<()>);

impl Drop for Renewal {
    fn drop(&mut self) {
        self.0.abort();
    }
}

impl LockedMaildrop {
    /// Locks and lists the maildrop of an account.
    ///
    /// # Errors
    /// See [`StoreError`]; `MaildropInUse` when another session holds the lock.
    pub(super) async fn open(account: Account) -> Result<Self, StoreError> {
        let maildrop = Arc::new(account.open_maildrop().await?);
        let renewal = Renewal(tokio::spawn(renew(maildrop.clone())));
        Ok(Self {
            account,
            maildrop,
            renewal,
        })
    }

    /// The maildrop's contents.
    pub(super) fn maildrop(&self) -> &Maildrop {
        &self.maildrop
    }

    /// Whether the lock expired before it was renewed, and another session has taken it.
    pub(super) fn is_lost(&self) -> bool {
        self.renewal.0.is_finished()
    }

    /// Stops renewing the lock, and returns the maildrop.
    pub(super) async fn stop_renewing(self) -> Option<Maildrop> {
        let mut renewal = self.renewal;
        renewal.0.abort();
        // The task ends at once, either through the abort or because the lock was lost.
        let _ = (&mut renewal.0).await;
        Arc::into_inner(self.maildrop)
    }

    /// Releases the lock.
    pub(super) async fn release(self) {
        let Some(maildrop) = self.stop_renewing().await else {
            return;
        };
        match timeout(LOCK_RELEASE_TIMEOUT, maildrop.release()).await {
            Ok(Ok(())) => {}
            Ok(Err(error)) => tracing::debug!(%error, "failed to release a maildrop lock, it will expire"),
            Err(_) => tracing::debug!("timed out releasing a maildrop lock, it will expire"),
        }
    }
}

/// Renews the lock until it is lost. A failed renewal is retried at the next tick.
async fn renew(maildrop: Arc<Maildrop>) {
    let mut ticker = interval(MAILDROP_RENEW_INTERVAL);
    ticker.set_missed_tick_behavior(MissedTickBehavior::Delay);
    ticker.tick().await;
    loop {
        ticker.tick().await;
        match maildrop.renew().await {
            Err(error) if error.rejection() == Some(Rejection::MaildropLockLost) => return,
            Err(error) => tracing::debug!(%error, "a maildrop lock was not renewed"),
            Ok(()) => {}
        }
    }
}
