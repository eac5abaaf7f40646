//! Finds the cluster's names that can complete a partial command line.
//!
//! Invariant: the line is only parsed, never run.

use admin_api::mailing_lists::ListLists;
use admin_api::{ListDomains, ListRemoved};
use clap::{ArgMatches, CommandFactory, FromArgMatches};
use tokio::time::timeout;

use crate::admin_client::AdminClient;
use crate::command::{Cli, Global, account, alias};
use crate::limits::STATUS_TIMEOUT;
use crate::runtime::Runtime;

/// A placeholder for the next word, used to find the argument that clap assigns that word to. No real argument contains a NUL.
const NEXT_WORD: &str = "\0";

enum NameKind {
    Node,
    Shelf,
    Domain,
    Account,
    Removed,
    Alias,
    Recipient,
    MailingList,
}

/// The names that may follow `words`. The first word is the program.
pub(super) fn candidates(words: &[String]) -> anyhow::Result<Vec<String>> {
    let line = words.iter().map(String::as_str).chain([NEXT_WORD]);
    let matches = Cli::command().ignore_errors(true).try_get_matches_from(line)?;
    let Some(kind) = kind(&matches) else {
        return Ok(Vec::new());
    };
    let global = Global::from_arg_matches(&matches)?;
    Runtime::new()?.block_on(None, async {
        timeout(STATUS_TIMEOUT, Box::pin(names(&global, kind))).await
    })?
}

fn kind(mut matches: &ArgMatches) -> Option<NameKind> {
    let mut command = Vec::new();
    while let Some((name, sub_matches)) = matches.subcommand() {
        command.push(name);
        matches = sub_matches;
    }
    let is_next = |id: &&str| {
        matches
            .get_raw(id)
            .into_iter()
            .flatten()
            .any(|value| value == NEXT_WORD)
    };
    let argument = matches.ids().map(clap::Id::as_str).find(is_next)?;
    Some(match (command.as_slice(), argument) {
        // A name that is being added cannot be completed.
        ([.., "add"], "address" | "domain") => return None,
        (["mailing-list", ..], "list") => NameKind::MailingList,
        (["mailing-list", ..], "owner" | "addresses" | "member") => NameKind::Account,
        (["account", "restore" | "erase"], "account") => NameKind::Removed,
        (["account" | "message", ..], "accounts") => NameKind::Account,
        (_, "node" | "nodes") => NameKind::Node,
        (_, "shelf") => NameKind::Shelf,
        (_, "domain" | "alias_of" | "default_domain") => NameKind::Domain,
        (_, "account" | "address") => NameKind::Account,
        (_, "alias") => NameKind::Alias,
        (_, "targets" | "postmaster") | (["trace"], "what") => NameKind::Recipient,
        _ => return None,
    })
}

async fn names(global: &Global, kind: NameKind) -> anyhow::Result<Vec<String>> {
    let config = global.cluster()?;
    let client = || AdminClient::new(config.clone());
    let accounts = async || {
        anyhow::Ok(
            account::fetch_people(&client()?)
                .await?
                .into_iter()
                .flat_map(|row| row.addresses),
        )
    };
    let aliases = async || {
        anyhow::Ok(
            alias::fetch_with_catch_alls(&client()?)
                .await?
                .into_iter()
                .map(|row| row.address),
        )
    };
    Ok(match kind {
        NameKind::Node => config.nodes.iter().map(|node| node.name.to_string()).collect(),
        NameKind::Shelf => config.shelf_names().collect(),
        NameKind::Domain => {
            let rows = client()?.fetch_all(ListDomains { after: None }).await?;
            rows.into_iter().map(|row| row.domain).collect()
        }
        NameKind::Account => accounts().await?.collect(),
        NameKind::Removed => {
            let rows = client()?.fetch_all(ListRemoved { after: None }).await?;
            rows.into_iter().flat_map(|row| row.addresses).collect()
        }
        NameKind::Alias => aliases().await?.collect(),
        NameKind::Recipient => {
            let aliases = aliases().await?.filter(|alias| !alias.starts_with('@'));
            let rows = account::fetch_accounts(&client()?).await?;
            rows.into_iter().flat_map(|row| row.addresses).chain(aliases).collect()
        }
        NameKind::MailingList => {
            let rows = client()?.call_any(&ListLists::default()).await?;
            rows.into_iter().map(|row| row.address).collect()
        }
    })
}
