//! Finds single rows, or many by their ids, without reading a whole listing. Older releases get the queries that they know.

use std::collections::BTreeMap;

use mail_model::{AccountId, Address, GroupId, Level};

use super::{Directory, Read, Unavailable, unexpected_reply};
use crate::limits::PAGE_ROWS_MAX;
use crate::query::{RemovedSummary, Reply, Request};
use crate::record::Target;

impl Directory {
    /// The primary address of each of these accounts that exists.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn primary_addresses(
        &self,
        ids: &[AccountId],
        read: Read,
    ) -> Result<BTreeMap<AccountId, Address>, Unavailable> {
        let mut found = BTreeMap::new();
        if self.client.level(GroupId::SYSTEM) < Level::ADMIN_ROLES {
            for id in ids {
                let account = self.account(*id, read).await?;
                found.extend(account.and_then(|account| Some((*id, account.primary()?.clone()))));
            }
            return Ok(found);
        }
        for chunk in ids.chunks(PAGE_ROWS_MAX) {
            match self.query(&Request::PrimaryAddresses(chunk.to_vec()), read).await? {
                Reply::PrimaryAddresses(addresses) => found.extend(addresses),
                other => return Err(unexpected_reply(&other)),
            }
        }
        Ok(found)
    }

    /// The targets of the alias with exactly this address.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn alias(&self, address: &Address, read: Read) -> Result<Option<Vec<Target>>, Unavailable> {
        if self.client.level(GroupId::SYSTEM) >= Level::ADMIN_ROLES {
            return match self.query(&Request::Alias(address.clone()), read).await? {
                Reply::Alias(targets) => Ok(targets),
                other => Err(unexpected_reply(&other)),
            };
        }
        let mut after = None;
        loop {
            let page = self.aliases(after, read).await?;
            after = page.rows.last().map(|last| last.address.clone());
            let found = page.rows.into_iter().find(|summary| summary.address == *address);
            if found.is_some() || !page.has_more {
                return Ok(found.map(|summary| summary.targets));
            }
        }
    }

    /// A removed account whose mail is not all erased.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn removed_account(&self, id: AccountId, read: Read) -> Result<Option<RemovedSummary>, Unavailable> {
        let after = id.0.checked_sub(1).map(AccountId);
        match self.query(&Request::Removed { after, limit: 1 }, read).await? {
            Reply::Removed(page) => Ok(page.rows.into_iter().find(|removed| removed.account == id)),
            other => Err(unexpected_reply(&other)),
        }
    }
}
