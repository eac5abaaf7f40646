//! The worker that loads certificates and challenges from the directory on every node.
//!
//! Invariant: a node confirms that it holds challenges only after it serves them.

use std::path::PathBuf;
use std::sync::Arc;

use cluster_directory::{Directory, HoldChallenges, Read, SecretName};
use mail_model::{GroupId, Level};
use membership::context::NodeContext;
use membership::keys::Wrappers;
use net::certificate::ServiceCertificate;
use node_base::clock::now_ms;
use node_base::worker::Worker;
use tokio::sync::Mutex;
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use super::kept::CertificateCache;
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
    kept: Mutex<Arc<CertificateCache>>,
}

/// Whether the file matches the certificates that this node serves.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Saved {
    Yes,
    No,
    /// The last attempt failed, and that is logged.
    Failed,
}

impl Worker for CertificateFollower {
    const NAME: &'static str = "certificates";

    async fn work(&self) {
        self.local.machines.reached(Level::ONE_NAME).await;
        let (replicator, mut saved) = (&self.local.replicator, Saved::Yes);
        loop {
            let applied = replicator.applied(GroupId::SYSTEM);
            if let Err(error) = self.round(&mut saved).await {
                tracing::debug!(%error, "failed to update certificates from the directory, will retry");
            }
            let _ = timeout(ORDERS_EVERY, replicator.applied_beyond(GroupId::SYSTEM, applied)).await;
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
            kept: Mutex::new(Arc::new(kept)),
        }
    }

    async fn round(&self, saved: &mut Saved) -> anyhow::Result<()> {
        let before = self.acme.known();
        let known = Arc::new(self.read(before.as_deref()).await?);
        let has_same_names = |old: &AcmeState| Arc::ptr_eq(&old.names, &known.names) && old.wrappers == known.wrappers;
        let before = before.filter(|old| has_same_names(old));
        if before.is_none() && self.install(known.clone()).await? {
            *saved = Saved::No;
        }
        if before.is_none_or(|old| old.orders != known.orders) {
            self.acme.publish(known.clone());
        }
        if *saved != Saved::Yes {
            *saved = self.save(*saved).await;
        }
        let (node, after) = (self.local.id, known.orders.steps);
        let order = known.orders.order.as_ref();
        if order.is_some_and(|order| !order.challenges.is_empty() && !order.holders.contains(&node)) {
            self.directory.change(HoldChallenges { after, node }).await?;
        }
        Ok(())
    }

    /// Reads the secret last, so that it has the wrapper of every key.
    async fn read(&self, before: Option<&AcmeState>) -> anyhow::Result<AcmeState> {
        let orders = self.directory.orders(Read::Local).await?;
        let names = match before.filter(|old| old.names.changes == orders.name_changes) {
            Some(old) => old.names.clone(),
            None => Arc::new(self.directory.certified_names(Read::Local).await?),
        };
        let keyring = self.directory.keyring(SecretName::CertificateKeys, Read::Local).await?;
        let open = |secret| Wrappers::open(&secret, self.local.plan.cluster, &self.local.key);
        Ok(AcmeState {
            orders,
            names,
            wrappers: keyring.secret.and_then(open),
        })
    }

    /// Installs new certificates. Returns whether anything changed.
    async fn install(&self, known: Arc<AcmeState>) -> anyhow::Result<bool> {
        let (old, certificate) = (self.kept.lock().await.clone(), self.certificate.clone());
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
        *self.kept.lock().await = new;
        Ok(true)
    }

    async fn save(&self, before: Saved) -> Saved {
        let (kept, dir) = (self.kept.lock().await.clone(), self.state_dir.clone());
        let written = async { spawn_blocking(move || kept.write(&dir)).await? };
        let Err(error) = written.await else { return Saved::Yes };
        if before != Saved::Failed {
            tracing::warn!("failed to store the new certificates, which are already in use: {error:#}");
        }
        Saved::Failed
    }
}
