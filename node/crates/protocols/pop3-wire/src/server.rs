//! The state machine of one connection: bytes in, events and replies out (RFC 1939 3).
//!
//! | state         | begins with             | ends with                                              |
//! |---------------|-------------------------|--------------------------------------------------------|
//! | AUTHORIZATION | the connection          | a login, QUIT                                          |
//! | TRANSACTION   | a login                 | QUIT; anything else ends it without deleting a message |
//! | UPDATE        | QUIT with marked messages | the session's report of whether they were deleted    |
//!
//! Invariants: the same as for [`Lines`].
//!
//! Must not know: sockets, clocks, accounts, the store.

mod authorization;
mod transaction;

use std::time::Instant;

use bytes::{BufMut, Bytes};
use line_wire::{Cause, Lines, Machine, Mode, Read, Rules, SaslStep, WrongAnswer};

use crate::command::{BadCommand, Command};
use crate::config::{Config, Tls};
use crate::dots::DotEncoder;
use crate::event::{CloseReason, Event};
use crate::limits::{
    AUTH_FAILURES_MAX, AUTH_LINE_BYTES_MAX, COMMAND_BYTES_MAX, ERRORS_MAX, IDLE_TIMEOUT, INPUT_BYTES_MAX,
    LOGIN_TIMEOUT, OUTPUT_PAUSE_BYTES, UNKNOWN_COMMANDS_MAX,
};
use crate::maildrop::Maildrop;
use crate::status::{self, Refusal};
use transaction::Listing;

static RULES: Rules = Rules {
    command_bytes_max: COMMAND_BYTES_MAX,
    auth_line_bytes_max: AUTH_LINE_BYTES_MAX,
    auth_verb: "AUTH ",
    input_bytes_max: INPUT_BYTES_MAX,
    output_bytes_pause: OUTPUT_PAUSE_BYTES,
    errors_max: ERRORS_MAX,
    unknown_commands_max: UNKNOWN_COMMANDS_MAX,
    auth_failures_max: AUTH_FAILURES_MAX,
    // A client reads a reply only after sending a command (RFC 1939 3).
    allows_unsolicited: false,
};

/// Whether a message that is being sent needs more bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Flow {
    /// More bytes are needed, unless the message has ended.
    More,
    /// The lines that TOP asked for are sent.
    Enough,
}

/// The server's side of one POP3 connection.
#[derive(Debug)]
pub struct Server {
    config: Config,
    state: State,
    lines: Lines<Event, Question, Body>,
}

#[derive(Debug)]
enum State {
    /// Holds the name from the USER command, if any.
    Authorization(Option<String>),
    Transaction(Maildrop),
}

/// The body of a multi-line reply.
#[derive(Debug)]
enum Body {
    /// A listing, generated incrementally.
    List(Listing),
    /// A message that the session sends.
    Message(DotEncoder),
}

/// The pending question to the session.
#[derive(Debug)]
enum Question {
    Auth,
    Retrieve { octets: u64, lines: Option<u64> },
    Commit(usize),
    StartTls,
}

impl Machine for Server {
    type Event = Event;

    fn input_capacity(&self) -> usize {
        self.lines.input_capacity()
    }

    fn receive(&mut self, bytes: &[u8], now: Instant) -> usize {
        self.lines.receive(bytes, now)
    }

    fn next_event(&mut self) -> Option<Event> {
        while self.lines.events.is_empty() {
            match self.lines.read()? {
                Read::Command(line) => self.handle_command(&line),
                Read::Response(response) => self
                    .lines
                    .ask(Question::Auth, Event::Sasl(SaslStep::Response(response))),
                Read::Fault(fault) => self.reply_error(status::bad_line(fault)),
                Read::Skipped(_) => {}
                Read::Body => {
                    if !self.continue_listing() {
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
        self.state = State::Authorization(None);
        Ok(())
    }

    fn offer_mechanisms(&mut self, mechanisms: &'static [&'static str]) {
        self.lines.mechanisms = mechanisms;
    }

    fn challenge(&mut self, challenge: &[u8]) -> Result<(), WrongAnswer> {
        self.take_auth_question()?;
        self.lines.challenge("+ ", challenge);
        Ok(())
    }

    fn reject_response(&mut self) -> Result<(), WrongAnswer> {
        self.take_auth_question()?;
        self.reply_error(status::BAD_RESPONSE);
        Ok(())
    }

    fn deadline(&self, waiting_since: Instant) -> Instant {
        let timeout = match self.state {
            State::Authorization(_) => LOGIN_TIMEOUT,
            State::Transaction(_) => IDLE_TIMEOUT,
        };
        self.lines.deadline(waiting_since, timeout)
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
        let mut server = Self {
            state: State::Authorization(None),
            lines: Lines::new(&RULES, now),
            config,
        };
        server.write_line(&status::greeting(&server.config.host));
        server
    }

    /// Accepts [`Event::Auth`] or [`Event::Sasl`]. The session has locked the maildrop, whose contents are `maildrop`.
    ///
    /// # Errors
    /// Fails if that question is not pending.
    pub fn log_in(&mut self, maildrop: Maildrop) -> Result<(), WrongAnswer> {
        self.take_auth_question()?;
        self.write_line(&status::maildrop(&maildrop));
        self.state = State::Transaction(maildrop);
        Ok(())
    }

    /// Accepts a login for a proxy that relays the rest of the session. Returns the input after the login.
    ///
    /// # Errors
    /// Fails if that question is not pending.
    pub fn log_in_to_proxy(&mut self) -> Result<bytes::Bytes, WrongAnswer> {
        self.take_auth_question()?;
        self.write_line("+OK logged in");
        Ok(self.lines.input.split().freeze())
    }

    /// Accepts [`Event::Retrieve`]. Send the message with [`push_message`](Self::push_message) and
    /// [`end_message`](Self::end_message).
    ///
    /// # Errors
    /// Fails if that question is not pending.
    pub fn begin_message(&mut self) -> Result<(), WrongAnswer> {
        let Some(Question::Retrieve { octets, lines }) = self.lines.question else {
            return Err(WrongAnswer);
        };
        self.lines.question = None;
        let encoder = match lines {
            None => {
                self.write_line(&status::octets(octets));
                DotEncoder::whole()
            }
            Some(lines) => {
                self.write_line(status::TOP_FOLLOWS);
                DotEncoder::top(lines)
            }
        };
        self.lines.begin_body(Body::Message(encoder));
        Ok(())
    }

    /// Encodes the next stored bytes of the message. Send the output between calls.
    ///
    /// # Errors
    /// Fails if no message has begun.
    pub fn push_message(&mut self, bytes: &[u8]) -> Result<Flow, WrongAnswer> {
        let Mode::Body(Body::Message(encoder)) = &mut self.lines.mode else {
            return Err(WrongAnswer);
        };
        let wants_more = encoder.push(bytes, &mut self.lines.output);
        Ok(if wants_more { Flow::More } else { Flow::Enough })
    }

    /// Ends the message. Returns the octets sent, which for RETR should equal the size in the maildrop. If the message is
    /// incomplete, call [`hang_up`](Self::hang_up) instead.
    ///
    /// # Errors
    /// Fails if no message has begun.
    pub fn end_message(&mut self) -> Result<u64, WrongAnswer> {
        let Mode::Body(Body::Message(encoder)) = &mut self.lines.mode else {
            return Err(WrongAnswer);
        };
        let octets = encoder.finish(&mut self.lines.output);
        self.lines.end_body();
        Ok(octets)
    }

    /// Accepts [`Event::Commit`]: all of the messages are durably deleted. This is the only place that confirms deletion to the
    /// client.
    ///
    /// # Errors
    /// Fails if that question is not pending.
    pub fn committed(&mut self) -> Result<(), WrongAnswer> {
        let Some(Question::Commit(count)) = self.lines.question else {
            return Err(WrongAnswer);
        };
        self.quit(&status::committed(count));
        Ok(())
    }

    /// Accepts [`Event::StartTls`].
    ///
    /// # Errors
    /// Fails if that question is not pending.
    pub fn accept_tls(&mut self) -> Result<(), WrongAnswer> {
        let Some(Question::StartTls) = self.lines.question else {
            return Err(WrongAnswer);
        };
        self.lines.question = None;
        self.await_handshake();
        Ok(())
    }

    /// Refuses the pending question. For [`Event::Commit`], this reports that no message was deleted, and ends the connection.
    ///
    /// # Errors
    /// Fails if no question is pending.
    pub fn refuse(&mut self, refusal: Refusal) -> Result<(), WrongAnswer> {
        match self.lines.question.take().ok_or(WrongAnswer)? {
            Question::Commit(_) => self.quit(status::NOT_COMMITTED),
            Question::Auth if refusal.is_failed_log_in() => self.refuse_log_in(refusal),
            Question::Auth | Question::Retrieve { .. } | Question::StartTls => self.write_line(refusal.status()),
        }
        Ok(())
    }

    /// Closes the connection without a reply. Use this when no reply is known to be correct: a message was cut short, or it is
    /// unknown whether deletions were committed (DESIGN P6).
    pub fn hang_up(&mut self) {
        self.lines.close(Event::Closed(CloseReason::BySession));
    }

    fn handle_command(&mut self, line: &[u8]) {
        let command = match Command::read(line) {
            Ok(command) => command,
            Err(error) => return self.handle_bad_command(error),
        };
        match command {
            Command::Capabilities => self.handle_capa(),
            Command::User(name) => self.handle_user(name),
            Command::Pass(password) => self.handle_pass(password),
            Command::Auth(mechanism, initial) => self.handle_auth(&mechanism, initial),
            Command::StartTls => self.handle_stls(),
            Command::Quit => self.handle_quit(),
            Command::Stat
            | Command::List(_)
            | Command::UniqueIds(_)
            | Command::Retrieve(_)
            | Command::Top { .. }
            | Command::Delete(_)
            | Command::Reset
            | Command::Noop => self.handle_transaction_command(&command),
        }
    }

    fn handle_bad_command(&mut self, error: BadCommand) {
        self.reply_error(&status::bad_command(error));
        if error == BadCommand::Unknown {
            self.lines.count_unknown_command();
        }
    }

    fn write_line(&mut self, status: &str) {
        self.lines.output.put_slice(status.as_bytes());
        self.lines.output.put_slice(b"\r\n");
    }

    /// Replies to a command that the client should not have sent, and counts the error.
    fn reply_error(&mut self, status: &str) {
        self.write_line(status);
        self.lines.count_error();
    }

    fn refuse_log_in(&mut self, refusal: Refusal) {
        self.write_line(refusal.status());
        self.lines.count_auth_failure();
    }

    fn quit(&mut self, status: &str) {
        self.write_line(status);
        self.lines.close(Event::Quit);
    }

    /// Closes the connection without deleting messages (RFC 1939 3), in most cases without a reply.
    fn close_for(&mut self, cause: Cause) {
        let (status, reason) = match cause {
            Cause::Errors => (Some(status::TOO_MANY_ERRORS), CloseReason::TooManyErrors),
            Cause::UnknownCommands => (None, CloseReason::TooManyErrors),
            Cause::AuthFailures => (None, CloseReason::TooManyAuthFailures),
            Cause::TimedOut => (None, CloseReason::TimedOut),
            Cause::ShuttingDown => (None, CloseReason::ShuttingDown),
            Cause::LockedOut => (Some(status::LOCKED_OUT), CloseReason::LockedOut),
        };
        status.into_iter().for_each(|status| self.write_line(status));
        self.lines.close(Event::Closed(reason));
    }
}
