//! The sender identities that owners set up in webmail or another JMAP client.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Removes Bcc and Reply-To from the identities of an account. The reply has the changed identities as they were before.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ClearIdentities {
    /// An address of the account.
    pub address: String,
    /// Only the identities with this sender address.
    pub sender: Option<String>,
    /// Whether the signatures are removed, too.
    pub includes_signature: bool,
}

/// One identity.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct IdentityRow {
    /// The sender address.
    pub sender: String,
    /// The display name.
    pub name: String,
    /// The Reply-To of new messages.
    pub reply_to: Vec<String>,
    /// The Bcc of new messages.
    pub bcc: Vec<String>,
    /// The signature of plain-text messages.
    pub text_signature: String,
    /// The signature of HTML messages.
    pub html_signature: String,
}
