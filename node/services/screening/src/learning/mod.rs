//! Trains the filters with the messages that users move into and out of Junk.
//!
//! | from | to | teaches |
//! |---|---|---|
//! | anywhere but Junk | Junk | spam |
//! | Junk | anywhere but Junk and Trash | no spam |
//!
//! Invariants
//! - A session only records its move. The session never waits for training, and training cannot make the session fail.
//! - A copy is used only if its original is deleted, which is how older mail clients move messages.
//! - One node trains in the order of the moves, so undoing a move corrects the training.
//! - Pending moves are held only in memory. They are dropped when a limit is reached, when the node stops, and when no filter
//!   accepts them.

pub mod limits;

use std::collections::{HashMap, VecDeque};
use std::sync::{Mutex, MutexGuard, PoisonError};

use anyhow::Context;
use async_trait::async_trait;
use cluster_directory::{Directory, Read};
use mail_model::{AccountId, MailboxId, SpecialUse, SystemFlags, Uid};
use mailstore::front::Freshness;
use mailstore::query::MailboxList;
use mailstore::{Account, StoreError};
use metrics::counter;
use node_base::worker::Worker;
use tokio::time::{Instant, sleep_until};

use self::limits::{
    ACCOUNT_MOVES_PENDING_MAX, ACCOUNT_TRAINING_MESSAGES_MAX, MOVES_PENDING_MAX, TRAINING_DELAY,
    TRAINING_MESSAGE_BYTES_MAX, TRAINING_MESSAGES_PER_MOVE_MAX, TRAINING_QUOTA_PERIOD,
};
use super::{Content, Screening};

/// The pending moves of one node.
#[derive(Default)]
pub(super) struct Moves(Mutex<PendingMoves>);

#[derive(Default)]
struct PendingMoves {
    /// The pending moves, oldest first.
    moves: VecDeque<Move>,
    /// The number of pending moves of each account.
    counts: HashMap<AccountId, usize>,
}

/// One MOVE or COPY.
struct Move {
    due_at: Instant,
    account: Account,
    from: MailboxId,
    to: MailboxId,
    /// The UID of each message in `from` and in `to`.
    uids: Vec<(Uid, Uid)>,
}

impl Screening {
    /// Records that a user has moved or copied messages. `uids` are those of each original and of its copy, the newest first.
    pub fn record_move(
        &self,
        account: &Account,
        from: MailboxId,
        to: MailboxId,
        uids: impl Iterator<Item = (Uid, Uid)>,
    ) {
        if self.filters().can_learn() {
            self.0.moves.push(Move {
                due_at: Instant::now() + TRAINING_DELAY,
                account: account.clone(),
                from,
                to,
                uids: uids.take(TRAINING_MESSAGES_PER_MOVE_MAX).collect(),
            });
        }
    }
}

impl Moves {
    fn push(&self, new_move: Move) {
        let PendingMoves { moves, counts } = &mut *self.lock();
        let account_count = counts.get(&new_move.account.id()).copied().unwrap_or_default();
        if moves.len() >= MOVES_PENDING_MAX || account_count >= ACCOUNT_MOVES_PENDING_MAX {
            return count_outcome("dropped");
        }
        counts.insert(new_move.account.id(), account_count + 1);
        moves.push_back(new_move);
    }

    /// Removes and returns the oldest move, if it is due.
    fn pop(&self, now: Instant) -> Option<Move> {
        let PendingMoves { moves, counts } = &mut *self.lock();
        let oldest = moves.pop_front_if(|oldest| oldest.due_at <= now)?;
        if let Some(count) = counts.remove(&oldest.account.id()).filter(|count| *count > 1) {
            counts.insert(oldest.account.id(), count - 1);
        }
        Some(oldest)
    }

    fn lock(&self) -> MutexGuard<'_, PendingMoves> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Move {
    /// Whether the move marks its messages as spam; `None` if it is irrelevant for training.
    fn training_class(&self, list: &MailboxList) -> Option<bool> {
        let info = |id| list.mailboxes.iter().find(|info| info.id == id);
        let (from, to) = (info(self.from)?, info(self.to)?);
        match [from, to].map(|mailbox| list.is_regarded_as(mailbox, SpecialUse::Junk)) {
            [false, true] => Some(true),
            [true, false] if !list.is_regarded_as(to, SpecialUse::Trash) => Some(false),
            _ => None,
        }
    }

    /// Returns one moved message as the filters saw it, without our trace fields; `None` if it is not used for training.
    async fn message(&self, (original, copy): (Uid, Uid)) -> Result<Option<Content>, StoreError> {
        let (originals, _) = self.account.summaries(self.from, &[original], false).await?;
        if originals
            .iter()
            .any(|originals| !originals.expunged && !originals.hot.flags.contains(SystemFlags::DELETED))
        {
            return Ok(None);
        }
        let Some(details) = self.account.details(self.to, &[copy], false).await?.0.pop() else {
            return Ok(None);
        };
        let reader = self.account.read(&details, details.cold.prefix.len() as u64..u64::MAX);
        if reader.remaining() > TRAINING_MESSAGE_BYTES_MAX as u64 {
            return Ok(None);
        }
        Ok(Some(Content::from_bytes(
            reader.read_head(TRAINING_MESSAGE_BYTES_MAX).await?.into(),
        )))
    }
}

/// The worker that trains the filters, one message at a time.
pub struct FilterTrainer(pub Screening, pub Directory);

/// How many messages each account has trained with recently.
type TrainingCounts = HashMap<AccountId, usize>;

#[async_trait]
impl Worker for FilterTrainer {
    const NAME: &'static str = "learning";

    async fn work(&self) {
        loop {
            let (mut counts, period_end) = (TrainingCounts::new(), Instant::now() + TRAINING_QUOTA_PERIOD);
            while Instant::now() < period_end {
                let next_due = self.0.0.moves.lock().moves.front().map(|oldest| oldest.due_at);
                sleep_until(next_due.unwrap_or_else(|| Instant::now() + TRAINING_DELAY)).await;
                self.train_due_moves(Instant::now(), &mut counts).await;
            }
        }
    }
}

impl FilterTrainer {
    /// Trains with all moves that are due by `now`.
    pub async fn train_due_moves(&self, now: Instant, counts: &mut TrainingCounts) {
        while let Some(moved) = self.0.0.moves.pop(now) {
            if let Err(error) = self.train(&moved, counts).await {
                count_outcome("failed");
                tracing::debug!(account = %moved.account.id(), "failed to train the filters with a moved message: {error:#}");
            }
        }
    }

    async fn train(&self, moved: &Move, counts: &mut TrainingCounts) -> anyhow::Result<()> {
        let Self(screening, directory) = self;
        let Some(is_spam) = moved.training_class(&moved.account.list(Freshness::Latest).await?) else {
            return Ok(());
        };
        let account = directory.account(moved.account.id(), Read::Local).await?;
        let address = account.as_ref().and_then(|account| account.primary());
        let address = address.context("the account is removed")?;
        let counts = counts.entry(moved.account.id()).or_default();
        for uids in &moved.uids {
            if *counts >= ACCOUNT_TRAINING_MESSAGES_MAX {
                count_outcome("dropped");
                break;
            }
            if let Some(content) = moved.message(*uids).await? {
                *counts += 1;
                let result = screening.filters().learn(&content, is_spam, address).await;
                result.map_err(anyhow::Error::msg)?;
                count_outcome(if is_spam { "spam" } else { "ham" });
            }
        }
        Ok(())
    }
}

fn count_outcome(outcome: &'static str) {
    counter!("holdfast_lessons_total", "outcome" => outcome).increment(1);
}
