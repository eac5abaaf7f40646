//! The Sieve scripts of an account, and the settings of its account page.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Lists the scripts of an account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListScripts {
    /// An address of the account.
    pub account: String,
}

/// The reply to [`ListScripts`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ScriptsReport {
    /// Ordered by name.
    pub scripts: Vec<ScriptRow>,
    /// The vacation reply of the account page.
    pub vacation: VacationRow,
    /// Its state today, such as `on until 2027-03-31`.
    pub vacation_state: String,
    /// The forwarding address of the account page.
    pub forward_to: Option<String>,
    /// Why that address is invalid, if it is. Mail is then not forwarded.
    #[serde(default)]
    pub forward_error: Option<String>,
    /// The script that those two amount to.
    pub settings_script: Option<String>,
}

/// One script.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ScriptRow {
    /// Its name.
    pub name: String,
    /// Its size.
    pub bytes: u64,
    /// Whether it is the one that runs.
    pub is_active: bool,
    /// Whether it was saved before the upgrade that changed the language, and so still has the earlier one.
    #[serde(default)]
    pub is_legacy: bool,
    /// Where it does not do what it seems to say.
    #[serde(default)]
    pub warnings: Vec<String>,
}

/// A vacation reply.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct VacationRow {
    /// Whether it is sent.
    pub is_on: bool,
    /// Empty for `Auto:` and the subject of the message.
    pub subject: String,
    /// The text.
    pub text: String,
    /// Such as `2027-03-31`; empty for no limit.
    pub first_day: String,
    /// Empty for no limit.
    pub last_day: String,
}

/// Reads a script. The reply is in base64.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetScript {
    /// An address of the account.
    pub account: String,
    /// The name of the script.
    pub name: String,
}

/// Checks a script without storing it. The reply is why the account cannot save it, if so.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CheckScript {
    /// An address of the account.
    pub account: String,
    /// The script.
    #[schemars(extend("x-secret" = true))]
    pub script_base64: String,
    /// Whether it is from another server. It may then have values that cannot work, such as an unknown date part.
    #[serde(default)]
    pub is_import: bool,
}

/// Stores a script.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PutScript {
    /// An address of the account.
    pub account: String,
    /// The name of the script.
    pub name: String,
    /// The script.
    #[schemars(extend("x-secret" = true))]
    pub script_base64: String,
    /// Whether it also becomes the active script. It must then be valid.
    #[serde(default)]
    pub activate: bool,
    /// Whether the script is the owner's own, from an import. With a certificate, the owner then gets no mail about its redirects.
    #[serde(default)]
    pub is_import: bool,
}

/// Makes a valid script the active one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ActivateScript {
    /// An address of the account.
    pub account: String,
    /// The name of the script; `None` for no script.
    pub name: Option<String>,
}

/// Removes a script that is not active.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DeleteScript {
    /// An address of the account.
    pub account: String,
    /// The name of the script.
    pub name: String,
}

/// Replaces the vacation reply of the account page.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SetVacation {
    /// An address of the account.
    pub account: String,
    /// The reply.
    pub vacation: VacationRow,
}

/// Switches off the forwarding of the account page.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StopOwnForwarding {
    /// An address of the account.
    pub account: String,
}

/// Finds out where some accounts of one group forward their mail by their own settings and scripts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListOwnForwarding {
    /// The mail group.
    pub group: u32,
    /// The ids of the accounts.
    pub accounts: Vec<u64>,
}

/// The forwarding of one account. An account without any has no row.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OwnForwardingRow {
    /// The id of the account.
    pub account: u64,
    /// The forwarding address of the account page.
    pub forward_to: Option<String>,
    /// The addresses that the active script and the scripts that it includes redirect to, as they are written.
    pub redirects: Vec<String>,
}
