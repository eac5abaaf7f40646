//! `holdfast account show` and `account list --by-size`: storage usage of accounts.
//!
//! Invariant: an account whose group does not answer is shown with an unknown size, never as empty.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::process::ExitCode;

use admin_api::{
    AccountItems, AccountRow, GetOutboundSettings, GetUsage, ListOutboundSettings, OutboundSettingsRow, UsageRow,
};
use futures::StreamExt;
use serde::Serialize;

use super::{items, outbound};
use crate::admin_client::{AdminClient, CallError};
use crate::command::{Global, note, partial_results};
use crate::exit::NEEDS_ATTENTION;
use crate::limits::{USAGE_CALL_CONCURRENCY, USAGES_PER_CALL};
use crate::output::{self, Cell, Rows, Tone};

/// An account and its usage.
#[derive(Serialize)]
struct AccountUsage {
    #[serde(flatten)]
    row: AccountRow,
    #[serde(flatten)]
    usage: Option<UsageRow>,
}

/// An account with everything that belongs to it. Older nodes do not list the items.
#[derive(Serialize)]
struct AccountView {
    #[serde(flatten)]
    account: AccountUsage,
    #[serde(flatten)]
    items: Option<AccountItems>,
}

pub(super) fn show(global: &Global, client: &AdminClient, address: &str) -> anyhow::Result<ExitCode> {
    let row = super::find(global, client, address)?;
    let usage = fetch_group_usage(client, row.group, vec![row.account]);
    let (usage, items) = global.block_on(futures::future::join(usage, items::fetch(client, address)))?;
    let mut status = ExitCode::SUCCESS;
    let mut report_failure = |error: CallError| {
        note(&error.to_string());
        status = NEEDS_ATTENTION.into();
    };
    let usage = usage.map_err(&mut report_failure).unwrap_or_default();
    let usage = usage.first().map(|(_, usage)| *usage);
    let items = items.map_err(&mut report_failure).unwrap_or_default();
    if let Some(items) = items.as_ref().filter(|items| !items.missing_kinds.is_empty()) {
        status = items::report_missing(&items.missing_kinds);
    }
    if global.json {
        let account = AccountUsage { row, usage };
        return output::json(&AccountView { account, items }).map(|()| status);
    }
    let settings = global.block_on(fetch_outbound_settings(client, &row, address))?;
    print_fields(&row, usage, settings.as_ref())?;
    if let Some(items) = items {
        output::gap()?;
        items::print(&items.items)?;
    }
    Ok(status)
}

/// `None` also if no node answers.
async fn fetch_outbound_settings(client: &AdminClient, row: &AccountRow, address: &str) -> Option<OutboundSettingsRow> {
    let address = address.to_owned();
    if let Some(settings) = client.call_if_known(&GetOutboundSettings { address }).await.ok()? {
        return settings;
    }
    let all = client.call_any(&ListOutboundSettings {}).await.ok()?;
    all.into_iter()
        .find(|settings| row.addresses.contains(&settings.address))
}

fn print_fields(
    row: &AccountRow,
    usage: Option<UsageRow>,
    account_settings: Option<&OutboundSettingsRow>,
) -> anyhow::Result<()> {
    let [used, quota, percent_full, messages] = cells(usage);
    let source = if row.quota_bytes.is_some() { "account" } else { "policy" };
    let deleted = usage.and_then(|usage| usage.deleted_bytes.zip(usage.deleted_messages));
    let optional = [
        deleted.map(|(bytes, _)| ("deleted and kept", output::bytes(bytes).into())),
        deleted.map(|(_, messages)| ("deleted messages", messages.to_string().into())),
        account_settings
            .and_then(outbound::describe_forwarding)
            .map(|text| ("forwarded to", text.into())),
        account_settings
            .and_then(outbound::describe_allowance)
            .map(|text| ("allowance", text.into())),
    ];
    let fields = [
        ("addresses", row.addresses.join(" ").into()),
        ("state", super::state_cell(row)),
        ("used", used),
        ("quota", quota),
        ("quota from", source.into()),
        ("full", percent_full),
        ("messages", messages),
        ("account", row.account.to_string().into()),
        ("group", row.group.to_string().into()),
        ("created (UTC)", output::time(row.created_ms).into()),
    ];
    let fields = fields
        .into_iter()
        .chain(optional.into_iter().flatten())
        .chain(super::settings::fields(row));
    output::rows(&Rows {
        kind: None,
        header: &["FIELD", "VALUE"],
        rows: &fields.map(|(name, value)| vec![name.into(), value]).collect::<Vec<_>>(),
        empty_text: "",
    })?;
    Ok(())
}

pub(super) fn list(global: &Global, client: &AdminClient) -> anyhow::Result<ExitCode> {
    let (accounts, failure_status) = global.block_on(fetch_usage_largest_first(client))??;
    if global.json {
        output::json(&accounts)?;
    } else {
        output::rows(&Rows {
            kind: None,
            header: &[
                "ADDRESS", "USED", "QUOTA", "FULL", "MESSAGES", "STATE", "GROUP", "DELETED",
            ],
            rows: &accounts.into_iter().map(row).collect::<Vec<_>>(),
            empty_text: super::NO_ACCOUNTS,
        })?;
    }
    Ok(failure_status.unwrap_or(ExitCode::SUCCESS))
}

async fn fetch_usage_largest_first(client: &AdminClient) -> anyhow::Result<(Vec<AccountUsage>, Option<ExitCode>)> {
    let rows = super::fetch_accounts(client).await?;
    let mut groups: BTreeMap<u32, Vec<u64>> = BTreeMap::new();
    for row in &rows {
        groups.entry(row.group).or_default().push(row.account);
    }
    let calls = futures::stream::iter(groups).map(|(group, accounts)| fetch_group_usage(client, group, accounts));
    let (replies, failure_status) =
        partial_results::replies(calls.buffer_unordered(USAGE_CALL_CONCURRENCY).collect().await)?;
    let usages: BTreeMap<_, _> = replies.into_iter().flatten().collect();
    let with_usage = |row: AccountRow| AccountUsage {
        usage: usages.get(&row.account).copied(),
        row,
    };
    let mut accounts: Vec<_> = rows.into_iter().map(with_usage).collect();
    accounts.sort_by_key(|account| Reverse(account.usage.map(|usage| usage.used_bytes)));
    Ok((accounts, failure_status))
}

async fn fetch_group_usage(
    client: &AdminClient,
    group: u32,
    accounts: Vec<u64>,
) -> Result<Vec<(u64, UsageRow)>, CallError> {
    let mut usages = Vec::new();
    for accounts in accounts.chunks(USAGES_PER_CALL).map(<[u64]>::to_vec) {
        usages.extend(client.call_any(&GetUsage { group, accounts }).await?);
    }
    Ok(usages)
}

fn row(AccountUsage { row, usage }: AccountUsage) -> Vec<Cell> {
    let address = row.addresses.into_iter().next().unwrap_or_default().into();
    let [used, quota, percent_full, messages] = cells(usage);
    let (state, group) = (row.state.into(), row.group.to_string().into());
    let deleted = usage.and_then(|usage| usage.deleted_bytes);
    let deleted = deleted.map_or("-".to_owned(), output::bytes).into();
    vec![address, used, quota, percent_full, messages, state, group, deleted]
}

/// Returns the cells for bytes used, quota, percentage of the quota, and message count.
fn cells(usage: Option<UsageRow>) -> [Cell; 4] {
    let Some(usage) = usage else {
        return ["unknown"; 4].map(|text| Tone::Warning.cell(text));
    };
    let percent = |limit| usage.used_bytes.saturating_mul(100).checked_div(limit);
    let percent_full = match usage.limit_bytes.and_then(percent) {
        None => "-".into(),
        Some(percent @ 100..) => Tone::Bad.cell(format!("{percent}%")),
        Some(percent) => format!("{percent}%").into(),
    };
    [
        output::bytes(usage.used_bytes).into(),
        usage.limit_bytes.map_or("none".to_owned(), output::bytes).into(),
        percent_full,
        usage.messages.to_string().into(),
    ]
}
