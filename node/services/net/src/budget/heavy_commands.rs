//! Limits concurrent heavy commands for each account and for the node. Permits are granted in order of arrival.
//!
//! Invariant: a command waits for its account's permit first, so one account has only a few entries in the node's queue.

use std::collections::HashMap;
use std::sync::{Arc, Weak};

use mail_model::AccountId;
use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::limits::{HEAVY_COMMANDS_PER_ACCOUNT_MAX, HEAVY_COMMANDS_PER_NODE_MAX};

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
            node: Arc::new(Semaphore::new(HEAVY_COMMANDS_PER_NODE_MAX)),
            accounts: Mutex::default(),
        }
    }
}

impl HeavyCommandLimiter {
    /// Waits for a permit. Cancelling loses only the position in the queue.
    pub async fn acquire(&self, account: AccountId) -> HeavyCommandPermit {
        let account_permit = self.account_semaphore(account).acquire_owned().await;
        let node_permit = self.node.clone().acquire_owned().await;
        HeavyCommandPermit {
            _permits: [account_permit, node_permit].map(|permit| permit.expect("the semaphores are never closed")),
        }
    }

    fn account_semaphore(&self, account: AccountId) -> Arc<Semaphore> {
        let mut accounts = self.accounts.lock();
        if let Some(semaphore) = accounts.get(&account).and_then(Weak::upgrade) {
            return semaphore;
        }
        accounts.retain(|_, semaphore| semaphore.strong_count() > 0);
        let semaphore = Arc::new(Semaphore::new(HEAVY_COMMANDS_PER_ACCOUNT_MAX));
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
        let limiter = HeavyCommandLimiter::default();
        let mut queued: Vec<_> = (0..100).map(|_| limiter.acquire(AccountId(1)).boxed()).collect();
        let running: Vec<_> = queued.iter_mut().filter_map(FutureExt::now_or_never).collect();
        assert_eq!(running.len(), HEAVY_COMMANDS_PER_ACCOUNT_MAX);
        let others = (2..100).filter_map(|account| limiter.acquire(AccountId(account)).now_or_never());
        let others: Vec<_> = others.collect();
        assert_eq!(
            others.len(),
            HEAVY_COMMANDS_PER_NODE_MAX - HEAVY_COMMANDS_PER_ACCOUNT_MAX
        );
        drop(running);
        assert!(queued.remove(HEAVY_COMMANDS_PER_ACCOUNT_MAX).now_or_never().is_some());
    }
}
