//! The calls that a move makes to its two groups. Which step is next is decided by the crate `account-move`.

use futures::{StreamExt, TryStreamExt, stream};
use mail_model::{AccountId, GroupId, Level, LogIndex};
use replication::PIECE_BYTES;
use tokio::sync::Semaphore;

use super::{Account, Copies, Mailstore, StoreError};
use crate::command::{ChangeMove, MoveStep};
use crate::limits::{COMMAND_TIMEOUT, MOVE_BODIES_IN_FLIGHT, MOVE_BYTES_IN_FLIGHT, PIECES_IN_FLIGHT, READ_TIMEOUT};
use crate::query::{GetHolding, GetMissingBodies, GetMovePage, GroupQuery, ListMoveRows, MovedBody};
use crate::record::{MoveCursor, MoveRow};
use crate::rejection::Rejection;
use crate::state::Holding;

impl Mailstore {
    /// Whether a group is known to have the level of moves. The methods of this module need it.
    #[must_use]
    pub fn supports_moves(&self, group: GroupId) -> bool {
        self.client().level(group) >= Level::ACCOUNT_MOVES
    }

    /// What a group has of an account now.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn holding(&self, account: AccountId, group: GroupId) -> Result<Holding, StoreError> {
        self.query_latest(group, GetHolding(account)).await
    }

    /// Returns a handle that reads the superseded copy of an account in `group`; it needs level 22. While there is no such copy,
    /// reads are rejected with `NoSuchAccount`. The caller must send no command.
    #[must_use]
    pub fn superseded_copy(&self, account: AccountId, group: GroupId) -> Account {
        // The sessions of the live account must not share its location or its caches.
        Self::from_parts(self.client().clone(), None, Copies::Superseded).account(account, group)
    }

    /// The markers of all accounts that have moved to or from a group.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn move_markers(&self, group: GroupId) -> Result<Vec<(AccountId, MoveRow)>, StoreError> {
        let mut markers: Vec<(AccountId, MoveRow)> = Vec::new();
        loop {
            let after = markers.last().map(|(account, _)| *account);
            match self.query_latest(group, ListMoveRows(after)).await? {
                page if page.is_empty() => return Ok(markers),
                page => markers.extend(page),
            }
        }
    }

    /// Runs [`ChangeMove`].
    ///
    /// # Errors
    /// See [`StoreError`]; `MoveChanged` if the account is no longer at the version `seen`.
    pub async fn change_move(
        &self,
        account: AccountId,
        (group, seen): (GroupId, LogIndex),
        step: MoveStep,
    ) -> Result<bool, StoreError> {
        let command = ChangeMove { account, seen, step };
        Ok(self.run(group, command, None, COMMAND_TIMEOUT).await?.0)
    }

    pub(super) async fn query_latest<Q: GroupQuery>(&self, group: GroupId, query: Q) -> Result<Q::Reply, StoreError> {
        let latest = self.client().read_index(group, READ_TIMEOUT).await?;
        Ok(self.query(group, latest, query).await?.0)
    }
}

/// Copies an account from a group that is sending it to one that is receiving it. After an error, read both groups again.
pub struct AccountCopy<'s> {
    /// The store.
    pub store: &'s Mailstore,
    /// The account.
    pub account: AccountId,
    /// The source, with its [`Holding::version`].
    pub source: (GroupId, LogIndex),
    /// The target, with its version.
    pub target: (GroupId, LogIndex),
    /// The target's cursor.
    pub cursor: MoveCursor,
}

impl AccountCopy<'_> {
    /// Copies the next rows with their bodies. Returns whether the target has caught up.
    ///
    /// # Errors
    /// See [`StoreError`]. `Expunged` if a body was freed meanwhile.
    pub async fn copy_page(&mut self) -> Result<bool, StoreError> {
        let (account, (source, seen), cursor) = (self.account, self.source, self.cursor.clone());
        let query = GetMovePage { account, seen, cursor };
        let mut page = self.store.query_latest(source, query).await?;
        if !page.bodies.is_empty() {
            let bodies = page.bodies.keys().copied().collect();
            let query = GetMissingBodies { account, bodies };
            let missing = self.store.query_latest(self.target.0, query).await?;
            page.bodies.retain(|id, _| missing.contains(id));
            let budget = Semaphore::new(MOVE_BYTES_IN_FLIGHT);
            let copies = Vec::from_iter(page.bodies.into_iter().map(|body| self.copy_body(body, &budget)));
            let copies = stream::iter(copies).buffer_unordered(MOVE_BODIES_IN_FLIGHT);
            copies.boxed().try_collect::<()>().await?;
        }
        if page.cursor != self.cursor {
            let step = MoveStep::AddRows(self.cursor.clone(), page.rows, page.cursor.clone());
            self.store.change_move(account, self.target, step).await?;
            self.cursor = page.cursor;
        }
        Ok(page.is_last)
    }

    async fn copy_body(&self, (id, body): (LogIndex, MovedBody), budget: &Semaphore) -> Result<(), StoreError> {
        let bytes_in_flight = body.row.facts.size.min((PIECES_IN_FLIGHT * PIECE_BYTES) as u64);
        let _permit = budget
            .acquire_many(u32::try_from(bytes_in_flight).unwrap_or(u32::MAX))
            .await;
        let (account, (target, seen)) = (self.account, self.target);
        let (source, blob) = self.store.copy_stored_body(body, (self.source.0, target)).await?;
        let step = MoveStep::AddBody(id, source);
        let added = self
            .store
            .run(target, ChangeMove { account, seen, step }, blob, COMMAND_TIMEOUT);
        added.await.map(drop)
    }

    /// Makes the source give the account up. Returns false if the account has changed since the last page.
    ///
    /// # Errors
    /// See [`StoreError`]; `WrongStage` while a submission is being sent.
    pub async fn leave(&self) -> Result<bool, StoreError> {
        let step = MoveStep::Leave(self.cursor.clone());
        match self.store.change_move(self.account, self.source, step).await {
            Err(StoreError::Rejected(Rejection::StateMismatch)) => Ok(false),
            left => left.map(|_| true),
        }
    }
}
