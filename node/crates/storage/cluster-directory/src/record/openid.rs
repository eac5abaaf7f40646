//! The subjects by which an OpenID Connect issuer knows the owner of an account. From level 23 on.
//!
//! Only issuer and subject together identify a person (OpenID Connect Core 1.0 section 5.7). An issuer with pairwise subjects
//! gives each client another one (section 8), so a binding also names its client.

use minicbor::{Decode, Encode};

/// Whom a token is about.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct OpenidSubject {
    /// The claim `iss`.
    #[n(0)]
    pub issuer: String,
    /// The client that got the token; empty if the token does not tell.
    #[n(1)]
    pub client: String,
    /// The claim `sub`.
    #[n(2)]
    pub subject: String,
}

/// A subject that has signed in to an account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct OpenidBinding {
    /// The subject.
    #[n(0)]
    pub subject: OpenidSubject,
    /// The log timestamp of its first sign-in with this client, in milliseconds since 1970.
    #[n(1)]
    pub bound_ms: u64,
}

/// How a subject relates to the bindings of an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SubjectMatch {
    /// It is bound.
    Bound,
    /// It may be bound.
    Unbound,
    /// The account belongs to another subject.
    Conflict,
}

impl OpenidSubject {
    /// Compares with the bindings of the same issuer. With `may_be_pairwise`, a client without a binding may bring a subject of
    /// its own.
    #[must_use]
    pub fn compare(&self, bindings: &[OpenidBinding], may_be_pairwise: bool) -> SubjectMatch {
        let subjects = bindings.iter().map(|binding| &binding.subject);
        let known = Vec::from_iter(subjects.filter(|known| known.issuer == self.issuer));
        let is_same_subject = known.iter().any(|known| known.subject == self.subject);
        match known.iter().find(|known| known.client == self.client) {
            Some(known) if known.subject == self.subject => SubjectMatch::Bound,
            None if known.is_empty() || is_same_subject || may_be_pairwise => SubjectMatch::Unbound,
            _ => SubjectMatch::Conflict,
        }
    }
}
