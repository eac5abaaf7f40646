//! Checks what large providers require of outgoing mail: PTR and HELO of each sender; SPF, DKIM and DMARC of each domain.

use cluster_config::sending::{Algorithm, Sender, Signatures, dkim_name, has_key, is_dmarc, tag, with_parents};
use futures::future::join_all;
use hickory_resolver::proto::rr::RecordType;
use mail_model::Domain;

use super::spf::{self, Decision};
use super::{Checker, Finding, Outcome, Problem, Verdict, comma_list};
use crate::dns::resolver::Dns;
use crate::dns::{Data, OutboundSetup, reverse_name};

const UNUSED_ADDRESS_IMPACT: &str =
    "large providers refuse mail from such an address, so the node does not send from it";
const UNAUTHORIZED_IMPACT: &str = "receivers refuse such mail, or treat it as spam";

pub(super) async fn check_sender(checker: &Checker<'_, impl Dns>, sender: &Sender) -> Vec<Finding> {
    let (helo, address) = (sender.helo.as_str(), sender.public.to_string());
    let ptr = async {
        let records = checker.resolve(&reverse_name(sender.public), RecordType::PTR).await?;
        let names = Vec::from_iter(records.into_iter().filter_map(|data| match data {
            Data::Ptr(name) => Some(name),
            _ => None,
        }));
        match sender.ptr_problem(&names) {
            Some(found) => Err(Verdict::Wrong.problem(
                found,
                format!("{UNUSED_ADDRESS_IMPACT}; ask whoever gave you the address"),
            )),
            None if names.len() > 1 => {
                Err(Verdict::Note.problem(comma_list(names), "many receivers look at only one of them"))
            }
            None => Ok(comma_list(names)),
        }
    };
    let helo_check = async {
        let addresses = Vec::from_iter(checker.resolve_host(helo).await?.addresses);
        let problem = sender.helo_problem(&addresses);
        problem.map_or(Ok(address.clone()), |found| {
            Err(Verdict::Wrong.problem(found, UNUSED_ADDRESS_IMPACT))
        })
    };
    // Receivers use this record for mail with a null sender (RFC 7208 section 2.4).
    let spf = async {
        match spf::evaluate(checker, helo, Some(sender)).await? {
            Decision::NoRecord => {
                Err(Verdict::Note.problem("there is no SPF record", "bounces from the cluster do not pass SPF"))
            }
            decision => ensure_allowed(decision, sender).map(|()| format!("allows {address}")),
        }
    };
    let (ptr, helo_check, spf) = futures::join!(ptr, helo_check, spf);
    vec![
        Finding::new("ptr", &address, ptr),
        Finding::new("helo", helo, helo_check),
        Finding::new("spf", helo, spf),
    ]
}

pub(super) async fn check_domain(
    checker: &Checker<'_, impl Dns>,
    sending: &OutboundSetup,
    domain: &Domain,
) -> Vec<Finding> {
    let keys = sending.routes.signatures.selectors().map(async |selector| {
        let outcome = check_dkim(checker, sending, domain, &selector).await;
        Finding::new("dkim", &dkim_name(&selector, domain), outcome)
    });
    let (spf, keys, dmarc) = futures::join!(
        check_spf(checker, sending, domain),
        join_all(keys),
        check_dmarc(checker, domain)
    );
    let alignment_outcome = check_alignment(checker, sending, domain, &keys, (spf.is_ok(), dmarc.as_deref().ok()));
    let final_findings = [
        Finding::new("dmarc", &format!("_dmarc.{domain}"), dmarc),
        Finding::new("alignment", domain.as_str(), alignment_outcome),
    ];
    [&[Finding::new("spf", domain.as_str(), spf)][..], &keys, &final_findings].concat()
}

fn ensure_allowed(decision: Decision, sender: &Sender) -> Result<(), Problem> {
    let Sender { public, node, .. } = sender;
    let found = match decision {
        Decision::Allowed => return Ok(()),
        Decision::NoRecord => "there is no SPF record".to_owned(),
        Decision::NotAllowed(Some(term)) => format!("{public} of node {node} falls under {term}"),
        Decision::NotAllowed(None) => format!("no term names {public} of node {node}"),
    };
    Err(Verdict::Wrong.problem(found, UNAUTHORIZED_IMPACT))
}

async fn check_spf(checker: &Checker<'_, impl Dns>, sending: &OutboundSetup, domain: &Domain) -> Outcome {
    let routes = &sending.routes;
    for sender in &routes.senders {
        ensure_allowed(spf::evaluate(checker, domain.as_str(), Some(sender)).await?, sender)?;
    }
    match spf::evaluate(checker, domain.as_str(), None).await {
        Ok(Decision::NoRecord) => Err(Verdict::Wrong.problem("there is no SPF record", UNAUTHORIZED_IMPACT)),
        Ok(Decision::Allowed) => {
            Err(Verdict::Wrong.problem("it allows every address", "anybody can send as this domain"))
        }
        Ok(Decision::NotAllowed(_)) if routes.has_smarthost => Err(Verdict::Note.problem(
            "the record is well formed",
            "only the smarthost's provider knows its addresses: see that the record has the term which they publish",
        )),
        Ok(Decision::NotAllowed(_)) => Ok(format!(
            "allows {}",
            comma_list(routes.senders.iter().map(|each_sender| each_sender.public))
        )),
        Err(problem) if problem.verdict == Verdict::Wrong && !routes.has_smarthost => Err(Verdict::Note.problem(
            problem.found,
            "the nodes pass, but for senders later in the record it is an error",
        )),
        Err(problem) => Err(problem),
    }
}

async fn check_dkim(
    checker: &Checker<'_, impl Dns>,
    sending: &OutboundSetup,
    domain: &Domain,
    selector: &str,
) -> Outcome {
    let (site, name) = (checker.site, dkim_name(selector, domain));
    let records = checker.resolve(&name, RecordType::TXT).await?;
    let texts = Vec::from_iter(records.iter().filter_map(Data::text));
    let found = match sending.dkim.keys.iter().find(|key| key.selector == selector) {
        Some(key) if has_key(&texts, &key.record) => "the key of the cluster",
        Some(key) => {
            let found = if texts.is_empty() {
                "there is no record"
            } else {
                "the record has another text than the key's"
            };
            let is_needed = key.is_newest || sending.selectors(domain).contains(&key.selector);
            return Err(match key.algorithm {
                _ if !is_needed => {
                    Verdict::Note.problem(found, "mail that still waits in a queue has lost its signature")
                }
                Algorithm::Rsa => {
                    Verdict::Wrong.problem(found, "this key cannot sign, and large providers refuse unsigned mail")
                }
                Algorithm::Ed25519 => {
                    Verdict::Note.problem(found, "this key cannot sign; the RSA key is enough for today")
                }
            });
        }
        None if texts
            .iter()
            .any(|text| tag(text, "p").is_some_and(|key| !key.is_empty())) =>
        {
            let impact = "whoever has that key can sign for the domain; remove the record";
            return Err(Verdict::Wrong.problem("a key that the cluster does not have", impact));
        }
        None => "no key at present",
    };
    let is_served = |data: &Data| matches!(data, Data::Cname(target) if site.zone_of(target).is_some());
    if site.service.zone.is_some() && site.zone_of(&name).is_none() && !records.iter().any(is_served) {
        let impact = "the next keys will not sign until you publish them";
        return Err(Verdict::Note.problem("it is no alias into the zone", impact));
    }
    Ok(found.to_owned())
}

/// Checks the applicable DMARC record: the record of the domain, or of its nearest parent.
async fn check_dmarc(checker: &Checker<'_, impl Dns>, domain: &Domain) -> Outcome {
    let impact = "large providers demand a DMARC policy, if only p=none";
    for candidate in with_parents(domain.as_str()) {
        let mut records = checker.txt_strings(&format!("_dmarc.{candidate}")).await?;
        records.retain(|record| is_dmarc(record));
        let is_policy = |policy: String| ["none", "quarantine", "reject"].contains(&policy.as_str());
        return match &records[..] {
            [] => continue,
            [record] if tag(&record.to_lowercase(), "p").is_some_and(is_policy) => Ok(record.clone()),
            [_] => Err(Verdict::Wrong.problem(format!("the record of {candidate} has no valid p="), impact)),
            _ => Err(Verdict::Wrong.problem(format!("{candidate} has several records, which count as none"), impact)),
        };
    }
    Err(Verdict::Wrong.problem("there is no DMARC record", impact))
}

/// Checks whether DKIM and SPF align with the From domain, as DMARC requires. `keys` are the findings for the domain's selectors.
fn check_alignment(
    checker: &Checker<'_, impl Dns>,
    sending: &OutboundSetup,
    domain: &Domain,
    keys: &[Finding],
    (has_spf, dmarc): (bool, Option<&str>),
) -> Outcome {
    if sending.routes.signatures == Signatures::None {
        let impact = "unless a smarthost signs it, mail fails DMARC once somebody forwards it";
        return Err(Verdict::Note.problem("the cluster file turns signing off", impact));
    }
    let has_valid_record = |selector: &&String| {
        let name = dkim_name(selector, domain);
        keys.iter().any(|key| key.name == name && key.verdict != Verdict::Wrong)
    };
    let mut rsa = sending.dkim.keys.iter().filter(|key| key.algorithm == Algorithm::Rsa);
    let signing_selectors = Vec::from_iter(sending.selectors(domain).iter().filter(has_valid_record));
    if !rsa.any(|key| signing_selectors.contains(&&key.selector)) {
        let cause = match sending.row(domain).and_then(|row| row.lack.as_deref()) {
            _ if sending.dkim.keys.is_empty() => crate::dns::NO_KEYS,
            cause => cause.unwrap_or("its record is wrong"),
        };
        let impact = if has_spf {
            "only SPF vouches for the From field, so mail fails DMARC once somebody forwards it"
        } else {
            "nothing is known to vouch for the From field, so mail fails DMARC"
        };
        return Err(Verdict::Wrong.problem(format!("mail has no valid RSA signature: {cause}"), impact));
    }
    let host = &checker.site.service.names[0];
    let is_strict = dmarc
        .and_then(|record| tag(&record.to_lowercase(), "adkim"))
        .is_some_and(|mode| mode == "s");
    let is_cluster_domain = |name: &&str| sending.dkim.domains.iter().any(|row| row.domain == *name);
    if is_strict && host != domain && with_parents(host.as_str()).find(is_cluster_domain) == Some(domain.as_str()) {
        let impact = format!("bounces come from {host} with the signature of {domain}, and fail DMARC");
        return Err(Verdict::Note.problem("the policy has adkim=s", impact));
    }
    Ok(if has_spf { "by DKIM and SPF" } else { "by DKIM" }.to_owned())
}
