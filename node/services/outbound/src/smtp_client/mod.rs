//! The SMTP client for mail to other sites: resolves their hosts, gets a connection, and sends the message. A node has one
//! client.
//!
//! | file | job |
//! |---|---|
//! | `attempt` | one delivery attempt: which host to try next, and which result to report |
//! | `routes`, `sts`, `ttl_cache` | DNS and MTA-STS lookups for a domain, and their cache |
//! | `scheduler` | which message gets a connection, and when |
//! | `endpoint`, `connection`, `tls`, `dane` | one connection, and the checks of its certificate |
//! | `tls_results` | what a session counts as in a TLS report |
//! | `tokens` | access tokens for a smarthost |
//! | `health`, `route_watch` | which routes fail, and their probes |
//!
//! Invariants
//! - A recipient fails permanently only on a host's 5xx reply to the message, a missing server capability, 521 from every MX
//!   host, or a definite DNS answer. Everything else defers.
//! - Nothing is sent in clear text if a policy requires TLS, or if the DANE lookup fails. Only a TLS report ignores the policy
//!   of an MX host.
//!
//! Must not know: queue rows, anything about a claim but its expiry, the retry schedule.

mod attempt;
mod connection;
mod dane;
mod endpoint;
mod error;
mod health;
pub mod limits;
mod route_watch;
mod routes;
mod scheduler;
mod sts;
#[cfg(test)]
mod tests;
mod tls;
mod tls_results;
mod tokens;
mod ttl_cache;

use std::sync::Arc;

use cluster_config::{ClusterConfig, NodeConfig, OutboundConfig};
use delivery::{ReportCounter, ReportKind};
use futures::future::BoxFuture;
use mail_model::{Domain, Host};
use metrics::{counter, describe_counter, describe_gauge};
use net::resolver::Resolver;
use node_base::worker::Worker;

use self::connection::Connection;
pub use self::health::RouteHealth;
use self::limits::{EVICTION_INTERVAL, HOST_CONNECTIONS_MAX};
pub use self::route_watch::RouteWatch;
use self::routes::Routes;
use self::scheduler::Scheduler;
use self::tls::Tls;
use self::tokens::Tokens;
use super::fitness::Fitness;
use super::message::{Attempt, ClaimedMessage, NotTried};

/// The outbound SMTP client. Cheap to clone. It must also run as a worker, which closes idle connections.
#[derive(Clone)]
pub struct SmtpClient(Arc<Inner>);

struct Inner {
    config: OutboundConfig,
    /// The EHLO name for smarthosts.
    service_name: Domain,
    /// The EHLO name for MX hosts, if this node is a sender.
    helo: Option<Domain>,
    fitness: Fitness,
    health: RouteHealth,
    routes: Routes,
    tls: Tls,
    /// `None` unless TLS reports are sent.
    report_counter: Option<Arc<dyn ReportCounter>>,
    /// The token cache of each smarthost, in the order of the cluster file.
    tokens: Vec<Tokens>,
    scheduler: Scheduler<Connection>,
    /// This node's share of the connections to one MX host.
    mx_connections: usize,
    /// This node's share of the connections to one smarthost.
    smarthost_connections: usize,
}

impl SmtpClient {
    /// Creates the client for `node`. Returns `None` if outbound mail is not configured. Blocks while it reads files.
    pub fn new(
        cluster: &ClusterConfig,
        node: &NodeConfig,
        resolver: Resolver,
        fitness: Fitness,
        health: RouteHealth,
        report_counter: Option<Arc<dyn ReportCounter>>,
    ) -> Option<Self> {
        let config = cluster.outbound.clone()?;
        describe_metrics();
        let share = |node_count: usize| (HOST_CONNECTIONS_MAX / node_count.max(1)).max(1);
        let tls = Tls::with_system_roots();
        Some(Self(Arc::new(Inner {
            tokens: config.smarthosts.iter().map(|_| Tokens::default()).collect(),
            config,
            service_name: cluster.service.names[0].clone(),
            helo: node.sender.as_ref().map(|sender| sender.helo.clone()),
            fitness,
            health,
            routes: Routes::new(cluster, node, resolver, tls.clone()),
            tls,
            report_counter: report_counter.filter(|counter| counter.is_on(ReportKind::Tls)),
            scheduler: Scheduler::new(),
            mx_connections: share(cluster.nodes.iter().filter(|node| node.sender.is_some()).count()),
            smarthost_connections: share(cluster.nodes.len()),
        })))
    }

    /// Whether mail for `host` is routed by MX, which only sender nodes do. Otherwise any node relays it to a smarthost.
    pub(crate) fn is_routed_by_mx(&self, host: &Host) -> bool {
        self.0.config.smarthosts_for(host).next().is_none()
    }

    /// Whether any mail is routed by MX.
    pub(crate) fn has_mx_routes(&self) -> bool {
        self.0.config.has_mx_routes()
    }

    /// Tries to deliver the message, and returns one result per recipient. Thousands of calls may wait at once, because a waiting
    /// message holds no content in memory. Dropping the future closes its connection; the remote server may already have the
    /// message.
    ///
    /// # Errors
    /// When too many messages wait for the same host, or the claim has expired.
    pub async fn send(&self, message: ClaimedMessage) -> Result<Vec<Attempt>, NotTried> {
        attempt::attempt_delivery(&self.0, &message).await
    }
}

impl Worker for SmtpClient {
    const NAME: &'static str = "courier";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            loop {
                tokio::time::sleep(EVICTION_INTERVAL).await;
                self.0.scheduler.evict_idle();
                self.0.routes.evict_expired().await;
            }
        })
    }
}

fn describe_metrics() {
    describe_counter!(
        "holdfast_outbound_connections_total",
        "connections to other sites that were ready for mail, by protection"
    );
    describe_counter!(
        "holdfast_outbound_connection_failures_total",
        "connections to other sites that failed before they were ready, by cause"
    );
    describe_gauge!(
        "holdfast_outbound_hosts_resting",
        "hosts of other sites that are in backoff after a failure"
    );
    describe_counter!("holdfast_dns_bogus_total", "DNS answers that failed DNSSEC validation");
    counter!("holdfast_dns_bogus_total").increment(0);
    describe_counter!(
        "holdfast_outbound_sts_failures_total",
        "look-ups and downloads of MTA-STS policies that failed"
    );
    counter!("holdfast_outbound_sts_failures_total").increment(0);
    for cause in error::Cause::ALL {
        counter!("holdfast_outbound_connection_failures_total", "cause" => cause.name()).increment(0);
    }
}
