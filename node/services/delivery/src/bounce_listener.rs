//! The interface through which the outbound queue tells the service `scheduling` about bounces. Neither depends on the other.

use futures::future::BoxFuture;
use mail_model::{AccountId, Address};

/// A submitted message that has failed for some recipients at other sites. Its sender has got a DSN.
pub struct BouncedMessage {
    /// The account that has submitted it.
    pub submitter: AccountId,
    /// Its reverse path.
    pub sender: Address,
    /// Without brackets. It may be empty.
    pub message_id: String,
    /// Those who will never get it.
    pub recipients: Vec<Address>,
}

/// Learns of the bounces that this site writes. Anybody can forge those of other sites.
pub trait BounceListener: Send + Sync {
    /// It may be called again for the same bounce.
    fn bounced(&self, message: BouncedMessage) -> BoxFuture<'_, ()>;
}
