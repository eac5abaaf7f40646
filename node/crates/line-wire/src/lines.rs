//! The part of a server's machine that does not depend on the protocol: what has come, what is to be sent, what the
//! session has been asked, and since when the client keeps us waiting.
//!
//! Invariants
//! - Replies leave in the order of the commands, since one command at a time is worked on. While a question is open,
//!   input waits.
//! - Never more than `input_bytes_max` bytes of input wait. No command is worked on while `output_bytes_pause` bytes of
//!   replies do.
//! - What came in clear text is never read after TLS has begun (RFC 3207 4.2, RFC 2595 4).
//! - A command begins only behind CR LF or a body: a line that cannot be read is thrown away up to its CR LF.
//! - Nothing is read after the last event.
//!
//! Must not know: commands, and the words of replies.

#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::{Buf, Bytes, BytesMut};
use memchr::{memchr, memmem};

use crate::machine::WrongAnswer;
use crate::sasl::Response;

/// What differs between protocols: bounds, which stand in the `limits.rs` of each, and habits.
#[derive(Debug)]
pub struct Rules {
    /// Longest command line in octets, CR LF included.
    pub command_bytes_max: usize,
    /// The same for a line of an AUTH exchange.
    pub auth_line_bytes_max: usize,
    /// What the command that begins such an exchange begins with, in upper case.
    pub auth_verb: &'static str,
    /// Most bytes of input that wait.
    pub input_bytes_max: usize,
    /// Bytes of replies that may wait for the client before the next command is worked on.
    pub output_bytes_pause: usize,
    /// Malformed or misplaced commands of one connection, then it is closed.
    pub errors_max: u32,
    /// Unknown commands of one connection, then it is closed.
    pub unknown_commands_max: u32,
    /// Failed log-ins of one connection; the last one closes it.
    pub auth_failures_max: u32,
    /// Whether a client may be told something between two commands. Where it may not, it hears at its next command that
    /// it is locked out.
    pub speaks_unasked: bool,
}

/// The events `E`, the questions `Q` and the bodies `B` of one connection of a protocol.
#[derive(Debug)]
pub struct Lines<E, Q, B> {
    rules: &'static Rules,
    /// What comes next from the client.
    pub mode: Mode<B>,
    /// What the session has been asked, until it answers.
    pub question: Option<Q>,
    /// What the session is told next, first things first.
    pub events: VecDeque<E>,
    /// What the client has sent and nobody has read.
    pub input: BytesMut,
    /// What is to be sent.
    pub output: BytesMut,
    /// The names of the SASL mechanisms that the session offers.
    pub mechanisms: &'static [&'static str],
    /// When the line or the body that is being read began.
    begun: Instant,
    /// When the client last sent something.
    heard: Instant,
    errors: u32,
    unknown_commands: u32,
    auth_failures: u32,
    is_stopping: bool,
    is_locked_out: bool,
    /// What is to be worked on before anything else.
    urgent: Option<Read>,
}

/// What comes next from the client.
#[derive(Debug)]
pub enum Mode<B> {
    /// A command.
    Command,
    /// A response of an AUTH exchange.
    Response,
    /// The rest of a line that cannot be read, which is thrown away.
    Skip {
        /// What is reported at its end, unless that was done before.
        fault: Option<Fault>,
    },
    /// Something that is no line, or nothing while something long is sent. The protocol reads and sends it.
    Body(B),
    /// Nothing until TLS is negotiated.
    Handshake,
    /// Nothing any more.
    Closed,
}

/// What the protocol has to work on next.
#[derive(Debug)]
pub enum Read {
    /// A command line without its CR LF.
    Command(BytesMut),
    /// The answer to a challenge.
    Response(Response),
    /// A line that cannot be read: an error of the client.
    Fault(Fault),
    /// So many bytes of a line that cannot be read were thrown away.
    Skipped(usize),
    /// The [`Mode::Body`] goes on, if there is input or room for it.
    Body,
    /// The connection is to be closed.
    Close(Cause),
}

/// Why a line is not read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// It has a line feed alone. What some server before us took for one line must not be two here.
    BareLineFeed,
    /// It is longer than allowed.
    TooLong {
        /// Whether it belongs to an AUTH exchange.
        is_auth: bool,
    },
    /// The client gives an AUTH exchange up.
    Cancelled,
    /// A response that is not in base64.
    NotBase64,
}

/// Why a connection is to be closed, whatever the protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// Too many malformed or misplaced commands.
    Errors,
    /// Too many unknown commands.
    UnknownCommands,
    /// Too many failed log-ins.
    AuthFailures,
    /// The client was silent for too long.
    TimedOut,
    /// The node stops.
    ShuttingDown,
    /// Whoever logged in may do so no more.
    LockedOut,
}

impl<E, Q, B> Lines<E, Q, B> {
    /// A connection that has just been opened. The greeting is the protocol's.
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
            begun: now,
            heard: now,
            errors: 0,
            unknown_commands: 0,
            auth_failures: 0,
            is_stopping: false,
            is_locked_out: false,
            urgent: None,
        }
    }

    /// See [`Machine::room`](crate::Machine::room).
    #[must_use]
    pub fn room(&self) -> usize {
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
        let taken = bytes.len().min(self.room());
        if taken > 0 {
            if self.input.is_empty() && !self.is_in_body() {
                self.begun = now;
            }
            self.heard = now;
            self.input.extend_from_slice(&bytes[..taken]);
        }
        taken
    }

    /// See [`Machine::take_output`](crate::Machine::take_output).
    pub fn take_output(&mut self) -> Bytes {
        if self.output.is_empty() {
            return Bytes::new();
        }
        self.output.split().freeze()
    }

    /// See [`Machine::deadline`](crate::Machine::deadline). A client has `patience` for its next command, and for one line
    /// from its first byte to its last, so that dripping bytes hold no connection for ever.
    #[must_use]
    pub fn deadline(&self, waiting_since: Instant, patience: Duration) -> Instant {
        let is_within_line = !self.input.is_empty() || matches!(self.mode, Mode::Skip { .. });
        let since = if is_within_line { self.begun } else { waiting_since };
        since + patience
    }

    /// The same within a body: a client may pause for so long, and has so much time for the `whole`.
    #[must_use]
    pub fn deadline_of_body(&self, waiting_since: Instant, pause: Duration, whole: Duration) -> Instant {
        (waiting_since + pause).min(self.begun + whole)
    }

    /// See [`Machine::time_out`](crate::Machine::time_out).
    pub fn time_out(&mut self) {
        self.end(Cause::TimedOut);
    }

    /// See [`Machine::shut_down`](crate::Machine::shut_down).
    pub fn shut_down(&mut self) {
        self.is_stopping = true;
    }

    /// See [`Machine::lock_out`](crate::Machine::lock_out).
    pub fn lock_out(&mut self) {
        self.is_locked_out = true;
    }

    /// What is to be worked on next. `None` until more comes, a question is answered, or output is taken.
    pub fn read(&mut self) -> Option<Read> {
        if self.is_closed() {
            return None;
        }
        if self.urgent.is_some() {
            return self.urgent.take();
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
        if self.is_locked_out && self.rules.speaks_unasked {
            return Some(Read::Close(Cause::LockedOut));
        }
        if self.input.is_empty() {
            return None;
        }
        // What it belongs to matters only where it is long.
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
        self.begun = self.heard;
        if self.is_locked_out {
            return Some(Read::Close(Cause::LockedOut));
        }
        let mode = std::mem::replace(&mut self.mode, Mode::Command);
        if !line.ends_with(b"\r\n") {
            // The client hears it at once: one that never sends CR LF would wait in vain.
            self.mode = Mode::Skip { fault: None };
            return Some(Read::Fault(Fault::BareLineFeed));
        }
        line.truncate(end - 1);
        Some(match mode {
            Mode::Response => Response::of_line(&line).map_or_else(Read::Fault, Read::Response),
            _ => Read::Command(line),
        })
    }

    fn is_auth_line(&self) -> bool {
        let verb = self.rules.auth_verb.as_bytes();
        let begins_so = |input: &[u8]| input.eq_ignore_ascii_case(verb);
        matches!(self.mode, Mode::Response) || self.input.get(..verb.len()).is_some_and(begins_so)
    }

    fn skip(&mut self, fault: Option<Fault>) -> Option<Read> {
        if self.is_stopping {
            return Some(Read::Close(Cause::ShuttingDown));
        }
        let skipped = match memmem::find(&self.input, b"\r\n") {
            Some(end) => {
                self.mode = Mode::Command;
                self.begun = self.heard;
                self.urgent = fault.map(Read::Fault);
                end + 2
            }
            // A CR waits for its LF.
            None => self.input.len() - usize::from(self.input.ends_with(b"\r")),
        };
        self.input.advance(skipped);
        (skipped > 0).then_some(Read::Skipped(skipped))
    }

    /// The offered mechanism of this name, which a client may write in any case.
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

    /// Asks the session. `event` is what it is told.
    pub fn ask(&mut self, question: Q, event: E) {
        self.question = Some(question);
        self.events.push_back(event);
    }

    /// What comes next is no line.
    pub fn begin_body(&mut self, body: B) {
        self.begun = self.heard;
        self.mode = Mode::Body(body);
    }

    /// What comes next is a command again. Returns the body, if there was one.
    pub fn end_body(&mut self) -> Option<B> {
        match std::mem::replace(&mut self.mode, Mode::Command) {
            Mode::Body(body) => {
                self.begun = self.heard;
                Some(body)
            }
            mode => {
                self.mode = mode;
                None
            }
        }
    }

    /// Whether what comes now is no line.
    #[must_use]
    pub fn is_in_body(&self) -> bool {
        matches!(self.mode, Mode::Body(_))
    }

    /// The client has been told to begin TLS. Everything that came behind its command in clear text is dropped unread: it
    /// may be an attacker's.
    pub fn await_handshake(&mut self) {
        self.input.clear();
        self.mode = Mode::Handshake;
    }

    /// TLS has been negotiated: the client begins anew.
    ///
    /// # Errors
    /// When nobody waited for it.
    pub fn tls_started(&mut self, now: Instant) -> Result<(), WrongAnswer> {
        if !matches!(self.mode, Mode::Handshake) {
            return Err(WrongAnswer);
        }
        self.mode = Mode::Command;
        (self.heard, self.begun) = (now, now);
        Ok(())
    }

    /// Counts a malformed or misplaced command.
    pub fn count_error(&mut self) {
        self.errors += 1;
        if self.errors > self.rules.errors_max {
            self.end(Cause::Errors);
        }
    }

    /// Counts an unknown command. It is an error besides.
    pub fn count_unknown_command(&mut self) {
        self.unknown_commands += 1;
        if self.unknown_commands > self.rules.unknown_commands_max {
            self.end(Cause::UnknownCommands);
        }
    }

    /// Counts a log-in that the session refused.
    pub fn count_auth_failure(&mut self) {
        self.auth_failures += 1;
        if self.auth_failures >= self.rules.auth_failures_max {
            self.end(Cause::AuthFailures);
        }
    }

    /// Has the protocol close the connection next. The first cause counts.
    fn end(&mut self, cause: Cause) {
        self.urgent.get_or_insert(Read::Close(cause));
    }

    /// Ends the connection with its last `event`, unless it has ended. The open question and the input are dropped.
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
