//! `holdfast node drain`, `remove` and `refuse`.

use std::process::ExitCode;

use clap::Args;
use cluster_config::admin::{DrainNode, DrainReply, GetInventory, Removal, RemoveNode};

use crate::admin_client::AdminClient;
use crate::command::machines::{abandoned_replicas_note, call_other_nodes, update_inventory};
use crate::command::{Changed, Global, note};
use crate::exit::NEEDS_ATTENTION;
use crate::limits::ANSWER_WITHIN;

#[derive(Args)]
pub(in crate::command) struct Drain {
    /// The name of the node
    #[arg(value_name = "NODE")]
    node: String,
    /// Cancel the drain, and let all the node's shelves accept replicas again
    #[arg(long)]
    cancel: bool,
    /// Drain the node even if that reduces the cluster's fault tolerance
    #[arg(long, conflicts_with = "cancel")]
    accept_risk: bool,
}

#[derive(Args)]
pub(in crate::command) struct Remove {
    /// The name of the node
    #[arg(value_name = "NODE")]
    node: String,
    /// Abandon the replicas that the node still holds; redundancy is reduced until they are rebuilt
    #[arg(long)]
    accept_risk: bool,
}

pub(super) fn drain(global: &Global, drain: &Drain) -> anyhow::Result<()> {
    let (client, what) = (AdminClient::new(global.cluster()?)?, &drain.node);
    let call = DrainNode {
        node: what.clone(),
        drained: !drain.cancel,
        accept_risk: drain.accept_risk,
    };
    let DrainReply { copies } = global.block_on(client.call_any(&call))??;
    let (done, detail) = match copies {
        _ if drain.cancel => ("in use again", "it accepts replicas again".to_owned()),
        0 => (
            "drained",
            format!("it is empty; holdfast node remove {what} removes it"),
        ),
        _ => (
            "being drained",
            format!("its replicas move to other nodes, {copies} left; repeat this to see when it is empty"),
        ),
    };
    global.report_done(&format!("{what}: {detail}"), &Changed { what, done })
}

pub(super) fn remove(global: &Global, old: &Remove) -> anyhow::Result<()> {
    let (what, done) = (&old.node, "removed");
    let (_, removal) = send_removal(global, old, false)?;
    let text = format!(
        "node {what} is removed, and stops when it is notified; take it out of DNS, and wipe its disks{}",
        abandoned_replicas_note(&removal)
    );
    global.report_done(&text, &Changed { what, done })
}

pub(super) fn refuse(global: &Global, old: &Remove) -> anyhow::Result<ExitCode> {
    let (what, done) = (&old.node, "refused");
    let (client, removal) = send_removal(global, old, true)?;
    let mut status = ExitCode::SUCCESS;
    for (node, answer) in global.block_on(client.call_all(&GetInventory { is_fresh: true }, ANSWER_WITHIN))? {
        if let Err(error) = answer {
            note(&format!(
                "{} has not confirmed it, and may still accept the key of {what}; repeat this when it is healthy. Its error: {error}",
                node.name
            ));
            status = NEEDS_ATTENTION.into();
        }
    }
    let text = format!(
        "node {what} is refused; it also had the key for mail clients, mail and password hashes: replace that key{}",
        abandoned_replicas_note(&removal)
    );
    global.report_done(&text, &Changed { what, done }).map(|()| status)
}

fn send_removal(global: &Global, old: &Remove, refuse: bool) -> anyhow::Result<(AdminClient, Removal)> {
    let mut client = AdminClient::new(global.cluster()?)?;
    let call = RemoveNode {
        node: old.node.clone(),
        refuse,
        accept_risk: old.accept_risk,
    };
    let removal = call_other_nodes(global, &client, &old.node, &call)?;
    update_inventory(&mut client, &removal.inventory);
    Ok((client, removal))
}
