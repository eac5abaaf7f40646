//! SetSendAs: grants or revokes a send-as right.

use mail_model::AccountId;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, ensure_account_rules_level, existing_account};
use crate::limits::SEND_AS_RIGHTS_MAX;
use crate::record::{SendAs, SendAsState};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Grants or revokes one send-as right. Idempotent.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetSendAs {
    /// The account that sends.
    #[n(0)]
    pub account: AccountId,
    /// The identity that the account sends as.
    #[n(1)]
    pub right: SendAs,
    /// `true` grants the right, `false` revokes it.
    #[n(2)]
    pub allowed: bool,
}

impl SetSendAs {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        ensure_account_rules_level(applied)?;
        existing_account(txn, self.account)?;
        let mut state = rows::send_as_state(txn, self.account)?;
        match (state.rights.contains(&self.right), self.allowed) {
            (false, true) => state.rights.push(self.right.clone()),
            (true, false) => state.rights.retain(|right| *right != self.right),
            _ => return Ok(ChangeReply::Done),
        }
        if state.rights.len() > SEND_AS_RIGHTS_MAX {
            return Err(Rejection::too_many("send-as rights of an account", SEND_AS_RIGHTS_MAX).into());
        }
        store(txn, self.account, &state);
        Ok(ChangeReply::Done)
    }
}

pub(super) fn store(txn: &mut StateTxn<'_>, account: AccountId, state: &SendAsState) {
    if *state == SendAsState::default() {
        txn.delete(key::send_as_state(account));
    } else {
        rows::write(txn, key::send_as_state(account), state);
    }
}

#[cfg(test)]
mod tests {
    use mail_model::Level;

    use super::*;
    use crate::command::{AddDomainAlias, DisableAccount, RemoveAccount, RestoreAccount};
    use crate::testing::{Replica, address, domain};

    fn ann_with(right: SendAs) -> (Replica, SetSendAs) {
        let mut replica = Replica::with_domain("a.org");
        replica.memory.level = Level::ACCOUNT_RULES;
        replica.apply_ok(AddDomainAlias {
            alias: domain("a.net"),
            target_domain: domain("a.org"),
        });
        replica.add_active_account("boss+own@a.org");
        let command = SetSendAs {
            account: replica.add_active_account("ann@a.org"),
            right,
            allowed: true,
        };
        replica.apply_ok(command.clone());
        (replica, command)
    }

    #[test]
    fn send_as_right_covers_domain_aliases_and_subaddresses() {
        let addresses = ["boss@a.org", "boss+x@a.net", "boss+own@a.org", "boss@b.org"];
        for (right, expected) in [
            (SendAs::Address(address("boss@a.org")), [true, true, false, false]),
            (SendAs::Address(address("boss@b.org")), [false, false, false, true]),
            (SendAs::Domain(domain("a.org")), [true, true, true, false]),
        ] {
            let (mut replica, command) = ann_with(right);
            let ann = command.account;
            assert_eq!(addresses.map(|from| replica.may_send_as(ann, from)), expected);
            replica.apply_ok(SetSendAs {
                allowed: false,
                ..command
            });
            assert_eq!(addresses.map(|from| replica.may_send_as(ann, from)), [false; 4]);
        }
    }

    #[test]
    fn a_disabled_or_restored_account_has_no_rights() {
        let (mut replica, SetSendAs { account, .. }) = ann_with(SendAs::Domain(domain("a.org")));
        replica.apply_ok(DisableAccount { account });
        assert!(!replica.may_send_as(account, "boss@a.org"));
        replica.apply_ok(RemoveAccount { account });
        replica.apply_ok(RestoreAccount {
            account,
            credentials: Vec::new(),
        });
        assert!(replica.may_send_as(account, "ann@a.org") && !replica.may_send_as(account, "boss@a.org"));
    }
}
