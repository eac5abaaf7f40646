//! RecordForeignFrom: records that an account submitted a From field that it has no right to use. Administrators can list these
//! records.

use mail_model::AccountId;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, ensure_account_rules_level, ensure_policy_text, existing_account};
use crate::limits::FOREIGN_FROM_BYTES_MAX;
use crate::record::ForeignFrom;
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Adds a record, if [`Sending::should_record`](crate::Sending::should_record) allows it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RecordForeignFrom {
    /// The account that has logged in.
    #[n(0)]
    pub account: AccountId,
    /// See [`ForeignFrom::from`].
    #[n(1)]
    pub from: String,
    /// See [`ForeignFrom::peer`].
    #[n(2)]
    pub peer: String,
}

impl RecordForeignFrom {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        ensure_account_rules_level(applied)?;
        existing_account(txn, self.account)?;
        ensure_policy_text(&self.peer)?;
        if self.from.len() > FOREIGN_FROM_BYTES_MAX {
            return Err(Rejection::too_many("octets of a From address", FOREIGN_FROM_BYTES_MAX).into());
        }
        let mut state = rows::send_as_state(txn, self.account)?;
        if state.should_record(&self.from, applied.log_time_ms) {
            if let Some(old) = state.index_to_replace(&self.from) {
                state.foreign_froms.remove(old);
            }
            state.foreign_froms.push(ForeignFrom {
                from: self.from.clone(),
                peer: self.peer.clone(),
                recorded_ms: applied.log_time_ms,
            });
            rows::write(txn, key::send_as_state(self.account), &state);
        }
        Ok(ChangeReply::Done)
    }
}

#[cfg(test)]
mod tests {
    use mail_model::Level;

    use super::*;
    use crate::limits::{FOREIGN_FROM_RENEWAL_INTERVAL_MS, FOREIGN_FROMS_MAX};
    use crate::testing::Replica;

    #[test]
    fn foreign_from_writes_per_account_and_day_are_bounded() {
        let mut replica = Replica::with_domain("a.org");
        replica.memory.level = Level::ACCOUNT_RULES;
        let account = replica.add_active_account("ann@a.org");
        for (addresses, expected) in [(1, 1), (100, FOREIGN_FROMS_MAX), (100, FOREIGN_FROMS_MAX)] {
            let writes = (0..100).filter(|number| {
                let (from, peer) = (format!("{}@b.org", number % addresses), "::1".to_owned());
                replica.apply_ok(RecordForeignFrom { account, from, peer });
                replica.has_written
            });
            assert_eq!(writes.count(), expected);
            replica.memory.now_ms += FOREIGN_FROM_RENEWAL_INTERVAL_MS;
        }
    }
}
