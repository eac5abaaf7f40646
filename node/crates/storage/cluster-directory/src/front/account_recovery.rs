//! The query for an account's recovery address. It needs [`mail_model::Level::PASSWORD_RESET`].

use mail_model::AccountId;

use super::{Directory, Read, Unavailable, unexpected_reply};
use crate::query::{Reply, Request};
use crate::record::AccountRecovery;

impl Directory {
    /// The recovery address of an account, and its links.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn account_recovery(&self, account: AccountId, read: Read) -> Result<AccountRecovery, Unavailable> {
        match self.query(&Request::AccountRecovery(account), read).await? {
            Reply::AccountRecovery(recovery) => Ok(*recovery),
            other => Err(unexpected_reply(&other)),
        }
    }
}
