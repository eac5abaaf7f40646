//! The IMAP client (RFC 3501) of all benchmarks. It sends commands, reads whole replies, and counts them.
//!
//! Invariants
//! - A reply other than OK is an error, and so is a timeout.
//! - Reply data is read completely and discarded, so that the client costs little compared with the server.
//!
//! Must not know: which server it talks to.

mod append;
mod reply;
mod stream;

use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, ensure};
use bytes::{Buf, BytesMut};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::time::timeout;

use self::reply::{Part, Scanner};
pub(crate) use self::stream::{Stream, Tls};
use crate::limits::{ACCOUNTS, CLIENT_READ_BYTES, REPLY_TIMEOUT};
use crate::server::Server;

/// How a client connects.
#[derive(Clone)]
pub(crate) enum ConnectMode {
    Plain,
    Tls(Tls),
}

/// A connection.
pub(crate) struct Client {
    stream: Stream,
    address: SocketAddr,
    buffer: BytesMut,
    scanner: Scanner,
    last_tag_number: u32,
    /// How long the server may be silent while a reply is due.
    pub(crate) read_timeout: Duration,
}

/// The responses received up to a tagged reply.
#[derive(Debug, Default)]
pub(crate) struct Response {
    /// Untagged FETCH replies.
    pub(crate) fetched: usize,
    /// Octets, the tagged reply included.
    pub(crate) octets: u64,
    /// Other untagged replies, without their line ends.
    pub(crate) lines: Vec<String>,
}

impl Response {
    /// Returns the number before a word, as in `* 23 EXISTS`.
    pub(crate) fn number(&self, word: &str) -> Option<u64> {
        self.lines.iter().rev().find_map(|line| {
            let number = line.strip_prefix("* ")?.strip_suffix(word)?;
            number.trim_end().parse().ok()
        })
    }

    /// Returns the text after a word, such as `* SEARCH`.
    pub(crate) fn text_after(&self, word: &str) -> Option<&str> {
        self.lines
            .iter()
            .find_map(|line| line.strip_prefix("* ")?.strip_prefix(word))
    }
}

impl Client {
    /// Connects and reads the greeting.
    pub(crate) async fn connect(address: SocketAddr, connect_mode: &ConnectMode) -> anyhow::Result<Self> {
        Self::connect_from(None, address, connect_mode).await
    }

    /// Connects from the given local address and reads the greeting.
    pub(crate) async fn connect_from(
        from: Option<SocketAddr>,
        address: SocketAddr,
        connect_mode: &ConnectMode,
    ) -> anyhow::Result<Self> {
        let connected = timeout(REPLY_TIMEOUT, Stream::connect(from, address, connect_mode)).await;
        let connected = connected.with_context(|| format!("timed out connecting to {address}"))?;
        let mut client = Self {
            stream: connected.with_context(|| format!("connect to {address}"))?,
            address,
            buffer: BytesMut::new(),
            scanner: Scanner::default(),
            last_tag_number: 0,
            read_timeout: REPLY_TIMEOUT,
        };
        client.wait_for("* OK").await?;
        Ok(client)
    }

    /// Logs in to an account. Accounts are numbered from 1.
    pub(crate) async fn log_in(&mut self, account: usize) -> anyhow::Result<()> {
        let command = format!("LOGIN user{account}@demo.test demo");
        self.run(&command).await.map(drop)
    }

    /// Logs out cleanly.
    pub(crate) async fn log_out(mut self) -> anyhow::Result<()> {
        self.run("LOGOUT").await.map(drop)
    }

    /// Whether a capability is offered now.
    pub(crate) async fn offers(&mut self, capability: &str) -> anyhow::Result<bool> {
        let answer = self.run("CAPABILITY").await?;
        let offered = answer
            .text_after("CAPABILITY ")
            .context("CAPABILITY was not answered")?;
        Ok(offered.split(' ').any(|word| word == capability))
    }

    /// Runs one command, given without tag and line ending.
    pub(crate) async fn run(&mut self, command: &str) -> anyhow::Result<Response> {
        let tag = self.next_tag();
        self.send(format!("{tag} {command}\r\n").as_bytes()).await?;
        let answer = self.wait_for(&tag).await;
        answer.with_context(|| format!("command {:?}", command.chars().take(60).collect::<String>()))
    }

    /// Returns the tag of the next command, for callers that write commands themselves.
    pub(crate) fn next_tag(&mut self) -> String {
        self.last_tag_number += 1;
        format!("a{}", self.last_tag_number)
    }

    pub(crate) async fn send(&mut self, octets: &[u8]) -> anyhow::Result<()> {
        let sent = timeout(REPLY_TIMEOUT, async {
            self.stream.write_all(octets).await?;
            self.stream.flush().await
        });
        let sent = sent
            .await
            .with_context(|| format!("timed out writing to {}", self.address))?;
        sent.with_context(|| format!("write to {}", self.address))
    }

    /// Reads up to the line that starts with `start`. Every tagged reply before it must be OK.
    pub(crate) async fn wait_for(&mut self, start: &str) -> anyhow::Result<Response> {
        let mut answer = Response::default();
        loop {
            while let Some((part, length)) = self.scanner.next(&self.buffer) {
                answer.octets += length as u64;
                let line = match part {
                    Part::SingleLine => Some(&self.buffer[..length]),
                    Part::Partial => None,
                    Part::Fetch => {
                        answer.fetched += 1;
                        None
                    }
                };
                let done = match line {
                    Some(line) => take_line(line, start, &mut answer)?,
                    None => false,
                };
                self.buffer.advance(length);
                if done {
                    return Ok(answer);
                }
            }
            self.read_more().await?;
        }
    }

    async fn read_more(&mut self) -> anyhow::Result<()> {
        // An idle session should not hold a large buffer.
        self.buffer.reserve(if self.buffer.is_empty() {
            2 << 10
        } else {
            CLIENT_READ_BYTES
        });
        let read = timeout(self.read_timeout, self.stream.read_buf(&mut self.buffer)).await;
        let read = read.with_context(|| format!("timed out reading from {}", self.address))?;
        let read = read.with_context(|| format!("read from {}", self.address))?;
        ensure!(read > 0, "{} ended the connection", self.address);
        Ok(())
    }
}

/// Returns whether this is the awaited line.
fn take_line(line: &[u8], start: &str, answer: &mut Response) -> anyhow::Result<bool> {
    let text = String::from_utf8_lossy(line);
    let text = text.trim_end();
    let is_last = text
        .strip_prefix(start)
        .is_some_and(|rest| rest.is_empty() || rest.starts_with(' '));
    if !text.starts_with(['*', '+']) {
        let (_, rest) = text.split_once(' ').unwrap_or_default();
        ensure!(rest.starts_with("OK"), "the server replied {text:?}");
    }
    if !is_last {
        answer.lines.push(text.to_owned());
    }
    Ok(is_last)
}

/// Counts the messages in the INBOXes of all accounts, to verify that no acknowledged message is missing.
///
/// # Errors
/// When an account cannot be queried.
pub(crate) async fn count_inboxes(server: &Server) -> anyhow::Result<u64> {
    let mut sum = 0;
    for account in 1..=ACCOUNTS {
        let mut client = Client::connect(server.imap[0], &ConnectMode::Plain).await?;
        client.log_in(account).await?;
        let answer = client.run("STATUS INBOX (MESSAGES)").await?;
        let status = answer.text_after("STATUS ").context("STATUS had no answer")?;
        let count = status
            .split_once("(MESSAGES ")
            .and_then(|(_, rest)| rest.strip_suffix(')'));
        let count = count.and_then(|count| count.parse::<u64>().ok());
        sum += count.with_context(|| format!("read {status:?}"))?;
        client.log_out().await?;
    }
    Ok(sum)
}

/// Returns TLS settings that trust the certificate in this file and those that it has signed.
pub(crate) fn tls(certificate: &Path) -> anyhow::Result<ConnectMode> {
    Ok(ConnectMode::Tls(Tls::trusting(certificate)?))
}
