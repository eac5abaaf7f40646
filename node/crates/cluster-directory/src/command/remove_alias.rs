//! RemoveAlias: removes targets from an alias, or the whole alias.

use mail_model::{AccountId, Address};
use minicbor::{Decode, Encode};
use replication::StateTxn;

use super::{ChangeReply, founded};
use crate::key;
use crate::naming::{self, Referrer};
use crate::record::{Alias, Target};
use crate::rejection::{Refused, Rejection};
use crate::rows::{self, Rows};

/// Removes targets from an alias. Removes the alias itself if no target is given or none remains.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RemoveAlias {
    /// The alias.
    #[n(0)]
    pub address: Address,
    /// The targets to remove; empty for the whole alias. A remote address is given as [`Target::Address`].
    #[n(1)]
    pub targets: Vec<Target>,
}

impl RemoveAlias {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, Refused> {
        founded(txn)?;
        let address = self.address.clone();
        let Some(Alias { targets: before }) = rows::alias(txn, &address)? else {
            return Err(Rejection::NoSuchAlias { address }.into());
        };
        let mut targets = before.clone();
        for target in &self.targets {
            let stored = as_stored(txn, target)?;
            let same = targets.iter().position(|own| match (own, target) {
                // Its domain may have become one of ours.
                (Target::Elsewhere(far) | Target::ElsewhereCased(far, _), Target::Address(named)) => far == named,
                _ => *own == stored,
            });
            let Some(at) = same.map_or_else(|| of_same_account(txn, &targets, &stored), |at| Ok(Some(at)))? else {
                let target = target.clone();
                return Err(Rejection::NotItsTarget { address, target }.into());
            };
            targets.remove(at);
        }
        if self.targets.is_empty() {
            targets.clear();
        }
        if targets.is_empty() {
            naming::ensure_unreferenced(txn, &Target::Address(address))?;
            txn.delete(key::alias(&self.address));
        } else {
            let targets = targets.clone();
            rows::write(txn, key::alias(&self.address), &Alias { targets });
        }
        naming::rename(txn, &Referrer::Alias(&self.address), &before, &targets);
        Ok(ChangeReply::Done)
    }
}

fn as_stored(rows: &dyn Rows, target: &Target) -> Result<Target, Refused> {
    let Target::Address(address) = target else {
        return Ok(target.clone());
    };
    let canonical = rows::canonical(rows, address)?;
    Ok(canonical.map_or_else(|| target.clone(), |(address, _)| Target::Address(address)))
}

/// Finds the target that leads to the account of `wanted` by any of its addresses, since its primary address may have changed.
fn of_same_account(rows: &dyn Rows, targets: &[Target], wanted: &Target) -> Result<Option<usize>, Refused> {
    let Some(account) = account_of(rows, wanted)? else {
        return Ok(None);
    };
    for (at, target) in targets.iter().enumerate() {
        if account_of(rows, target)? == Some(account) {
            return Ok(Some(at));
        }
    }
    Ok(None)
}

fn account_of(rows: &dyn Rows, target: &Target) -> Result<Option<AccountId>, Refused> {
    match target {
        Target::Account(id) => Ok(Some(*id)),
        Target::Address(address) => Ok(rows::owner(rows, address)?),
        Target::Elsewhere(_) | Target::ElsewhereCased(..) => Ok(None),
    }
}

#[cfg(test)]
mod tests {
    use super::super::AddAlias;
    use super::*;
    use crate::query::Resolution;
    use crate::testing::{Replica, address, names};

    fn remove(alias: &str, targets: &[&str]) -> RemoveAlias {
        RemoveAlias {
            address: address(alias),
            targets: names(targets),
        }
    }

    #[test]
    fn targets_go_one_by_one_and_the_alias_with_the_last() {
        let mut replica = Replica::with_domain("a.org");
        replica.active("ann@a.org");
        let bob = replica.active("bob@a.org");
        let before = replica.rows();
        replica.alias("team@a.org", &["ann@a.org", "bob@a.org"]);
        replica.done(remove("team@a.org", &["ann@a.org"]));
        assert_eq!(replica.accounts_of("team@a.org"), [bob]);
        assert!(matches!(
            replica.refusal(remove("team@a.org", &["ann@a.org"])),
            Rejection::NotItsTarget { .. }
        ));
        replica.done(remove("team@a.org", &["bob@a.org"]));
        assert_eq!(replica.resolve("team@a.org"), Resolution::NoSuchUser);
        assert_eq!(replica.rows(), before);
        assert!(matches!(
            replica.refusal(remove("team@a.org", &[])),
            Rejection::NoSuchAlias { .. }
        ));
    }

    #[test]
    fn a_target_is_removed_by_any_address_of_its_account() {
        let mut replica = Replica::with_domain("a.org");
        let ann = replica.active("ann@a.org");
        replica.also(ann, "sales@a.org");
        for (named, removed) in [
            (Target::Account(ann), "sales@a.org"),
            (Target::Address(address("sales@a.org")), "ann@a.org"),
        ] {
            let add = AddAlias {
                address: address("info@a.org"),
                targets: vec![named],
            };
            replica.done(add);
            replica.done(remove("info@a.org", &[removed]));
            assert_eq!(replica.resolve("info@a.org"), Resolution::NoSuchUser);
        }
    }

    #[test]
    fn an_alias_that_another_one_names_stays() {
        let mut replica = Replica::with_domain("a.org");
        replica.active("ann@a.org");
        replica.alias("inner@a.org", &["ann@a.org"]);
        replica.alias("outer@a.org", &["inner@a.org"]);
        assert!(matches!(
            replica.refusal(remove("inner@a.org", &[])),
            Rejection::StillNamed { .. }
        ));
        replica.done(remove("outer@a.org", &[]));
        replica.done(remove("inner@a.org", &[]));
    }
}
