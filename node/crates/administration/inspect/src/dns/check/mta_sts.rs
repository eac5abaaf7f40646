//! Checks the records of a domain that has an MTA-STS policy (RFC 8461). `holdfast selftest` fetches the policy itself.

use cluster_config::mta_sts::{HOST_LABEL, Mode, Policy, RECORD_LABEL};
use cluster_config::sending::tag;
use mail_model::Domain;
use spf::Dns as _;

use super::{Checker, Finding, Outcome, Verdict, comma_list};
use crate::dns::resolver::Dns;

const NO_POLICY_IMPACT: &str = "other servers find no policy, and send without verified TLS";

pub(super) async fn check_policy_records(
    checker: &Checker<'_, impl Dns>,
    policy: &Policy,
    domain: &Domain,
) -> [Finding; 3] {
    let (record_name, host_name) = (format!("{RECORD_LABEL}.{domain}"), format!("{HOST_LABEL}.{domain}"));
    let (record, host, exchangers) = futures::join!(
        check_policy_id(checker, policy, &record_name),
        checker.resolve_cluster_host(&host_name, NO_POLICY_IMPACT),
        check_mx_hosts(checker, policy, domain),
    );
    [
        Finding::new("mta-sts", &record_name, record),
        Finding::new("mta-sts", &host_name, host.map(|host| comma_list(host.addresses))),
        Finding::new("mta-sts", domain.as_str(), exchangers),
    ]
}

async fn check_policy_id(checker: &Checker<'_, impl Dns>, policy: &Policy, name: &str) -> Outcome {
    let mut records = checker.txt_strings(name).await?;
    records.retain(|record| record.split(';').next().map(str::trim_end) == Some("v=STSv1"));
    match &records[..] {
        [] => Err(Verdict::Wrong.problem("there is no MTA-STS record", NO_POLICY_IMPACT)),
        // The built-in DNS zone appends the day to the policy id, so compare only the prefix.
        [record] if tag(record, "id").is_some_and(|id| id.starts_with(&policy.id())) => Ok(record.clone()),
        [_] => Err(Verdict::Wrong.problem(
            format!("the record does not have id={}", policy.id()),
            "other servers keep the policy that they have, until it expires",
        )),
        _ => Err(Verdict::Wrong.problem("there are several records, which count as none", NO_POLICY_IMPACT)),
    }
}

async fn check_mx_hosts(checker: &Checker<'_, impl Dns>, policy: &Policy, domain: &Domain) -> Outcome {
    let hosts = checker.mx_hosts(domain.as_str()).await?;
    let (site, default_mx_host) = (checker.site, checker.site.service.mx_host());
    // A relay has its own certificate. The cluster's certificate covers the default MX host as soon as the policy lists that
    // host.
    let certificate_names = [site.service.certificate_names(), site.relays.clone()].concat();
    let is_certified =
        |host: &String| *host == default_mx_host || certificate_names.iter().any(|name| name.as_str() == host);
    let uncertified = comma_list(hosts.iter().filter(|host| !is_certified(host)));
    let missing = comma_list(hosts.iter().filter(|host| !policy.allows(host)));
    let (verdict, effect) = match policy.mode {
        Mode::None => return Ok("the policy is withdrawn".to_owned()),
        Mode::Testing => (
            Verdict::Note,
            "other servers will not deliver there once you enforce the policy",
        ),
        Mode::Enforce => (Verdict::Wrong, "other servers do not deliver there"),
    };
    if !uncertified.is_empty() {
        // If the cluster serves a DNS zone, additional service names are CNAME aliases, and an MX record must not name an alias.
        let advice = match site.service.zone {
            Some(_) => format!("put {default_mx_host} into the MX record"),
            None => {
                format!("put {default_mx_host} into the MX record, or add the host to the setting names in [service]")
            }
        };
        return Err(verdict.problem(
            format!("the MX host {uncertified} is not among the names for the certificate"),
            format!("{effect}; {advice}; if this is your relay, name it with --relay"),
        ));
    }
    if !missing.is_empty() {
        return Err(verdict.problem(
            format!("the policy lacks the MX host {missing}"),
            format!("{effect}; add it to mx of [mta_sts]"),
        ));
    }
    Ok("the policy has every MX host".to_owned())
}
