//! The state machine of one connection: bytes in, events and replies out.
//!
//! Invariants: those of [`Lines`], and a transaction exists only after a greeting and an accepted MAIL.
//!
//! Must not know: sockets, clocks, which recipients exist, where messages go.

mod dispatch;
mod login;
mod message;

use std::time::Instant;

use bytes::Bytes;
use line_wire::{Cause, Lines, Machine, Read, Rules, SaslStep, WrongAnswer};

use crate::command::{Hello, HelloVerb};
use crate::config::{Config, Profile, Tls};
use crate::dots::DotDecoder;
use crate::event::{CloseReason, Event};
use crate::intake::MessageValidator;
use crate::limits::{
    AUTH_FAILURES_MAX, AUTH_LINE_BYTES_MAX, COMMAND_BYTES_MAX, COMMAND_TIMEOUT, DATA_TIMEOUT, ERRORS_MAX,
    INPUT_BYTES_MAX, JUNK_COMMANDS_MAX, MESSAGE_TIMEOUT, REFUSED_RECIPIENTS_MAX, UNKNOWN_COMMANDS_MAX,
};
use crate::protocol::Protocol;
use crate::replies;
use crate::reply::Reply;

static RULES: Rules = Rules {
    command_bytes_max: COMMAND_BYTES_MAX,
    auth_line_bytes_max: AUTH_LINE_BYTES_MAX,
    auth_verb: "AUTH ",
    input_bytes_max: INPUT_BYTES_MAX,
    // Replies are short, so the input limit bounds them.
    output_bytes_pause: usize::MAX,
    errors_max: ERRORS_MAX,
    unknown_commands_max: UNKNOWN_COMMANDS_MAX,
    auth_failures_max: AUTH_FAILURES_MAX,
    // 421 may come at any time (RFC 5321 3.8).
    allows_unsolicited: true,
};

/// The server's side of one SMTP, LMTP or submission connection.
#[derive(Debug)]
pub struct Server {
    config: Config,
    lines: Lines<Event, Question, Body>,
    hello: Option<Hello>,
    is_authenticated: bool,
    offers_dsn: bool,
    /// Whether the last MAIL had the SMTPUTF8 parameter.
    is_utf8: bool,
    transaction: Option<Transaction>,
    counters: SessionCounters,
    is_final_reply_unseen: bool,
}

/// The message data that is being read instead of command lines.
#[derive(Debug)]
enum Body {
    Data(DotDecoder),
    Chunk(Chunk),
}

/// One BDAT chunk.
#[derive(Debug)]
struct Chunk {
    bytes: u64,
    bytes_left: u64,
    is_last: bool,
    /// If set, the chunk belongs to no message that can be stored. It is discarded, and this reply is sent.
    refusal: Option<Reply>,
}

/// The pending question to the session.
#[derive(Debug)]
enum Question {
    Mail,
    Rcpt,
    StartData,
    StartChunk(Chunk),
    /// The number of replies that must still be sent after the data.
    Final(usize),
    Auth,
    StartTls,
}

/// The state from an accepted MAIL until the end of its message, or until RSET.
#[derive(Debug, Default)]
struct Transaction {
    /// The number of accepted recipients.
    recipients: usize,
    /// The message validator. Set once message data may begin.
    validator: Option<MessageValidator>,
    /// Why the message has failed. Kept until the transaction ends, for BDAT chunks that are in flight (RFC 3030 2).
    failure: Option<Reply>,
}

/// One connection's counters for the SMTP-specific limits.
#[derive(Debug, Default)]
struct SessionCounters {
    refused_recipients: u32,
    transactions: u32,
    junk_commands: u32,
    discarded_bytes: u64,
}

impl Machine for Server {
    type Event = Event;

    fn input_capacity(&self) -> usize {
        self.lines.input_capacity()
    }

    fn receive(&mut self, bytes: &[u8], now: Instant) -> usize {
        let consumed = self.lines.receive(bytes, now);
        if consumed > 0 && self.lines.output.is_empty() {
            self.is_final_reply_unseen = false;
        }
        consumed
    }

    fn next_event(&mut self) -> Option<Event> {
        while self.lines.events.is_empty() {
            match self.lines.read()? {
                Read::Command(line) => self.handle_command(&line),
                Read::Response(response) => self
                    .lines
                    .ask(Question::Auth, Event::Auth(SaslStep::Response(response))),
                Read::Fault(fault) => self.reply_with_error(&replies::bad_line(fault)),
                Read::Skipped(bytes) => self.discard(bytes),
                Read::Body => {
                    if !self.step_body() {
                        return None;
                    }
                }
                Read::Close(cause) => self.close_for(cause),
            }
        }
        self.lines.events.pop_front()
    }

    fn take_output(&mut self) -> Bytes {
        self.lines.take_output()
    }

    fn tls_started(&mut self, now: Instant) -> Result<(), WrongAnswer> {
        self.lines.tls_started(now)?;
        self.config.tls = Tls::Active;
        self.hello = None;
        self.is_authenticated = false;
        Ok(())
    }

    fn offer_mechanisms(&mut self, mechanisms: &'static [&'static str]) {
        self.lines.mechanisms = mechanisms;
    }

    fn challenge(&mut self, challenge: &[u8]) -> Result<(), WrongAnswer> {
        self.take_auth_question()?;
        self.lines.challenge("334 ", challenge);
        Ok(())
    }

    fn reject_response(&mut self) -> Result<(), WrongAnswer> {
        self.take_auth_question()?;
        self.reply_with_error(&replies::bad_response());
        Ok(())
    }

    fn deadline(&self, waiting_since: Instant) -> Instant {
        if self.lines.is_in_body() {
            self.lines
                .deadline_of_body(waiting_since, DATA_TIMEOUT, MESSAGE_TIMEOUT)
        } else {
            self.lines.deadline(waiting_since, COMMAND_TIMEOUT)
        }
    }

    fn time_out(&mut self) {
        self.lines.time_out();
    }

    fn shut_down(&mut self) {
        self.lines.shut_down();
    }

    fn lock_out(&mut self) {
        self.lines.lock_out();
    }
}

impl Server {
    /// Creates the state of a new connection, with the greeting in the output.
    #[must_use]
    pub fn new(config: Config, now: Instant) -> Self {
        let service = match config.profile {
            Profile::Smtp | Profile::Submission => "ESMTP",
            Profile::Lmtp => "LMTP",
        };
        let mut server = Self {
            lines: Lines::new(&RULES, now),
            hello: None,
            is_authenticated: false,
            offers_dsn: false,
            is_utf8: false,
            transaction: None,
            counters: SessionCounters::default(),
            is_final_reply_unseen: false,
            config,
        };
        server.write_reply(&replies::greeting(&server.config.host, service));
        server
    }

    /// Offers DSN (RFC 3461) from now on. The session must then send the notifications that the client requests.
    pub fn offer_dsn(&mut self) {
        self.offers_dsn = true;
    }

    /// Accepts the pending question.
    ///
    /// # Errors
    /// Fails if no question is pending, or if it is [`DataEnd`](Event::DataEnd).
    pub fn accept(&mut self) -> Result<(), WrongAnswer> {
        match self.lines.question.take() {
            Some(Question::Mail) => self.begin_transaction(),
            Some(Question::Rcpt) => self.add_recipient(),
            Some(Question::StartData) => self.begin_data(),
            Some(Question::StartChunk(chunk)) => self.begin_chunks(chunk),
            Some(Question::Auth) => self.log_in(),
            Some(Question::StartTls) => self.await_handshake(),
            other => {
                self.lines.question = other;
                return Err(WrongAnswer);
            }
        }
        Ok(())
    }

    /// Refuses the pending question. A 421 reply closes the connection.
    ///
    /// # Errors
    /// Fails if no question is pending, if it is [`DataEnd`](Event::DataEnd), or if the reply is positive.
    pub fn refuse(&mut self, reply: Reply) -> Result<(), WrongAnswer> {
        if reply.is_positive() || matches!(self.lines.question, None | Some(Question::Final(_))) {
            return Err(WrongAnswer);
        }
        let question = self.lines.question.take();
        if reply.code() == 421 {
            self.close(&reply, CloseReason::BySession);
            return Ok(());
        }
        match question {
            Some(Question::StartChunk(chunk)) => self.refuse_chunks(chunk, reply),
            Some(Question::Auth) => self.refuse_login(&reply),
            Some(Question::Rcpt) if reply.is_permanent() => self.refuse_recipient(&reply),
            _ => self.write_reply(&reply),
        }
        Ok(())
    }

    /// Answers [`DataEnd`](Event::DataEnd). In a profile with one reply per recipient, answers for the next recipient. Returns
    /// how many answers are still required. This is the only place where the end of a message is answered with 250.
    ///
    /// # Errors
    /// Fails if that question is not pending.
    pub fn conclude(&mut self, reply: &Reply) -> Result<usize, WrongAnswer> {
        let Some(Question::Final(remaining_replies)) = &mut self.lines.question else {
            return Err(WrongAnswer);
        };
        *remaining_replies -= 1;
        let remaining_replies = *remaining_replies;
        self.write_reply(reply);
        if remaining_replies == 0 {
            self.lines.question = None;
            self.transaction = None;
            self.counters.junk_commands = 0;
            self.is_final_reply_unseen = true;
        }
        Ok(remaining_replies)
    }

    /// Whether the client has sent nothing since the last end-of-data reply was sent. If the connection ends in this state, the
    /// client may have missed that reply and may resend the message (DESIGN M14).
    #[must_use]
    pub fn is_final_reply_unseen(&self) -> bool {
        self.is_final_reply_unseen
    }

    /// The client's most recent greeting.
    #[must_use]
    pub fn hello(&self) -> Option<&Hello> {
        self.hello.as_ref()
    }

    /// The protocol as a Received field names it (RFC 3848).
    #[must_use]
    pub fn protocol(&self) -> Protocol {
        Protocol {
            is_lmtp: self.config.profile == Profile::Lmtp,
            is_extended: self.hello.as_ref().is_some_and(|hello| hello.verb != HelloVerb::Helo),
            is_encrypted: self.config.tls == Tls::Active,
            is_authenticated: self.is_authenticated,
            is_utf8: self.is_utf8,
        }
    }

    fn write_reply(&mut self, reply: &Reply) {
        reply.write_to(&mut self.lines.output);
    }

    /// Answers a command that the client should not have sent.
    fn reply_with_error(&mut self, reply: &Reply) {
        self.write_reply(reply);
        self.lines.count_error();
    }

    /// Counts a command that leads to no message.
    fn count_junk_command(&mut self) {
        self.counters.junk_commands += 1;
        if self.counters.junk_commands > JUNK_COMMANDS_MAX {
            self.close(&replies::too_many_commands(), CloseReason::TooManyCommands);
        }
    }

    fn refuse_recipient(&mut self, reply: &Reply) {
        self.write_reply(reply);
        self.counters.refused_recipients += 1;
        if self.counters.refused_recipients > REFUSED_RECIPIENTS_MAX {
            self.close(&replies::too_many_errors(), CloseReason::TooManyRefusedRecipients);
        }
    }

    fn close_for(&mut self, cause: Cause) {
        let (reply, reason) = match cause {
            Cause::Errors | Cause::UnknownCommands => (replies::too_many_errors(), CloseReason::TooManyErrors),
            Cause::AuthFailures => (replies::too_many_errors(), CloseReason::TooManyAuthFailures),
            Cause::TimedOut => (replies::timed_out(), CloseReason::TimedOut),
            Cause::ShuttingDown => (replies::shutting_down(), CloseReason::ShuttingDown),
            Cause::LockedOut => (replies::locked_out(), CloseReason::LockedOut),
        };
        self.close(&reply, reason);
    }

    fn close(&mut self, reply: &Reply, reason: CloseReason) {
        if !self.lines.is_closed() {
            self.write_reply(reply);
            self.lines.close(Event::Closed(reason));
        }
    }
}
