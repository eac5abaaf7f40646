//! How long a push from another node takes. A client flags and unflags one message at each of three nodes in turn, and an event
//! source at each of the other two waits for the new state. An event that arrives before the reply counts as no wait.

use std::path::Path;
use std::time::Instant;

use anyhow::{Context, ensure};
use chaos_tests::process::client::{EventSource, Jmap};
use futures::future::{try_join, try_join_all};
use serde_json::{Value, json};

use super::{call, log_in, node, percentiles};
use crate::fill::{self, Mailbox};
use crate::limits::{JMAP_REQUEST_INTERVAL, SHORT_MESSAGE_BYTES};
use crate::message;
use crate::report::table;
use crate::server::Server;
use crate::turns::{self, Kind};

pub(super) fn run(dir: &Path, pushes: usize, base_port: u16) -> anyhow::Result<()> {
    let (temp_dir, runtime) = (turns::server_temp_dir(dir)?, turns::runtime()?);
    let server = Kind::ThreeNodes.start(temp_dir.path(), base_port)?;
    let mailbox = Mailbox {
        account: 1,
        messages: 1,
        size: SHORT_MESSAGE_BYTES,
        kind: message::Kind::Mail,
    };
    runtime.block_on(fill::fill(&server, mailbox))?;
    server.settle()?;
    let [after_reply, after_start] = runtime.block_on(measure(&server, pushes))?;
    println!("### JMAP: a push from another node, {pushes} changes\n");
    let rows = [("its reply", after_reply), ("its start", after_start)].map(|(since, mut seconds)| {
        let [p50, p99] = percentiles(&mut seconds);
        vec![since.to_owned(), p50, p99, "≤ 100 ms".to_owned()]
    });
    let header = ["from a change to the event, since", "p50 ms", "p99 ms", "goal"];
    println!("{}\n", table(header.map(str::to_owned).to_vec(), rows.into_iter()));
    server.stop()
}

/// Returns the seconds from each reply to each event, and from each request.
async fn measure(server: &Server, pushes: usize) -> anyhow::Result<[Vec<f64>; 2]> {
    let (mut clients, mut sources) = (Vec::new(), Vec::new());
    for index in 0..server.http.len() {
        let client = log_in(&node(server, index), 1).await?;
        sources.push(client.at(node(server, index)).into_event_source().await?);
        clients.push(client);
    }
    let [found] = call(&mut clients[0], [json!(["Email/query", {}, "q"])]).await?;
    let email = found["ids"][0].as_str().context("the account has no email")?;
    let account = clients[0].account_id().to_owned();
    let (mut after_reply, mut after_start) = (Vec::new(), Vec::new());
    for number in 0..pushes {
        let (writer, started) = (number % clients.len(), Instant::now());
        let next = tokio::time::sleep(JMAP_REQUEST_INTERVAL);
        let events = try_join_all(sources.iter_mut().map(|source| next_state(source, &account)));
        let change = set_flag(&mut clients[writer], email, number.is_multiple_of(2));
        let ((state, replied), events) = try_join(change, events).await?;
        for (index, (pushed, arrived)) in events.into_iter().enumerate() {
            ensure!(pushed == state, "the state {pushed} was pushed, and not {state}");
            if index != writer {
                after_reply.push(arrived.saturating_duration_since(replied).as_secs_f64());
                after_start.push((arrived - started).as_secs_f64());
            }
        }
        next.await;
    }
    Ok([after_reply, after_start])
}

/// Returns the new state of the emails, and when the reply has come.
async fn set_flag(client: &mut Jmap, email: &str, is_set: bool) -> anyhow::Result<(Value, Instant)> {
    let update = json!({"update": {email: {"keywords/$flagged": is_set.then_some(true)}}});
    let [mut set] = call(client, [json!(["Email/set", update, "s"])]).await?;
    ensure!(set["newState"] != set["oldState"], "nothing has changed: {set}");
    Ok((set["newState"].take(), Instant::now()))
}

/// Returns the next state of the emails, and when its event has come.
async fn next_state(source: &mut EventSource, account: &str) -> anyhow::Result<(Value, Instant)> {
    loop {
        let state = source.next_event().await?["changed"][account]["Email"].take();
        if !state.is_null() {
            return Ok((state, Instant::now()));
        }
    }
}
