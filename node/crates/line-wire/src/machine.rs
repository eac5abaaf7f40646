//! What a session does with the machine of any line protocol.

use std::time::Instant;

use bytes::Bytes;

/// An answer that does not fit the question that is open, or comes while none is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the answer fits no open question")]
pub struct WrongAnswer;

/// The server's side of one connection.
///
/// A session gives what it reads to [`receive`](Self::receive), works off [`next_event`](Self::next_event) until there is
/// none, sends [`take_output`](Self::take_output), and goes on with the events until there is no output either; then it
/// reads on while the machine [wants input](Self::wants_input). Some events are questions: the machine of each protocol
/// has methods that answer them.
pub trait Machine {
    /// What the machine tells and asks.
    type Event;

    /// How many bytes the machine takes now. While it is zero, nothing is to be read from the client.
    fn room(&self) -> usize;

    /// Whether the machine takes input now.
    fn wants_input(&self) -> bool {
        self.room() > 0
    }

    /// Takes bytes from the client, and returns how many: at most [`room`](Self::room). Those left over are to be given
    /// again once there is room. On a closed connection they are taken and dropped.
    fn receive(&mut self, bytes: &[u8], now: Instant) -> usize;

    /// The next event, if the input yields one, no question is open, and the client has room for replies.
    fn next_event(&mut self) -> Option<Self::Event>;

    /// The bytes to be sent to the client. Empty when there are none.
    fn take_output(&mut self) -> Bytes;

    /// TLS has been negotiated: the client begins anew, with nothing that was known of it (RFC 3207 4.2).
    ///
    /// # Errors
    /// When the machine was not told before that TLS can be started.
    fn tls_started(&mut self, now: Instant) -> Result<(), WrongAnswer>;

    /// Offers the SASL mechanisms of these names from now on, wherever passwords are taken. At first there are none.
    fn offer_mechanisms(&mut self, mechanisms: &'static [&'static str]);

    /// Answers a [`SaslStep`](crate::SaslStep): the exchange goes on with this challenge.
    ///
    /// # Errors
    /// When that question is not open.
    fn challenge(&mut self, challenge: &[u8]) -> Result<(), WrongAnswer>;

    /// Answers the same: the response does not have the form of its mechanism. That is an error of the client, and ends the
    /// exchange.
    ///
    /// # Errors
    /// When that question is not open.
    fn reject_response(&mut self) -> Result<(), WrongAnswer>;

    /// By when the client must have sent something more, if the session has waited for it since `waiting_since`.
    /// Not asked while a question is open or something is sent: then the client waits for us.
    fn deadline(&self, waiting_since: Instant) -> Instant;

    /// The deadline has passed: closes the connection.
    fn time_out(&mut self);

    /// The node stops: closes the connection as soon as the client has no answer and no message under way.
    fn shut_down(&mut self);

    /// Whoever logged in may do so no more: closes the connection as soon as the client has no answer and no message
    /// under way, and may be told.
    fn lock_out(&mut self);
}
