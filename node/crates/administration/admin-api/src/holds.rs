//! Legal holds, retention, and the rules that delete old mail.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Adds a hold, or extends the hold of this name. Its accounts keep whatever they delete, replace or send, and cannot be erased.
/// It cancels a release that still waits: that of the hold and of the named accounts, or all if only the name is given.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AddHold {
    /// The name of the hold.
    pub name: String,
    /// Why the data is kept. A new hold needs one, and an existing hold keeps its own.
    #[serde(default)]
    pub reason: String,
    /// Makes it a retention rule, which keeps data for so many days after its arrival. It must equal that of an existing hold.
    #[serde(default)]
    pub days: Option<u32>,
    /// Accounts, which may be removed, each by an address or by its id.
    #[serde(default)]
    pub accounts: Vec<String>,
    /// Teams, with their nested and their later members.
    #[serde(default)]
    pub teams: Vec<String>,
    /// Domains, with all accounts that have or get an address in them.
    #[serde(default)]
    pub domains: Vec<String>,
}

/// Ends a hold after 30 days, in which it stays in force. What no other hold covers is then deleted, and cannot be brought back.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ReleaseHold {
    /// The name of the hold.
    pub name: String,
    /// Releases only these accounts, each by an address or by its id. None may still be in a team or a domain of the hold.
    #[serde(default)]
    pub accounts: Vec<String>,
    /// Ends it without the 30 days.
    #[serde(default)]
    pub now: bool,
}

/// The reply to adding or releasing a hold. The directory has the change, and the cluster retries the groups that lack it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HoldChanged {
    /// How many accounts the hold now has, or how many the release applies to.
    pub account_count: u64,
    /// How many of them are in a group that could not be reached. The change is complete only if this is 0.
    pub pending_count: u64,
    /// The first of those accounts.
    pub pending: Vec<PendingHold>,
}

/// An account whose group does not have a change of its holds yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PendingHold {
    /// Its primary address.
    pub address: String,
    /// Its group.
    pub group: u32,
    /// Why the group could not be reached.
    pub error: String,
}

/// Lists the holds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListHolds {
    /// Lists only the holds of the account with this address or id.
    #[serde(default)]
    pub account: Option<String>,
}

/// A legal hold, or a retention rule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HoldRow {
    /// Its name.
    pub name: String,
    /// Why the data is kept.
    pub reason: String,
    /// For how many days after its arrival data is kept; null for a legal hold.
    pub days: Option<u32>,
    /// The teams whose members it covers.
    pub teams: Vec<String>,
    /// The domains whose accounts it covers.
    pub domains: Vec<String>,
    /// When it was added, in milliseconds since 1970.
    pub created_ms: u64,
    /// Who has added it; empty for a hold that the cluster has recovered from its groups.
    pub created_by: String,
    /// When its release takes effect, in milliseconds since 1970; null if it is not released.
    pub ends_ms: Option<u64>,
}

impl HoldRow {
    /// How long the hold keeps data, in words.
    #[must_use]
    pub fn duration(&self) -> String {
        match self.days {
            None => "until released".to_owned(),
            Some(1) => "1 day".to_owned(),
            Some(days) => format!("{days} days"),
        }
    }

    /// Its teams and domains, in words.
    #[must_use]
    pub fn scopes(&self) -> String {
        let teams = self.teams.iter().map(|team| format!("team {team}"));
        let scopes = Vec::from_iter(teams.chain(self.domains.iter().cloned()));
        if scopes.is_empty() {
            return "single accounts".to_owned();
        }
        scopes.join(", ")
    }
}

/// Shows a hold with a page of its accounts, and compares their groups with the directory.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetHold {
    /// The name of the hold.
    pub name: String,
    /// Lists the accounts after this id.
    #[serde(default)]
    pub after: Option<u64>,
    /// The most accounts to list. The node has a limit of its own.
    #[serde(default)]
    pub limit: Option<u32>,
}

/// The reply to [`GetHold`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HoldReport {
    /// The hold.
    pub hold: HoldRow,
    /// How many accounts it has.
    pub account_count: u64,
    /// Some of them, by id.
    pub accounts: Vec<HeldAccountRow>,
    /// Whether more accounts follow.
    pub more: bool,
}

/// An account under a hold.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HeldAccountRow {
    /// Its id.
    pub account: u64,
    /// Its primary address, or the one that it had.
    pub address: String,
    /// Its group.
    pub group: u32,
    /// Whether it is removed.
    pub is_removed: bool,
    /// Whether its group is known to keep all that its holds require.
    pub is_in_force: bool,
    /// The size of its held data, with the mail that undelete still has; null if the group did not answer.
    pub held_bytes: Option<u64>,
    /// When its own release takes effect, in milliseconds since 1970; null if it has none.
    pub ends_ms: Option<u64>,
}

/// Sets or removes the rule that deletes the old mail of a team or a domain, in all folders. A hold still keeps that mail.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SetExpiryRule {
    /// The team, whose present and nested members the rule applies to. Either this or `domain` is required.
    #[serde(default)]
    pub team: Option<String>,
    /// The domain. The rule applies to the accounts whose primary address is in it.
    #[serde(default)]
    pub domain: Option<String>,
    /// The age in days at which mail is deleted; null removes the rule.
    #[serde(default)]
    pub days: Option<u32>,
}

/// Lists the rules that delete old mail.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListExpiryRules {}

/// A rule that deletes old mail. Of several rules for one account, the one with the most days applies.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ExpiryRuleRow {
    /// Its team; null for a domain.
    pub team: Option<String>,
    /// Its domain; null for a team.
    pub domain: Option<String>,
    /// The age in days at which mail is deleted.
    pub days: u32,
}
