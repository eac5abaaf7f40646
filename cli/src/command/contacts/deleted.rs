//! `holdfast contacts deleted`, `undelete` and `forget`: the retained deleted cards of an account.

use std::process::ExitCode;

use admin_api::{
    Call, DeletedCardFilter, DeletedCardSummary, DeletedCardsOutcome, ForgetCards, ListDeletedCards, UndeleteCards,
};
use anyhow::ensure;
use clap::builder::RangedU64ValueParser;
use clap::{ArgGroup, Args};
use cluster_config::limits::DELETED_ROWS_MAX;
use serde_json::json;

use crate::admin_client::{AdminClient, CallError};
use crate::command::mailbox::deleted::{counted, non_empty_text};
use crate::command::{Global, backup, moment, note};
use crate::exit::NEEDS_ATTENTION;
use crate::limits::DELETED_ROWS_DEFAULT;
use crate::output::{self, Cell, Rows};
use crate::prompt;

#[derive(Args)]
struct FilterArgs {
    /// An address of the account
    address: String,
    /// Only cards deleted since this time: 2h, 7d, yesterday, or '2026-03-01 14:30'; in UTC, unless a zone such as Europe/Berlin follows
    #[arg(long, value_name = "TIME", value_parser = moment::parse)]
    since: Option<u64>,
    /// Only cards deleted before this time
    #[arg(long, value_name = "TIME", value_parser = moment::parse)]
    before: Option<u64>,
    /// Only cards with this text in their name or in an address, ignoring case
    #[arg(long, value_name = "TEXT", value_parser = non_empty_text)]
    name: Option<String>,
}

const FILTER_ARG_IDS: [&str; 3] = ["since", "before", "name"];

/// Requires a filter or `--all`, so that a change never affects all cards by default.
fn filter_required_group() -> ArgGroup {
    ArgGroup::new("named")
        .args(FILTER_ARG_IDS)
        .arg("all")
        .multiple(true)
        .required(true)
}

/// Show the deleted cards that undelete would restore
#[derive(Args)]
#[command(
    after_help = "Examples:\n  holdfast contacts deleted ann@example.org --since yesterday\n\n\
    holdfast policy show says for how long deleted cards are kept: as long as deleted mail."
)]
pub(in crate::command) struct Deleted {
    #[command(flatten)]
    which: FilterArgs,
    /// How many of the latest cards to show
    #[arg(long, value_name = "NUMBER", default_value_t = DELETED_ROWS_DEFAULT,
          value_parser = RangedU64ValueParser::<usize>::new().range(0..=DELETED_ROWS_MAX as u64))]
    limit: usize,
}

/// Restore deleted cards, and their address books
#[derive(Args)]
#[command(
    group(filter_required_group()),
    after_help = "Examples:\n  holdfast contacts undelete ann@example.org --since 2h\n  \
    holdfast contacts undelete ann@example.org --name noether\n\n\
    A card that the account still has is skipped, so repeating the command creates no duplicates.\n\n\
    Exit status: 0 done; 1 nothing matches; 3 done in part; 5 the outcome is unknown"
)]
pub(in crate::command) struct Undelete {
    #[command(flatten)]
    which: FilterArgs,
    /// All deleted cards of the account
    #[arg(long, conflicts_with_all = FILTER_ARG_IDS)]
    all: bool,
}

/// Permanently drop deleted cards before they expire
///
/// The checksums by which an import leaves them out stay until the account is erased. No restore of an account brings those back.
#[derive(Args)]
#[command(
    group(filter_required_group()),
    after_help = "Examples:\n  holdfast contacts forget ann@example.org --name noether\n  \
    holdfast contacts forget ann@example.org --all\n\n\
    Exit status: 0 done; 1 nothing matches; 3 done in part; 5 the outcome is unknown"
)]
pub(in crate::command) struct Forget {
    #[command(flatten)]
    which: FilterArgs,
    /// All deleted cards of the account
    #[arg(long, conflicts_with_all = FILTER_ARG_IDS)]
    all: bool,
    /// Do not ask for confirmation; implied without a terminal
    #[arg(long)]
    yes: bool,
}

impl FilterArgs {
    fn parse(&self) -> anyhow::Result<(String, DeletedCardFilter)> {
        moment::check_period(self.since, self.before)?;
        let filter = DeletedCardFilter {
            since_ms: self.since,
            before_ms: self.before,
            name: self.name.clone(),
        };
        Ok((self.address.clone(), filter))
    }
}

pub(super) fn list(global: &Global, client: &AdminClient, arguments: &Deleted) -> anyhow::Result<()> {
    let ((account, filter), limit) = (arguments.which.parse()?, arguments.limit);
    let report = global.block_on(client.call_any(&ListDeletedCards { account, filter, limit }))??;
    if global.json {
        return output::json(&report);
    }
    let names_people = report.latest.iter().any(|card| card.deleted_by.is_some());
    let header = ["DELETED (UTC)", "BOOK", "NAME", "ADDRESSES", "DELETED BY"];
    let header = &header[..header.len() - usize::from(!names_people)];
    let cells = |card: &DeletedCardSummary| {
        let time = output::time(card.deleted_ms);
        let person = card.deleted_by.clone().unwrap_or_else(|| "the owner".to_owned());
        let fields = [&time, &card.book, &card.name, &card.addresses, &person];
        Vec::from_iter(fields.into_iter().take(header.len()).map(Cell::from))
    };
    output::rows(&Rows {
        kind: None,
        header,
        rows: &Vec::from_iter(report.latest.iter().map(cells)),
        empty_text: &match report.undelete_days {
            _ if report.cards > 0 => String::new(),
            0 => "no deleted cards are kept: holdfast policy set --undelete-days 30 keeps them from now on".to_owned(),
            days => format!("no deleted card of the last {days} days matches"),
        },
    })?;
    if report.cards > report.latest.len() {
        note(&format!(
            "these are the latest {} of {} cards: --limit shows more",
            report.latest.len(),
            report.cards
        ));
    }
    Ok(())
}

pub(super) fn undelete(global: &Global, client: &AdminClient, arguments: &Undelete) -> anyhow::Result<ExitCode> {
    let (account, filter) = arguments.which.parse()?;
    let call = UndeleteCards { account, filter };
    let outcome = global.block_on(call_until_done(client, &call))??;
    let text = format!("{} has {} back", call.account, counted(outcome.cards, "card"));
    report(global, &call.account, "undeleted", &text, outcome)
}

pub(super) fn forget(global: &Global, client: &AdminClient, arguments: &Forget) -> anyhow::Result<ExitCode> {
    let (account, filter) = arguments.which.parse()?;
    if !arguments.yes {
        let scope = if arguments.all { "all" } else { "these" };
        prompt::confirm(&format!(
            "Drop {scope} deleted cards of {account}? This cannot be undone."
        ))?;
    }
    let call = ForgetCards { account, filter };
    let outcome = global.block_on(call_until_done(client, &call))??;
    if outcome.cards > 0 {
        backup::warn_backup_retains(global, client, "these cards");
    }
    let text = format!(
        "permanently dropped {} of {}",
        counted(outcome.cards, "deleted card"),
        call.account
    );
    report(global, &call.account, "forgotten", &text, outcome)
}

/// Repeats a call while it makes progress, and sums the replies.
async fn call_until_done<C: Call<Reply = DeletedCardsOutcome>>(
    client: &AdminClient,
    call: &C,
) -> Result<DeletedCardsOutcome, CallError> {
    let mut total = client.call_any(call).await?;
    let mut last = total;
    while last.cards > 0 && last.left > 0 {
        last = match client.call_any(call).await {
            Err(error) if !error.is_uncertain() => {
                note(&error.to_string());
                break;
            }
            reply => reply?,
        };
        (total.cards, total.left) = (total.cards + last.cards, last.left);
    }
    Ok(total)
}

fn report(
    global: &Global,
    address: &str,
    done: &str,
    text: &str,
    outcome: DeletedCardsOutcome,
) -> anyhow::Result<ExitCode> {
    let DeletedCardsOutcome { cards, left } = outcome;
    ensure!(
        cards + left > 0,
        "no deleted card matches, and nothing changed: holdfast contacts deleted {address} shows what is kept"
    );
    global.report_done(
        text,
        &json!({ "what": address, "done": done, "cards": cards, "left": left }),
    )?;
    if left == 0 {
        return Ok(ExitCode::SUCCESS);
    }
    note(&format!(
        "cards that are left: {left}. Repeat the command; if they stay, the account has no room for more cards"
    ));
    Ok(NEEDS_ATTENTION.into())
}
