//! The interface between a session and the state machine of a line protocol.

use std::time::Instant;

use bytes::Bytes;

/// The session's answer does not match the pending question, or no question is pending.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the answer does not match a pending question")]
pub struct WrongAnswer;

/// The server's side of one connection.
///
/// A session passes its input to [`receive`](Self::receive), drains [`next_event`](Self::next_event), and sends
/// [`take_output`](Self::take_output). It repeats the last two steps until there are no events and no output. Then it reads more,
/// as long as the machine [wants input](Self::wants_input). Some events are questions, which the session answers through
/// protocol-specific methods.
pub trait Machine {
    /// The notifications and questions for the session.
    type Event;

    /// Free space in the input buffer, in bytes. While it is zero, do not read from the client.
    fn input_capacity(&self) -> usize;

    /// Whether the machine takes input now.
    fn wants_input(&self) -> bool {
        self.input_capacity() > 0
    }

    /// Buffers bytes from the client and returns how many were accepted: at most [`input_capacity`](Self::input_capacity). Pass
    /// the remaining bytes again when there is space. A closed connection accepts and discards all bytes.
    fn receive(&mut self, bytes: &[u8], now: Instant) -> usize;

    /// Returns the next event, if the input yields one, no question is pending, and the output buffer is not full.
    fn next_event(&mut self) -> Option<Self::Event>;

    /// The bytes to be sent to the client. Empty when there are none.
    fn take_output(&mut self) -> Bytes;

    /// Call when the TLS handshake is complete. The client starts over, and all state learned from it is discarded (RFC 3207
    /// 4.2).
    ///
    /// # Errors
    /// Fails if the session has not approved the start of TLS.
    fn tls_started(&mut self, now: Instant) -> Result<(), WrongAnswer>;

    /// Sets the SASL mechanisms to offer wherever authentication is allowed. Initially there are none.
    fn offer_mechanisms(&mut self, mechanisms: &'static [&'static str]);

    /// Answers a [`SaslStep`](crate::SaslStep): the exchange goes on with this challenge.
    ///
    /// # Errors
    /// Fails if no SASL step is pending.
    fn challenge(&mut self, challenge: &[u8]) -> Result<(), WrongAnswer>;

    /// Answers a SASL step whose response is malformed for its mechanism. This counts as a client error and ends the exchange.
    ///
    /// # Errors
    /// Fails if no SASL step is pending.
    fn reject_response(&mut self) -> Result<(), WrongAnswer>;

    /// The deadline for more input, if the session has been waiting since `waiting_since`. Not used while a question is pending
    /// or output is being sent, because then the client is waiting for the server.
    fn deadline(&self, waiting_since: Instant) -> Instant;

    /// The deadline has passed: closes the connection.
    fn time_out(&mut self);

    /// The node is shutting down. Closes the connection as soon as no reply or message is in progress.
    fn shut_down(&mut self);

    /// The authenticated user is no longer allowed to log in. Closes the connection as soon as no reply or message is in progress
    /// and the protocol allows a reply.
    fn lock_out(&mut self);
}
