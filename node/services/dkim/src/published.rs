//! Finds out which authoritative servers have the record of a key.
//!
//! The resolver is used only to find the servers. For the record itself it would query just one server, and cache a negative
//! answer.

use std::collections::BTreeSet;
use std::net::IpAddr;

use cluster_config::Listener;
use cluster_config::dns::is_within_zone;
use cluster_config::sending::{dkim_name, has_key, with_parents};
use futures::future::{join_all, select_ok};
use hickory_proto::rr::{RData, RecordType};
use mail_model::Domain;
use net::resolver::{Resolver, name_to_string};

use super::limits::{DKIM_ALIASES_MAX, DKIM_SERVERS_MAX};
use super::plan::Presence;

/// The records that a server has for a name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NameRecords {
    /// The TXT records, if any.
    Texts(Vec<String>),
    /// The target of a CNAME record.
    Alias(String),
}

/// The DNS queries that this check needs. An error explains why the answer is unknown.
pub trait Servers: Sync {
    /// The names of the authoritative servers for `name`.
    fn name_servers(&self, name: &str) -> impl Future<Output = Result<BTreeSet<String>, String>> + Send;
    /// Queries one server for the records at `name`.
    fn query_server(&self, server: &str, name: &str) -> impl Future<Output = Result<NameRecords, String>> + Send;
}

/// Checks which servers have the record of `selector` for `domain`. The cluster's own `zone` is not queried, because it serves
/// what the directory has. The `skipped` servers are not queried either, but at least one server must remain for each name.
pub async fn presence(
    servers: &impl Servers,
    skipped: &[Domain],
    zone: Option<&Domain>,
    (selector, domain): (&str, &Domain),
    record: &str,
) -> Presence {
    let record_name = dkim_name(selector, domain);
    let (mut pending_names, mut names_queried) = (vec![record_name.clone()], 0);
    let (mut is_on_any_server, mut missing, mut errors) = (false, Vec::new(), Vec::new());
    while let Some(name) = pending_names.pop() {
        if let Some(zone) = zone.filter(|zone| is_within_zone(&name, zone)) {
            match dkim_name(selector, zone) {
                zone_record_name if name == zone_record_name || name == record_name => is_on_any_server = true,
                zone_record_name => {
                    missing.push(format!("{record_name} leads to {name}, and not to {zone_record_name}"))
                }
            }
            continue;
        }
        if names_queried > DKIM_ALIASES_MAX {
            return Presence::Nowhere(format!("{record_name} leads through too many aliases"));
        }
        names_queried += 1;
        let mut server_names = match servers.name_servers(&name).await {
            Ok(server_names) => server_names,
            Err(reason) => return Presence::Unsure(reason),
        };
        server_names.retain(|server| !skipped.iter().any(|skipped| skipped.as_str() == server));
        if server_names.is_empty() {
            return Presence::Unsure(format!("dkim_skip_name_servers lists every name server of {name}"));
        }
        let answers = join_all(server_names.iter().map(|server| servers.query_server(server, &name))).await;
        for (server, answer) in server_names.iter().zip(answers) {
            match answer {
                Ok(NameRecords::Alias(target)) if pending_names.contains(&target) => {}
                Ok(NameRecords::Alias(target)) => pending_names.push(target),
                Ok(NameRecords::Texts(texts)) if has_key(&texts, record) => is_on_any_server = true,
                Ok(NameRecords::Texts(texts)) if texts.is_empty() => {
                    missing.push(format!("{server} has no record {name}"))
                }
                Ok(NameRecords::Texts(_)) => missing.push(format!("{server} has another text at {name}")),
                Err(reason) => errors.push(format!("{server} cannot be queried: {reason}")),
            }
        }
    }
    match (missing.into_iter().next(), errors.into_iter().next()) {
        (None, None) => Presence::Everywhere,
        (Some(reason), None) if !is_on_any_server => Presence::Nowhere(reason),
        (Some(reason), _) | (None, Some(reason)) => Presence::Unsure(reason),
    }
}

impl Servers for Resolver {
    async fn name_servers(&self, name: &str) -> Result<BTreeSet<String>, String> {
        for parent in with_parents(name).skip(1) {
            let answer = self
                .lookup(parent, RecordType::NS)
                .await
                .map_err(|error| error.to_string())?;
            let servers = answer.records.iter().filter_map(|record| match record {
                RData::NS(server) => Some(name_to_string(server)),
                _ => None,
            });
            let servers = BTreeSet::from_iter(servers.take(DKIM_SERVERS_MAX));
            // The answer for an alias is about another name.
            if !servers.is_empty() && answer.canonical_name.is_none() {
                return Ok(servers);
            }
        }
        Err(format!("the DNS has no name server for {name}"))
    }

    /// One answering address is enough per server, because this machine may lack a route to the others.
    async fn query_server(&self, server: &str, name: &str) -> Result<NameRecords, String> {
        let kinds = [RecordType::A, RecordType::AAAA].map(|kind| Self::lookup(self, server, kind));
        let found = join_all(kinds).await.into_iter().flatten();
        let addresses = Vec::from_iter(found.flat_map(|answer| Vec::from_iter(answer.addresses())));
        if addresses.is_empty() {
            return Err("the resolver has no address for it".to_owned());
        }
        let query_address = |address: IpAddr| {
            let server = Self::authoritative((address, Listener::Dns.standard_port()).into());
            Box::pin(async move { Self::lookup(&server, name, RecordType::TXT).await })
        };
        let first = select_ok(addresses.into_iter().take(DKIM_SERVERS_MAX).map(query_address)).await;
        let (answer, _) = first.map_err(|error| error.to_string())?;
        Ok(match &answer.canonical_name {
            Some(target) => NameRecords::Alias(target.clone()),
            None => NameRecords::Texts(answer.texts().collect()),
        })
    }
}
