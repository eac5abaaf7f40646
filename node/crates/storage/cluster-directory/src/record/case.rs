//! A case: a search of many accounts that a second person has to approve. From [`mail_model::Level::HOLDS`] on.

use std::collections::BTreeMap;

use mail_model::{AccountId, Address, Domain};
use minicbor::{Decode, Encode};

/// What is approved. It never changes.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct CaseTerms {
    /// Unique among the recorded cases.
    #[n(0)]
    pub name: String,
    /// Why the search is needed.
    #[n(1)]
    pub reason: String,
    /// The person who may read the copies, with the address at the time.
    #[n(2)]
    pub auditor: (AccountId, Address),
    /// The address of the shared account that gets the copies.
    #[n(3)]
    pub address: Address,
    /// The accounts to search.
    #[n(4)]
    pub scope: CaseScope,
    /// What to search for.
    #[n(5)]
    pub criteria: CaseCriteria,
}

/// The accounts of a case: the union of all fields.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct CaseScope {
    /// Every account.
    #[n(0)]
    pub is_all: bool,
    /// These accounts, each with the address by which it was named.
    #[n(1)]
    pub accounts: BTreeMap<AccountId, Address>,
    /// The direct and nested members of these teams when the case was opened.
    #[n(2)]
    pub teams: Vec<String>,
    /// The accounts with an address in these domains.
    #[n(3)]
    pub domains: Vec<Domain>,
    /// The accounts that these holds covered when the case was opened. The directory adds the domains of the holds to `domains`.
    /// From level 30 on.
    #[cbor(n(4), skip_if = "Vec::is_empty")]
    pub holds: Vec<String>,
}

/// What a hit must have. An empty field is no condition.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct CaseCriteria {
    /// All of these words or phrases.
    #[n(0)]
    pub words: Vec<String>,
    /// At least one of these.
    #[n(1)]
    pub any_words: Vec<String>,
    /// At least one of these addresses or `@domain`s as sender or recipient.
    #[n(2)]
    pub addresses: Vec<String>,
    /// An arrival at or after this time, in milliseconds since 1970.
    #[n(3)]
    pub since_ms: Option<u64>,
    /// An arrival before this time.
    #[n(4)]
    pub before_ms: Option<u64>,
    /// Whether cards and events are searched too. The times do not apply to them.
    #[n(5)]
    pub has_items: bool,
}

/// Who has opened or approved a case, with everybody who knows the credential that was used.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct CaseParty {
    /// The name in the audit log.
    #[n(0)]
    pub name: String,
    /// The person who was signed in, or who owns the token.
    #[n(1)]
    pub account: Option<AccountId>,
    /// The person who has created the token.
    #[n(2)]
    pub token_creator: Option<AccountId>,
    /// Whether it was a certificate, or a token that a certificate has created.
    #[n(3)]
    pub has_certificate: bool,
}

impl CaseParty {
    /// Whether one person may be behind both. All certificates count as one person, because nodes cannot tell who has issued one.
    #[must_use]
    pub fn overlaps(&self, other: &Self) -> bool {
        let theirs = [other.account, other.token_creator];
        let mut ours = self.account.into_iter().chain(self.token_creator);
        (self.has_certificate && other.has_certificate) || ours.any(|person| theirs.contains(&Some(person)))
    }
}

/// The state of a case. `command/cases.rs` has the transitions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum CaseState {
    /// It waits for approval.
    #[n(0)]
    Requested,
    /// It is approved, and the search runs.
    #[n(1)]
    Searching,
    /// The search has ended. Some accounts may be unread.
    #[n(2)]
    Finished,
    /// Somebody has rejected it.
    #[n(3)]
    Rejected,
    /// Somebody has closed it.
    #[n(4)]
    Closed,
}

impl CaseState {
    /// Whether the case is only a record, without copies.
    #[must_use]
    pub fn has_ended(self) -> bool {
        matches!(self, Self::Rejected | Self::Closed)
    }
}

/// How far the search is.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct CaseProgress {
    /// The log index of the last change of state or position. A report must name it.
    #[n(0)]
    pub version: u64,
    /// Whether this pass searches only the unread accounts.
    #[n(1)]
    pub is_retry: bool,
    /// The id of the last account of this pass so far; 0 at its start.
    #[n(2)]
    pub after: u64,
    /// The number of accounts that were searched completely.
    #[n(3)]
    pub searched: u64,
    /// The number of accounts that could not be read.
    #[n(4)]
    pub unread: u64,
    /// The number of copies.
    #[n(5)]
    pub copies: u64,
    /// Why the search cannot continue at present.
    #[n(6)]
    pub obstacle: Option<String>,
}

/// The row of a case.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Case {
    /// What is approved.
    #[n(0)]
    pub terms: CaseTerms,
    /// The log index at which it was opened.
    #[n(1)]
    pub opened_index: u64,
    /// The log time of that entry, in milliseconds since 1970.
    #[n(2)]
    pub opened_ms: u64,
    /// The first id that no account had then. Later accounts are not searched.
    #[n(3)]
    pub next_account: AccountId,
    /// Who has opened it.
    #[n(4)]
    pub opener: CaseParty,
    /// Who has approved it, and when.
    #[n(5)]
    pub approval: Option<(CaseParty, u64)>,
    /// Who has rejected or closed it, and when.
    #[n(6)]
    pub ending: Option<(String, u64)>,
    /// Its state.
    #[n(7)]
    pub state: CaseState,
    /// The shared account with the copies, from the first approval on.
    #[n(8)]
    pub account: Option<AccountId>,
    /// How far the search is.
    #[n(9)]
    pub progress: CaseProgress,
}

/// An account that a search could not read completely.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct UnreadAccount {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// Its primary address.
    #[n(1)]
    pub address: String,
    /// What has failed.
    #[n(2)]
    pub error: String,
}
