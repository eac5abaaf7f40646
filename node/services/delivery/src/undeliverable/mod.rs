//! Forwarded mail that could be neither delivered nor bounced (DESIGN M16). `outbound` retains such mail, `expiry` removes it
//! according to the policy, and `release` resends it for an administrator.

mod expiry;
mod release;

use cluster_config::limits::{UNDELIVERABLE_BYTES_DEFAULT, UNDELIVERABLE_DAYS_DEFAULT};
use cluster_directory::Policy;
use mailstore::StoreError;
use mailstore::command::RecipientSelection;
use mailstore::front::OutboundQueue;
use mailstore::query::UndeliverableEntry;
use mailstore::record::{DsnTarget, Undeliverable};

pub use self::expiry::UndeliverableExpiry;
#[cfg(any(test, feature = "testing"))]
pub use self::expiry::expire;
pub use self::release::{Recipients, ReleaseError, release};
use node_base::clock::now_ms;

use crate::DeliveryContext;
use crate::log::{DeliveryRecord, LoggedOutcome};

/// The retention policy for undeliverable mail.
#[derive(Clone, Copy, Debug)]
pub struct Retention {
    /// How long undeliverable mail is kept.
    pub days: u32,
    /// The size limit for all groups together. `None` means no limit.
    pub bytes: Option<u64>,
}

impl Retention {
    /// Reads the policy, with defaults for unset values. A byte limit of 0 means no limit.
    pub fn from_policy(policy: &Policy) -> Self {
        let bytes = policy.undeliverable_bytes.unwrap_or(UNDELIVERABLE_BYTES_DEFAULT);
        Self {
            days: policy.undeliverable_days.unwrap_or(UNDELIVERABLE_DAYS_DEFAULT),
            bytes: (bytes > 0).then_some(bytes),
        }
    }

    /// The retention in `days`, converted to milliseconds.
    pub fn duration_ms(self) -> u64 {
        u64::from(self.days) * 86_400_000
    }
}

/// Removes the selected recipients of messages that are at least `min_age_ms` old, and logs `reason` in the delivery log. Returns
/// how many were removed.
pub async fn remove(
    context: &DeliveryContext,
    queue: &OutboundQueue,
    selections: &[(&UndeliverableEntry, RecipientSelection)],
    (min_age_ms, reason): (u64, &str),
) -> Result<Removed, StoreError> {
    let recipient_selections = Vec::from_iter(selections.iter().map(|(_, selected)| selected.clone()));
    let answers = queue.remove_undeliverable(&recipient_selections, min_age_ms).await?;
    let mut removed = Removed::default();
    for ((entry, selected), _) in selections.iter().zip(answers).filter(|(_, is_removed)| *is_removed) {
        removed.messages += 1;
        for to in entry
            .message
            .recipients
            .iter()
            .filter(|to| selected.indexes.contains(&to.index))
        {
            removed.recipients += 1;
            let outcome = LoggedOutcome::Refused {
                code: 550,
                enhanced: Some("5.0.0".to_owned()),
                text: reason.to_owned(),
            };
            record(context, &entry.message, to.mailbox.to_string(), outcome);
        }
    }
    Ok(removed)
}

/// The counts that [`remove`] returns.
#[derive(Default)]
pub struct Removed {
    messages: u64,
    /// How many recipients were removed, over all messages.
    pub recipients: usize,
}

/// Writes a line of the delivery log.
fn record(context: &DeliveryContext, message: &Undeliverable, recipient: String, outcome: LoggedOutcome) {
    context.delivery_log.record(DeliveryRecord {
        time_ms: now_ms(),
        id: message.queued_as.delivery.to_string(),
        node: context.settings.node.clone(),
        protocol: "queue".to_owned(),
        peer: "local".to_owned(),
        tls: false,
        helo: None,
        sender: match &message.envelope.dsn_target {
            DsnTarget::Trusted(sender) | DsnTarget::Unverified(sender) => sender.to_string(),
            DsnTarget::Nobody => String::new(),
        },
        recipient,
        accounts: Vec::new(),
        message_id: message.message_id.clone(),
        bytes: message.bytes,
        screened: None,
        outcome,
        filtered: None,
        sent_by: None,
    });
}
