//! ChangeGrants and RemoveGrants: SETACL and DELETEACL (RFC 4314, section 3), for mailboxes, address books and calendars.
//!
//! Invariants
//! - Nobody adds a right that they do not have on that collection.
//! - Each change is published as an event and in the change log, so the sessions of every node read their rights again.

use std::collections::BTreeMap;

use mail_model::{AccountId, CollectionKind, Grantee, Level, Rights};
use minicbor::{Decode, Encode};

use crate::actor::Grants;
use crate::command::GroupCommand;
use crate::key::collections::Home;
use crate::limits::GRANTS_PER_COLLECTION;
use crate::record::{ChangeKind, Collection};
use crate::rejection::Rejection;
use crate::rows::{Failure, WriteBuffer};
use crate::state::{
    AccountTxn, CollectionsTxn, account_row, administered_grants, all_mailboxes, allow_if, collection_grants,
};

/// A change of one grantee's rights.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub enum GrantChange {
    /// Exactly these rights. Without any, the grant ends.
    #[n(0)]
    Replace(#[n(0)] Rights),
    /// These rights too.
    #[n(1)]
    Add(#[n(0)] Rights),
    /// No longer these rights.
    #[n(2)]
    Remove(#[n(0)] Rights),
}

impl GrantChange {
    /// The rights of a grantee who had `old`.
    #[must_use]
    pub fn applied_to(self, old: Rights) -> Rights {
        match self {
            Self::Replace(rights) => rights & Rights::ALL,
            Self::Add(rights) => old | (rights & Rights::ALL),
            Self::Remove(rights) => old - rights,
        }
    }
}

/// Changes of the grants of one collection. All take effect, or none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct GrantUpdate {
    /// The change for each grantee.
    #[n(0)]
    pub changes: BTreeMap<Grantee, GrantChange>,
    /// Whether the grants of all other grantees end.
    #[n(1)]
    pub removes_others: bool,
}

impl GrantUpdate {
    /// An update for one grantee.
    #[must_use]
    pub fn of(grantee: Grantee, change: GrantChange) -> Self {
        Self {
            changes: [(grantee, change)].into(),
            removes_others: false,
        }
    }

    /// The grants of a collection that had `old`.
    #[must_use]
    pub fn applied_to(&self, old: &Grants) -> Grants {
        let mut new = if self.removes_others {
            Grants::new()
        } else {
            old.clone()
        };
        for (grantee, change) in &self.changes {
            new.insert(
                *grantee,
                change.applied_to(old.get(grantee).copied().unwrap_or_default()),
            );
        }
        new.retain(|_, rights| !rights.is_empty());
        new
    }
}

/// Changes the grants of one collection.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ChangeGrants {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The collection.
    #[n(1)]
    pub collection: Collection,
    /// The changes.
    #[n(2)]
    pub update: GrantUpdate,
}

/// The reply to [`ChangeGrants`].
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GrantsChanged {
    /// The grants before the command.
    #[n(0)]
    pub before: Grants,
    /// The grants after it.
    #[n(1)]
    pub after: Grants,
}

impl GroupCommand for ChangeGrants {
    type Reply = GrantsChanged;

    fn level(&self) -> Level {
        self.collection.level()
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<GrantsChanged, Failure> {
        account_row(buffer, self.account)?;
        let actor = buffer.actor();
        let (before, own_rights) = administered_grants(buffer, self.account, self.collection, actor.as_deref())?;
        let after = self.update.applied_to(&before);
        for (grantee, rights) in &after {
            let added = *rights - before.get(grantee).copied().unwrap_or_default();
            allow_if(own_rights.contains(added) && *grantee != Grantee::Account(self.account))?;
        }
        if after.len() > GRANTS_PER_COLLECTION {
            return Err(Rejection::TooManyGrants.into());
        }
        if after != before {
            write_grants(buffer, self.account, vec![(self.collection, after.clone())])?;
        }
        Ok(GrantsChanged { before, after })
    }
}

/// Ends all grants of one grantee in an account. Replies with their number.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RemoveGrants {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The grantee.
    #[n(1)]
    pub grantee: Grantee,
}

impl GroupCommand for RemoveGrants {
    type Reply = u64;

    fn level(&self) -> Level {
        Level::SHARING
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<u64, Failure> {
        if !account_row(buffer, self.account)?.has_had_grants {
            return Ok(0);
        }
        let mailboxes = all_mailboxes(buffer, self.account)?.into_values();
        let mailboxes = mailboxes.filter_map(|row| Some((Collection::Mailbox(row.id), row.grants?)));
        let granted = mailboxes.chain(collection_grants(buffer, self.account)?);
        let changed = Vec::from_iter(granted.filter_map(|(collection, mut grants)| {
            grants.remove(&self.grantee)?;
            Some((collection, grants))
        }));
        let count = changed.len() as u64;
        if count > 0 {
            write_grants(buffer, self.account, changed)?;
        }
        Ok(count)
    }
}

fn write_grants(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    changed: Vec<(Collection, Grants)>,
) -> Result<(), Failure> {
    let mut mailboxes = Vec::new();
    for (collection, grants) in changed {
        let grants = (!grants.is_empty()).then_some(grants);
        let (kind, id) = match collection {
            Collection::Mailbox(id) => {
                mailboxes.push((id, grants));
                continue;
            }
            Collection::Book(id) => (CollectionKind::Books, id),
            Collection::Calendar(id) => (CollectionKind::Calendars, id),
        };
        let mut txn = CollectionsTxn::begin(buffer, Home::new(account, kind))?;
        let mut row = txn.collection(id)?.ok_or(Rejection::NoSuchObject)?;
        row.grants = grants;
        txn.change_collection(row, ChangeKind::Updated);
        txn.finish();
    }
    let mut txn = AccountTxn::begin(buffer, account)?;
    txn.row.has_had_grants = true;
    for (id, grants) in mailboxes {
        txn.touch(id)?.grants = grants;
    }
    txn.finish();
    Ok(())
}
