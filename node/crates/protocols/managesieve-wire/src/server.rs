//! The state machine of one connection. Its invariants are those of [`Lines`].

use std::time::Instant;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::{BufMut, Bytes};
use line_wire::{AuthPolicy, Cause, Fault, Lines, Machine, Mode, Read, Response, Rules, SaslStep, Tls, WrongAnswer};

use crate::command::{BadCommand, Command, Request};
use crate::limits::{
    AUTH_FAILURES_MAX, COMMAND_BYTES_MAX, DROPPED_BYTES_MAX, ERRORS_MAX, IDLE_TIMEOUT, INPUT_BYTES_MAX, LINE_BYTES_MAX,
    LOGIN_TIMEOUT, OUTPUT_PAUSE_BYTES, UNKNOWN_COMMANDS_MAX,
};
use crate::reply::{Code, write_literal, write_response, write_string};
use crate::tokens::{Word, Words};

static RULES: Rules = Rules {
    command_bytes_max: LINE_BYTES_MAX,
    auth_line_bytes_max: LINE_BYTES_MAX,
    auth_verb: "AUTHENTICATE ",
    input_bytes_max: INPUT_BYTES_MAX,
    output_bytes_pause: OUTPUT_PAUSE_BYTES,
    errors_max: ERRORS_MAX,
    unknown_commands_max: UNKNOWN_COMMANDS_MAX,
    auth_failures_max: AUTH_FAILURES_MAX,
    allows_unsolicited: true,
};

/// What a connection offers.
#[derive(Clone, Debug)]
pub struct Config {
    /// The names of the Sieve extensions, separated by spaces.
    pub extensions: String,
    /// The notification methods, separated by spaces. Empty without the extension `enotify`.
    pub notification_methods: String,
    /// The redirects that a script may make.
    pub redirects_max: usize,
    /// The state of TLS.
    pub tls: Tls,
    /// When a login is offered.
    pub passwords: AuthPolicy,
}

/// What the session has to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    /// Answer with a challenge, [`Server::log_in`] or a refusal.
    Sasl(SaslStep),
    /// The client has been told to begin TLS.
    StartTls,
    /// Answer with the method of [`Server`] that fits the request, or with [`Server::refuse`].
    Request(Request),
    /// The connection has ended.
    Closed,
}

#[derive(PartialEq, Eq)]
enum Question {
    Auth,
    Request,
}

/// A literal that is being received.
struct Literal {
    remaining: usize,
    bytes: Vec<u8>,
}

/// The server's side of one ManageSieve connection.
pub struct Server {
    config: Config,
    lines: Lines<Event, Question, Literal>,
    command: Words,
    /// The user who has logged in.
    owner: Option<String>,
    /// The next line answers a challenge.
    expects_response: bool,
    /// The capabilities are due. They wait until the session has named its mechanisms.
    owes_capabilities: bool,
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
        if std::mem::take(&mut self.owes_capabilities) {
            self.write_capabilities();
        }
        while self.lines.events.is_empty() {
            match self.lines.read()? {
                Read::Command(line) => self.handle_line(&line),
                Read::Body => self.continue_literal()?,
                // The rest of such a command cannot be told from the next one.
                Read::Fault(Fault::BareLineFeed) => self.close("BYE", None, "lines must end with CR LF"),
                Read::Fault(_) => self.close("BYE", None, "the line is too long"),
                Read::Skipped(_) | Read::Response(_) => {}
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
        (self.config.tls, self.owes_capabilities) = (Tls::Active, true);
        Ok(())
    }

    fn offer_mechanisms(&mut self, mechanisms: &'static [&'static str]) {
        self.lines.mechanisms = mechanisms;
    }

    fn challenge(&mut self, challenge: &[u8]) -> Result<(), WrongAnswer> {
        self.take_question(&Question::Auth)?;
        write_string(&mut self.lines.output, STANDARD.encode(challenge).as_bytes());
        self.lines.output.put_slice(b"\r\n");
        self.expects_response = true;
        Ok(())
    }

    fn reject_response(&mut self) -> Result<(), WrongAnswer> {
        self.take_question(&Question::Auth)?;
        self.reply_error(None, "the response does not have the form of its mechanism");
        Ok(())
    }

    fn deadline(&self, waiting_since: Instant) -> Instant {
        let timeout = if self.owner.is_some() {
            IDLE_TIMEOUT
        } else {
            LOGIN_TIMEOUT
        };
        if self.lines.is_in_body() {
            self.lines.deadline_of_body(waiting_since, timeout, timeout)
        } else {
            self.lines.deadline(waiting_since, timeout)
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

/// Each answer fails with [`WrongAnswer`] if its question is not pending.
impl Server {
    /// Creates the state of a new connection.
    #[must_use]
    pub fn new(config: Config, now: Instant) -> Self {
        Self {
            config,
            lines: Lines::new(&RULES, now),
            command: Words::default(),
            owner: None,
            expects_response: false,
            owes_capabilities: true,
        }
    }

    /// Accepts a login.
    pub fn log_in(&mut self, owner: String) -> Result<(), WrongAnswer> {
        self.take_question(&Question::Auth)?;
        self.owner = Some(owner);
        write_response(&mut self.lines.output, "OK", None, "logged in");
        Ok(())
    }

    /// Refuses a login whose credentials are wrong.
    pub fn refuse_credentials(&mut self, text: &str) -> Result<(), WrongAnswer> {
        self.refuse(None, text)?;
        self.lines.count_auth_failure();
        Ok(())
    }

    /// Refuses a request or a login.
    pub fn refuse(&mut self, code: Option<Code>, text: &str) -> Result<(), WrongAnswer> {
        self.lines.question.take().ok_or(WrongAnswer)?;
        write_response(&mut self.lines.output, "NO", code, text);
        Ok(())
    }

    /// Confirms a request.
    pub fn done(&mut self) -> Result<(), WrongAnswer> {
        self.take_question(&Question::Request)?;
        write_response(&mut self.lines.output, "OK", None, "done");
        Ok(())
    }

    /// Answers [`Request::Get`].
    pub fn send_script(&mut self, script: &[u8]) -> Result<(), WrongAnswer> {
        write_literal(&mut self.lines.output, script);
        self.lines.output.put_slice(b"\r\n");
        self.done()
    }

    /// Answers [`Request::List`].
    pub fn send_list<'n>(
        &mut self,
        names: impl Iterator<Item = &'n str>,
        active: Option<&str>,
    ) -> Result<(), WrongAnswer> {
        for name in names {
            write_string(&mut self.lines.output, name.as_bytes());
            self.lines
                .output
                .put_slice(if Some(name) == active { b" ACTIVE\r\n" } else { b"\r\n" });
        }
        self.done()
    }

    /// Closes the connection, because it is unknown whether a change was made (DESIGN P6).
    pub fn hang_up(&mut self) {
        self.close("BYE", Some(Code::TryLater), "the change may or may not have been made");
    }

    fn take_question(&mut self, expected: &Question) -> Result<(), WrongAnswer> {
        self.lines
            .question
            .take_if(|question| question == expected)
            .map(drop)
            .ok_or(WrongAnswer)
    }

    fn is_oversized(&self) -> bool {
        self.command.bytes
            > if self.owner.is_some() {
                COMMAND_BYTES_MAX
            } else {
                LINE_BYTES_MAX
            }
    }

    fn handle_line(&mut self, line: &[u8]) {
        let literal = self.command.push_line(line);
        if self.is_oversized() && (self.owner.is_none() || self.command.bytes > DROPPED_BYTES_MAX) {
            return self.close("BYE", Some(Code::MaxSize), "the command is too large");
        }
        if let Some(remaining) = literal {
            let bytes = Vec::new();
            return self.lines.begin_body(Literal { remaining, bytes });
        }
        let (is_oversized, mut command) = (self.is_oversized(), std::mem::take(&mut self.command));
        match (std::mem::take(&mut self.expects_response), command.error) {
            _ if is_oversized => self.reply_error(Some(Code::MaxSize), "the script is too large"),
            (_, Some(error)) => self.reply_error(None, error),
            (true, None) => self.handle_response(&command.words),
            (false, None) => match Command::parse(&mut command.words) {
                Ok(command) => self.handle_command(command),
                Err(BadCommand::Invalid(text)) => self.reply_error(None, &text),
                // Some clients end a literal with a line end too many.
                Err(BadCommand::Unknown) if command.words.is_empty() => self.lines.count_error(),
                Err(BadCommand::Unknown) => {
                    self.reply_error(None, "unknown command");
                    self.lines.count_unknown_command();
                }
            },
        }
    }

    /// Returns `None` if more input is needed.
    fn continue_literal(&mut self) -> Option<()> {
        let is_kept = !self.is_oversized();
        let Mode::Body(literal) = &mut self.lines.mode else {
            return None;
        };
        let piece = self.lines.input.split_to(literal.remaining.min(self.lines.input.len()));
        literal.remaining -= piece.len();
        literal.bytes.extend_from_slice(if is_kept { &piece } else { &[] });
        (literal.remaining == 0).then_some(())?;
        self.command.push(Word::String(self.lines.end_body()?.bytes));
        Some(())
    }

    fn handle_response(&mut self, words: &[Word]) {
        match words {
            [Word::String(text)] if text == b"*" => self.reply_error(None, "authentication cancelled"),
            [Word::String(text)] => match STANDARD.decode(text) {
                Ok(bytes) => self
                    .lines
                    .ask(Question::Auth, Event::Sasl(SaslStep::Response(Response(bytes)))),
                Err(_) => self.reply_error(None, "the response is not base64"),
            },
            _ => self.reply_error(None, "expected the response as one string"),
        }
    }

    fn handle_command(&mut self, command: Command) {
        match (command, self.owner.is_some()) {
            (Command::Capability, _) => self.write_capabilities(),
            (Command::Logout, _) => self.close("OK", None, "goodbye"),
            (Command::Noop(None), _) => write_response(&mut self.lines.output, "OK", None, "done"),
            (Command::Noop(Some(tag)), _) => {
                self.lines.output.put_slice(b"OK (TAG ");
                write_string(&mut self.lines.output, &tag);
                self.lines.output.put_slice(b") \"done\"\r\n");
            }
            (Command::Request(request), true) => self.lines.ask(Question::Request, Event::Request(request)),
            (Command::Request(_), false) => self.reply_error(None, "log in first"),
            (Command::Authenticate(..) | Command::StartTls, true) => self.reply_error(None, "already logged in"),
            (Command::Authenticate(mechanism, initial), false) => self.authenticate(&mechanism, initial),
            (Command::StartTls, false) if self.config.tls == Tls::Offered => {
                write_response(&mut self.lines.output, "OK", None, "begin TLS");
                self.lines.await_handshake();
                self.lines.events.push_back(Event::StartTls);
            }
            (Command::StartTls, false) => self.reply_error(None, "TLS is not offered, or is already in use"),
        }
    }

    fn authenticate(&mut self, mechanism: &str, initial: Option<Vec<u8>>) {
        if !self.config.passwords.is_offered(self.config.tls) {
            return self.reply_error(Some(Code::EncryptNeeded), "passwords are accepted only over TLS");
        }
        let initial = initial.map(|text| Response::initial(&text).ok_or(())).transpose();
        match (self.lines.mechanism(mechanism), initial) {
            (Some(mechanism), Ok(initial)) => self
                .lines
                .ask(Question::Auth, Event::Sasl(SaslStep::Begin(mechanism, initial))),
            (Some(_), Err(())) => self.reply_error(None, "the response is not base64"),
            (None, _) => self.reply_error(
                None,
                &format!("the mechanisms are {}", self.lines.mechanisms.join(", ")),
            ),
        }
    }

    /// RFC 5804 1.7.
    fn write_capabilities(&mut self) {
        let Config { extensions, tls, .. } = &self.config;
        let mechanisms = if self.config.passwords.is_offered(*tls) {
            self.lines.mechanisms
        } else {
            &[]
        };
        let (mechanisms, redirects_max) = (mechanisms.join(" "), self.config.redirects_max.to_string());
        let output = &mut self.lines.output;
        let owner = self.owner.as_deref().map(|owner| ("OWNER", owner));
        let capabilities = [
            ("IMPLEMENTATION", "Holdfast"),
            ("SIEVE", extensions),
            ("SASL", &mechanisms),
            ("MAXREDIRECTS", &redirects_max),
        ];
        let methods = Some(self.config.notification_methods.as_str()).filter(|methods| !methods.is_empty());
        let optional = methods.map(|methods| ("NOTIFY", methods)).into_iter().chain(owner);
        for (name, value) in capabilities.into_iter().chain(optional).chain([("VERSION", "1.0")]) {
            output.put_slice(format!("\"{name}\" ").as_bytes());
            write_string(output, value.as_bytes());
            output.put_slice(b"\r\n");
        }
        if *tls == Tls::Offered && self.owner.is_none() {
            output.put_slice(b"\"STARTTLS\"\r\n");
        }
        write_response(output, "OK", None, "ready");
    }

    /// Replies to a command that the client should not have sent, and counts the error.
    fn reply_error(&mut self, code: Option<Code>, text: &str) {
        write_response(&mut self.lines.output, "NO", code, text);
        self.lines.count_error();
    }

    fn close(&mut self, status: &str, code: Option<Code>, text: &str) {
        write_response(&mut self.lines.output, status, code, text);
        self.lines.close(Event::Closed);
    }

    fn close_for(&mut self, cause: Cause) {
        let (code, text) = match cause {
            Cause::Errors | Cause::UnknownCommands => (None, "too many errors"),
            Cause::AuthFailures => (None, "too many failed logins"),
            Cause::TimedOut => (None, "the connection was idle for too long"),
            Cause::ShuttingDown => (Some(Code::TryLater), "the server is shutting down"),
            Cause::LockedOut => (None, "the owner or an administrator ended this session, log in again"),
        };
        self.close("BYE", code, text);
    }
}
