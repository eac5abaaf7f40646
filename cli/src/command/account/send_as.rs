//! `holdfast account send-as`: manages send-as rights, and lists accounts that sent without one.

use admin_api::{ListForeignFrom, ListSendAs, SetSendAs};
use clap::{Args, Subcommand};

use super::report_change;
use crate::admin_client::AdminClient;
use crate::command::Global;
use crate::output::{self, Rows};

/// Let an account send as other addresses, and see who lacks such a right
///
/// An account needs no right for its own addresses, or for aliases whose only target is that account.
#[derive(Subcommand)]
#[command(
    after_help = "Examples:\n  holdfast account send-as add ann@example.org info@example.org\n  \
    holdfast account send-as missing"
)]
pub(in crate::command) enum SendAs {
    /// Let an account send as an address, or as anybody in a domain
    #[command(after_help = "Example:\n  holdfast account send-as add tickets@example.org @example.org")]
    Add(Right),
    /// Remove a send-as right
    #[command(after_help = "Example:\n  holdfast account send-as remove ann@example.org info@example.org")]
    Remove(Right),
    /// List all rights
    #[command(after_help = "Example:\n  holdfast account send-as list")]
    List,
    /// List accounts that used a From address without a right; policy set --foreign-from refuse rejects such mail
    #[command(after_help = "Example:\n  holdfast account send-as missing\n\n\
        It shows up to 20 addresses for each account. Client and time are updated once a day.")]
    Missing,
}

#[derive(Args)]
pub(in crate::command) struct Right {
    /// An address of the account
    account: String,
    /// The address that the account sends as, or @DOMAIN
    from: String,
}

pub(super) fn run(global: &Global, client: &AdminClient, command: &SendAs) -> anyhow::Result<()> {
    let (Right { account, from }, allowed) = match command {
        SendAs::Add(right) => (right, true),
        SendAs::Remove(right) => (right, false),
        SendAs::List => return list(global, client),
        SendAs::Missing => return list_missing_rights(global, client),
    };
    let call = SetSendAs {
        account: account.clone(),
        from: from.clone(),
        allowed,
    };
    global.block_on(client.call_any(&call))??;
    if allowed {
        report_change(global, account, "right added", &format!("may send as {from}"))
    } else {
        report_change(
            global,
            account,
            "right removed",
            &format!("has lost the right to send as {from}"),
        )
    }
}

fn list(global: &Global, client: &AdminClient) -> anyhow::Result<()> {
    let rights = global.block_on(client.call_any(&ListSendAs {}))??;
    if global.json {
        return output::json(&rights);
    }
    let rows = rights.into_iter().map(|row| vec![row.address.into(), row.from.into()]);
    Ok(output::rows(&Rows {
        kind: None,
        header: &["ACCOUNT", "MAY SEND AS"],
        rows: &rows.collect::<Vec<_>>(),
        empty_text: "no account has a send-as right",
    })?)
}

fn list_missing_rights(global: &Global, client: &AdminClient) -> anyhow::Result<()> {
    let violations = global.block_on(client.call_any(&ListForeignFrom {}))??;
    if global.json {
        return output::json(&violations);
    }
    let rows = violations.into_iter().map(|row| {
        vec![
            row.address.into(),
            row.from.into(),
            row.peer.into(),
            output::time(row.seen_ms).into(),
        ]
    });
    Ok(output::rows(&Rows {
        kind: None,
        header: &["ACCOUNT", "FROM", "CLIENT", "SEEN (UTC)"],
        rows: &rows.collect::<Vec<_>>(),
        empty_text: "no account has used a From address without a right",
    })?)
}
