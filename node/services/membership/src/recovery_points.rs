//! Keeps a standby's recovery points across a restart. Without them, an idle group would seem to lack everything since its last write.
//!
//! The file has a BLAKE3 hash, and then replication's record. A missing or damaged file only makes the points older.

use std::path::PathBuf;

use futures::future::BoxFuture;
use mail_model::NodeId;
use node_base::replicator::NodeReplicator;
use node_base::worker::Worker;
use placement::SiteRole;
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use crate::limits::RECOVERY_POINTS_SAVE_INTERVAL;

const FILE_NAME: &str = "recovery-points";

/// Reads the saved points once, and then saves them regularly while this node is at the standby.
pub struct RecoveryPointSaver {
    /// This node.
    pub node: NodeId,
    /// Its replication.
    pub replicator: NodeReplicator,
    /// Its state directory.
    pub state_dir: PathBuf,
}

fn with_hash(record: &[u8]) -> Vec<u8> {
    [blake3::hash(record).as_bytes().as_slice(), record].concat()
}

/// The record in a file, unless the file is damaged.
fn checked_record(file: &[u8]) -> Option<&[u8]> {
    let record = file.get(blake3::OUT_LEN..)?;
    (with_hash(record) == file).then_some(record)
}

impl Worker for RecoveryPointSaver {
    const NAME: &'static str = "recovery-points";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let file = tokio::fs::read(self.state_dir.join(FILE_NAME)).await;
            if let Some(record) = file.as_deref().ok().and_then(checked_record) {
                self.replicator.restore_recovery_points(record);
            }
            loop {
                sleep(RECOVERY_POINTS_SAVE_INTERVAL).await;
                let site = self.replicator.site_of(self.node);
                if site.is_none_or(|site| site.role != SiteRole::Standby) {
                    continue;
                }
                let (dir, file) = (
                    self.state_dir.clone(),
                    with_hash(&self.replicator.recovery_points_record()),
                );
                if let Ok(Err(error)) = spawn_blocking(move || shelf::write_file(&dir, FILE_NAME, &file)).await {
                    tracing::warn!(%error, "failed to save the recovery points");
                }
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn damaged_file_of_recovery_points_is_ignored() {
        let mut file = with_hash(b"points");
        assert_eq!(checked_record(&file), Some(&b"points"[..]));
        assert_eq!(checked_record(&file[..5]), None);
        file[blake3::OUT_LEN] ^= 1;
        assert_eq!(checked_record(&file), None);
    }
}
