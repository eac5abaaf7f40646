//! Background cleanup of the groups that this node leads: proposes `Sweep` commands for work that is due.

use mail_model::GroupId;
use replication::Token;

use super::{Mailstore, StoreError, now_ms};
use crate::command::Sweep;
use crate::limits::{COMMAND_TIMEOUT, SWEEP_INTERVAL, SWEEPS_PER_YIELD};
use crate::query::GetDue;

/// Sweeps until it is dropped.
pub struct Sweeper {
    store: Mailstore,
}

impl Sweeper {
    /// Covers whichever groups this node currently leads.
    #[must_use]
    pub fn new(store: Mailstore) -> Self {
        Self { store }
    }

    /// Runs forever, and reports to `count_woken` how many snoozed messages have woken. Cancel safe: a sweep that was already
    /// proposed may or may not take effect.
    pub async fn run(&self, count_woken: fn(u32)) {
        let mut ticker = tokio::time::interval(SWEEP_INTERVAL);
        ticker.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        loop {
            ticker.tick().await;
            self.run_once(now_ms(), count_woken).await;
        }
    }

    /// Runs one round over all groups that this node leads.
    async fn run_once(&self, now_ms: u64, count_woken: fn(u32)) {
        for group in self.store.led_groups() {
            match self.sweep(group, now_ms).await {
                Ok(woken) => count_woken(woken),
                Err(error) => tracing::debug!(%group, %error, "sweep failed, will retry"),
            }
        }
    }

    /// Returns how many snoozed messages have woken.
    pub async fn sweep(&self, group: GroupId, now_ms: u64) -> Result<u32, StoreError> {
        let (is_due, _) = self
            .store
            .query(group, Token::default(), GetDue { due_by_ms: now_ms })
            .await?;
        if !is_due {
            return Ok(0);
        }
        let mut woken = 0;
        for _ in 0..SWEEPS_PER_YIELD {
            let (swept, _) = self.store.run(group, Sweep, None, COMMAND_TIMEOUT).await?;
            woken += swept.woken.unwrap_or(0);
            if !swept.has_more {
                break;
            }
        }
        Ok(woken)
    }
}
