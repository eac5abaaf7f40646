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
use cluster_directory::{Directory, Read};
use mail_model::{AccountId, MailboxId, SpecialUse, SystemFlags, Uid};
use mailstore::command::Copied;
use mailstore::front::Freshness;
use mailstore::query::MailboxList;
use mailstore::{Account, StoreError};
use metrics::counter;
use node_base::worker::Worker;
use tokio::time::{Instant, sleep_until};

use self::limits::{
    ACCOUNT_LESSONS_MAX, ACCOUNT_MOVES_WAITING_MAX, LEARN_AFTER, LESSON_BYTES_MAX, LESSONS_COUNTED_FOR,
    LESSONS_PER_MOVE_MAX, MOVES_WAITING_MAX,
};
use super::{Content, Screening};

/// The pending moves of one node.
#[derive(Default)]
pub(super) struct Moves(Mutex<Waiting>);

#[derive(Default)]
struct Waiting {
    /// The pending moves, oldest first.
    moves: VecDeque<Move>,
    /// The number of pending moves of each account.
    counts: HashMap<AccountId, usize>,
}

/// One MOVE or COPY.
struct Move {
    due: Instant,
    account: Account,
    from: MailboxId,
    to: MailboxId,
    /// The UID of each message in `from` and in `to`.
    uids: Vec<(Uid, Uid)>,
}

impl Screening {
    /// Records that a user has moved or copied messages.
    pub fn record_move(&self, account: &Account, from: MailboxId, to: MailboxId, steps: &[Copied]) {
        if self.filters().can_learn() {
            self.0.moves.push(Move {
                due: Instant::now() + LEARN_AFTER,
                account: account.clone(),
                from,
                to,
                uids: steps
                    .iter()
                    .rev()
                    .flat_map(newest_first)
                    .take(LESSONS_PER_MOVE_MAX)
                    .collect(),
            });
        }
    }
}

/// Returns the UIDs of each original and of its copy, newest first.
fn newest_first(step: &Copied) -> impl Iterator<Item = (Uid, Uid)> {
    let down = |range: &mailstore::UidRange| (range.first.get()..=range.last.get()).rev().filter_map(Uid::new);
    step.source
        .ranges()
        .iter()
        .rev()
        .flat_map(down)
        .zip(step.target.iter().flat_map(down))
}

impl Moves {
    fn push(&self, new: Move) {
        let Waiting { moves, counts } = &mut *self.waiting();
        let of_account = counts.get(&new.account.id()).copied().unwrap_or_default();
        if moves.len() >= MOVES_WAITING_MAX || of_account >= ACCOUNT_MOVES_WAITING_MAX {
            return count("dropped");
        }
        counts.insert(new.account.id(), of_account + 1);
        moves.push_back(new);
    }

    /// Removes and returns the oldest move, if it is due.
    fn pop(&self, now: Instant) -> Option<Move> {
        let Waiting { moves, counts } = &mut *self.waiting();
        let oldest = moves.pop_front_if(|oldest| oldest.due <= now)?;
        if let Some(count) = counts.remove(&oldest.account.id()).filter(|count| *count > 1) {
            counts.insert(oldest.account.id(), count - 1);
        }
        Some(oldest)
    }

    fn waiting(&self) -> MutexGuard<'_, Waiting> {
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
        let (left, _) = self.account.summaries(self.from, &[original], false).await?;
        if left
            .iter()
            .any(|left| !left.expunged && !left.hot.flags.contains(SystemFlags::DELETED))
        {
            return Ok(None);
        }
        let Some(details) = self.account.details(self.to, &[copy], false).await?.0.pop() else {
            return Ok(None);
        };
        let reader = self.account.read(&details, details.cold.prefix.len() as u64..u64::MAX);
        if reader.remaining() > LESSON_BYTES_MAX as u64 {
            return Ok(None);
        }
        Ok(Some(Content::of(reader.read_head(LESSON_BYTES_MAX).await?.into())))
    }
}

/// The worker that trains the filters, one message at a time.
pub struct FilterTrainer(pub Screening, pub Directory);

/// How many messages each account has trained with recently.
type TrainingCounts = HashMap<AccountId, usize>;

impl Worker for FilterTrainer {
    const NAME: &'static str = "learning";

    async fn work(&self) {
        loop {
            let (mut counts, end) = (TrainingCounts::new(), Instant::now() + LESSONS_COUNTED_FOR);
            while Instant::now() < end {
                let next = self.0.0.moves.waiting().moves.front().map(|oldest| oldest.due);
                sleep_until(next.unwrap_or_else(|| Instant::now() + LEARN_AFTER)).await;
                self.round(Instant::now(), &mut counts).await;
            }
        }
    }
}

impl FilterTrainer {
    /// Trains with all moves that are due by `now`.
    pub async fn round(&self, now: Instant, counts: &mut TrainingCounts) {
        while let Some(moved) = self.0.0.moves.pop(now) {
            if let Err(error) = self.train(&moved, counts).await {
                count("failed");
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
            if *counts >= ACCOUNT_LESSONS_MAX {
                count("dropped");
                break;
            }
            if let Some(content) = moved.message(*uids).await? {
                *counts += 1;
                let taught = screening.filters().learn(&content, is_spam, address).await;
                taught.map_err(anyhow::Error::msg)?;
                count(if is_spam { "spam" } else { "ham" });
            }
        }
        Ok(())
    }
}

fn count(outcome: &'static str) {
    counter!("holdfast_lessons_total", "outcome" => outcome).increment(1);
}
