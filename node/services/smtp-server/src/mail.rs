//! MAIL (RFC 5321 3.3): begins a transaction.

use delivery::{Origin, Refusal, Relayer, Transaction, check_sender};
use mail_model::{ReversePath, Rights};
use smtp_wire::{MailRequest, Profile};

use super::charge::Charge;
use super::reply_map;
use super::session::{End, Session};

impl Session {
    pub(super) async fn mail(&mut self, request: MailRequest) -> Result<(), End> {
        let MailRequest {
            reverse_path: sender,
            declared_bytes,
            dsn,
            ..
        } = request;
        if let Err(refusal) = self.check_sender(&sender).await {
            return Ok(self.pump.machine.refuse(reply_map::refusal(&refusal))?);
        }
        let mut transaction = Transaction::new(
            self.context.delivery.clone(),
            self.origin(),
            sender,
            dsn,
            declared_bytes,
        );
        // A client that has logged in as another account files its own copy there, if it may.
        let shared = self.user.as_ref().and_then(|user| user.shared.as_ref());
        if let Some(login) = shared.filter(|login| login.standing.rights.contains(Rights::INSERT)) {
            transaction.skip_shared_sent_copy(login.standing.owner);
        }
        self.transaction = Some(transaction);
        // Reset the charge: a message that was deferred at its first BDAT ends without an event.
        self.charge = Charge::None;
        Ok(self.pump.machine.accept()?)
    }

    /// A logged-in user may send only from their own addresses, and from those of their shares.
    async fn check_sender(&self, sender: &ReversePath) -> Result<(), Refusal> {
        let peer = self.pump.channel.connection.peer().ip();
        match (self.profile, &self.user) {
            (Profile::Smtp | Profile::Lmtp, _) => Ok(()),
            (Profile::Submission, None) => Err(Refusal::SenderNotOwned),
            (Profile::Submission, Some(user)) => {
                check_sender(&self.context.delivery.directory, user.account, peer, sender).await
            }
        }
    }

    /// Returns the client as a relayer, if it may relay. LMTP is only for final delivery.
    pub(super) fn relayer(&self) -> Option<Relayer> {
        match (self.profile, &self.user) {
            (Profile::Submission, Some(user)) => Some(Relayer::Account(user.account, user.group)),
            (Profile::Smtp, _) => self
                .context
                .delivery
                .relay_policy
                .relay_host(self.pump.channel.connection.peer()),
            (Profile::Submission, None) | (Profile::Lmtp, _) => None,
        }
    }

    fn origin(&self) -> Origin {
        let (machine, connection) = (&self.pump.machine, &self.pump.channel.connection);
        Origin {
            service: match self.profile {
                Profile::Smtp => "smtp",
                Profile::Lmtp => "lmtp",
                Profile::Submission => "submission",
            },
            protocol: machine.protocol().to_string(),
            peer: connection.peer(),
            submitter: self.user.as_ref().map(|user| user.account),
            relayer: self.relayer(),
            is_secure: connection.is_secure(),
            hello: machine.hello().map(|hello| hello.name.clone()),
            replies_per_recipient: self.profile == Profile::Lmtp,
            refusal_outcome: |refusal| reply_map::logged_outcome(&reply_map::refusal(refusal)),
        }
    }
}
