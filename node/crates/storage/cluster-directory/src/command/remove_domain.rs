//! RemoveDomain: stops accepting mail for a domain, and deletes its catch-all. Its addresses and domain aliases must be removed
//! first.

use mail_model::Domain;
use minicbor::{Decode, Encode};
use replication::StateTxn;

use super::{ChangeReply, ensure_own_domain, require_cluster};
use crate::key;
use crate::record::{self, DomainKind, ExpiryScope, Policy};
use crate::references;
use crate::references::Referrer;
use crate::rejection::{CommandError, Rejection};
use crate::rows::{self, Rows};

/// Removes a domain that holds no address any more.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RemoveDomain {
    /// The domain name.
    #[n(0)]
    pub domain: Domain,
}

impl RemoveDomain {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        require_cluster(txn)?;
        ensure_own_domain(txn, &self.domain)?;
        self.ensure_unused(txn)?;
        let policy = rows::policy(txn)?;
        let record = rows::domain(txn, &self.domain)?;
        if let Some(DomainKind::Own {
            catch_all: Some(target),
            ..
        }) = record.map(|record| record.kind)
        {
            references::replace_references(txn, &Referrer::CatchAll(&self.domain), &[target], &[]);
        }
        if txn.row(&key::domain_class(&self.domain))?.is_some() {
            txn.delete(key::domain_class(&self.domain));
        }
        super::api_tokens::forget_domain(txn, &self.domain)?;
        super::roles::forget_domain(txn, &self.domain)?;
        super::mail_reports::forget_domain(txn, &self.domain)?;
        super::holds::delete_expiry_rule(txn, &ExpiryScope::Domain(self.domain.clone()))?;
        txn.delete(key::domain(&self.domain));
        if policy.default_domain.as_ref() == Some(&self.domain) {
            let default_domain = None;
            rows::write(
                txn,
                key::POLICY.to_vec(),
                &Policy {
                    default_domain,
                    ..policy
                },
            );
        }
        Ok(ChangeReply::Done)
    }

    fn ensure_unused(&self, rows: &dyn Rows) -> Result<(), CommandError> {
        for table in [key::ADDRESSES, key::ALIASES] {
            if let Some(row) = rows::first_key(rows, &key::domain_prefix(table, &self.domain))? {
                let address =
                    key::address_of(table, &row).ok_or_else(|| record::damaged_row_error(&row, "not an address"))?;
                let domain = self.domain.clone();
                return Err(Rejection::DomainInUse { domain, address }.into());
            }
        }
        let prefix = key::domain_prefix(key::DOMAIN_ALIASES, &self.domain);
        if let Some(row) = rows::first_key(rows, &prefix)? {
            let alias = std::str::from_utf8(&row[prefix.len()..]).ok();
            let alias = alias.and_then(|alias| Domain::new(alias).ok());
            let alias = alias.ok_or_else(|| record::damaged_row_error(&row, "not a domain"))?;
            let domain = self.domain.clone();
            return Err(Rejection::DomainHasAlias { domain, alias }.into());
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{AddDomainAlias, RemoveAccount, RemoveDomainAlias, SetCatchAll};
    use crate::record::Target;
    use crate::testing::{Replica, address, domain};

    fn remove(name: &str) -> RemoveDomain {
        RemoveDomain { domain: domain(name) }
    }

    #[test]
    fn domain_with_an_address_cannot_be_removed() {
        let mut replica = Replica::with_domain("a.org");
        let ann = replica.add_account("ann@a.org");
        let rejection = Rejection::DomainInUse {
            domain: domain("a.org"),
            address: address("ann@a.org"),
        };
        assert_eq!(replica.apply_rejected(remove("a.org")), rejection);
        replica.apply_ok(RemoveAccount { account: ann });
        replica.apply_ok(remove("a.org"));
        assert!(replica.domains().is_empty());
        assert_eq!(replica.policy().default_domain, None);
    }

    #[test]
    fn domain_with_an_alias_or_domain_alias_cannot_be_removed() {
        let mut replica = Replica::with_domain("a.org");
        replica.add_account("ann@a.org");
        replica.add_domain("b.org");
        replica.add_alias("all@b.org", &["ann@a.org"]);
        assert!(matches!(
            replica.apply_rejected(remove("b.org")),
            Rejection::DomainInUse { .. }
        ));
        replica.add_domain("c.org");
        replica.apply_ok(AddDomainAlias {
            alias: domain("d.org"),
            target_domain: domain("c.org"),
        });
        assert!(matches!(
            replica.apply_rejected(remove("c.org")),
            Rejection::DomainHasAlias { .. }
        ));
        assert!(matches!(
            replica.apply_rejected(remove("d.org")),
            Rejection::DomainIsAlias { .. }
        ));
        replica.apply_ok(RemoveDomainAlias { alias: domain("d.org") });
        replica.apply_ok(remove("c.org"));
    }

    #[test]
    fn removal_releases_the_catch_all_target() {
        let mut replica = Replica::with_domain("a.org");
        let ann = replica.add_account("ann@a.org");
        replica.add_domain("b.org");
        replica.apply_ok(SetCatchAll {
            domain: domain("b.org"),
            target: Some(Target::Account(ann)),
        });
        assert!(matches!(
            replica.apply_rejected(RemoveAccount { account: ann }),
            Rejection::StillReferenced { .. }
        ));
        replica.apply_ok(remove("b.org"));
        replica.apply_ok(RemoveAccount { account: ann });
    }

    #[test]
    fn removing_an_unknown_domain_is_rejected() {
        let domain = domain("a.org");
        assert_eq!(
            Replica::bootstrapped().apply_rejected(remove("a.org")),
            Rejection::NoSuchDomain { domain }
        );
    }
}
