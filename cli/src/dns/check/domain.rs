//! Checks a mail domain: its MX records, and the records by which mail clients find their settings.

use cluster_config::Listener;
use cluster_config::dns::{self, AUTOCONFIG_HOSTS, SERVICES};
use futures::future::join_all;
use hickory_resolver::proto::rr::RecordType;
use mail_model::Domain;

use super::{Checker, Finding, Outcome, Verdict, comma_list};
use crate::dns::Data;
use crate::dns::resolver::Dns;

pub(super) async fn check_domain(checker: &Checker<'_, impl Dns>, domain: &Domain) -> Vec<Finding> {
    let services = SERVICES.map(async |(label, listener, _)| {
        let name = format!("{label}.{domain}");
        Finding::of("srv", &name, srv(checker, &name, listener).await)
    });
    let hosts = AUTOCONFIG_HOSTS.map(async |host| {
        let name = format!("{host}.{domain}");
        Finding::of(host, &name, check_settings_host(checker, &name, host).await)
    });
    let (mx, services, hosts) = futures::join!(mx(checker, domain), join_all(services), join_all(hosts));
    [vec![Finding::of("mx", domain.as_str(), mx)], services, hosts].concat()
}

async fn mx(checker: &Checker<'_, impl Dns>, domain: &Domain) -> Outcome {
    let records = checker.resolve(domain.as_str(), RecordType::MX).await?;
    let hosts = Vec::from_iter(records.iter().filter_map(|data| match data {
        Data::Mx(_, host) => Some(host.as_str()),
        _ => None,
    }));
    if hosts.iter().all(|host| host.is_empty()) {
        return Err(Verdict::Wrong.problem(
            "no MX record names a host",
            "other servers return mail for the domain to its senders",
        ));
    }
    for name in &hosts {
        let host = match checker.site.relays.iter().any(|relay| relay.as_str() == *name) {
            true => checker.host(name).await?,
            false => {
                let why = "mail for the domain does not reach the cluster; if this is your relay, name it with --relay";
                checker.resolve_cluster_host(name, why).await?
            }
        };
        if host.addresses.is_empty() {
            return Err(Verdict::Wrong.problem(format!("{name} has no address"), "other servers cannot deliver there"));
        }
        if let Some(real) = host.alias_of {
            let why = "some servers do not deliver to an alias (RFC 2181 section 10.3)";
            return Err(Verdict::Wrong.problem(format!("{name} is an alias of {real}"), why));
        }
    }
    Ok(comma_list(hosts))
}

async fn srv(checker: &Checker<'_, impl Dns>, name: &str, listener: Listener) -> Outcome {
    let (site, service) = (checker.site, listener.name());
    let records = checker.resolve(name, RecordType::SRV).await?;
    let targets = Vec::from_iter(records.iter().filter_map(|data| match data {
        Data::Srv { target, port, .. } if !target.is_empty() => Some((target, *port)),
        _ => None,
    }));
    let ports = dns::ports(&dns::nodes_offering(&site.nodes, &[listener]), listener);
    if targets.is_empty() {
        let why = format!("mail clients that look for {service} this way do not find it");
        return match records.iter().any(|data| matches!(data, Data::Srv { .. })) {
            _ if ports.is_empty() => Ok("not offered".to_owned()),
            // The site may deliberately not offer the service, because its firewall closes that port.
            true => Err(Verdict::Note.problem("the record says that it is not offered", why)),
            false => Err(Verdict::Wrong.problem("there is no SRV record", why)),
        };
    }
    let names = site.service.all_names();
    for (target, port) in &targets {
        if names.iter().all(|name| name.as_str() != *target) {
            let why = "mail clients reach another server, or warn that the certificate lacks that name";
            return Err(Verdict::Wrong.problem(format!("{target} is no name of the service"), why));
        }
        if !ports.contains(port) {
            let why = "mail clients that configure themselves from it cannot connect";
            return Err(Verdict::Wrong.problem(format!("no node has {service} on port {port}"), why));
        }
    }
    Ok(comma_list(
        targets.iter().map(|(target, port)| format!("{target}:{port}")),
    ))
}

async fn check_settings_host(checker: &Checker<'_, impl Dns>, name: &str, host: &str) -> Outcome {
    let who = if host == "autoconfig" {
        "Thunderbird, K-9 and Evolution"
    } else {
        "Outlook and others"
    };
    let why = format!("{who} get no settings from the cluster, so people have to type them");
    if dns::nodes_offering(&checker.site.nodes, &[Listener::Https]).is_empty() {
        return Err(Verdict::Note.problem("no node has the listener https", why));
    }
    Ok(comma_list(checker.resolve_cluster_host(name, &why).await?.addresses))
}
