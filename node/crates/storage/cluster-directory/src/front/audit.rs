//! Reads of the audit log, and of the tokens of the HTTP API. Below their level there are none.

use mail_model::{AccountId, Level};

use super::{Directory, Read, Unavailable, unexpected_reply};
use crate::query::{AuditCheck, AuditRecords, Reply, Request};
use crate::record::{ApiToken, ApiTokenHash, AuditEntry, AuditHead};

impl Directory {
    /// Both ends of the audit log, from the nearest replica; `None` below [`Level::AUDIT_LOG`]. Ask this before the other queries.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn audit_head(&self) -> Result<Option<AuditHead>, Unavailable> {
        if self.level(Read::Local).await? < Level::AUDIT_LOG {
            return Ok(None);
        }
        match self.query(&Request::AuditHead, Read::Local).await? {
            Reply::AuditHead(head) => Ok(Some(head)),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// The records with numbers below `before`, newest first: all, or those about one account.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn audit_records(
        &self,
        account: Option<AccountId>,
        before: Option<u64>,
    ) -> Result<AuditRecords, Unavailable> {
        match self.query(&Request::AuditRecords(account, before), Read::Local).await? {
            Reply::AuditRecords(page) => Ok(page),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// The next entries after this number, oldest first.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn audit_entries(&self, after: u64) -> Result<Vec<AuditEntry>, Unavailable> {
        match self.query(&Request::AuditEntries(after), Read::Local).await? {
            Reply::AuditEntries(entries) => Ok(entries),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// Verifies the next entries after this number, or the oldest, in the nearest replica.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn verify_audit(&self, after: Option<u64>) -> Result<AuditCheck, Unavailable> {
        match self.query(&Request::VerifyAudit(after), Read::Local).await? {
            Reply::AuditCheck(check) => Ok(check),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// The token with this hash.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn api_token(&self, hash: ApiTokenHash, read: Read) -> Result<Option<ApiToken>, Unavailable> {
        Ok(self.find_api_tokens(Some(hash), read).await?.pop())
    }

    /// All tokens, by name.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn api_tokens(&self, read: Read) -> Result<Vec<ApiToken>, Unavailable> {
        let mut tokens = self.find_api_tokens(None, read).await?;
        tokens.sort_by(|left, right| left.name.cmp(&right.name));
        Ok(tokens)
    }

    async fn find_api_tokens(&self, hash: Option<ApiTokenHash>, read: Read) -> Result<Vec<ApiToken>, Unavailable> {
        if self.level(Read::Local).await? < Level::ADMIN_ROLES {
            return Ok(Vec::new());
        }
        match self.query(&Request::ApiTokens(hash), read).await? {
            Reply::ApiTokens(tokens) => Ok(tokens),
            other => Err(unexpected_reply(&other)),
        }
    }
}
