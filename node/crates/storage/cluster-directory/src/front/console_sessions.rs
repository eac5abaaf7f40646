//! The query for an account's sessions at the console.

use mail_model::{AccountId, Level, WebSession};

use super::{Directory, Read, Unavailable, unexpected_reply};
use crate::query::{Reply, Request};

impl Directory {
    /// The stored console sessions of an account with their ids, from a fresh read. There are none below [`Level::ONE_ZERO`].
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn console_sessions(&self, account: AccountId) -> Result<Vec<(String, WebSession)>, Unavailable> {
        if self.level(Read::Local).await? < Level::ONE_ZERO && self.level(Read::Fresh).await? < Level::ONE_ZERO {
            return Ok(Vec::new());
        }
        match self.query(&Request::ConsoleSessions(account), Read::Fresh).await? {
            Reply::ConsoleSessions(sessions) => Ok(sessions),
            other => Err(unexpected_reply(&other)),
        }
    }
}
