//! What lies between any session and its client: reads and writes with their limits of time, TLS, and what ends a session
//! from outside.
//!
//! Invariants
//! - Bytes leave in the order in which they were given. At most [`OUTPUT_BYTES`] and one reply wait.
//! - A write that takes too long means that the client is gone.
//!
//! Must not know: what is said, and in which protocol.

use std::future::pending;
use std::io;
use std::time::{Duration, Instant};

use auth::Pass;
use bytes::BytesMut;
use net::connection::Connection;
use tokio::sync::watch;
use tokio::time::timeout;

use super::deflate::Deflate;
use super::limits::{OUTPUT_BYTES, READ_BYTES_BUSY, START_TLS_WITHIN, WRITE_BYTES, WRITE_WITHIN};

/// The client cannot be reached any more.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Gone;

/// The bounds that differ between protocols.
pub struct Pace {
    /// An output buffer that has grown beyond this is given back once everything is sent.
    pub output_keep_bytes: usize,
    /// What has at least so many bytes is sent from where it is, without being copied into the output buffer.
    pub sent_in_place_bytes: usize,
    /// Bytes of one read from a client that says little.
    pub read_bytes_quiet: usize,
    /// Time for the end of a connection.
    pub close_within: Duration,
    /// Time for one connection as a whole, where there is such a bound.
    pub connection_within: Option<Duration>,
}

/// What a session hears while it waits.
#[derive(Debug)]
pub enum Heard {
    /// The client has sent this; it is not empty.
    Client(BytesMut),
    /// The session is to end.
    Halt(Halt),
}

/// Why a session is to end, whatever its client does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Halt {
    /// The node stops.
    Stopping,
    /// The account is closed, or has lost the password that the session proved.
    LockedOut,
}

/// The time as machines are told it; tests can stop it.
pub fn now() -> Instant {
    tokio::time::Instant::now().into_std()
}

/// See the module.
pub struct Channel {
    pub connection: Connection,
    /// What lies on top of it, after COMPRESS.
    pub deflate: Option<Box<Deflate>>,
    /// Replies that were not sent yet.
    pub out: BytesMut,
    /// Bytes that were sent.
    sent: u64,
    read_bytes: usize,
    pace: &'static Pace,
    /// When the connection has to be over, where there is such a bound.
    pub ends_at: Option<Instant>,
    stopping: watch::Receiver<bool>,
    /// The session has heard that the node stops.
    has_told_stop: bool,
    /// The right of whoever has logged in to go on.
    pass: Option<Pass>,
}

impl Channel {
    pub fn new(connection: Connection, pace: &'static Pace, stopping: watch::Receiver<bool>) -> Self {
        Self {
            connection,
            deflate: None,
            out: BytesMut::new(),
            sent: 0,
            read_bytes: pace.read_bytes_quiet,
            pace,
            ends_at: pace.connection_within.map(|within| now() + within),
            stopping,
            has_told_stop: false,
            pass: None,
        }
    }

    /// Somebody has logged in: the session goes on as long as `pass` is good.
    pub fn admit(&mut self, pass: Pass) {
        self.pass = Some(pass);
    }

    /// Waits for at most `bytes_max` bytes of the client, or for the session to be ended. Each end is told once. Cancel
    /// safe.
    pub async fn hear(&mut self, bytes_max: usize) -> Result<Heard, Gone> {
        let mut input = BytesMut::new();
        let bytes_max = bytes_max.min(self.read_bytes);
        let pass = self.pass.as_ref();
        let locked_out = async {
            match pass {
                Some(pass) => pass.ended().await,
                None => pending().await,
            }
        };
        let read = async {
            match &mut self.deflate {
                // Boxed, so that other sessions do not hold the room for it.
                Some(deflate) => Box::pin(deflate.read(&mut self.connection, &mut input, bytes_max)).await,
                None => self.connection.read(&mut input, bytes_max).await,
            }
        };
        tokio::select! {
            // A client that talks without pause does not hold up the end.
            biased;
            // A sender that is gone counts as a stop, too.
            _ = self.stopping.wait_for(|stopping| *stopping), if !self.has_told_stop => {
                self.has_told_stop = true;
                Ok(Heard::Halt(Halt::Stopping))
            }
            () = locked_out => {
                self.pass = None;
                Ok(Heard::Halt(Halt::LockedOut))
            }
            read = read => {
                let len = read.map_err(|_| Gone)?;
                if len == 0 {
                    return Err(Gone);
                }
                let is_busy = len >= self.pace.read_bytes_quiet;
                self.read_bytes = if is_busy { READ_BYTES_BUSY } else { self.pace.read_bytes_quiet };
                Ok(Heard::Client(input))
            }
        }
    }

    /// Fails when the session is to end: what takes long asks in between.
    pub fn check(&self) -> Result<(), Halt> {
        if *self.stopping.borrow() {
            Err(Halt::Stopping)
        } else if self.pass.as_ref().is_some_and(Pass::has_ended) {
            Err(Halt::LockedOut)
        } else {
            Ok(())
        }
    }

    /// How many bytes have left: tells whether a reply that was begun can still be taken back.
    pub fn sent(&self) -> u64 {
        self.sent
    }

    /// Sends everything that waits, and gives back a large buffer: what comes next may be silence. Not cancel safe, as
    /// everything that sends.
    pub async fn flush(&mut self) -> Result<(), Gone> {
        self.send_waiting().await?;
        if self.out.capacity() > self.pace.output_keep_bytes {
            self.out = BytesMut::new();
        }
        Ok(())
    }

    /// Sends what waits if it is much.
    pub async fn relieve(&mut self) -> Result<(), Gone> {
        if self.out.len() >= OUTPUT_BYTES {
            self.send_waiting().await?;
        }
        Ok(())
    }

    async fn send_waiting(&mut self) -> Result<(), Gone> {
        let mut out = std::mem::take(&mut self.out);
        self.write(&out).await?;
        out.clear();
        self.out = out;
        Ok(())
    }

    /// Sends `bytes` after what waits; few of them wait themselves.
    pub async fn send(&mut self, bytes: &[u8]) -> Result<(), Gone> {
        if bytes.len() < self.pace.sent_in_place_bytes {
            self.out.extend_from_slice(bytes);
            return self.relieve().await;
        }
        self.send_waiting().await?;
        self.write(bytes).await
    }

    /// Sends `bytes` before what waits: after [`flush`](Self::flush) nothing does.
    pub async fn write(&mut self, bytes: &[u8]) -> Result<(), Gone> {
        for piece in bytes.chunks(WRITE_BYTES) {
            if self.ends_at.is_some_and(|ends_at| now() >= ends_at + WRITE_WITHIN) {
                return Err(Gone);
            }
            let packed = self.deflate.as_mut().map(|deflate| deflate.pack(piece));
            let packed = packed.transpose().map_err(|_| Gone)?;
            let written = timeout(
                WRITE_WITHIN,
                self.connection.write_all(packed.as_deref().unwrap_or(piece)),
            )
            .await;
            written.map_err(|_| Gone)?.map_err(|_| Gone)?;
            self.sent += piece.len() as u64;
        }
        Ok(())
    }

    /// Takes TLS up, after everything was sent. Nobody is logged in any more. The machine drops what it has read in clear,
    /// and this reads nothing ahead.
    pub async fn start_tls(&mut self) -> Result<(), Gone> {
        self.flush().await?;
        self.pass = None;
        let started = timeout(START_TLS_WITHIN, self.connection.start_tls()).await;
        let started = started.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into()));
        started.map_err(|error| {
            tracing::debug!(%error, "TLS handshake failed");
            Gone
        })
    }

    /// Sends what is left, and ends the connection.
    pub async fn close(&mut self) {
        if self.flush().await.is_ok() {
            // The client has what there was; how long it takes to go away is not our matter.
            let _ = timeout(self.pace.close_within, self.connection.close()).await;
        }
    }
}
