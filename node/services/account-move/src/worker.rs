//! Runs the moves that the directory lists, while this node leads the system group.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use cluster_directory::{AccountMove, AccountMoveStep, MoveStage, Read};
use futures::future::BoxFuture;
use mail_model::{AccountId, GroupId, Level};
use mailstore::StoreError;
use mailstore::front::ErrorClass;
use mailstore::limits::COMMAND_TIMEOUT;
use node_base::poll::next_poll;
use node_base::worker::Worker;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use crate::limits::{
    AUDIT_INTERVAL, COPY_FAILURE_TIMEOUT, COPYING_ACCOUNTS_MAX, FINISHING_ACCOUNTS_MAX, MOVE_POLL_INTERVAL,
    MOVE_RETRY_DELAY_MAX, MOVE_WAIT_INTERVAL_MAX,
};
use crate::mover::{MoveError, Mover};

/// The worker for the moves of accounts.
pub struct MoveWorker(pub Mover);

/// A move that has to be tried again.
struct Retry {
    /// The move, as it was listed before the last attempt.
    row: AccountMove,
    due: Instant,
    delay: Duration,
    /// Since when every attempt has failed at once.
    failing_since: Instant,
}

impl Worker for MoveWorker {
    const NAME: &'static str = "account mover";

    /// Runs forever. Cancel safe: the next leader continues.
    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            loop {
                while !self.is_in_charge() {
                    next_poll(MOVE_POLL_INTERVAL).await;
                }
                tokio::select! {
                    () = self.run_moves() => {}
                    () = self.run_audits() => {}
                }
            }
        })
    }
}

impl MoveWorker {
    fn is_in_charge(&self) -> bool {
        let client = &self.0.client;
        client.leads(GroupId::SYSTEM) && client.level(GroupId::SYSTEM) >= Level::ACCOUNT_MOVES
    }

    async fn run_audits(&self) {
        let mut retry_delay = MOVE_POLL_INTERVAL;
        loop {
            retry_delay = match self.0.audit().await {
                Ok(()) => AUDIT_INTERVAL,
                Err(error) => {
                    tracing::debug!(%error, "failed to check the moved accounts, will retry");
                    MOVE_WAIT_INTERVAL_MAX.min(2 * retry_delay)
                }
            };
            sleep(retry_delay).await;
        }
    }

    /// Returns when this node no longer leads.
    async fn run_moves(&self) {
        let (mut attempts, mut running) = (JoinSet::new(), BTreeSet::new());
        let mut retries = BTreeMap::<AccountId, Retry>::new();
        while self.is_in_charge() {
            let moves = self.0.directory.account_moves(Read::Local).await.unwrap_or_default();
            // A move that has changed its stage starts afresh.
            let listed = BTreeMap::from_iter(moves.iter().map(|(account, row)| (account, row)));
            retries.retain(|account, retry| listed.get(account) == Some(&&retry.row));
            let is_due = |account: &AccountId| retries.get(account).is_none_or(|retry| retry.due <= Instant::now());
            for (account, row) in next_moves(&moves, &running, is_due) {
                running.insert(account);
                let (mover, previous) = (self.0.clone(), retries.remove(&account));
                attempts.spawn(async move { (account, attempt(&mover, account, row, previous).await) });
            }
            tokio::select! {
                Some(ended) = attempts.join_next() => {
                    let (account, retry) = ended.unwrap_or_else(|error| std::panic::resume_unwind(error.into_panic()));
                    running.remove(&account);
                    retries.insert(account, retry);
                }
                () = next_poll(MOVE_POLL_INTERVAL) => {}
            }
        }
    }
}

/// The moves to work on now, beside those that are `running`.
fn next_moves(
    moves: &[(AccountId, AccountMove)],
    running: &BTreeSet<AccountId>,
    is_due: impl Fn(&AccountId) -> bool,
) -> Vec<(AccountId, AccountMove)> {
    let open = moves.iter().filter(|(_, row)| row.stage != MoveStage::Failed);
    let (mut copying, mut finishing): (Vec<_>, Vec<_>) = open.partition(|(_, row)| row.stage == MoveStage::Copying);
    // Those that have begun are always the oldest, so a new leader continues them first.
    copying.sort_unstable_by_key(|(_, row)| row.number);
    copying.truncate(COPYING_ACCOUNTS_MAX);
    // Only the newest may still be waiting for their targets to become live.
    finishing.sort_unstable_by_key(|(_, row)| match row.stage {
        MoveStage::Switched(index) => Reverse(index.0),
        _ => Reverse(u64::MAX),
    });
    let free_slots = (COPYING_ACCOUNTS_MAX + FINISHING_ACCOUNTS_MAX).saturating_sub(running.len());
    let all = copying.into_iter().chain(finishing);
    let ready = all.filter(|(account, _)| !running.contains(account) && is_due(account));
    ready.take(free_slots).cloned().collect()
}

/// Advances a move as far as possible. Returns when to look at it again, if it is still listed then.
async fn attempt(mover: &Mover, account: AccountId, row: AccountMove, previous: Option<Retry>) -> Retry {
    let (started, result) = (Instant::now(), mover.advance(account, BTreeSet::new()).await);
    // An attempt that has run for long has made progress.
    let previous = previous.filter(|_| started.elapsed() < 3 * COMMAND_TIMEOUT);
    let failing_since = previous.as_ref().map_or_else(Instant::now, |retry| retry.failing_since);
    let delay_max = result.as_ref().map_or(MOVE_RETRY_DELAY_MAX, |_| MOVE_WAIT_INTERVAL_MAX);
    if let Err(error) = result {
        tracing::debug!(%account, %error, "failed to continue the move of an account, will retry");
        let has_timed_out = failing_since.elapsed() >= COPY_FAILURE_TIMEOUT;
        if row.stage == MoveStage::Copying && (is_permanent(&error) || has_timed_out) {
            let failure = AccountMoveStep::Fail(row.number, describe(&error));
            if let Err(error) = mover.change(account, failure).await {
                tracing::debug!(%account, %error, "failed to stop the move of an account, will retry");
            }
        }
    }
    let delay = previous.map_or(MOVE_POLL_INTERVAL, |retry| delay_max.min(2 * retry.delay));
    Retry {
        row,
        due: Instant::now() + delay,
        delay,
        failing_since,
    }
}

fn is_permanent(error: &MoveError) -> bool {
    let MoveError::Group(error) = error else { return false };
    matches!(error, StoreError::NoSpace(_)) || matches!(error.class(), ErrorClass::Server | ErrorClass::User)
}

fn describe(error: &MoveError) -> String {
    match error {
        MoveError::Group(StoreError::Damaged(_)) => format!("{error}; holdfast check --mail names the message"),
        _ => error.to_string(),
    }
}
