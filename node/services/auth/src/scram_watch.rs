//! The worker that decides whether this node offers SCRAM.

use std::sync::Arc;

use cluster_directory::{AccessUpdate, Directory};
use futures::future::BoxFuture;
use node_base::worker::Worker;
use tokio::time::{sleep, timeout};

use crate::Authenticator;
use crate::limits::{SCRAM_CHECK_INTERVAL, SCRAM_STARTUP_CHECK_INTERVAL};

/// Checks periodically whether every active account has SCRAM keys.
pub struct ScramWatch(pub Arc<Authenticator>, pub Directory);

impl Worker for ScramWatch {
    const NAME: &'static str = "scram";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let (offer, directory, mut lacking) = (&self.0.scram, &self.1, None::<crate::scram_offer::Lacking>);
            let mut feed = directory.subscribe_access();
            while offer.refresh(directory, &mut lacking).await != Ok(true) {
                sleep(SCRAM_STARTUP_CHECK_INTERVAL).await;
            }
            loop {
                match (timeout(SCRAM_CHECK_INTERVAL, feed.next()).await, &mut lacking) {
                    (Ok(None), _) => return,
                    (Ok(Some(AccessUpdate::Account(account))), Some(lacking)) => drop(lacking.accounts.insert(account)),
                    (Ok(Some(AccessUpdate::RecheckAll)), _) => lacking = None,
                    _ => {}
                }
                if let Err(error) = offer.refresh(directory, &mut lacking).await {
                    tracing::debug!(%error, "failed to check whether SCRAM can be offered, will retry");
                }
            }
        })
    }
}
