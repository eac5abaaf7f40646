//! Searches for addresses. They need [`mail_model::Level::ADMIN_ROLES`].

use mail_model::{AccountId, Address, Domain};

use super::{Directory, Read, Unavailable, unexpected_reply};
use crate::query::{AccountSummary, AddressSearch, AliasSummary, Page, Reply, Request};

impl Directory {
    /// A page of the matching accounts, each with the address under which it was found.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn search_accounts(
        &self,
        search: AddressSearch,
        read: Read,
    ) -> Result<Page<(Address, AccountId)>, Unavailable> {
        match self.query(&Request::SearchAccounts(Box::new(search)), read).await? {
            Reply::FoundAccounts(page) => Ok(page),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// A page of the accounts whose ids are above `after`, and that have no address outside `domains`.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn accounts_in(
        &self,
        domains: Vec<Domain>,
        after: Option<AccountId>,
        read: Read,
    ) -> Result<Page<AccountSummary>, Unavailable> {
        match self.query(&Request::AccountsInDomains(after, domains), read).await? {
            Reply::Accounts(page) => Ok(page),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// A page of the shared accounts whose ids are above `after`. With `domains`, only those that have no address in another.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn shared_accounts(
        &self,
        domains: Option<Vec<Domain>>,
        after: Option<AccountId>,
        read: Read,
    ) -> Result<Page<AccountId>, Unavailable> {
        match self.query(&Request::SharedAccounts(after, domains), read).await? {
            Reply::SharedAccounts(page) => Ok(page),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// A page of the matching aliases.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn search_aliases(&self, search: AddressSearch, read: Read) -> Result<Page<AliasSummary>, Unavailable> {
        match self.query(&Request::SearchAliases(Box::new(search)), read).await? {
            Reply::Aliases(page) => Ok(page),
            other => Err(unexpected_reply(&other)),
        }
    }
}
