//! `holdfast node add` and `replace`. The new node's files are written before the node is registered with the cluster, so a
//! repeated command finds the same id.

use std::path::{Path, PathBuf};

use admin_api::{AddNode, CheckNewNode, GetInventory};
use anyhow::{Context, ensure};
use clap::Args;
use cluster_config::{ClusterConfig, NodeConfig};
use serde::Serialize;

use crate::admin_client::AdminClient;
use crate::bootstrap::JoiningNode;
use crate::command::Global;
use crate::command::ca::{AuthorityData, unknown_node_message};
use crate::command::machines::{call_other_nodes, update_inventory};

#[derive(Args)]
pub(in crate::command) struct Add {
    /// The node's name in the cluster file
    #[arg(value_name = "NODE")]
    node: String,
    /// The node is on this machine: write its files into its state directory
    #[arg(long)]
    here: bool,
    /// Where to write the files to copy to the node's machine [default: bundles/NODE, beside the cluster file]
    #[arg(long, value_name = "DIR", conflicts_with = "here")]
    out: Option<PathBuf>,
}

#[derive(Args)]
pub(in crate::command) struct Replace {
    #[command(flatten)]
    new: Add,
    /// Replace the node even though it is running; redundancy is reduced until its replicas are rebuilt, and a damaged
    /// message that awaits repair may be lost
    #[arg(long)]
    accept_risk: bool,
}

/// The JSON result.
#[derive(Serialize)]
struct Joined<'a> {
    node: &'a str,
    id: String,
    /// The location of the node's files; absent if they were moved away earlier.
    state_dir: Option<String>,
    /// Human-readable next steps.
    next: String,
}

pub(super) fn add(global: &Global, args: &Add) -> anyhow::Result<()> {
    join(global, args, false, false)
}

pub(super) fn replace(global: &Global, replace: &Replace) -> anyhow::Result<()> {
    join(global, &replace.new, true, replace.accept_risk)
}

fn join(global: &Global, args: &Add, replace: bool, accept_risk: bool) -> anyhow::Result<()> {
    let (config, name) = (global.cluster()?, args.node.as_str());
    let node = config.node(name).with_context(|| {
        format!(
            "{}; write a [[node]] table for it first",
            unknown_node_message(&config, name)
        )
    })?;
    let dir = match &args.out {
        Some(out) => std::path::absolute(out)?,
        None if args.here => node.state_dir.clone(),
        None => config.file.with_file_name("bundles").join(name),
    };
    let mut client = AdminClient::new(config.clone())?;
    let inventory = call_other_nodes(global, &client, name, &GetInventory { is_fresh: true })?;
    let existing_id = inventory.node(name).map(|entry| entry.id);
    ensure!(
        !replace || existing_id.is_some() || inventory.removed_node(name).is_some(),
        "the cluster has no node {name} to replace: holdfast node add {name} adds it"
    );
    let joining = JoiningNode { node, dir: &dir };
    let prepared = joining
        .prepared_entry(&inventory)
        .filter(|entry| Some(entry.id) != existing_id || !joining.was_used());
    if let Some(id) = existing_id.filter(|_| !replace && prepared.is_none()) {
        let instructions = format!(
            "for a new machine of that name, or if its files were lost before it ran, use holdfast node replace {name}"
        );
        let text = format!("node {name} is in the cluster already\n{instructions}");
        return global.report_done(
            &text,
            &Joined {
                node: name,
                id: id.to_string(),
                state_dir: None,
                next: instructions,
            },
        );
    }
    let call = AddNode {
        node: prepared.clone().map_or_else(|| joining.new_entry(), Ok)?,
        replace,
        accept_risk,
    };
    ensure!(
        call.node.differences(node).is_empty(),
        "{} was created when the cluster file described {name} differently: delete it, and repeat this",
        dir.display()
    );
    // Check before prompting for the recovery key, or reporting that existing files are ready.
    call_other_nodes(global, &client, name, &CheckNewNode(call.clone()))?;
    if prepared.is_none() {
        let ca_data = AuthorityData::find(global, &config, None)?;
        joining.write(&call.node, &config, (&ca_data.plan, &inventory), &ca_data.authority()?)?;
    }
    if accept_risk {
        crate::command::awaited_repairs::warn(global, &client)?;
    }
    let registration = call_other_nodes(global, &client, name, &call);
    update_inventory(
        &mut client,
        &registration.with_context(|| {
            format!(
                "{} is ready, and repeating the command resumes from there",
                dir.display()
            )
        })?,
    );
    let outcome = match existing_id {
        Some(id) if id == call.node.id && !replace => "was already registered with these files",
        Some(id) if id == call.node.id => {
            "was already registered with these files; to replace that node, delete them first"
        }
        Some(_) => "is replaced: the old machine is locked out, and its replicas are rebuilt",
        None => "is added",
    };
    let instructions = next_steps(&config, node, &dir);
    let text = format!("node {name} {outcome}\n{instructions}");
    global.report_done(
        &text,
        &Joined {
            node: name,
            id: call.node.id.to_string(),
            state_dir: Some(dir.display().to_string()),
            next: instructions,
        },
    )
}

fn next_steps(config: &ClusterConfig, node: &NodeConfig, dir: &Path) -> String {
    let (name, file, from, to) = (
        &node.name,
        config.file.display(),
        dir.display(),
        node.state_dir.display(),
    );
    let copy_steps = if dir == node.state_dir {
        String::new()
    } else {
        format!("copy {from} to the machine of {name}, as {to}, and delete it here\ncopy {file} there, too\n")
    };
    let run = format!("    holdfast-node --config {file} --node {name}");
    format!(
        "{copy_steps}give {to} and its shelves to the user that runs the node\n\
         next, as that user, make its shelves, once, and then run the node:\n{run} --init-shelves\n{run}"
    )
}
