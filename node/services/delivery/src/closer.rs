//! The worker that closes deliveries whose senders have seen our reply.

use futures::future::BoxFuture;
use mailstore::Mailstore;
use mailstore::front::DeliveryCloser;
use node_base::worker::Worker;

/// Runs a [`DeliveryCloser`].
pub struct CloseWorker(DeliveryCloser);

impl CloseWorker {
    /// Closes the deliveries that were made through `store`.
    #[must_use]
    pub fn new(store: Mailstore) -> Self {
        Self(DeliveryCloser::new(store))
    }
}

impl Worker for CloseWorker {
    const NAME: &'static str = "delivery-closer";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            self.0.run().await;
        })
    }
}
