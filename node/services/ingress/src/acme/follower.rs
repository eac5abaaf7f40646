//! The worker that loads certificates and challenges from the directory on every node.
//!
//! Invariant: a node confirms that it holds challenges only after it serves them.

use std::path::PathBuf;
use std::sync::Arc;

use cluster_directory::{ConfirmChallenges, Directory, Part, Read, SecretName};
use futures::future::BoxFuture;
use mail_model::Level;
use membership::context::NodeContext;
use membership::keys::WrappingKeys;
use net::certificate::ServiceCertificate;
use node_base::clock::now_ms;
use node_base::directory_follower::DirectoryFollower;
use node_base::worker::Worker;
use tokio::sync::Mutex;
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use super::cache::CertificateCache;
use super::limits::ORDER_CHECK_INTERVAL;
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
    UpToDate,
    Stale,
    /// The last write failed, and the failure has been logged.
    Failed,
}

impl Worker for CertificateFollower {
    const NAME: &'static str = "certificates";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            self.local.machines.wait_for_level(Level::SERVICE_ADDRESSES).await;
            let (replicator, mut file_state) = (&self.local.replicator, CacheFileState::UpToDate);
            let mut follower =
                DirectoryFollower::new(replicator, &self.directory, &[Part::Certificates, Part::Secrets]);
            loop {
                if let Err(error) = self.sync_once(&mut file_state).await {
                    tracing::debug!(%error, "failed to update certificates from the directory, will retry");
                }
                let _ = timeout(ORDER_CHECK_INTERVAL, follower.changed()).await;
            }
        })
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
        let cache = CertificateCache::read(&state_dir);
        certificate.set_acme_certificates(cache.identities());
        Self {
            local,
            acme,
            certificate,
            directory,
            state_dir,
            cache: Mutex::new(Arc::new(cache)),
        }
    }

    async fn sync_once(&self, file_state: &mut CacheFileState) -> anyhow::Result<()> {
        let previous = self.acme.current_state();
        let state = Arc::new(self.read_state(previous.as_deref()).await?);
        let has_same_names =
            |old: &AcmeState| Arc::ptr_eq(&old.names, &state.names) && old.wrapping_keys == state.wrapping_keys;
        let previous = previous.filter(|old| has_same_names(old));
        if previous.is_none() && self.install(state.clone()).await? {
            *file_state = CacheFileState::Stale;
        }
        if previous.is_none_or(|old| old.orders != state.orders) {
            self.acme.publish(state.clone());
        }
        if *file_state != CacheFileState::UpToDate {
            *file_state = self.save(*file_state).await;
        }
        let (node, after) = (self.local.id, state.orders.steps);
        let order = state.orders.order.as_ref();
        if order.is_some_and(|order| !order.challenges.is_empty() && !order.serving_nodes.contains(&node)) {
            self.directory
                .change(ConfirmChallenges {
                    expected_steps: after,
                    node,
                })
                .await?;
        }
        Ok(())
    }

    /// Reads the ACME state. Reads the secret last, so that it contains the wrapping key of every private key.
    async fn read_state(&self, previous: Option<&AcmeState>) -> anyhow::Result<AcmeState> {
        let orders = self.directory.orders(Read::Local).await?;
        let names = match previous.filter(|old| old.names.changes == orders.name_changes) {
            Some(old) => old.names.clone(),
            None => Arc::new(self.directory.certificate_records(Read::Local).await?),
        };
        let keyring = self.directory.keyring(SecretName::CertificateKeys, Read::Local).await?;
        let open = |secret| WrappingKeys::open(&secret, self.local.plan.cluster, &self.local.key);
        Ok(AcmeState {
            orders,
            names,
            wrapping_keys: keyring.secret.and_then(open),
        })
    }

    /// Installs new certificates. Returns whether anything changed.
    async fn install(&self, state: Arc<AcmeState>) -> anyhow::Result<bool> {
        let (old, certificate) = (self.cache.lock().await.clone(), self.certificate.clone());
        let install = move || {
            let new = old.merged(&state.names.records, state.wrapping_keys.as_ref()?, now_ms());
            (new != *old).then(|| {
                certificate.set_acme_certificates(new.identities());
                Arc::new(new)
            })
        };
        let Some(new) = spawn_blocking(install).await? else {
            return Ok(false);
        };
        *self.cache.lock().await = new;
        Ok(true)
    }

    async fn save(&self, previous_state: CacheFileState) -> CacheFileState {
        let (cache, dir) = (self.cache.lock().await.clone(), self.state_dir.clone());
        let written = async { spawn_blocking(move || cache.write(&dir)).await? };
        let Err(error) = written.await else {
            return CacheFileState::UpToDate;
        };
        if previous_state != CacheFileState::Failed {
            tracing::warn!("failed to store the new certificates, which are already in use: {error:#}");
        }
        CacheFileState::Failed
    }
}
