//! `holdfast account move --superseded`: lists the copies of accounts that groups keep but do not serve.

use std::process::ExitCode;

use admin_api::{ListSupersededCopies, SupersededCopyRow};

use crate::admin_client::AdminClient;
use crate::command::check::mail_groups;
use crate::command::{Global, note};
use crate::output::{self, Cell, Rows};

pub(super) fn run(global: &Global, client: &AdminClient) -> anyhow::Result<ExitCode> {
    let copies = global.block_on(fetch_from_all_groups(client))??;
    if global.json {
        output::json(&copies)?;
        return Ok(ExitCode::SUCCESS);
    }
    output::rows(&Rows {
        kind: None,
        header: &["ADDRESS", "KEPT IN GROUP"],
        rows: &Vec::from_iter(copies.iter().map(cells)),
        empty_text: "no group keeps a superseded copy",
    })?;
    if !copies.is_empty() && !global.quiet {
        note("holdfast export ADDRESS DIRECTORY --superseded-in GROUP saves the mail of a copy");
    }
    Ok(ExitCode::SUCCESS)
}

async fn fetch_from_all_groups(client: &AdminClient) -> anyhow::Result<Vec<SupersededCopyRow>> {
    let mut copies = Vec::new();
    for group in mail_groups(client).await? {
        copies.extend(client.call_any(&ListSupersededCopies { group }).await?);
    }
    copies.sort_by(|one, other| one.address.cmp(&other.address));
    Ok(copies)
}

fn cells(row: &SupersededCopyRow) -> Vec<Cell> {
    let name = (row.address.clone()).unwrap_or_else(|| format!("removed account {}", row.account));
    vec![name.into(), row.group.to_string().into()]
}
