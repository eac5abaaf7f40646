//! The backup destination with its key and credential, and how the directory stores them.

use std::sync::Arc;

use anyhow::Context;
use backup_archive::destination::{Address, Credential, connect};
use backup_archive::{Archive, ArchiveError, Destination, SealingKey, Writer};
use cluster_directory::{BackupDestination, Directory, Read};
use mail_model::Level;
use membership::context::NodeContext;
use membership::keys::WrappingKeys;
use minicbor::bytes::ByteVec;

/// A backup destination that this node can write to.
pub struct Target {
    /// Where the archive is stored.
    pub address: Address,
    /// What this node authenticates with at the destination.
    pub credential: Credential,
    key: SealingKey,
    storage: Arc<dyn Destination>,
}

impl Target {
    /// Creates a target without doing any I/O.
    pub fn new(address: Address, credential: Credential, key: SealingKey) -> anyhow::Result<Self> {
        Ok(Self {
            storage: connect(&address, &credential)?,
            address,
            credential,
            key,
        })
    }

    /// The inverse of [`Target::wrap`].
    pub(super) fn open(destination: &BackupDestination, wrapping_keys: &WrappingKeys) -> anyhow::Result<Self> {
        let secrets = wrapping_keys
            .unwrap_key(&destination.wrapped_secrets)
            .and_then(|plaintext| {
                let (key, credential): (ByteVec, ByteVec) = minicbor::decode(&plaintext).ok()?;
                SealingKey::from_bytes(&key).zip(Credential::from_bytes(&credential))
            });
        let (key, credential) = secrets.context(
            "this node cannot open the key and the credential of the backup; holdfast backup run --to PLACE enters them again",
        )?;
        Self::new(destination.address.parse()?, credential, key)
    }

    /// Wraps the secrets for storage in the directory.
    pub fn wrap(&self, wrapping_keys: &WrappingKeys) -> anyhow::Result<BackupDestination> {
        let secrets = (
            ByteVec::from(self.key.to_bytes()),
            ByteVec::from(self.credential.to_bytes()),
        );
        Ok(BackupDestination {
            address: self.address.to_string(),
            wrapped_secrets: wrapping_keys.wrap(&minicbor::to_vec(secrets)?)?,
        })
    }

    /// Rereads the label on every call, because another disk may have been mounted.
    pub async fn writer(&self) -> Result<(Archive, Writer), ArchiveError> {
        let archive = Archive::open(self.storage.clone()).await?;
        Ok((archive.clone(), Writer::new(archive, self.key.clone())?))
    }

    /// Verifies that this node can write to the archive. The only file that this may add is a lost copy of the label.
    pub async fn verify_writable(&self) -> Result<(), ArchiveError> {
        let (archive, _) = self.writer().await?;
        Archive::create(self.storage.clone(), archive.label().clone()).await?;
        Ok(())
    }
}

/// Returns the configured backup destination, if any.
pub async fn configured_destination(
    local: &NodeContext,
    directory: &Directory,
) -> anyhow::Result<Option<(Address, Credential)>> {
    if directory.level(Read::Fresh).await? < Level::BACKUP {
        return Ok(None);
    }
    let Some(destination) = directory.backup(Read::Fresh).await?.backup.destination else {
        return Ok(None);
    };
    let target = Target::open(&destination, &local.wrapping_keys(directory, Read::Fresh).await?)?;
    Ok(Some((target.address, target.credential)))
}
