//! `holdfast alias`: aliases and catch-alls. `@domain` receives the mail for all otherwise unknown addresses of the domain.

use admin_api::{AddAlias, AliasRow, FindAlias, ListAliases, ListDomains, RemoveAlias, SetCatchAll};
use anyhow::bail;
use clap::Subcommand;
use mail_model::{Address, Domain};

use super::{Changed, Global};
use crate::admin_client::AdminClient;
use crate::output::{self, Rows};

/// Add, list and remove aliases and catch-alls
#[derive(Subcommand)]
#[command(
    after_help = "Examples:\n  holdfast alias add info@example.org ann@example.org bob@example.org\n  \
    holdfast alias add @example.org ann@example.org"
)]
pub(super) enum Alias {
    /// Add an alias, or a catch-all with @DOMAIN
    ///
    /// An existing alias keeps its targets and gains the given ones. For a catch-all, the given target replaces the old target.
    #[command(after_help = "Example:\n  holdfast alias add info@example.org ann@example.org bob@example.org")]
    Add {
        /// The alias, or @DOMAIN
        alias: String,
        /// Local or external addresses; for a catch-all, one local address
        #[arg(required = true)]
        targets: Vec<String>,
    },
    /// List all aliases and catch-alls
    #[command(after_help = "Example:\n  holdfast alias list")]
    List,
    /// Remove an alias, or some of its targets
    #[command(after_help = "Example:\n  holdfast alias remove info@example.org bob@example.org")]
    Remove {
        /// The alias, or @DOMAIN
        alias: String,
        /// The targets to remove [default: all]
        targets: Vec<String>,
    },
}

pub(super) fn run(global: &Global, alias: &Alias) -> anyhow::Result<()> {
    let client = global.client()?;
    match alias {
        Alias::Add { alias, targets } => {
            global.block_on(add(&client, alias, targets))??;
            // The change has been applied, even if no node answers now.
            let text = match global.block_on(targets_of(&client, alias))? {
                Ok(Some(all_targets)) => format!("{alias} stands for {}", all_targets.join(" ")),
                _ => format!(
                    "{alias} now includes {}; holdfast alias list shows all its targets",
                    targets.join(" ")
                ),
            };
            global.report_done(
                &text,
                &Changed {
                    what: alias,
                    done: "added",
                },
            )
        }
        Alias::List => list(global, &client),
        Alias::Remove { alias, targets } => {
            let is_removed = global.block_on(remove(&client, alias, targets))??;
            let (what, done) = match (targets.as_slice(), is_removed) {
                ([], _) => ("anybody any more".to_owned(), "removed"),
                (last_targets, true) => (
                    format!(
                        "{} any more; the alias has no targets left and was removed",
                        last_targets.join(" ")
                    ),
                    "removed",
                ),
                (removed_targets, false) => (format!("{} any more", removed_targets.join(" ")), "targets removed"),
            };
            let text = format!("{alias} does not stand for {what}");
            global.report_done(&text, &Changed { what: alias, done })
        }
    }
}

async fn add(client: &AdminClient, alias: &str, targets: &[String]) -> anyhow::Result<()> {
    match (alias.strip_prefix('@'), targets) {
        (Some(domain), [target]) => {
            let (domain, target) = (domain.to_owned(), Some(target.clone()));
            client.call_any(&SetCatchAll { domain, target }).await?;
        }
        (Some(_), _) => bail!("a catch-all has one target; for several, create an alias and use it as the target"),
        (None, targets) => {
            let (address, targets) = (alias.to_owned(), targets.to_vec());
            let answer = client.call_any(&AddAlias { address, targets }).await;
            answer.map_err(|error| {
                error.with_advice("holdfast account list and alias list show the existing addresses")
            })?;
        }
    }
    Ok(())
}

/// Returns whether the alias no longer exists. Removing the last target removes the alias.
async fn remove(client: &AdminClient, alias: &str, targets: &[String]) -> anyhow::Result<bool> {
    match alias.strip_prefix('@') {
        Some(domain) => {
            if !targets.is_empty() {
                bail!("a catch-all has one target, and is removed as a whole");
            }
            let (domain, target) = (domain.to_owned(), None);
            client.call_any(&SetCatchAll { domain, target }).await?;
        }
        None => {
            let (address, targets) = (alias.to_owned(), targets.to_vec());
            let answer = client.call_any(&RemoveAlias { address, targets }).await;
            answer.map_err(|error| error.with_advice("holdfast alias list shows all aliases"))?;
        }
    }
    if targets.is_empty() {
        return Ok(true);
    }
    // The change has been applied, even if this lookup fails.
    Ok(matches!(targets_of(client, alias).await, Ok(None)))
}

/// The targets of an alias or catch-all, if it exists.
pub(super) async fn targets_of(client: &AdminClient, alias: &str) -> anyhow::Result<Option<Vec<String>>> {
    if let Some(text) = alias.strip_prefix('@') {
        let name = Domain::new(text)?;
        let mut domains = client.fetch_all(ListDomains { after: None }).await?.into_iter();
        let found = domains.find(|row| row.domain == name.as_str());
        return Ok(found.and_then(|row| row.catch_all).map(|target| vec![target]));
    }
    let call = FindAlias {
        address: Address::new(alias)?.to_string(),
    };
    let found = match client.call_if_known(&call).await? {
        Some(found) => found,
        None => fetch_with_catch_alls(client)
            .await?
            .into_iter()
            .find(|row| row.address == call.address),
    };
    Ok(found.map(|row| row.targets))
}

/// Fetches all pages of aliases, and all catch-alls.
pub(super) async fn fetch_with_catch_alls(client: &AdminClient) -> anyhow::Result<Vec<AliasRow>> {
    let mut aliases = client.fetch_all(ListAliases { after: None }).await?;
    let domains = client.fetch_all(ListDomains { after: None }).await?;
    let catch_alls = domains.into_iter().filter_map(|row| {
        Some(AliasRow {
            address: format!("@{}", row.domain),
            targets: vec![row.catch_all?],
        })
    });
    aliases.extend(catch_alls);
    Ok(aliases)
}

fn list(global: &Global, client: &AdminClient) -> anyhow::Result<()> {
    let all = global.block_on(fetch_with_catch_alls(client))??;
    if global.json {
        return output::json(&all);
    }
    let row = |row: &AliasRow| vec![row.address.clone().into(), row.targets.join(" ").into()];
    output::rows(&Rows {
        kind: None,
        header: &["ALIAS", "STANDS FOR"],
        rows: &all.iter().map(row).collect::<Vec<_>>(),
        empty_text: "there is no alias yet: holdfast alias add ALIAS ADDRESS creates one",
    })?;
    Ok(())
}
