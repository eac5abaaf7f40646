//! Charges the message of a transaction to the budgets of the node, and defers the message when a budget is exhausted.

use mail_session::channel::now;
use net::budget::{Client, ReachedLimit};
use smtp_wire::Profile;
use smtp_wire::limits::MESSAGE_TIMEOUT;

use super::charge::{Charge, reply};
use super::reply_map;
use super::session::Session;

impl Session {
    /// Returns the client to charge. An LMTP client is trusted, because only hosts that the operator has named can speak LMTP.
    pub(super) fn client(&self) -> Client {
        match (&self.user, self.profile) {
            (Some(user), _) => Client::Account(user.account),
            (None, Profile::Lmtp) => Client::Trusted,
            (None, _) => Client::from_address(
                self.pump.channel.connection.peer().ip(),
                &self.context.session.settings.trusted_from,
            ),
        }
    }

    /// Starts charging a message.
    pub(super) fn charge_start(&mut self) {
        if !matches!(self.charge, Charge::None) {
            return;
        }
        let (budgets, client) = (&self.context.budgets, self.client());
        let upload = budgets.uploads.begin(client, MESSAGE_TIMEOUT);
        match upload.and_then(|upload| budgets.senders.begin_message(client).map(|()| upload)) {
            Ok(upload) => self.charge = Charge::Open(Box::new(upload)),
            Err(limit) => self.defer(limit),
        }
    }

    /// Charges a further `bytes` bytes of the message.
    pub(super) fn charge_chunk(&mut self, bytes: usize) {
        let client = self.client();
        let (Charge::Open(upload), Some(message)) = (&mut self.charge, &self.message) else {
            return;
        };
        self.context.budgets.senders.count_bytes(client, bytes as u64);
        upload.record_received(bytes);
        if let Err(limit) = upload.charge(message.footprint()) {
            self.defer(limit);
        }
    }

    /// Reports an upload timeout, if there was one, when the node closes the connection.
    pub(super) fn charge_end(&mut self) {
        if self.charge.deadline().is_some_and(|deadline| deadline <= now()) {
            let client = self.pump.channel.connection.peer().ip();
            self.context.session.refusals.report(ReachedLimit::UploadTime, client);
        }
    }

    fn defer(&mut self, limit: ReachedLimit) {
        self.context
            .session
            .refusals
            .report(limit, self.pump.channel.connection.peer().ip());
        self.charge = Charge::Deferred(limit);
        if let Some(transaction) = self.transaction.take() {
            transaction.refuse(self.message.take(), &reply_map::logged_outcome(&reply(limit)));
        }
    }
}
