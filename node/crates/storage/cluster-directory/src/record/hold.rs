//! Legal holds, retention and rules that delete old mail. From level 29 on.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{AccountId, Domain, HoldTerms};
use minicbor::{Decode, Encode};

/// A legal hold, or a retention rule.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Hold {
    /// The name, as it was first written. Names that differ only in ASCII case are the same.
    #[n(0)]
    pub name: String,
    /// Why the data is kept.
    #[n(1)]
    pub reason: String,
    /// For how many days after its arrival data is kept; `None` for a legal hold, which has no end. It never changes.
    #[n(2)]
    pub days: Option<u32>,
    /// The teams whose members are held. A name stays when its team is removed.
    #[n(3)]
    pub teams: BTreeSet<String>,
    /// The domains whose accounts are held. A name stays when its domain is removed.
    #[n(4)]
    pub domains: BTreeSet<Domain>,
    /// The log timestamp of the creation, in milliseconds since 1970.
    #[n(5)]
    pub created_ms: u64,
    /// The administrator who has added it; empty for a recovered hold.
    #[n(6)]
    pub created_by: String,
    /// The log time from which a scheduled release ends it. Until then it is fully in force.
    #[n(7)]
    pub ends_ms: Option<u64>,
    /// The same for the releases of single accounts.
    #[n(8)]
    pub account_ends_ms: BTreeMap<AccountId, u64>,
}

impl Hold {
    /// The start of the names of recovered holds. No other hold has such a name.
    pub(crate) const RECOVERED: &str = "recovered";

    /// Whether the hold stands in for one that a mail group had, and that the directory has lost in a restore or a recovery.
    #[must_use]
    pub fn is_recovered(&self) -> bool {
        self.name.starts_with(Self::RECOVERED)
    }

    /// Whether the time of a scheduled release has come.
    #[must_use]
    pub fn has_due_release(&self, now_ms: u64) -> bool {
        let mut times = self.ends_ms.iter().chain(self.account_ends_ms.values());
        times.any(|ends_ms| *ends_ms <= now_ms)
    }

    /// What the hold requires.
    #[must_use]
    pub fn terms(&self) -> HoldTerms {
        terms_for(self.days)
    }
}

fn terms_for(days: Option<u32>) -> HoldTerms {
    days.map_or(HoldTerms::INDEFINITE, HoldTerms::for_days)
}

/// What a hold is put on.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum HoldScope {
    /// An account of any kind. It may be removed.
    #[n(0)]
    Account(#[n(0)] AccountId),
    /// The direct and nested members of a team, and all who join it later.
    #[n(1)]
    Team(#[n(0)] String),
    /// The accounts that have an address in a domain, and all that get one later.
    #[n(2)]
    Domain(#[n(0)] Domain),
}

/// The holds on one [`HoldScope`]. The row stays after the last release.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct AppliedHolds {
    /// The name of each hold, with its [`Hold::days`].
    #[n(0)]
    pub holds: BTreeMap<String, Option<u32>>,
    /// The version of the last change; 0 if there was none.
    #[n(1)]
    pub version: u64,
    /// The version of the last release; 0 if there was none.
    #[n(2)]
    pub released_version: u64,
}

impl AppliedHolds {
    /// What these holds require together.
    #[must_use]
    pub fn terms(&self) -> HoldTerms {
        let terms = self.holds.values().map(|days| terms_for(*days));
        terms.fold(HoldTerms::NONE, HoldTerms::union)
    }

    /// The name of a hold that at `now_ms` still covers data from `arrived_ms`.
    #[must_use]
    pub fn covering(&self, arrived_ms: u64, now_ms: u64) -> Option<&str> {
        let mut holds = self.holds.iter();
        let (name, _) = holds.find(|(_, days)| terms_for(**days).covers(arrived_ms, now_ms))?;
        Some(name)
    }

    /// Whether a group that has `terms` at `version` shows that the directory has lost a change. That is so if the group is ahead,
    /// or if it keeps more than these holds require and no later release explains that.
    #[must_use]
    pub fn lacks_change(&self, terms: HoldTerms, version: u64) -> bool {
        let own = self.terms();
        let keeps_more = own.union(terms) != own;
        version > self.version
            || (version == self.version && terms != own)
            || (keeps_more && self.released_version <= version)
    }

    pub(crate) fn merge(&mut self, other: Self) {
        self.holds.extend(other.holds);
        self.version = self.version.max(other.version);
        self.released_version = self.released_version.max(other.released_version);
    }
}

/// Whose mail an [`ExpiryRule`] deletes.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum ExpiryScope {
    /// The present direct and nested members of a team.
    #[n(0)]
    Team(#[n(0)] String),
    /// The accounts whose primary address is in a domain.
    #[n(1)]
    Domain(#[n(0)] Domain),
}

/// A rule that deletes old mail in all folders. It ends with its team or its domain.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ExpiryRule {
    /// Whose mail is deleted.
    #[n(0)]
    pub scope: ExpiryScope,
    /// The age in days at which it is deleted.
    #[n(1)]
    pub days: u32,
}
