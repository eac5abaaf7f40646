//! Checks that the parent zone delegates to the nodes, and that each node answers.

use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr};

use cluster_config::dns::{self, PublicNode};
use cluster_config::{Listener, Transport};
use futures::future::join_all;
use hickory_resolver::proto::rr::RecordType;
use mail_model::Domain;

use super::{Checker, Finding, Outcome, Problem, Verdict, comma_list};
use crate::dns::Data;
use crate::dns::resolver::{Answer, Dns, Via};

pub(super) async fn check_zone(checker: &Checker<'_, impl Dns>, zone: &Domain) -> Vec<Finding> {
    let nodes = checker
        .site
        .nodes
        .iter()
        .filter(|node| node.addresses.is_empty() || node.port(Listener::Dns).is_some());
    let servers = nodes.map(async |node| {
        Finding::of(
            "name-server",
            &dns::ns_name(node, zone),
            check_name_server(checker, node, zone).await,
        )
    });
    let (delegated, servers) = futures::join!(check_delegation(checker, zone), join_all(servers));
    [vec![Finding::of("delegation", zone.as_str(), delegated)], servers].concat()
}

async fn check_delegation(checker: &Checker<'_, impl Dns>, zone: &Domain) -> Outcome {
    let referral = referral(checker, zone).await?;
    let servers = name_servers(&referral, zone.as_str());
    if servers.is_empty() {
        let why = "no resolver asks the nodes, so no name follows their health";
        return Err(Verdict::Wrong.problem("the zone above has no NS records for it", why));
    }
    let nodes = dns::nodes_offering(&checker.site.nodes, &[Listener::Dns]);
    let (own, mut reached) = (dns::addresses(&nodes), BTreeSet::new());
    for server in &servers {
        let addresses: BTreeSet<IpAddr> = if dns::is_within_zone(server, zone) {
            let glue = referral.iter().filter(|(name, _)| name == server);
            glue.filter_map(|(_, data)| data.address()).collect()
        } else {
            checker.host(server).await?.addresses
        };
        if addresses.is_empty() {
            return Err(Verdict::Wrong.problem(
                format!("{server} has no address in the zone above"),
                "resolvers cannot find that server",
            ));
        }
        if !addresses.is_subset(&own) {
            let found = format!(
                "{server} leads to {}, where no node is",
                comma_list(addresses.difference(&own))
            );
            return Err(Verdict::Wrong.problem(
                found,
                "resolvers wait for that address, and whoever has it can redirect your mail",
            ));
        }
        reached.extend(addresses);
    }
    let is_left_out = |node: &&&PublicNode| node.addresses.iter().all(|address| !reached.contains(address));
    let left_out = Vec::from_iter(nodes.iter().filter(is_left_out).map(|node| &node.name));
    if left_out.is_empty() {
        return Ok(comma_list(servers));
    }
    // A node answers only if it reaches a majority of the nodes. If more than half of the nodes have NS records, every majority
    // includes a node with an NS record.
    let verdict = if 2 * left_out.len() < nodes.len() {
        Verdict::Note
    } else {
        Verdict::Wrong
    };
    let why = "while the nodes with NS records are down or cut off, nobody finds the others";
    Err(verdict.problem(format!("no NS record leads to {}", comma_list(left_out)), why))
}

/// Fetches the referral from a server of the parent zone. The resolver would return the nodes' own NS records instead.
async fn referral(checker: &Checker<'_, impl Dns>, zone: &Domain) -> Result<Answer, Problem> {
    let (mut parent_zone, mut servers) = (zone.as_str(), Vec::new());
    while servers.is_empty()
        && let Some((_, parent)) = parent_zone.split_once('.')
    {
        parent_zone = parent;
        let answer = checker.resolve(parent_zone, RecordType::NS).await?;
        // If the name is an alias, the NS records in the answer belong to another name.
        if !answer.iter().any(|data| matches!(data, Data::Cname(_))) {
            servers = answer;
        }
    }
    let mut reason = "it has no name server with an address".to_owned();
    for server in servers {
        let Data::Ns(server) = server else { continue };
        for address in checker
            .host(&server)
            .await
            .map(|host| host.addresses)
            .unwrap_or_default()
        {
            let via = Via::Server((address, Listener::Dns.standard_port()).into(), Transport::Udp);
            match checker.dns.query(via, zone.as_str(), RecordType::NS).await {
                Ok(answer) => return Ok(answer),
                Err(error) => reason = format!("at {server}, {error}"),
            }
        }
    }
    let why = "the delegation was not checked; this machine may not be allowed to ask name servers directly";
    Err(Verdict::Unknown.problem(format!("the zone {parent_zone} cannot be asked: {reason}"), why))
}

fn name_servers<'a>(answer: &'a Answer, zone: &str) -> BTreeSet<&'a str> {
    let servers = answer.iter().filter_map(|(name, data)| match data {
        Data::Ns(server) if name == zone => Some(server.as_str()),
        _ => None,
    });
    servers.collect()
}

async fn check_name_server(checker: &Checker<'_, impl Dns>, node: &PublicNode, zone: &Domain) -> Outcome {
    let Some(port) = node.port(Listener::Dns) else {
        let why = "the zone sends nobody there; start the node, or set its public_addresses";
        return Err(Verdict::Wrong.problem(format!("node {} has registered no address", node.name), why));
    };
    let endpoints = Vec::from_iter(node.addresses.iter().map(|address| SocketAddr::from((*address, port))));
    for (endpoint, (transport, over)) in endpoints
        .iter()
        .flat_map(|endpoint| [(Transport::Udp, "UDP"), (Transport::Tcp, "TCP")].map(|way| (endpoint, way)))
    {
        let error = match checker
            .dns
            .query(Via::Server(*endpoint, transport), zone.as_str(), RecordType::SOA)
            .await
        {
            Ok(answer)
                if answer
                    .iter()
                    .any(|(name, data)| name == zone.as_str() && matches!(data, Data::Soa(_))) =>
            {
                continue;
            }
            Ok(_) => "another server answers".to_owned(),
            Err(error) => error,
        };
        let why = "resolvers lose time here, and fail if the other nodes do; see holdfast status, the node's bind, and the firewall";
        return Err(Verdict::Wrong.problem(format!("at {endpoint} over {over}, {error}"), why));
    }
    Ok(comma_list(endpoints))
}
