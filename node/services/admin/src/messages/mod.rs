//! Finds messages in many accounts by the search of the mail layer, and removes them into undelete.
//!
//! Invariants
//! - The failure of one account is part of its result, and stops no other account.
//! - The journal records each search, and each account whose mail was shown or removed.

pub mod filter;
mod removal;
mod search;

use std::collections::{BTreeMap, BTreeSet};

use admin_api::{CheckMessageRemoval, FindMessages, FoundMessages, RemovalOutcome, RemoveMessages};
use cluster_directory::{Account as AccountRecord, Directory, Stage};
use futures::future::join_all;
use list_server::Lists;
use mail_model::{AccountId, GroupId};
use mailbox::MailLayer;
use mailstore::{Account, Mailstore, StoreError};
use node_base::events::Journal;

use crate::CallContext;
use crate::audit::record_change;
use crate::failure::ApiError;
use crate::limits::AUDIT_ADDRESSES_PER_LINE;

pub(super) async fn find(node: CallContext, call: FindMessages) -> Result<FoundMessages, ApiError> {
    let found = Box::pin(MailAccess::new(&node).find(&call)).await?;
    for id in found.accounts.iter().filter_map(|searched| searched.account) {
        node.checked.confirm(AccountId(id))?;
    }
    Ok(found)
}

pub(super) async fn check_removal(
    node: CallContext,
    call: CheckMessageRemoval,
) -> Result<Vec<RemovalOutcome>, ApiError> {
    Box::pin(MailAccess::new(&node).remove(&call.0, true)).await
}

pub(super) async fn remove(node: CallContext, call: RemoveMessages) -> Result<Vec<RemovalOutcome>, ApiError> {
    Box::pin(MailAccess::new(&node).remove(&call, false)).await
}

impl From<mailbox::Error> for ApiError {
    fn from(error: mailbox::Error) -> Self {
        match error {
            mailbox::Error::Store(error) => error.into(),
            mailbox::Error::Limit(_) => Self::refused(error),
            mailbox::Error::Busy | mailbox::Error::Cancelled => Self::unavailable(error),
        }
    }
}

/// An administrator's access to the mail of all accounts.
pub struct MailAccess {
    /// Domains, addresses and accounts.
    pub directory: Directory,
    /// Mailboxes and messages.
    pub store: Mailstore,
    /// Searches the messages.
    pub mail: MailLayer,
    /// The mailing lists.
    pub lists: Lists,
    /// The event log.
    pub journal: Journal,
    /// The caller's name, for the event log.
    pub administrator: String,
}

/// The groups that do not answer. Each of their accounts would wait for a timeout of its own.
type SilentGroups = BTreeMap<GroupId, StoreError>;

impl MailAccess {
    fn new(node: &CallContext) -> Self {
        Self {
            directory: node.directory.clone(),
            store: node.store.clone(),
            mail: node.mail.clone(),
            lists: node.lists.clone(),
            journal: node.local.journal.clone(),
            administrator: node.caller.name.clone(),
        }
    }

    async fn silent_groups(&self, groups: BTreeSet<GroupId>) -> SilentGroups {
        let pings = Vec::from_iter(groups.iter().map(|group| self.store.ping(*group)));
        let answers = join_all(pings).await;
        let answers = groups.into_iter().zip(answers);
        answers
            .filter_map(|(group, answer)| Some((group, answer.err()?)))
            .collect()
    }

    fn open(&self, id: AccountId, record: &AccountRecord, silent: &SilentGroups) -> Result<Account, ApiError> {
        if record.stage.is_some_and(Stage::is_before_switch) {
            return Err(ApiError::refused(
                "its mail is still on the old server, until holdfast migrate switch",
            ));
        }
        match silent.get(&record.group) {
            Some(error) => Err(ApiError::unavailable(error)),
            None => Ok(self.store.account(id, record.group)),
        }
    }

    fn audit(&self, line: String) {
        record_change(&self.journal, &self.administrator, line);
    }

    fn audit_accounts(&self, action: &str, addresses: &[&str]) {
        for addresses in addresses.chunks(AUDIT_ADDRESSES_PER_LINE) {
            self.audit(format!("{action} addresses={addresses:?}"));
        }
    }
}
