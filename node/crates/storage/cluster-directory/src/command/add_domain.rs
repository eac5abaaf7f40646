//! AddDomain: makes the cluster accept mail for another domain. The first domain becomes the default for login.

use mail_model::Domain;
use minicbor::{Decode, Encode};
use replication::StateTxn;

use super::{ChangeReply, require_cluster};
use crate::key;
use crate::record::{DomainRecord, Policy};
use crate::rejection::{CommandError, Rejection};
use crate::rows;

/// Adds a domain, with `+detail` subaddressing enabled and without a catch-all.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AddDomain {
    /// The domain name.
    #[n(0)]
    pub domain: Domain,
}

impl AddDomain {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        require_cluster(txn)?;
        let domain = self.domain.clone();
        if rows::domain(txn, &domain)?.is_some() {
            return Err(Rejection::DomainExists { domain }.into());
        }
        let policy = rows::policy(txn)?;
        rows::write(txn, key::domain(&domain), &DomainRecord::new());
        if policy.default_domain.is_none() {
            let default_domain = Some(domain);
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
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Replica, bootstrap_command, domain};

    fn add(name: &str) -> AddDomain {
        AddDomain { domain: domain(name) }
    }

    #[test]
    fn the_first_domain_becomes_the_default_and_later_ones_do_not() {
        let mut replica = Replica::bootstrapped();
        replica.apply_ok(add("first.org"));
        replica.apply_ok(add("second.org"));
        assert_eq!(replica.policy().default_domain, Some(domain("first.org")));
        assert_eq!(replica.domains(), ["first.org", "second.org"]);
    }

    #[test]
    fn duplicate_domain_is_rejected() {
        let mut replica = Replica::bootstrapped();
        replica.apply_ok(add("a.org"));
        let domain = domain("a.org");
        assert_eq!(
            replica.apply_rejected(add("A.org.")),
            Rejection::DomainExists { domain }
        );
    }

    #[test]
    fn adding_a_domain_before_bootstrap_is_rejected() {
        let mut replica = Replica::new();
        assert_eq!(replica.apply_rejected(add("a.org")), Rejection::NotBootstrapped);
        replica.apply_ok(bootstrap_command());
        replica.apply_ok(add("a.org"));
    }
}
