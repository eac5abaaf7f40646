//! Reads and checks the keys `console_*` of `[service]`.

use mail_model::Domain;
use toml::Spanned;

use super::{Report, service_names, webmail};
use crate::config::{NodeConfig, ServiceConfig};
use crate::console::ConsoleConfig;
use crate::demo;
use crate::file::ServiceTable;
use crate::listener::Listener;
use crate::network::Networks;

const NAMES_KEY: &str = "service: console_names";
const NETWORKS_KEY: &str = "service: console_from";

fn listed_names(table: &ServiceTable) -> &[Spanned<String>] {
    table.console_names.as_ref().map_or(&[], |list| list.get_ref())
}

pub(super) fn read(report: &mut Report<'_>, table: &ServiceTable) -> ConsoleConfig {
    let is_demo = table.console_names.is_none() && report.text.contains(demo::CONSOLE_LINE);
    let names = if is_demo {
        Vec::from_iter(Domain::new(demo::CONSOLE_NAME))
    } else {
        service_names(report, NAMES_KEY, listed_names(table), &[])
    };
    let listed = table.console_from.as_ref();
    let networks = listed.map(|list| report.networks(NETWORKS_KEY, Some(list), Networks::default()));
    let second_factor = table.console_second_factor.as_ref();
    ConsoleConfig {
        names,
        networks: networks.or_else(|| is_demo.then(Networks::loopback)),
        needs_second_factor: second_factor.map_or(!is_demo, |value| *value.get_ref()),
    }
}

pub(super) fn check(report: &mut Report<'_>, table: &ServiceTable, service: &ServiceConfig, nodes: &[NodeConfig]) {
    let networks = table.console_from.as_ref();
    let second_factor = table.console_second_factor.as_ref();
    for (key, span) in [
        (NETWORKS_KEY, networks.map(Spanned::span)),
        ("service: console_second_factor", second_factor.map(Spanned::span)),
    ] {
        if span.is_some() && service.console.names.is_empty() {
            let advice = "write console_names = [\"console.example.org\"] into [service], or remove this key";
            report.add(span, key, "the console is off, because it has no name", advice);
        }
    }
    if let Some(list) = networks.filter(|list| list.get_ref().is_empty()) {
        let advice = "list the networks of your administrators, or leave this out to allow all";
        report.add(Some(list.span()), NETWORKS_KEY, "nobody could use the console", advice);
    }
    let names = listed_names(table);
    let has_https = nodes.iter().any(|node| node.listeners.contains_key(&Listener::Https));
    if let Some(first) = names.first().filter(|_| !has_https) {
        let what = "the console is served over HTTPS, and no node has the listener https";
        report.add(Some(first.span()), NAMES_KEY, what, "write web = true into [service]");
    }
    for text in names {
        let Ok(name) = Domain::new(text.get_ref()) else {
            continue;
        };
        let of_webmail = service.webmail_names.contains(&name).then_some("a name of webmail");
        if let Some(purpose) = of_webmail.or_else(|| webmail::other_purpose(&name, service)) {
            let what = format!("{name} is {purpose}, and a name of the console serves nothing else");
            let advice = "give the console a name of its own, such as console.example.org";
            report.add(Some(text.span()), NAMES_KEY, what, advice);
        }
    }
}
