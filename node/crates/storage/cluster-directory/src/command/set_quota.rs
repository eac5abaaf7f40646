//! SetQuota: sets how much mail an account may store.

use mail_model::AccountId;
use minicbor::{Decode, Encode};
use replication::StateTxn;

use super::{ChangeReply, existing_account};
use crate::key;
use crate::rejection::CommandError;
use crate::rows;

/// Sets the quota of an account. Existing mail is retained, even above the quota.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetQuota {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The quota in bytes, 0 for unlimited; `None` uses the quota of the policy.
    #[n(1)]
    pub quota_bytes: Option<u64>,
}

impl SetQuota {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        let mut record = existing_account(txn, self.account)?;
        record.quota_bytes = self.quota_bytes;
        rows::write(txn, key::account(self.account), &record);
        Ok(ChangeReply::Done)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{PolicyChange, SetPolicy};
    use crate::testing::Replica;

    #[test]
    fn account_quota_overrides_policy_and_zero_is_unlimited() {
        let mut replica = Replica::with_domain("a.org");
        let account = replica.add_active_account("ann@a.org");
        let quota = |replica: &Replica| replica.recipients("ann@a.org")[0].quota_bytes;
        assert_eq!(quota(&replica), None);
        let changes = vec![PolicyChange::DefaultQuotaBytes(Some(1_000))];
        replica.apply_ok(SetPolicy { changes });
        assert_eq!(quota(&replica), Some(1_000));
        for (account_quota, effective) in [(Some(5), Some(5)), (Some(0), None), (None, Some(1_000))] {
            let quota_bytes = account_quota;
            replica.apply_ok(SetQuota { account, quota_bytes });
            assert_eq!(quota(&replica), effective, "{account_quota:?}");
        }
    }
}
