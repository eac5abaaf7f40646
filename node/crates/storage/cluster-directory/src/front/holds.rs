//! Queries about holds. Below level 29 they read nothing, and find nothing.

use std::collections::BTreeSet;

use mail_model::{AccountId, Domain, GroupId, Level};

use super::{Directory, Read, Unavailable, unexpected_reply};
use crate::limits::PAGE_ROWS_MAX;
use crate::query::{AccountHolds, HoldReply, HoldRequest, HoldsVersion, Reply, Request};
use crate::record::{ExpiryRule, Hold};

impl Directory {
    /// Whether a legal hold or a retention rule applies to an account, which may be removed. It is one query.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn is_held(&self, account: AccountId, read: Read) -> Result<bool, Unavailable> {
        match self.query_holds(HoldRequest::IsHeld(account), read).await? {
            Some(HoldReply::IsHeld(is_held)) => Ok(is_held),
            other => nothing(other),
        }
    }

    /// The version of all holds together.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn holds_version(&self, read: Read) -> Result<HoldsVersion, Unavailable> {
        match self.query_holds(HoldRequest::Version, read).await? {
            Some(HoldReply::Version(version)) => Ok(version),
            other => nothing(other),
        }
    }

    /// The hold of this name.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn hold(&self, name: &str, read: Read) -> Result<Option<Hold>, Unavailable> {
        match self.query_holds(HoldRequest::Hold(name.to_owned()), read).await? {
            Some(HoldReply::Hold(hold)) => Ok(hold),
            other => nothing(other),
        }
    }

    /// All holds, by name.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn holds(&self, read: Read) -> Result<Vec<Hold>, Unavailable> {
        let mut holds: Vec<Hold> = Vec::new();
        loop {
            let after = holds.last().map(|last| last.name.clone());
            let page = match self.query_holds(HoldRequest::Holds(after), read).await? {
                Some(HoldReply::Holds(page)) => page,
                other => return nothing(other),
            };
            holds.extend(page.rows);
            if !page.has_more {
                return Ok(holds);
            }
        }
    }

    /// The holds that apply to an account, by name.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn holds_of(&self, account: AccountId, read: Read) -> Result<Vec<Hold>, Unavailable> {
        let mut holds = Vec::new();
        for found in self.account_holds(&[account], read).await? {
            for name in found.applied.holds.keys() {
                holds.extend(self.hold(name, read).await?);
            }
        }
        Ok(holds)
    }

    /// Looks up accounts, held or not. Leaves out those that are unknown, or erased completely.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn account_holds(&self, ids: &[AccountId], read: Read) -> Result<Vec<AccountHolds>, Unavailable> {
        let mut found = Vec::new();
        for ids in ids.chunks(PAGE_ROWS_MAX) {
            if !found.is_empty() {
                // Reading cached rows never yields.
                tokio::task::yield_now().await;
            }
            match self.query_holds(HoldRequest::Accounts(ids.to_vec()), read).await? {
                Some(HoldReply::Accounts(accounts)) => found.extend(accounts),
                other => return nothing(other),
            }
        }
        Ok(found)
    }

    /// The accounts that any of `holds` applies to, by id. It reads the addresses of their domains, and no other account.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn held_accounts(&self, holds: &[Hold], read: Read) -> Result<Vec<AccountHolds>, Unavailable> {
        let names = BTreeSet::from_iter(holds.iter().map(|hold| hold.name.as_str()));
        let domains = BTreeSet::from_iter(holds.iter().flat_map(|hold| &hold.domains));
        let mut ids = BTreeSet::new();
        let (mut after, mut has_more) = (None, !names.is_empty());
        while has_more {
            let page = match self.query_holds(HoldRequest::OwnRows(after), read).await? {
                Some(HoldReply::OwnRows(page)) => page,
                other => return nothing(other),
            };
            (after, has_more) = (page.rows.last().map(|(id, _)| *id), page.has_more);
            for (id, own) in page.rows {
                if own.holds.keys().any(|name| names.contains(name.as_str())) {
                    ids.insert(id);
                }
            }
        }
        for domain in &domains {
            ids.extend(self.owners_in(domain, read).await?);
        }
        let (mut after, mut has_more) = (None, !domains.is_empty());
        while has_more {
            let page = self.removed_accounts(after, read).await?;
            (after, has_more) = (page.rows.last().map(|last| last.account), page.has_more);
            for removed in page.rows {
                if (removed.record.addresses()).any(|address| domains.contains(&address.domain())) {
                    ids.insert(removed.account);
                }
            }
        }
        let mut found = self.account_holds(&Vec::from_iter(ids), read).await?;
        found.retain(|account| account.applied.holds.keys().any(|name| names.contains(name.as_str())));
        Ok(found)
    }

    /// All rules that delete old mail.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn expiry_rules(&self, read: Read) -> Result<Vec<ExpiryRule>, Unavailable> {
        let mut rules: Vec<ExpiryRule> = Vec::new();
        loop {
            let after = rules.last().map(|last| last.scope.clone());
            let page = match self.query_holds(HoldRequest::ExpiryRules(after), read).await? {
                Some(HoldReply::ExpiryRules(page)) => page,
                other => return nothing(other),
            };
            rules.extend(page.rows);
            if !page.has_more {
                return Ok(rules);
            }
        }
    }

    /// The owner of each address in a domain.
    async fn owners_in(&self, domain: &Domain, read: Read) -> Result<Vec<AccountId>, Unavailable> {
        let (mut ids, mut after) = (Vec::new(), None);
        loop {
            let request = HoldRequest::Owners(domain.clone(), after);
            let page = match self.query_holds(request, read).await? {
                Some(HoldReply::Owners(page)) => page,
                other => return nothing(other),
            };
            after = page.rows.last().map(|(local, _)| local.clone());
            ids.extend(page.rows.into_iter().map(|(_, id)| id));
            if !page.has_more {
                return Ok(ids);
            }
            tokio::task::yield_now().await;
        }
    }

    /// `None` below level 29. Boxed, because the sessions and the creation of accounts await it.
    async fn query_holds(&self, request: HoldRequest, read: Read) -> Result<Option<HoldReply>, Unavailable> {
        if self.client.level(GroupId::SYSTEM) < Level::HOLDS {
            return Ok(None);
        }
        match Box::pin(self.query(&Request::Holds(request), read)).await? {
            Reply::Holds(reply) => Ok(Some(reply)),
            other => Err(unexpected_reply(&other)),
        }
    }
}

/// The answer below level 29, or the error for a reply to another query.
fn nothing<T: Default>(reply: Option<HoldReply>) -> Result<T, Unavailable> {
    match reply {
        None => Ok(T::default()),
        Some(other) => Err(unexpected_reply(&Reply::Holds(other))),
    }
}
