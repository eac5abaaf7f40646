//! The call that searches a node's delivery log.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::TraceFilter;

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
