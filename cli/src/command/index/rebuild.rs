//! `holdfast index rebuild`: makes nodes index an account, or all accounts, again.

use std::process::ExitCode;

use admin_api::RebuildIndex;
use futures::future::join_all;
use serde::Serialize;

use crate::admin_client::AdminClient;
use crate::command::machines::find_node;
use crate::command::{Changed, Global, account, partial_results};
use crate::output;

/// Build the search index of an account, or of all accounts, again
///
/// Nodes rebuild missing and damaged files automatically, so this is rarely needed. The command only queues the work. Until it is
/// done, searches are slower, but find the same messages.
#[derive(clap::Args)]
#[command(
    after_help = "Examples:\n  holdfast index rebuild ann@example.org\n  holdfast index rebuild --all --node n2\n\n\
    Exit status: 0 it is queued; 3 only some nodes have accepted it; 1 no node has; 5 a node may have accepted it or not"
)]
pub(in crate::command) struct Rebuild {
    /// An address of the account
    #[arg(required_unless_present = "all")]
    address: Option<String>,
    /// Rebuild the index of all accounts
    #[arg(long, conflicts_with = "address")]
    all: bool,
    /// Only at this node [default: at every node]
    #[arg(long, value_name = "NAME")]
    node: Option<String>,
}

#[derive(Serialize)]
struct Queued<'a> {
    #[serde(flatten)]
    change: Changed<'a>,
    /// The nodes that have queued the rebuild.
    nodes: Vec<&'a str>,
}

pub(super) fn run(global: &Global, client: &AdminClient, options: &Rebuild) -> anyhow::Result<ExitCode> {
    let nodes = match &options.node {
        Some(name) => std::slice::from_ref(find_node(client, name)?),
        None => client.config().nodes.as_slice(),
    };
    if let Some(address) = &options.address {
        // Report an unknown address once, and not once for each node.
        account::find(global, client, address)?;
    }
    let call = &RebuildIndex {
        address: options.address.clone(),
    };
    let calls = nodes
        .iter()
        .map(|node| async move { client.call(node, call).await.map(|_| node.name.as_str()) });
    let (nodes, failure_status) = partial_results::replies(global.block_on(join_all(calls))?)?;
    let what = options.address.as_deref().unwrap_or("all accounts");
    let text = format!(
        "the search index of {} will be rebuilt at {}: holdfast index status --wait shows the progress",
        output::escaped(what),
        nodes.join(", ")
    );
    let change = Changed { what, done: "queued" };
    global.report_done(&text, &Queued { change, nodes })?;
    Ok(failure_status.unwrap_or(ExitCode::SUCCESS))
}
