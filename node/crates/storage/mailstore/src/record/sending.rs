//! What an account has sent to other sites in the last day, and the rules that call it stolen. From level 23 on.
//! `docs/developer/outbound.md` has the states. Times are log time, in milliseconds since 1970.
//!
//! Invariants
//! - A suspicion stays until a later [`SendingReset`].
//! - No collection grows beyond its limit.

use std::collections::BTreeMap;
use std::fmt;

use mail_model::AccountId;
use minicbor::{Decode, Encode};

use crate::id::derive_id;
use crate::limits::{
    FIRST_TIME_RECIPIENTS_MAX, REFUSAL_SAMPLE_MIN, REFUSED_SHARE_DIVISOR, SENDING_WINDOW_MS, SPAM_MESSAGES_MIN,
    SPAM_RECIPIENTS_MIN,
};

/// Identifies a recipient of one account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(transparent)]
pub struct RecipientHash(#[n(0)] pub u64);

impl RecipientHash {
    /// Hashes an address, ignoring case. The hashes of two accounts do not show that they share a recipient.
    #[must_use]
    pub fn new(account: AccountId, local: &str, host: &str) -> Self {
        let (local, host) = (local.to_lowercase(), host.to_lowercase());
        let id = derive_id(&[
            b"recipient",
            &account.0.to_be_bytes(),
            local.as_bytes(),
            host.as_bytes(),
        ]);
        Self(u128::from_le_bytes(id) as u64)
    }

    /// The row of known recipients that it belongs to.
    pub(crate) fn bucket(self) -> u8 {
        self.0.to_le_bytes()[0]
    }
}

/// An administrator's latest decision about an account, as the directory has it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct SendingReset {
    /// When it was made; zero if there was none.
    #[n(0)]
    pub at_ms: u64,
    /// Until when nothing is counted.
    #[n(1)]
    pub trusted_until_ms: u64,
}

/// Why an account is suspected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum SuspicionReason {
    /// Too many recipients that it had never written to.
    #[n(0)]
    FirstTimeRecipients,
    /// Too many of those were refused.
    #[n(1)]
    Refusals,
    /// A filter has called too much of its mail spam.
    #[n(2)]
    Spam,
}

impl fmt::Display for SuspicionReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::FirstTimeRecipients => write!(
                f,
                "it wrote to over {FIRST_TIME_RECIPIENTS_MAX} new recipients in a day"
            ),
            Self::Refusals => f.write_str("other sites refused many of its new recipients"),
            Self::Spam => f.write_str("the filter found spam in several of its messages"),
        }
    }
}

/// The counts of one account.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct SendingActivity {
    /// The latest reset that the group has seen.
    #[n(0)]
    pub reset: SendingReset,
    /// Why the account is suspected, if it is.
    #[n(1)]
    pub suspicion: Option<SuspicionReason>,
    /// The account's number of import steps when its Sent folder was read. `None` before that.
    #[n(2)]
    pub(crate) seeded_at_import_step: Option<u64>,
    /// The first-time recipients, each with the time of its first message.
    #[n(3)]
    first_time: BTreeMap<RecipientHash, u64>,
    /// Those of them that were refused.
    #[n(4)]
    refused: Vec<RecipientHash>,
    /// The times of the latest messages that were spam, ascending.
    #[n(5)]
    spam_messages: Vec<u64>,
    /// Their latest recipients, ascending by time.
    #[n(6)]
    spam_recipients: Vec<(RecipientHash, u64)>,
}

impl SendingActivity {
    /// Whether a reset would change nothing.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.suspicion.is_none() && self.first_time.is_empty() && self.spam_messages.is_empty()
    }

    /// Drops all counts and the suspicion, if `reset` is later than the last one.
    pub fn apply_reset(&mut self, reset: SendingReset) {
        if reset.at_ms > self.reset.at_ms {
            *self = Self {
                reset,
                seeded_at_import_step: self.seeded_at_import_step,
                ..Self::default()
            };
        }
    }

    /// Counts the recipients of a message that the account has never written to.
    pub fn count_first_time(&mut self, recipients: &[RecipientHash], now_ms: u64) {
        if !self.begin_count(now_ms) {
            return;
        }
        if self.first_time.len() + recipients.len() > FIRST_TIME_RECIPIENTS_MAX {
            self.suspicion = Some(SuspicionReason::FirstTimeRecipients);
            return;
        }
        self.first_time.extend(recipients.iter().map(|to| (*to, now_ms)));
        self.judge_refusals();
    }

    /// Counts refused recipients. Known ones do not count, because old address books have dead entries.
    pub fn count_refused(&mut self, recipients: &[RecipientHash], now_ms: u64) {
        if !self.begin_count(now_ms) {
            return;
        }
        for recipient in recipients {
            if self.first_time.contains_key(recipient) && !self.refused.contains(recipient) {
                self.refused.push(*recipient);
            }
        }
        self.judge_refusals();
    }

    /// Counts a message that is spam. Few recipients are no sign of theft: people forward spam to report it.
    pub fn count_spam(&mut self, recipients: &[RecipientHash], now_ms: u64) {
        if !self.begin_count(now_ms) {
            return;
        }
        push_bounded(&mut self.spam_messages, now_ms, SPAM_MESSAGES_MIN);
        for recipient in recipients {
            self.spam_recipients.retain(|(other, _)| other != recipient);
            push_bounded(&mut self.spam_recipients, (*recipient, now_ms), SPAM_RECIPIENTS_MIN);
        }
        if self.spam_messages.len() == SPAM_MESSAGES_MIN && self.spam_recipients.len() == SPAM_RECIPIENTS_MIN {
            self.suspicion = Some(SuspicionReason::Spam);
        }
    }

    /// Drops what is older than the window, and returns whether anything counts now. A window with a fixed end would admit twice
    /// the limit around that end.
    fn begin_count(&mut self, now_ms: u64) -> bool {
        let is_recent = |ms: u64| now_ms.saturating_sub(ms) < SENDING_WINDOW_MS;
        self.first_time.retain(|_, ms| is_recent(*ms));
        self.refused.retain(|to| self.first_time.contains_key(to));
        self.spam_messages.retain(|ms| is_recent(*ms));
        self.spam_recipients.retain(|(_, ms)| is_recent(*ms));
        self.suspicion.is_none() && now_ms >= self.reset.trusted_until_ms
    }

    fn judge_refusals(&mut self) {
        let addressed = self.first_time.len();
        if addressed >= REFUSAL_SAMPLE_MIN && self.refused.len() * REFUSED_SHARE_DIVISOR >= addressed {
            self.suspicion = Some(SuspicionReason::Refusals);
        }
    }
}

/// Appends `item`, and drops the first item of a list that has become too long.
pub(crate) fn push_bounded<T>(items: &mut Vec<T>, item: T, items_max: usize) {
    items.push(item);
    if items.len() > items_max {
        items.remove(0);
    }
}
