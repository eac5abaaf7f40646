//! Queries about imports and migrations. All need level 13.

use mail_model::AccountId;

use super::{Directory, Read, Unavailable, unexpected_reply};
use crate::query::{Page, Reply, Request, TransferSummary};
use crate::record::OldServer;

impl Directory {
    /// A page of the accounts that are being imported or migrated, after `after`.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn transfers(&self, after: Option<AccountId>, read: Read) -> Result<Page<TransferSummary>, Unavailable> {
        self.transfer_page(after, u32::MAX, read).await
    }

    /// The import or migration of one account.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn transfer(&self, id: AccountId, read: Read) -> Result<Option<TransferSummary>, Unavailable> {
        let page = self.transfer_page(id.0.checked_sub(1).map(AccountId), 1, read).await?;
        Ok(page.rows.into_iter().find(|summary| summary.account == id))
    }

    async fn transfer_page(
        &self,
        after: Option<AccountId>,
        limit: u32,
        read: Read,
    ) -> Result<Page<TransferSummary>, Unavailable> {
        match self.query(&Request::Transfers(after, limit), read).await? {
            Reply::Transfers(page) => Ok(page),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// The server that accounts migrate from.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn old_server(&self, read: Read) -> Result<Option<OldServer>, Unavailable> {
        match self.query(&Request::OldServer, read).await? {
            Reply::OldServer(server) => Ok(server),
            other => Err(unexpected_reply(&other)),
        }
    }
}
