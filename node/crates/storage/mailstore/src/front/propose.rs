//! The one path by which the store proposes commands. It tells this node's outbound worker when this node has queued mail in a
//! group, so that the worker need not follow every group.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use mail_model::GroupId;
use parking_lot::Mutex;
use replication::{Applied, Command};
use tokio::sync::Notify;

use super::{Mailstore, OutboundQueue, StoreError};
use crate::codec;
use crate::command::AnyCommand;

/// One signal for each group. A signal without a listener is kept for the next one.
#[derive(Default)]
pub(super) struct QueueSignals(Mutex<HashMap<GroupId, Arc<Notify>>>);

impl QueueSignals {
    pub(super) fn of(&self, group: GroupId) -> Arc<Notify> {
        let mut signals = self.0.lock();
        signals.entry(group).or_default().clone()
    }
}

/// An encoded command, as [`Mailstore::propose`] takes it.
#[derive(Clone)]
pub(super) struct Proposal {
    pub(super) command: Command,
    may_queue: bool,
}

impl Mailstore {
    pub(super) fn encode_command(
        &self,
        group: GroupId,
        command: &AnyCommand,
        blob: Option<Bytes>,
    ) -> Result<Proposal, StoreError> {
        if command.stores_wildcards() && self.client().level(group) < command.level() {
            return Err(StoreError::WildcardsNotEnabled);
        }
        Ok(Proposal {
            command: Command {
                payload: Bytes::from(codec::encode(command)),
                blob,
                level: command.level(),
            },
            may_queue: command.may_queue_outbound(),
        })
    }

    /// Proposes a command, and signals if it may have queued outbound mail.
    pub(super) async fn propose(
        &self,
        group: GroupId,
        proposal: Proposal,
        timeout: Duration,
    ) -> Result<Applied, StoreError> {
        let Proposal { command, may_queue } = proposal;
        let outcome = self.client().propose(group, command, timeout).await;
        // A proposal with an unknown outcome may have queued mail, too.
        if may_queue {
            self.inner.queue_signals.of(group).notify_one();
        }
        Ok(outcome?)
    }
}

impl OutboundQueue {
    /// Waits until this node has tried to queue mail here since the previous call returned. For one listener. Cancel safe.
    pub async fn wait_for_own_mail(&self) {
        let signal = self.store.inner.queue_signals.of(self.group());
        signal.notified().await;
    }
}
