//! The protocol-independent part of a server's state machine: the input and output buffers, the pending question to the session,
//! and the timestamps for timeouts.
//!
//! Invariants
//! - Replies are sent in command order, because commands are processed one at a time. Input is not processed while a question is
//!   pending.
//! - At most `input_bytes_max` bytes of input are buffered. No command is processed while `output_bytes_pause` bytes of replies
//!   are unsent.
//! - Input received in clear text is never read after TLS has begun (RFC 3207 4.2, RFC 2595 4).
//! - A command begins only after CR LF or a body. An invalid line is discarded up to its CR LF.
//! - Nothing is read after the last event.
//!
//! Must not know: commands, and reply texts.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::{Buf, Bytes, BytesMut};
use memchr::{memchr, memmem};

use crate::machine::WrongAnswer;
use crate::sasl::Response;

/// Per-protocol limits and behavior. Each protocol defines the limits in its `limits.rs`.
#[derive(Debug)]
pub struct Rules {
    /// Longest command line in octets, CR LF included.
    pub command_bytes_max: usize,
    /// Longest line of an AUTH exchange.
    pub auth_line_bytes_max: usize,
    /// The prefix of the command that starts an AUTH exchange, in upper case.
    pub auth_verb: &'static str,
    /// Maximum bytes of buffered input.
    pub input_bytes_max: usize,
    /// Bytes of unsent replies at which command processing pauses.
    pub output_bytes_pause: usize,
    /// Malformed or out-of-sequence commands allowed before the connection is closed.
    pub errors_max: u32,
    /// Unknown commands allowed before the connection is closed.
    pub unknown_commands_max: u32,
    /// Failed logins per connection. The last one closes it.
    pub auth_failures_max: u32,
    /// Whether the protocol allows unsolicited replies between commands. If not, a locked-out client is notified at its next
    /// command.
    pub allows_unsolicited: bool,
}

/// The state of one connection, generic over the protocol's events `E`, questions `Q` and bodies `B`.
#[derive(Debug)]
pub struct Lines<E, Q, B> {
    rules: &'static Rules,
    /// The input expected next.
    pub mode: Mode<B>,
    /// The pending question to the session.
    pub question: Option<Q>,
    /// Events for the session, oldest first.
    pub events: VecDeque<E>,
    /// Received input that is not yet parsed.
    pub input: BytesMut,
    /// Output that is not yet sent.
    pub output: BytesMut,
    /// The names of the SASL mechanisms that the session offers.
    pub mechanisms: &'static [&'static str],
    /// When the line or the body that is being read began.
    read_started_at: Instant,
    /// When input was last received.
    last_input_at: Instant,
    errors: u32,
    unknown_commands: u32,
    auth_failures: u32,
    is_stopping: bool,
    is_locked_out: bool,
    /// An item that is processed before any further input.
    priority_item: Option<Read>,
}

/// The input expected next.
#[derive(Debug)]
pub enum Mode<B> {
    /// A command.
    Command,
    /// A response of an AUTH exchange.
    Response,
    /// The rest of an invalid line, which is discarded.
    Skip {
        /// The fault to report at the end of the line. `None` if it was already reported.
        fault: Option<Fault>,
    },
    /// A body that is being received, or a long reply that is being sent. The protocol handles both itself.
    Body(B),
    /// Nothing until TLS is negotiated.
    Handshake,
    /// The connection is closed.
    Closed,
}

/// The next item for the protocol to process.
#[derive(Debug)]
pub enum Read {
    /// A command line without its CR LF.
    Command(BytesMut),
    /// The answer to a challenge.
    Response(Response),
    /// An invalid line. This is a client error.
    Fault(Fault),
    /// This many bytes of an invalid line were discarded.
    Skipped(usize),
    /// Continue the [`Mode::Body`], if there is input or output buffer space.
    Body,
    /// The connection must be closed.
    Close(Cause),
}

/// Why a line is invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// The line has a bare LF. Input that an upstream server treated as one line must not become two lines here.
    BareLineFeed,
    /// It is longer than allowed.
    TooLong {
        /// Whether it belongs to an AUTH exchange.
        is_auth: bool,
    },
    /// The client cancelled an AUTH exchange.
    Cancelled,
    /// A response that is not in base64.
    NotBase64,
}

/// A protocol-independent reason to close a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// Too many malformed or out-of-sequence commands.
    Errors,
    /// Too many unknown commands.
    UnknownCommands,
    /// Too many failed logins.
    AuthFailures,
    /// The client was silent for too long.
    TimedOut,
    /// The node is shutting down.
    ShuttingDown,
    /// The authenticated user is no longer allowed to log in.
    LockedOut,
}

impl<E, Q, B> Lines<E, Q, B> {
    /// Creates the state of a new connection. The protocol sends the greeting.
    #[must_use]
    pub fn new(rules: &'static Rules, now: Instant) -> Self {
        Self {
            rules,
            mode: Mode::Command,
            question: None,
            events: VecDeque::new(),
            input: BytesMut::new(),
            output: BytesMut::new(),
            mechanisms: &[],
            read_started_at: now,
            last_input_at: now,
            errors: 0,
            unknown_commands: 0,
            auth_failures: 0,
            is_stopping: false,
            is_locked_out: false,
            priority_item: None,
        }
    }

    /// See [`Machine::input_capacity`](crate::Machine::input_capacity).
    #[must_use]
    pub fn input_capacity(&self) -> usize {
        match self.mode {
            Mode::Handshake => 0,
            _ => self.rules.input_bytes_max - self.input.len(),
        }
    }

    /// See [`Machine::receive`](crate::Machine::receive).
    pub fn receive(&mut self, bytes: &[u8], now: Instant) -> usize {
        if self.is_closed() {
            return bytes.len();
        }
        let accepted_len = bytes.len().min(self.input_capacity());
        if accepted_len > 0 {
            if self.input.is_empty() && !self.is_in_body() {
                self.read_started_at = now;
            }
            self.last_input_at = now;
            self.input.extend_from_slice(&bytes[..accepted_len]);
        }
        accepted_len
    }

    /// See [`Machine::take_output`](crate::Machine::take_output).
    pub fn take_output(&mut self) -> Bytes {
        if self.output.is_empty() {
            return Bytes::new();
        }
        self.output.split().freeze()
    }

    /// See [`Machine::deadline`](crate::Machine::deadline). `command_timeout` is the timeout for the next command to start. It
    /// also bounds one line from its first byte to its last, so a client that trickles bytes cannot hold the connection forever.
    #[must_use]
    pub fn deadline(&self, waiting_since: Instant, command_timeout: Duration) -> Instant {
        let is_within_line = !self.input.is_empty() || matches!(self.mode, Mode::Skip { .. });
        let since = if is_within_line {
            self.read_started_at
        } else {
            waiting_since
        };
        since + command_timeout
    }

    /// The deadline within a body. `idle_timeout` is the inactivity timeout, and `total_timeout` is the timeout for the entire
    /// body.
    #[must_use]
    pub fn deadline_of_body(&self, waiting_since: Instant, idle_timeout: Duration, total_timeout: Duration) -> Instant {
        (waiting_since + idle_timeout).min(self.read_started_at + total_timeout)
    }

    /// See [`Machine::time_out`](crate::Machine::time_out).
    pub fn time_out(&mut self) {
        self.schedule_close(Cause::TimedOut);
    }

    /// See [`Machine::shut_down`](crate::Machine::shut_down).
    pub fn shut_down(&mut self) {
        self.is_stopping = true;
    }

    /// See [`Machine::lock_out`](crate::Machine::lock_out).
    pub fn lock_out(&mut self) {
        self.is_locked_out = true;
    }

    /// Returns the next item to process, or `None` until input arrives, a question is answered, or output is taken.
    pub fn read(&mut self) -> Option<Read> {
        if self.is_closed() {
            return None;
        }
        if self.priority_item.is_some() {
            return self.priority_item.take();
        }
        if self.question.is_some() || self.output.len() >= self.rules.output_bytes_pause {
            return None;
        }
        match self.mode {
            Mode::Command | Mode::Response => self.read_line(),
            Mode::Skip { fault } => self.skip(fault),
            Mode::Body(_) => Some(Read::Body),
            Mode::Handshake | Mode::Closed => None,
        }
    }

    fn read_line(&mut self) -> Option<Read> {
        if self.is_stopping {
            return Some(Read::Close(Cause::ShuttingDown));
        }
        if self.is_locked_out && self.rules.allows_unsolicited {
            return Some(Read::Close(Cause::LockedOut));
        }
        if self.input.is_empty() {
            return None;
        }
        // Whether this is an AUTH line matters only for long lines.
        let is_auth = self.input.len() >= self.rules.command_bytes_max && self.is_auth_line();
        let bytes_max = if is_auth {
            self.rules.auth_line_bytes_max
        } else {
            self.rules.command_bytes_max
        };
        let Some(end) = memchr(b'\n', &self.input[..bytes_max.min(self.input.len())]) else {
            if self.input.len() < bytes_max {
                return None;
            }
            let fault = Some(Fault::TooLong { is_auth });
            self.mode = Mode::Skip { fault };
            return self.skip(fault);
        };
        let mut line = self.input.split_to(end + 1);
        self.read_started_at = self.last_input_at;
        if self.is_locked_out {
            return Some(Read::Close(Cause::LockedOut));
        }
        let mode = std::mem::replace(&mut self.mode, Mode::Command);
        if !line.ends_with(b"\r\n") {
            // Reply at once. A client that never sends CR LF would otherwise wait in vain.
            self.mode = Mode::Skip { fault: None };
            return Some(Read::Fault(Fault::BareLineFeed));
        }
        line.truncate(end - 1);
        Some(match mode {
            Mode::Response => Response::from_line(&line).map_or_else(Read::Fault, Read::Response),
            _ => Read::Command(line),
        })
    }

    fn is_auth_line(&self) -> bool {
        let verb = self.rules.auth_verb.as_bytes();
        let is_auth_verb = |input: &[u8]| input.eq_ignore_ascii_case(verb);
        matches!(self.mode, Mode::Response) || self.input.get(..verb.len()).is_some_and(is_auth_verb)
    }

    fn skip(&mut self, fault: Option<Fault>) -> Option<Read> {
        if self.is_stopping {
            return Some(Read::Close(Cause::ShuttingDown));
        }
        let skipped = match memmem::find(&self.input, b"\r\n") {
            Some(end) => {
                self.mode = Mode::Command;
                self.read_started_at = self.last_input_at;
                self.priority_item = fault.map(Read::Fault);
                end + 2
            }
            // Keep a trailing CR, since its LF may follow.
            None => self.input.len() - usize::from(self.input.ends_with(b"\r")),
        };
        self.input.advance(skipped);
        (skipped > 0).then_some(Read::Skipped(skipped))
    }

    /// Looks up an offered mechanism by name, ignoring case.
    #[must_use]
    pub fn mechanism(&self, name: &str) -> Option<&'static str> {
        let mut offered = self.mechanisms.iter().copied();
        offered.find(|offered| offered.eq_ignore_ascii_case(name))
    }

    /// Sends a challenge, which follows `prefix` in base64. The next line is the client's response.
    pub fn challenge(&mut self, prefix: &str, challenge: &[u8]) {
        let line = format!("{prefix}{}\r\n", STANDARD.encode(challenge));
        self.output.extend_from_slice(line.as_bytes());
        self.mode = Mode::Response;
    }

    /// Records `question` as pending and queues `event` for the session.
    pub fn ask(&mut self, question: Q, event: E) {
        self.question = Some(question);
        self.events.push_back(event);
    }

    /// Switches from lines to `body`.
    pub fn begin_body(&mut self, body: B) {
        self.read_started_at = self.last_input_at;
        self.mode = Mode::Body(body);
    }

    /// Switches back to commands. Returns the body, if there was one.
    pub fn end_body(&mut self) -> Option<B> {
        match std::mem::replace(&mut self.mode, Mode::Command) {
            Mode::Body(body) => {
                self.read_started_at = self.last_input_at;
                Some(body)
            }
            mode => {
                self.mode = mode;
                None
            }
        }
    }

    /// Whether a body is in progress.
    #[must_use]
    pub fn is_in_body(&self) -> bool {
        matches!(self.mode, Mode::Body(_))
    }

    /// Call after the reply that starts TLS. Discards all clear text received after the command, since an attacker may have
    /// injected it.
    pub fn await_handshake(&mut self) {
        self.input.clear();
        self.mode = Mode::Handshake;
    }

    /// Call when the TLS handshake is complete. The client starts over.
    ///
    /// # Errors
    /// Fails if no handshake was expected.
    pub fn tls_started(&mut self, now: Instant) -> Result<(), WrongAnswer> {
        if !matches!(self.mode, Mode::Handshake) {
            return Err(WrongAnswer);
        }
        self.mode = Mode::Command;
        (self.last_input_at, self.read_started_at) = (now, now);
        Ok(())
    }

    /// Counts a malformed or out-of-sequence command.
    pub fn count_error(&mut self) {
        self.errors += 1;
        if self.errors > self.rules.errors_max {
            self.schedule_close(Cause::Errors);
        }
    }

    /// Counts an unknown command. The protocol also counts it as an error.
    pub fn count_unknown_command(&mut self) {
        self.unknown_commands += 1;
        if self.unknown_commands > self.rules.unknown_commands_max {
            self.schedule_close(Cause::UnknownCommands);
        }
    }

    /// Counts a login that the session rejected.
    pub fn count_auth_failure(&mut self) {
        self.auth_failures += 1;
        if self.auth_failures >= self.rules.auth_failures_max {
            self.schedule_close(Cause::AuthFailures);
        }
    }

    /// Makes the protocol close the connection next. The first cause wins.
    fn schedule_close(&mut self, cause: Cause) {
        self.priority_item.get_or_insert(Read::Close(cause));
    }

    /// Closes the connection with `event` as its last event, unless it is already closed. Discards the pending question and the
    /// input.
    pub fn close(&mut self, event: E) {
        if !self.is_closed() {
            self.events.push_back(event);
            self.mode = Mode::Closed;
            self.question = None;
            self.input.clear();
        }
    }

    /// Whether the connection has ended.
    #[must_use]
    pub fn is_closed(&self) -> bool {
        matches!(self.mode, Mode::Closed)
    }
}
