//! SetCatchAll: sets the recipient of mail for a domain's unknown local parts.

use mail_model::Domain;
use minicbor::{Decode, Encode};
use replication::StateTxn;

use super::{ChangeReply, ensure_own_domain, require_cluster};
use crate::key;
use crate::record::{DomainKind, DomainRecord, Target};
use crate::references;
use crate::references::Referrer;
use crate::rejection::{CommandError, Rejection};
use crate::rows;

/// Sets or removes the catch-all of a domain.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetCatchAll {
    /// The domain.
    #[n(0)]
    pub domain: Domain,
    /// The recipient; with `None`, such mail is rejected.
    #[n(1)]
    pub target: Option<Target>,
}

impl SetCatchAll {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        require_cluster(txn)?;
        ensure_own_domain(txn, &self.domain)?;
        let target = self
            .target
            .as_ref()
            .map(|target| references::resolve_local_target(txn, target))
            .transpose()?;
        let Some(DomainKind::Own { detail, catch_all }) = rows::domain(txn, &self.domain)?.map(|record| record.kind)
        else {
            let domain = self.domain.clone();
            return Err(Rejection::NoSuchDomain { domain }.into());
        };
        references::replace_references(
            txn,
            &Referrer::CatchAll(&self.domain),
            catch_all.as_slice(),
            target.as_slice(),
        );
        let kind = DomainKind::Own {
            detail,
            catch_all: target,
        };
        rows::write(txn, key::domain(&self.domain), &DomainRecord { kind });
        Ok(ChangeReply::Done)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::query::Resolution;
    use crate::testing::{Replica, address, domain};

    fn set(target: Option<&str>) -> SetCatchAll {
        SetCatchAll {
            domain: domain("a.org"),
            target: target.map(|target| Target::Address(address(target))),
        }
    }

    #[test]
    fn catch_all_receives_mail_for_unknown_addresses() {
        let mut replica = Replica::with_domain("a.org");
        let ann = replica.add_active_account("ann@a.org");
        let bob = replica.add_active_account("bob@a.org");
        replica.apply_ok(set(Some("bob@a.org")));
        assert_eq!(replica.accounts_of("nobody@a.org"), [bob]);
        assert_eq!(replica.recipients("nobody@a.org")[0].address, address("nobody@a.org"));
        assert_eq!(replica.accounts_of("ann+x@a.org"), [ann]);
        replica.apply_ok(set(Some("ann@a.org")));
        assert_eq!(replica.accounts_of("nobody@a.org"), [ann]);
        replica.apply_ok(set(None));
        assert_eq!(replica.resolve("nobody@a.org"), Resolution::NoSuchUser);
    }

    #[test]
    fn catch_all_does_not_receive_mail_for_a_disabled_account() {
        let mut replica = Replica::with_domain("a.org");
        let account = replica.add_active_account("ann@a.org");
        replica.add_active_account("bob@a.org");
        replica.apply_ok(set(Some("bob@a.org")));
        replica.apply_ok(crate::command::DisableAccount { account });
        assert_eq!(replica.resolve("ann@a.org"), Resolution::Disabled);
    }

    #[test]
    fn catch_all_target_must_exist() {
        let mut replica = Replica::with_domain("a.org");
        assert!(matches!(
            replica.apply_rejected(set(Some("bob@a.org"))),
            Rejection::NoSuchTarget { .. }
        ));
    }
}
