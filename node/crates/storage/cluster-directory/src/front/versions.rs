//! Reads for workers that follow the directory. Their cost depends on what has changed.
//!
//! Invariants
//! - The cached topology and its version come from one reply, so they match whichever replica has answered.
//! - A cached keyring is at least as new as its version. It is used only after that version was read again.
//! - No keyring is cached under the version of a recovered directory. The version and the keyring are two replies, and a replica that
//!   the recovery has retired may give the second one, with a higher index and from the lost history.

use std::sync::Arc;

use mail_model::{GroupId, Level};
use parking_lot::Mutex;

use super::{Directory, Read, Unavailable, unexpected_reply};
use crate::query::{Keyring, Reply, Request, Topology, TopologyUpdate};
use crate::record::SecretName;
use crate::versions::{Part, Version};

/// The topology that a handle or one of its clones has read last.
pub(super) type TopologyCache = Mutex<Option<(Version, Arc<Topology>)>>;

/// The last keyring of each secret, with its version of [`Part::Secrets`].
pub(super) type KeyringCache = Mutex<Vec<(SecretName, Version, Keyring)>>;

impl Directory {
    /// Whether the cluster's level allows [`crate::TrackVersions`], as far as this node knows. Reads nothing.
    #[must_use]
    pub fn has_versions(&self) -> bool {
        self.client.level(GroupId::SYSTEM) >= Level::DIRECTORY_VERSIONS
    }

    /// The version of `parts` together. `None` while changes are not counted.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn version(&self, parts: &[Part], read: Read) -> Result<Option<Version>, Unavailable> {
        if !self.has_versions() {
            return Ok(None);
        }
        match self.query(&Request::Version(parts.to_vec()), read).await? {
            Reply::Version(version) => Ok(version),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// Like [`Self::topology`], but the numbers of accounts and the next account id may be outdated. Once changes are counted, it
    /// reads only the groups and replicas that have changed, and returns the same `Arc` if nothing has.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn shared_topology(&self, read: Read) -> Result<Option<Arc<Topology>>, Unavailable> {
        if !self.has_versions() {
            return Ok(self.topology(read).await?.map(Arc::new));
        }
        let cached = self.topology_cache.lock().clone();
        let request = Request::TopologyUpdate(cached.as_ref().map(|(version, _)| *version));
        let (version, topology) = match (self.query(&request, read).await?, cached) {
            (Reply::TopologyUpdate(TopologyUpdate::Unchanged), Some((_, old))) => return Ok(Some(old)),
            (Reply::TopologyUpdate(TopologyUpdate::Patch(version, patch)), Some((_, old))) => {
                (Some(version), Some(Arc::new(patch.apply(&old))))
            }
            (Reply::TopologyUpdate(TopologyUpdate::Whole(version, whole)), _) => {
                (version, whole.map(|topology| Arc::new(*topology)))
            }
            (other, _) => return Err(unexpected_reply(&other)),
        };
        *self.topology_cache.lock() = version.zip(topology.clone());
        Ok(topology)
    }

    /// A secret and the keys of all nodes. Needs [`Level::NODE_KEYS`]. Once changes are counted, it reads the rows of the nodes only
    /// after a change, unless the directory has been recovered.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn keyring(&self, name: SecretName, read: Read) -> Result<Keyring, Unavailable> {
        let directory = self.monotonic();
        let version = Box::pin(directory.version(&[Part::Secrets], read)).await?;
        if let Some(keyring) = version.and_then(|version| self.cached_keyring(name, version)) {
            return Ok(keyring);
        }
        let keyring = match directory.query(&Request::Keyring(name), read).await? {
            Reply::Keyring(keyring) => keyring,
            other => return Err(unexpected_reply(&other)),
        };
        if let Some(version) = version.filter(|version| version.recovered_ms.is_none()) {
            let mut cache = self.keyring_cache.lock();
            cache.retain(|entry| entry.0 != name);
            cache.push((name, version, keyring.clone()));
        }
        Ok(keyring)
    }

    fn cached_keyring(&self, name: SecretName, version: Version) -> Option<Keyring> {
        let cache = self.keyring_cache.lock();
        let entry = cache.iter().find(|entry| entry.0 == name && entry.1 == version)?;
        Some(entry.2.clone())
    }
}

#[cfg(test)]
mod tests {
    use mail_model::{NodeId, ReplicaId, ShelfId};
    use placement::{ReplicaPlace, SeatGoal, SeatStep};

    use super::*;
    use crate::command::{
        AddDomain, ChangeSeats, DirectoryCommand, GroupAtLevel, RecoverFromReplica, RemoveAccount, RemoveNode,
        SetNodeKey, SetSeats, SetSecret, TrackVersions,
    };
    use crate::key;
    use crate::limits::TOPOLOGY_CHANGES_MAX;
    use crate::record::{self, Envelope, NodeKey, SealedSecret};
    use crate::testing::{Replica, SystemGroup, add_active_account, add_node_command, domain};

    const PLACE: ReplicaPlace = ReplicaPlace {
        node: NodeId([1; 16]),
        shelf: ShelfId([0x11; 16]),
    };

    fn tracked() -> (SystemGroup, Directory) {
        let mut replica = Replica::with_domain("a.org").at_level(Level::DIRECTORY_VERSIONS);
        replica.apply_ok(TrackVersions {});
        let client = replica.into_group();
        (client.clone(), Directory::new(client))
    }

    fn three_groups() -> SetSeats {
        let goal = SeatGoal {
            replicas: Some(1),
            directory: None,
            groups: Some(3),
        };
        let accept_risk = true;
        SetSeats { goal, accept_risk }
    }

    fn step(step: SeatStep) -> ChangeSeats {
        let group = GroupId(3);
        ChangeSeats { group, step }
    }

    fn at_level(group: u32) -> GroupAtLevel {
        let (group, level) = (GroupId(group), Level(1));
        GroupAtLevel { group, level }
    }

    async fn shared(directory: &Directory) -> Arc<Topology> {
        directory.shared_topology(Read::Local).await.unwrap().unwrap()
    }

    async fn assert_is_current(directory: &Directory) {
        let whole = directory.topology(Read::Fresh).await.unwrap().unwrap();
        assert_eq!(*shared(directory).await, whole);
    }

    #[tokio::test]
    async fn accounts_and_domains_leave_the_other_parts_unchanged() {
        let (_, directory) = tracked();
        let others = [Part::Topology, Part::Secrets, Part::Dkim, Part::Rules, Part::Backup];
        let before = directory.version(&others, Read::Local).await.unwrap();
        let domains = directory.version(&[Part::Domains], Read::Local).await.unwrap();
        let topology = shared(&directory).await;
        let account = add_active_account(&directory, "ann@a.org").await.account;
        directory.change(RemoveAccount { account }).await.unwrap();
        directory
            .change(AddDomain {
                domain: domain("b.org"),
            })
            .await
            .unwrap();
        directory.change(TrackVersions {}).await.unwrap();
        assert!(before.is_some());
        assert_eq!(directory.version(&others, Read::Local).await.unwrap(), before);
        assert_ne!(directory.version(&[Part::Domains], Read::Local).await.unwrap(), domains);
        assert!(Arc::ptr_eq(&shared(&directory).await, &topology));
    }

    #[tokio::test]
    async fn shared_topology_equals_the_whole_one_after_each_change() {
        let (_, directory) = tracked();
        let commands: [DirectoryCommand; 6] = [
            three_groups().into(),
            step(SeatStep::Found(PLACE)).into(),
            at_level(3).into(),
            step(SeatStep::Discard).into(),
            add_node_command(4).into(),
            RecoverFromReplica::of(ReplicaId(1)).into(),
        ];
        assert_is_current(&directory).await;
        for command in commands {
            directory.change(command).await.unwrap();
            assert_is_current(&directory).await;
        }
    }

    #[tokio::test]
    async fn keyring_follows_each_change_and_is_not_read_without_one() {
        let (client, directory) = tracked();
        let (node, name) = (PLACE.node, SecretName::TicketKeys);
        let keyring = |name| directory.keyring(name, Read::Local);
        assert_eq!(keyring(name).await.unwrap(), Keyring::default());

        let node_key = NodeKey {
            admission: 1,
            renewals: 0,
            fingerprint: [1; 32],
            encryption: [2; 32],
        };
        let registration = SetNodeKey {
            node,
            replaces: None,
            key: node_key,
        };
        directory.change(registration).await.unwrap();
        assert_eq!(keyring(name).await.unwrap().keys.get(&node), Some(&node_key));

        let secret = SealedSecret {
            version: 1,
            created_ms: 0,
            envelopes: vec![Envelope {
                node,
                key: node_key.encryption,
                sealed: vec![3],
            }],
            for_recovery: Vec::new(),
        };
        let expected = Some(secret.clone());
        directory.change(SetSecret { name, secret }).await.unwrap();
        assert_eq!(keyring(name).await.unwrap().secret, expected);
        assert_eq!(keyring(SecretName::SrsKeys).await.unwrap().secret, None);

        client.inner().replica(GroupId::SYSTEM, |replica| {
            replica.damage(key::node(node), Some(Vec::new()));
        });
        assert_eq!(keyring(name).await.unwrap().secret, expected);
    }

    #[tokio::test]
    async fn cached_keyring_loses_a_replaced_key_and_a_removed_node() {
        let (_, directory) = tracked();
        let node = NodeId([4; 16]);
        let keyring = || directory.keyring(SecretName::TicketKeys, Read::Local);
        directory.change(add_node_command(4)).await.unwrap();
        let mut replaces = None;
        for number in [1_u8, 2] {
            let key = NodeKey {
                admission: number.into(),
                renewals: 0,
                fingerprint: [number; 32],
                encryption: [number; 32],
            };
            directory.change(SetNodeKey { node, replaces, key }).await.unwrap();
            assert_eq!(keyring().await.unwrap().keys.get(&node), Some(&key));
            replaces = Some(key);
        }
        let removal = RemoveNode {
            node,
            give_up: false,
            is_refused: true,
        };
        directory.change(removal).await.unwrap();
        assert_eq!(keyring().await.unwrap(), Keyring::default());
    }

    #[tokio::test]
    async fn keyring_of_a_lost_history_is_not_kept_after_a_recovery() {
        let (client, directory) = tracked();
        let (name, replica) = (SecretName::TicketKeys, ReplicaId(1));
        directory.change(RecoverFromReplica::of(replica)).await.unwrap();
        let lost = SealedSecret {
            version: 1,
            created_ms: 0,
            envelopes: Vec::new(),
            for_recovery: Vec::new(),
        };
        // The version stays the same, as if a retired replica answered only the first query for the keyring.
        for secret in [Some(lost), None] {
            let row = secret.as_ref().map(record::encode);
            (client.inner()).replica(GroupId::SYSTEM, |replica| replica.damage(key::secret(name), row));
            assert_eq!(directory.keyring(name, Read::Local).await.unwrap().secret, secret);
        }
    }

    #[tokio::test]
    async fn new_group_is_followed_without_reading_other_replicas() {
        let (client, directory) = tracked();
        let replicas = shared(&directory).await.replicas.len();
        directory.change(three_groups()).await.unwrap();
        directory.change(step(SeatStep::Found(PLACE))).await.unwrap();
        client.inner().replica(GroupId::SYSTEM, |replica| {
            replica.damage(key::replica(ReplicaId(1)), Some(Vec::new()));
        });
        assert_eq!(shared(&directory).await.replicas.len(), replicas + 1);
    }

    #[tokio::test]
    async fn reader_that_missed_a_deleted_change_gets_the_whole_topology() {
        let (_, directory) = tracked();
        assert_is_current(&directory).await;
        directory.change(at_level(1)).await.unwrap();
        for _ in 0..TOPOLOGY_CHANGES_MAX {
            directory.change(three_groups()).await.unwrap();
        }
        assert_is_current(&directory).await;
    }

    #[tokio::test]
    async fn recovered_directory_that_repeats_a_count_is_read_whole() {
        let ((client, directory), (survivor, recovered)) = (tracked(), tracked());
        directory.change(at_level(1)).await.unwrap();
        assert_is_current(&directory).await;
        let replica = ReplicaId(1);
        recovered.change(RecoverFromReplica::of(replica)).await.unwrap();
        recovered.change(at_level(2)).await.unwrap();
        client.inner().replica(GroupId::SYSTEM, |lost| {
            (survivor.inner()).replica(GroupId::SYSTEM, |other| std::mem::swap(lost, other));
        });
        assert_is_current(&directory).await;
    }
}
