//! `holdfast queue`: mail that was taken for people whose groups are out of reach, or whose mailboxes are full.

mod change;

use std::process::ExitCode;

use cluster_config::admin::{ListQueue, QueueRow};

use super::{Global, check, note};
use crate::admin_client::AdminClient;
use crate::output::{self, Cell, Rows};

/// Show the mail that waits because a mailbox is full, or the group that has it is out of reach; retry or remove it
#[derive(clap::Args)]
#[command(after_help = "Examples:\n  holdfast queue\n  holdfast queue --json\n  holdfast queue retry")]
pub(super) struct Queue {
    #[command(subcommand)]
    change: Option<change::Change>,
}

pub(super) fn run(global: &Global, queue: &Queue) -> anyhow::Result<ExitCode> {
    let client = AdminClient::new(global.cluster()?)?;
    if let Some(change) = &queue.change {
        return change::run(global, &client, change);
    }
    let (rows, not_all) = global.block_on(list(&client))??;
    if global.json {
        output::json(&rows)?;
    } else {
        output::rows(&Rows {
            kind: None,
            header: &[
                "QUEUED (UTC)",
                "ID",
                "FROM",
                "TO",
                "IN GROUP",
                "FOR GROUP",
                "WAITS FOR",
                "ATTEMPTS",
                "NEXT (UTC)",
            ],
            rows: &rows.iter().map(row).collect::<Vec<_>>(),
            none: "nothing waits",
        })?;
    }
    for group in not_all {
        note(&format!("more waits in group {group}"));
    }
    Ok(ExitCode::SUCCESS)
}

/// What waits, and the groups in which more does than they list.
async fn list(client: &AdminClient) -> anyhow::Result<(Vec<QueueRow>, Vec<u32>)> {
    let (mut rows, mut not_all) = (Vec::new(), Vec::new());
    for group in check::mail_groups(client).await? {
        let page = client.anywhere(&ListQueue { group }).await?;
        rows.extend(page.rows);
        if page.more {
            not_all.push(group);
        }
    }
    rows.sort_by_key(|row| row.queued_ms);
    Ok((rows, not_all))
}

fn row(of: &QueueRow) -> Vec<Cell> {
    let fields = [
        output::time(of.queued_ms),
        of.id.clone(),
        format!("<{}>", of.sender),
        format!("<{}>", of.recipient),
        of.group.to_string(),
        of.target.to_string(),
        if of.is_full { "room" } else { "the group" }.to_owned(),
        of.attempts.to_string(),
        output::time(of.next_ms),
    ];
    fields.map(Cell::from).into()
}
