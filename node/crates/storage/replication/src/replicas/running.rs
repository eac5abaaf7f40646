//! The running replicas of a node, indexed by id and by group. There may be hundreds, and every request looks up a replica.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use mail_model::{GroupId, ReplicaId};

/// An index of running replicas. `R` is the replica type.
pub(crate) struct RunningReplicas<R> {
    replicas: BTreeMap<ReplicaId, (GroupId, Arc<R>)>,
    groups: BTreeSet<(GroupId, ReplicaId)>,
}

impl<R> Default for RunningReplicas<R> {
    fn default() -> Self {
        Self {
            replicas: BTreeMap::new(),
            groups: BTreeSet::new(),
        }
    }
}

impl<R> RunningReplicas<R> {
    pub(crate) fn insert(&mut self, id: ReplicaId, group: GroupId, replica: Arc<R>) {
        self.remove(id);
        self.replicas.insert(id, (group, replica));
        self.groups.insert((group, id));
    }

    pub(crate) fn remove(&mut self, id: ReplicaId) -> Option<Arc<R>> {
        let (group, replica) = self.replicas.remove(&id)?;
        self.groups.remove(&(group, id));
        Some(replica)
    }

    pub(crate) fn get(&self, id: ReplicaId) -> Option<Arc<R>> {
        self.replicas.get(&id).map(|(_, replica)| replica.clone())
    }

    /// All running replicas, ordered by id.
    pub(crate) fn all(&self) -> Vec<Arc<R>> {
        self.replicas.values().map(|(_, replica)| replica.clone()).collect()
    }

    /// The replicas of one group, ordered by id.
    pub(crate) fn of_group(&self, group: GroupId) -> Vec<Arc<R>> {
        let ids = self.groups.range((group, ReplicaId(0))..=(group, ReplicaId(u64::MAX)));
        ids.filter_map(|(_, id)| self.get(*id)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_group_has_its_own_replicas_until_they_are_removed() {
        let mut running = RunningReplicas::default();
        for (id, group) in [(5, 1), (3, 2), (4, 1), (u64::MAX, 1), (0, 2)] {
            running.insert(ReplicaId(id), GroupId(group), Arc::new(id));
        }
        let ids_of_group = |running: &RunningReplicas<u64>, group| -> Vec<u64> {
            let replicas = running.of_group(GroupId(group));
            replicas.iter().map(|replica| **replica).collect()
        };
        assert_eq!(
            (ids_of_group(&running, 1), ids_of_group(&running, 2)),
            (vec![4, 5, u64::MAX], vec![0, 3])
        );
        assert_eq!(running.remove(ReplicaId(5)).as_deref(), Some(&5));
        assert_eq!(running.remove(ReplicaId(5)), None);
        assert_eq!(
            (ids_of_group(&running, 1), ids_of_group(&running, 3)),
            (vec![4, u64::MAX], vec![])
        );
        assert_eq!(
            (running.all().len(), running.get(ReplicaId(3)).as_deref()),
            (4, Some(&3))
        );
    }
}
