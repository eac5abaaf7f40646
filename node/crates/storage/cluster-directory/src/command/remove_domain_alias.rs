//! RemoveDomainAlias: removes a domain alias. The addresses of the target domain are unaffected.

use mail_model::Domain;
use minicbor::{Decode, Encode};
use replication::StateTxn;

use super::{ChangeReply, require_cluster};
use crate::key;
use crate::record::DomainKind;
use crate::rejection::{CommandError, Rejection};
use crate::rows;

/// Removes a domain alias.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RemoveDomainAlias {
    /// The alias to remove.
    #[n(0)]
    pub alias: Domain,
}

impl RemoveDomainAlias {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        require_cluster(txn)?;
        let domain = self.alias.clone();
        match rows::domain(txn, &domain)?.map(|record| record.kind) {
            Some(DomainKind::AliasOf(of)) => {
                super::mail_reports::forget_domain(txn, &domain)?;
                txn.delete(key::domain(&domain));
                txn.delete(key::domain_alias(&of, &domain));
                Ok(ChangeReply::Done)
            }
            Some(DomainKind::Own { .. }) => Err(Rejection::DomainIsNotAlias { domain }.into()),
            None => Err(Rejection::NoSuchDomain { domain }.into()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::AddDomainAlias;
    use crate::query::Resolution;
    use crate::testing::{Replica, domain};

    #[test]
    fn removing_a_domain_alias_keeps_its_target() {
        let mut replica = Replica::with_domain("a.org");
        replica.add_active_account("ann@a.org");
        let before = replica.rows();
        replica.apply_ok(AddDomainAlias {
            alias: domain("a.net"),
            target_domain: domain("a.org"),
        });
        replica.apply_ok(RemoveDomainAlias { alias: domain("a.net") });
        assert_eq!(replica.rows(), before);
        assert_eq!(replica.resolve("ann@a.net"), Resolution::NoSuchDomain);
    }

    #[test]
    fn real_domain_cannot_be_removed_as_an_alias() {
        let mut replica = Replica::with_domain("a.org");
        let alias = domain("a.org");
        assert!(matches!(
            replica.apply_rejected(RemoveDomainAlias { alias }),
            Rejection::DomainIsNotAlias { .. }
        ));
        let alias = domain("b.org");
        assert!(matches!(
            replica.apply_rejected(RemoveDomainAlias { alias }),
            Rejection::NoSuchDomain { .. }
        ));
    }
}
