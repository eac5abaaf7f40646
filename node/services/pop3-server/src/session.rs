//! The state of a POP3 session, and the dispatch of its events.

use std::sync::Arc;

use mail_session::channel::now;
use mail_session::login::{auth_policy, tls_state};
use mail_session::pump::Pump;
use mail_session::sasl::Exchange;
use net::connection::Connection;
use pop3_wire::{Config, Event, Refusal, Server};

use super::lock::LockedMaildrop;
use super::read_ahead::ReadAhead;
use crate::Pop3Context;
pub(super) use mail_session::pump::End;

/// The state of one POP3 connection.
pub(super) struct Session {
    pub(super) pump: Pump<Server>,
    pub(super) context: Arc<Pop3Context>,
    /// The SASL exchange of an AUTH command in progress.
    pub(super) exchange: Option<Exchange>,
    /// The locked maildrop, held from login until QUIT.
    pub(super) maildrop: Option<LockedMaildrop>,
    pub(super) read_ahead: ReadAhead,
}

impl Session {
    pub(super) fn new(connection: Connection, context: Arc<Pop3Context>) -> Self {
        let config = Config {
            host: context.session.settings.host.to_string(),
            tls: tls_state(&connection),
            passwords: auth_policy(&connection, &context.session),
        };
        let stopping = context.session.stopping.clone();
        Self {
            pump: Pump::new(connection, Server::new(config, now()), stopping),
            context,
            exchange: None,
            maildrop: None,
            read_ahead: ReadAhead::default(),
        }
    }

    /// Runs the session until it ends.
    pub(super) async fn run(mut self) {
        self.offer_mechanisms();
        while let Ok(event) = self.pump.next().await {
            if self.handle_event(event).await.is_err() {
                break;
            }
        }
        // Release the lock before the final reply: the client may reconnect as soon as it has read that reply.
        if let Some(maildrop) = self.maildrop.take() {
            maildrop.release().await;
        }
        self.pump.close().await;
    }

    async fn handle_event(&mut self, event: Event) -> Result<(), End> {
        match event {
            Event::Auth(credentials) => self.auth(&credentials).await,
            Event::Sasl(step) => self.sasl_step(step).await,
            Event::Retrieve { .. } | Event::Commit(_) if self.has_lost_lock() => {
                self.pump.machine.hang_up();
                Ok(())
            }
            Event::Retrieve { index, lines } => self.retrieve(index, lines).await,
            Event::Commit(indexes) => self.commit(&indexes).await,
            Event::StartTls => self.start_tls().await,
            Event::Quit => Err(End),
            Event::Closed(reason) => {
                tracing::debug!(?reason, "POP3 connection closed");
                Err(End)
            }
        }
    }

    /// Whether another session may hold the maildrop by now. If so, this session must end.
    fn has_lost_lock(&self) -> bool {
        self.maildrop.as_ref().is_none_or(LockedMaildrop::is_lost)
    }

    async fn start_tls(&mut self) -> Result<(), End> {
        if !self.pump.channel.connection.can_start_tls() {
            return Ok(self.pump.machine.refuse(Refusal::TlsUnavailable)?);
        }
        self.pump.machine.accept_tls()?;
        self.pump.start_tls().await?;
        self.offer_mechanisms();
        Ok(())
    }
}
