//! The state machine that turns client input into events.
//!
//! Invariants
//! - Events are produced one at a time, on request. Pipelined commands stay unparsed until [`ImapServer::poll`], so each is
//!   parsed in the state that its predecessor left.
//! - Events do not depend on packet boundaries, except for the chunking of [`Event::AppendChunk`].
//! - Memory is bounded by [`INPUT_BYTES_MAX`], one read of the caller, and [`SETMETADATA_BYTES_MAX`], provided that the caller
//!   respects [`ImapServer::wants_input`]. Messages are streamed.
//! - The octets of a literal are never parsed as a command. A rejected literal is discarded, or the connection is closed.
//! - No event follows [`Event::Fatal`].
//!
//! Must not know: sockets, TLS, time, and what commands do.

mod event;
mod input;
mod literal;

use std::fmt;

pub use event::Event;

use input::{Input, Line};

use crate::command::{self, Tagged, read_auth_line, read_head};
use crate::limits::{
    AppendLimit, COMMAND_BYTES_MAX, ERRORS_MAX, ERRORS_MAX_BEFORE_LOGIN, INPUT_BYTES_MAX, LINE_BYTES_MAX,
    LINE_BYTES_MAX_BEFORE_LOGIN, SETMETADATA_BYTES_MAX,
};
use crate::path::SharedRoot;
use crate::refusal::{Refusal, RefusalKind};
use crate::state::SessionState;
use crate::syntax::{Encoding, literal_marker};
use crate::tag::Tag;

/// The server-side protocol state machine of one IMAP connection.
pub struct ImapServer {
    append_limit: AppendLimit,
    state: SessionState,
    input: Input,
    /// The command buffered so far: its lines, separated by CRLF, and its literals.
    command: Vec<u8>,
    encoding: Encoding,
    shared_root: SharedRoot,
    mode: Mode,
    /// The number of consecutive bad commands.
    consecutive_errors: u32,
}

/// How the next input is interpreted.
#[derive(Debug)]
enum Mode {
    /// A line of a command: its first line, or a line after a literal.
    Line,
    /// A literal that is being buffered.
    Literal { remaining: usize },
    /// Input is paused until the session accepts or refuses a message.
    AppendOffered {
        command: AppendInProgress,
        size: u64,
        synchronizing: bool,
    },
    /// The message is accepted, and the client is waiting for the continuation.
    AppendAccepted { command: AppendInProgress, size: u64 },
    /// The octets of the accepted message.
    AppendOctets { command: AppendInProgress, remaining: u64 },
    /// What follows the message: the end of the APPEND, or the next message.
    AppendTail { command: AppendInProgress },
    /// A literal of a refused command.
    Skip { remaining: u64 },
    /// A line of a refused command, after a literal.
    SkipLine,
    /// The line that ends IDLE.
    Idle { tag: Tag },
    /// A line of AUTHENTICATE.
    Auth { tag: Tag },
    /// The connection has ended.
    Ended,
}

/// An APPEND in progress, with at least one announced message.
#[derive(Debug)]
struct AppendInProgress {
    tag: Tag,
    /// Messages announced so far, including the one that awaits a decision.
    message_count: usize,
    /// The last message is wrapped in `UTF8 (`, so a closing parenthesis follows it.
    is_utf8: bool,
    /// Whether the last message is a `literal8`.
    is_binary: bool,
}

/// The result of one step of the state machine.
enum Step {
    /// An event for the session.
    Event(Event),
    /// No event yet. Step again.
    Again,
    /// Blocked until more input arrives or the session decides.
    Wait,
}

impl ImapServer {
    /// Creates the state machine for a new connection. The session sends the greeting.
    #[must_use]
    pub fn new(append_limit: AppendLimit) -> Self {
        Self {
            append_limit,
            state: SessionState::NotAuthenticated,
            input: Input::default(),
            command: Vec::new(),
            encoding: Encoding::Ascii,
            shared_root: SharedRoot::default(),
            mode: Mode::Line,
            consecutive_errors: 0,
        }
    }

    /// Takes octets from the client.
    pub fn handle_input(&mut self, octets: &[u8]) {
        if !matches!(self.mode, Mode::Ended) {
            self.input.extend(octets);
        }
    }

    /// Whether the caller should read from the client now. While this is false, [`ImapServer::poll`] has an event or the session
    /// has a decision to make.
    #[must_use]
    pub fn wants_input(&self) -> bool {
        !matches!(self.mode, Mode::Ended) && self.input.len() < INPUT_BYTES_MAX
    }

    /// Returns the next event, or `None` while waiting for more input or for the session's decision on an announced message.
    pub fn poll(&mut self) -> Option<Event> {
        loop {
            match self.step() {
                Step::Event(event) => return Some(event),
                Step::Again => {}
                Step::Wait => return None,
            }
        }
    }

    /// The current session state.
    #[must_use]
    pub fn state(&self) -> SessionState {
        self.state
    }

    /// Takes the input after the last command, for a proxy that relays the rest of the session.
    pub fn take_unread_input(&mut self) -> bytes::Bytes {
        self.input.take(u64::MAX).unwrap_or_default()
    }

    /// Sets the session state. Later commands are validated against it.
    pub fn set_state(&mut self, state: SessionState) {
        self.state = state;
    }

    /// The text encoding that the client uses.
    #[must_use]
    pub fn encoding(&self) -> Encoding {
        self.encoding
    }

    /// The client has enabled UTF8=ACCEPT or IMAP4rev2, for the rest of the connection.
    pub fn enable_utf8(&mut self) {
        self.encoding = Encoding::Utf8;
    }

    /// The root of other accounts in the names of commands. `#shared` is accepted beside it.
    #[must_use]
    pub fn shared_root(&self) -> &SharedRoot {
        &self.shared_root
    }

    /// Sets [`Self::shared_root`] for later commands.
    pub fn set_shared_root(&mut self, root: SharedRoot) {
        self.shared_root = root;
    }

    /// Accepts the announced message: its octets follow as events.
    pub fn accept_append(&mut self) {
        self.mode = match std::mem::replace(&mut self.mode, Mode::Line) {
            Mode::AppendOffered {
                command,
                size,
                synchronizing: true,
            } => Mode::AppendAccepted { command, size },
            Mode::AppendOffered { command, size, .. } => Mode::AppendOctets {
                command,
                remaining: size,
            },
            other => other,
        };
    }

    /// Refuses the announced message and its whole command. The session sends the tagged NO itself. Octets that the client sends
    /// anyway are discarded, including further messages of the command.
    pub fn refuse_append(&mut self) {
        self.mode = match std::mem::replace(&mut self.mode, Mode::Line) {
            Mode::AppendOffered {
                synchronizing: true, ..
            } => Mode::Line,
            Mode::AppendOffered { size, .. } => Mode::Skip { remaining: size },
            other => other,
        };
    }

    /// Call after the IDLE command with `tag`. The next line ends IDLE. The session sends the continuation.
    pub fn begin_idle(&mut self, tag: Tag) {
        self.expect_instead_of_command(Mode::Idle { tag });
    }

    /// Call after the AUTHENTICATE command with `tag`, and after each of its lines except the last. The next line is then read as
    /// a SASL response. The session sends the challenge.
    pub fn expect_auth_line(&mut self, tag: Tag) {
        self.expect_instead_of_command(Mode::Auth { tag });
    }

    fn expect_instead_of_command(&mut self, mode: Mode) {
        if matches!(self.mode, Mode::Line) && self.command.is_empty() {
            self.mode = mode;
        }
    }

    /// Call between the OK to STARTTLS and the handshake. Discards plaintext received after that command, since an attacker could
    /// have injected it (RFC 3501 6.2.1, RFC 2595 2.1).
    pub fn reset_after_starttls(&mut self) {
        if !matches!(self.mode, Mode::Ended) {
            *self = Self::new(self.append_limit);
        }
    }

    /// Call after the OK to COMPRESS. Returns the input received after that command, which is already compressed (RFC 4978 3).
    pub fn take_input(&mut self) -> bytes::Bytes {
        self.input.take(u64::MAX).unwrap_or_default()
    }

    fn step(&mut self) -> Step {
        match &self.mode {
            Mode::Line => self.step_line(),
            Mode::Literal { remaining } => self.step_literal(*remaining),
            Mode::AppendOffered { .. } | Mode::Ended => Step::Wait,
            Mode::AppendAccepted { .. } => self.step_accepted(),
            Mode::AppendOctets { .. } => self.step_message(),
            Mode::AppendTail { .. } => self.step_append_tail(),
            Mode::Skip { remaining } => self.step_skip(*remaining),
            Mode::SkipLine => self.step_skip_line(),
            Mode::Idle { .. } | Mode::Auth { .. } => self.step_exchange(),
        }
    }

    /// Returns the next line, or the step to take if there is none.
    fn next_line(&mut self) -> Result<bytes::Bytes, Step> {
        let len_max = if self.state.is_authenticated() {
            LINE_BYTES_MAX
        } else {
            LINE_BYTES_MAX_BEFORE_LOGIN
        };
        match self.input.take_line(len_max) {
            Line::Incomplete => Err(Step::Wait),
            Line::TooLong => Err(self.fatal("the line is too long")),
            Line::Complete(text) => Ok(text),
        }
    }

    fn step_line(&mut self) -> Step {
        let line = match self.next_line() {
            Ok(line) => line,
            Err(step) => return step,
        };
        let line_start = self.command.len();
        let bytes = line_start + line.len();
        if bytes > COMMAND_BYTES_MAX && (bytes > SETMETADATA_BYTES_MAX + LINE_BYTES_MAX || !self.is_setmetadata()) {
            return self.fatal("the command is too long");
        }
        self.command.extend_from_slice(&line);
        match literal_marker(&line) {
            Some(mut marker) => {
                marker.start += line_start;
                self.step_marker(marker)
            }
            None => self.step_command_end(),
        }
    }

    /// Whether the buffered command is a SETMETADATA that is allowed in this state.
    fn is_setmetadata(&self) -> bool {
        let head = read_head(&self.command, self.encoding, self.shared_root.clone());
        self.state.is_authenticated() && head.is_ok_and(|head| head.verb == command::metadata::SET_VERB)
    }

    fn step_command_end(&mut self) -> Step {
        let octets = std::mem::take(&mut self.command);
        let mut head = match read_head(&octets, self.encoding, self.shared_root.clone()) {
            Ok(head) => head,
            Err((tag, refusal)) => return self.reject(tag, refusal),
        };
        let parsed = if head.verb == command::append::VERB {
            Err(Refusal::bad("APPEND ends in a mailbox and the literal of a message"))
        } else {
            command::read_arguments(&head.verb, &mut head.arguments)
        };
        let tag = head.tag;
        match parsed {
            Ok(command) if !command.allowed_in(self.state) => self.reject(Some(tag), wrong_state_refusal()),
            Ok(command) => {
                self.consecutive_errors = 0;
                Step::Event(Event::Command(Tagged { tag, command }))
            }
            Err(refusal) => self.reject(Some(tag), refusal),
        }
    }

    /// Handles a line that is not a command: the end of IDLE, or an AUTHENTICATE response.
    fn step_exchange(&mut self) -> Step {
        let line = match self.next_line() {
            Ok(line) => line,
            Err(step) => return step,
        };
        match std::mem::replace(&mut self.mode, Mode::Line) {
            Mode::Idle { tag } if line.trim_ascii().eq_ignore_ascii_case(b"DONE") => {
                Step::Event(Event::IdleDone { tag })
            }
            Mode::Idle { tag } => self.reject(Some(tag), Refusal::bad("IDLE ends in DONE")),
            Mode::Auth { tag } => match read_auth_line(line.trim_ascii()) {
                Ok(Some(response)) => Step::Event(Event::AuthLine(response)),
                Ok(None) => self.reject(Some(tag), Refusal::bad("cancelled")),
                Err(refusal) => self.reject(Some(tag), refusal),
            },
            other => {
                self.mode = other;
                Step::Again
            }
        }
    }

    fn reject(&mut self, tag: Option<Tag>, refusal: Refusal) -> Step {
        if refusal.kind == RefusalKind::Bad {
            self.consecutive_errors += 1;
        }
        let errors_max = if self.state.is_authenticated() {
            ERRORS_MAX
        } else {
            ERRORS_MAX_BEFORE_LOGIN
        };
        if self.consecutive_errors >= errors_max {
            return self.fatal("too many bad commands");
        }
        Step::Event(Event::Rejected(refusal.with_tag(tag)))
    }

    fn fatal(&mut self, text: &'static str) -> Step {
        self.mode = Mode::Ended;
        self.input.clear();
        self.command = Vec::new();
        Step::Event(Event::Fatal { text })
    }
}

fn wrong_state_refusal() -> Refusal {
    Refusal::bad("this command is not allowed in this state")
}

/// Omits the buffered input, which may contain a password.
impl fmt::Debug for ImapServer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ImapServer")
            .field("state", &self.state)
            .field("mode", &self.mode)
            .field("input_bytes", &self.input.len())
            .field("command_bytes", &self.command.len())
            .finish_non_exhaustive()
    }
}
