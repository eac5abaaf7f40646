//! Copying accounts and teams from another directory server, the *source*.
//!
//! A copy may take longer than a call. So one call starts it, on the leader of the system group, and another polls that node. Other
//! nodes answer the first call with [`Unavailable`](crate::FailureKind::Unavailable).

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Starts a copy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StartSync {
    /// Whether to carry out any number of removals.
    pub accept_removals: bool,
}

/// Starts a dry run of a copy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PreviewSync {
    /// See [`StartSync::accept_removals`].
    pub accept_removals: bool,
}

/// A copy that has started.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StartedSync {
    /// The name of the node that runs it.
    pub node: String,
    /// Its id on that node.
    pub id: u64,
}

/// Gets the progress of a copy from the node that runs it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetSync {
    /// See [`StartedSync::id`].
    pub id: u64,
}

/// Makes a copied account a local one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UnlinkAccount {
    /// An address of the account.
    pub address: String,
}
