//! Calls about cases: searches of many accounts that a second person approves, and whose hits an auditor reads.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Switches cases on or off. While they are off, none is opened, approved or searched.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SwitchCases {
    /// Whether they are on.
    pub enabled: bool,
}

/// Records a case, which then waits for approval. It needs a scope, and at least one word, address or date.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OpenCase {
    /// Lower-case letters, digits and hyphens. No other case may have had it.
    pub name: String,
    /// Why the search is needed.
    pub reason: String,
    /// An address of the person who may read the copies.
    pub auditor: String,
    /// Whether to search every account.
    #[serde(default)]
    pub all: bool,
    /// Addresses of accounts to search. Removed accounts that had one of them are searched too.
    #[serde(default)]
    pub accounts: Vec<String>,
    /// The teams whose present members are searched.
    #[serde(default)]
    pub teams: Vec<String>,
    /// The domains whose accounts are searched.
    #[serde(default)]
    pub domains: Vec<String>,
    /// The holds whose accounts are searched, with those that have left a team or a domain of the hold.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub holds: Vec<String>,
    /// A hit contains all of these words or phrases.
    #[serde(default)]
    pub words: Vec<String>,
    /// A hit contains at least one of these.
    #[serde(default)]
    pub any_words: Vec<String>,
    /// A hit has one of these addresses, or an address in one of these `@domain`s, as sender or recipient.
    #[serde(default)]
    pub addresses: Vec<String>,
    /// The first day of arrival, in the cluster's time zone, such as `2027-03-31`.
    pub since: Option<String>,
    /// The last day of arrival.
    pub until: Option<String>,
    /// Whether contacts and events are searched too, by words and addresses only.
    #[serde(default)]
    pub with_items: bool,
}

/// Approves a case that somebody else has opened, and starts its search.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ApproveCase {
    /// The name of the case.
    pub name: String,
}

/// Rejects a case that waits for approval.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RejectCase {
    /// The name of the case.
    pub name: String,
}

/// Searches the accounts again that could not be read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RetryCase {
    /// The name of the case.
    pub name: String,
}

/// Ends a case, and erases its copies.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CloseCase {
    /// The name of the case.
    pub name: String,
}

/// Gets one case.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetCase {
    /// The name of the case.
    pub name: String,
}

/// Lists the cases by name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListCases {
    /// The last name of the previous page.
    pub after: Option<String>,
}

/// The reply to [`ListCases`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CasePage {
    /// Whether cases are switched on.
    pub enabled: bool,
    /// The cases.
    pub rows: Vec<CaseRow>,
    /// Whether more follow.
    pub more: bool,
}

/// Lists the accounts that the search of a case could not read completely.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListUnreadAccounts {
    /// The name of the case.
    pub name: String,
    /// The last account of the previous page.
    pub after: Option<u64>,
}

/// An account that a search could not read completely.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UnreadAccountRow {
    /// Its id.
    pub account: u64,
    /// Its primary address.
    pub address: String,
    /// What has failed.
    pub error: String,
}

/// The state of a case.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum CaseState {
    /// It waits for approval.
    Requested,
    /// Its search runs.
    Searching,
    /// Its search has ended, but could not read some accounts, or has omitted held ones.
    Incomplete,
    /// Its search has read every account.
    Complete,
    /// It was rejected.
    Rejected,
    /// It was closed, and its copies are erased.
    Closed,
}

impl CaseState {
    /// The name in JSON.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Requested => "requested",
            Self::Searching => "searching",
            Self::Incomplete => "incomplete",
            Self::Complete => "complete",
            Self::Rejected => "rejected",
            Self::Closed => "closed",
        }
    }
}

/// One case.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CaseRow {
    /// What is approved. It never changes.
    pub terms: OpenCase,
    /// Its state.
    pub state: CaseState,
    /// The address of the shared account with the copies.
    pub mailbox: String,
    /// Who has opened it.
    pub opened_by: String,
    /// When, in milliseconds since 1970.
    pub opened_ms: u64,
    /// Who has approved it.
    pub approved_by: Option<String>,
    /// When.
    pub approved_ms: Option<u64>,
    /// Who has rejected or closed it.
    pub ended_by: Option<String>,
    /// When.
    pub ended_ms: Option<u64>,
    /// The number of accounts that were searched completely.
    pub searched: u64,
    /// The number of accounts that could not be read.
    pub unread: u64,
    /// The number of hits that were copied.
    pub copies: u64,
    /// Why the search does not continue at present or, after its end, why nobody can read the copies.
    pub obstacle: Option<String>,
    /// The accounts outside the case that a legal hold on one of its teams or domains covers, such as former members. Only a
    /// case that is requested or incomplete has them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub omitted_accounts: Vec<String>,
}

impl CaseRow {
    /// Labels and values for people, without empty ones. `time` formats milliseconds since 1970.
    #[must_use]
    pub fn facts(&self, time: &dyn Fn(u64) -> String) -> Vec<(&'static str, String)> {
        let terms = &self.terms;
        let quoted = |words: &[String]| Vec::from_iter(words.iter().map(|word| format!("\"{word}\""))).join(", ");
        let only_if = |is_shown: bool, text: String| if is_shown { text } else { String::new() };
        let signed = |name: &Option<String>, time_ms: Option<u64>| match (name, time_ms) {
            (Some(name), Some(time_ms)) => format!("{name}, {}", time(time_ms)),
            _ => String::new(),
        };
        let has_begun = self.approved_by.is_some() || self.searched + self.unread > 0;
        let copies = if self.ended_by.is_some() {
            format!("{}, erased", self.copies)
        } else {
            format!("{} in {}", self.copies, self.mailbox)
        };
        let obstacle_label = match self.state {
            CaseState::Incomplete | CaseState::Complete => "Warning",
            _ => "Stopped because",
        };
        let mut facts = vec![
            ("State", self.state.name().to_owned()),
            (obstacle_label, self.obstacle.clone().unwrap_or_default()),
            ("Reason", terms.reason.clone()),
            ("Auditor", terms.auditor.clone()),
            (
                "Accounts",
                if terms.all {
                    "all".to_owned()
                } else {
                    terms.accounts.join(", ")
                },
            ),
            ("Teams", terms.teams.join(", ")),
            ("Domains", terms.domains.join(", ")),
            ("Holds", terms.holds.join(", ")),
            (
                "Not in the scope",
                only_if(
                    !terms.teams.is_empty() && terms.holds.is_empty(),
                    "former members of the teams; a case on a team's hold includes them".to_owned(),
                ),
            ),
            (
                "Held, but omitted",
                only_if(
                    !self.omitted_accounts.is_empty(),
                    format!(
                        "{}; a case on their hold includes them",
                        self.omitted_accounts.join(", ")
                    ),
                ),
            ),
            ("All of the words", quoted(&terms.words)),
            ("One of the words", quoted(&terms.any_words)),
            ("From or to", terms.addresses.join(", ")),
            ("First day", terms.since.clone().unwrap_or_default()),
            ("Last day", terms.until.clone().unwrap_or_default()),
            (
                "Also searches",
                only_if(terms.with_items, "contacts and events".to_owned()),
            ),
            ("Opened by", format!("{}, {}", self.opened_by, time(self.opened_ms))),
            ("Approved by", signed(&self.approved_by, self.approved_ms)),
            ("Ended by", signed(&self.ended_by, self.ended_ms)),
            ("Accounts searched", only_if(has_begun, self.searched.to_string())),
            ("Accounts not read", only_if(has_begun, self.unread.to_string())),
            ("Copies", only_if(has_begun, copies)),
        ];
        facts.retain(|(_, value)| !value.is_empty());
        facts
    }
}
