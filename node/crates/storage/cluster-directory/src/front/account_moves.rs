//! Queries about the moves of accounts between groups. All need level 20.

use mail_model::AccountId;

use super::{Directory, Read, Unavailable, unexpected_reply};
use crate::query::{AccountPlace, Reply, Request};
use crate::record::AccountMove;

impl Directory {
    /// All moves that have not ended or have failed, by account.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn account_moves(&self, read: Read) -> Result<Vec<(AccountId, AccountMove)>, Unavailable> {
        let mut moves: Vec<(AccountId, AccountMove)> = Vec::new();
        loop {
            let after = moves.last().map(|(account, _)| *account);
            let page = match self.query(&Request::AccountMoves(after), read).await? {
                Reply::AccountMoves(page) => page,
                other => return Err(unexpected_reply(&other)),
            };
            moves.extend(page.rows);
            if !page.has_more {
                return Ok(moves);
            }
        }
    }

    /// The group and the move of an account.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn account_place(&self, account: AccountId, read: Read) -> Result<AccountPlace, Unavailable> {
        match self.query(&Request::AccountPlace(account), read).await? {
            Reply::AccountPlace(place) => Ok(place),
            other => Err(unexpected_reply(&other)),
        }
    }
}
