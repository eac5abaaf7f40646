//! The worker that refreshes the keys of the token issuer.

use std::sync::Arc;

use async_trait::async_trait;
use node_base::worker::Worker;
use tokio::time::sleep;

use crate::Authenticator;
use crate::limits::{ISSUER_KEYS_REFETCH_DELAY, ISSUER_KEYS_REFRESH_INTERVAL};

/// Refreshes the keys periodically, which also drops the keys that the issuer has withdrawn.
pub struct IssuerWatch(pub Arc<Authenticator>);

#[async_trait]
impl Worker for IssuerWatch {
    const NAME: &'static str = "issuer-keys";

    async fn work(&self) {
        while let Some(issuer) = self.0.issuer() {
            issuer.refresh().await;
            sleep(if issuer.has_current_keys() {
                ISSUER_KEYS_REFRESH_INTERVAL
            } else {
                ISSUER_KEYS_REFETCH_DELAY
            })
            .await;
        }
    }
}
