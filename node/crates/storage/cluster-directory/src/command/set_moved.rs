//! SetMoved: tells senders the new address of somebody who has left.
//!
//! Invariant: whatever gives the old address to an account or an alias deletes the entry. So the mail of a later owner is never
//! referred to the earlier one.

use mail_model::Address;
use minicbor::{Decode, Encode};
use replication::{ShelfError, StateTxn};

use super::{ChangeReply, ensure_own_domain};
use crate::rejection::CommandError;
use crate::{key, rows};

/// Sets or clears the new address for an old one. It applies while the old address is unused, or leads only to disabled accounts.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetMoved {
    /// The old address.
    #[n(0)]
    pub address: Address,
    /// The new address; `None` clears the entry.
    #[n(1)]
    pub moved_to: Option<Address>,
}

impl SetMoved {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        match &self.moved_to {
            Some(moved_to) => {
                ensure_own_domain(txn, self.address.domain())?;
                rows::write(txn, key::moved(&self.address), moved_to);
            }
            None => clear_moved(txn, &self.address)?,
        }
        Ok(ChangeReply::Done)
    }
}

pub(super) fn clear_moved(txn: &mut StateTxn<'_>, address: &Address) -> Result<(), ShelfError> {
    if rows::moved_to(txn, address)?.is_some() {
        txn.delete(key::moved(address));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use mail_model::Level;

    use super::*;
    use crate::command::{DisableAccount, RemoveAccount, SetCatchAll};
    use crate::query::Resolution;
    use crate::record::Target;
    use crate::testing::{Replica, address, domain};

    #[test]
    fn senders_get_the_new_address_until_somebody_else_has_the_old_one() {
        let mut replica = Replica::with_domain("a.org").at_level(Level::PERSONS);
        let [keeper, account] = ["keeper@a.org", "ann@a.org"].map(|name| replica.add_active_account(name));
        let (domain, target) = (domain("a.org"), Some(Target::Account(keeper)));
        replica.apply_ok(SetCatchAll { domain, target });
        replica.apply_ok(SetMoved {
            address: address("ann@a.org"),
            moved_to: Some(address("ann@far.org")),
        });
        assert_eq!(replica.accounts_of("ann@a.org"), [account]);
        let moved = [(); 2].map(|()| Resolution::Moved(address("ann@far.org")));
        let resolutions = |replica: &Replica| ["ann@a.org", "ann+x@a.org"].map(|name| replica.resolve(name));
        replica.apply_ok(DisableAccount { account });
        assert_eq!(resolutions(&replica), moved);
        replica.apply_ok(RemoveAccount { account });
        assert_eq!(resolutions(&replica), moved);
        let account = replica.add_active_account("ann@a.org");
        replica.apply_ok(RemoveAccount { account });
        assert_eq!(replica.accounts_of("ann@a.org"), [keeper]);
    }
}
