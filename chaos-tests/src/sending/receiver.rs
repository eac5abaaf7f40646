//! The remote server: a loopback SMTP server that counts the messages that it receives, and can delay its `250`.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, BufRead, BufReader, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::sync::Arc;
use std::thread;

use parking_lot::{Condvar, Mutex, MutexGuard};

use crate::process::limits::WAIT_TIMEOUT;

/// The field that has the number of a message.
pub(super) const NUMBER_FIELD: &str = "Subject: number ";
/// Recipients with this prefix are rejected.
pub(super) const UNKNOWN_RECIPIENT_PREFIX: &str = "nobody@";

/// The mock remote server. It listens until the process ends.
pub struct Receiver {
    /// The port on which the receiver listens.
    pub port: u16,
    shared: Arc<Shared>,
}

#[derive(Default)]
struct Shared {
    state: Mutex<State>,
    changed: Condvar,
}

/// What the receiver has seen.
#[derive(Default)]
pub(super) struct State {
    /// How often each message has arrived.
    pub(super) arrivals: BTreeMap<u64, u32>,
    /// The messages that came over a suspect connection.
    pub(super) in_flight: BTreeSet<u64>,
    /// While this is set, no message gets its `250`.
    pub(super) is_holding: bool,
    /// While this is set, each recipient gets `451`.
    is_deferring: bool,
    /// Messages that wait for their `250`.
    pub(super) held: usize,
    /// Connections so far.
    pub(super) connections: u64,
    /// Connections with a lower number than this may belong to the failed node.
    pub(super) suspect_below: u64,
}

impl Receiver {
    /// Begins to listen.
    ///
    /// # Errors
    /// When no port can be bound.
    pub fn start() -> io::Result<Self> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        let receiver = Self {
            port: listener.local_addr()?.port(),
            shared: Arc::default(),
        };
        let shared = receiver.shared.clone();
        thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let shared = shared.clone();
                // Killed nodes break their connections.
                thread::spawn(move || drop(shared.serve(&stream)));
            }
        });
        Ok(receiver)
    }

    /// Sets whether all recipients are deferred.
    pub fn defer(&self, is_deferring: bool) {
        self.with_state(|state| state.is_deferring = is_deferring);
    }

    /// Waits for the message with this number. Returns the number and arrival count of each message received.
    #[must_use]
    pub fn wait_for_arrival(&self, number: u64) -> Vec<(u64, u32)> {
        self.wait_until(|state| state.arrivals.contains_key(&number));
        self.with_state(|state| state.arrivals.clone().into_iter().collect())
    }

    pub(super) fn with_state<T>(&self, change: impl FnOnce(&mut State) -> T) -> T {
        self.shared.with_state(change)
    }

    /// Returns whether the condition became true before the timeout.
    pub(super) fn wait_until(&self, holds: impl Fn(&State) -> bool) -> bool {
        self.shared.wait_until(holds)
    }
}

impl Shared {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock()
    }

    fn with_state<T>(&self, change: impl FnOnce(&mut State) -> T) -> T {
        let outcome = change(&mut self.lock());
        self.changed.notify_all();
        outcome
    }

    fn wait_until(&self, holds: impl Fn(&State) -> bool) -> bool {
        let waited = self
            .changed
            .wait_while_for(&mut self.lock(), |state| !holds(state), WAIT_TIMEOUT);
        !waited.timed_out()
    }

    fn serve(&self, mut stream: &TcpStream) -> io::Result<()> {
        let connection = self.with_state(|state| {
            state.connections += 1;
            state.connections - 1
        });
        let mut lines = BufReader::new(stream).lines();
        stream.write_all(b"220 far.example\r\n")?;
        while let Some(command) = lines.next().transpose()? {
            match command.as_str() {
                "QUIT" => return stream.write_all(b"221 bye\r\n"),
                "DATA" => {
                    stream.write_all(b"354 go on\r\n")?;
                    self.accept_message(connection, read_message(&mut lines)?);
                    let replied = stream.write_all(b"250 taken\r\n");
                    self.with_state(|state| state.held -= 1);
                    replied?;
                }
                _ if command.starts_with("RCPT") && self.lock().is_deferring => {
                    stream.write_all(b"451 4.3.0 later\r\n")?
                }
                _ if command.contains(UNKNOWN_RECIPIENT_PREFIX) => stream.write_all(b"550 5.1.1 no such person\r\n")?,
                _ => stream.write_all(b"250 ok\r\n")?,
            }
        }
        Ok(())
    }

    /// Counts a message, and waits until it may be answered.
    fn accept_message(&self, connection: u64, number: u64) {
        self.with_state(|state| {
            *state.arrivals.entry(number).or_default() += 1;
            if connection < state.suspect_below {
                state.in_flight.insert(number);
            }
            state.held += 1;
        });
        self.wait_until(|state| !state.is_holding);
    }
}

/// Reads a complete message and returns its number.
fn read_message(lines: &mut impl Iterator<Item = io::Result<String>>) -> io::Result<u64> {
    let mut number = None;
    loop {
        match lines.next().ok_or(io::ErrorKind::UnexpectedEof)??.as_str() {
            "." => return Ok(number.ok_or(io::ErrorKind::InvalidData)?),
            line => number = number.or_else(|| line.strip_prefix(NUMBER_FIELD)?.parse().ok()),
        }
    }
}
