//! Summarises the log entries that only a former primary site has, for each account.
//!
//! Grants, folders and collections have no timestamps. If only one of two histories has such a row, the rows do not say whether
//! that history has added it or the other one has removed it. The lost entries do.
//!
//! Invariant: an entry may have been rejected or undone, so a summary only says where to compare the two states.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{AccountId, Grantee};

use crate::codec;
use crate::command::{AnyCommand, CalendarOperation, CollectionOperation, Operation};
use crate::record::{Collection, SETTINGS_RECORD};

/// What the lost entries may have done to one account.
#[derive(Clone, Debug, Default)]
pub struct LostCommands {
    /// The grants that they name. `None` stands for all collections, or all grantees.
    grants: BTreeSet<(Option<Collection>, Option<Grantee>)>,
    /// The names of the records of a mailing list that they write.
    pub list_records: BTreeSet<String>,
    /// Whether they set who sees which busy times, or the rules for bookings.
    pub sets_scheduling: bool,
    /// Whether they set the account's holds.
    pub sets_hold: bool,
    pub(super) deletes_folder: bool,
    pub(super) deletes_collection: bool,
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
            deletes_folder: true,
            deletes_collection: true,
            list_records: [SETTINGS_RECORD.to_owned()].into(),
            sets_scheduling: true,
            sets_hold: true,
        }
    }

    /// Adds the payload of a log entry to the summaries of its accounts. Deliveries and commands for the whole group are skipped.
    pub fn add_payload(accounts: &mut BTreeMap<AccountId, Self>, payload: &[u8]) {
        let command = match codec::decode::<AnyCommand>("command", payload) {
            Ok(AnyCommand::Acting(acting)) => acting.inner(),
            command => command.ok(),
        };
        if let Some(AnyCommand::SetHolds(holds)) = &command {
            for update in &holds.updates {
                accounts.entry(update.account).or_default().sets_hold = true;
            }
        }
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
            AnyCommand::DeleteMailbox(_) | AnyCommand::DeleteMailboxRetaining(_) => self.deletes_folder = true,
            AnyCommand::ChangeList(change) => {
                let names = change.step.records.iter().map(|(name, _)| name.clone());
                self.list_records.extend(names);
            }
            AnyCommand::ChangeObjects(change) => {
                for operation in &change.operations {
                    match operation {
                        Operation::CreateMailbox(_) => self.creates_folder = true,
                        Operation::DestroyMailbox(..) => self.deletes_folder = true,
                        _ => {}
                    }
                }
            }
            AnyCommand::ChangeCollections(change) => {
                for operation in &change.operations {
                    match operation {
                        CollectionOperation::CreateCollection(_) => self.creates_collection = true,
                        CollectionOperation::DeleteCollection(..) => self.deletes_collection = true,
                        CollectionOperation::UpdateCollection(_, update) => {
                            self.sets_scheduling |= update.is_transparent.is_some();
                        }
                        CollectionOperation::Calendar(CalendarOperation::SetScheduling(_)) => {
                            self.sets_scheduling = true;
                        }
                        _ => {}
                    }
                }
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
