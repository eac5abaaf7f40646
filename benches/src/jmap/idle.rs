//! The memory of idle event sources at one node, over TLS and without kernel buffers. Each has a connection of its own, and each
//! account has as many as it may. At the end every account changes, and every event source must get the new state.

use std::net::Ipv4Addr;
use std::path::Path;

use anyhow::{Context, ensure};
use chaos_tests::process::client::{EventSource, Jmap, JmapServer};
use futures::stream::{self, StreamExt, TryStreamExt};

use super::{create_mailbox, inbox, log_in};
use crate::limits::{GROUPS, IDLE_OPEN_CONCURRENCY, JMAP_LISTENER_SOURCES, JMAP_LISTENERS_PER_ACCOUNT};
use crate::report::{format_number, table};
use crate::server::{Build, Server, Topology};
use crate::{memory, turns};

pub(super) fn run(dir: &Path, listeners: usize, base_port: u16) -> anyhow::Result<()> {
    crate::idle::raise_descriptors()?;
    let (temp_dir, runtime) = (turns::server_temp_dir(dir)?, turns::runtime()?);
    let topology = Topology {
        nodes: 1,
        shelves: 1,
        groups: GROUPS,
        base_port,
    };
    let (home, accounts) = (
        temp_dir.path().join("holdfast"),
        listeners.div_ceil(JMAP_LISTENERS_PER_ACCOUNT),
    );
    let mut server = Server::holdfast_with_accounts(&home, topology, &Build::under_test()?, accounts)?;
    server.restart(false)?;
    let node = super::node(&server, 0);
    let mut sessions = runtime.block_on(warm_up(&node, accounts))?;
    server.settle()?;
    let before = memory::of_trees(server.roots())?;
    let sources = runtime.block_on(open(&node, &sessions, listeners));
    let sources = sources.with_context(|| format!("open {listeners} event sources"))?;
    server.settle()?;
    let after = memory::of_trees(server.roots())?;
    runtime.block_on(expect_events(&mut sessions, sources))?;
    println!("### JMAP: memory of idle event sources, over TLS\n");
    let header = ["event sources", "MiB before", "MiB with them", "KiB each (RSS)", "goal"];
    let row = vec![
        listeners.to_string(),
        (before.rss >> 20).to_string(),
        (after.rss >> 20).to_string(),
        format_number(after.rss.saturating_sub(before.rss) as f64 / listeners as f64 / 1_024.0),
        "≤ 30 KiB".to_owned(),
    ];
    println!("{}\n", table(header.map(str::to_owned).to_vec(), [row].into_iter()));
    // The connections close with their tasks, so that the node does not wait for them.
    drop(runtime);
    server.stop()
}

/// The node as client `number` reaches it. A node limits the connections from one address.
fn from_own_address(node: &JmapServer, number: usize) -> JmapServer {
    node.reached_from(Ipv4Addr::new(127, 0, 0, (number % JMAP_LISTENER_SOURCES + 1) as u8))
}

/// Logs in to each account and starts its change log, so that neither counts as memory of its event sources. The sessions that it
/// returns have no connection.
async fn warm_up(node: &JmapServer, accounts: usize) -> anyhow::Result<Vec<Jmap>> {
    let mut sessions = Vec::new();
    for account in 1..=accounts {
        let node = from_own_address(node, account);
        let mut client = log_in(&node, account).await?;
        inbox(&mut client).await?;
        sessions.push(client.at(node));
    }
    Ok(sessions)
}

/// Returns the event sources in the order of their accounts.
async fn open(node: &JmapServer, sessions: &[Jmap], listeners: usize) -> anyhow::Result<Vec<EventSource>> {
    let open = |number: usize| {
        let client = sessions[number / JMAP_LISTENERS_PER_ACCOUNT].at(from_own_address(node, number));
        client.into_event_source()
    };
    let opening = stream::iter(0..listeners).map(open).buffered(IDLE_OPEN_CONCURRENCY);
    Ok(opening.try_collect().await?)
}

async fn expect_events(sessions: &mut [Jmap], mut sources: Vec<EventSource>) -> anyhow::Result<()> {
    for (client, sources) in sessions.iter_mut().zip(sources.chunks_mut(JMAP_LISTENERS_PER_ACCOUNT)) {
        let state = create_mailbox(client, "Pushed").await?;
        for source in sources {
            let event = source.next_event().await.context("wait for an event")?;
            let pushed = &event["changed"][client.account_id()]["Mailbox"];
            ensure!(*pushed == state, "got {event}, and not the state {state}");
        }
    }
    Ok(())
}
