//! Purges the logs on one shelf now, so that deleted data can leave its files. `replicas/retention.rs` says what holds a log.
//!
//! Invariant: a replica counts as purged only if its log has lost every entry that its group had acknowledged before the call.

use std::collections::BTreeMap;
use std::time::Duration;

use futures::future::join_all;
use mail_model::{GroupId, ReplicaId, ShelfId};
use openraft::type_config::TypeConfigExt;

use super::Groups;
use crate::api::Token;
use crate::limits::{LOG_PURGE_READ_TIMEOUT_MS, LOG_PURGE_RETRY_MS};
use crate::peers::Deadline;
use crate::replicas::{LogPurgeError, Replica};
use crate::types::GroupTypes;

impl<C: GroupTypes> Groups<C> {
    /// See [`crate::Replicator::purge_logs`].
    pub(crate) async fn purge_logs(
        &self,
        shelf: ShelfId,
        timeout: Duration,
    ) -> BTreeMap<ReplicaId, Result<(), LogPurgeError>> {
        let mut replicas = self.replicas.all();
        replicas.retain(|replica| replica.place().shelf == shelf);
        let targets = join_all(Vec::from_iter(
            replicas.iter().map(|replica| self.purge_target(replica)),
        ))
        .await;
        let (mut pending, mut results) = (Vec::from_iter(replicas.into_iter().zip(targets)), BTreeMap::new());
        // Set after the first round, which takes long if it frees many bodies.
        let mut deadline = None::<Deadline<C>>;
        while !pending.is_empty() {
            // One at a time, so that users' writes do not queue behind the deletions of all groups.
            for (replica, target) in std::mem::take(&mut pending) {
                let result = match target.clone() {
                    Ok(target) => self.replicas.purge_through(&replica, target).await,
                    Err(error) => Err(error),
                };
                // The backup leaves the end of the system group's log unarchived as long as that has only its own reports.
                let group = replica.status().group;
                if deadline.is_none() && group == GroupId::SYSTEM && result == Err(LogPurgeError::HeldForBackup) {
                    let timeout = Duration::from_millis(LOG_PURGE_READ_TIMEOUT_MS);
                    self.requests.propose_noop(group, timeout).await;
                }
                let has_time = deadline.as_ref().is_none_or(|deadline| !deadline.is_expired());
                if result.as_ref().is_err_and(LogPurgeError::may_end_soon) && has_time {
                    pending.push((replica, target));
                } else {
                    results.insert(replica.id(), result);
                }
            }
            deadline.get_or_insert_with(|| Deadline::after(timeout));
            if !pending.is_empty() {
                C::sleep(Duration::from_millis(LOG_PURGE_RETRY_MS)).await;
            }
        }
        results
    }

    /// The last entry that the replica's group has acknowledged; `None` if the replica is empty.
    async fn purge_target(&self, replica: &Replica<C>) -> Result<Option<Token>, LogPurgeError> {
        let status = replica.status();
        if status.last_index.max(status.applied_index) == 0 {
            return Ok(None);
        }
        let timeout = Duration::from_millis(LOG_PURGE_READ_TIMEOUT_MS);
        let latest = self.requests.read_index(status.group, timeout).await;
        latest.map(Some).map_err(|_| LogPurgeError::NoLeader)
    }
}
