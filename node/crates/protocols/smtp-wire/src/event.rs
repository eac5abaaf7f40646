//! The notifications and questions from the state machine to the session.

use bytes::Bytes;
use line_wire::SaslStep;
use mail_model::{ForwardPath, RecipientDsn};

use crate::command::{Hello, MailRequest};
use crate::intake::{Fault, MessageFacts};

/// One step of a connection, in the order of the client's commands.
///
/// Events marked *question* need an answer: [`accept`](crate::Server::accept) or [`refuse`](crate::Server::refuse), or
/// [`conclude`](crate::Server::conclude) for [`DataEnd`](Event::DataEnd). Input is not processed until then.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    /// The client has sent its greeting. Already answered.
    Hello(Hello),
    /// *Question*: may this sender begin a transaction?
    Mail(MailRequest),
    /// *Question*: is this recipient accepted? The recipient has DSN parameters only if DSN is offered.
    Rcpt(ForwardPath, RecipientDsn),
    /// *Question*: can a message be stored now? Its bytes follow.
    DataStart,
    /// The next bytes of the message.
    Chunk(Bytes),
    /// The message is rejected, and the bytes received so far must be discarded. The state machine discards the remainder of the
    /// message and replies for every recipient itself, which ends the transaction. No [`DataStart`](Event::DataStart) precedes
    /// this event if the declared size of the first chunk is too large.
    DataRefused(Fault),
    /// *Question*: the message is complete. Call [`conclude`](crate::Server::conclude) once for SMTP and submission. For LMTP,
    /// call it once per accepted recipient, in the order of RCPT.
    DataEnd(MessageFacts),
    /// The transaction is aborted, and any partial message must be discarded. Already answered.
    Reset,
    /// *Question*: does this step of AUTH log the client in? [`challenge`](crate::Machine::challenge) and
    /// [`reject_response`](crate::Machine::reject_response) answer it, too.
    Auth(SaslStep),
    /// *Question*: can TLS be started? After [`accept`](crate::Server::accept), the session sends the output, discards any clear
    /// text that it has read ahead, negotiates TLS, and calls [`tls_started`](crate::Machine::tls_started). If the handshake
    /// fails, it closes the connection.
    StartTls,
    /// The client has quit, and any open transaction is dropped. The session sends the output and closes the connection.
    Quit,
    /// The state machine ends the connection, and any open transaction is dropped. The session sends the output and closes the
    /// connection.
    Closed(CloseReason),
}

/// Why the machine ended a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CloseReason {
    /// Too many malformed, out-of-sequence or unknown commands.
    TooManyErrors,
    /// Too many failed logins.
    TooManyAuthFailures,
    /// Too many recipients were refused.
    TooManyRefusedRecipients,
    /// Too many commands that led to no message.
    TooManyCommands,
    /// Too many transactions.
    TooManyTransactions,
    /// Too many bytes of refused messages.
    TooMuchDiscarded,
    /// An HTTP request.
    OtherProtocol,
    /// A BDAT without a valid size, so the following data cannot be distinguished from commands.
    BadChunkSize,
    /// The client was silent for too long.
    TimedOut,
    /// The node is shutting down.
    ShuttingDown,
    /// The authenticated user is no longer allowed to log in.
    LockedOut,
    /// The session answered with 421.
    BySession,
}
