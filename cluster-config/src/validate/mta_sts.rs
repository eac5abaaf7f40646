//! Checks `[mta_sts]`: the policy that the nodes serve for the site's own domains.

use mail_model::Domain;
use toml::Spanned;

use super::{Report, service_name, service_names};
use crate::config::{NodeConfig, ServiceConfig};
use crate::file::MtaStsTable;
use crate::limits::{MTA_STS_AGE_S_DEFAULT, MTA_STS_AGE_S_MAX, MTA_STS_MX_MAX};
use crate::listener::Listener;
use crate::mail_role::MailRole;
use crate::mta_sts::{Mode, Policy, host_of};

pub(super) fn check(
    report: &mut Report<'_>,
    table: &MtaStsTable,
    service: &ServiceConfig,
    nodes: &[NodeConfig],
) -> Policy {
    let (key, span) = ("mta_sts: domains", Some(table.domains.span()));
    let domains = service_names(report, key, table.domains.get_ref(), &[]);
    if table.domains.get_ref().is_empty() {
        report.add(
            span.clone(),
            key,
            "there is none",
            "list your mail domains, as [\"example.org\"]",
        );
    }
    for domain in domains.iter().filter(|domain| host_of(domain).is_none()) {
        report.add(
            span.clone(),
            key,
            format!("mta-sts.{domain} is too long for the DNS"),
            "leave that domain out",
        );
    }
    if !nodes.iter().any(|node| node.listeners.contains_key(&Listener::Https)) {
        let what = "senders fetch the policy over HTTPS, and no node has the listener https";
        report.add(span.clone(), "mta_sts", what, "write web = true into [service]");
    }
    let mx = match &table.mx {
        Some(list) => Vec::from_iter(list.get_ref().iter().filter_map(|text| pattern(report, text))),
        None => default_mx_hosts(service),
    };
    let count = table.mx.as_ref().map_or(mx.len(), |list| list.get_ref().len());
    if !(1..=MTA_STS_MX_MAX).contains(&count) {
        let what = format!("there are {count} hosts, and not 1 to {MTA_STS_MX_MAX}");
        let span = table.mx.as_ref().map(Spanned::span).or(span);
        report.add(span, "mta_sts: mx", what, "list the hosts of your MX records");
    }
    let (age, range) = (table.max_age_s.as_ref(), 1..=MTA_STS_AGE_S_MAX);
    Policy {
        domains,
        mode: table.mode.as_ref().map_or(Mode::Testing, |mode| *mode.get_ref()),
        mx,
        max_age_s: report.number("mta_sts: max_age_s", age, range, MTA_STS_AGE_S_DEFAULT),
    }
}

/// Validates a host name with an optional `*.` prefix.
fn pattern(report: &mut Report<'_>, text: &Spanned<String>) -> Option<String> {
    let pattern_text = text.get_ref().as_str();
    let (star, name) = pattern_text
        .strip_prefix("*.")
        .map_or(("", pattern_text), |name| ("*.", name));
    let name = service_name(report, "mta_sts: mx", &Spanned::new(text.span(), name.to_owned()))?;
    Some(format!("{star}{name}"))
}

/// The host names by which an MX record may refer to the nodes.
fn default_mx_hosts(service: &ServiceConfig) -> Vec<String> {
    let smtp_names = service.role_names.get(&MailRole::Smtp).into_iter().flatten();
    let mut hosts = Vec::from_iter(smtp_names.chain(&service.names).map(Domain::to_string));
    hosts.extend(service.zone.as_ref().map(crate::dns::mx_name));
    hosts.retain(|host| host.contains('.'));
    // The order of names in the cluster file must not affect the policy id.
    hosts.sort();
    hosts.dedup();
    hosts
}
