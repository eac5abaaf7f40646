//! The client side of one SMTP connection: replies in, commands out, and a [`Step`] that tells the caller what to do next.
//!
//! Invariants
//! - A reply is matched only to a command that was sent before the reply arrived. Any other reply ends the connection.
//! - After STARTTLS, everything received in clear text is discarded, both bytes and extensions (RFC 3207 4.2).
//! - A password or token is sent only over TLS. With [`Tls::Required`], so is the envelope.
//! - Each transaction ends with one [`Outcome`] for each recipient, however the connection ends.
//!
//! Must not know: sockets, clocks, certificates, which host is tried next.

mod body;
mod envelope;
mod extensions;
mod opening;
mod outcome;
mod reply;
mod transaction;

use std::collections::VecDeque;
use std::time::Duration;

use bytes::{BufMut, Bytes, BytesMut};
use mail_model::{Domain, Secret};

pub use self::envelope::Envelope;
use self::extensions::Extensions;
pub use self::outcome::{Failure, Outcome, UnmetRequirement};
pub use self::reply::Reply;
use self::reply::ReplyReader;
use self::transaction::Transaction;
use crate::limits::{FINAL_REPLY_TIMEOUT, REPLY_TIMEOUT};

/// The initial settings of a connection.
#[derive(Clone, Debug)]
pub struct Config {
    /// The name to send in EHLO.
    pub helo: Domain,
    /// The TLS policy.
    pub tls: Tls,
    /// If set, the connection fails unless it gets TLS and logs in.
    pub login: Option<Login>,
}

/// The client's credentials: an account name and its secret.
#[derive(Clone, Debug)]
pub enum Login {
    /// A password, sent with PLAIN or LOGIN.
    Password(String, Secret),
    /// An access token, sent with XOAUTH2.
    Token(String, Secret),
}

/// The TLS policy of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tls {
    /// Stay in clear text.
    Never,
    /// Start TLS if the server supports it.
    IfOffered,
    /// Start TLS, or fail.
    Required,
    /// The connection has TLS already.
    Active,
}

/// What the caller does next. Before each step the caller sends the bytes from [`Client::take_output`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// Read, and call [`Client::receive`]. The duration is the timeout for all outstanding replies.
    Read(Duration),
    /// Negotiate TLS, and call [`Client::tls_started`].
    StartTls,
    /// Call [`Client::begin`] or [`Client::quit`].
    Ready,
    /// Call [`Client::content`] with the next bytes of the message, or [`Client::end_content`].
    Content,
    /// The transaction is over: one outcome for each recipient, in the order of the envelope.
    Done(Vec<Outcome>),
    /// Close the connection.
    Failed(Failure),
}

/// The client-side protocol state machine of one SMTP connection.
#[derive(Debug)]
pub struct Client {
    config: Config,
    skips_ehlo: bool,
    phase: Phase,
    extensions: Extensions,
    reader: ReplyReader,
    output: BytesMut,
    /// Commands without a reply, oldest first.
    pending_commands: VecDeque<PendingCommand>,
    /// How many of the newest commands in `pending_commands` are still in `output`.
    unsent_count: usize,
    /// Whether the server may still hold a transaction that got no message.
    needs_reset: bool,
    /// Outcomes that [`Step::Done`] has not reported yet.
    unreported_outcomes: Option<Vec<Outcome>>,
}

#[derive(Debug)]
enum Phase {
    Opening,
    Handshake,
    Ready,
    Sending(Box<Transaction>),
    Failed(Failure),
}

/// A command that awaits its reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum PendingCommand {
    Opening(opening::Command),
    Transaction(transaction::Command),
}

impl Client {
    /// Creates the state of a new connection, which waits for the greeting.
    #[must_use]
    pub fn new(config: Config) -> Self {
        Self {
            config,
            skips_ehlo: false,
            phase: Phase::Opening,
            extensions: Extensions::default(),
            reader: ReplyReader::default(),
            output: BytesMut::new(),
            pending_commands: [PendingCommand::Opening(opening::Command::Connect)].into(),
            unsent_count: 0,
            needs_reset: false,
            unreported_outcomes: None,
        }
    }

    /// Like [`Client::new`], but sends HELO directly. For servers that close the connection at EHLO (RFC 1869 4.7).
    #[must_use]
    pub fn without_ehlo(config: Config) -> Self {
        Self {
            skips_ehlo: true,
            ..Self::new(config)
        }
    }

    /// What to do next.
    pub fn step(&mut self) -> Step {
        if let Some(outcomes) = self.unreported_outcomes.take() {
            return Step::Done(outcomes);
        }
        match &self.phase {
            Phase::Opening => Step::Read(REPLY_TIMEOUT),
            Phase::Handshake => Step::StartTls,
            Phase::Ready => Step::Ready,
            Phase::Sending(transaction) if self.wants_content(transaction) => Step::Content,
            Phase::Sending(transaction) if transaction.is_complete => Step::Read(FINAL_REPLY_TIMEOUT),
            Phase::Sending(_) => Step::Read(REPLY_TIMEOUT),
            Phase::Failed(failure) => Step::Failed(failure.clone()),
        }
    }

    /// The bytes to be sent to the server. Empty when there are none.
    pub fn take_output(&mut self) -> Bytes {
        self.unsent_count = 0;
        // An idle connection keeps no buffer.
        std::mem::take(&mut self.output).freeze()
    }

    /// Processes bytes from the server.
    pub fn receive(&mut self, mut bytes: &[u8]) {
        while !bytes.is_empty() && !matches!(self.phase, Phase::Handshake | Phase::Failed(_)) {
            match self.reader.read(&mut bytes) {
                Ok(None) => {}
                Ok(Some(reply)) => self.handle_reply(reply),
                Err(failure) => self.fail(failure),
            }
        }
    }

    /// Call when the connection breaks or the caller abandons it. An open transaction ends with the outcomes known so far.
    pub fn fail(&mut self, failure: Failure) {
        match std::mem::replace(&mut self.phase, Phase::Failed(failure.clone())) {
            Phase::Sending(transaction) => self.unreported_outcomes = Some(transaction.abort(&failure)),
            first @ Phase::Failed(_) => self.phase = first,
            Phase::Opening | Phase::Handshake | Phase::Ready => {}
        }
        self.output.clear();
    }

    /// Whether [`Client::begin`] may be called.
    #[must_use]
    pub fn is_ready(&self) -> bool {
        matches!(self.phase, Phase::Ready) && self.unreported_outcomes.is_none()
    }

    /// Whether the server supports the DSN extension (RFC 3461).
    #[must_use]
    pub fn has_dsn(&self) -> bool {
        self.extensions.dsn
    }

    /// Whether the server accepts 8-bit text (RFC 6152). If not, the caller converts the message.
    #[must_use]
    pub fn has_eight_bit(&self) -> bool {
        self.extensions.eight_bit
    }

    /// Whether the client skips EHLO, and so does not know the server's extensions.
    #[must_use]
    pub fn skips_ehlo(&self) -> bool {
        self.skips_ehlo
    }

    /// Whether the connection was lost while waiting for the reply to EHLO. A timeout does not count.
    #[must_use]
    pub fn is_lost_at_ehlo(&self) -> bool {
        matches!(self.phase, Phase::Failed(Failure::Lost(_)))
            && self.pending_commands.front() == Some(&PendingCommand::Opening(opening::Command::Ehlo))
    }

    /// Returns the final bytes to send, which are empty unless the client is ready. The caller need not wait for a reply.
    pub fn quit(&mut self) -> &'static [u8] {
        let final_bytes: &[u8] = if self.is_ready() { b"QUIT\r\n" } else { b"" };
        self.fail(Failure::Lost("the client has quit".to_owned()));
        final_bytes
    }

    fn handle_reply(&mut self, reply: Reply) {
        // RFC 5321 3.8: 421 may arrive at any time.
        if reply.code() == 421 {
            return self.fail(Failure::Refused(reply));
        }
        let is_solicited = self.pending_commands.len() > self.unsent_count;
        match self.pending_commands.pop_front().filter(|_| is_solicited) {
            Some(PendingCommand::Opening(command)) => self.handle_opening_reply(command, reply),
            Some(PendingCommand::Transaction(command)) => self.handle_transaction_reply(command, reply),
            None => self.fail(Failure::OutOfTurn(reply)),
        }
    }

    fn write_command(&mut self, line: &str, command: PendingCommand) {
        self.output.put_slice(line.as_bytes());
        self.output.put_slice(b"\r\n");
        self.expect_reply(command);
    }

    fn expect_reply(&mut self, command: PendingCommand) {
        self.pending_commands.push_back(command);
        self.unsent_count += 1;
    }
}
