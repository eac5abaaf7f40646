//! QUIT with messages marked as deleted (RFC 1939 6): the only POP3 command that deletes messages.

use mail_model::Uid;
use mailstore::front::ErrorClass;
use mailstore::limits::MESSAGES_PER_COPY;
use pop3_wire::Refusal;

use super::session::{End, Session};

impl Session {
    pub(super) async fn commit(&mut self, indexes: &[usize]) -> Result<(), End> {
        let locked = self.maildrop.take().ok_or(End)?;
        let items = locked.maildrop().items();
        let uids: Vec<Uid> = indexes
            .iter()
            .filter_map(|index| Some(items.get(*index)?.uid))
            .collect();
        // Stop the renewals first, so that no renewal can overtake the QUIT.
        let maildrop = locked.stop_renewing().await.ok_or(End)?;
        match maildrop.quit(&uids).await {
            Ok(()) => self.acknowledge(uids.len()),
            Err(error) => {
                tracing::warn!(%error, "POP3 messages were not deleted");
                // If the deletion needs several log entries, the first may have been committed. An unreadable response leaves the
                // outcome unknown.
                let is_outcome_known = matches!(error.class(), ErrorClass::User | ErrorClass::Temporary);
                let is_nothing_done = is_outcome_known && uids.len() <= MESSAGES_PER_COPY;
                if is_nothing_done {
                    return Ok(self.pump.machine.refuse(Refusal::Temporary)?);
                }
                self.pump.machine.hang_up();
                Ok(())
            }
        }
    }

    /// Acknowledges the deletion. This is the only function that does so, and it runs after the group has committed and applied
    /// the deletion (DESIGN P1).
    fn acknowledge(&mut self, count: usize) -> Result<(), End> {
        metrics::counter!("holdfast_pop3_deleted_total").increment(count as u64);
        Ok(self.pump.machine.committed()?)
    }
}
