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
        Finding::new(
            "name-server",
            &dns::ns_name(node, zone),
            check_name_server(checker, node, zone).await,
        )
    });
    let (delegation, servers) = futures::join!(check_delegation(checker, zone), join_all(servers));
    [vec![Finding::new("delegation", zone.as_str(), delegation)], servers].concat()
}

async fn check_delegation(checker: &Checker<'_, impl Dns>, zone: &Domain) -> Outcome {
    let referral = fetch_referral(checker, zone).await?;
    let servers = name_servers(&referral, zone.as_str());
    if servers.is_empty() {
        let impact = "no resolver asks the nodes, so no name follows their health";
        return Err(Verdict::Wrong.problem("the zone above has no NS records for it", impact));
    }
    let nodes = dns::nodes_offering(&checker.site.nodes, &[Listener::Dns]);
    let (node_addresses, mut delegated_addresses) = (dns::addresses(&nodes), BTreeSet::new());
    for server in &servers {
        let addresses: BTreeSet<IpAddr> = if dns::is_within_zone(server, zone) {
            let glue = referral.iter().filter(|(name, _)| name == server);
            glue.filter_map(|(_, data)| data.address()).collect()
        } else {
            checker.resolve_host(server).await?.addresses
        };
        if addresses.is_empty() {
            return Err(Verdict::Wrong.problem(
                format!("{server} has no address in the zone above"),
                "resolvers cannot find that server",
            ));
        }
        if !addresses.is_subset(&node_addresses) {
            let found = format!(
                "{server} leads to {}, where no node is",
                comma_list(addresses.difference(&node_addresses))
            );
            return Err(Verdict::Wrong.problem(
                found,
                "resolvers wait for that address, and whoever has it can redirect your mail",
            ));
        }
        delegated_addresses.extend(addresses);
    }
    let is_undelegated = |node: &&&PublicNode| {
        node.addresses
            .iter()
            .all(|address| !delegated_addresses.contains(address))
    };
    let undelegated = Vec::from_iter(nodes.iter().filter(is_undelegated).map(|node| &node.name));
    if undelegated.is_empty() {
        return Ok(comma_list(servers));
    }
    // A node answers only if it reaches a majority of the nodes. If more than half of the nodes have NS records, every majority
    // includes a node with an NS record.
    let verdict = if 2 * undelegated.len() < nodes.len() {
        Verdict::Note
    } else {
        Verdict::Wrong
    };
    let impact = "while the nodes with NS records are down or cut off, nobody finds the others";
    Err(verdict.problem(format!("no NS record leads to {}", comma_list(undelegated)), impact))
}

/// Fetches the referral from a server of the parent zone. The resolver would return the nodes' own NS records instead.
async fn fetch_referral(checker: &Checker<'_, impl Dns>, zone: &Domain) -> Result<Answer, Problem> {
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
            .resolve_host(&server)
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
    let impact = "the delegation was not checked; this machine may not be allowed to ask name servers directly";
    Err(Verdict::Unknown.problem(format!("the zone {parent_zone} cannot be asked: {reason}"), impact))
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
        let impact = "the zone sends nobody there; start the node, or set its public_addresses";
        return Err(Verdict::Wrong.problem(format!("node {} has registered no address", node.name), impact));
    };
    let endpoints = Vec::from_iter(node.addresses.iter().map(|address| SocketAddr::from((*address, port))));
    for (endpoint, (transport, transport_name)) in endpoints.iter().flat_map(|endpoint| {
        [(Transport::Udp, "UDP"), (Transport::Tcp, "TCP")].map(|transport_and_name| (endpoint, transport_and_name))
    }) {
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
        let impact = "resolvers lose time here, and fail if the other nodes do; see holdfast status, the node's bind, and the firewall";
        return Err(Verdict::Wrong.problem(format!("at {endpoint} over {transport_name}, {error}"), impact));
    }
    Ok(comma_list(endpoints))
}
