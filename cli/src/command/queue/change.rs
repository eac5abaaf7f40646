//! `holdfast queue retry` and `queue remove`.

use std::collections::BTreeSet;
use std::process::ExitCode;

use anyhow::ensure;
use clap::{ArgGroup, Subcommand};
use cluster_config::admin::{ChangeQueue, QueueAction, QueueChanged, QueueFilter};

use crate::admin_client::AdminClient;
use crate::command::{Global, note, parts};
use crate::exit::FOUND;
use crate::output;

#[derive(Subcommand)]
pub(super) enum Change {
    /// Try now to deliver mail that waits: all of it, unless some is named
    #[command(
        after_help = "Examples:\n  holdfast queue retry\n  holdfast queue retry --to ann@example.org\n\n\
        Mail that cannot be delivered keeps its schedule. The command then ends with status 3."
    )]
    Retry(Which),
    /// Give up mail that waits; its sender gets a notice, or else the postmaster
    #[command(
        group(ArgGroup::new("named").args(["ids", "to"]).multiple(true).required(true)),
        after_help = "Examples:\n  holdfast queue remove 5c1f0e7a9b3d4c62a8e1f07d2b946c35\n  \
        holdfast queue remove --to ann@example.org\n\n\
        Nothing brings the message back. The notice has its header, and trace shows the removal.\n\
        The postmaster gets the notice if the sender has no account here.\n\
        An attempt that has begun may still deliver the message.\n\
        Mail stays in the queue if its notice cannot be delivered. The command then ends with status 3."
    )]
    Remove(Which),
}

#[derive(clap::Args)]
pub(super) struct Which {
    /// Only the messages with these ids, as holdfast queue shows them
    #[arg(value_name = "ID")]
    ids: Vec<String>,
    /// Only deliveries to this recipient, as holdfast queue shows it
    #[arg(long, value_name = "ADDRESS")]
    to: Option<String>,
}

pub(super) fn run(global: &Global, client: &AdminClient, change: &Change) -> anyhow::Result<ExitCode> {
    let (action, Which { ids, to }) = match change {
        Change::Retry(which) => (QueueAction::Retry, which),
        Change::Remove(which) => (QueueAction::Remove, which),
    };
    let filter = QueueFilter {
        ids: ids.clone(),
        recipient: to.as_ref().map(|to| to.trim_matches(['<', '>']).to_owned()),
    };
    let (all, failed) = global.block_on(ask(client, action, &filter))??;
    ensure!(
        failed.is_some() || all != QueueChanged::default() || filter == QueueFilter::default(),
        "no such mail waits: holdfast queue shows what does, and holdfast trace what became of a message"
    );
    for trouble in &all.troubles {
        note(&output::escaped(trouble));
    }
    global.done(&summary(&all), &all)?;
    Ok(failed.unwrap_or(if all.waiting > 0 {
        FOUND.into()
    } else {
        ExitCode::SUCCESS
    }))
}

/// Asks only the groups that may hold such mail: a group without a majority would fail, although it has nothing to do.
async fn ask(
    client: &AdminClient,
    action: QueueAction,
    filter: &QueueFilter,
) -> anyhow::Result<(QueueChanged, Option<ExitCode>)> {
    let (mut rows, listed_in_part) = super::list(client).await?;
    rows.retain(|row| filter.selects(&row.id, &row.recipient));
    let groups: BTreeSet<u32> = rows.iter().map(|row| row.group).chain(listed_in_part).collect();
    let mut answers = Vec::new();
    for group in groups {
        let filter = filter.clone();
        answers.push(client.anywhere(&ChangeQueue { group, action, filter }).await);
    }
    let mut all = QueueChanged::default();
    let (replies, failed) = parts::replies(answers)?;
    for reply in replies {
        all.delivered += reply.delivered;
        all.removed += reply.removed;
        all.waiting += reply.waiting;
        all.troubles.extend(reply.troubles);
    }
    Ok((all, failed))
}

fn summary(all: &QueueChanged) -> String {
    let counts = [
        (all.delivered, "delivered"),
        (all.removed, "removed with a notice to the sender or the postmaster"),
        (all.waiting, "still waiting: holdfast queue shows for what"),
    ];
    let counts = counts.iter().filter(|(count, _)| *count > 0);
    let parts: Vec<_> = counts.map(|(count, what)| format!("{count} {what}")).collect();
    match parts.is_empty() {
        true => "no waiting mail was found".to_owned(),
        false => parts.join(", "),
    }
}
