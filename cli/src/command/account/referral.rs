//! `holdfast account referral`: tells senders the new address of somebody who has left.

use admin_api::{ListMoved, MovedRow, SetMoved};
use anyhow::ensure;

use super::report_change;
use crate::admin_client::AdminClient;
use crate::command::Global;
use crate::output::{self, Rows};

/// Tell senders the new address of somebody who has left; without arguments, list all such addresses
///
/// Mail to the old address is refused with the new one in the reply, once its account is disabled or removed. That ends when the
/// old address is given to another account or alias. To pass the mail on instead, use account forward or alias add.
#[derive(clap::Args)]
#[command(
    after_help = "Examples:\n  holdfast account referral ann@example.org ann@example.net\n  \
    holdfast account referral ann@example.org --stop"
)]
pub(in crate::command) struct Referral {
    /// The old address
    address: Option<String>,
    /// The new address
    new_address: Option<String>,
    /// Stop telling senders the new address
    #[arg(long, requires = "address", conflicts_with = "new_address")]
    stop: bool,
}

pub(super) fn run(global: &Global, client: &AdminClient, command: &Referral) -> anyhow::Result<()> {
    let Some(address) = &command.address else {
        return list(global, client);
    };
    ensure!(
        command.stop || command.new_address.is_some(),
        "give the new address of {address}, or end the reply with --stop"
    );
    let call = SetMoved {
        address: address.clone(),
        moved_to: command.new_address.clone(),
    };
    global.block_on(client.call_any(&call))??;
    let Some(new_address) = &call.moved_to else {
        return report_change(
            global,
            address,
            "moved cleared",
            "no longer refers senders to a new address",
        );
    };
    let text = match super::find(global, client, address) {
        Ok(account) if account.state == "active" => {
            format!("still takes mail; senders are told {new_address} once you disable or remove the account")
        }
        _ => format!("has moved to {new_address}"),
    };
    report_change(global, address, "moved", &text)
}

fn list(global: &Global, client: &AdminClient) -> anyhow::Result<()> {
    let all = global.block_on(client.fetch_all(ListMoved { after: None }))??;
    if global.json {
        return output::json(&all);
    }
    let row = |row: MovedRow| vec![row.address.into(), row.moved_to.into()];
    Ok(output::rows(&Rows {
        kind: None,
        header: &["ADDRESS", "MOVED TO"],
        rows: &all.into_iter().map(row).collect::<Vec<_>>(),
        empty_text: "no address has moved",
    })?)
}
