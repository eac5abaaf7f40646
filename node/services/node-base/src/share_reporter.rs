//! Connects the service that changes grants with the one that mails notices. Neither depends on the other.

use std::collections::BTreeSet;
use std::sync::Arc;

use futures::future::BoxFuture;
use mail_model::{AccountId, Grantee};

/// Tells owners about access that somebody else has given.
pub trait ShareReporter: Send + Sync {
    /// `delegate` has given `grantees` more rights on a folder or an address book of `owner`. A failure is only logged.
    fn report(
        self: Arc<Self>,
        owner: AccountId,
        delegate: AccountId,
        grantees: BTreeSet<Grantee>,
    ) -> BoxFuture<'static, ()>;
}
