//! DNS routing for a domain: its MX hosts (RFC 5321 5.1, RFC 7505), their addresses, and the TLS that they require (RFC 7672, RFC
//! 8461).
//!
//! Invariants
//! - A host whose TLSA records cannot be looked up is not used.
//! - No address is returned that leads to this machine, to this cluster, or only to the local link.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use cluster_config::{ClusterConfig, Listener, NodeConfig};
use futures::future::join_all;
use hickory_proto::rr::rdata::TLSA;
use hickory_proto::rr::{RData, RecordType};
use mail_model::{Domain, StatusCode};
use net::resolver::{Answer, LookupError, Resolver, name_to_string};

use super::dane::Dane;
use super::error::local_result;
use super::limits::{HOST_ADDRESSES_MAX, MX_HOSTS_MAX};
use super::sts::{Policies, Sts};
use super::tls::{Tls, TlsRequirement};
use super::ttl_cache::TtlCache;
use crate::message::Attempt;

/// Resolves and caches the routes to domains, MX hosts and smarthosts.
pub(super) struct Routes {
    resolver: Resolver,
    policies: Policies,
    own_hosts: OwnHosts,
    /// The address record types that this node can send to, followed by the types that it cannot send to.
    families: (Vec<RecordType>, Vec<RecordType>),
    domains: TtlCache<Domain, Result<Arc<Route>, Attempt>>,
    hosts: TtlCache<Domain, Result<Arc<MxHost>, Attempt>>,
    smarthosts: TtlCache<Domain, Result<Vec<IpAddr>, Attempt>>,
}

/// The route to one domain.
#[derive(Debug)]
pub(super) struct Route {
    pub(super) domain: Domain,
    /// The MX hosts with their preference, the most preferred first. Never empty.
    pub(super) hosts: Vec<(u16, Domain)>,
    /// Whether the domain has no MX record and is its own mail host (implicit MX).
    pub(super) is_implicit: bool,
    /// Whether the host names cannot be forged: the MX records are signed, or the MX is implicit.
    is_secure: bool,
    pub(super) sts: Sts,
}

/// One MX host.
#[derive(Debug, Default)]
pub(super) struct MxHost {
    /// The addresses, in the order in which they are tried. May be empty.
    pub(super) addresses: Vec<IpAddr>,
    /// Whether mail for this host would loop back to this cluster.
    pub(super) is_own_cluster: bool,
    /// Whether all the host's addresses are loopback or unspecified, like 127.0.0.1 or 0.0.0.0. Such addresses lead neither to
    /// the remote site nor to ours.
    pub(super) is_loopback: bool,
    /// The TLSA base name and its signed TLSA records.
    pub(super) tlsa: Option<(String, Vec<TLSA>)>,
}

/// The names and addresses at which mail from other sites reaches this cluster.
struct OwnHosts {
    names: Vec<String>,
    addresses: Vec<IpAddr>,
}

impl Routes {
    /// Blocks while it reads the node's cached MTA-STS policies.
    pub(super) fn new(cluster: &ClusterConfig, node: &NodeConfig, resolver: Resolver, tls: Tls) -> Self {
        let sources = node.sender.iter().flat_map(|sender| &sender.addresses);
        let is_usable = |kind: &RecordType| {
            sources
                .clone()
                .any(|source| source.is_ipv4() == (*kind == RecordType::A))
        };
        Self {
            policies: Policies::open(node.state_dir.clone(), resolver.clone(), tls),
            resolver,
            own_hosts: OwnHosts::from_config(cluster),
            families: [RecordType::A, RecordType::AAAA].into_iter().partition(is_usable),
            domains: TtlCache::new(),
            hosts: TtlCache::new(),
            smarthosts: TtlCache::new(),
        }
    }

    /// Returns the route to `domain`, or the failure to report for all its recipients.
    pub(super) async fn route_for(&self, domain: &Domain) -> Result<Arc<Route>, Attempt> {
        self.domains.get(domain, || with_ttl(self.look_up_route(domain))).await
    }

    /// Returns the MX host `name`, or the reason why it cannot be used now.
    pub(super) async fn mx_host(&self, name: &Domain) -> Result<Arc<MxHost>, Attempt> {
        self.hosts.get(name, || with_ttl(self.look_up_mx_host(name))).await
    }

    /// Returns the host that an address literal names.
    pub(super) fn literal_host(&self, address: IpAddr) -> MxHost {
        self.mx_host_from_addresses(vec![address.to_canonical()])
    }

    /// Returns the addresses of the smarthost `name`. The administrator configured it, so any address is allowed.
    pub(super) async fn smarthost_addresses(&self, name: &Domain) -> Result<Vec<IpAddr>, Attempt> {
        let look_up = async || {
            let (mut addresses, mut ttl) = (self.resolver.lookup_hosts_file(name.as_str()), Duration::ZERO);
            if addresses.is_empty() {
                let answers =
                    look_up_addresses(&self.resolver, name.as_str(), &[RecordType::A, RecordType::AAAA]).await?;
                (addresses, ttl) = (interleave_families(&answers), min_ttl(&answers));
            }
            if addresses.is_empty() {
                Err(local_result(
                    StatusCode(4, 4, 4),
                    format!("the smarthost {name} has no address"),
                ))
            } else {
                Ok((addresses, ttl))
            }
        };
        self.smarthosts.get(name, || with_ttl(look_up())).await
    }

    pub(super) async fn evict_expired(&self) {
        self.domains.evict_expired();
        self.hosts.evict_expired();
        self.policies.save().await;
    }

    async fn look_up_route(&self, domain: &Domain) -> Result<(Arc<Route>, Duration), Attempt> {
        let answer = self.resolver.lookup(domain.as_str(), RecordType::MX).await?;
        let hosts = mx_hosts_from_answer(domain, &answer)?;
        let is_implicit = answer.records.is_empty();
        let route = Route {
            domain: domain.clone(),
            hosts,
            is_implicit,
            is_secure: is_implicit || answer.is_secure,
            sts: self.policies.policy(domain).await,
        };
        Ok((Arc::new(route), answer.ttl))
    }

    async fn look_up_mx_host(&self, name: &Domain) -> Result<(Arc<MxHost>, Duration), Attempt> {
        let name = name.as_str();
        if self.own_hosts.names.iter().any(|own_name| own_name == name) {
            let own_host = MxHost {
                is_own_cluster: true,
                ..MxHost::default()
            };
            return Ok((Arc::new(own_host), Duration::MAX));
        }
        let mut answers = look_up_addresses(&self.resolver, name, &self.families.0).await?;
        if interleave_families(&answers).is_empty() {
            // Distinguish a host in an address family that we cannot reach from a host that does not exist.
            answers.extend(look_up_addresses(&self.resolver, name, &self.families.1).await?);
        }
        let (mut host, mut ttl) = (
            self.mx_host_from_addresses(interleave_families(&answers)),
            min_ttl(&answers),
        );
        if let Some(address_answer) = answers.iter().find(|answer| !answer.records.is_empty()) {
            for base in self.tlsa_bases(name, address_answer).await? {
                let answer = self
                    .resolver
                    .lookup(&format!("_25._tcp.{base}"), RecordType::TLSA)
                    .await?;
                ttl = ttl.min(answer.ttl);
                if answer.is_secure && !answer.records.is_empty() {
                    let records = answer.records.into_iter().filter_map(|record| match record {
                        RData::TLSA(tlsa) => Some(tlsa),
                        _ => None,
                    });
                    host.tlsa = Some((base, records.collect()));
                    break;
                }
            }
        }
        Ok((Arc::new(host), ttl))
    }

    /// Returns the candidate TLSA base names of a host (RFC 7672 2.2.2). Unsigned zones are not queried, because some of their
    /// servers fail on TLSA queries.
    async fn tlsa_bases(&self, name: &str, addresses: &Answer) -> Result<Vec<String>, LookupError> {
        Ok(match (&addresses.canonical_name, addresses.is_secure) {
            (target, true) => target.iter().cloned().chain([name.to_owned()]).collect(),
            (Some(_), false) if self.resolver.lookup(name, RecordType::CNAME).await?.is_secure => vec![name.to_owned()],
            (_, false) => Vec::new(),
        })
    }

    fn mx_host_from_addresses(&self, mut addresses: Vec<IpAddr>) -> MxHost {
        let is_loopback_or_unspecified = |address: &IpAddr| address.is_loopback() || address.is_unspecified();
        let is_ours =
            |address: &IpAddr| !is_loopback_or_unspecified(address) && self.own_hosts.addresses.contains(address);
        let is_ourselves = addresses.iter().any(is_ours);
        let is_loopback = !addresses.is_empty() && addresses.iter().all(is_loopback_or_unspecified);
        addresses.retain(|address| !is_ourselves && is_remote_address(*address));
        MxHost {
            addresses,
            is_own_cluster: is_ourselves,
            is_loopback,
            tlsa: None,
        }
    }
}

impl Route {
    /// Returns the TLS requirement for this domain's mail at the host `name`, or the reason why the mail must not be sent to that
    /// host.
    pub(super) fn tls_requirement(&self, name: &Domain, host: &MxHost) -> Result<TlsRequirement, Attempt> {
        let domain = self.is_secure.then_some(&self.domain);
        let dane = host
            .tlsa
            .as_ref()
            .and_then(|(base, records)| Dane::from_records(base, domain, records));
        match (dane, self.sts.enforced_policy()) {
            // RFC 8461 2: DANE takes precedence. But an attacker who can forge the MX records can name a host with their own TLSA
            // records.
            (Some(dane), policy) if self.is_secure || policy.is_none() => Ok(TlsRequirement::Dane(Arc::new(dane))),
            (_, Some(policy)) if policy.allows(name) => Ok(TlsRequirement::Verified),
            (_, Some(_)) => {
                let reason = format!("the MTA-STS policy of {} does not name its MX host {name}", self.domain);
                Err(local_result(StatusCode(4, 7, 5), reason))
            }
            // RFC 7672 2.2: unusable TLSA records still require TLS.
            (_, None) if host.tlsa.is_some() => Ok(TlsRequirement::Encrypted),
            (_, None) => Ok(TlsRequirement::Opportunistic),
        }
    }
}

impl OwnHosts {
    fn from_config(cluster: &ClusterConfig) -> Self {
        let mut names = Vec::from_iter(cluster.service.all_names().iter().map(Domain::to_string));
        let mut addresses = cluster.service.floating_addresses.clone();
        for node in &cluster.nodes {
            // Skip a node that does not listen on port 25: another mail server may use that port on the machine.
            let smtp = node.listeners.get(&Listener::Smtp);
            let Some(smtp) = smtp.filter(|listener| listener.port == Listener::Smtp.standard_port()) else {
                continue;
            };
            addresses.extend(node.public_addresses.iter().chain(&smtp.bind));
            if smtp.bind.iter().any(IpAddr::is_unspecified) {
                addresses.extend(node.sender.iter().flat_map(|sender| &sender.addresses));
                addresses.extend(node.host.parse::<IpAddr>());
                names.push(node.host.clone());
            }
        }
        Self { names, addresses }
    }
}

/// Adds the TTL to a lookup result. A failure is cached for the minimum time.
async fn with_ttl<T>(look_up: impl Future<Output = Result<(T, Duration), Attempt>>) -> (Result<T, Attempt>, Duration) {
    match look_up.await {
        Ok((value, ttl)) => (Ok(value), ttl),
        Err(attempt) => (Err(attempt), Duration::ZERO),
    }
}

fn mx_hosts_from_answer(domain: &Domain, answer: &Answer) -> Result<Vec<(u16, Domain)>, Attempt> {
    if !answer.name_exists {
        return Err(local_result(
            StatusCode(5, 1, 2),
            format!("the domain {domain} does not exist"),
        ));
    }
    let mx_records = Vec::from_iter(answer.records.iter().filter_map(|record| match record {
        RData::MX(mx) => Some((mx.preference, name_to_string(&mx.exchange))),
        _ => None,
    }));
    if mx_records.is_empty() {
        return Ok(vec![(0, domain.clone())]);
    }
    if mx_records.iter().all(|(_, name)| name.is_empty()) {
        return Err(local_result(
            StatusCode(5, 1, 10),
            format!("the domain {domain} takes no mail (null MX)"),
        ));
    }
    let valid_hosts = mx_records
        .iter()
        .filter_map(|(preference, name)| Some((*preference, Domain::new(name).ok()?)));
    let mut hosts = Vec::from_iter(valid_hosts);
    hosts.sort_by_key(|(preference, _)| *preference);
    hosts.truncate(MX_HOSTS_MAX);
    if hosts.is_empty() {
        Err(local_result(
            StatusCode(4, 4, 4),
            format!("no MX record of {domain} has a host name"),
        ))
    } else {
        Ok(hosts)
    }
}

/// Looks up the addresses of each type in `kinds`. A failed lookup is an error only if the other type yields no address.
pub(super) async fn look_up_addresses(
    resolver: &Resolver,
    name: &str,
    kinds: &[RecordType],
) -> Result<Vec<Answer>, LookupError> {
    let lookups = join_all(kinds.iter().map(|kind| resolver.lookup(name, *kind))).await;
    let has_address = lookups.iter().flatten().any(|answer| !answer.records.is_empty());
    lookups
        .into_iter()
        .filter(|lookups| lookups.is_ok() || !has_address)
        .collect()
}

/// Returns the first addresses, alternating IPv4 and IPv6, because one of the two families may be down entirely.
pub(super) fn interleave_families(answers: &[Answer]) -> Vec<IpAddr> {
    let mut ranked = Vec::from_iter(answers.iter().flat_map(|answer| answer.addresses().enumerate()));
    ranked.sort_by_key(|(rank, _)| *rank);
    let first = ranked.into_iter().take(HOST_ADDRESSES_MAX);
    first.map(|(_, address)| address.to_canonical()).collect()
}

fn min_ttl(answers: &[Answer]) -> Duration {
    answers.iter().map(|answer| answer.ttl).min().unwrap_or_default()
}

/// Whether it is safe to connect to `address` when it comes from an untrusted DNS record.
pub(super) fn is_remote_address(address: IpAddr) -> bool {
    let is_on_link = match address {
        IpAddr::V4(address) => address.is_link_local() || address.is_broadcast(),
        IpAddr::V6(address) => address.is_unicast_link_local(),
    };
    !(is_on_link || address.is_loopback() || address.is_unspecified() || address.is_multicast())
}
