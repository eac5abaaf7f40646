//! `holdfast dns`: prints and checks the records for the site's own DNS.

use std::net::{IpAddr, SocketAddr};
use std::process::ExitCode;

use admin_api::{GetDkim, GetPublicAddresses, ListDomains};
use anyhow::ensure;
use clap::{Args, Subcommand};
use cluster_config::Listener;
use inspect::dns::check::{self, Finding, Verdict};
use inspect::dns::resolver::Network;
use inspect::dns::{NO_KEYS, OutboundSetup, Site, records};
use mail_model::Domain;
use serde::Serialize;

use super::{Global, note};
use crate::admin_client::AdminClient;
use crate::exit::NEEDS_ATTENTION;
use crate::output::{self, Rows, Tone};

/// Show the records that your DNS needs, and check them
#[derive(Subcommand)]
#[command(after_help = "Examples:\n  holdfast dns show\n  holdfast dns check")]
pub(super) enum Dns {
    /// Print the records for your own zones, as lines of a zone file
    ///
    /// The records are derived from the names, zone, floating addresses and senders in the cluster file, and from the cluster's
    /// current nodes, domains and DKIM keys.
    #[command(after_help = "Examples:\n  holdfast dns show\n  holdfast dns show example.org --relay relay.example.org")]
    Show(Scope),
    /// Query the DNS as clients do, and explain what is wrong and why it matters
    ///
    /// The command checks the delegation, each node as a name server, and the names of the service. For each domain it checks MX,
    /// the SRV records, autoconfig, autodiscover and MTA-STS. If the cluster sends outbound mail, the command also checks PTR and
    /// HELO name of each sender, and SPF, DKIM, DMARC and their alignment for each domain. The resolver may have an old record in
    /// its cache.
    #[command(
        after_help = "Examples:\n  holdfast dns check\n  holdfast dns check example.org --resolver 192.0.2.53\n\n\
    Exit status: 0 nothing is wrong; 1 the cluster is unreachable; 2 wrong usage; 3 something is wrong, or the DNS gave no answer"
    )]
    Check {
        #[command(flatten)]
        scope: Scope,
        /// The recursive resolver to query, with or without a port [default: those of /etc/resolv.conf]
        #[arg(long, value_name = "ADDRESS", value_parser = parse_resolver)]
        resolver: Option<SocketAddr>,
    },
}

#[derive(Args)]
pub(super) struct Scope {
    /// Only these domains [default: all of the cluster]
    #[arg(value_name = "DOMAIN", value_parser = Domain::new)]
    domains: Vec<Domain>,
    /// A host in front of the cluster that accepts mail from other servers; repeatable
    #[arg(long = "relay", value_name = "HOST", value_parser = Domain::new)]
    relays: Vec<Domain>,
}

fn parse_resolver(text: &str) -> Result<SocketAddr, &'static str> {
    let without_port = text
        .parse::<IpAddr>()
        .map(|address| (address, Listener::Dns.standard_port()).into());
    let address = without_port.or_else(|_| text.parse());
    address.map_err(|_| "write an address, such as 192.0.2.53, 192.0.2.53:5353 or [2001:db8::53]:5353")
}

/// The records, as JSON.
#[derive(Serialize)]
struct RecordsReport {
    records: Vec<RecordRow>,
    /// The node that should currently hold the floating addresses.
    floating_holder: Option<String>,
}

#[derive(Serialize)]
struct RecordRow {
    name: String,
    ttl: u32,
    r#type: &'static str,
    data: String,
}

pub(super) fn run(global: &Global, dns: &Dns) -> anyhow::Result<ExitCode> {
    let (Dns::Show(scope) | Dns::Check { scope, .. }) = dns;
    let client = AdminClient::new(global.cluster()?)?;
    let (site, holder) = global.block_on(fetch_site(&client, scope))??;
    match dns {
        Dns::Show(_) => show(global, &site, holder).map(|()| ExitCode::SUCCESS),
        Dns::Check { resolver, .. } => {
            let findings = async { anyhow::Ok(check::findings(&site, &Network::new(*resolver)?).await) };
            report_findings(global, &global.block_on(findings)??)
        }
    }
}

/// Fetches the description of the site, and the node that holds the floating addresses.
async fn fetch_site(client: &AdminClient, scope: &Scope) -> anyhow::Result<(Site, Option<String>)> {
    let public_addresses = client.call_any(&GetPublicAddresses {}).await?;
    let rows = client.fetch_all(ListDomains { after: None }).await?;
    let mut domains: Vec<Domain> = rows
        .iter()
        .map(|row| Domain::new(&row.domain))
        .collect::<Result<_, _>>()?;
    for name in &scope.domains {
        ensure!(
            domains.contains(name),
            "the domain {name} is not one of this cluster: holdfast domain list shows all domains"
        );
    }
    domains.retain(|name| scope.domains.is_empty() || scope.domains.contains(name));
    let sending = match client.config().outbound_routes() {
        Some(routes) => {
            let dkim = client.call_any(&GetDkim {}).await?;
            Some(OutboundSetup { routes, dkim })
        }
        None => None,
    };
    let site = Site {
        service: client.config().service.clone(),
        nodes: public_addresses.nodes,
        domains,
        relays: scope.relays.clone(),
        outbound: sending,
        report_address: client.config().reports.address.clone(),
    };
    let holder = public_addresses
        .holder
        .filter(|_| !site.service.floating_addresses.is_empty());
    Ok((site, holder))
}

fn show(global: &Global, site: &Site, floating_holder: Option<String>) -> anyhow::Result<()> {
    for node in site.nodes.iter().filter(|node| node.addresses.is_empty()) {
        note(&format!(
            "node {} has registered no address, and is left out: start it, or set its public_addresses",
            node.name
        ));
    }
    if site
        .outbound
        .as_ref()
        .is_some_and(|sending| sending.dkim.keys.is_empty())
    {
        note(NO_KEYS);
    }
    let sections = records::sections(site);
    if global.json {
        let records = sections
            .into_iter()
            .flat_map(|section| section.records)
            .map(|(name, data)| RecordRow {
                name: format!("{name}."),
                ttl: records::ttl_s(&data),
                r#type: data.kind(),
                data: data.to_string(),
            });
        let records = records.collect();
        return output::json(&RecordsReport {
            records,
            floating_holder,
        });
    }
    let mut paragraphs = Vec::from_iter(sections.iter().map(records::Section::to_string));
    paragraphs.extend(floating_holder.map(|node| format!("; Node {node} holds the floating addresses now.")));
    Ok(output::line(&output::escaped(&paragraphs.join("\n\n")))?)
}

fn report_findings(global: &Global, findings: &[Finding]) -> anyhow::Result<ExitCode> {
    let is_healthy = findings.iter().all(|finding| finding.verdict <= Verdict::Note);
    let status = if is_healthy {
        ExitCode::SUCCESS
    } else {
        NEEDS_ATTENTION.into()
    };
    if global.json {
        return output::json(findings).map(|()| status);
    }
    let row = |finding: &Finding| {
        let verdict = match finding.verdict {
            Verdict::Ok => Tone::Good.cell("ok"),
            Verdict::Note => Tone::Plain.cell("note"),
            Verdict::Unknown => Tone::Warning.cell("unknown"),
            Verdict::Wrong => Tone::Bad.cell("wrong"),
        };
        let Finding {
            check,
            name,
            found,
            why,
            ..
        } = finding;
        let text = if why.is_empty() {
            found.clone()
        } else {
            format!("{found}: {why}")
        };
        vec![verdict, (*check).into(), name.into(), text.into()]
    };
    output::rows(&Rows {
        kind: None,
        header: &["", "CHECK", "NAME", "FOUND"],
        rows: &Vec::from_iter(findings.iter().map(row)),
        empty_text: "there is nothing to check: the service has no name in the DNS, and the cluster has no domain",
    })?;
    if !is_healthy && !global.quiet {
        note("holdfast dns show prints the expected records");
    }
    Ok(status)
}
