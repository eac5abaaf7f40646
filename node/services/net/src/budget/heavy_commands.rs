//! Limits concurrent heavy commands for each account and for the node. Permits are granted in order of arrival.
//!
//! Invariant: a command waits for its account's permit first, so one account has only a few entries in the node's queue.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError, Weak};

use mail_model::AccountId;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::limits::{HEAVY_PER_ACCOUNT, HEAVY_PER_NODE};

/// The semaphores for heavy commands.
pub struct HeavyCommandLimiter {
    node: Arc<Semaphore>,
    accounts: Mutex<HashMap<AccountId, Weak<Semaphore>>>,
}

/// The permit to run one heavy command. Dropping it releases the permit.
pub struct HeavyCommandPermit {
    _permits: [OwnedSemaphorePermit; 2],
}

impl Default for HeavyCommandLimiter {
    fn default() -> Self {
        Self {
            node: Arc::new(Semaphore::new(HEAVY_PER_NODE)),
            accounts: Mutex::default(),
        }
    }
}

impl HeavyCommandLimiter {
    /// Waits for a permit. Cancelling loses only the position in the queue.
    pub async fn acquire(&self, account: AccountId) -> HeavyCommandPermit {
        let own = self.account_semaphore(account).acquire_owned().await;
        let common = self.node.clone().acquire_owned().await;
        HeavyCommandPermit {
            _permits: [own, common].map(|permit| permit.expect("the semaphores are never closed")),
        }
    }

    fn account_semaphore(&self, account: AccountId) -> Arc<Semaphore> {
        let mut accounts = self.accounts.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(semaphore) = accounts.get(&account).and_then(Weak::upgrade) {
            return semaphore;
        }
        accounts.retain(|_, semaphore| semaphore.strong_count() > 0);
        let semaphore = Arc::new(Semaphore::new(HEAVY_PER_ACCOUNT));
        accounts.insert(account, Arc::downgrade(&semaphore));
        semaphore
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    #[test]
    fn queued_commands_of_one_account_do_not_block_others() {
        let turns = HeavyCommandLimiter::default();
        let mut greedy: Vec<_> = (0..100).map(|_| turns.acquire(AccountId(1)).boxed()).collect();
        let running: Vec<_> = greedy.iter_mut().filter_map(FutureExt::now_or_never).collect();
        assert_eq!(running.len(), HEAVY_PER_ACCOUNT);
        let others = (2..100).filter_map(|account| turns.acquire(AccountId(account)).now_or_never());
        let others: Vec<_> = others.collect();
        assert_eq!(others.len(), HEAVY_PER_NODE - HEAVY_PER_ACCOUNT);
        drop(running);
        assert!(greedy.remove(HEAVY_PER_ACCOUNT).now_or_never().is_some());
    }
}
