//! The worker that loads the DKIM keys from the directory on every node.

use std::collections::BTreeMap;
use std::sync::Arc;

use cluster_config::sending::Algorithm;
use cluster_directory::{Directory, DkimDomain, DkimKeys, Part, Read, SecretName};
use futures::future::BoxFuture;
use mail_model::{Domain, Level};
use membership::context::NodeContext;
use membership::keys::WrappingKeys;
use node_base::directory_follower::DirectoryFollower;
use node_base::worker::Worker;
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use super::key::Signer;
use super::limits::DKIM_POLL_INTERVAL;
use super::{Dkim, KeyState};

/// Reloads the DKIM keys when they change in the directory.
pub struct DkimFollower(pub Arc<NodeContext>, pub Directory, pub Dkim);

impl Worker for DkimFollower {
    const NAME: &'static str = "dkim";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            self.0.machines.wait_for_level(Level::OUTBOUND_MAIL).await;
            let mut follower = DirectoryFollower::new(&self.0.replicator, &self.1, &[Part::Dkim, Part::Secrets]);
            loop {
                if let Err(error) = self.round().await {
                    tracing::debug!(%error, "failed to read the DKIM keys from the directory, will retry");
                }
                let _ = timeout(DKIM_POLL_INTERVAL, follower.changed()).await;
            }
        })
    }
}

impl DkimFollower {
    /// Reads the keys first, so that the domain records are at least as new as the keys' step counter, and the secret contains
    /// the wrapping key of each DKIM key.
    async fn round(&self) -> anyhow::Result<()> {
        let Self(local, directory, dkim) = self;
        let keys = directory.dkim_keys(Read::Local).await?;
        let keyring = directory.keyring(SecretName::CertificateKeys, Read::Local).await?;
        let open = |secret| WrappingKeys::open(&secret, local.plan.cluster, &local.key);
        let wrapping_keys = keyring.secret.and_then(open);
        let is_unchanged = |old: &KeyState| old.keys == keys && old.wrapping_keys == wrapping_keys;
        // A node that has just joined holds mail until it has the secret, instead of sending it unsigned.
        if (wrapping_keys.is_none() && !keys.pairs.is_empty()) || dkim.0.borrow().as_deref().is_some_and(is_unchanged) {
            return Ok(());
        }
        let domains = directory.dkim_domains(Read::Local).await?;
        let state = spawn_blocking(move || KeyState::open(keys, domains, wrapping_keys)).await?;
        dkim.0.send_replace(Some(Arc::new(state)));
        Ok(())
    }
}

impl KeyState {
    /// Blocks while it checks the RSA keys.
    pub(super) fn open(
        keys: DkimKeys,
        domains: BTreeMap<Domain, DkimDomain>,
        wrapping_keys: Option<WrappingKeys>,
    ) -> Self {
        let signers = keys.pairs.iter().flat_map(|pair| {
            let open = |algorithm| {
                Some((
                    (pair.number, algorithm),
                    Signer::open(pair, algorithm, wrapping_keys.as_ref()?)?,
                ))
            };
            Algorithm::ALL.map(open)
        });
        Self {
            signers: signers.flatten().collect(),
            keys,
            domains,
            wrapping_keys,
        }
    }
}
