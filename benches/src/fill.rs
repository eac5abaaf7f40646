//! Fills large mailboxes as fast as the server allows. The fill rate is not measured.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use anyhow::{Context, ensure};
use tokio::task::JoinSet;

use crate::imap::{Client, ConnectMode};
use crate::limits::{FILL_BATCH, FILL_CLIENTS};
use crate::message::{Kind, MessageGenerator, MessageSource};
use crate::server::Server;

/// The desired contents of a mailbox: messages of one size, every other one with `\Seen`.
#[derive(Clone, Copy)]
pub(crate) struct Mailbox {
    pub(crate) account: usize,
    pub(crate) messages: usize,
    pub(crate) size: usize,
    pub(crate) kind: Kind,
}

/// Stores the messages in the account's INBOX and verifies the count.
///
/// # Errors
/// When the server rejects a message.
pub(crate) async fn fill(server: &Server, mailbox: Mailbox) -> anyhow::Result<()> {
    let generator = Arc::new(MessageGenerator::with_kind(mailbox.kind, mailbox.size));
    fill_from(server, mailbox.account, mailbox.messages, generator).await
}

/// Like [`fill`], with the first `messages` of `source`. A server with MULTIAPPEND stores them in their order.
pub(crate) async fn fill_from(
    server: &Server,
    account: usize,
    messages: usize,
    source: Arc<dyn MessageSource>,
) -> anyhow::Result<()> {
    let filling = try_fill(server, account, messages, source).await;
    filling.with_context(|| format!("fill a mailbox of {} with {messages} messages", server.name))
}

async fn try_fill(
    server: &Server,
    account: usize,
    messages: usize,
    source: Arc<dyn MessageSource>,
) -> anyhow::Result<()> {
    let mut first = Client::connect(server.imap[0], &ConnectMode::Plain).await?;
    first.log_in(account).await?;
    let is_multi = first.offers("MULTIAPPEND").await?;
    // Either take the mailbox lock once for many messages, or keep many messages in flight.
    let clients = if is_multi {
        1
    } else {
        messages.div_ceil(FILL_BATCH).min(FILL_CLIENTS)
    };
    let next_message = Arc::new(AtomicUsize::new(0));
    let mut tasks = JoinSet::new();
    for client in 0..clients {
        let address = server.imap[client % server.imap.len()];
        let (source, next_message) = (source.clone(), next_message.clone());
        tasks.spawn(async move {
            let mut client = Client::connect(address, &ConnectMode::Plain).await?;
            client.log_in(account).await?;
            loop {
                let from = next_message.fetch_add(FILL_BATCH, Ordering::Relaxed);
                let until = messages.min(from + FILL_BATCH);
                if from >= until {
                    return client.log_out().await;
                }
                client.append(&*source, from..until, is_multi).await?;
            }
        });
    }
    while let Some(joined) = tasks.join_next().await {
        joined.context("a client task failed")??;
    }
    let answer = first.run("SELECT INBOX").await?;
    let exists = answer.number("EXISTS").context("the SELECT response has no EXISTS")?;
    ensure!(exists == messages as u64, "the mailbox has {exists} messages");
    first.log_out().await
}
