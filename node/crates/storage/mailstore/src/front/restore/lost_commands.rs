//! Summarises the log entries that only a former primary site has, for each account.
//!
//! Grants, folders and collections have no timestamps. If only one of two histories has such a row, the rows do not say whether
//! that history has added it or the other one has removed it. The lost entries do.
//!
//! Invariant: an entry may have been rejected or undone, so a summary only says where to compare the two states.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{AccountId, Grantee};

use crate::codec;
use crate::command::{AnyCommand, CollectionOperation, Operation};
use crate::record::Collection;

/// What the lost entries may have done to one account.
#[derive(Clone, Debug, Default)]
pub struct LostCommands {
    /// The grants that they name. `None` stands for all collections, or all grantees.
    grants: BTreeSet<(Option<Collection>, Option<Grantee>)>,
    pub(super) creates_folder: bool,
    pub(super) creates_collection: bool,
}

impl LostCommands {
    /// Stands for entries that can no longer be read, and so may have done anything.
    #[must_use]
    pub fn unknown() -> Self {
        Self {
            grants: [(None, None)].into(),
            creates_folder: true,
            creates_collection: true,
        }
    }

    /// Adds the payload of a log entry to the summary of its account, if it is a command for one account.
    pub fn add_payload(accounts: &mut BTreeMap<AccountId, Self>, payload: &[u8]) {
        let command = match codec::decode::<AnyCommand>("command", payload) {
            Ok(AnyCommand::Acting(acting)) => acting.inner(),
            command => command.ok(),
        };
        if let Some(command) = command
            && let Some(account) = command.account()
        {
            accounts.entry(account).or_default().add(&command);
        }
    }

    fn add(&mut self, command: &AnyCommand) {
        match command {
            AnyCommand::ChangeGrants(change) => {
                let (collection, update) = (Some(change.collection), &change.update);
                self.grants
                    .extend(update.changes.keys().map(|grantee| (collection, Some(*grantee))));
                self.grants.extend(update.removes_others.then_some((collection, None)));
            }
            AnyCommand::RemoveGrants(removal) => {
                self.grants.insert((None, Some(removal.grantee)));
            }
            AnyCommand::CreateMailbox(_) | AnyCommand::CreateWithUses(_) | AnyCommand::PrepareImport(_) => {
                self.creates_folder = true;
            }
            AnyCommand::ChangeObjects(change) => {
                let mut operations = change.operations.iter();
                self.creates_folder |= operations.any(|it| matches!(it, Operation::CreateMailbox(_)));
            }
            AnyCommand::ChangeCollections(change) => {
                let mut operations = change.operations.iter();
                self.creates_collection |= operations.any(|it| matches!(it, CollectionOperation::CreateCollection(_)));
            }
            _ => {}
        }
    }

    pub(super) fn may_change_grant(&self, collection: Collection, grantee: Grantee) -> bool {
        let (collection, grantee) = (Some(collection), Some(grantee));
        let keys = [(collection, grantee), (collection, None), (None, grantee), (None, None)];
        keys.iter().any(|key| self.grants.contains(key))
    }
}
