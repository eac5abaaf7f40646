//! AddAddress: adds an address to an account.

use mail_model::{AccountId, Address};
use minicbor::{Decode, Encode};
use replication::StateTxn;

use super::{ChangeReply, assign_address, ensure_address_unused, ensure_own_domain, existing_account};
use crate::key;
use crate::limits::ACCOUNT_ADDRESSES_MAX;
use crate::rejection::{CommandError, Rejection};
use crate::rows;

/// Gives an account an additional address for receiving, sending and logging in.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AddAddress {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The address.
    #[n(1)]
    pub address: Address,
}

impl AddAddress {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        let account = self.account;
        let mut record = existing_account(txn, account)?;
        ensure_own_domain(txn, self.address.domain())?;
        if record.addresses.contains(&self.address) {
            return Ok(ChangeReply::Done);
        }
        ensure_address_unused(txn, &self.address)?;
        if record.addresses.len() >= ACCOUNT_ADDRESSES_MAX {
            return Err(Rejection::too_many("addresses of an account", ACCOUNT_ADDRESSES_MAX).into());
        }
        record.addresses.push(self.address.clone());
        assign_address(txn, &self.address, account)?;
        rows::write(txn, key::account(account), &record);
        Ok(ChangeReply::Done)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Replica, address};

    #[test]
    fn added_address_resolves_and_primary_address_is_unchanged() {
        let mut replica = Replica::with_domain("a.org");
        let ann = replica.add_active_account("ann@a.org");
        replica.add_address(ann, "ann.b@a.org");
        replica.add_address(ann, "ann.b@a.org");
        assert_eq!(replica.accounts_of("ann.b@a.org"), [ann]);
        let names = ["ann@a.org", "ann.b@a.org"].map(address);
        assert_eq!(replica.account(ann).addresses, names);
    }

    #[test]
    fn address_of_another_account_is_rejected() {
        let mut replica = Replica::with_domain("a.org");
        replica.add_active_account("ann@a.org");
        let account = replica.add_active_account("bob@a.org");
        let address = address("ann@a.org");
        let rejection = replica.apply_rejected(AddAddress { account, address });
        assert!(matches!(rejection, Rejection::AddressTaken { .. }));
    }

    #[test]
    fn addresses_per_account_are_limited() {
        let mut replica = Replica::with_domain("a.org");
        let account = replica.add_active_account("ann@a.org");
        for n in 1..ACCOUNT_ADDRESSES_MAX {
            replica.add_address(account, &format!("ann{n}@a.org"));
        }
        let address = address("ann.last@a.org");
        let rejection = replica.apply_rejected(AddAddress { account, address });
        assert!(matches!(rejection, Rejection::TooMany { .. }));
    }
}
