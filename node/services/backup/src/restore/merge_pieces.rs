//! Proves that a promoted group has all its older mail, before the merge lets the former primary site delete its replicas. The
//! group was promoted from a single copy, so a piece that is damaged in that copy may be intact only at the former site.

use anyhow::{Context, bail, ensure};
use cluster_config::admin::MergedGroup;
use futures::{StreamExt, stream};
use mail_model::{BlobId, Level, LogIndex};
use mailstore::limits::READ_TIMEOUT;
use node_base::replicator::NodeReplicator;
use replication::{GroupClient, ReadError};

use super::kept_replicas::KeptReplica;
use crate::limits::MERGE_READ_CONCURRENCY;

/// Verifies or repairs every piece of the running group. Returns the number of those that no node has intact.
pub(super) async fn verify_pieces(
    replicator: &NodeReplicator,
    kept: &KeptReplica,
    fork: LogIndex,
    result: &mut MergedGroup,
) -> anyhow::Result<usize> {
    // The mail of a group that only the former site has was copied and compared completely.
    if !replicator.mail_groups().contains(&kept.group) {
        return Ok(0);
    }
    if replicator.level(kept.group) < Level::ONE_ZERO {
        return read_pieces(replicator, kept, fork).await.map(|()| 0);
    }
    let verified = replicator.verify_pieces(kept.group).await;
    let verified = verified.context("verify its messages")?;
    result.repaired_pieces = verified.repaired.len() as u64;
    Ok(verified.unrepaired.len())
}

/// Stops the merge once for pieces that are damaged at both sites. Keeping the old replicas would not bring them back.
pub(super) fn report_lost_pieces(count: usize) -> anyhow::Result<()> {
    ensure!(
        count == 0,
        "damaged pieces of messages remain ({count}), because no old replica that can be read has them either. holdfast check \
         --mail names the messages, which a backup may still have"
    );
    Ok(())
}

/// Below level 30 the voters cannot be asked to verify their pieces, so this node reads each piece that it could supply.
async fn read_pieces(replicator: &NodeReplicator, kept: &KeptReplica, fork: LogIndex) -> anyhow::Result<()> {
    let group = kept.group;
    let shared = kept.blobs().await?.take_while(move |index| *index <= fork);
    let reads = stream::iter(shared).map(|index| replicator.read_blob(BlobId { group, index }, READ_TIMEOUT));
    let mut reads = reads.buffer_unordered(MERGE_READ_CONCURRENCY);
    while let Some(read) = reads.next().await {
        match read {
            Ok(_) | Err(ReadError::NoSuchBlob(_)) => {}
            Err(ReadError::Damaged(_)) => bail!(
                "a message is damaged at the promoted site, and its repair from the old replicas needs level {}: run holdfast \
                 upgrade finish, and merge again",
                Level::ONE_ZERO
            ),
            Err(error) => return Err(error).context("verify its messages"),
        }
    }
    Ok(())
}
