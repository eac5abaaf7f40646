//! The mail server of all live domains. It accepts and discards every message, and records its arrival time.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use parking_lot::{Mutex, MutexGuard};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufStream};
use tokio::net::{TcpSocket, TcpStream};
use tokio::task::JoinHandle;

use crate::lmtp::Stamp;

/// The default maximum on Linux.
const BACKLOG: u32 = 4_096;

/// An SMTP sink that records arrival times.
pub(super) struct Receiver {
    arrivals: Arc<Mutex<Arrivals>>,
    accept_task: JoinHandle<()>,
}

struct Arrivals {
    start_time: Instant,
    last_arrival: Instant,
    numbers: HashSet<u64>,
    /// In seconds, one for each arrival.
    delays: Vec<f64>,
}

impl Receiver {
    /// Listens at port 25 of all addresses.
    pub(super) async fn start() -> anyhow::Result<Self> {
        let socket = TcpSocket::new_v4()?;
        socket.set_reuseaddr(true)?;
        socket.bind(([0; 4], 25).into()).context("bind port 25")?;
        let (listener, began) = (socket.listen(BACKLOG)?, Instant::now());
        let arrivals = Arc::new(Mutex::new(Arrivals {
            start_time: began,
            last_arrival: began,
            numbers: HashSet::new(),
            delays: Vec::new(),
        }));
        let shared = arrivals.clone();
        let listening = tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                // If a broken session loses a message, the final count shows it.
                tokio::spawn(session(stream, shared.clone()));
            }
        });
        Ok(Self {
            arrivals,
            accept_task: listening,
        })
    }

    /// The instant to which message stamps must be relative.
    pub(super) fn start_time(&self) -> Instant {
        lock(&self.arrivals).start_time
    }

    /// Returns the number of messages received.
    pub(super) fn count(&self) -> usize {
        lock(&self.arrivals).numbers.len()
    }

    /// Stops listening. Returns the arrival time of the last message, and all delays in ascending order.
    ///
    /// # Errors
    /// When a message arrived twice.
    pub(super) async fn finish(self) -> anyhow::Result<(Instant, Vec<f64>)> {
        self.accept_task.abort();
        // The task ends as cancelled, which frees the port.
        let _ = self.accept_task.await;
        let mut arrivals = lock(&self.arrivals);
        let duplicates = arrivals.delays.len() - arrivals.numbers.len();
        ensure!(duplicates == 0, "{duplicates} messages arrived twice");
        arrivals.delays.sort_by(f64::total_cmp);
        Ok((arrivals.last_arrival, std::mem::take(&mut arrivals.delays)))
    }
}

fn lock(arrivals: &Mutex<Arrivals>) -> MutexGuard<'_, Arrivals> {
    arrivals.lock()
}

async fn session(stream: TcpStream, arrivals: Arc<Mutex<Arrivals>>) -> anyhow::Result<()> {
    stream.set_nodelay(true)?;
    let (mut stream, mut line, mut stamp) = (BufStream::new(stream), Vec::new(), None);
    let mut reply = "220 receiver.test ESMTP\r\n";
    let mut is_in_message = false;
    loop {
        stream.write_all(reply.as_bytes()).await?;
        stream.flush().await?;
        line.clear();
        if reply.starts_with("221") || stream.read_until(b'\n', &mut line).await? == 0 {
            return Ok(());
        }
        reply = match line.get(..4).unwrap_or(&line) {
            b".\r\n" if std::mem::take(&mut is_in_message) => {
                let Stamp { number, sent_ms } = stamp.take().context("a message without a recipient")?;
                let mut arrivals = lock(&arrivals);
                let delay = arrivals
                    .start_time
                    .elapsed()
                    .saturating_sub(Duration::from_millis(sent_ms));
                arrivals.last_arrival = Instant::now();
                arrivals.numbers.insert(number);
                arrivals.delays.push(delay.as_secs_f64());
                "250 2.0.0 taken\r\n"
            }
            _ if is_in_message => "",
            b"EHLO" => "250-receiver.test\r\n250-PIPELINING\r\n250-SIZE\r\n250 8BITMIME\r\n",
            b"RCPT" => {
                stamp = Stamp::find(str::from_utf8(&line)?);
                "250 2.1.5 ok\r\n"
            }
            b"DATA" => {
                is_in_message = true;
                "354 go on\r\n"
            }
            b"QUIT" => "221 2.0.0 bye\r\n",
            _ => "250 2.0.0 ok\r\n",
        };
    }
}
