//! Reports the addresses at which clients reach the nodes, and the DNS records of a domain.

use std::net::SocketAddr;

use admin_api::{
    DnsFinding, DnsReport, DnsSection, DnsVerdict, GetDkim, GetDnsRecords, GetPublicAddresses, PublicAddressReport,
};
use cluster_directory::Read;
use ingress::dns::public_nodes;
use inspect::dns::check::{Finding, Verdict, findings};
use inspect::dns::records::{Section, sections, ttl_s};
use inspect::dns::resolver::Network;
use inspect::dns::{Data, OutboundSetup, Site};
use mail_model::{Domain, Level};
use tokio::runtime::Handle;
use tokio::sync::Semaphore;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, timeout_at};

use super::failure::{ApiError, domain};
use super::inventory::fresh_topology;
use super::limits::{DNS_CHECK_CONCURRENCY, DNS_CHECK_TIMEOUT};
use super::{CallContext, dkim};

static CHECK_PERMITS: Semaphore = Semaphore::const_new(DNS_CHECK_CONCURRENCY);

pub(super) async fn public(node: CallContext, _: GetPublicAddresses) -> Result<PublicAddressReport, ApiError> {
    let (topology, required_level) = (fresh_topology(&node).await?, Level::SERVICE_ADDRESSES);
    if topology.cluster.level < required_level {
        return Err(ApiError::refused(format_args!(
            "this needs level {required_level}: holdfast upgrade status says how to get there"
        )));
    }
    let holder = topology.floating_term.and_then(|term| term.holder);
    Ok(PublicAddressReport {
        nodes: public_nodes(&topology, &node.local.replicator.health()),
        holder: holder.map(|holder| node.local.names.node(holder)),
    })
}

pub(super) async fn records(node: CallContext, call: GetDnsRecords) -> Result<DnsReport, ApiError> {
    let name = domain(&call.domain)?;
    ensure_exists(&node, &name).await?;
    let config = node.local.cluster();
    let outbound = match config.outbound_routes() {
        Some(routes) => Some(OutboundSetup {
            routes,
            dkim: dkim::get(node.clone(), GetDkim {}).await?,
        }),
        None => None,
    };
    let site = Site {
        nodes: public(node.clone(), GetPublicAddresses {}).await?.nodes,
        service: config.service,
        domains: vec![name],
        relays: Vec::new(),
        outbound,
        report_address: config.reports.address,
    };
    let sections = sections(&site).into_iter().map(section).collect();
    let resolvers = [
        config.inbound.map(|inbound| inbound.resolvers),
        config.outbound.map(|outbound| outbound.resolvers),
    ];
    let findings = if call.is_checked {
        check(site, resolvers.into_iter().flatten().flatten().next()).await?
    } else {
        Vec::new()
    };
    Ok(DnsReport { sections, findings })
}

async fn ensure_exists(node: &CallContext, name: &Domain) -> Result<(), ApiError> {
    let mut after = None;
    loop {
        let mut page = node.directory.domains(after, Read::Fresh).await?;
        if page.rows.iter().any(|row| row.domain == *name) {
            return Ok(());
        }
        let last = page.rows.pop().filter(|_| page.has_more);
        after = Some(
            last.ok_or_else(|| ApiError::not_found(format!("there is no domain {name}")))?
                .domain,
        );
    }
}

fn section(section: Section) -> DnsSection {
    let line = |(name, data): &(String, Data)| format!("{name}. {} IN {} {data}", ttl_s(data), data.kind());
    DnsSection {
        lines: section.records.iter().map(line).collect(),
        description: section.description,
    }
}

/// Without `resolver`, it asks those of the machine.
async fn check(site: Site, resolver: Option<SocketAddr>) -> Result<Vec<DnsFinding>, ApiError> {
    let deadline = Instant::now() + DNS_CHECK_TIMEOUT;
    let too_slow = |_| ApiError::unavailable("the DNS answers too slowly: holdfast dns check waits longer");
    let permit = timeout_at(deadline, CHECK_PERMITS.acquire()).await.map_err(too_slow)?;
    // A thread of its own, because finding the machine's resolvers blocks.
    let checking = spawn_blocking(move || {
        let (_permit, network) = (permit, Network::new(resolver).map_err(ApiError::unavailable)?);
        let checks = timeout_at(deadline, Box::pin(findings(&site, &network)));
        Handle::current().block_on(checks).map_err(too_slow)
    });
    Ok(checking
        .await
        .map_err(ApiError::unavailable)??
        .into_iter()
        .map(finding)
        .collect())
}

fn finding(finding: Finding) -> DnsFinding {
    DnsFinding {
        check: finding.check.to_owned(),
        name: finding.name,
        verdict: match finding.verdict {
            Verdict::Ok => DnsVerdict::Ok,
            Verdict::Note => DnsVerdict::Note,
            Verdict::Unknown => DnsVerdict::Unknown,
            Verdict::Wrong => DnsVerdict::Wrong,
        },
        found: finding.found,
        why: finding.why,
    }
}
