//! The I/O loop of SMTP and POP3 sessions: sends the machine's output, feeds it the client's input, and returns its next event.
//!
//! IMAP has its own loop over the same [`Channel`]: its machine does not wait for answers, the session writes the replies, and
//! IDLE also waits for mailbox updates.
//!
//! Invariants
//! - Nothing is read while a reply is buffered, so input that follows a reply is read only after that reply was sent.
//! - At most [`OUTPUT_BYTES`] of replies and one piece of a message are buffered. A client that does not read them in time is
//!   disconnected.
//! - Unparsed cleartext input is discarded before TLS.
//!
//! Must not know: the protocol's messages.

use std::time::Instant;

use line_wire::{Machine, WrongAnswer};
use net::connection::Connection;
use tokio::sync::watch;
use tokio::time::sleep_until;

use super::channel::{Channel, ChannelEvent, ChannelLimits, Disconnected, Halt, now};
use super::limits::{
    CLOSE_TIMEOUT, CONNECTION_LIFETIME_MAX, OUTPUT_BYTES, OUTPUT_RETAINED_BYTES_MAX, READ_BYTES_QUIET,
};

/// The limits of the channel of a pump.
pub static CHANNEL_LIMITS: ChannelLimits = ChannelLimits {
    output_retained_bytes_max: OUTPUT_RETAINED_BYTES_MAX,
    zero_copy_bytes_min: OUTPUT_BYTES,
    read_bytes_quiet: READ_BYTES_QUIET,
    close_timeout: CLOSE_TIMEOUT,
    max_lifetime: Some(CONNECTION_LIFETIME_MAX),
};

/// The session is over.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct End;

impl From<Disconnected> for End {
    fn from(Disconnected: Disconnected) -> Self {
        Self
    }
}

impl From<WrongAnswer> for End {
    fn from(error: WrongAnswer) -> Self {
        tracing::error!(%error, "a session gave its state machine an unexpected answer");
        Self
    }
}

/// Drives a wire machine over a [`Channel`].
pub struct Pump<M> {
    /// Carries the machine's input and output.
    pub channel: Channel,
    /// The state machine of the wire protocol.
    pub machine: M,
    /// When the session times out, regardless of client activity.
    pub deadline: Option<Instant>,
}

impl<M: Machine> Pump<M> {
    /// Joins a machine to its client.
    pub fn new(connection: Connection, machine: M, stopping: watch::Receiver<bool>) -> Self {
        let channel = Channel::new(connection, &CHANNEL_LIMITS, stopping);
        Self {
            channel,
            machine,
            deadline: None,
        }
    }

    /// Sends and reads until the machine has an event, and returns it. Not cancel safe.
    pub async fn next(&mut self) -> Result<M::Event, Disconnected> {
        loop {
            let event = self.machine.next_event();
            let output = self.machine.take_output();
            self.channel.send(&output).await?;
            if let Some(event) = event {
                return Ok(event);
            }
            if !output.is_empty() || !self.channel.out.is_empty() {
                // The machine may have paused on a full output buffer, and have more output without new input.
                self.flush().await?;
            } else {
                self.wait_for_input().await?;
            }
        }
    }

    /// Moves the machine's output to the send buffer, which is written once it is full. A short reply thus leaves in one
    /// write, however many parts it has. Not cancel safe.
    pub async fn buffer_output(&mut self) -> Result<(), Disconnected> {
        let output = self.machine.take_output();
        self.channel.send(&output).await
    }

    /// Sends all output of the machine. Not cancel safe.
    pub async fn flush(&mut self) -> Result<(), Disconnected> {
        self.buffer_output().await?;
        self.channel.flush().await
    }

    /// Waits for input, a timeout, or a signal to end the session.
    async fn wait_for_input(&mut self) -> Result<(), Disconnected> {
        let capacity = self.machine.input_capacity();
        if capacity == 0 {
            // The session left an event unanswered. Waiting would deadlock.
            tracing::error!("a session left an event unanswered, closing the connection");
            return Err(Disconnected);
        }
        let (since, ends_at) = (now(), self.deadline.into_iter().chain(self.channel.ends_at).min());
        // The timer below never fires for a client that sends without a pause.
        if ends_at.is_some_and(|ends_at| ends_at <= since) {
            self.machine.time_out();
            return Ok(());
        }
        let deadline = self.machine.deadline(since);
        let deadline = ends_at.map_or(deadline, |ends_at| deadline.min(ends_at));
        tokio::select! {
            biased;
            event = self.channel.next_input(capacity) => match event? {
                ChannelEvent::Client(input) => {
                    let consumed = self.machine.receive(&input, now());
                    assert_eq!(consumed, input.len(), "no more was read than there is room");
                }
                ChannelEvent::Halt(Halt::Stopping) => self.machine.shut_down(),
                ChannelEvent::Halt(Halt::LockedOut) => self.machine.lock_out(),
            },
            () = sleep_until(deadline.into()) => self.machine.time_out(),
        }
        Ok(())
    }

    /// Starts TLS, after the session has accepted the request at the machine.
    pub async fn start_tls(&mut self) -> Result<(), End> {
        self.flush().await?;
        self.channel.start_tls().await?;
        Ok(self.machine.tls_started(now())?)
    }

    /// Sends the remaining output, and closes the connection.
    pub async fn close(mut self) {
        if self.flush().await.is_ok() {
            self.channel.close().await;
        }
    }
}
