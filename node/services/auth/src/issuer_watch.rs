//! The worker that refreshes the keys of the token issuer.

use std::sync::Arc;

use node_base::worker::Worker;
use tokio::time::sleep;

use crate::Authenticator;
use crate::limits::{ISSUER_KEYS_AGAIN_AFTER, ISSUER_KEYS_EVERY};

/// Refreshes the keys periodically, which also drops the keys that the issuer has withdrawn.
pub struct IssuerWatch(pub Arc<Authenticator>);

impl Worker for IssuerWatch {
    const NAME: &'static str = "issuer-keys";

    async fn work(&self) {
        while let Some(issuer) = self.0.issuer() {
            issuer.refresh().await;
            sleep(if issuer.has_current_keys() {
                ISSUER_KEYS_EVERY
            } else {
                ISSUER_KEYS_AGAIN_AFTER
            })
            .await;
        }
    }
}
