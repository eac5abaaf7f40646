//! One running operation: its timeout, its progress reports, and its permit if it is heavy.

use std::pin::pin;

use futures::future::BoxFuture;
use mail_model::AccountId;
use mailstore::StoreError;
use net::budget::HeavyCommandPermit;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, timeout};

use crate::limits::{CANCEL_CHECK_INTERVAL, HEAVY_PERMIT_TIMEOUT, SEARCH_PROGRESS_INTERVAL, SEARCH_TIMEOUT};
use crate::{Error, LimitExceeded, MailLayer};

/// The caller's side of a long operation. It receives progress reports and may cancel the operation.
pub trait Observer: Send {
    /// Fails if the operation should stop. Called often, so it must be cheap.
    fn check(&mut self) -> Result<(), Cancelled>;

    /// Receives a report, for example to keep a client from timing out.
    fn report(&mut self, progress: Progress) -> BoxFuture<'_, Result<(), Cancelled>>;
}

/// The observer of a caller that needs no reports, and cancels an operation by dropping it.
pub struct Unobserved;

impl Observer for Unobserved {
    fn check(&mut self) -> Result<(), Cancelled> {
        Ok(())
    }

    fn report(&mut self, _: Progress) -> BoxFuture<'_, Result<(), Cancelled>> {
        Box::pin(std::future::ready(Ok(())))
    }
}

/// A progress report.
#[derive(Debug)]
pub enum Progress {
    /// The operation still waits for a permit.
    Waiting,
    /// The operation still runs.
    Searching,
    /// The message at this position cannot be read. The search skips it.
    Unreadable(usize, StoreError),
}

/// The [`Observer`] has cancelled the operation.
#[derive(Clone, Copy, Debug)]
pub struct Cancelled;

impl From<Cancelled> for Error {
    fn from(_: Cancelled) -> Self {
        Self::Cancelled
    }
}

pub(crate) struct Operation<'a> {
    pub(crate) layer: &'a MailLayer,
    pub(crate) observer: &'a mut dyn Observer,
    pub(crate) deadline: Instant,
    pub(crate) next_report: Instant,
}

impl<'a> Operation<'a> {
    pub(crate) fn start(layer: &'a MailLayer, observer: &'a mut dyn Observer) -> Self {
        let now = Instant::now();
        Self {
            layer,
            observer,
            deadline: now + SEARCH_TIMEOUT,
            next_report: now + SEARCH_PROGRESS_INTERVAL,
        }
    }

    /// Fails after a cancellation or the timeout. Sends a progress report when one is due.
    pub(crate) async fn check(&mut self) -> Result<(), Error> {
        self.observer.check()?;
        let now = Instant::now();
        if now >= self.deadline {
            return Err(LimitExceeded::SearchTime.into());
        }
        if now >= self.next_report {
            self.next_report = now + SEARCH_PROGRESS_INTERVAL;
            self.observer.report(Progress::Searching).await?;
        }
        Ok(())
    }

    /// Waits for a permit if the operation is heavy.
    ///
    /// Reading many messages for a client takes no permit: a slow connection would hold it for too long.
    pub(crate) async fn permit_if(
        &mut self,
        is_heavy: bool,
        account: AccountId,
    ) -> Result<Option<HeavyCommandPermit>, Error> {
        if !is_heavy {
            return Ok(None);
        }
        let mut permit = pin!(self.layer.budgets.heavy_commands.acquire(account));
        let started = Instant::now();
        let mut last_report = started;
        while started.elapsed() < HEAVY_PERMIT_TIMEOUT {
            if let Ok(permit) = timeout(CANCEL_CHECK_INTERVAL, &mut permit).await {
                return Ok(Some(permit));
            }
            self.observer.check()?;
            if last_report.elapsed() >= SEARCH_PROGRESS_INTERVAL {
                last_report = Instant::now();
                self.observer.report(Progress::Waiting).await?;
            }
        }
        Err(Error::Busy)
    }
}

/// Runs `work` on the blocking pool, so that it delays no other session.
pub(crate) async fn run_blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T, Error> {
    let result = spawn_blocking(work).await;
    result.map_err(|error| StoreError::Inconsistent(format!("failed to sort or thread messages: {error}")).into())
}
