//! `holdfast node drain`, `remove` and `refuse`.

use std::process::ExitCode;

use admin_api::{DrainNode, DrainReply, GetInventory, Removal, RemoveNode};
use clap::Args;

use crate::admin_client::AdminClient;
use crate::command::machines::{abandoned_replicas_note, call_other_nodes, update_inventory_after_removal};
use crate::command::{Changed, Global, awaited_repairs, note};
use crate::exit::NEEDS_ATTENTION;
use crate::limits::REPLY_TIMEOUT;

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
    /// Abandon the replicas that the node still holds; redundancy is reduced until they are rebuilt, and a damaged
    /// message that awaits repair may be lost
    #[arg(long)]
    accept_risk: bool,
}

pub(super) fn drain(global: &Global, drain: &Drain) -> anyhow::Result<()> {
    let (client, node_name) = (global.strict_client()?, &drain.node);
    let call = DrainNode {
        node: node_name.clone(),
        drained: !drain.cancel,
        accept_risk: drain.accept_risk,
    };
    let DrainReply { copies } = global.block_on(client.call_any(&call))??;
    let (done, detail) = match copies {
        _ if drain.cancel => ("in use again", "it accepts replicas again".to_owned()),
        0 => (
            "drained",
            format!("it is empty; holdfast node remove {node_name} removes it"),
        ),
        _ => (
            "being drained",
            format!("its replicas move to other nodes, {copies} left; repeat this to see when it is empty"),
        ),
    };
    global.report_done(&format!("{node_name}: {detail}"), &Changed { what: node_name, done })
}

pub(super) fn remove(global: &Global, args: &Remove) -> anyhow::Result<()> {
    let (node_name, done) = (&args.node, "removed");
    let (_, removal) = send_removal(global, args, false)?;
    let text = format!(
        "node {node_name} is removed, and stops when it is notified; take it out of the cluster file and the DNS, and wipe its disks{}",
        abandoned_replicas_note(&removal)
    );
    global.report_done(&text, &Changed { what: node_name, done })
}

pub(super) fn refuse(global: &Global, args: &Remove) -> anyhow::Result<ExitCode> {
    let (node_name, done) = (&args.node, "refused");
    let (client, removal) = send_removal(global, args, true)?;
    let mut status = ExitCode::SUCCESS;
    for (node, answer) in global.block_on(client.call_all(&GetInventory { is_fresh: true }, REPLY_TIMEOUT))? {
        if let Err(error) = answer {
            note(&format!(
                "{} has not confirmed it, and may still accept the key of {node_name}; repeat this when it is healthy. Its error: {error}",
                node.name
            ));
            status = NEEDS_ATTENTION.into();
        }
    }
    let text = format!(
        "node {node_name} is refused; it also had the key for mail clients, mail and password hashes: replace that key{}",
        abandoned_replicas_note(&removal)
    );
    global
        .report_done(&text, &Changed { what: node_name, done })
        .map(|()| status)
}

fn send_removal(global: &Global, args: &Remove, refuse: bool) -> anyhow::Result<(AdminClient, Removal)> {
    let mut client = AdminClient::new(global.cluster()?)?;
    let call = RemoveNode {
        node: args.node.clone(),
        refuse,
        accept_risk: args.accept_risk,
    };
    if args.accept_risk {
        awaited_repairs::warn(global, &client)?;
    }
    let removal = call_other_nodes(global, &client, &args.node, &call)?;
    update_inventory_after_removal(&mut client, &removal.inventory, &format!("node {}", args.node));
    Ok((client, removal))
}
