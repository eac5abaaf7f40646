//! A member, and how bounces disable its address.
//!
//! Invariant: only the bounce of a probe disables a member at another site. The bounce of a post may be the fault of that post.

use std::fmt;

use mail_model::{AccountId, Address, Mailbox};
use minicbor::{Decode, Encode};

use crate::field::one_line;
use crate::limits::{BOUNCE_INTERVAL_MS, BOUNCE_MEMORY_MS, LINE_BYTES_MAX, PROBE_TIMEOUT_MS};
use crate::token::base32;

/// Stands for an address in record names and tokens: 80 bits of its hash. In the order of these keys, domains are mixed evenly.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct MemberKey(String);

impl MemberKey {
    /// The key of an address.
    #[must_use]
    pub fn of(address: &Address) -> Self {
        Self(base32(&blake3::hash(address.to_string().as_bytes()).as_bytes()[..10]))
    }

    /// The key with which a token begins. Nothing is verified.
    #[must_use]
    pub fn in_token(token: &str) -> Option<Self> {
        Some(Self(token.get(..16)?.to_ascii_lowercase()))
    }

    /// The key as text.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for MemberKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// Whom a role belongs to, whatever becomes of its address. A role without a binding belongs to its address. From level 23 on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub enum Binding {
    /// This account.
    #[n(0)]
    Account(#[n(0)] AccountId),
    /// No account: the role is older than its binding, and may be that of a former holder of the address.
    #[n(1)]
    NoAccount,
}

/// A member of a list.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Member {
    /// The address, in lower case.
    #[n(0)]
    pub address: Address,
    /// The local part as it was given, if that differs.
    #[n(1)]
    cased_local_part: Option<String>,
    /// The name; may be empty.
    #[n(2)]
    name: String,
    /// Whether mail is sent.
    #[n(3)]
    pub state: MemberState,
    /// Whether the member gets digests in place of single posts.
    #[n(4)]
    pub is_digest: bool,
    /// Whether the member's posts are held.
    #[n(5)]
    pub is_moderated: bool,
    /// Whether the membership comes from the list's team, and ends with it.
    #[n(6)]
    pub is_from_team: bool,
    /// In milliseconds since 1970.
    #[n(7)]
    pub joined_ms: u64,
    /// The recent bounces.
    #[n(8)]
    pub bounces: Option<Bounces>,
    /// Whom the membership belongs to.
    #[n(9)]
    pub binding: Option<Binding>,
}

/// Whether a member gets mail. Each may post.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum MemberState {
    /// Mail is sent.
    #[n(0)]
    Active,
    /// The member or an owner has stopped it.
    #[n(1)]
    Paused,
    /// A probe has bounced.
    #[n(2)]
    Disabled,
}

/// The recent bounces of a member.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Bounces {
    /// The days that had one.
    #[n(0)]
    pub days: u64,
    /// When the last one was counted, in milliseconds since 1970.
    #[n(1)]
    pub last_ms: u64,
    /// Its reason.
    #[n(2)]
    pub reason: String,
    /// When the probe was sent.
    #[n(3)]
    pub probe_ms: Option<u64>,
}

impl Member {
    /// An active member who gets each post. `None` for an address literal.
    #[must_use]
    pub fn new(mailbox: &Mailbox, name: &str, now_ms: u64) -> Option<Self> {
        let address = mailbox.address()?;
        Some(Self {
            cased_local_part: (mailbox.local() != address.local()).then(|| mailbox.local().to_owned()),
            address,
            name: one_line(name, LINE_BYTES_MAX),
            state: MemberState::Active,
            is_digest: false,
            is_moderated: false,
            is_from_team: false,
            joined_ms: now_ms,
            bounces: None,
            binding: None,
        })
    }

    /// The account that the membership is bound to.
    #[must_use]
    pub fn account(&self) -> Option<AccountId> {
        match self.binding? {
            Binding::Account(id) => Some(id),
            Binding::NoAccount => None,
        }
    }

    /// The same membership under another address.
    #[must_use]
    pub fn with_address(self, address: Address) -> Self {
        Self {
            address,
            cased_local_part: None,
            ..self
        }
    }

    /// Stops the mail and the rights of a membership that may be that of a former holder of its address.
    pub fn suspend(&mut self, now_ms: u64) {
        (self.binding, self.state) = (Some(Binding::NoAccount), MemberState::Disabled);
        self.bounces = Some(Bounces {
            days: 0,
            last_ms: now_ms,
            reason: "the address may have changed hands since it joined".to_owned(),
            probe_ms: None,
        });
    }

    /// Whether [`Self::suspend`] has stopped it, and no bounce.
    #[must_use]
    pub fn is_suspended(&self) -> bool {
        self.bounces.as_ref().is_some_and(|bounces| bounces.days == 0)
    }

    /// See [`MemberKey`].
    #[must_use]
    pub fn key(&self) -> MemberKey {
        MemberKey::of(&self.address)
    }

    /// The address that mail goes to, with its capitals.
    #[must_use]
    pub fn mailbox(&self) -> Option<Mailbox> {
        let local = self.cased_local_part.as_deref().unwrap_or(self.address.local());
        Mailbox::new(
            local.to_owned(),
            mail_model::Host::Domain(self.address.domain().clone()),
        )
    }

    /// The name; may be empty.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Sets the name, as one line of limited length.
    pub fn set_name(&mut self, name: &str) {
        self.name = one_line(name, LINE_BYTES_MAX);
    }

    /// Pauses or resumes the mail. Resuming forgets the bounces.
    pub fn set_paused(&mut self, is_paused: bool) {
        if is_paused {
            self.state = MemberState::Paused;
        } else {
            (self.state, self.bounces) = (MemberState::Active, None);
        }
    }

    /// Counts the bounce of a post. Returns whether a probe has to be sent now.
    pub fn count_bounce(&mut self, reason: &str, days_max: u64, now_ms: u64) -> bool {
        let is_current = |bounces: &Bounces| match bounces.probe_ms {
            Some(probe_ms) => now_ms < probe_ms + PROBE_TIMEOUT_MS,
            None => now_ms < bounces.last_ms + BOUNCE_MEMORY_MS,
        };
        let earlier = self.bounces.clone().filter(is_current);
        let is_counted =
            |bounces: &Bounces| bounces.probe_ms.is_some() || now_ms < bounces.last_ms + BOUNCE_INTERVAL_MS;
        if self.state != MemberState::Active || earlier.as_ref().is_some_and(is_counted) {
            return false;
        }
        let days = earlier.map_or(0, |bounces| bounces.days) + 1;
        self.bounces = Some(Bounces {
            days,
            last_ms: now_ms,
            reason: one_line(reason, LINE_BYTES_MAX),
            probe_ms: (days >= days_max).then_some(now_ms),
        });
        days >= days_max
    }

    /// When the probe was sent, if its bounce would disable the member now.
    #[must_use]
    pub fn probe_ms(&self, now_ms: u64) -> Option<u64> {
        let probe_ms = self.bounces.as_ref()?.probe_ms?;
        (self.state == MemberState::Active && now_ms < probe_ms + PROBE_TIMEOUT_MS).then_some(probe_ms)
    }
}

impl MemberState {
    /// The word that commands and pages use.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Active => "active",
            Self::Paused => "paused",
            Self::Disabled => "disabled",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_member_without_a_binding_is_stored_as_older_releases_store_it() {
        let member = Member::new(&Mailbox::parse("a@b.c").unwrap(), "", 7).unwrap();
        assert_eq!(
            minicbor::to_vec(&member).unwrap(),
            b"\x88\x82\x61a\x63b.c\xf6\x60\x00\xf4\xf4\xf4\x07"
        );
    }

    #[test]
    fn a_probe_follows_bounces_on_enough_recent_days() {
        let probes = |days: &[u64]| {
            let mut member = Member::new(&Mailbox::parse("ann@a.org").unwrap(), "", 0).unwrap();
            let probed = days
                .iter()
                .filter(|day| member.count_bounce("550", 3, *day * BOUNCE_INTERVAL_MS));
            Vec::from_iter(probed.copied())
        };
        assert_eq!(probes(&[1, 1, 1, 2]), [0; 0], "one counts on each day");
        assert_eq!(probes(&[1, 31, 61, 62]), [61], "a monthly list");
        assert_eq!(probes(&[1, 2, 50]), [0; 0], "old ones are forgotten");
        assert_eq!(
            probes(&[1, 2, 3, 10, 11, 12]),
            [3, 12],
            "a probe that arrives starts the count again"
        );
    }
}
