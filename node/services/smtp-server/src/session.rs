//! The state of an SMTP session, and the dispatch of its events.

use std::sync::Arc;

use auth::LoggedIn;
use cluster_directory::Read;
use delivery::limits::{ACCOUNTS_MAX, STORE_TIMEOUT};
use delivery::{DeliveryContext, Message, OpenDeliveries, Transaction};
use mail_session::channel::now;
use mail_session::login::{auth_policy, tls_state};
use mail_session::pump::Pump;
use mail_session::sasl::Exchange;
use net::connection::Connection;
use smtp_wire::limits::{CHUNK_BYTES_MAX, FINAL_REPLY_TIME_MAX, HELLO_BYTES_MAX, RECIPIENTS_MAX};
use smtp_wire::{AuthPolicy, Config, Event, Profile, Server, replies};

use super::charge::Charge;
use crate::SmtpContext;
pub(super) use mail_session::pump::End;

const _: () = assert!(
    CHUNK_BYTES_MAX <= 256 << 10,
    "a chunk must be smaller than a piece of a body"
);
const _: () = assert!(
    STORE_TIMEOUT.as_secs() < FINAL_REPLY_TIME_MAX.as_secs(),
    "the reply needs time to reach the client"
);
const _: () = assert!(ACCOUNTS_MAX >= RECIPIENTS_MAX);
const _: () = assert!(HELLO_BYTES_MAX <= mail_message::limits::TRACE_NAME_BYTES_MAX);

/// The state of one SMTP, LMTP or submission connection.
pub(super) struct Session {
    pub(super) pump: Pump<Server>,
    pub(super) context: Arc<SmtpContext>,
    pub(super) profile: Profile,
    /// The SASL exchange of an AUTH command in progress.
    pub(super) exchange: Option<Exchange>,
    /// The logged-in user.
    pub(super) user: Option<LoggedIn>,
    /// The current transaction, from an accepted MAIL to the end of its message.
    pub(super) transaction: Option<Transaction>,
    /// The budget charge of the transaction's message.
    pub(super) charge: Charge,
    /// The part of the transaction's message that has been received so far.
    pub(super) message: Option<Message>,
    /// Acknowledged deliveries, held until the client shows that it has seen the reply (DESIGN M14).
    pub(super) unconfirmed_deliveries: Vec<OpenDeliveries>,
    /// Whether the client was still waiting when the last acknowledgement was ready. This matters because a proxy acknowledges a
    /// reply at the TCP level even if its client has already disconnected.
    client_was_waiting: bool,
}

impl Session {
    pub(super) fn new(connection: Connection, context: Arc<SmtpContext>, profile: Profile) -> Self {
        let config = Config {
            profile,
            host: context.session.settings.host.to_string(),
            message_bytes_max: context.session.settings.message_bytes_max,
            tls: tls_state(&connection),
            auth: match profile {
                // Logging in would grant nothing.
                Profile::Smtp | Profile::Lmtp => AuthPolicy::Hidden,
                Profile::Submission => auth_policy(&connection, &context.session),
            },
        };
        let stopping = context.session.stopping.clone();
        Self {
            pump: Pump::new(connection, Server::new(config, now()), stopping),
            context,
            profile,
            exchange: None,
            user: None,
            transaction: None,
            charge: Charge::None,
            message: None,
            unconfirmed_deliveries: Vec::new(),
            client_was_waiting: false,
        }
    }

    /// Runs the session until it ends.
    pub(super) async fn run(mut self) {
        self.offer_mechanisms();
        self.offer_dsn().await;
        while let Ok(event) = self.pump.next().await {
            self.close_seen_deliveries();
            if self.handle_event(event).await.is_err() {
                break;
            }
            self.pump.deadline = self.charge.deadline();
        }
        // The client's last input may have caused no event.
        self.close_seen_deliveries();
        self.reset();
        if self.closes_after_reply().await {
            self.unconfirmed_deliveries.drain(..).for_each(OpenDeliveries::close);
        }
        self.pump.close().await;
    }

    /// Offers DSN only to clients that may relay. A DSN for any other client could go to a forged sender, and that client's own
    /// server already confirms the handover to its user.
    async fn offer_dsn(&mut self) {
        let DeliveryContext {
            relay_policy,
            directory,
            ..
        } = &*self.context.delivery;
        let may_relay = self.profile == Profile::Submission || self.relayer().is_some();
        if may_relay && relay_policy.is_enabled(directory, Read::Local).await == Ok(true) {
            self.pump.machine.offer_dsn();
        }
    }

    async fn handle_event(&mut self, event: Event) -> Result<(), End> {
        match event {
            Event::Hello(_) => Ok(()),
            Event::Mail(request) => self.mail(request).await,
            Event::Rcpt(recipient, dsn) => self.rcpt(recipient, dsn).await,
            Event::DataStart => self.data_start().await,
            Event::Chunk(bytes) => {
                self.chunk(&bytes).await;
                Ok(())
            }
            Event::DataRefused(fault) => {
                self.data_refused(fault);
                Ok(())
            }
            Event::DataEnd(facts) => {
                self.client_was_waiting = false;
                self.data_end(facts).await?;
                // The reply is not sent yet.
                self.client_was_waiting = self.pump.channel.connection.is_peer_waiting();
                Ok(())
            }
            Event::Reset => {
                self.reset();
                Ok(())
            }
            Event::Auth(step) => self.sasl_step(step).await,
            Event::StartTls => self.start_tls().await,
            Event::Quit => Err(End),
            Event::Closed(reason) => {
                tracing::debug!(?reason, "SMTP connection closed");
                self.charge_end();
                // After a timeout or another close by the server, it is unknown whether the client saw the reply.
                self.client_was_waiting = false;
                Err(End)
            }
        }
    }

    async fn start_tls(&mut self) -> Result<(), End> {
        if !self.pump.channel.connection.can_start_tls() {
            return Ok(self.pump.machine.refuse(replies::tls_unavailable())?);
        }
        self.pump.machine.accept()?;
        self.pump.start_tls().await?;
        self.user = None;
        self.offer_mechanisms();
        Ok(())
    }

    /// Closes the deliveries whose reply the client has seen. Once the client continues after our `250`, an identical message
    /// counts as a new one (DESIGN M14).
    fn close_seen_deliveries(&mut self) {
        if !self.pump.machine.is_final_reply_unseen() {
            self.unconfirmed_deliveries.drain(..).for_each(OpenDeliveries::close);
        }
    }

    /// Whether the client closes the connection cleanly after it has received our `250`. The reply then counts as seen (DESIGN
    /// M14).
    async fn closes_after_reply(&mut self) -> bool {
        !self.unconfirmed_deliveries.is_empty()
            && self.client_was_waiting
            && self.pump.flush().await.is_ok()
            && self.pump.channel.connection.ends_cleanly().await
    }

    /// Aborts the transaction.
    fn reset(&mut self) {
        self.transaction = None;
        self.charge = Charge::None;
        if let Some(message) = self.message.take() {
            message.abort();
        }
    }
}
