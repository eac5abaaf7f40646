//! Carries parcels to other sites: finds their hosts, gets a connection, and speaks SMTP. A node has one courier.
//!
//! | file | job |
//! |---|---|
//! | `journey` | one parcel: which host comes next, and what is reported in the end |
//! | `routes`, `sts`, `memo` | what the DNS and MTA-STS say about a domain, and for how long that is kept |
//! | `scheduler` | who gets a connection, and when |
//! | `connection`, `tls`, `dane` | one connection, and the checks of its certificate |
//! | `tokens` | access tokens for a smarthost |
//!
//! Invariants
//! - Only a host's own 5xx to the message, a lack of its server, 521 from every MX host, or a sure answer of the DNS fails a
//!   recipient. All else defers.
//! - Where a policy demands TLS, or the DNS cannot tell whether DANE does, nothing leaves in clear text.
//!
//! Must not know: rows, claims beyond their end, when a message is tried again.

mod connection;
mod dane;
mod journey;
pub mod limits;
mod memo;
mod routes;
mod scheduler;
mod sts;
#[cfg(test)]
mod tests;
mod tls;
mod tokens;
mod trouble;

use std::sync::Arc;

use cluster_config::{ClusterConfig, NodeConfig, OutboundConfig};
use mail_model::{Domain, Host};
use metrics::{counter, describe_counter, describe_gauge};
use net::resolver::Resolver;
use node_base::worker::Worker;

use self::connection::Connection;
use self::limits::{HOST_CONNECTIONS_MAX, TIDY_EVERY};
use self::routes::Routes;
use self::scheduler::Scheduler;
use self::tls::Tls;
use self::tokens::Tokens;
use super::fitness::Fitness;
use super::parcel::{Attempt, NotTried, Parcel};

/// See the module. Cheap to clone. It has to run as a worker, too: that closes idle connections.
#[derive(Clone)]
pub struct Courier(Arc<Inner>);

struct Inner {
    config: OutboundConfig,
    /// What EHLO says to a smarthost.
    service_name: Domain,
    /// What it says to an MX host, if this node is a sender.
    helo: Option<Domain>,
    fitness: Fitness,
    routes: Routes,
    tls: Tls,
    /// For each smarthost, in the order of the cluster file.
    tokens: Vec<Tokens>,
    scheduler: Scheduler<Connection>,
    /// This node's part of the connections to one MX host.
    mx_connections: usize,
    /// The same for a smarthost.
    smarthost_connections: usize,
}

impl Courier {
    /// The courier of `node`, or none if no mail leaves the cluster. Blocks while it reads files.
    pub fn new(cluster: &ClusterConfig, node: &NodeConfig, resolver: Resolver, fitness: Fitness) -> Option<Self> {
        let config = cluster.outbound.clone()?;
        describe_metrics();
        let share = |among: usize| (HOST_CONNECTIONS_MAX / among.max(1)).max(1);
        let tls = Tls::of_machine();
        Some(Self(Arc::new(Inner {
            tokens: config.smarthosts.iter().map(|_| Tokens::default()).collect(),
            config,
            service_name: cluster.service.names[0].clone(),
            helo: node.sender.as_ref().map(|sender| sender.helo.clone()),
            fitness,
            routes: Routes::new(cluster, node, resolver, tls.clone()),
            tls,
            scheduler: Scheduler::new(),
            mx_connections: share(cluster.nodes.iter().filter(|node| node.sender.is_some()).count()),
            smarthost_connections: share(cluster.nodes.len()),
        })))
    }

    /// Whether mail for `host` goes by MX, from senders only. Otherwise any node takes it to a smarthost.
    pub(crate) fn is_by_mx(&self, host: &Host) -> bool {
        self.0.config.smarthosts_for(host).next().is_none()
    }

    /// Whether any mail goes by MX.
    pub(crate) fn has_mx_routes(&self) -> bool {
        self.0.config.has_mx_routes()
    }

    /// Tries to deliver `parcel`, and returns one attempt for each recipient. Thousands of calls may wait at once: a parcel that
    /// waits holds no content. To drop the call closes its connection, and the far side may have the message then.
    ///
    /// # Errors
    /// When too many parcels wait for the same host, or the claim has ended.
    pub async fn send(&self, parcel: Parcel) -> Result<Vec<Attempt>, NotTried> {
        journey::travel(&self.0, &parcel).await
    }
}

impl Worker for Courier {
    const NAME: &'static str = "courier";

    async fn work(&self) {
        loop {
            tokio::time::sleep(TIDY_EVERY).await;
            self.0.scheduler.tidy();
            self.0.routes.tidy().await;
        }
    }
}

fn describe_metrics() {
    describe_counter!(
        "holdfast_outbound_connections_total",
        "connections to other sites that were ready for mail, by protection"
    );
    describe_counter!(
        "holdfast_outbound_connection_failures_total",
        "connections to other sites that never were, by cause"
    );
    describe_gauge!(
        "holdfast_outbound_hosts_resting",
        "hosts of other sites that are left alone after a failure"
    );
    describe_counter!(
        "holdfast_dns_bogus_total",
        "answers of the DNS that failed the check of DNSSEC"
    );
    counter!("holdfast_dns_bogus_total").increment(0);
    describe_counter!(
        "holdfast_outbound_sts_failures_total",
        "look-ups and downloads of MTA-STS policies that failed"
    );
    counter!("holdfast_outbound_sts_failures_total").increment(0);
    for cause in trouble::Cause::ALL {
        counter!("holdfast_outbound_connection_failures_total", "cause" => cause.name()).increment(0);
    }
}
