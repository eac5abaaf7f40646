//! The bounded queue of what users have done, until the filters are trained with it.

use std::collections::{HashMap, VecDeque};

use mail_model::{AccountId, MailboxId, Uid};
use mailstore::Account;
use parking_lot::{Mutex, MutexGuard};
use tokio::time::Instant;

use super::limits::{ACCOUNT_MOVES_PENDING_MAX, MOVES_PENDING_MAX};

/// One move, copy or change of keywords.
pub(super) struct UserAction {
    pub(super) due_at: Instant,
    pub(super) account: Account,
    /// The mailbox that has the messages afterwards.
    pub(super) mailbox: MailboxId,
    /// Their UIDs there, the newest first.
    pub(super) uids: Vec<Uid>,
    pub(super) cause: Cause,
}

pub(super) enum Cause {
    /// `originals` has the UID in `from` of each message.
    Move {
        from: MailboxId,
        originals: Vec<Uid>,
    },
    Keyword {
        is_spam: bool,
    },
    /// The node of the user's session has judged the action.
    OtherMachine {
        is_spam: bool,
    },
}

/// The pending actions of one node.
#[derive(Default)]
pub(crate) struct PendingActions(Mutex<Queue>);

#[derive(Default)]
struct Queue {
    /// Oldest first.
    actions: VecDeque<UserAction>,
    /// The number of pending actions of each account.
    counts: HashMap<AccountId, usize>,
}

impl PendingActions {
    /// Returns false if the node or the account has too many.
    pub(super) fn push(&self, action: UserAction) -> bool {
        let Queue { actions, counts } = &mut *self.lock();
        let account_count = counts.get(&action.account.id()).copied().unwrap_or_default();
        if actions.len() >= MOVES_PENDING_MAX || account_count >= ACCOUNT_MOVES_PENDING_MAX {
            return false;
        }
        counts.insert(action.account.id(), account_count + 1);
        actions.push_back(action);
        true
    }

    /// Removes and returns the oldest action, if it is due.
    pub(super) fn pop(&self, now: Instant) -> Option<UserAction> {
        let Queue { actions, counts } = &mut *self.lock();
        let oldest = actions.pop_front_if(|oldest| oldest.due_at <= now)?;
        if let Some(count) = counts.remove(&oldest.account.id()).filter(|count| *count > 1) {
            counts.insert(oldest.account.id(), count - 1);
        }
        Some(oldest)
    }

    pub(super) fn next_due(&self) -> Option<Instant> {
        self.lock().actions.front().map(|oldest| oldest.due_at)
    }

    fn lock(&self) -> MutexGuard<'_, Queue> {
        self.0.lock()
    }
}
