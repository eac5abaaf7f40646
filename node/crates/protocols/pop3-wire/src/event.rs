//! The notifications and questions from the state machine to the session.

use line_wire::SaslStep;
use mail_model::PlainCredentials;

/// One step of a connection, in the order of the client's commands.
///
/// Events marked *question* need an answer, and input is not processed until the session answers. Any event except
/// [`Quit`](Event::Quit) and [`Closed`](Event::Closed) can be answered with [`refuse`](crate::Server::refuse). If the outcome of
/// an operation is unknown, the session answers with [`hang_up`](crate::Server::hang_up) (DESIGN P6).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    /// *Question*: are USER and PASS valid, and can the maildrop be locked? Accept with [`log_in`](crate::Server::log_in).
    Auth(PlainCredentials),
    /// *Question*: like [`Auth`](Event::Auth), for a step of the AUTH command. It can also be answered with
    /// [`challenge`](crate::Machine::challenge) or [`reject_response`](crate::Machine::reject_response).
    Sasl(SaslStep),
    /// *Question*: send the message at the zero-based `index` of the maildrop, or for TOP its first `lines` lines. Accept with
    /// [`begin_message`](crate::Server::begin_message).
    Retrieve {
        /// The index, in the order in which the maildrop was filled.
        index: usize,
        /// Lines of the body, for TOP.
        lines: Option<u64>,
    },
    /// *Question*: delete the messages at these ascending indexes, in one command. Call [`committed`](crate::Server::committed)
    /// once the deletion is durable. A [`Quit`](Event::Quit) follows.
    Commit(Vec<usize>),
    /// *Question*: can TLS be started? After [`accept_tls`](crate::Server::accept_tls), the session sends the output, discards
    /// any clear text that it has read ahead, negotiates TLS, and calls [`tls_started`](crate::Machine::tls_started). If the
    /// handshake fails, it closes the connection.
    StartTls,
    /// The client has quit. The session sends the output, closes the connection and releases the lock.
    Quit,
    /// The state machine ends the connection without deleting any message. The session sends the output, closes the connection
    /// and releases the lock.
    Closed(CloseReason),
}

/// Why the machine ended a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CloseReason {
    /// Too many malformed, out-of-sequence or unknown commands.
    TooManyErrors,
    /// Too many failed logins.
    TooManyAuthFailures,
    /// The client was silent for too long.
    TimedOut,
    /// The node is shutting down.
    ShuttingDown,
    /// The authenticated user is no longer allowed to log in.
    LockedOut,
    /// The session hung up.
    BySession,
}
