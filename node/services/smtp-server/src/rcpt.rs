//! RCPT (RFC 5321 3.3).

use mail_model::{ForwardPath, RecipientDsn};
use net::budget::Reached;
use tokio::time::timeout;

use super::session::{End, Session};
use super::words;

impl Session {
    pub(super) async fn rcpt(&mut self, recipient: ForwardPath, dsn: RecipientDsn) -> Result<(), End> {
        if let Some(reply) = self.charge.refusal() {
            return Ok(self.pump.machine.refuse(reply)?);
        }
        let transaction = self.transaction.as_mut().ok_or(End)?;
        let Err(refusal) = transaction.take(recipient, dsn).await else {
            return Ok(self.pump.machine.accept()?);
        };
        let reply = words::refusal(refusal);
        let is_permanent = reply.is_permanent();
        self.pump.machine.refuse(reply)?;
        if is_permanent {
            self.slow_down().await?;
        }
        Ok(())
    }

    /// Slows a network that guesses addresses, and with it the questions to the leader of the system group.
    ///
    /// The pause follows the reply, so that no refusal is out of date when it is sent (DESIGN D16). A client that hangs up
    /// gains nothing: its connection counts until the pause is over.
    async fn slow_down(&mut self) -> Result<(), End> {
        let pause = self.context.budgets.senders.count_refused(self.client());
        if pause.is_zero() {
            return Ok(());
        }
        let peer = self.pump.channel.connection.peer();
        self.context
            .session
            .refusals
            .report(Reached::RefusedRecipients, peer.ip());
        let sent = self.pump.flush().await;
        let mut stopping = self.context.session.stopping.clone();
        if timeout(pause, stopping.wait_for(|stopping| *stopping)).await.is_ok() {
            line_wire::Machine::shut_down(&mut self.pump.machine);
        }
        Ok(sent?)
    }
}
