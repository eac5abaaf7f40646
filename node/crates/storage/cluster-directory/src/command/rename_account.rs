//! RenameAccount: gives an account another primary address. From level 23 on.
//!
//! Invariant: no address stops working, so no mail is refused during a rename.

use mail_model::{AccountId, Address};
use minicbor::{Decode, Encode};
use replication::StateTxn;

use super::{ChangeReply, assign_address, ensure_address_unused, ensure_own_domain, existing_account};
use crate::limits::ACCOUNT_ADDRESSES_MAX;
use crate::record::Alias;
use crate::references::{self, Referrer};
use crate::rejection::{CommandError, Rejection};
use crate::rows::{self, Rows};
use crate::{key, query};

/// Makes an address the primary one of an account, which keeps all others. Idempotent.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RenameAccount {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// An unused address, one of the account's, or an alias that leads only to the account. Such an alias becomes an address.
    #[n(1)]
    pub address: Address,
}

impl RenameAccount {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        let Self { account, address } = self;
        let mut record = existing_account(txn, *account)?;
        // The next copy would undo the rename.
        if record.source.is_some() {
            return Err(Rejection::AddressesAtSource.into());
        }
        // The old server knows the account only by its present address.
        if record.stage.is_some() {
            return Err(Rejection::WrongStage { stage: record.stage }.into());
        }
        if !record.addresses.contains(address) {
            ensure_own_domain(txn, address.domain())?;
            if record.addresses.len() >= ACCOUNT_ADDRESSES_MAX {
                return Err(Rejection::too_many("addresses of an account", ACCOUNT_ADDRESSES_MAX).into());
            }
            match self.own_alias(txn)? {
                Some(alias) => {
                    references::replace_references(txn, &Referrer::Alias(address), &alias.targets, &[]);
                    txn.delete(key::alias(address));
                }
                None => ensure_address_unused(txn, address)?,
            }
            assign_address(txn, address, *account)?;
        }
        record.addresses.retain(|other| other != address);
        record.addresses.insert(0, address.clone());
        rows::write(txn, key::account(*account), &record);
        Ok(ChangeReply::Done)
    }

    /// The alias with the new address, if it leads only to the account.
    fn own_alias(&self, rows: &dyn Rows) -> Result<Option<Alias>, CommandError> {
        let is_own = query::holding(rows, &self.address)?.account() == Some(self.account);
        Ok(rows::alias(rows, &self.address)?.filter(|_| is_own))
    }
}

#[cfg(test)]
mod tests {
    use mail_model::Level;

    use super::*;
    use crate::command::{ChangeTransfer, RemoveAccount, RemoveAlias, SyncAccount, TransferStep};
    use crate::testing::{Replica, address, source_entry};

    fn with_ann() -> (Replica, AccountId) {
        let mut replica = Replica::with_domain("a.org").at_level(Level::ACCOUNT_ITEMS);
        let ann = replica.add_active_account("ann@a.org");
        (replica, ann)
    }

    fn rename(account: AccountId, name: &str) -> RenameAccount {
        let address = address(name);
        RenameAccount { account, address }
    }

    #[test]
    fn old_address_still_receives_sends_and_logs_in() {
        let (mut replica, ann) = with_ann();
        replica.add_address(ann, "third@a.org");
        let version = replica.account(ann).credential_version;
        for _ in 0..2 {
            replica.apply_ok(rename(ann, "anna@a.org"));
        }
        let names = ["anna@a.org", "ann@a.org", "third@a.org"];
        assert_eq!(replica.account(ann).addresses, names.map(address));
        for name in names {
            assert_eq!(replica.accounts_of(name), [ann]);
            assert!(replica.may_send_as(ann, name) && replica.login(name).is_some());
        }
        assert_eq!(replica.account(ann).credential_version, version, "sessions go on");
        replica.apply_ok(rename(ann, "third@a.org"));
        let reordered = ["third@a.org", "anna@a.org", "ann@a.org"];
        assert_eq!(replica.account(ann).addresses, reordered.map(address));
    }

    #[test]
    fn own_alias_becomes_the_primary_address() {
        let (mut replica, account) = with_ann();
        replica.add_alias("anna@a.org", &["ann@a.org"]);
        replica.add_alias("chair@a.org", &["anna@a.org"]);
        replica.apply_ok(rename(account, "anna@a.org"));
        assert_eq!(replica.aliases().len(), 1);
        assert_eq!(replica.accounts_of("chair@a.org"), [account]);
        replica.apply_ok(RemoveAlias {
            address: address("chair@a.org"),
            targets: Vec::new(),
        });
        // No reference of the former alias is left to block this.
        replica.apply_ok(RemoveAccount { account });
    }

    #[test]
    fn address_of_others_is_rejected() {
        let (mut replica, ann) = with_ann();
        replica.add_active_account("bob@a.org");
        replica.add_alias("both@a.org", &["ann@a.org", "bob@a.org"]);
        replica.add_alias("robert@a.org", &["bob@a.org"]);
        for name in ["bob@a.org", "both@a.org", "robert@a.org"] {
            let rejection = replica.apply_rejected(rename(ann, name));
            assert!(matches!(rejection, Rejection::AddressTaken { .. }), "{name}");
        }
        let rejection = replica.apply_rejected(rename(ann, "ann@b.org"));
        assert!(matches!(rejection, Rejection::NoSuchDomain { .. }));
    }

    #[test]
    fn imported_and_linked_accounts_are_not_renamed() {
        let (mut replica, account) = with_ann();
        let transfer = |step| ChangeTransfer { account, step };
        replica.apply_ok(transfer(TransferStep::BeginImport));
        let rejection = replica.apply_rejected(rename(account, "anna@a.org"));
        assert!(matches!(rejection, Rejection::WrongStage { .. }));
        replica.apply_ok(transfer(TransferStep::EndImport));
        replica.apply_ok(SyncAccount {
            account,
            entry: Some(source_entry(&["ann@a.org"])),
            person: None,
        });
        let rejection = replica.apply_rejected(rename(account, "anna@a.org"));
        assert_eq!(rejection, Rejection::AddressesAtSource);
    }
}
