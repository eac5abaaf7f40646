//! Tells this node's outbound worker that this node has queued mail in a group, so that it need not follow every group.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};

use mail_model::GroupId;
use tokio::sync::Notify;

use super::OutboundQueue;
use crate::command::AnyCommand;

/// One signal for each group. A signal without a listener is kept for the next one.
#[derive(Default)]
pub(super) struct QueueSignals(Mutex<HashMap<GroupId, Arc<Notify>>>);

impl QueueSignals {
    pub(super) fn of(&self, group: GroupId) -> Arc<Notify> {
        let mut signals = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        signals.entry(group).or_default().clone()
    }
}

/// Whether a command may add outbound rows. The copies of a list's post need no signal, since the group's leader queues them.
pub(super) fn may_queue_outbound(command: &AnyCommand) -> bool {
    match command {
        AnyCommand::EnqueueOutbound(_) => true,
        AnyCommand::Deliver(deliver) => {
            let recipients = deliver.recipients.iter();
            let mut actions = recipients.filter_map(|to| to.filtering.as_ref()?.actions.as_ref());
            actions.any(|actions| {
                actions.remote_redirects.is_some()
                    || actions.edited.iter().any(|edited| edited.remote_redirects.is_some())
            })
        }
        _ => false,
    }
}

impl OutboundQueue {
    /// Waits until this node has tried to queue mail here since the previous call returned. For one listener. Cancel safe.
    pub async fn wait_for_own_mail(&self) {
        let signal = self.store.inner.queue_signals.of(self.group());
        signal.notified().await;
    }
}
