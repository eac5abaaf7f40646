//! Resolves an address to the accounts and remote addresses that receive its mail.
//!
//! The lookup order is: the address itself, the address without its `+detail`, the postmaster rule, the catch-all. The first
//! match is expanded through aliases and forwardings.
//!
//! Invariants
//! - Expansion terminates: every target is visited once, and depth, rows and recipients are limited.
//! - An account gets a message once, however many paths lead to it.
//! - No recipient is dropped silently. If an account is being created, or a limit is reached, the whole address is deferred. Only
//!   disabled accounts are skipped, and only if another recipient remains.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{AccountId, Address, GroupId, Host, Level, Mailbox};
use minicbor::{Decode, Encode};
use replication::{KeyRange, ShelfError};

use super::forwarders::{Forwarder, Paths};
use crate::key;
use crate::limits::{EXPANSION_DEPTH_MAX, EXPANSION_RECIPIENTS_MAX, EXPANSION_ROWS_MAX};
use crate::record::{Account, AccountState, Target};
use crate::rows::{self, Rows};

/// The local part that every domain must accept (RFC 5321 4.5.1).
const POSTMASTER: &str = "postmaster";

/// One account that gets the mail.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Recipient {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The mail group that holds it.
    #[n(1)]
    pub group: GroupId,
    /// The directory address that matched, without detail and in its real domain. If only the postmaster rule or a catch-all
    /// matched, the requested address. For bare `postmaster` without such an address, the first address of the account.
    #[n(2)]
    pub address: Address,
    /// The text after the `+` in the requested address.
    #[n(3)]
    pub detail: Option<String>,
    /// The account's quota in bytes, its own or the policy's; `None` is no limit.
    #[n(4)]
    pub quota_bytes: Option<u64>,
    /// The accounts that forward the mail to it. From [`Level::FORWARDING`] on.
    #[cbor(n(5), skip_if = "Vec::is_empty")]
    pub through: Vec<Forwarder>,
}

/// An address at another site that gets the mail.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Forward {
    /// That address.
    #[n(0)]
    pub to: Address,
    /// The local address that leads to it, as in [`Recipient::address`].
    #[n(1)]
    pub by: Address,
    /// As in [`Recipient::forwarders`].
    #[cbor(n(2), skip_if = "Vec::is_empty")]
    pub through: Vec<Forwarder>,
    /// The local part of `to` as an administrator wrote it, if that has capitals.
    #[n(3)]
    local: Option<String>,
}

impl Forward {
    /// The remote address in envelope form.
    #[must_use]
    pub fn mailbox(&self) -> Option<Mailbox> {
        let local = self.local.as_deref().unwrap_or(self.to.local());
        Mailbox::new(local.to_owned(), Host::Domain(self.to.domain().clone()))
    }
}

/// All recipients of the mail for one address, without duplicates.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Route {
    /// The local recipients.
    #[n(0)]
    pub accounts: Vec<Recipient>,
    /// The remote recipients.
    #[n(1)]
    pub elsewhere: Vec<Forward>,
}

impl From<Vec<Recipient>> for Route {
    fn from(accounts: Vec<Recipient>) -> Self {
        let elsewhere = Vec::new();
        Self { accounts, elsewhere }
    }
}

/// The result of resolving an address.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(crate) enum Resolution {
    /// These accounts get the mail; at least one.
    #[n(0)]
    Found(#[n(0)] Vec<Recipient>),
    /// The domain is local, but the local part is unknown.
    #[n(1)]
    NoSuchUser,
    /// The domain is not local.
    #[n(2)]
    NoSuchDomain,
    /// It leads to disabled accounts only.
    #[n(3)]
    Disabled,
    /// It leads to an account that is being created.
    #[n(4)]
    NotReady,
    /// Its expansion exceeds a limit: an administrator has to shorten its aliases.
    #[n(5)]
    TooMany,
    /// It leads to the postmaster, and no account is active yet.
    #[n(6)]
    NoPostmaster,
    /// Some recipients are remote. From [`mail_model::Level::MAIL_OUT`] on.
    #[n(7)]
    Leaves(#[n(0)] Route),
}

impl Resolution {
    /// Strips the fields that the directory does not send at `level`.
    pub(super) fn at(mut self, level: Level) -> Self {
        let (accounts, elsewhere) = match &mut self {
            _ if level >= Level::FORWARDING => return self,
            Self::Found(accounts) => (accounts, &mut [][..]),
            Self::Leaves(route) => (&mut route.accounts, &mut route.elsewhere[..]),
            _ => return self,
        };
        accounts.iter_mut().for_each(|to| to.through.clear());
        elsewhere.iter_mut().for_each(|to| to.through.clear());
        self
    }

    fn reaches_somebody(&self) -> bool {
        matches!(self, Self::Found(_) | Self::Leaves(_) | Self::TooMany)
    }
}

/// The first match for an address, before expansion.
struct Match {
    target: Target,
    address: Address,
    detail: Option<String>,
}

pub(super) fn resolve(rows: &dyn Rows, asked: &Address) -> Result<Resolution, ShelfError> {
    let Some((address, domain)) = rows::canonical(rows, asked)? else {
        return Ok(Resolution::NoSuchDomain);
    };
    let split = if domain.detail { address.split_detail() } else { None };
    if exists(rows, &address)? {
        let target = Target::Address(address.clone());
        let detail = None;
        return expand(
            rows,
            Match {
                target,
                address,
                detail,
            },
        );
    }
    if let Some((base, detail)) = &split
        && exists(rows, base)?
    {
        let target = Target::Address(base.clone());
        let detail = Some((*detail).to_owned());
        return expand(
            rows,
            Match {
                target,
                address: base.clone(),
                detail,
            },
        );
    }
    let detail = split.as_ref().map(|(_, detail)| (*detail).to_owned());
    if split.as_ref().map_or(address.local(), |(base, _)| base.local()) == POSTMASTER {
        return postmaster_as(rows, Some(&address), detail);
    }
    match domain.catch_all {
        Some(target) => expand(
            rows,
            Match {
                target,
                address,
                detail,
            },
        ),
        None => Ok(Resolution::NoSuchUser),
    }
}

/// Resolves `postmaster` without a domain. From [`Level::FORWARDING`] on, `postmaster@` the default domain is tried first.
pub(super) fn postmaster(rows: &dyn Rows, level: Level) -> Result<Resolution, ShelfError> {
    let domain = rows::policy(rows)?
        .default_domain
        .filter(|_| level >= Level::FORWARDING);
    if let Some(address) = domain.and_then(|domain| Address::of(POSTMASTER, domain).ok())
        && exists(rows, &address)?
    {
        let resolution = resolve(rows, &address)?;
        if resolution.reaches_somebody() {
            return Ok(resolution);
        }
    }
    postmaster_as(rows, None, None)
}

/// Resolves to the policy's postmaster if that has recipients, else to the first active account.
fn postmaster_as(rows: &dyn Rows, address: Option<&Address>, detail: Option<String>) -> Result<Resolution, ShelfError> {
    let mut targets = Vec::new();
    targets.extend(rows::policy(rows)?.postmaster);
    targets.extend(first_active(rows)?.map(Target::Account));
    for target in targets {
        let Some(address) = address
            .cloned()
            .map_or_else(|| address_of(rows, &target), |address| Ok(Some(address)))?
        else {
            continue;
        };
        let detail = detail.clone();
        let resolution = expand(
            rows,
            Match {
                target,
                address,
                detail,
            },
        )?;
        if resolution.reaches_somebody() {
            return Ok(resolution);
        }
    }
    Ok(Resolution::NoPostmaster)
}

fn address_of(rows: &dyn Rows, target: &Target) -> Result<Option<Address>, ShelfError> {
    match target {
        Target::Address(address) | Target::Elsewhere(address) | Target::ElsewhereCased(address, _) => {
            Ok(Some(address.clone()))
        }
        Target::Account(id) => Ok(rows::account(rows, *id)?.and_then(|account| account.primary().cloned())),
    }
}

/// The active account with the lowest id. Tombstones are in another table, so few rows are read.
fn first_active(rows: &dyn Rows) -> Result<Option<AccountId>, ShelfError> {
    use std::ops::ControlFlow::{Break, Continue};
    let mut found = Ok(None);
    rows.each(
        &KeyRange::prefix(key::ACCOUNTS),
        &mut |row, value| match rows::decode::<Account>(row, value) {
            Ok(account) if account.state == AccountState::Active => {
                found = Ok(key::last_u64(row).map(AccountId));
                Break(())
            }
            Ok(_) => Continue(()),
            Err(error) => {
                found = Err(error);
                Break(())
            }
        },
    )?;
    found
}

fn exists(rows: &dyn Rows, address: &Address) -> Result<bool, ShelfError> {
    Ok(rows::owner(rows, address)?.is_some() || rows::alias(rows, address)?.is_some())
}

fn expand(rows: &dyn Rows, from: Match) -> Result<Resolution, ShelfError> {
    let default_quota = rows::policy(rows)?.default_quota_bytes;
    let mut recipients = Vec::new();
    let (mut not_ready, mut disabled) = (false, false);
    let mut walk = Walk::from(&from.target);
    while let Some(id) = walk.next_account(rows)? {
        let Some(account) = rows::account(rows, id)? else {
            continue;
        };
        let gets_mail = account.state != AccountState::Active || walk.forward(rows, id)?;
        if walk.paths.next.contains_key(&Target::Account(id)) {
            walk.paths.forwarding.insert(id, account.group);
        }
        match account.state {
            _ if !gets_mail => {}
            AccountState::Active if recipients.len() == EXPANSION_RECIPIENTS_MAX => return Ok(Resolution::TooMany),
            AccountState::Active => recipients.push(Recipient {
                account: id,
                group: account.group,
                address: from.address.clone(),
                detail: from.detail.clone(),
                quota_bytes: account.effective_quota(default_quota),
                through: Vec::new(),
            }),
            AccountState::Creating => not_ready = true,
            AccountState::Disabled => disabled = true,
        }
    }
    let forwarders = walk.paths.forwarders(&from.target);
    let through = |target: Target| Vec::from_iter(forwarders.get(&target).into_iter().flatten().copied());
    for to in &mut recipients {
        to.through = through(Target::Account(to.account));
    }
    let forward = |to: &Address| Forward {
        to: to.clone(),
        by: from.address.clone(),
        through: through(Target::Elsewhere(to.clone())),
        local: walk.cased.get(to).cloned(),
    };
    let elsewhere: Vec<_> = walk.elsewhere.iter().map(forward).collect();
    Ok(match (walk.too_far, not_ready, recipients.is_empty(), disabled) {
        _ if recipients.len() + elsewhere.len() > EXPANSION_RECIPIENTS_MAX => Resolution::TooMany,
        (Some(_), ..) => Resolution::TooMany,
        (None, true, ..) => Resolution::NotReady,
        _ if !elsewhere.is_empty() => Resolution::Leaves(Route {
            accounts: recipients,
            elsewhere,
        }),
        (None, false, false, _) => Resolution::Found(recipients),
        (None, false, true, true) => Resolution::Disabled,
        (None, false, true, false) => Resolution::NoSuchUser,
    })
}

/// A traversal of aliases and forwardings, in the order in which they list their targets.
struct Walk {
    /// The stack of targets to visit, each with its alias depth.
    ahead: Vec<(Target, usize)>,
    /// Targets seen, so that the walk terminates even if there is a cycle.
    seen: BTreeSet<Target>,
    accounts: BTreeSet<AccountId>,
    elsewhere: Vec<Address>,
    /// The local parts of the remote addresses that are written with capitals.
    cased: BTreeMap<Address, String>,
    paths: Paths,
    /// The alias depth of the last visited target.
    depth: usize,
    rows_read: usize,
    /// The bound that was reached, if one was.
    too_far: Option<(&'static str, usize)>,
}

impl Walk {
    fn from(target: &Target) -> Self {
        Self {
            seen: BTreeSet::from([target.uncased()]),
            ahead: vec![(target.uncased(), 0)],
            cased: BTreeMap::new(),
            paths: Paths::default(),
            accounts: BTreeSet::new(),
            elsewhere: Vec::new(),
            depth: 0,
            rows_read: 0,
            too_far: None,
        }
    }

    /// The next account, each once; `None` at the end, or once a bound is reached.
    fn next_account(&mut self, rows: &dyn Rows) -> Result<Option<AccountId>, ShelfError> {
        while let Some((target, depth)) = self.ahead.pop() {
            self.depth = depth;
            self.rows_read += 1;
            if self.rows_read > EXPANSION_ROWS_MAX {
                self.too_far = Some(("targets behind an alias", EXPANSION_ROWS_MAX));
                return Ok(None);
            }
            let account = match &target {
                Target::Account(id) => Some(*id),
                Target::Address(address) => match rows::owner(rows, address)? {
                    Some(id) => {
                        self.paths.next.insert(target, vec![Target::Account(id)]);
                        Some(id)
                    }
                    None => {
                        let targets = rows::alias(rows, address)?.map(|alias| alias.targets);
                        self.follow(target, targets);
                        None
                    }
                },
                Target::Elsewhere(address) | Target::ElsewhereCased(address, _) => {
                    self.leave(rows, address.clone())?;
                    None
                }
            };
            if self.too_far.is_some() {
                return Ok(None);
            }
            if let Some(id) = account.filter(|id| self.accounts.insert(*id)) {
                return Ok(Some(id));
            }
        }
        Ok(None)
    }

    /// Follows the forwarding of the last visited account. Returns whether the account gets the mail, too.
    fn forward(&mut self, rows: &dyn Rows, account: AccountId) -> Result<bool, ShelfError> {
        let outward = rows::outward(rows, account)?;
        let targets = Some(outward.forwarded_to).filter(|targets| !targets.is_empty());
        let gets_mail = targets.is_none() || outward.keeps_copy;
        self.follow(Target::Account(account), targets);
        Ok(gets_mail)
    }

    /// Handles an address that was remote when it was added. Its domain may have become local since.
    fn leave(&mut self, rows: &dyn Rows, address: Address) -> Result<(), ShelfError> {
        match rows::canonical(rows, &address)? {
            Some((here, _)) if exists(rows, &here)? => {
                self.follow(Target::Elsewhere(address), Some(vec![Target::Address(here)]))
            }
            _ => self.elsewhere.push(address),
        }
        Ok(())
    }

    /// Queues the targets of `from`, the last visited target.
    fn follow(&mut self, from: Target, targets: Option<Vec<Target>>) {
        let Some(targets) = targets else { return };
        if self.depth == EXPANSION_DEPTH_MAX {
            self.too_far = Some(("aliases behind each other", EXPANSION_DEPTH_MAX));
            return;
        }
        let next = Vec::from_iter(targets.iter().map(Target::uncased));
        for target in next.iter().rev() {
            if self.seen.insert(target.clone()) {
                self.ahead.push((target.clone(), self.depth + 1));
            }
        }
        self.paths.next.insert(from, next);
        for target in targets {
            if let Target::ElsewhereCased(address, local) = target {
                self.cased.entry(address).or_insert(local.into());
            }
        }
    }
}

/// The result of checking a new target of an alias or a forwarding for loops and limits.
pub(crate) enum Reachability {
    /// The target does not form a loop.
    Apart,
    /// The target leads back to the alias or account.
    LeadsThere,
    /// The expansion would exceed a limit.
    TooFar {
        /// The limited quantity.
        what: &'static str,
        /// The limit.
        limit: usize,
    },
}

/// Checks whether `from`, a target of the alias or account `referrer`, leads back to `referrer`.
pub(crate) fn reach(rows: &dyn Rows, from: &Target, namer: &Target) -> Result<Reachability, ShelfError> {
    let mut walk = Walk::from(from);
    for (_, depth) in &mut walk.ahead {
        *depth = 1;
    }
    while let Some(account) = walk.next_account(rows)? {
        walk.forward(rows, account)?;
    }
    if walk.seen.contains(namer) || matches!(namer, Target::Account(id) if walk.accounts.contains(id)) {
        return Ok(Reachability::LeadsThere);
    }
    Ok(match walk.too_far {
        Some((what, limit)) => Reachability::TooFar { what, limit },
        None if walk.accounts.len() > EXPANSION_RECIPIENTS_MAX => Reachability::TooFar {
            what: "accounts behind an alias",
            limit: EXPANSION_RECIPIENTS_MAX,
        },
        None => Reachability::Apart,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Replica, address};

    #[test]
    fn the_address_itself_comes_before_its_base() {
        let mut replica = Replica::with_domain("a.org");
        let ann = replica.active("ann@a.org");
        let odd = replica.active("ann+odd@a.org");
        assert_eq!(replica.accounts_of("ann+odd@a.org"), [odd]);
        assert_eq!(replica.recipients("ann+odd@a.org")[0].detail, None);
        let recipient = &replica.recipients("ANN+even@A.org")[0];
        assert_eq!((recipient.account, recipient.detail.as_deref()), (ann, Some("even")));
        assert_eq!(recipient.address, address("ann@a.org"));
    }

    #[test]
    fn a_detail_stays_with_the_message_through_an_alias() {
        let mut replica = Replica::with_domain("a.org");
        replica.active("ann@a.org");
        replica.alias("team@a.org", &["ann@a.org"]);
        let recipient = &replica.recipients("team+news@a.org")[0];
        assert_eq!(recipient.detail.as_deref(), Some("news"));
        assert_eq!(recipient.address, address("team@a.org"));
    }

    #[test]
    fn an_account_that_is_being_made_defers_the_whole_alias() {
        let mut replica = Replica::with_domain("a.org");
        replica.active("ann@a.org");
        replica.add("bob@a.org");
        replica.alias("both@a.org", &["ann@a.org", "bob@a.org"]);
        assert_eq!(replica.resolve("both@a.org"), Resolution::NotReady);
    }

    #[test]
    fn bare_postmaster_is_answered_with_the_account_s_own_address() {
        let mut replica = Replica::with_domain("a.org");
        assert_eq!(replica.resolve_postmaster(), Resolution::NoPostmaster);
        replica.add("early@a.org");
        assert_eq!(replica.resolve_postmaster(), Resolution::NoPostmaster);
        let ann = replica.active("ann@a.org");
        let Resolution::Found(found) = replica.resolve_postmaster() else {
            panic!("nobody")
        };
        assert_eq!((found[0].account, &found[0].address), (ann, &address("ann@a.org")));
    }

    #[test]
    fn more_recipients_than_the_bound_defer_the_mail() {
        let mut replica = Replica::with_domain("a.org");
        let half = EXPANSION_RECIPIENTS_MAX / 2 + 1;
        let mut names = Vec::new();
        for n in 0..2 * half {
            names.push(format!("u{n}@a.org"));
            replica.active(&names[n]);
        }
        let names: Vec<_> = names.iter().map(String::as_str).collect();
        replica.alias("left@a.org", &names[..half]);
        replica.alias("right@a.org", &names[half..]);
        replica.alias("all@a.org", &["left@a.org"]);
        assert_eq!(replica.accounts_of("all@a.org").len(), half);
        replica.alias("all@a.org", &["right@a.org"]);
        assert_eq!(replica.resolve("all@a.org"), Resolution::TooMany);
    }

    #[test]
    fn the_postmaster_is_whoever_the_address_postmaster_leads_to() {
        let mut replica = Replica::with_domain("a.org");
        let (first, bob) = (replica.active("first@a.org"), replica.active("bob@a.org"));
        replica.alias("postmaster@a.org", &["bob@a.org"]);
        let at = |replica: &Replica, level| postmaster(&replica.view(), level).unwrap();
        let is_first = |resolution| matches!(resolution, Resolution::Found(found) if found[0].account == first);
        // Older nodes give this answer, and all nodes have to agree.
        assert!(is_first(at(&replica, Level::BACKUP)));
        assert_eq!(at(&replica, Level::FORWARDING), replica.resolve("postmaster@a.org"));
        assert_eq!(replica.accounts_of("postmaster@a.org"), [bob]);
        replica.done(crate::DisableAccount { account: bob });
        assert!(is_first(at(&replica, Level::FORWARDING)));
    }
}
