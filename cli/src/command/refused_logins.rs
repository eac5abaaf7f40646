//! `holdfast session refused` and `holdfast session unblock`.

use std::net::IpAddr;
use std::process::ExitCode;

use admin_api::{ListRefusedLogins, RefusedLoginRow, UnblockLogins, Unblocked};
use anyhow::ensure;
use futures::future::join_all;
use serde::Serialize;

use super::{Global, account, partial_results};
use crate::admin_client::{AdminClient, CallError};
use crate::output::{self, Cell, Rows};

/// The refused logins of one client at one node.
#[derive(Serialize)]
struct NodeRefusals<'a> {
    node: &'a str,
    #[serde(flatten)]
    row: RefusedLoginRow,
}

pub(super) fn list(global: &Global, client: &AdminClient, address: &str) -> anyhow::Result<ExitCode> {
    account::find(global, client, address)?;
    let call = &ListRefusedLogins {
        address: address.to_owned(),
    };
    let calls = client.config().nodes.iter().map(|node| async move {
        let (rows, node) = (client.call(node, call).await?, node.name.as_str());
        Ok::<_, CallError>(Vec::from_iter(rows.into_iter().map(|row| NodeRefusals { node, row })))
    });
    let (lists, failure_status) = partial_results::replies(global.block_on(join_all(calls))?)?;
    let mut refusals = Vec::from_iter(lists.into_iter().flatten());
    refusals.sort_by_key(|refusals| refusals.row.last_ms);
    if global.json {
        output::json(&refusals)?;
    } else {
        output::rows(&Rows {
            kind: None,
            header: &["CLIENT", "NODE", "REFUSED", "LAST (UTC)", "BLOCKED"],
            rows: &Vec::from_iter(refusals.iter().map(cells)),
            empty_text: "no refused login was found",
        })?;
    }
    Ok(failure_status.unwrap_or(ExitCode::SUCCESS))
}

fn cells(NodeRefusals { node, row }: &NodeRefusals<'_>) -> Vec<Cell> {
    let fields = [
        row.client.to_string(),
        (*node).to_owned(),
        row.count.to_string(),
        output::time(row.last_ms),
        if row.is_blocked { "yes" } else { "no" }.to_owned(),
    ];
    fields.map(Cell::from).into()
}

pub(super) fn unblock(global: &Global, client: &AdminClient, address: &str, ip: IpAddr) -> anyhow::Result<ExitCode> {
    account::find(global, client, address)?;
    let call = UnblockLogins {
        address: address.to_owned(),
        client: ip,
    };
    let calls = client.config().nodes.iter().map(|node| client.call(node, &call));
    let (replies, failure_status) = partial_results::replies(global.block_on(join_all(calls))?)?;
    let was_blocked = replies.iter().any(|reply| reply.was_blocked);
    ensure!(
        was_blocked || failure_status.is_some(),
        "no node blocks {ip} for {address}: holdfast session refused lists the blocked clients"
    );
    let text = if was_blocked {
        format!("the block of {ip} for {address} is lifted")
    } else {
        format!("no node that answered blocks {ip} for {address}")
    };
    global.report_done(&text, &Unblocked { was_blocked })?;
    Ok(failure_status.unwrap_or(ExitCode::SUCCESS))
}
