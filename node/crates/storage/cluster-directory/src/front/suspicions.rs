//! Queries about accounts that are suspected of being stolen. All need level 23.

use std::collections::BTreeMap;

use mail_model::AccountId;

use super::{Directory, Read, Unavailable, unexpected_reply};
use crate::query::{Reply, Request};
use crate::record::SuspicionState;

impl Directory {
    /// The state of one account.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn suspicion(&self, account: AccountId, read: Read) -> Result<SuspicionState, Unavailable> {
        match self.query(&Request::Suspicion(account), read).await? {
            Reply::Suspicion(state) => Ok(state),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// The states of all accounts that were ever suspected, trusted or secured.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn suspicions(&self, read: Read) -> Result<BTreeMap<AccountId, SuspicionState>, Unavailable> {
        let mut states = BTreeMap::new();
        loop {
            let after = states.keys().next_back().copied();
            let page = match self.query(&Request::Suspicions(after), read).await? {
                Reply::Suspicions(page) => page,
                other => return Err(unexpected_reply(&other)),
            };
            states.extend(page.rows);
            if !page.has_more {
                return Ok(states);
            }
        }
    }
}
