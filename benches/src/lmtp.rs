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

use crate::limits::{ACCOUNTS, REPLY_LINE_BYTES_MAX, REPLY_TIMEOUT};
use crate::message::MessageGenerator;
use crate::turns::Load;

/// Describes a delivery workload.
#[derive(Clone)]
pub(crate) struct Workload {
    pub(crate) connections: usize,
    pub(crate) recipients: Recipients,
    pub(crate) generator: Arc<MessageGenerator>,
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
    /// One account, different for each message, of the half of the accounts that begins with this number.
    HalfOfAccounts(usize),
    /// One of this many accounts. Those of consecutive messages are far apart.
    OneOf(u64),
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
            Self::HalfOfAccounts(_) | Self::OneOf(_) | Self::AccountOverSmtp | Self::Remote(..) => 1,
        }
    }

    fn address(self, number: u64, recipient_index: u64) -> String {
        match self {
            Self::Accounts(_) | Self::AccountOverSmtp => {
                format!("user{}@demo.test", (number + recipient_index) % ACCOUNTS as u64 + 1)
            }
            Self::HalfOfAccounts(first) => format!("user{}@demo.test", number % (ACCOUNTS as u64 / 2) + first as u64),
            // The factor is a prime, so every account has its turn.
            Self::OneOf(count) => format!("user{}@demo.test", number % count * 7_919 % count + 1),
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
    workload: &Workload,
    next_number: &Arc<AtomicU64>,
) -> anyhow::Result<Load> {
    let mut clients = Vec::new();
    for address in addresses.iter().cycle().take(workload.connections) {
        clients.push(Client::connect(*address, workload.recipients).await?);
    }
    let started = Instant::now();
    let mut tasks = JoinSet::new();
    let end_number = next_number
        .load(Ordering::Relaxed)
        .saturating_add(workload.messages_max);
    for client in clients {
        tasks.spawn(client.run(
            workload.clone(),
            next_number.clone(),
            started + workload.duration,
            end_number,
        ));
    }
    let mut latencies = Vec::new();
    while let Some(joined) = tasks.join_next().await {
        latencies.extend(joined.context("a client task failed")??);
    }
    Ok(Load {
        elapsed: started.elapsed(),
        operations: latencies.len() * workload.recipients.count(),
        latencies,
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
            Recipients::Accounts(_) | Recipients::HalfOfAccounts(_) | Recipients::OneOf(_) => {
                b"LHLO bench.sender.test\r\n"
            }
            Recipients::AccountOverSmtp | Recipients::Remote(..) => b"EHLO bench.sender.test\r\n",
        };
        client.send(hello).await?;
        let extensions = client.expect("250").await?;
        client.declares_size = extensions.iter().any(|line| line[4..].starts_with("SIZE"));
        ensure!(
            extensions.iter().any(|line| &line[4..] == "PIPELINING"),
            "{address} does not offer PIPELINING"
        );
        Ok(client)
    }

    async fn run(
        mut self,
        workload: Workload,
        next_number: Arc<AtomicU64>,
        deadline: Instant,
        end_number: u64,
    ) -> anyhow::Result<Vec<f64>> {
        let (mut latencies, mut message) = (Vec::new(), Vec::new());
        while Instant::now() < deadline {
            let number = next_number.fetch_add(1, Ordering::Relaxed);
            if number >= end_number {
                break;
            }
            workload.generator.write(number, &mut message);
            message.extend_from_slice(b".\r\n");
            let started = Instant::now();
            let delivered = timeout(REPLY_TIMEOUT, self.deliver(number, &workload, &message)).await;
            delivered.with_context(|| format!("{} does not answer", self.address))??;
            latencies.push(started.elapsed().as_secs_f64());
        }
        self.send(b"QUIT\r\n").await?;
        Ok(latencies)
    }

    /// `message` includes the terminating dot.
    async fn deliver(&mut self, number: u64, workload: &Workload, message: &[u8]) -> anyhow::Result<()> {
        let mut commands = "MAIL FROM:<ann@sender.test>".to_owned();
        if self.declares_size {
            commands.push_str(&format!(" SIZE={}", message.len() - 3));
        }
        commands.push_str(if workload.generator.is_8bit() {
            " BODY=8BITMIME\r\n"
        } else {
            "\r\n"
        });
        for recipient_index in 0..workload.recipients.count() as u64 {
            commands.push_str(&format!(
                "RCPT TO:<{}>\r\n",
                workload.recipients.address(number, recipient_index)
            ));
        }
        commands.push_str("DATA\r\n");
        self.send(commands.as_bytes()).await?;
        for _ in 0..=workload.recipients.count() {
            self.expect("250").await?;
        }
        self.expect("354").await?;
        self.send(message).await?;
        for _ in 0..workload.recipients.count() {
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
