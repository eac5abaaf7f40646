//! Generates the records for the site's own zones. No I/O.
//!
//! Invariants
//! - Nothing here depends on the health of a node.
//! - An alias is the only record of its name, and no MX record names an alias.

use std::fmt;

use cluster_config::dns::{self, AUTOCONFIG_HOSTS, MX_PREFERENCE, PublicNode};
use cluster_config::mta_sts::{HOST_LABEL, RECORD_LABEL};
use cluster_config::sending::{DMARC, dkim_name};
use cluster_config::{
    Listener, REPORT_AUTHORIZATION, TLS_REPORT_LABEL, report_authorization_name, report_uri, tls_report_record,
};
use mail_model::Domain;

use super::{Data, OutboundSetup, Site, reverse_name};
use crate::limits::{NODE_RECORD_TTL_S, RECORD_TTL_S};

/// The limitation of plain address records.
pub(super) const PLAIN_RECORDS_CAVEAT: &str = "Plain records do not follow the health of the nodes. While a machine is down, mail clients that try its \
    address first hang for up to two minutes. A zone or floating addresses in the cluster file avoid that.";

/// Records that belong together.
pub struct Section {
    /// The purpose of the records, in whole sentences.
    pub description: String,
    /// Each name with its data.
    pub records: Vec<(String, Data)>,
}

/// How long a record may be cached, in seconds.
pub fn ttl_s(data: &Data) -> u32 {
    match data {
        Data::Address(_) | Data::Ns(_) => NODE_RECORD_TTL_S,
        _ => RECORD_TTL_S,
    }
}

/// All sections of records for the site.
pub fn sections(site: &Site) -> Vec<Section> {
    let mut sections = Vec::from_iter(site.service.zone.as_ref().map(|zone| delegation_section(site, zone)));
    sections.push(service_names_section(site));
    let undelegated_domains = site.domains.iter().filter(|name| site.zone_of(name.as_str()).is_none());
    for name in undelegated_domains {
        sections.push(domain_section(site, name));
        sections.extend(mta_sts_section(site, name));
        sections.extend(
            site.outbound
                .as_ref()
                .map(|sending| authentication_records(site, sending, name)),
        );
    }
    sections.extend(site.domains.iter().filter_map(|name| reports_section(site, name)));
    sections.extend(site.outbound.iter().flat_map(|sending| sender_sections(site, sending)));
    sections.retain(|section| !section.records.is_empty());
    sections.extend(site.domains.iter().filter_map(|name| served_dmarc_note(site, name)));
    sections
}

fn delegation_section(site: &Site, zone: &Domain) -> Section {
    let mut records = Vec::new();
    for node in dns::nodes_offering(&site.nodes, &[Listener::Dns]) {
        let host = dns::ns_name(node, zone);
        records.push((zone.to_string(), Data::Ns(host.clone())));
        records.extend(
            node.addresses
                .iter()
                .map(|address| (host.clone(), Data::Address(*address))),
        );
    }
    let text = format!("The nodes answer for {zone}. Remove all other records at that name and below it.");
    Section {
        description: text,
        records,
    }
}

fn service_names_section(site: &Site) -> Section {
    let (service, mut records) = (&site.service, Vec::new());
    for name in site.names().iter().filter(|name| site.zone_of(name.as_str()).is_none()) {
        let data = match &service.zone {
            Some(zone) if !site.has_other_records(name) && service.console.names.contains(name) => {
                vec![Data::Cname(dns::console_name(zone))]
            }
            Some(zone) if !site.has_other_records(name) => {
                if service.webmail_names.contains(name) {
                    vec![Data::Cname(dns::webmail_name(zone))]
                } else {
                    vec![Data::Cname(zone.to_string())]
                }
            }
            _ if service.floating_addresses.is_empty() => {
                let addresses = dns::addresses(&undrained_nodes(site, &service.listeners_of(name)));
                addresses.into_iter().map(Data::Address).collect()
            }
            _ => service.floating_addresses.iter().copied().map(Data::Address).collect(),
        };
        records.extend(data.into_iter().map(|data| (name.to_string(), data)));
    }
    let is_plain = service.floating_addresses.is_empty() && records.iter().any(|(_, data)| data.address().is_some());
    let text = format!(
        "The names that mail clients are given. {}",
        if is_plain { PLAIN_RECORDS_CAVEAT } else { "" }
    );
    let text = text.trim_end().to_owned();
    Section {
        description: text,
        records,
    }
}

fn domain_section(site: &Site, domain: &Domain) -> Section {
    let (service, zone) = (&site.service, site.service.zone.as_ref());
    let mut exchangers = Vec::from_iter(site.relays.iter().map(ToString::to_string));
    if exchangers.is_empty() && !dns::nodes_offering(&site.nodes, &[Listener::Smtp]).is_empty() {
        exchangers.push(service.mx_host());
    }
    let exchangers = exchangers.into_iter().map(|host| Data::Mx(MX_PREFERENCE, host));
    let mut records = Vec::from_iter(exchangers.map(|data| (domain.to_string(), data)));
    for (label, listener, priority) in service.srv_services() {
        let srv = |port, target: &str| {
            let target = target.to_owned();
            Data::Srv { priority, port, target }
        };
        let ports = dns::ports(&undrained_nodes(site, &[listener]), listener);
        let data = match zone {
            Some(zone) => vec![Data::Cname(format!("{label}.{zone}"))],
            None if ports.is_empty() => vec![srv(0, "")],
            None => Vec::from_iter(
                ports
                    .into_iter()
                    .map(|port| srv(port, service.srv_target(listener).as_str())),
            ),
        };
        // An alias also leads to the zone's TXT record.
        let text = dns::srv_text(label).filter(|_| zone.is_none()).map(Data::Txt);
        records.extend(
            data.into_iter()
                .chain(text)
                .map(|data| (format!("{label}.{domain}"), data)),
        );
    }
    if !dns::nodes_offering(&site.nodes, &[Listener::Https]).is_empty() {
        for host in AUTOCONFIG_HOSTS {
            let target = zone.map_or_else(|| service.names[0].to_string(), |zone| format!("{host}.{zone}"));
            let name = format!("{host}.{domain}");
            // If this host is also a service name, it already has its records.
            if site.names().iter().all(|other| other.as_str() != name) {
                records.push((name, Data::Cname(target)));
            }
        }
    }
    let text = format!("Where mail for {domain} goes, and where mail clients find their settings.");
    Section {
        description: text,
        records,
    }
}

fn mta_sts_section(site: &Site, domain: &Domain) -> Option<Section> {
    let (service, policy) = (&site.service, site.mta_sts(domain)?);
    let (target, record) = match &service.zone {
        Some(zone) => (
            format!("{HOST_LABEL}.{zone}"),
            Data::Cname(format!("{RECORD_LABEL}.{zone}")),
        ),
        None => (service.names[0].to_string(), Data::Txt(policy.record())),
    };
    let (host, mut records) = (
        format!("{HOST_LABEL}.{domain}"),
        vec![(format!("{RECORD_LABEL}.{domain}"), record)],
    );
    // If this host is also a service name, it already has its records.
    if site.names().iter().all(|name| name.as_str() != host) {
        records.push((host, Data::Cname(target)));
    }
    let change_note = match service.zone {
        Some(_) => "",
        None => " The TXT record changes with the policy.",
    };
    let text = format!("Where other servers find the MTA-STS policy of {domain}.{change_note}");
    Some(Section {
        description: text,
        records,
    })
}

fn authentication_records(site: &Site, sending: &OutboundSetup, domain: &Domain) -> Section {
    let mut records = Vec::from_iter(sending.routes.spf().map(|spf| (domain.to_string(), Data::Txt(spf))));
    for selector in sending.routes.signatures.selectors() {
        let key = sending.dkim.keys.iter().find(|key| key.selector == selector);
        let data = match &site.service.zone {
            Some(zone) => Some(Data::Cname(dkim_name(&selector, zone))),
            None => key.map(|key| Data::Txt(key.record.clone())),
        };
        records.extend(data.map(|data| (dkim_name(&selector, domain), data)));
    }
    records.push(dmarc_record(site, domain));
    let smarthost_note = if sending.routes.has_smarthost {
        " SPF needs a term for your smarthost: its provider says which."
    } else {
        ""
    };
    let text = format!(
        "What vouches for mail from {domain}: SPF, DKIM and DMARC. Keep a DMARC record that it has, and add to an SPF record \
         that it has.{smarthost_note}"
    );
    Section {
        description: text,
        records,
    }
}

fn dmarc_record(site: &Site, domain: &Domain) -> (String, Data) {
    let text = match &site.report_address {
        Some(address) => format!("{DMARC}; rua={}", report_uri(address)),
        None => DMARC.to_owned(),
    };
    (format!("_dmarc.{domain}"), Data::Txt(text))
}

/// Without the records that the nodes serve.
fn reports_section(site: &Site, domain: &Domain) -> Option<Section> {
    let address = site.report_address.as_ref()?;
    let tls_name = format!("{TLS_REPORT_LABEL}.{domain}");
    let mut records = vec![(tls_name, Data::Txt(tls_report_record(address)))];
    if site.outbound.is_none() {
        records.push(dmarc_record(site, domain));
    }
    let authorization = report_authorization_name(domain, address);
    records.extend(authorization.map(|name| (name, Data::Txt(REPORT_AUTHORIZATION.to_owned()))));
    records.retain(|(name, _)| site.zone_of(name).is_none());
    let text = format!(
        "Where other sites send their reports about {domain}. If it or its parent has a DMARC record, add rua={} to that.",
        report_uri(address)
    );
    Some(Section {
        description: text,
        records,
    })
}

/// A served zone has no DMARC record, so only a parent's record can ask for the reports about a domain in it.
fn served_dmarc_note(site: &Site, domain: &Domain) -> Option<Section> {
    let (address, zone) = (site.report_address.as_ref()?, site.zone_of(domain.as_str())?);
    let text = format!(
        "The nodes serve no DMARC record for {domain}. To get its DMARC reports, add rua={} to the DMARC record of the \
         domain above {zone}.",
        report_uri(address)
    );
    Some(Section {
        description: text,
        records: Vec::new(),
    })
}

/// The forward records of the HELO names, and the PTR records of the addresses.
fn sender_sections(site: &Site, sending: &OutboundSetup) -> [Section; 2] {
    let (mut forward, mut reverse) = (Vec::new(), Vec::new());
    let add = |records: &mut Vec<_>, record| {
        if !records.contains(&record) {
            records.push(record);
        }
    };
    for sender in &sending.routes.senders {
        let helo = sender.helo.to_string();
        add(&mut reverse, (reverse_name(sender.public), Data::Ptr(helo.clone())));
        // A name of the service has its records already, and may be an alias.
        if site.zone_of(&helo).is_none() && !site.names().contains(&sender.helo) {
            add(&mut forward, (helo.clone(), Data::Address(sender.public)));
            if let Some(spf) = sending.routes.spf().filter(|_| !site.domains.contains(&sender.helo)) {
                add(&mut forward, (helo, Data::Txt(spf)));
            }
        }
    }
    let section = |text: &str, records| Section {
        description: text.to_owned(),
        records,
    };
    [
        section("The names by which the senders greet other servers.", forward),
        section(
            "The names of their addresses. Whoever gave you an address sets its record.",
            reverse,
        ),
    ]
}

/// The nodes to list in manually maintained records: the serving nodes that are not drained, or all if every one is drained.
pub(super) fn undrained_nodes<'s>(site: &'s Site, listeners: &[Listener]) -> Vec<&'s PublicNode> {
    let mut nodes = dns::serving_nodes(&site.nodes, listeners);
    if nodes.iter().any(|node| !node.is_drained) {
        nodes.retain(|node| !node.is_drained);
    }
    nodes
}

/// Formats the section as lines of a zone file.
impl fmt::Display for Section {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "; {}", self.description.replace(". ", ".\n; "))?;
        let width = self.records.iter().map(|(name, _)| name.len() + 1).max().unwrap_or(0);
        for (name, data) in &self.records {
            write!(
                f,
                "\n{:width$} {:4} IN {:5} {data}",
                format!("{name}."),
                ttl_s(data),
                data.kind()
            )?;
        }
        Ok(())
    }
}
