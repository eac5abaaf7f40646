//! `holdfast account forward` and `account allowance`: forwarding and outbound rate limits.

use std::process::ExitCode;

use admin_api::{AccountItem, Allowance, ListOutboundSettings, OutboundSettingsRow, SetAllowance, SetForwarding};
use anyhow::{Context, ensure};
use clap::Args;

use super::{call_for_account, items, report_change};
use crate::admin_client::AdminClient;
use crate::command::Global;
use crate::output::{self, Cell, Rows};

/// Forward the mail of an account to local or external addresses; without targets, show the forwarding
///
/// With only an address, it shows the forwarding that administrators have set, the one from the account page, and the Sieve
/// scripts in use, which may redirect mail. It then exits with status 3 if some of that cannot be read. Without an address, it
/// lists the forwarding that administrators have set for all accounts.
#[derive(Args)]
#[command(
    after_help = "Examples:\n  holdfast account forward ann@example.org ann@example.net\n  \
    holdfast account forward ann@example.org bob@example.org --no-copy\n  \
    holdfast account forward ann@example.org --stop\n  holdfast account forward ann@example.org\n  holdfast account forward\n\n\
    The targets replace those that the account had. A disabled account forwards nothing."
)]
pub(in crate::command) struct Forward {
    /// An address of the account
    address: Option<String>,
    /// The addresses to forward to
    targets: Vec<String>,
    /// Do not keep the mail in the account
    #[arg(long, requires = "targets")]
    no_copy: bool,
    /// End the forwarding
    #[arg(long, requires = "address", conflicts_with = "targets")]
    stop: bool,
}

/// Set an account's rate limit for external recipients; without arguments, list the overrides
#[derive(Args)]
#[command(
    after_help = "Examples:\n  holdfast account allowance news@example.org 20000 50000\n  \
    holdfast account allowance news@example.org --default\n  holdfast account allowance\n\n\
    Mail over the limit is held. Mail that is already held waits for holdfast queue release.\n\
    An account with a limit of its own is never suspected of being stolen: see holdfast account trust."
)]
pub(in crate::command) struct AllowanceArgs {
    /// An address of the account
    address: Option<String>,
    /// Recipients per hour; 0 puts all the account's mail to external domains on hold in the queue
    #[arg(requires = "per_day")]
    per_hour: Option<u32>,
    /// Recipients per day
    per_day: Option<u32>,
    /// Go back to recipients_per_hour and recipients_per_day of the cluster file
    #[arg(long, requires = "address", conflicts_with = "per_hour")]
    default: bool,
}

pub(super) fn forward(global: &Global, client: &AdminClient, command: &Forward) -> anyhow::Result<ExitCode> {
    let Some(address) = &command.address else {
        let header = &["ACCOUNT", "FORWARDED TO"];
        list(
            global,
            client,
            header,
            describe_forwarding,
            "no account forwards its mail",
        )?;
        return Ok(ExitCode::SUCCESS);
    };
    if !command.stop && command.targets.is_empty() {
        return show_forwarding(global, client, address);
    }
    let call = SetForwarding {
        address: address.clone(),
        targets: command.targets.clone(),
        keeps_copy: !command.no_copy,
    };
    global.block_on(client.call_any(&call))??;
    if command.stop {
        report_change(global, address, "forwarding ended", "forwards nothing")?
    } else {
        let text = format!(
            "forwards its mail to {}",
            format_targets(&call.targets, call.keeps_copy)
        );
        report_change(global, address, "forwarding set", &text)?;
    }
    Ok(ExitCode::SUCCESS)
}

fn show_forwarding(global: &Global, client: &AdminClient, address: &str) -> anyhow::Result<ExitCode> {
    let found = global.block_on(items::fetch(client, address))??;
    let mut found = found.context("the nodes need an upgrade to show this; give the forwarding targets, or --stop")?;
    let can_forward = |kind: &str| matches!(kind, "admin_forwarding" | "own_forwarding" | "script");
    let is_unused = |item: &AccountItem| item.kind == "script" && item.detail.starts_with("not active");
    found.kinds.retain(|kind| can_forward(kind));
    found.items.retain(|item| can_forward(&item.kind) && !is_unused(item));
    found.missing_kinds.retain(|missing| can_forward(&missing.kind));
    if global.json {
        output::json(&found)?;
    } else if !found.items.is_empty() {
        items::print(&found.items)?;
    } else if found.missing_kinds.is_empty() && output::is_terminal() {
        output::line(&output::escaped(&format!("{address} forwards nothing")))?;
    }
    Ok(items::report_missing(&found.missing_kinds))
}

pub(super) fn set_allowance(global: &Global, client: &AdminClient, command: &AllowanceArgs) -> anyhow::Result<()> {
    let Some(address) = &command.address else {
        let header = &["ACCOUNT", "ALLOWANCE"];
        return list(
            global,
            client,
            header,
            describe_allowance,
            "no account has an allowance of its own",
        );
    };
    let limits = command.per_hour.zip(command.per_day);
    let allowance = limits.map(|(per_hour, per_day)| Allowance { per_hour, per_day });
    ensure!(
        command.default || allowance.is_some(),
        "give the recipients per hour and per day, or --default"
    );
    allowance.map_or(Ok(()), Allowance::check).map_err(anyhow::Error::msg)?;
    let call = SetAllowance {
        address: address.clone(),
        allowance,
    };
    call_for_account(global, client, &call)?;
    let text = match allowance {
        Some(allowance) => format!("may write to {}", format_allowance(allowance)),
        None => "has the default allowance from the cluster file".to_owned(),
    };
    report_change(global, address, "allowance set", &text)
}

/// Describes the forwarding targets of an account, if its mail is forwarded.
pub(super) fn describe_forwarding(row: &OutboundSettingsRow) -> Option<String> {
    (!row.forwarded_to.is_empty()).then(|| format_targets(&row.forwarded_to, row.keeps_copy))
}

/// Describes the account's rate limit override, if it has one.
pub(super) fn describe_allowance(row: &OutboundSettingsRow) -> Option<String> {
    row.allowance.map(format_allowance)
}

fn format_targets(targets: &[String], keeps_copy: bool) -> String {
    let copy = if keeps_copy { "keeps a copy" } else { "keeps no copy" };
    format!("{}, and {copy}", targets.join(" "))
}

fn format_allowance(Allowance { per_hour, per_day }: Allowance) -> String {
    format!("{per_hour} recipients at other sites in an hour, and {per_day} in a day")
}

/// Lists the accounts for which `describe` returns a text.
fn list(
    global: &Global,
    client: &AdminClient,
    header: &[&str],
    describe: fn(&OutboundSettingsRow) -> Option<String>,
    empty_message: &str,
) -> anyhow::Result<()> {
    let mut settings = global.block_on(client.call_any(&ListOutboundSettings {}))??;
    settings.retain(|row| describe(row).is_some());
    if global.json {
        return output::json(&settings);
    }
    let row = |row: &OutboundSettingsRow| -> Vec<Cell> {
        vec![row.address.clone().into(), describe(row).unwrap_or_default().into()]
    };
    Ok(output::rows(&Rows {
        kind: None,
        header,
        rows: &settings.iter().map(row).collect::<Vec<_>>(),
        empty_text: empty_message,
    })?)
}
