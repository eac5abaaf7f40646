//! The worker that refreshes the keys of the token issuer.

use std::sync::Arc;

use futures::future::BoxFuture;
use node_base::worker::Worker;
use tokio::time::sleep;

use crate::Authenticator;
use crate::limits::{ISSUER_KEYS_REFETCH_DELAY, ISSUER_KEYS_REFRESH_INTERVAL};

/// Refreshes the keys periodically, which also drops the keys that the issuer has withdrawn.
pub struct IssuerWatch(pub Arc<Authenticator>);

impl Worker for IssuerWatch {
    const NAME: &'static str = "issuer-keys";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            while let Some(issuer) = self.0.issuer() {
                issuer.refresh().await;
                sleep(if issuer.has_current_keys() {
                    ISSUER_KEYS_REFRESH_INTERVAL
                } else {
                    ISSUER_KEYS_REFETCH_DELAY
                })
                .await;
            }
        })
    }
}
