//! Reads the latest base snapshot of each group back from the archive. Every node thus knows whether the file is intact and how
//! many body pieces the snapshot lacks, regardless of which node wrote it.
//!
//! Invariant: a result applies only to the snapshot that was read.

use std::collections::BTreeMap;
use std::sync::Arc;

use backup_archive::Writer;
use cluster_directory::{BackupBase, BackupState};
use futures::{FutureExt, StreamExt, stream};
use mail_model::GroupId;
use tokio::time::Instant;
use tokio_util::task::AbortOnDropHandle;

use super::job::JobContext;
use super::limits::{BACKUP_READBACK_CONCURRENCY, BACKUP_READBACK_INTERVAL, BACKUP_READBACK_RETRY_DELAY};

/// The result of reading a base snapshot back.
#[derive(Clone, Debug)]
pub(super) struct ReadbackResult {
    pub(super) base: BackupBase,
    /// How many body pieces the base snapshot lacks, or why it cannot be read.
    pub(super) missing_pieces: Result<u64, String>,
    checked_at: Instant,
}

/// The latest readback result of each group.
pub(super) type ReadbackResults = BTreeMap<GroupId, ReadbackResult>;

/// The readback results for one destination, and the task that refreshes them.
#[derive(Default)]
pub(super) struct Readback {
    pub(super) results: ReadbackResults,
    task: Option<AbortOnDropHandle<ReadbackResults>>,
}

impl ReadbackResult {
    pub(super) fn new(base: BackupBase, missing_pieces: Result<u64, String>) -> Self {
        let at = Instant::now();
        Self {
            base,
            missing_pieces,
            checked_at: at,
        }
    }

    fn is_current(&self, base: BackupBase) -> bool {
        let lifetime = match self.missing_pieces {
            Ok(_) => BACKUP_READBACK_INTERVAL,
            Err(_) => BACKUP_READBACK_RETRY_DELAY,
        };
        self.base == base && self.checked_at.elapsed() < lifetime
    }
}

impl Readback {
    /// Collects the task's results, and starts a new task if a readback is due.
    pub(super) fn advance(&mut self, context: &Arc<JobContext>, state: &BackupState) {
        if let Some(task) = self.task.take_if(|task| task.is_finished()) {
            self.results
                .extend(task.now_or_never().and_then(Result::ok).unwrap_or_default());
        }
        let bases = state.groups.iter().filter_map(|(group, row)| Some((*group, row.base?)));
        let is_due =
            |(group, base): &(GroupId, BackupBase)| self.results.get(group).is_none_or(|last| !last.is_current(*base));
        let due = Vec::from_iter(bases.filter(is_due));
        if self.task.is_none() && !due.is_empty() {
            self.task = Some(AbortOnDropHandle::new(tokio::spawn(read_all(context.clone(), due))));
        }
    }
}

async fn read_all(context: Arc<JobContext>, bases: Vec<(GroupId, BackupBase)>) -> ReadbackResults {
    let writer = match &context.target {
        Ok(target) => target
            .writer()
            .await
            .map(|(_, writer)| writer)
            .map_err(|error| error.to_string()),
        Err(reason) => Err(reason.clone()),
    };
    let results = stream::iter(bases).map(move |(group, base)| read(writer.clone(), group, base));
    let results = results
        .buffer_unordered(BACKUP_READBACK_CONCURRENCY)
        .boxed()
        .collect()
        .await;
    context.ended.notify_one();
    results
}

async fn read(writer: Result<Writer, String>, group: GroupId, base: BackupBase) -> (GroupId, ReadbackResult) {
    let missing_pieces = match writer {
        Ok(writer) => writer
            .verify_base(group, base.position)
            .await
            .map_err(|error| error.to_string()),
        Err(reason) => Err(reason),
    };
    (group, ReadbackResult::new(base, missing_pieces))
}
