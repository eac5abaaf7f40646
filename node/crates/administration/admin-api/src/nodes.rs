//! Calls that one node passes on to another one, or to all.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The replies of all nodes to one call, in the order of the cluster file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NodeReplies<T> {
    /// The nodes that replied.
    pub replies: Vec<NodeReply<T>>,
    /// The nodes that failed, or did not answer in time.
    pub unanswered: Vec<Unanswered>,
}

/// The reply of one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NodeReply<T> {
    /// The name of the node.
    pub node: String,
    /// Its reply.
    pub reply: T,
}

/// A node whose reply is missing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Unanswered {
    /// The name of the node.
    pub node: String,
    /// Why there is no reply.
    pub error: String,
}
