//! Queries about cases. Below [`Level::HOLDS`] only [`Directory::has_cases`] and [`Directory::case_auditors`] may be used.

use std::collections::BTreeMap;

use mail_model::{AccountId, GroupId, Level};

use super::{Directory, Read, Unavailable, unexpected_reply};
use crate::query::{CaseQuery, CaseReply, CaseTargets, Page, Reply, Request};
use crate::record::{Case, UnreadAccount};

impl Directory {
    /// Whether cases are switched on.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn has_cases(&self, read: Read) -> Result<bool, Unavailable> {
        if self.client.level(GroupId::SYSTEM) < Level::HOLDS {
            return Ok(false);
        }
        match self.query(&Request::Cases(CaseQuery::Switch), read).await? {
            Reply::Cases(CaseReply::Switch(is_on)) => Ok(is_on),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// The case of this name.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn case(&self, name: &str, read: Read) -> Result<Option<Case>, Unavailable> {
        match self
            .query(&Request::Cases(CaseQuery::One(name.to_owned())), read)
            .await?
        {
            Reply::Cases(CaseReply::One(case)) => Ok(case.map(|case| *case)),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// A page of the cases after this name.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn cases(&self, after: Option<String>, read: Read) -> Result<Page<Case>, Unavailable> {
        match self.query(&Request::Cases(CaseQuery::List(after)), read).await? {
            Reply::Cases(CaseReply::List(page)) => Ok(page),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// A page of the accounts that the search of a case could not read.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn unread_accounts(
        &self,
        name: &str,
        after: Option<AccountId>,
        read: Read,
    ) -> Result<Page<UnreadAccount>, Unavailable> {
        match self
            .query(&Request::Cases(CaseQuery::Unread(name.to_owned(), after)), read)
            .await?
        {
            Reply::Cases(CaseReply::Unread(page)) => Ok(page),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// The accounts that the search of a case has to read next.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn case_targets(&self, name: &str, read: Read) -> Result<Option<Box<CaseTargets>>, Unavailable> {
        match self
            .query(&Request::Cases(CaseQuery::Targets(name.to_owned())), read)
            .await?
        {
            Reply::Cases(CaseReply::Targets(targets)) => Ok(targets),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// The accounts that hold the copies of a case, each with its auditor.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn case_auditors(&self, read: Read) -> Result<BTreeMap<AccountId, AccountId>, Unavailable> {
        if self.client.level(GroupId::SYSTEM) < Level::HOLDS {
            return Ok(BTreeMap::new());
        }
        match self.query(&Request::Cases(CaseQuery::Auditors), read).await? {
            Reply::Cases(CaseReply::Auditors(auditors)) => Ok(auditors),
            other => Err(unexpected_reply(&other)),
        }
    }
}
