//! Checks how clients find the nodes: the zone, public addresses and floating addresses.

use std::net::IpAddr;

use mail_model::Domain;
use toml::Spanned;

use super::{Report, service_name};
use crate::config::{NodeConfig, ServiceConfig};
use crate::dns::{ALLOW_LIST_LABEL, BLOCK_LIST_LABEL, is_within_zone};
use crate::file::{NodeTable, ServiceTable};
use crate::limits::{DNSBL_ZONE_BYTES_MAX, PUBLIC_ADDRESSES_MAX, ZONE_BYTES_MAX};
use crate::listener::Listener;
use crate::mail_role::MailRole;
use crate::network::Networks;

const ZONE: &str = "service: zone";
const DNSBL: &str = "service: dnsbl_from";
pub(super) const FLOATING: &str = "service: floating_addresses";

pub(super) fn zone(report: &mut Report<'_>, table: &ServiceTable) -> Option<Domain> {
    let text = table.zone.as_ref()?;
    let zone = service_name(report, ZONE, text)?;
    if !zone.as_str().contains('.') || zone.as_str().len() > ZONE_BYTES_MAX {
        let advice =
            format!("choose a name below your domain, such as mail.example.org, of at most {ZONE_BYTES_MAX} bytes");
        report.add(Some(text.span()), ZONE, format!("{zone} cannot be delegated"), advice);
    }
    Some(zone)
}

pub(super) fn dnsbl_from(report: &mut Report<'_>, table: &ServiceTable) -> Option<Networks> {
    let list = table.dnsbl_from.as_ref()?;
    if list.get_ref().is_empty() {
        let advice = "list the resolvers of your other mail servers, or leave this out";
        report.add(Some(list.span()), DNSBL, "nobody could query the lists", advice);
    }
    Some(report.networks(DNSBL, Some(list), Networks::default()))
}

/// Checks that there is a zone with room for the DNS lists.
pub(super) fn check_dnsbl(report: &mut Report<'_>, table: &ServiceTable, service: &ServiceConfig) {
    let Some(list) = &table.dnsbl_from else { return };
    let Some(zone) = &service.zone else {
        if table.zone.is_none() {
            let advice = "add zone to [service], or leave this out";
            report.add(Some(list.span()), DNSBL, "there is no zone", advice);
        }
        return;
    };
    if zone.as_str().len() > DNSBL_ZONE_BYTES_MAX {
        let advice = format!("choose a zone of at most {DNSBL_ZONE_BYTES_MAX} bytes");
        report.add(
            Some(list.span()),
            DNSBL,
            "the zone is too long to list IPv6 addresses",
            advice,
        );
    }
    let list_zones = [BLOCK_LIST_LABEL, ALLOW_LIST_LABEL].map(|label| Domain::new(&format!("{label}.{zone}")));
    for list_zone in list_zones.iter().flatten() {
        for name in service.all_names().iter().chain(&service.browser_names()) {
            if is_within_zone(name.as_str(), list_zone) {
                let what = format!("the list {list_zone} would hide the name {name}");
                report.add(Some(list.span()), DNSBL, what, "give the service another name");
            }
        }
    }
}

/// Validates a list of addresses that clients connect to.
pub(super) fn addresses(
    report: &mut Report<'_>,
    key: &str,
    list: Option<&Spanned<Vec<Spanned<String>>>>,
) -> Vec<IpAddr> {
    let advice = "write addresses that clients connect to, as [\"192.0.2.10\", \"2001:db8::10\"]";
    let mut addresses = Vec::new();
    for text in list.map_or(&[][..], |list| list.get_ref()) {
        let Some(address) = report.value::<IpAddr>(key, text, advice) else {
            continue;
        };
        let address = address.to_canonical();
        let what = if address.is_unspecified() || address.is_multicast() {
            format!("clients cannot connect to {address}")
        } else if addresses.contains(&address) {
            format!("{address} is listed twice")
        } else if addresses.len() == PUBLIC_ADDRESSES_MAX {
            format!("there are more than {PUBLIC_ADDRESSES_MAX}")
        } else {
            addresses.push(address);
            continue;
        };
        report.add(Some(text.span()), key, what, advice);
    }
    addresses
}

/// Checks a node against the service settings. Removes the node's DNS listener if the service has no zone.
pub(super) fn check(report: &mut Report<'_>, service: &ServiceConfig, table: &NodeTable, node: &mut NodeConfig) {
    let key = |suffix: &str| format!("node {}: {suffix}", table.name.get_ref());
    match &service.zone {
        Some(zone) if is_within_zone(&node.host, zone) => {
            let what =
                format!("it is inside the zone {zone}, which answers only after the nodes have found each other");
            let advice = "use a name outside that zone, or an address";
            report.add(Some(table.host.span()), &key("host"), what, advice);
        }
        Some(_) => {}
        None => {
            let dns_table = table.listeners.get(Listener::Dns.name());
            if let (Some(_), Some(dns_table)) = (node.listeners.remove(&Listener::Dns), dns_table) {
                let advice = "add zone to [service], or leave this out";
                report.add(
                    Some(dns_table.span()),
                    &key("listeners: dns"),
                    "there is no zone",
                    advice,
                );
            }
        }
    }
    for floating in &service.floating_addresses {
        if node.public_addresses.contains(floating) || node.host == floating.to_string() {
            let what = format!("{floating} is an address of node {}", node.name);
            report.add(
                Some(table.name.span()),
                FLOATING,
                what,
                "choose one that no machine has",
            );
        }
        let covers = |bound: &IpAddr| bound.is_unspecified() && bound.is_ipv4() == floating.is_ipv4();
        let mut listeners = node.listeners.iter();
        let not_listening = listeners.find(|(listener, binding)| {
            MailRole::for_listener(**listener).is_some() && !binding.bind.iter().any(covers)
        });
        if let Some((listener, _)) = not_listening {
            let what = format!(
                "{} would not listen at the floating address {floating}",
                listener.name()
            );
            let wildcard = if floating.is_ipv4() { "0.0.0.0" } else { "::" };
            report.add(
                Some(table.name.span()),
                &key("bind"),
                what,
                format!("add \"{wildcard}\""),
            );
        }
    }
}
