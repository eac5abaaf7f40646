//! Checks `webmail_names` and `webmail_dir` against the other keys of `[service]`.

use mail_model::Domain;
use toml::Spanned;

use super::Report;
use crate::config::ServiceConfig;
use crate::dns::AUTOCONFIG_HOSTS;
use crate::file::ServiceTable;
use crate::mta_sts::HOST_LABEL;

pub(super) const NAMES_KEY: &str = "service: webmail_names";

/// The names as the file has them.
pub(super) fn listed_names(table: &ServiceTable) -> &[Spanned<String>] {
    table.webmail_names.as_ref().map_or(&[], |list| list.get_ref())
}

/// The check of `jmap` reports a missing listener `https`.
pub(super) fn check(report: &mut Report<'_>, table: &ServiceTable, service: &ServiceConfig) {
    let names = listed_names(table);
    if let Some(dir) = table.webmail_dir.as_ref().filter(|_| names.is_empty()) {
        let advice = "write webmail_names = [\"webmail.example.org\"] into [service], or remove this key";
        let what = "webmail is off, because it has no name";
        report.add(Some(dir.span()), "service: webmail_dir", what, advice);
    }
    if let Some(first) = names.first().filter(|_| !service.jmap) {
        let what = "webmail reads mail over JMAP, which is off";
        let advice = "write web = true and jmap = true into [service]";
        report.add(Some(first.span()), NAMES_KEY, what, advice);
    }
    for text in names {
        if let Ok(name) = Domain::new(text.get_ref())
            && let Some(purpose) = other_purpose(&name, service)
        {
            let what = format!("{name} is {purpose}, and a name of webmail serves nothing else");
            let advice = "give webmail a name of its own, such as webmail.example.org";
            report.add(Some(text.span()), NAMES_KEY, what, advice);
        }
    }
}

/// What else the name is used for. Domains can be added at any time, so their hosts are recognized by the first label.
pub(super) fn other_purpose(name: &Domain, service: &ServiceConfig) -> Option<&'static str> {
    let label = name.as_str().split('.').next().unwrap_or_default();
    if service.all_names().contains(name) {
        Some("already a name of the service")
    } else if service.zone.as_ref() == Some(name) {
        Some("the name of the zone")
    } else if service.zone.is_some() && name.as_str() == service.mx_host() {
        // Without a zone, the MX host is a name of the service.
        Some("the MX host")
    } else if label == HOST_LABEL {
        Some("where other servers look for an MTA-STS policy")
    } else if AUTOCONFIG_HOSTS.contains(&label) {
        Some("where mail clients look for their settings")
    } else {
        None
    }
}
