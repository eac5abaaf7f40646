//! AddDomainAlias: another name for a whole domain.

use mail_model::Domain;
use minicbor::{Decode, Encode};
use replication::StateTxn;

use super::{ChangeReply, ensure_own_domain, require_cluster};
use crate::key;
use crate::record::{DomainKind, DomainRecord};
use crate::rejection::{CommandError, Rejection};
use crate::rows;

/// Makes every address of `target_domain` reachable, with the same local part, in `alias`.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AddDomainAlias {
    /// The new name.
    #[n(0)]
    pub alias: Domain,
    /// The domain that holds the addresses.
    #[n(1)]
    pub target_domain: Domain,
}

impl AddDomainAlias {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        require_cluster(txn)?;
        ensure_own_domain(txn, &self.target_domain)?;
        if rows::domain(txn, &self.alias)?.is_some() {
            let domain = self.alias.clone();
            return Err(Rejection::DomainExists { domain }.into());
        }
        let kind = DomainKind::AliasOf(self.target_domain.clone());
        rows::write(txn, key::domain(&self.alias), &DomainRecord { kind });
        // The reverse index needs only its key.
        txn.put(key::domain_alias(&self.target_domain, &self.alias), &[1u8][..]);
        Ok(ChangeReply::Done)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Replica, address, domain};

    fn add(alias: &str, target: &str) -> AddDomainAlias {
        AddDomainAlias {
            alias: domain(alias),
            target_domain: domain(target),
        }
    }

    #[test]
    fn addresses_resolve_through_a_domain_alias() {
        let mut replica = Replica::with_domain("a.org");
        let ann = replica.add_active_account("ann@a.org");
        replica.apply_ok(add("a.net", "a.org"));
        assert_eq!(replica.accounts_of("ann@a.net"), [ann]);
        assert_eq!(replica.recipients("ann+x@a.net")[0].address, address("ann@a.org"));
    }

    #[test]
    fn alias_of_an_alias_and_existing_domain_are_rejected() {
        let mut replica = Replica::with_domain("a.org");
        replica.apply_ok(add("a.net", "a.org"));
        assert!(matches!(
            replica.apply_rejected(add("b.net", "a.net")),
            Rejection::DomainIsAlias { .. }
        ));
        assert!(matches!(
            replica.apply_rejected(add("a.net", "a.org")),
            Rejection::DomainExists { .. }
        ));
        assert!(matches!(
            replica.apply_rejected(add("a.org", "a.org")),
            Rejection::DomainExists { .. }
        ));
        assert!(matches!(
            replica.apply_rejected(add("x.org", "y.org")),
            Rejection::NoSuchDomain { .. }
        ));
    }
}
