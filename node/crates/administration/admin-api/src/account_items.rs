//! Everything that belongs to a person or acts in their name (DESIGN D44), and what an event such as a rename does to it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::Password;

/// Lists everything that belongs to an account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetAccountItems {
    /// Any address of the account.
    pub address: String,
}

/// The reply to [`GetAccountItems`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct AccountItems {
    /// All kinds of item that this account can have.
    pub kinds: Vec<String>,
    /// The items, with those of one kind together.
    pub items: Vec<AccountItem>,
    /// The kinds that could not be read.
    pub missing_kinds: Vec<MissingKind>,
}

/// A kind of item that could not be read, for example because its group did not answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MissingKind {
    /// As [`AccountItem::kind`].
    pub kind: String,
    /// The cause.
    pub error: String,
}

/// One thing that belongs to an account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AccountItem {
    /// The kind of item, such as `alias`. Later releases add kinds.
    pub kind: String,
    /// Identifies the item among those of its kind, such as the address of the alias.
    pub name: String,
    /// Its settings in a few words; may be empty. Never a secret.
    pub detail: String,
}

impl AccountItem {
    /// The name of an item of the kind `login`, while the policy keeps the password from mail clients and there is no second factor.
    pub const MISSING_SECOND_FACTOR: &str = "missing second factor";
    /// The name of an item of the kind `login`, while no code of the second factor is checked.
    pub const WRONG_CODES: &str = "wrong codes";
}

/// What an event means for an item.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum StepEffect {
    /// The item is changed.
    Change,
    /// The item stays as it is, and the administrator should look at it.
    Review,
    /// The event has a consequence that the administrator may not expect.
    Warning,
    /// The item prevents the event.
    Blocker,
}

/// One line in the plan of an event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StepRow {
    /// As [`AccountItem::kind`].
    pub kind: String,
    /// What the event means for the item.
    pub effect: StepEffect,
    /// The change in the imperative, such as `remove from the team staff`, or the fact to review.
    pub text: String,
    /// Why the change was not made, or may not have been. Always absent in a preview.
    #[serde(default)]
    pub error: Option<String>,
}

/// What an event has done to an account, or would do. An older node answers a removal or an erasure with the empty report.
///
/// Only a preview has blockers: the call that makes the change is refused instead, and its error names them all.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct EventReport {
    /// The steps, in the order in which they run.
    pub steps: Vec<StepRow>,
    /// The kinds that could not be read, and so have no steps.
    pub missing_kinds: Vec<MissingKind>,
}

impl EventReport {
    /// Whether every kind was read and no step failed. Otherwise, repeating the call does the rest.
    #[must_use]
    pub fn is_complete(&self) -> bool {
        self.missing_kinds.is_empty() && self.steps.iter().all(|step| step.error.is_none())
    }
}

/// Gives an account another primary address. The old one keeps working.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RenameAccount {
    /// Any address of the account.
    pub address: String,
    /// An unused address, or one that the account has.
    pub new_address: String,
}

/// Finds out what [`RenameAccount`] would do.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PreviewRename(pub RenameAccount);

/// Locks the account of a person who leaves, and ends its forwarding and its roles. The account keeps its mail.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LeaveAccount {
    /// Any address of the account.
    pub address: String,
    /// The text of an automatic reply.
    #[serde(default)]
    pub reply: Option<String>,
    /// An address of the account that gets the new mail, too.
    #[serde(default)]
    pub colleague: Option<String>,
    /// An address of the person who gets access to the mailbox, with the rights `write`. Needs level 25.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub successor: Option<String>,
    /// The last day of that access, such as `2026-03-31`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub successor_end_date: Option<String>,
}

/// Finds out what [`LeaveAccount`] would do.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PreviewLeave(pub LeaveAccount);

/// Stops everything that a thief may have set up with a stolen password. Deletes nothing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SecureAccount {
    /// Any address of the account.
    pub address: String,
    /// The new password; absent if another server keeps the password.
    #[serde(default)]
    pub password: Option<Password>,
    /// Whether the new password works only for choosing another one.
    #[serde(default)]
    pub must_change: bool,
}

/// Finds out what [`SecureAccount`] would do. Its password is ignored.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PreviewSecure(pub SecureAccount);
