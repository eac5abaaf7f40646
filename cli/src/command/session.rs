//! `holdfast session`: who is logged in, on all nodes.

use std::net::IpAddr;
use std::process::ExitCode;

use admin_api::{EndSessions, EndWebSessions, ListSessions, SessionRow, SessionsEnded};
use anyhow::{Context, ensure};
use clap::Subcommand;
use cluster_config::NodeConfig;
use futures::future::join_all;
use serde::Serialize;

use super::{Global, account, partial_results, refused_logins};
use crate::admin_client::{AdminClient, CallError};
use crate::output::{self, Cell, Rows};

/// Show who is logged in or was refused, and end sessions
#[derive(Subcommand)]
#[command(after_help = "Examples:\n  holdfast session list\n  holdfast session end ann@example.org")]
pub(super) enum Session {
    /// List the sessions of mail clients that are logged in, on all nodes
    #[command(
        after_help = "Examples:\n  holdfast session list\n  holdfast session list ann@example.org --json\n\n\
        It exits with status 3 if only some nodes answered."
    )]
    List {
        /// Only the sessions of the account with this address
        address: Option<String>,
    },
    /// End the sessions of an account on all nodes, and sign its browsers out
    #[command(after_help = "Examples:\n  holdfast session end ann@example.org\n  \
        holdfast session end ann@example.org --only n2/17\n\n\
        A mail client may log in again at once. To keep it out, use account passwd or account disable.\n\
        It exits with status 3 if only some nodes could be reached.")]
    End {
        /// An address of the account
        address: String,
        /// End only this session, as session list names it
        #[arg(long, value_name = "NODE/NUMBER", value_parser = parse_session_id)]
        only: Option<(String, u64)>,
    },
    /// List the clients whose logins to an account were refused, and whether they are blocked
    #[command(after_help = "Examples:\n  holdfast session refused ann@example.org\n\n\
        A node remembers wrong passwords for a day, or until it restarts or the password changes.\n\
        It exits with status 3 if only some nodes answered.")]
    Refused {
        /// An address of the account
        address: String,
    },
    /// Lift the block of a client that has sent too many wrong passwords for an account
    #[command(after_help = "Examples:\n  holdfast session unblock ann@example.org 192.0.2.50\n\n\
        It exits with status 3 if only some nodes could be reached.")]
    Unblock {
        /// An address of the account
        address: String,
        /// The IP address of the client, as session refused lists it
        client: IpAddr,
    },
}

fn parse_session_id(text: &str) -> Result<(String, u64), &'static str> {
    text.split_once('/')
        .and_then(|(node, number)| Some((node.to_owned(), number.parse().ok()?)))
        .ok_or("write it as in n2/17: holdfast session list shows all sessions")
}

/// A session and its node.
#[derive(Serialize)]
struct NodeSession<'a> {
    node: &'a str,
    #[serde(flatten)]
    row: SessionRow,
}

pub(super) fn run(global: &Global, session: &Session) -> anyhow::Result<ExitCode> {
    let client = global.client()?;
    match session {
        Session::List { address } => list(global, &client, address.as_deref()),
        Session::End { address, only } => end(global, &client, address, only.as_ref()),
        Session::Refused { address } => refused_logins::list(global, &client, address),
        Session::Unblock { address, client: ip } => refused_logins::unblock(global, &client, address, *ip),
    }
}

fn list(global: &Global, client: &AdminClient, address: Option<&str>) -> anyhow::Result<ExitCode> {
    let account_row = address.map(|address| account::find(global, client, address));
    let account = account_row.transpose()?.map(|row| row.account);
    let calls = client
        .config()
        .nodes
        .iter()
        .map(|node| fetch_node_sessions(client, node, account));
    let (lists, failure_status) = partial_results::replies(global.block_on(join_all(calls))?)?;
    let mut sessions: Vec<_> = lists.into_iter().flatten().collect();
    sessions.sort_by_cached_key(|session| (session.row.address.clone(), session.row.since_ms));
    if global.json {
        output::json(&sessions)?;
    } else {
        output::rows(&Rows {
            kind: None,
            header: &["ADDRESS", "SESSION", "PROTOCOL", "CLIENT", "SINCE (UTC)"],
            rows: &sessions.iter().map(row).collect::<Vec<_>>(),
            empty_text: "no session was found",
        })?;
    }
    Ok(failure_status.unwrap_or(ExitCode::SUCCESS))
}

async fn fetch_node_sessions<'n>(
    client: &AdminClient,
    node: &'n NodeConfig,
    account: Option<u64>,
) -> Result<Vec<NodeSession<'n>>, CallError> {
    let first_page = ListSessions { account, after: None };
    let rows = client.fetch_all_on(node, first_page).await?;
    let node = node.name.as_str();
    Ok(rows.into_iter().map(|row| NodeSession { node, row }).collect())
}

fn row(NodeSession { node, row }: &NodeSession<'_>) -> Vec<Cell> {
    let fields = [
        row.address.clone(),
        format!("{node}/{}", row.number),
        (row.logged_in_as.as_ref())
            .map_or_else(|| row.protocol.clone(), |other| format!("{} as {other}", row.protocol)),
        row.peer.to_string(),
        output::time(row.since_ms),
    ];
    fields.map(Cell::from).into()
}

fn end(global: &Global, client: &AdminClient, address: &str, only: Option<&(String, u64)>) -> anyhow::Result<ExitCode> {
    let mut nodes = client.config().nodes.as_slice();
    if let Some((name, _)) = only {
        let node = nodes.iter().find(|node| node.name.as_str() == name);
        nodes = std::slice::from_ref(node.with_context(|| format!("the cluster file has no node {name}"))?);
    }
    let call = EndSessions {
        account: account::find(global, client, address)?.account,
        number: only.map(|(_, number)| *number),
    };
    let calls = nodes.iter().map(|node| client.call(node, &call));
    let (replies, failure_status) = partial_results::replies(global.block_on(join_all(calls))?)?;
    let mut ended: usize = replies.iter().map(|reply| reply.ended).sum();
    if only.is_none() {
        let address = address.to_owned();
        ended += match global.block_on(client.call_any(&EndWebSessions { address }))? {
            // Below level 16 there are none.
            Err(error) if error.is_refusal() => 0,
            reply => {
                reply
                    .context("end the web sessions; those of mail clients are ended")?
                    .ended
            }
        };
    }
    if let Some((node, number)) = only {
        ensure!(
            ended > 0,
            "{address} has no session {node}/{number}: holdfast session list shows all sessions"
        );
    }
    let text = match ended {
        0 => format!("no session of {address} was found"),
        1 => format!("1 session of {address} is ended"),
        _ => format!("{ended} sessions of {address} are ended"),
    };
    global.report_done(&text, &SessionsEnded { ended })?;
    Ok(failure_status.unwrap_or(ExitCode::SUCCESS))
}
