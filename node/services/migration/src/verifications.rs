//! The runs of `holdfast migrate verify` on this node. One takes longer than an admin call may, so the tool repeats its call.
//!
//! Invariant: a run ends when nobody has asked for it for [`VERIFICATION_IDLE_TIMEOUT`]. It changes nothing, so any node may start
//! it again.

use std::collections::HashMap;
use std::sync::Arc;

use cluster_config::admin::{Verification, VerificationState};
use cluster_directory::Transfer;
use mail_transfer::{Error, Progress};
use parking_lot::{Mutex, MutexGuard};
use tokio::sync::{Notify, Semaphore, watch};
use tokio::time::{sleep, timeout};

use crate::endpoint::LocalEndpoint;
use crate::limits::{
    REQUESTED_JOBS_MAX, SWITCH_ATTEMPTS_MAX, SWITCH_RETRY_DELAY, VERIFICATION_IDLE_TIMEOUT, VERIFICATION_POLL_TIMEOUT,
};
use crate::old_server::{OldServerAccess, temporary};
use crate::verify::{verify, verify_rights};

/// The runs, by the number that the tool has chosen for each. Cheap to clone.
#[derive(Clone)]
pub struct Verifications(Arc<Shared>);

struct Shared {
    old_server: Arc<OldServerAccess>,
    runs: Mutex<HashMap<u64, Arc<Run>>>,
    permits: Semaphore,
}

#[derive(Default)]
struct Run {
    progress: Progress,
    result: watch::Sender<Option<Result<Verification, Error>>>,
    asked_for: Notify,
}

/// The account to compare.
pub struct VerificationTarget {
    /// Its mail here.
    pub endpoint: LocalEndpoint,
    /// Its user name on the old server.
    pub login: String,
    /// Its migration, unless that has ended.
    pub transfer: Option<Transfer>,
}

impl Verifications {
    /// Starts nothing yet.
    #[must_use]
    pub fn new(old_server: Arc<OldServerAccess>) -> Self {
        Self(Arc::new(Shared {
            old_server,
            runs: Mutex::default(),
            permits: Semaphore::new(REQUESTED_JOBS_MAX),
        }))
    }

    /// Starts the run with this number unless it exists, and waits a moment for its result.
    ///
    /// # Errors
    /// Why the run has failed.
    pub async fn poll(&self, number: u64, target: VerificationTarget) -> Result<VerificationState, Error> {
        let run = (self.runs().entry(number))
            .or_insert_with(|| {
                let run = Arc::<Run>::default();
                tokio::spawn(self.clone().supervise(number, run.clone(), target));
                run
            })
            .clone();
        run.asked_for.notify_one();
        let mut result = run.result.subscribe();
        drop(timeout(VERIFICATION_POLL_TIMEOUT, result.wait_for(Option::is_some)).await);
        let result = result.borrow().clone();
        match result {
            Some(result) => {
                self.runs().remove(&number);
                result.map(VerificationState::Done)
            }
            None => Ok(VerificationState::Running {
                messages: run.progress.messages(),
            }),
        }
    }

    async fn supervise(self, number: u64, run: Arc<Run>, target: VerificationTarget) {
        let working = async {
            run.result
                .send_replace(Some(Box::pin(self.run(target, &run.progress)).await));
            std::future::pending().await
        };
        let idle = async {
            while timeout(VERIFICATION_IDLE_TIMEOUT, run.asked_for.notified())
                .await
                .is_ok()
            {}
        };
        tokio::select! {
            () = working => {}
            () = idle => {}
        }
        self.runs()
            .retain(|other, other_run| *other != number || !Arc::ptr_eq(other_run, &run));
    }

    async fn run(&self, target: VerificationTarget, progress: &Progress) -> Result<Verification, Error> {
        let _permit = self.0.permits.acquire().await.map_err(temporary)?;
        let mut source = self.0.old_server.source(&target.login).await?;
        let mut attempts = 0;
        let result = loop {
            attempts += 1;
            let verifying = async {
                let (endpoint, transfer) = (&target.endpoint, target.transfer.as_ref());
                let mut verification = verify(&mut source, endpoint, transfer, progress).await?;
                let directory = self.0.old_server.directory();
                verify_rights(directory, &mut source, endpoint, transfer, &mut verification).await?;
                Ok::<_, Error>(verification)
            };
            match Box::pin(verifying).await {
                Err(Error::Temporary(_)) if attempts < SWITCH_ATTEMPTS_MAX => sleep(SWITCH_RETRY_DELAY).await,
                result => break result,
            }
        };
        source.close().await;
        result
    }

    fn runs(&self) -> MutexGuard<'_, HashMap<u64, Arc<Run>>> {
        self.0.runs.lock()
    }
}
