//! AddAlias: creates an alias, or adds targets to one.

use mail_model::Address;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::set_moved::clear_moved;
use super::{ChangeReply, ensure_address_unused, ensure_mail_out_level, ensure_own_domain, require_cluster};
use crate::key;
use crate::limits::ALIAS_TARGETS_MAX;
use crate::query::{self, Reachability};
use crate::record::{Alias, Target};
use crate::references;
use crate::references::Referrer;
use crate::rejection::{CommandError, Rejection};
use crate::rows;

/// Creates an alias, or adds targets to it. An existing target is not an error.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AddAlias {
    /// The alias address.
    #[n(0)]
    pub address: Address,
    /// Local addresses, accounts and remote addresses; at least one.
    #[n(1)]
    pub targets: Vec<Target>,
}

impl AddAlias {
    pub(super) fn has_remote_target(&self) -> bool {
        self.targets.iter().any(|target| matches!(target, Target::Remote(_)))
    }

    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        if self.has_remote_target() {
            ensure_mail_out_level(applied)?;
        }
        require_cluster(txn)?;
        ensure_own_domain(txn, self.address.domain())?;
        if self.targets.is_empty() {
            return Err(Rejection::NoTargets.into());
        }
        let old_targets = match rows::alias(txn, &self.address)? {
            Some(alias) => alias.targets,
            None => {
                ensure_address_unused(txn, &self.address)?;
                Vec::new()
            }
        };
        let mut targets = old_targets.clone();
        for target in &self.targets {
            self.resolve_target(txn, target)?.add_to(&mut targets);
            if targets.len() > ALIAS_TARGETS_MAX {
                return Err(Rejection::too_many("targets of an alias", ALIAS_TARGETS_MAX).into());
            }
        }
        references::replace_references(txn, &Referrer::Alias(&self.address), &old_targets, &targets);
        rows::write(txn, key::alias(&self.address), &Alias { targets });
        clear_moved(txn, &self.address)?;
        Ok(ChangeReply::Done)
    }

    /// Returns the target in its stored form, if it exists and does not form a loop.
    fn resolve_target(&self, txn: &StateTxn<'_>, target: &Target) -> Result<Target, CommandError> {
        let (address, what) = (self.address.clone(), target.clone());
        if let Target::Address(target_address) = target {
            let is_self_reference =
                rows::canonical(txn, target_address)?.is_some_and(|(target_address, _)| target_address == self.address);
            if is_self_reference {
                return Err(Rejection::Loop { address, target: what }.into());
            }
        }
        let target = references::resolve_any_target(txn, target)?;
        match query::check_reachability(txn, &target, &Target::Address(self.address.clone()))? {
            Reachability::NoLoop => Ok(target),
            Reachability::Loop => Err(Rejection::Loop { address, target: what }.into()),
            Reachability::LimitExceeded { what, limit } => Err(Rejection::too_many(what, limit).into()),
        }
    }
}

#[cfg(test)]
mod tests {
    use mail_model::AccountId;

    use super::*;
    use crate::command::AddDomainAlias;
    use crate::limits::EXPANSION_DEPTH_MAX;
    use crate::testing::{Replica, address, address_targets, domain};

    fn add(from: &str, to: &[&str]) -> AddAlias {
        AddAlias {
            address: address(from),
            targets: address_targets(to),
        }
    }

    #[test]
    fn alias_expands_to_each_account_once() {
        let mut replica = Replica::with_domain("a.org");
        let ann = replica.add_active_account("ann@a.org");
        let bob = replica.add_active_account("bob@a.org");
        replica.add_address(ann, "ann.b@a.org");
        replica.apply_ok(add("team@a.org", &["ann@a.org", "ann.b@a.org"]));
        replica.apply_ok(add("team@a.org", &["bob@a.org", "ann@a.org"]));
        assert_eq!(replica.accounts_of("team@a.org"), [ann, bob]);
        replica.apply_ok(add("all@a.org", &["team@a.org", "bob@a.org"]));
        assert_eq!(replica.accounts_of("all+x@a.org"), [ann, bob]);
    }

    #[test]
    fn account_target_is_stored_by_id() {
        let mut replica = Replica::with_domain("a.org");
        let ann = replica.add_active_account("ann@a.org");
        replica.apply_ok(AddAlias {
            address: address("head@a.org"),
            targets: vec![Target::Account(ann)],
        });
        assert_eq!(replica.accounts_of("head@a.org"), [ann]);
    }

    #[test]
    fn target_in_a_domain_alias_is_stored_in_canonical_form() {
        let mut replica = Replica::with_domain("a.org");
        let ann = replica.add_active_account("ann@a.org");
        replica.apply_ok(AddDomainAlias {
            alias: domain("a.net"),
            target_domain: domain("a.org"),
        });
        replica.apply_ok(add("x@a.org", &["ann@a.net"]));
        assert_eq!(replica.aliases()[0].1, address_targets(&["ann@a.org"]));
        assert_eq!(replica.accounts_of("x@a.org"), [ann]);
    }

    #[test]
    fn alias_loops_of_any_length_are_rejected() {
        let mut replica = Replica::with_domain("a.org");
        replica.add_active_account("ann@a.org");
        assert!(matches!(
            replica.apply_rejected(add("x@a.org", &["x@a.org"])),
            Rejection::Loop { .. }
        ));
        replica.apply_ok(add("x@a.org", &["ann@a.org"]));
        replica.apply_ok(add("y@a.org", &["x@a.org"]));
        replica.apply_ok(add("z@a.org", &["y@a.org"]));
        assert!(matches!(
            replica.apply_rejected(add("x@a.org", &["z@a.org"])),
            Rejection::Loop { .. }
        ));
    }

    #[test]
    fn alias_chain_depth_is_limited() {
        let mut replica = Replica::with_domain("a.org");
        let ann = replica.add_active_account("ann@a.org");
        replica.apply_ok(add("a0@a.org", &["ann@a.org"]));
        for n in 1..EXPANSION_DEPTH_MAX {
            replica.apply_ok(add(&format!("a{n}@a.org"), &[&format!("a{}@a.org", n - 1)]));
        }
        let last = format!("a{}@a.org", EXPANSION_DEPTH_MAX - 1);
        assert_eq!(replica.accounts_of(&last), [ann]);
        assert!(matches!(
            replica.apply_rejected(add("long@a.org", &[&last])),
            Rejection::TooMany { .. }
        ));
    }

    #[test]
    fn targets_must_exist() {
        let mut replica = Replica::with_domain("a.org");
        for target in ["ann@a.org", "ann@elsewhere.org"] {
            assert!(matches!(
                replica.apply_rejected(add("x@a.org", &[target])),
                Rejection::NoSuchTarget { .. }
            ));
        }
        let targets = vec![Target::Account(AccountId(5))];
        let address = address("x@a.org");
        let rejection = replica.apply_rejected(AddAlias { address, targets });
        assert!(matches!(rejection, Rejection::NoSuchTarget { .. }));
        assert_eq!(replica.apply_rejected(add("x@a.org", &[])), Rejection::NoTargets);
    }

    #[test]
    fn account_address_cannot_become_an_alias() {
        let mut replica = Replica::with_domain("a.org");
        replica.add_active_account("ann@a.org");
        replica.add_active_account("bob@a.org");
        assert!(matches!(
            replica.apply_rejected(add("ann@a.org", &["bob@a.org"])),
            Rejection::AddressTaken { .. }
        ));
    }
}
