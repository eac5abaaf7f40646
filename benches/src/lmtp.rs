//! The load generator: LMTP clients (RFC 2033) that each deliver messages sequentially, as fast as the server answers. With one
//! recipient they can also use SMTP, which then differs only in the greeting.
//!
//! Invariants
//! - A message counts once the server has answered 250 for its recipient.
//! - Clients pipeline and declare the size if the server offers it, as mail servers do.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use anyhow::{Context, bail, ensure};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::task::JoinSet;
use tokio::time::timeout;

use crate::limits::{ACCOUNTS, ANSWER_WITHIN, REPLY_LINE_BYTES_MAX};
use crate::message::MessageGenerator;
use crate::turns::Load;

/// Describes a delivery workload.
#[derive(Clone)]
pub(crate) struct Workload {
    pub(crate) connections: usize,
    pub(crate) recipients: Recipients,
    pub(crate) stock: Arc<MessageGenerator>,
    /// Approximate duration.
    pub(crate) duration: Duration,
    /// Maximum messages. A message to several accounts counts once.
    pub(crate) messages_max: u64,
}

/// The recipients of each message.
#[derive(Clone, Copy)]
pub(crate) enum Recipients {
    /// This many accounts, starting at a different one for each message.
    Accounts(usize),
    /// One account, different for each message, over SMTP as from a remote site.
    AccountOverSmtp,
    /// One remote address, round-robin over this many domains. Its local part is a [`Stamp`], whose time is relative to this
    /// instant.
    Remote(u64, Instant),
}

impl Recipients {
    fn count(self) -> usize {
        match self {
            Self::Accounts(count) => count,
            Self::AccountOverSmtp | Self::Remote(..) => 1,
        }
    }

    fn address(self, number: u64, at: u64) -> String {
        match self {
            Self::Accounts(_) | Self::AccountOverSmtp => {
                format!("user{}@demo.test", (number + at) % ACCOUNTS as u64 + 1)
            }
            Self::Remote(domains, began) => {
                format!("{number}.{}@d{}.test", began.elapsed().as_millis(), number % domains)
            }
        }
    }
}

/// Data about a message, encoded in its remote recipient address.
pub(crate) struct Stamp {
    pub(crate) number: u64,
    pub(crate) sent_ms: u64,
}

impl Stamp {
    /// Extracts the stamp from a RCPT command.
    pub(crate) fn find(command: &str) -> Option<Self> {
        let (number, sent_ms) = command.split_once('<')?.1.split_once('@')?.0.split_once('.')?;
        let (number, sent_ms) = (number.parse().ok()?, sent_ms.parse().ok()?);
        Some(Self { number, sent_ms })
    }
}

/// Delivers over connections that are spread round-robin over `addresses`. `next_number` supplies unique message numbers. One
/// operation is one message for one account.
///
/// # Errors
/// When a server does not answer, or answers with an error.
pub(crate) async fn deliver(
    addresses: &[SocketAddr],
    work: &Workload,
    numbers: &Arc<AtomicU64>,
) -> anyhow::Result<Load> {
    let mut clients = Vec::new();
    for address in addresses.iter().cycle().take(work.connections) {
        clients.push(Client::connect(*address, work.recipients).await?);
    }
    let started = Instant::now();
    let mut tasks = JoinSet::new();
    let last = numbers.load(Ordering::Relaxed).saturating_add(work.messages_max);
    for client in clients {
        tasks.spawn(client.run(work.clone(), numbers.clone(), started + work.duration, last));
    }
    let mut waits = Vec::new();
    while let Some(ended) = tasks.join_next().await {
        waits.extend(ended.context("a client task failed")??);
    }
    Ok(Load {
        elapsed: started.elapsed(),
        operations: waits.len() * work.recipients.count(),
        latencies: waits,
    })
}

struct Client {
    stream: BufReader<TcpStream>,
    address: SocketAddr,
    declares_size: bool,
}

impl Client {
    async fn connect(address: SocketAddr, recipients: Recipients) -> anyhow::Result<Self> {
        let stream = TcpStream::connect(address)
            .await
            .with_context(|| format!("connect to {address}"))?;
        stream.set_nodelay(true)?;
        let mut client = Self {
            stream: BufReader::new(stream),
            address,
            declares_size: false,
        };
        client.expect("220").await?;
        let hello = match recipients {
            Recipients::Accounts(_) => b"LHLO bench.sender.test\r\n",
            Recipients::AccountOverSmtp | Recipients::Remote(..) => b"EHLO bench.sender.test\r\n",
        };
        client.send(hello).await?;
        let offered = client.expect("250").await?;
        client.declares_size = offered.iter().any(|line| line[4..].starts_with("SIZE"));
        ensure!(
            offered.iter().any(|line| &line[4..] == "PIPELINING"),
            "{address} does not offer PIPELINING"
        );
        Ok(client)
    }

    async fn run(
        mut self,
        work: Workload,
        numbers: Arc<AtomicU64>,
        until: Instant,
        last: u64,
    ) -> anyhow::Result<Vec<f64>> {
        let (mut waits, mut message) = (Vec::new(), Vec::new());
        while Instant::now() < until {
            let number = numbers.fetch_add(1, Ordering::Relaxed);
            if number >= last {
                break;
            }
            work.stock.write(number, &mut message);
            message.extend_from_slice(b".\r\n");
            let started = Instant::now();
            let delivered = timeout(ANSWER_WITHIN, self.deliver(number, &work, &message)).await;
            delivered.with_context(|| format!("{} does not answer", self.address))??;
            waits.push(started.elapsed().as_secs_f64());
        }
        self.send(b"QUIT\r\n").await?;
        Ok(waits)
    }

    /// `message` includes the terminating dot.
    async fn deliver(&mut self, number: u64, work: &Workload, message: &[u8]) -> anyhow::Result<()> {
        let mut commands = "MAIL FROM:<ann@sender.test>".to_owned();
        if self.declares_size {
            commands.push_str(&format!(" SIZE={}", message.len() - 3));
        }
        commands.push_str(if work.stock.is_8bit() {
            " BODY=8BITMIME\r\n"
        } else {
            "\r\n"
        });
        for at in 0..work.recipients.count() as u64 {
            commands.push_str(&format!("RCPT TO:<{}>\r\n", work.recipients.address(number, at)));
        }
        commands.push_str("DATA\r\n");
        self.send(commands.as_bytes()).await?;
        for _ in 0..=work.recipients.count() {
            self.expect("250").await?;
        }
        self.expect("354").await?;
        self.send(message).await?;
        for _ in 0..work.recipients.count() {
            self.expect("250").await?;
        }
        Ok(())
    }

    async fn send(&mut self, octets: &[u8]) -> anyhow::Result<()> {
        let sent = self.stream.get_mut().write_all(octets).await;
        sent.with_context(|| format!("write to {}", self.address))
    }

    /// Returns the lines of the next reply, which must have this code.
    async fn expect(&mut self, code: &str) -> anyhow::Result<Vec<String>> {
        let mut lines = Vec::new();
        loop {
            let mut line = String::new();
            let mut limited = (&mut self.stream).take(REPLY_LINE_BYTES_MAX);
            let read = limited.read_line(&mut line).await;
            read.with_context(|| format!("read from {}", self.address))?;
            let Some(text) = line.strip_suffix("\r\n").filter(|text| text.len() >= 4) else {
                bail!("{} ended the connection after {line:?}", self.address);
            };
            ensure!(
                text.starts_with(code),
                "{} answered {text:?} and not {code}",
                self.address
            );
            let is_last = text.as_bytes()[3] != b'-';
            lines.push(text.to_owned());
            if is_last {
                return Ok(lines);
            }
        }
    }
}
