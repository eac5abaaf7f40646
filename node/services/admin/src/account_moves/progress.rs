//! Finds out how far moves are, from the directory and from what the groups have.
//!
//! Invariants
//! - An account counts as moved only if the directory names the target, and the account is live there.
//! - A move counts as stopped only if the source was seen live and not sending after the stop was recorded.

use std::collections::{BTreeMap, BTreeSet};

use account_move::limits::COPYING_ACCOUNTS_MAX;
use admin_api::{AccountMoveRow, AccountMoveState, CopyProgress, Page};
use cluster_config::limits::ACCOUNT_MOVES_PER_CALL;
use cluster_directory::{Account, AccountMove, Directory, MoveStage, Read};
use futures::future::join_all;
use mail_model::{AccountId, GroupId};
use mailstore::record::MoveState;
use mailstore::{Holding, Mailstore};
use tokio::time::{Instant, timeout_at};

use super::find_accounts;
use crate::failure::ApiError;
use crate::limits::{ACCOUNT_MOVE_CONCURRENCY, MOVE_PROGRESS_TIMEOUT};

/// Reads the rows of one call.
pub struct ProgressReader<'a> {
    directory: &'a Directory,
    store: &'a Mailstore,
    moves: BTreeMap<AccountId, AccountMove>,
    /// The oldest requests, which the worker copies. The groups are not asked about the others.
    running: BTreeSet<AccountId>,
    has_backup: bool,
    /// Groups that have not answered by then are reported as such.
    deadline: Instant,
}

impl<'a> ProgressReader<'a> {
    /// Reads the current moves from the directory.
    pub async fn new(directory: &'a Directory, store: &'a Mailstore) -> Result<Self, ApiError> {
        let moves = directory.account_moves(Read::Fresh).await?;
        let has_backup = directory.backup(Read::Local).await?.backup.destination.is_some();
        let requested = moves.iter().filter(|(_, row)| row.stage == MoveStage::Copying);
        let by_age = BTreeSet::from_iter(requested.map(|(account, row)| (row.number, *account)));
        let oldest = by_age.into_iter().take(COPYING_ACCOUNTS_MAX);
        Ok(Self {
            directory,
            store,
            moves: moves.into_iter().collect(),
            running: oldest.map(|(_, account)| account).collect(),
            has_backup,
            deadline: Instant::now() + MOVE_PROGRESS_TIMEOUT,
        })
    }

    /// Returns a row for each address that belongs to an account.
    pub async fn get(&self, addresses: &[String]) -> Result<Vec<Option<AccountMoveRow>>, ApiError> {
        let accounts = find_accounts(self.directory, addresses).await?;
        let mut rows = Vec::with_capacity(accounts.len());
        for chunk in accounts.chunks(ACCOUNT_MOVE_CONCURRENCY) {
            rows.extend(join_all(chunk.iter().map(|found| self.row_of_found(found.as_ref()))).await);
        }
        Ok(rows)
    }

    /// Returns a page of the accounts that have a move.
    pub async fn list(&self, after: Option<AccountId>) -> Result<Page<AccountMoveRow>, ApiError> {
        let mut accounts = Vec::from_iter(self.moves.keys().copied().filter(|account| Some(*account) > after));
        let more = accounts.len() > ACCOUNT_MOVES_PER_CALL;
        accounts.truncate(ACCOUNT_MOVES_PER_CALL);
        let mut rows = Vec::with_capacity(accounts.len());
        for chunk in accounts.chunks(ACCOUNT_MOVE_CONCURRENCY) {
            for row in join_all(chunk.iter().map(|account| self.row_of_listed(*account))).await {
                rows.push(row?);
            }
        }
        Ok(Page { rows, more })
    }

    async fn row_of_found(&self, found: Option<&(AccountId, Account)>) -> Option<AccountMoveRow> {
        let (account, record) = found?;
        let mut row = match self.moves.get(account) {
            Some(current) => self.row_with_move(*account, current).await,
            None => self.row_without_move(*account, record.group).await,
        };
        row.address = primary_address(record);
        Some(row)
    }

    async fn row_of_listed(&self, account: AccountId) -> Result<AccountMoveRow, ApiError> {
        let record = self.directory.account(account, Read::Local).await?;
        let mut row = self.row_with_move(account, &self.moves[&account]).await;
        row.address = record.as_ref().and_then(primary_address);
        Ok(row)
    }

    async fn row_without_move(&self, account: AccountId, group: GroupId) -> AccountMoveRow {
        let holding = self.holding(account, group).await;
        AccountMoveRow {
            account: account.0,
            from_group: group.0,
            to_group: group.0,
            state: if holding.as_ref().is_some_and(Holding::is_live) {
                AccountMoveState::Settled
            } else {
                AccountMoveState::Unavailable
            },
            unanswered_group: holding.is_none().then_some(group.0),
            ..AccountMoveRow::default()
        }
    }

    async fn row_with_move(&self, account: AccountId, current: &AccountMove) -> AccountMoveRow {
        let mut row = AccountMoveRow {
            account: account.0,
            from_group: current.from.0,
            to_group: current.to.0,
            error: current.error.clone(),
            ..AccountMoveRow::default()
        };
        let needs_groups = match current.stage {
            MoveStage::Copying => self.running.contains(&account),
            MoveStage::Stopping | MoveStage::Switched(_) => true,
            MoveStage::Failed => false,
        };
        let (mut source, mut target) = (None, None);
        if needs_groups {
            (source, target) = tokio::join!(self.holding(account, current.from), self.holding(account, current.to));
            let unanswered_source = source.is_none().then_some(row.from_group);
            row.unanswered_group = unanswered_source.or(target.is_none().then_some(row.to_group));
        }
        row.state = state_of(current.stage, source.as_ref(), target.as_ref(), self.has_backup);
        if row.state == AccountMoveState::Copying
            && let Some(MoveState::Receiving { copied, .. }) = target.as_ref().and_then(Holding::state)
        {
            let (bytes, messages) = self.size(account, current.from).await.unwrap_or_default();
            row.progress = Some(CopyProgress {
                copied_bytes: copied.bytes,
                bytes: bytes.max(copied.bytes),
                copied_messages: copied.messages,
                messages: messages.max(copied.messages),
            });
        }
        row
    }

    async fn holding(&self, account: AccountId, group: GroupId) -> Option<Holding> {
        let holding = timeout_at(self.deadline, Box::pin(self.store.holding(account, group))).await;
        holding.ok()?.ok()
    }

    /// The bytes and messages of an account, with its deleted mail.
    async fn size(&self, account: AccountId, group: GroupId) -> Option<(u64, u64)> {
        let usage = timeout_at(self.deadline, Box::pin(self.store.usage(group, vec![account]))).await;
        let (_, usage) = usage.ok()?.ok()?.pop()?;
        let deleted = usage.deleted.unwrap_or_default();
        Some((
            usage.quota.used_bytes + deleted.bytes,
            usage.quota.messages + deleted.messages,
        ))
    }
}

fn primary_address(record: &Account) -> Option<String> {
    record.addresses.first().map(ToString::to_string)
}

/// A holding is `None` if its group was not asked, or did not answer.
pub fn state_of(
    stage: MoveStage,
    source: Option<&Holding>,
    target: Option<&Holding>,
    has_backup: bool,
) -> AccountMoveState {
    let source_state = source.and_then(Holding::state);
    let is_sending = matches!(source_state, Some(MoveState::Sending { .. }));
    let has_left = matches!(source_state, Some(MoveState::Left { .. }));
    match stage {
        MoveStage::Failed => AccountMoveState::Failed,
        MoveStage::Copying | MoveStage::Stopping if has_left => AccountMoveState::Switching,
        MoveStage::Copying if is_sending => AccountMoveState::Copying,
        MoveStage::Copying => AccountMoveState::Waiting,
        MoveStage::Stopping if source.is_some_and(Holding::is_live) && !is_sending => AccountMoveState::Stopped,
        MoveStage::Stopping => AccountMoveState::Stopping,
        MoveStage::Switched(_) if !target.is_some_and(Holding::is_live) => AccountMoveState::Switching,
        MoveStage::Switched(_) if has_left && has_backup => AccountMoveState::WaitingForBackup,
        MoveStage::Switched(_) => AccountMoveState::DeletingOldCopy,
    }
}
