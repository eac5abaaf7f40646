//! The session itself: what it knows of its client, and which file answers which event.

use std::sync::Arc;

use auth::LoggedIn;
use delivery::limits::{ACCOUNTS_MAX, STORED_WITHIN};
use delivery::{DeliveryContext, Message, OpenDeliveries, Transaction};
use directory::Read;
use mail_session::channel::now;
use mail_session::login::{auth_policy, tls_of};
use mail_session::pump::Pump;
use mail_session::sasl::Exchange;
use net::connection::Connection;
use smtp_wire::limits::{CHUNK_BYTES_MAX, FINAL_REPLY_TIME_MAX, HELLO_BYTES_MAX, RECIPIENTS_MAX};
use smtp_wire::{AuthPolicy, Config, Event, Profile, Server, replies};

use super::budget::Charge;
use crate::SmtpContext;
pub(super) use mail_session::pump::End;

const _: () = assert!(CHUNK_BYTES_MAX <= 256 << 10, "a chunk is less than a piece of a body");
const _: () = assert!(
    STORED_WITHIN.as_secs() < FINAL_REPLY_TIME_MAX.as_secs(),
    "the reply has its way to go"
);
const _: () = assert!(ACCOUNTS_MAX >= RECIPIENTS_MAX);
const _: () = assert!(HELLO_BYTES_MAX <= mail_message::limits::TRACE_NAME_BYTES_MAX);

/// See the module.
pub(super) struct Session {
    pub(super) pump: Pump<Server>,
    pub(super) context: Arc<SmtpContext>,
    pub(super) profile: Profile,
    /// AUTH, between its lines.
    pub(super) exchange: Option<Exchange>,
    /// Who has logged in.
    pub(super) user: Option<LoggedIn>,
    /// From an accepted MAIL to the end of its message.
    pub(super) transaction: Option<Transaction>,
    /// What its message takes of the budgets.
    pub(super) charge: Charge,
    /// What has come of its message.
    pub(super) message: Option<Message>,
    /// What the client was told to be delivered, until it shows that it has heard so (DESIGN M14).
    pub(super) unheard: Vec<OpenDeliveries>,
    /// The client was still waiting when the last of these replies was ready. A proxy acknowledges a reply also for a client that
    /// has left.
    was_waiting: bool,
}

impl Session {
    pub(super) fn new(connection: Connection, context: Arc<SmtpContext>, profile: Profile) -> Self {
        let config = Config {
            profile,
            host: context.session.settings.host.to_string(),
            message_bytes_max: context.session.settings.message_bytes_max,
            tls: tls_of(&connection),
            auth: match profile {
                // A log-in would lead nowhere.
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
            unheard: Vec::new(),
            was_waiting: false,
        }
    }

    /// Goes on until somebody ends it.
    pub(super) async fn run(mut self) {
        self.offer_mechanisms();
        self.offer_dsn().await;
        while let Ok(event) = self.pump.next().await {
            self.close_heard();
            if self.take(event).await.is_err() {
                break;
            }
            self.pump.due = self.charge.deadline();
        }
        // The client's last words may have led to no event.
        self.close_heard();
        self.reset();
        if self.has_left_after_reply().await {
            self.unheard.drain(..).for_each(OpenDeliveries::close);
        }
        self.pump.close().await;
    }

    /// Offers DSN to clients that may send anywhere. A notice for a stranger could go to a forged sender, and strangers' own servers
    /// confirm what they have handed over.
    async fn offer_dsn(&mut self) {
        let DeliveryContext { way_out, directory, .. } = &*self.context.delivery;
        let may_relay = self.profile == Profile::Submission || self.relayer().is_some();
        if may_relay && way_out.is_open(directory, Read::Local).await == Ok(true) {
            self.pump.machine.offer_dsn();
        }
    }

    async fn take(&mut self, event: Event) -> Result<(), End> {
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
                self.was_waiting = false;
                self.data_end(facts).await?;
                // The reply is not sent yet.
                self.was_waiting = self.pump.channel.connection.is_peer_waiting();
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
                // A time-out, or another end on our part, says nothing of what the client has heard.
                self.was_waiting = false;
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

    /// Once the client goes on after our `250`, the same message is another one (DESIGN M14).
    fn close_heard(&mut self) {
        if !self.pump.machine.is_final_reply_unseen() {
            self.unheard.drain(..).for_each(OpenDeliveries::close);
        }
    }

    /// Whether the client ends the connection in order after it has received our `250`. That counts as heard (DESIGN M14).
    async fn has_left_after_reply(&mut self) -> bool {
        !self.unheard.is_empty()
            && self.was_waiting
            && self.pump.flush().await.is_ok()
            && self.pump.channel.connection.ends_in_order().await
    }

    /// Gives the transaction up.
    fn reset(&mut self) {
        self.transaction = None;
        self.charge = Charge::None;
        if let Some(message) = self.message.take() {
            message.abort();
        }
    }
}
