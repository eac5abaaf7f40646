//! Queries about persons, mailing lists and moved addresses.

use mail_model::{AccountId, Address};

use super::{Directory, Read, Unavailable, unexpected_reply};
use crate::query::{AccountSummary, Identifier, Owner, Page, Reply, Request};
use crate::record::{Account, SyncReport};

impl Directory {
    /// An account with its person, and without its credentials; `None` also for a removed one.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn account_summary(&self, id: AccountId, read: Read) -> Result<Option<AccountSummary>, Unavailable> {
        let after = id.0.checked_sub(1).map(AccountId);
        match self.query(&Request::Accounts { after, limit: 1 }, read).await? {
            Reply::Accounts(page) => Ok(page.rows.into_iter().find(|summary| summary.account == id)),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// All accounts that are mailing lists, read page by page. Needs level 17.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn mailing_lists(&self, read: Read) -> Result<Vec<(AccountId, Account)>, Unavailable> {
        let mut lists: Vec<(AccountId, Account)> = Vec::new();
        loop {
            let page = match self
                .query(&Request::MailingLists(lists.last().map(|(id, _)| *id)), read)
                .await?
            {
                Reply::MailingLists(page) => page,
                other => return Err(unexpected_reply(&other)),
            };
            lists.extend(page.rows);
            if !page.has_more {
                return Ok(lists);
            }
        }
    }

    /// The owner of an address, a uid or a UUID. Needs level 12.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn owner(&self, identifier: Identifier, read: Read) -> Result<Option<Owner>, Unavailable> {
        match self.query(&Request::Owner(identifier), read).await? {
            Reply::Owner(owner) => Ok(owner),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// The outcome of the latest copy from another directory server. Needs level 16.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn sync_report(&self, read: Read) -> Result<Option<SyncReport>, Unavailable> {
        match self.query(&Request::SyncReport, read).await? {
            Reply::SyncReport(report) => Ok(report),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// A page of moved addresses, each with its new address, after `after`. Needs level 12.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn moved(&self, after: Option<Address>, read: Read) -> Result<Page<(Address, Address)>, Unavailable> {
        match self.query(&Request::Moved(after), read).await? {
            Reply::Moved(page) => Ok(page),
            other => Err(unexpected_reply(&other)),
        }
    }
}
