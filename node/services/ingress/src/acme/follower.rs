//! The worker that loads certificates and challenges from the directory on every node.
//!
//! Invariant: a node confirms that it holds challenges only after it serves them.

use std::path::PathBuf;
use std::sync::Arc;

use cluster_directory::{ConfirmChallenges, Directory, Read, SecretName};
use mail_model::{GroupId, Level};
use membership::context::NodeContext;
use membership::keys::WrappingKeys;
use net::certificate::ServiceCertificate;
use node_base::clock::now_ms;
use node_base::worker::Worker;
use tokio::sync::Mutex;
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use super::cache::CertificateCache;
use super::limits::ORDERS_EVERY;
use super::{Acme, AcmeState};

/// Keeps this node's certificates and challenges in sync with the directory.
pub struct CertificateFollower {
    local: Arc<NodeContext>,
    acme: Acme,
    certificate: Arc<ServiceCertificate>,
    directory: Directory,
    state_dir: PathBuf,
    /// The certificates that this node serves.
    cache: Mutex<Arc<CertificateCache>>,
}

/// Whether the file matches the certificates that this node serves.
#[derive(Clone, Copy, PartialEq, Eq)]
enum CacheFileState {
    Yes,
    No,
    /// The last write failed, and the failure has been logged.
    Failed,
}

impl Worker for CertificateFollower {
    const NAME: &'static str = "certificates";

    async fn work(&self) {
        self.local.machines.wait_for_level(Level::ONE_NAME).await;
        let (replicator, mut saved) = (&self.local.replicator, CacheFileState::Yes);
        loop {
            let applied = replicator.applied(GroupId::SYSTEM);
            if let Err(error) = self.sync_once(&mut saved).await {
                tracing::debug!(%error, "failed to update certificates from the directory, will retry");
            }
            let _ = timeout(ORDERS_EVERY, replicator.wait_applied_beyond(GroupId::SYSTEM, applied)).await;
        }
    }
}

impl CertificateFollower {
    /// Installs the certificates that the node stored before its restart. Blocks.
    pub fn new(
        local: Arc<NodeContext>,
        acme: Acme,
        certificate: Arc<ServiceCertificate>,
        directory: Directory,
        state_dir: PathBuf,
    ) -> Self {
        let kept = CertificateCache::read(&state_dir);
        certificate.set_ordered(kept.identities());
        Self {
            local,
            acme,
            certificate,
            directory,
            state_dir,
            cache: Mutex::new(Arc::new(kept)),
        }
    }

    async fn sync_once(&self, saved: &mut CacheFileState) -> anyhow::Result<()> {
        let before = self.acme.current_state();
        let known = Arc::new(self.read_state(before.as_deref()).await?);
        let has_same_names = |old: &AcmeState| Arc::ptr_eq(&old.names, &known.names) && old.wrappers == known.wrappers;
        let before = before.filter(|old| has_same_names(old));
        if before.is_none() && self.install(known.clone()).await? {
            *saved = CacheFileState::No;
        }
        if before.is_none_or(|old| old.orders != known.orders) {
            self.acme.publish(known.clone());
        }
        if *saved != CacheFileState::Yes {
            *saved = self.save(*saved).await;
        }
        let (node, after) = (self.local.id, known.orders.steps);
        let order = known.orders.order.as_ref();
        if order.is_some_and(|order| !order.challenges.is_empty() && !order.holders.contains(&node)) {
            self.directory.change(ConfirmChallenges { after, node }).await?;
        }
        Ok(())
    }

    /// Reads the ACME state. Reads the secret last, so that it contains the wrapping key of every private key.
    async fn read_state(&self, before: Option<&AcmeState>) -> anyhow::Result<AcmeState> {
        let orders = self.directory.orders(Read::Local).await?;
        let names = match before.filter(|old| old.names.changes == orders.name_changes) {
            Some(old) => old.names.clone(),
            None => Arc::new(self.directory.certificate_records(Read::Local).await?),
        };
        let keyring = self.directory.keyring(SecretName::CertificateKeys, Read::Local).await?;
        let open = |secret| WrappingKeys::open(&secret, self.local.plan.cluster, &self.local.key);
        Ok(AcmeState {
            orders,
            names,
            wrappers: keyring.secret.and_then(open),
        })
    }

    /// Installs new certificates. Returns whether anything changed.
    async fn install(&self, known: Arc<AcmeState>) -> anyhow::Result<bool> {
        let (old, certificate) = (self.cache.lock().await.clone(), self.certificate.clone());
        let install = move || {
            let new = old.merged(&known.names.records, known.wrappers.as_ref()?, now_ms());
            (new != *old).then(|| {
                certificate.set_ordered(new.identities());
                Arc::new(new)
            })
        };
        let Some(new) = spawn_blocking(install).await? else {
            return Ok(false);
        };
        *self.cache.lock().await = new;
        Ok(true)
    }

    async fn save(&self, before: CacheFileState) -> CacheFileState {
        let (kept, dir) = (self.cache.lock().await.clone(), self.state_dir.clone());
        let written = async { spawn_blocking(move || kept.write(&dir)).await? };
        let Err(error) = written.await else {
            return CacheFileState::Yes;
        };
        if before != CacheFileState::Failed {
            tracing::warn!("failed to store the new certificates, which are already in use: {error:#}");
        }
        CacheFileState::Failed
    }
}
