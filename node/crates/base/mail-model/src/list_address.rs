//! The addresses that a mailing list has beside its own, such as `news-owner@` and `news-bounces+TOKEN@`.
//!
//! Invariant: the directory resolves addresses by these suffixes, so adding or removing one needs a new level.

use crate::Address;

/// What mail to an address of a list is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ListRole {
    /// A post.
    Post,
    /// Mail to the owners.
    Owner,
    /// A command in the subject (RFC 2142 section 6).
    Request,
    /// A request to join.
    Join,
    /// A request to leave.
    Leave,
    /// A reply that confirms a request.
    Confirm,
    /// A bounce.
    Bounces,
}

/// The first suffix of a role is the one that a list uses itself. The others are those of Mailman.
const SUFFIXES: [(&str, ListRole); 9] = [
    ("-owner", ListRole::Owner),
    ("-request", ListRole::Request),
    ("-join", ListRole::Join),
    ("-subscribe", ListRole::Join),
    ("-leave", ListRole::Leave),
    ("-unsubscribe", ListRole::Leave),
    ("-confirm", ListRole::Confirm),
    ("-bounces", ListRole::Bounces),
    ("-admin", ListRole::Owner),
];

/// An address of a list, in its parts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListAddress {
    /// The address for posts.
    pub list: Address,
    /// What the suffix stands for.
    pub role: ListRole,
    /// The text after the `+`.
    pub token: Option<String>,
}

impl ListAddress {
    /// Splits an address that has a suffix. The caller checks that the list exists.
    #[must_use]
    pub fn split(address: &Address) -> Option<Self> {
        let local = address.local();
        // The name of a list may have a `+` itself, as in `c++`.
        let ends = local.match_indices('+').map(|(end, _)| end).chain([local.len()]);
        let (name, role, end) = ends.into_iter().find_map(|end| {
            let without = |(suffix, role): &(&str, ListRole)| Some((local[..end].strip_suffix(suffix)?, *role, end));
            SUFFIXES.iter().find_map(without)
        })?;
        Some(Self {
            list: Address::of(name, address.domain().clone()).ok()?,
            role,
            token: local.get(end + 1..).map(str::to_owned),
        })
    }

    /// The address in one piece; `None` if it is too long.
    #[must_use]
    pub fn join(&self) -> Option<Address> {
        let suffix = SUFFIXES.iter().find(|(_, role)| *role == self.role);
        let token = self.token.as_ref().map(|token| format!("+{token}")).unwrap_or_default();
        let local = [self.list.local(), suffix.map_or("", |(suffix, _)| suffix), &token].concat();
        Address::of(&local, self.list.domain().clone()).ok()
    }
}
