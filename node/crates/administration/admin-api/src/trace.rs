//! The call that searches a node's delivery log.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{TraceFilter, Unanswered};

/// Searches the delivery log of the called node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Trace {
    /// The id of a transaction, a Message-ID, or a part of sender or recipient. Empty for all records that pass the filter.
    pub text: String,
    /// The maximum number of records.
    pub limit: usize,
    /// Further conditions. An older node ignores them.
    #[serde(default)]
    pub filter: TraceFilter,
}

/// The reply to [`Trace`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TraceReply {
    /// The matching records, newest first.
    pub records: Vec<TraceRow>,
    /// Whether the whole log was read.
    pub is_whole: bool,
    /// The time of the log's oldest record, or the current time if the log is empty, in milliseconds since 1970. Absent from an
    /// older node.
    #[serde(default)]
    pub begins_ms: Option<u64>,
    /// Whether the node has applied the filter's sender and recipient. Absent from an older node.
    #[serde(default)]
    pub filters_addresses: bool,
}

/// The outcome for one recipient of one message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TraceRow {
    /// Time of the outcome, in milliseconds since 1970.
    pub time_ms: u64,
    /// The id of the transaction.
    pub id: String,
    /// The node that the client was connected to.
    pub node: String,
    /// The protocol of receipt, such as `ESMTPS`.
    pub protocol: String,
    /// The client's address.
    pub peer: String,
    /// The reverse path without brackets; empty for `<>`.
    pub sender: String,
    /// The forward path without brackets.
    pub recipient: String,
    /// The Message-ID without brackets.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub message_id: Option<String>,
    /// Bytes of the message as received.
    pub bytes: u64,
    /// `accepted`, `refused` or `deferred`; for an attempt at another site `sent`, `deferred`, `failed` or `expired`.
    pub outcome: String,
    /// Where the message is stored, or the reply to the client.
    pub detail: String,
    /// `detail` with names in place of the account and mailbox ids; absent from an older node.
    #[serde(default)]
    pub detail_by_name: Option<String>,
    /// The verdict of screening, and what each step has found; absent if the message was not screened.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub screened: Option<String>,
    /// What the recipient's Sieve scripts have done, with script and line; absent if none has run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub filtered: Option<String>,
    /// The person who has submitted the message, if that person may send for other accounts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sent_by: Option<String>,
}

/// Searches the delivery logs of all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TraceCluster(pub Trace);

/// The reply to [`TraceCluster`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ClusterTrace {
    /// The newest matching records, oldest first.
    pub records: Vec<TraceRow>,
    /// The nodes whose logs could only be read in part.
    pub partly_read: Vec<String>,
    /// When the log of each node begins. Earlier mail is not known.
    pub log_starts: Vec<LogStart>,
    /// The nodes whose logs are missing.
    pub unanswered: Vec<Unanswered>,
}

/// When the delivery log of a node begins.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LogStart {
    /// The name of the node.
    pub node: String,
    /// The time in milliseconds since 1970.
    pub time_ms: u64,
}

impl ClusterTrace {
    /// Adds the reply of one node to `call`.
    pub fn add(&mut self, call: &Trace, node: &str, reply: TraceReply) {
        let selected = select(&call.filter, reply.records, reply.filters_addresses);
        if !reply.is_whole && selected.len() < call.limit {
            self.partly_read.push(node.to_owned());
        }
        self.log_starts.extend(reply.begins_ms.map(|time_ms| LogStart {
            node: node.to_owned(),
            time_ms,
        }));
        self.records.extend(selected);
        self.records.sort_by_key(|record| record.time_ms);
        self.records.drain(..self.records.len().saturating_sub(call.limit));
    }
}

/// The records of a reply that pass the filter. A node of an older release ignores the filter, or its addresses.
fn select(filter: &TraceFilter, records: Vec<TraceRow>, node_filters_addresses: bool) -> Vec<TraceRow> {
    let has_addresses = |record: &TraceRow| {
        // The detail begins with the account that has got the message, or names the remote recipient.
        let destination = record
            .detail_by_name
            .as_deref()
            .filter(|_| record.outcome == "accepted");
        filter.selects_sender(&record.sender)
            && (filter.selects_recipient(&record.recipient)
                || destination.is_some_and(|it| filter.selects_recipient(it)))
    };
    let is_selected = |record: &TraceRow| {
        filter.selects(record.time_ms, &record.outcome) && (node_filters_addresses || has_addresses(record))
    };
    records.into_iter().filter(is_selected).collect()
}
