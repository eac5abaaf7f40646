//! The events that the state machine reports to the session.

use bytes::Bytes;

use crate::command::{Append, AppendMessage, AuthResponse, Tagged};
use crate::refusal::Rejected;
use crate::tag::Tag;

/// An action for the session. Events follow the order of the client's input.
#[derive(Clone, Debug, PartialEq)]
pub enum Event {
    /// Execute the command and respond with its tag. For IDLE and AUTHENTICATE, the session either responds at once or sets the
    /// meaning of the next line with [`crate::ImapServer::begin_idle`] or [`crate::ImapServer::expect_auth_line`].
    Command(Tagged),
    /// Send a continuation now: the client waits to send a literal.
    Continue,
    /// The client announced a message. Call [`crate::ImapServer::accept_append`] or [`crate::ImapServer::refuse_append`]. No
    /// other event is produced until then.
    Append(Box<Append>),
    /// The accepted message is complete, and the same command announces another (MULTIAPPEND). Respond as for [`Event::Append`].
    /// A refusal ends the command, and none of its messages is appended.
    AppendNext {
        /// The tag of the APPEND.
        tag: Tag,
        /// The announced message.
        message: AppendMessage,
    },
    /// The next octets of the accepted message; never empty, never with a NUL.
    AppendChunk(Bytes),
    /// The last accepted message and its command are complete. Append all of the command's messages and respond with the tag.
    AppendEnd {
        /// The tag of the APPEND.
        tag: Tag,
    },
    /// Send the refusal. If the refusal has the tag of an APPEND or AUTHENTICATE in progress, that command has ended and its data
    /// must be discarded.
    Rejected(Rejected),
    /// The client's answer to the last challenge.
    AuthLine(AuthResponse),
    /// The client ended its IDLE. Respond with the tag.
    IdleDone {
        /// The tag of the IDLE.
        tag: Tag,
    },
    /// Send BYE with this text and close the connection. This is the last event.
    Fatal {
        /// The human-readable reason.
        text: &'static str,
    },
}
