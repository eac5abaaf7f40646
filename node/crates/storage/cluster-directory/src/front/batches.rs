//! Changes and reads many accounts with one request.

use mail_model::{AccountId, Address, GroupId, Level};
use replication::ProposeError;

use super::{ChangeError, Directory, Read, Unavailable, codec, page_row_limit, unexpected_reply};
use crate::command::{AccountStep, ChangeAccounts, ChangeReply};
use crate::query::{AccountSummary, Identifier, Owner, Page, Reply, Request};
use crate::record::{Account, PeopleChange};

impl Directory {
    /// Whether the directory is known to be at [`Level::ACCOUNT_BATCHES`].
    #[must_use]
    pub fn supports_batches(&self) -> bool {
        self.client.level(GroupId::SYSTEM) >= Level::ACCOUNT_BATCHES
    }

    /// Applies each sequence up to its first rejection, in few log entries. Returns the result of the last step that ran in each.
    /// Needs [`Self::supports_batches`].
    pub async fn change_accounts(&self, sequences: &[Vec<AccountStep>]) -> Vec<Result<ChangeReply, ChangeError>> {
        let (mut results, mut batch_len) = (Vec::with_capacity(sequences.len()), page_row_limit() as usize);
        while results.len() < sequences.len() {
            let rest = &sequences[results.len()..];
            let count = rest.len().min(batch_len);
            let sequences = rest[..count].to_vec();
            let error = match self.change(ChangeAccounts { sequences }).await {
                Ok(ChangeReply::Sequences(replies)) if replies.len() == count => {
                    results.extend(replies.iter().map(|reply| decode_result(reply)));
                    continue;
                }
                Err(ChangeError::Proposal(ProposeError::TooLarge { .. })) if count > 1 => {
                    batch_len = count / 2;
                    continue;
                }
                Ok(_) => ChangeError::Unreadable("unexpected reply to changing accounts".to_owned()),
                Err(error) => error,
            };
            results.extend(std::iter::repeat_n(Err(error), count));
        }
        results
    }

    /// [`Self::owner`] with one item for each identifier. Needs [`Self::supports_batches`].
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn owners(&self, identifiers: &[Identifier], read: Read) -> Result<Vec<Option<Owner>>, Unavailable> {
        let mut owners = Vec::with_capacity(identifiers.len());
        for chunk in identifiers.chunks(page_row_limit() as usize) {
            match self.query(&Request::Owners(chunk.to_vec()), read).await? {
                Reply::Owners(page) if page.len() == chunk.len() => owners.extend(page),
                other => return Err(unexpected_reply(&other)),
            }
        }
        Ok(owners)
    }

    /// [`Self::account_of`] with one item for each address, at any level.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn accounts_of(&self, addresses: &[Address], read: Read) -> Result<Vec<Option<AccountId>>, Unavailable> {
        let mut accounts = Vec::with_capacity(addresses.len());
        if !self.supports_batches() {
            for address in addresses {
                accounts.push(self.account_of(address, read).await?);
            }
            return Ok(accounts);
        }
        for chunk in addresses.chunks(page_row_limit() as usize) {
            match self.query(&Request::AccountsOf(chunk.to_vec()), read).await? {
                Reply::AccountsOf(page) if page.len() == chunk.len() => accounts.extend(page),
                other => return Err(unexpected_reply(&other)),
            }
        }
        Ok(accounts)
    }

    /// [`Self::account_summary`] of those of `ids` that exist, in their order, at any level.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn account_summaries(&self, ids: &[AccountId], read: Read) -> Result<Vec<AccountSummary>, Unavailable> {
        let (mut summaries, mut rest) = (Vec::with_capacity(ids.len()), ids);
        if !self.supports_batches() {
            for id in ids {
                summaries.extend(self.account_summary(*id, read).await?);
            }
            return Ok(summaries);
        }
        while !rest.is_empty() {
            let chunk = &rest[..rest.len().min(page_row_limit() as usize)];
            let page = match self.query(&Request::Summaries(chunk.to_vec()), read).await? {
                Reply::Accounts(page) => page,
                other => return Err(unexpected_reply(&other)),
            };
            let last = page.rows.last().filter(|_| page.has_more).map(|row| row.account);
            let last_index = chunk.iter().position(|id| Some(*id) == last);
            rest = &rest[last_index.map_or(chunk.len(), |index| index + 1)..];
            summaries.extend(page.rows);
        }
        Ok(summaries)
    }

    /// The latest changes that have moved [`Self::people_version`], oldest first. Empty below [`Level::ACCOUNT_BATCHES`].
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn people_changes(&self, read: Read) -> Result<Vec<PeopleChange>, Unavailable> {
        if !self.supports_batches() {
            return Ok(Vec::new());
        }
        match self.query(&Request::PeopleChanges, read).await? {
            Reply::PeopleChanges(changes) => Ok(changes),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// A page of whole accounts by id, after `after`, at any level.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn account_records(
        &self,
        after: Option<AccountId>,
        read: Read,
    ) -> Result<Page<(AccountId, Account)>, Unavailable> {
        if self.supports_batches() {
            return match self.query(&Request::AccountRecords(after), read).await? {
                Reply::AccountRecords(page) => Ok(page),
                other => Err(unexpected_reply(&other)),
            };
        }
        let (mut rows, mut after) = (Vec::new(), after);
        loop {
            let Page { rows: listed, has_more } = self.accounts(after, read).await?;
            for AccountSummary { account: id, .. } in listed {
                if let Some(account) = self.account(id, Read::Local).await? {
                    rows.push((id, account));
                }
                after = Some(id);
            }
            // If all were removed meanwhile, the caller would have no id to continue after.
            if !has_more || !rows.is_empty() {
                return Ok(Page { rows, has_more });
            }
        }
    }
}

fn decode_result(reply: &[u8]) -> Result<ChangeReply, ChangeError> {
    match codec::decode_change_reply(reply).map_err(ChangeError::Unreadable)? {
        ChangeReply::Rejected(rejection) => Err(rejection.into()),
        reply => Ok(reply),
    }
}
