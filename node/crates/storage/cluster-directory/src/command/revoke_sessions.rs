//! RevokeSessions: ends the sessions of an account at all nodes, and revokes its OAuth tokens. From level 23 on.

use mail_model::AccountId;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, existing_account};
use crate::rejection::CommandError;
use crate::{access, key, rows};

/// Ends all sessions of mail clients and browsers, and revokes the tokens issued so far. The passwords stay valid.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RevokeSessions {
    /// The account.
    #[n(0)]
    pub account: AccountId,
}

impl RevokeSessions {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let mut record = existing_account(txn, self.account)?;
        record.end_sessions(applied.index.0);
        record.login_rules.tokens_revoked_ms = Some(applied.log_time_ms);
        rows::write(txn, key::account(self.account), &record);
        access::emit_access_event(txn, self.account);
        Ok(ChangeReply::Done)
    }
}

#[cfg(test)]
mod tests {
    use mail_model::Level;

    use super::*;
    use crate::rejection::Rejection;
    use crate::testing::Replica;

    #[test]
    fn sessions_and_tokens_end_and_the_password_stays() {
        let mut replica = Replica::with_domain("a.org").at_level(Level::ACCOUNT_ITEMS);
        let account = replica.add_active_account("ann@a.org");
        let before = replica.account(account);
        replica.apply_ok(RevokeSessions { account });
        let after = replica.account(account);
        assert!(after.credential_version > before.credential_version);
        assert!(after.login_rules.tokens_revoked_ms.is_some());
        assert_eq!(after.credentials, before.credentials);
        assert_eq!(after.password_version, Some(before.credential_version));
    }

    #[test]
    fn lower_level_rejects_it() {
        let mut replica = Replica::with_domain("a.org").at_level(Level::RESTORED_FOLDERS_IN_JMAP);
        let account = replica.add_active_account("ann@a.org");
        let rejection = replica.apply_rejected(RevokeSessions { account });
        assert!(matches!(rejection, Rejection::Unreadable { .. }), "{rejection:?}");
    }
}
