//! Builds the service for JMAP push subscriptions, and gives it the cluster's VAPID keys.

use std::sync::Arc;

use cluster_config::PushConfig;
use cluster_directory::{Directory, Read};
use futures::future::BoxFuture;
use jmap_server::PushService;
use mail_model::Level;
use membership::context::NodeContext;
use net::public_https::{PublicClient, SystemConnector};
use node_base::poll::next_poll;
use node_base::worker::Worker;

use crate::limits::PUSH_KEY_CHECK_INTERVAL;

/// The key derivation context. Another one would give the cluster another key, and end all subscriptions.
const VAPID_CONTEXT: &str = "holdfast 2026-12 VAPID key of a cluster";

/// Returns `None` if this node cannot send push messages. That must not stop its mail, and the self-test reports it. Blocks.
pub(super) fn service(config: &PushConfig) -> Option<Arc<PushService>> {
    let connector = SystemConnector::new(config.extra_root.as_deref())
        .inspect_err(|error| tracing::error!("push subscriptions are off at this node: {error:#}"))
        .ok()?;
    let client = PublicClient::new(Arc::new(connector), config.allowed_networks.clone());
    Some(Arc::new(PushService::new(client, config.contact.clone())))
}

/// Derives the VAPID keys from the cluster's wrapping keys, and again when these change.
pub(super) struct VapidKeyFollower {
    pub(super) local: Arc<NodeContext>,
    pub(super) directory: Directory,
    pub(super) service: Arc<PushService>,
}

impl Worker for VapidKeyFollower {
    const NAME: &'static str = "push keys";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            self.local.machines.wait_for_level(Level::PUSH_SUBSCRIPTIONS).await;
            let mut known = None;
            loop {
                match self.local.wrapping_keys(&self.directory, Read::Local).await {
                    Ok(keys) if known.as_ref() == Some(&keys) => {}
                    Ok(keys) => {
                        self.service.set_secrets(&keys.derive_secrets(VAPID_CONTEXT));
                        known = Some(keys);
                    }
                    Err(error) => tracing::debug!(%error, "failed to read the secret for push messages, will retry"),
                }
                next_poll(PUSH_KEY_CHECK_INTERVAL).await;
            }
        })
    }
}
