//! A number of messages with their bytes, and what a quota charges for them.

use mail_model::Level;
use minicbor::{Decode, Encode};

use crate::limits::CHARGED_BYTES_MIN;
use crate::record::HotRow;

/// A message count and the total size of those messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Amount {
    /// Messages.
    #[n(0)]
    pub messages: u64,
    /// Their bytes, prefixes included.
    #[n(1)]
    pub bytes: u64,
}

impl Amount {
    pub(crate) fn of(hot: &HotRow) -> Self {
        Self {
            messages: 1,
            bytes: hot.size.into(),
        }
    }

    pub(crate) fn plus(self, other: Self) -> Self {
        Self {
            messages: self.messages.saturating_add(other.messages),
            bytes: self.bytes.saturating_add(other.bytes),
        }
    }

    pub(crate) fn minus(self, other: Self) -> Self {
        Self {
            messages: self.messages.saturating_sub(other.messages),
            bytes: self.bytes.saturating_sub(other.bytes),
        }
    }

    pub(crate) fn times(self, factor: u64) -> Self {
        Self {
            messages: self.messages.saturating_mul(factor),
            bytes: self.bytes.saturating_mul(factor),
        }
    }

    pub(crate) fn is_within(self, other: Self) -> bool {
        self.messages <= other.messages && self.bytes <= other.bytes
    }

    /// The bytes that a quota charges. They derive from the two sums, so raising the level needs no recount.
    pub(crate) fn charged_bytes(self, level: Level) -> u64 {
        if level < Level::ACCOUNT_RULES {
            return self.bytes;
        }
        self.bytes.max(self.messages.saturating_mul(CHARGED_BYTES_MIN))
    }
}
