//! RCPT (RFC 5321 3.3).

use mail_model::{ForwardPath, RecipientDsn};
use net::budget::ReachedLimit;
use tokio::time::timeout;

use super::reply_map;
use super::session::{End, Session};

impl Session {
    pub(super) async fn rcpt(&mut self, recipient: ForwardPath, dsn: RecipientDsn) -> Result<(), End> {
        if let Some(reply) = self.charge.refusal() {
            return Ok(self.pump.machine.refuse(reply)?);
        }
        let transaction = self.transaction.as_mut().ok_or(End)?;
        let Err(refusal) = transaction.add_recipient(recipient, dsn).await else {
            return Ok(self.pump.machine.accept()?);
        };
        let reply = reply_map::refusal(&refusal);
        let is_permanent = reply.is_permanent();
        self.pump.machine.refuse(reply)?;
        if is_permanent {
            self.slow_down().await?;
        }
        Ok(())
    }

    /// Delays a network that guesses addresses, which also limits the queries to the leader of the system group.
    ///
    /// The delay follows the reply, so that no refusal is stale when it is sent (DESIGN D16). Disconnecting does not help the
    /// client: its connection keeps counting toward the limits until the delay is over.
    async fn slow_down(&mut self) -> Result<(), End> {
        let pause = self.context.budgets.senders.count_refused_recipient(self.client());
        if pause.is_zero() {
            return Ok(());
        }
        let peer = self.pump.channel.connection.peer();
        self.context
            .session
            .refusals
            .report(ReachedLimit::RefusedRecipients, peer.ip());
        let flush_result = self.pump.flush().await;
        let mut stopping = self.context.session.stopping.clone();
        if timeout(pause, stopping.wait_for(|stopping| *stopping)).await.is_ok() {
            line_wire::Machine::shut_down(&mut self.pump.machine);
        }
        Ok(flush_result?)
    }
}
