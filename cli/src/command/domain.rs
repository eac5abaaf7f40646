//! `holdfast domain`: the domains for which the cluster accepts mail.

use admin_api::{AddDomain, DomainRow, ListDomains, RemoveDomain, SetSubaddressing};
use anyhow::{bail, ensure};
use clap::Subcommand;

use super::{Changed, Global};
use crate::admin_client::AdminClient;
use crate::output::{self, Rows};

/// Add, list and remove domains; turn plus addressing on or off
#[derive(Subcommand)]
#[command(after_help = "Example:\n  holdfast domain add example.org")]
pub(super) enum Domain {
    /// Accept mail for a domain
    #[command(after_help = "Example:\n  holdfast domain add example.net --alias-of example.org")]
    Add {
        /// The domain name
        domain: String,
        /// Make the new domain an alias of this existing domain, for all addresses
        #[arg(long, value_name = "DOMAIN")]
        alias_of: Option<String>,
    },
    /// List all domains
    #[command(after_help = "Example:\n  holdfast domain list")]
    List,
    /// Set whether ann+anything reaches ann in a domain (plus addressing)
    #[command(after_help = "Example:\n  holdfast domain detail example.org off")]
    Detail {
        /// The domain name
        domain: String,
        /// on or off
        #[arg(value_parser = ["on", "off"])]
        is: String,
    },
    /// Remove a domain that has no addresses any more, or an alias of a domain
    #[command(after_help = "Example:\n  holdfast domain remove example.net")]
    Remove {
        /// The domain name
        domain: String,
    },
}

pub(super) fn run(global: &Global, domain: &Domain) -> anyhow::Result<()> {
    let client = global.client()?;
    match domain {
        Domain::Add { domain, alias_of } => {
            let call = AddDomain {
                domain: domain.clone(),
                alias_of: alias_of.clone(),
            };
            let answer = global.block_on(client.call_any(&call))?;
            answer.map_err(|error| error.with_advice(LIST_DOMAINS_HINT))?;
            global.report_done(
                &format!("{domain} is added"),
                &Changed {
                    what: domain,
                    done: "added",
                },
            )
        }
        Domain::List => list(global, &client),
        Domain::Detail { domain, is } => {
            let call = SetSubaddressing {
                domain: domain.clone(),
                enabled: is == "on",
            };
            let answer = global.block_on(client.call_any(&call))?;
            answer.map_err(|error| error.with_advice(LIST_DOMAINS_HINT))?;
            let (text, done) = if call.enabled {
                ("is delivered to the name before the +", "details on")
            } else {
                ("is delivered only if exactly that address exists", "details off")
            };
            global.report_done(
                &format!("NAME+ANYTHING@{domain} {text}"),
                &Changed { what: domain, done },
            )
        }
        Domain::Remove { domain } => {
            let call = RemoveDomain { domain: domain.clone() };
            let answer = global.block_on(client.call_any(&call))?;
            answer.map_err(|error| error.with_advice(REMOVE_DOMAIN_HINT))?;
            global.report_done(
                &format!("{domain} is removed"),
                &Changed {
                    what: domain,
                    done: "removed",
                },
            )
        }
    }
}

/// The hint for a domain that is missing or already exists.
const LIST_DOMAINS_HINT: &str = "holdfast domain list shows all domains";
/// The hint for a domain that cannot be removed.
const REMOVE_DOMAIN_HINT: &str =
    "holdfast domain list shows all domains, holdfast account list and alias list their addresses";

/// Checks that senders can write to a new address, and that its domain belongs to the cluster.
pub(super) async fn check_new_address(client: &AdminClient, address: &str) -> anyhow::Result<()> {
    if !address.contains('@') {
        bail!("{address} has no domain: write the whole address, as in {address}@example.org");
    }
    let address = cluster_config::new_address(address)?;
    let domain = address.domain().as_str();
    let mut domains = client.fetch_all(ListDomains { after: None }).await?.into_iter();
    ensure!(
        domains.any(|row| row.domain.eq_ignore_ascii_case(domain)),
        "the domain {domain} is not one of this cluster: holdfast domain add {domain} adds it, {LIST_DOMAINS_HINT}"
    );
    Ok(())
}

fn list(global: &Global, client: &AdminClient) -> anyhow::Result<()> {
    let all = global.block_on(client.fetch_all(ListDomains { after: None }))??;
    if global.json {
        return output::json(&all);
    }
    let row = |row: &DomainRow| {
        let optional_cell = |text: &Option<String>| text.clone().unwrap_or_default().into();
        let detail = row.detail.map_or("", |is_on| if is_on { "on" } else { "off" });
        let domain = row.domain.clone().into();
        vec![
            domain,
            optional_cell(&row.alias_of),
            optional_cell(&row.catch_all),
            detail.into(),
        ]
    };
    output::rows(&Rows {
        kind: None,
        header: &["DOMAIN", "ALIAS OF", "CATCH-ALL", "DETAIL"],
        rows: &all.iter().map(row).collect::<Vec<_>>(),
        empty_text: "there is no domain yet: holdfast domain add DOMAIN creates one",
    })?;
    Ok(())
}
