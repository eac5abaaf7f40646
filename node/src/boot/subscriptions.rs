//! Builds the worker that fetches the calendars of other sites.

use std::sync::Arc;

use cluster_config::CalendarSubscriptionsConfig;
use net::public_https::{PublicClient, SystemConnector};
use scheduling::{Scheduling, SubscriptionWorker};

/// Returns `None` if this node cannot make requests. That must not stop its mail. Blocks.
pub(super) fn worker(config: &CalendarSubscriptionsConfig, scheduling: Scheduling) -> Option<SubscriptionWorker> {
    let connector = SystemConnector::new(config.extra_root.as_deref())
        .inspect_err(|error| tracing::error!("this node fetches no subscribed calendars: {error:#}"))
        .ok()?;
    let client = Arc::new(PublicClient::new(Arc::new(connector), config.allowed_networks.clone()));
    Some(SubscriptionWorker { scheduling, client })
}
