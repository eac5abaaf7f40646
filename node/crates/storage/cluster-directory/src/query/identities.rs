//! The addresses that an account may send as (incident i31: "sent with the wrong domain").
//!
//! These are the addresses that it holds (see `holder.rs`), and those of its send-as rights.

use mail_model::{AccountId, Address, Domain};
use replication::{KeyRange, ShelfError};

use super::holder::{directory_name, holder_of_name};
use crate::key;
use crate::limits::IDENTITIES_MAX;
use crate::record::{AccountState, SendAs, Target};
use crate::references;
use crate::rows::{self, Rows};

/// Lists those addresses without `+detail`, at most [`IDENTITIES_MAX`]. The account's primary address comes first.
pub(super) fn identities(rows: &dyn Rows, id: AccountId) -> Result<Vec<Address>, ShelfError> {
    let Some(account) = rows::account(rows, id)? else {
        return Ok(Vec::new());
    };
    if account.state != AccountState::Active {
        return Ok(Vec::new());
    }
    let mut addresses = account.addresses;
    add_aliases(rows, &mut addresses, &Target::Account(id), id)?;
    // The list grows while it is walked: an alias of an alias stands for the account, too.
    let mut index = 0;
    while let Some(address) = addresses.get(index).cloned().filter(|_| index < IDENTITIES_MAX) {
        add_aliases(rows, &mut addresses, &Target::Address(address), id)?;
        index += 1;
    }
    for index in 0..addresses.len() {
        for name in domain_aliases(rows, addresses[index].domain())? {
            addresses.extend(Address::of(addresses[index].local(), name));
        }
    }
    addresses.truncate(IDENTITIES_MAX);
    Ok(addresses)
}

fn add_aliases(
    rows: &dyn Rows,
    addresses: &mut Vec<Address>,
    target: &Target,
    id: AccountId,
) -> Result<(), ShelfError> {
    for alias in references::aliases_of(rows, target, IDENTITIES_MAX)? {
        if !addresses.contains(&alias) && holder_of_name(rows, &alias)? == Some(id) {
            addresses.push(alias);
        }
    }
    Ok(())
}

/// Whether `address` is one of the account's identities, ignoring its detail, or a send-as right of the account covers it.
pub(super) fn may_send_as(rows: &dyn Rows, id: AccountId, address: &Address) -> Result<bool, ShelfError> {
    if !rows::account(rows, id)?.is_some_and(|account| account.state == AccountState::Active) {
        return Ok(false);
    }
    let mut forms = vec![address.clone()];
    if let Some((address, domain)) = rows::canonical(rows, address)? {
        let name = directory_name(rows, &address, domain.detail)?;
        if holder_of_name(rows, &name)? == Some(id) {
            return Ok(true);
        }
        forms.extend([name, address]);
    }
    Ok(rows::send_as_state(rows, id)?.rights.iter().any(|right| match right {
        SendAs::Address(address) => forms.contains(address),
        SendAs::Domain(domain) => forms.iter().any(|form| form.domain() == domain),
    }))
}

fn domain_aliases(rows: &dyn Rows, domain: &Domain) -> Result<Vec<Domain>, ShelfError> {
    let prefix = key::domain_prefix(key::DOMAIN_ALIASES, domain);
    let mut names = Vec::new();
    rows.scan_rows(&KeyRange::prefix(&prefix), &mut |row, _| {
        let name = std::str::from_utf8(&row[prefix.len()..]).ok();
        names.extend(name.and_then(|name| Domain::new(name).ok()));
        if names.len() < IDENTITIES_MAX {
            std::ops::ControlFlow::Continue(())
        } else {
            std::ops::ControlFlow::Break(())
        }
    })?;
    Ok(names)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{AddAlias, AddDomainAlias, DisableAccount};
    use crate::testing::{Replica, address, domain};

    #[test]
    fn account_may_send_as_own_addresses_and_exclusive_aliases() {
        let mut replica = Replica::with_domain("a.org");
        let ann = replica.add_active_account("ann@a.org");
        let bob = replica.add_active_account("bob@a.org");
        replica.add_address(ann, "ann.b@a.org");
        replica.add_alias("info@a.org", &["ann.b@a.org"]);
        replica.add_alias("desk@a.org", &["info@a.org"]);
        replica.add_alias("team@a.org", &["ann@a.org", "bob@a.org"]);
        replica.apply_ok(AddAlias {
            address: address("head@a.org"),
            targets: vec![Target::Account(ann)],
        });
        replica.apply_ok(AddDomainAlias {
            alias: domain("a.net"),
            target_domain: domain("a.org"),
        });
        let names = ["ann", "ann.b", "head", "info", "desk"];
        let mut expected: Vec<_> = names.iter().map(|name| address(&format!("{name}@a.org"))).collect();
        expected.extend(names.iter().map(|name| address(&format!("{name}@a.net"))));
        assert_eq!(replica.identities(ann), expected);
        for allowed in expected {
            assert!(replica.may_send_as(ann, &allowed.to_string()), "{allowed}");
            assert!(!replica.may_send_as(bob, &allowed.to_string()), "{allowed}");
        }
        assert!(replica.may_send_as(ann, "ann+x@a.org"));
        for denied in [
            "team@a.org",
            "bob@a.org",
            "nobody@a.org",
            "ann@elsewhere.org",
            "postmaster@a.org",
        ] {
            assert!(!replica.may_send_as(ann, denied), "{denied}");
        }
    }

    #[test]
    fn subaddress_that_is_a_real_address_belongs_to_its_owner() {
        let mut replica = Replica::with_domain("a.org");
        let ann = replica.add_active_account("ann@a.org");
        let other = replica.add_active_account("ann+x@a.org");
        assert!(!replica.may_send_as(ann, "ann+x@a.org"));
        assert!(replica.may_send_as(other, "ann+x@a.org"));
    }

    #[test]
    fn disabled_account_has_no_identities() {
        let mut replica = Replica::with_domain("a.org");
        let account = replica.add_active_account("ann@a.org");
        replica.apply_ok(DisableAccount { account });
        assert!(replica.identities(account).is_empty());
        assert!(!replica.may_send_as(account, "ann@a.org"));
    }
}
