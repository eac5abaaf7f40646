//! Every bound of backups and restores in a node.

use std::time::Duration;

/// Blobs that a base asks a replica for in one step. It gets about a mebibyte of them.
pub(crate) const BASE_BLOBS_AT_ONCE: usize = 1_024;
/// Segments that a restore reads ahead of the one that it applies.
pub(crate) const SEGMENTS_AHEAD: usize = 4;
/// How long a restore waits for its scratch database to close, before it removes the files.
pub(crate) const SCRATCH_CLOSED_WITHIN: Duration = Duration::from_secs(30);

mail_model::limits_table!("node: backup": BASE_BLOBS_AT_ONCE, SEGMENTS_AHEAD, SCRATCH_CLOSED_WITHIN);
