//! Records an event when a route fails or recovers, and probes failing smarthosts, so that a recovery shows without new mail.

use std::collections::BTreeSet;

use cluster_config::admin::RouteFailure;
use cluster_directory::Subject;
use futures::future::{BoxFuture, join_all};
use mail_model::NodeId;
use node_base::events::{EventKind, Journal};
use node_base::worker::Worker;
use tokio::time::{Instant, sleep};

use super::endpoint::Endpoint;
use super::health::RouteError;
use super::limits::ROUTE_CHECK_INTERVAL;
use super::{Inner, SmtpClient};

/// The worker that watches the routes of one node.
pub struct RouteWatch {
    /// The node's SMTP client.
    pub client: SmtpClient,
    /// Receives the events.
    pub journal: Journal,
    /// The id of the node.
    pub node: NodeId,
    /// The name of the node.
    pub node_name: String,
}

impl Worker for RouteWatch {
    const NAME: &'static str = "route-watch";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let (client, mut failing) = (&*self.client.0, BTreeSet::new());
            loop {
                sleep(ROUTE_CHECK_INTERVAL).await;
                probe_smarthosts(client, Instant::now()).await;
                let mut recovered = std::mem::take(&mut failing);
                for failure in client.health.failures() {
                    if !recovered.remove(&failure.smarthost) {
                        let text = format!(
                            "cannot send mail {}: {}",
                            RouteFailure::describe_route(failure.smarthost.as_deref()),
                            failure.error
                        );
                        self.record(EventKind::RouteFailed, &text);
                    }
                    failing.insert(failure.smarthost);
                }
                for smarthost in recovered {
                    let text = format!(
                        "no longer fails to send mail {}",
                        RouteFailure::describe_route(smarthost.as_deref())
                    );
                    self.record(EventKind::RouteBack, &text);
                }
            }
        })
    }
}

impl RouteWatch {
    fn record(&self, kind: EventKind, text: &str) {
        self.journal.record(
            kind,
            Subject::Node(self.node),
            format!("node {} {text}", self.node_name),
        );
    }
}

/// Connects and logs in to each failing smarthost whose probe is due at `now`.
pub(super) async fn probe_smarthosts(client: &Inner, now: Instant) {
    let probes = client.health.due_probes(now).into_iter().map(|index| async move {
        if let Some(result) = Box::pin(probe(client, index)).await {
            client
                .health
                .record_smarthost(index, &client.config.smarthosts[index], result);
        }
    });
    join_all(probes).await;
}

/// Returns `None` if no connection was allowed, because the host is busy or in backoff.
async fn probe(client: &Inner, index: usize) -> Option<Result<(), RouteError>> {
    let endpoints = match Endpoint::of_smarthost(client, index).await {
        Ok(endpoints) => endpoints,
        Err(attempt) => return Some(Err(RouteError::Connection(attempt.text))),
    };
    let mut result = None;
    for endpoint in &endpoints {
        let Ok(mut lease) = endpoint.lease(client, false).await else {
            continue;
        };
        let Err(error) = endpoint.open(client, &mut lease).await else {
            return Some(Ok(()));
        };
        RouteError::record(&mut result, &error);
        lease.record_failure(&error);
    }
    result
}
