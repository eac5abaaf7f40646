//! Checks that a domain asks for DMARC and TLS reports at the cluster's address. Mail works without them, so a fault is a note.

use cluster_config::sending::{is_dmarc, tag, with_parents};
use cluster_config::{TLS_REPORT_LABEL, report_authorization_name, report_uri};
use mail_model::{Address, Domain};

use super::{Checker, Finding, Outcome, Problem, Verdict};
use crate::dns::resolver::Dns;

pub(super) async fn check_domain(checker: &Checker<'_, impl Dns>, address: &Address, domain: &Domain) -> [Finding; 2] {
    let tls_name = format!("{TLS_REPORT_LABEL}.{domain}");
    let (dmarc, tls) = futures::join!(
        check_dmarc(checker, address, domain),
        check_tls(checker, address, &tls_name)
    );
    [
        Finding::new("dmarc-reports", &format!("_dmarc.{domain}"), dmarc),
        Finding::new("tls-reports", &tls_name, tls),
    ]
}

/// A destination of DMARC may end with `!` and a size.
fn ensure_destination(record: &str, address: &Address, impact: &str) -> Result<(), Problem> {
    let (uri, listed) = (report_uri(address), tag(record, "rua").unwrap_or_default());
    let mut destinations = listed
        .split(',')
        .filter_map(|destination| destination.split('!').next());
    if destinations.any(|destination| destination.eq_ignore_ascii_case(&uri)) {
        return Ok(());
    }
    Err(Verdict::Note.problem(format!("rua= lacks {uri}"), impact))
}

async fn check_dmarc(checker: &Checker<'_, impl Dns>, address: &Address, domain: &Domain) -> Outcome {
    let impact = "no DMARC reports about this domain arrive";
    let candidates = Vec::from_iter(with_parents(domain.as_str()).filter_map(|name| Domain::new(name).ok()));
    for candidate in candidates {
        let records = checker.txt_strings(&format!("_dmarc.{candidate}")).await?;
        let Some(record) = records.into_iter().find(|record| is_dmarc(record)) else {
            continue;
        };
        ensure_destination(&record, address, impact)?;
        if let Some(name) = report_authorization_name(&candidate, address) {
            let records = checker.txt_strings(&name).await?;
            if !records.iter().any(|record| is_dmarc(record)) {
                return Err(Verdict::Note.problem(format!("{name} has no record v=DMARC1"), impact));
            }
        }
        return Ok(report_uri(address));
    }
    Err(Verdict::Note.problem("there is no DMARC record", impact))
}

async fn check_tls(checker: &Checker<'_, impl Dns>, address: &Address, name: &str) -> Outcome {
    let impact = "no TLS reports about this domain arrive";
    let mut records = checker.txt_strings(name).await?;
    records.retain(|record| record.starts_with("v=TLSRPTv1"));
    match &records[..] {
        [] => Err(Verdict::Note.problem("there is no record", impact)),
        [record] => ensure_destination(record, address, impact).map(|()| report_uri(address)),
        _ => Err(Verdict::Note.problem("there are several records, which count as none", impact)),
    }
}
