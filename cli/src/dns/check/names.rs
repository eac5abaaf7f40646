//! Checks a service name that mail clients connect to.

use cluster_config::dns;
use mail_model::Domain;

use super::{Checker, Finding, Outcome, Verdict, listed};
use crate::dns::records::{PLAIN_LIMIT, lasting};
use crate::dns::resolver::Dns;

pub(super) async fn one(checker: &Checker<'_, impl Dns>, name: &Domain) -> Finding {
    Finding::of("name", name.as_str(), judge(checker, name).await)
}

async fn judge(checker: &Checker<'_, impl Dns>, name: &Domain) -> Outcome {
    let (site, why) = (
        checker.site,
        "mail clients that are given this name fail, or reach another server",
    );
    let host = checker.own_host(name.as_str(), why).await?;
    let (service, found) = (&site.service, listed(&host.addresses));
    let moves = |address| service.floating_addresses.contains(address) || service.proxy_from.contains(*address);
    if site
        .zone_of(host.alias_of.as_deref().unwrap_or(name.as_str()))
        .is_some()
        || host.addresses.iter().all(moves)
    {
        return Ok(found);
    }
    let has_better = !service.floating_addresses.is_empty() || service.zone.is_some() && !site.has_other_records(name);
    if has_better {
        let why =
            "the name does not follow the health of the nodes: mail clients hang while one of these machines is silent";
        return Err(Verdict::Wrong.flaw(format!("plain records for {found}"), why));
    }
    let wanted = dns::addresses(&lasting(site, &service.listeners_of(name)));
    let (surplus, missing) = (
        listed(host.addresses.difference(&wanted)),
        listed(wanted.difference(&host.addresses)),
    );
    Err(if !surplus.is_empty() {
        let why = "that node is drained, or lacks the listener: mail clients fail there, now or once it is removed";
        Verdict::Wrong.flaw(format!("it leads to {surplus}"), why)
    } else if !missing.is_empty() {
        Verdict::Note.flaw(
            format!("it lacks {missing}"),
            "no mail client goes there, not even while the others are down",
        )
    } else {
        Verdict::Note.flaw(found, PLAIN_LIMIT)
    })
}
