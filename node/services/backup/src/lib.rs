//! Backups of the groups, and restores from them (DESIGN D31). `docs/developer/backup.md` has the design.

use std::sync::Arc;

use cluster_config::limits::DELETED_TEXT_CHARS_MAX;
use tokio::sync::watch;
mod archived_copy;
mod archived_log;
mod comparison;
mod copy;
mod group_state;
mod inventory;
mod job;
mod kept_copies;
pub mod limits;
mod missing;
mod offline;
mod past;
mod plan;
mod readback;
pub mod recovery;
mod relocations;
mod replay;
mod report;
mod restore;
mod schedule;
mod scratch;
mod seed;
mod source;
mod survey;
mod target;
mod worker;

pub use self::archived_copy::{ArchivedCopy, check_archived_state};
pub use self::copy::{CopyError, archive_base, archive_entries};
pub use self::past::{Loading, Past, PastError, PastGroup};
pub use self::replay::check_by_replay;
pub use self::report::{BackupSnapshot, without_absent_nodes};
pub use self::restore::{
    Authorize, Job, KeptReplica, LOST_CALL_KIND, LiveArchive, Merge, MergeMode, Restores, Unattended,
    directory_changes, kept_replicas, review_recovery,
};
pub use self::schedule::{BackupScheduler, next_run_ms};
pub use self::seed::{Seeder, accounts_of};
pub use self::survey::survey;
pub use self::target::{Target, configured_destination};
pub use self::worker::BackupWorker;

/// The latest state of the backup that this node has seen.
pub type BackupStatus = watch::Sender<Arc<BackupSnapshot>>;

/// Shortens a header field to one line for a report.
pub fn one_line(text: &str) -> String {
    let chars = text.chars().take(DELETED_TEXT_CHARS_MAX);
    chars
        .map(|letter| if letter.is_whitespace() { ' ' } else { letter })
        .collect()
}
