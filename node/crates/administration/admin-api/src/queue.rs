//! Calls that inspect and change a mail group's queue of local and remote deliveries, and its scheduled mail.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{QueueAction, QueueFilter, QueueReason, QueueRow};

/// Lists the groups that may have waiting mail.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListQueueGroups {
    /// Looks for scheduled mail, instead of queued and undeliverable mail.
    #[serde(default)]
    pub scheduled: bool,
}

/// The reply to [`ListQueueGroups`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct QueueGroups {
    /// The groups that have such mail, and those whose leader did not answer, in ascending order.
    pub groups: Vec<u32>,
}

/// Lists a page of a mail group's queue.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListQueue {
    /// The group.
    pub group: u32,
    /// The selection. An older node ignores the filter and lists everything.
    #[serde(default)]
    pub filter: QueueFilter,
    /// [`QueuePage::next`] of the previous page.
    #[serde(default)]
    pub after: Option<String>,
}

/// The reply to [`ListQueue`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct QueuePage {
    /// The deliveries.
    pub rows: Vec<QueueRow>,
    /// Whether more rows may follow.
    pub more: bool,
    /// The cursor for the next page. Absent from an older node.
    #[serde(default)]
    pub next: Option<String>,
    /// The number of undeliverable messages that the group retains, regardless of the filter.
    #[serde(default)]
    pub undeliverable: u64,
}

/// Counts the queued deliveries of a mail group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SumQueue {
    /// The group.
    pub group: u32,
    /// The selection.
    pub filter: QueueFilter,
    /// The key to group by, in addition to the reason.
    pub by: SumBy,
}

/// The grouping key of [`SumQueue`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum SumBy {
    /// The domain of the recipient.
    Domain,
    /// [`QueueRow::charged_to`], or else the reverse path.
    Sender,
}

/// The deliveries of one domain or sender that wait for one reason, with one SMTP status.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct QueueSum {
    /// The domain or the sender.
    pub name: String,
    /// Why the deliveries wait.
    pub reason: QueueReason,
    /// The number of deliveries.
    pub deliveries: u64,
    /// When the oldest delivery was queued, in milliseconds since 1970.
    pub oldest_ms: u64,
    /// [`QueueRow::last`] of the oldest delivery.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last: Option<String>,
}

impl QueueSum {
    /// The sum for a single delivery.
    #[must_use]
    pub fn from_row(row: QueueRow, by: SumBy) -> Self {
        let name = match by {
            SumBy::Domain => row.domain(),
            SumBy::Sender => row.charged_to.as_ref().unwrap_or(&row.sender),
        };
        Self {
            name: name.to_owned(),
            reason: row.reason(),
            deliveries: 1,
            oldest_ms: row.queued_ms,
            last: row.last,
        }
    }

    /// Merges this sum into the entry of `sums` with the same name, reason and kind of last reply.
    pub fn add_to(self, sums: &mut BTreeMap<(String, QueueReason, String), Self>) {
        // Replies often end with an address or a session id. Their first words are the status codes, or the kind of error.
        let first_words = self.last.iter().flat_map(|last| last.split(' ').take(2));
        let key = (self.name.clone(), self.reason, first_words.collect());
        let mut merged = self;
        if let Some(other) = sums.remove(&key) {
            let deliveries = merged.deliveries + other.deliveries;
            merged = std::cmp::min_by_key(other, merged, |sum| sum.oldest_ms);
            merged.deliveries = deliveries;
        }
        sums.insert(key, merged);
    }
}

/// Changes queued deliveries. May be sent to any node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ChangeQueue {
    /// The group that holds the deliveries.
    pub group: u32,
    /// The action.
    pub action: QueueAction,
    /// The selection.
    pub filter: QueueFilter,
    /// Sends released mail to this address instead of its recipients. Requires the reason [`QueueReason::Undeliverable`] in the
    /// filter, so an older node rejects the call.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub redirect: Option<String>,
}

/// Lists a page of the mail that the accounts of a mail group have scheduled. Needs no quorum. Refused below level 23.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListScheduled {
    /// The group.
    pub group: u32,
    /// The selection.
    pub filter: QueueFilter,
    /// [`QueuePage::next`] of the previous page.
    pub after: Option<String>,
}

/// Holds, releases or cancels scheduled mail. Other actions change nothing. May be sent to any node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ChangeScheduled {
    /// The group of the senders' accounts.
    pub group: u32,
    /// The action.
    pub action: QueueAction,
    /// The selection.
    pub filter: QueueFilter,
}

/// Searches the queues of all groups. It reads them in full.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FindQueued {
    /// The selection.
    pub filter: QueueFilter,
    /// A further condition: a part of the sender, of the recipient or of the Message-ID, or the id of a transaction.
    pub text: Option<String>,
    /// How many deliveries the reply lists, at most 1,000.
    pub limit: usize,
}

/// The waiting mail that a search has found.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FoundQueued {
    /// The oldest deliveries.
    pub rows: Vec<QueueRow>,
    /// All deliveries by the domain of their recipient, the largest sum first.
    pub sums: Vec<QueueSum>,
    /// The groups whose queue could not be read in time.
    pub unread_groups: Vec<u32>,
}

/// Changes queued deliveries in all groups.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ChangeQueues {
    /// The action.
    pub action: QueueAction,
    /// The selection.
    pub filter: QueueFilter,
}
